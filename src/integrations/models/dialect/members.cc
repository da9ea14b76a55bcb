#include "models/dialect/members.h"

#include <cmath>
#include <limits>

#include "base/value_members.h"

namespace ez::models {

namespace {
constexpr std::int64_t kMaxCount = 1'000'000'000'000;  // tokens of one call: anything above is no figure
}

void add_extras(Value& to, const Value& extras) {
  if (!extras.is_map()) return;
  for (const auto& [key, member] : extras.as_map()) {
    if (to.find(key) == nullptr) to.set(key, member);
  }
}

std::optional<std::int64_t> count_of(const Value* value) {
  if (value == nullptr) return std::nullopt;
  if (value->is_int()) {
    const std::int64_t count = value->as_int();
    if (count < 0 || count > kMaxCount) return std::nullopt;
    return count;
  }
  if (!value->is_double()) return std::nullopt;
  const double number = value->as_double();
  if (!(number >= 0) || number > static_cast<double>(kMaxCount) || std::nearbyint(number) != number) {
    return std::nullopt;
  }
  return static_cast<std::int64_t>(number);
}

std::int64_t add_counts(std::int64_t a, std::int64_t b) {
  std::int64_t sum = 0;
  return __builtin_add_overflow(a, b, &sum) ? std::numeric_limits<std::int64_t>::max() : sum;
}

std::span<const Value> elements_of(const Value& object, std::string_view key) { return list_at(object, key); }

}  // namespace ez::models
