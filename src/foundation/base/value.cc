#include "base/value.h"

#include <algorithm>
#include <atomic>
#include <cmath>

#include "base/check.h"

namespace ez {
namespace {

constexpr double kTwoTo63 = 9223372036854775808.0;

bool key_less(const std::pair<std::string, Value>& member, std::string_view key) {
  return member.first < key;
}

Value::Map sorted(Value::Map map) {
  const auto in_order = [](const auto& a, const auto& b) { return a.first < b.first; };
  const auto not_less = [](const auto& a, const auto& b) { return a.first >= b.first; };
  if (std::adjacent_find(map.begin(), map.end(), not_less) == map.end()) return map;
  std::stable_sort(map.begin(), map.end(), in_order);
  std::size_t kept = 0;
  for (std::size_t i = 0; i < map.size(); ++i) {
    if (i + 1 < map.size() && map[i].first == map[i + 1].first) continue;  // the later one stays
    if (kept != i) map[kept] = std::move(map[i]);
    ++kept;
  }
  map.erase(map.begin() + static_cast<std::ptrdiff_t>(kept), map.end());
  return map;
}

}  // namespace

struct Value::Storage {
  std::atomic<std::size_t> owners{1};
};

template <typename T>
struct Value::StorageOf : Storage {
  explicit StorageOf(T from) : content(std::move(from)) {}
  T content;
};

template <typename T>
void Value::store(T content) {
  if (!content.empty()) data_.storage = new StorageOf<T>(std::move(content));
}

template <typename T>
const T& Value::stored() const {
  if (data_.storage != nullptr) return static_cast<const StorageOf<T>*>(data_.storage)->content;
  static const T* empty = new T();  // never destroyed: Values may outlive static destruction
  return *empty;
}

// Storage that only this Value holds, ready to be changed; copies it when it is shared.
template <typename T>
T& Value::unshared() {
  // Acquire: the write comes after the last read of another thread that has just given up its share.
  if (data_.storage == nullptr || data_.storage->owners.load(std::memory_order_acquire) != 1) {
    auto* copy = new StorageOf<T>(stored<T>());
    if (data_.storage != nullptr) release();
    data_.storage = copy;
  }
  return static_cast<StorageOf<T>*>(data_.storage)->content;
}

void Value::release() noexcept {
  if (data_.storage->owners.fetch_sub(1, std::memory_order_acq_rel) != 1) return;
  if (is_string()) {
    delete static_cast<StorageOf<std::string>*>(data_.storage);
  } else if (is_list()) {
    delete static_cast<StorageOf<List>*>(data_.storage);
  } else {
    delete static_cast<StorageOf<Map>*>(data_.storage);
  }
}

Value::Value(std::string value) : kind_(Kind::kString) { store(std::move(value)); }
Value::Value(std::string_view value) : Value(std::string(value)) {}
Value::Value(const char* value) : Value(std::string(value)) {}
Value::Value(List value) : kind_(Kind::kList) { store(std::move(value)); }
Value::Value(Map value) : kind_(Kind::kMap) { store(sorted(std::move(value))); }

Value::Value(const Value& other) noexcept : kind_(other.kind_), data_(other.data_) {
  if (has_storage()) data_.storage->owners.fetch_add(1, std::memory_order_relaxed);
}

Value& Value::operator=(const Value& other) noexcept { return *this = Value(other); }

// What this held goes last: `other` may be a part of it.
Value& Value::operator=(Value&& other) noexcept {
  Value taken(std::move(other));
  std::swap(kind_, taken.kind_);
  std::swap(data_, taken.data_);
  return *this;
}

bool Value::as_bool() const {
  EZ_CHECK(is_bool(), "the Value is not a bool");
  return data_.boolean;
}

std::int64_t Value::as_int() const {
  EZ_CHECK(is_int(), "the Value is not an int");
  return data_.integer;
}

double Value::as_double() const {
  EZ_CHECK(is_double(), "the Value is not a double");
  return data_.real;
}

const std::string& Value::as_string() const {
  EZ_CHECK(is_string(), "the Value is not a string");
  return stored<std::string>();
}

const Value::List& Value::as_list() const {
  EZ_CHECK(is_list(), "the Value is not a list");
  return stored<List>();
}

const Value::Map& Value::as_map() const {
  EZ_CHECK(is_map(), "the Value is not a map");
  return stored<Map>();
}

const Value* Value::find(std::string_view key) const {
  if (!is_map()) return nullptr;
  const Map& map = as_map();
  const auto found = std::lower_bound(map.begin(), map.end(), key, key_less);
  return found != map.end() && found->first == key ? &found->second : nullptr;
}

std::string_view Value::string_or(std::string_view key, std::string_view fallback) const {
  const Value* member = find(key);
  return member != nullptr && member->is_string() ? std::string_view(member->as_string()) : fallback;
}

std::int64_t Value::int_or(std::string_view key, std::int64_t fallback) const {
  const Value* member = find(key);
  return member != nullptr && member->is_int() ? member->as_int() : fallback;
}

bool Value::bool_or(std::string_view key, bool fallback) const {
  const Value* member = find(key);
  return member != nullptr && member->is_bool() ? member->as_bool() : fallback;
}

void Value::set(std::string_view key, Value value) {
  if (is_null()) kind_ = Kind::kMap;
  EZ_CHECK(is_map(), "set() on a Value that is not a map");
  Map& map = unshared<Map>();
  if (map.empty() || map.back().first < key) {  // members often come in order
    map.emplace_back(std::string(key), std::move(value));
    return;
  }
  const auto place = std::lower_bound(map.begin(), map.end(), key, key_less);
  if (place->first == key) {
    place->second = std::move(value);
  } else {
    map.emplace(place, std::string(key), std::move(value));
  }
}

void Value::push(Value value) {
  if (is_null()) kind_ = Kind::kList;
  EZ_CHECK(is_list(), "push() on a Value that is not a list");
  unshared<List>().push_back(std::move(value));
}

// Exact: the int is never rounded to a double.
std::partial_ordering compare_numbers(std::int64_t a, double b) {
  if (std::isnan(b)) return std::partial_ordering::unordered;
  if (b >= kTwoTo63) return std::partial_ordering::less;
  if (b < -kTwoTo63) return std::partial_ordering::greater;
  const auto whole = static_cast<std::int64_t>(b);  // towards zero, and in range after the two lines above
  if (a != whole) return a <=> whole;
  return 0.0 <=> (b - static_cast<double>(whole));
}

bool operator==(const Value& a, const Value& b) {
  if (a.kind() != b.kind()) {
    if (a.is_int() && b.is_double()) return compare_numbers(a.as_int(), b.as_double()) == 0;
    if (a.is_double() && b.is_int()) return compare_numbers(b.as_int(), a.as_double()) == 0;
    return false;
  }
  switch (a.kind()) {
    case Value::Kind::kNull:
      return true;
    case Value::Kind::kBool:
      return a.as_bool() == b.as_bool();
    case Value::Kind::kInt:
      return a.as_int() == b.as_int();
    case Value::Kind::kDouble:
      return a.as_double() == b.as_double();
    case Value::Kind::kString:
      return a.as_string() == b.as_string();
    case Value::Kind::kList:
      return a.as_list() == b.as_list();
    case Value::Kind::kMap:
      return a.as_map() == b.as_map();
  }
  return false;
}

std::string_view kind_name(Value::Kind kind) {
  constexpr std::string_view kNames[] = {"null", "bool", "int", "double", "string", "list", "map"};
  return kNames[static_cast<std::size_t>(kind)];
}

}  // namespace ez
