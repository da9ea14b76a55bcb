// Both directions of the canonical form. A describe() function names each member of an object once; with a
// CanonicalWriter it appends compact JSON, with a CanonicalReader it fills the object in. Members `if_set`
// are written only when they say something, so that what older versions of ez wrote keeps its bytes. Internal
// to canonical.cc.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/json.h"
#include "base/value.h"
#include "expression/expression.h"

namespace ez::orchestration {

// Distinct settings in order of their first use, each with its JSON.
class SettingsTable {
 public:
  std::size_t index_of(std::string json) {
    if (!texts_.empty() && texts_[last_] == json) return last_;
    const auto [at, is_new] = indexes_.emplace(json, texts_.size());
    if (is_new) texts_.push_back(std::move(json));
    return last_ = at->second;
  }
  [[nodiscard]] const std::vector<std::string>& texts() const { return texts_; }

 private:
  std::map<std::string, std::size_t> indexes_;
  std::vector<std::string> texts_;
  std::size_t last_ = 0;
};

class CanonicalWriter {
 public:
  static constexpr bool kReads = false;
  explicit CanonicalWriter(std::string& out) : out_(out) { out_ += '{'; }
  CanonicalWriter(const CanonicalWriter&) = delete;
  CanonicalWriter& operator=(const CanonicalWriter&) = delete;
  ~CanonicalWriter() { out_ += '}'; }

  void text(std::string_view name, const std::string& value) { append_json_string(key(name), value); }
  void text_if_set(std::string_view name, const std::string& value) {
    if (!value.empty()) text(name, value);
  }
  void source(std::string_view name, const Template& value) { append_json_string(key(name), value.source()); }
  // Templates and expressions.
  template <typename T>
  void source(std::string_view name, const std::optional<T>& value) {
    if (value) append_json_string(key(name), value->source());
  }
  template <typename T>
  void number(std::string_view name, const T& value, std::int64_t /*most*/) {
    key(name) += std::to_string(value);
  }
  template <typename T>
  void number_if_set(std::string_view name, const T& value, std::int64_t most, T unless = {}) {
    if (value != unless) number(name, value, most);
  }
  template <typename T>
  void number_if_set(std::string_view name, const std::optional<T>& value, std::int64_t most) {
    if (value) number(name, *value, most);
  }
  void flag(std::string_view name, bool value) { key(name) += value ? "true" : "false"; }
  void flag_if_set(std::string_view name, bool value) {
    if (value) flag(name, true);
  }
  template <typename T>
  void word(std::string_view name, T value, T /*last*/) {
    append_json_string(key(name), to_text(value));
  }
  template <typename T>
  void word_if_set(std::string_view name, T value, T last, T unless) {
    if (value != unless) word(name, value, last);
  }
  template <typename T>
  void word_if_set(std::string_view name, const std::optional<T>& value, T last) {
    if (value) word(name, *value, last);
  }
  void value_if_set(std::string_view name, const Value& value) {
    if (!value.is_null()) append_json(key(name), value);
  }
  void value_if_set(std::string_view name, const std::optional<Value>& value) {
    if (value) append_json(key(name), *value);
  }
  void texts(std::string_view name, const std::vector<std::string>& values) {
    list(name, values, [this](const std::string& value) { append_json_string(out_, value); });
  }
  void texts_if_set(std::string_view name, const std::vector<std::string>& values) {
    if (!values.empty()) texts(name, values);
  }
  // [[name, source], …] of expressions or templates.
  template <typename T>
  void named(std::string_view name, const std::vector<std::pair<std::string, T>>& items) {
    list(name, items, [this](const auto& item) {
      append_json_string(out_ += '[', item.first);
      append_json_string(out_ += ',', item.second.source());
      out_ += ']';
    });
  }
  template <typename T>
  void named_if_set(std::string_view name, const std::vector<std::pair<std::string, T>>& items) {
    if (!items.empty()) named(name, items);
  }
  template <typename T, typename Describe>
  void object_if_set(std::string_view name, const std::optional<T>& value, const Describe& describe) {
    if (!value) return;
    CanonicalWriter inner(key(name));
    describe(inner, *value);
  }
  template <typename T, typename Describe>
  void objects(std::string_view name, const std::vector<T>& values, const Describe& describe) {
    list(name, values, [&](const T& value) {
      CanonicalWriter inner(out_);
      describe(inner, value);
    });
  }
  template <typename T, typename Write>
  void list(std::string_view name, const T& items, const Write& write) {
    key(name) += '[';
    bool is_first = true;
    for (const auto& item : items) {
      if (!is_first) out_ += ',';
      is_first = false;
      write(item);
    }
    out_ += ']';
  }
  // JSON as it is; inside of list().
  void append(std::string_view json) { out_ += json; }
  std::string& key(std::string_view name) {
    if (!is_first_) out_ += ',';
    is_first_ = false;
    append_json_string(out_, name);
    return out_ += ':';
  }

 private:
  std::string& out_;
  bool is_first_ = true;
};

// The first thing that is wrong stays in `problem`; what follows reads as absent.
class CanonicalReader {
 public:
  static constexpr bool kReads = true;
  CanonicalReader(const Value& map, std::string& problem) : map_(map), problem_(problem) {}

  void fail(std::string_view member) {
    if (problem_.empty()) problem_ = member;
  }
  [[nodiscard]] const Value* find(std::string_view name) const { return map_.find(name); }

  void text(std::string_view name, std::string& out) {
    const Value* value = find(name);
    if (value != nullptr && value->is_string()) {
      out = value->as_string();
    } else {
      fail(name);
    }
  }
  void text_if_set(std::string_view name, std::string& out) {
    if (find(name) != nullptr) text(name, out);
  }
  void source(std::string_view name, Template& out) {
    std::optional<Template> given;
    source(name, given);
    if (!given) return fail(name);
    out = std::move(*given);
  }
  template <typename T>
  void source(std::string_view name, std::optional<T>& out) {
    if (find(name) == nullptr) return;
    std::string text_of;
    text(name, text_of);
    auto parsed = T::parse(text_of);
    if (!parsed.ok()) return fail(name);
    out = std::move(parsed).value();
  }
  template <typename T>
  void number(std::string_view name, T& out, std::int64_t most) {
    const Value* value = find(name);
    if (value != nullptr && value->is_int() && value->as_int() >= 0 && value->as_int() <= most) {
      out = static_cast<T>(value->as_int());
    } else {
      fail(name);
    }
  }
  template <typename T>
  void number_if_set(std::string_view name, T& out, std::int64_t most, T /*unless*/ = {}) {
    if (find(name) != nullptr) number(name, out, most);
  }
  template <typename T>
  void number_if_set(std::string_view name, std::optional<T>& out, std::int64_t most) {
    if (find(name) != nullptr) number(name, out.emplace(), most);
  }
  void flag(std::string_view name, bool& out) {
    const Value* value = find(name);
    if (value != nullptr && value->is_bool()) {
      out = value->as_bool();
    } else {
      fail(name);
    }
  }
  void flag_if_set(std::string_view name, bool& out) { out = map_.bool_or(name, false); }
  template <typename T>
  void word(std::string_view name, T& out, T last) {
    std::string text_of;
    text(name, text_of);
    for (int i = 0; i <= static_cast<int>(last); ++i) {
      if (to_text(static_cast<T>(i)) == text_of) {
        out = static_cast<T>(i);
        return;
      }
    }
    fail(name);
  }
  template <typename T>
  void word_if_set(std::string_view name, T& out, T last, T /*unless*/) {
    if (find(name) != nullptr) word(name, out, last);
  }
  template <typename T>
  void word_if_set(std::string_view name, std::optional<T>& out, T last) {
    if (find(name) != nullptr) word(name, out.emplace(), last);
  }
  void value_if_set(std::string_view name, Value& out) {
    if (const Value* value = find(name)) out = *value;
  }
  void value_if_set(std::string_view name, std::optional<Value>& out) {
    if (const Value* value = find(name)) out = *value;
  }
  void texts(std::string_view name, std::vector<std::string>& out) {
    for (const Value& value : list(name)) {
      if (value.is_string()) {
        out.push_back(value.as_string());
      } else {
        fail(name);
      }
    }
  }
  void texts_if_set(std::string_view name, std::vector<std::string>& out) {
    if (find(name) != nullptr) texts(name, out);
  }
  template <typename T>
  void named(std::string_view name, std::vector<std::pair<std::string, T>>& out) {
    for (const Value& item : list(name)) {
      if (!item.is_list() || item.as_list().size() != 2 || !item.as_list()[0].is_string() ||
          !item.as_list()[1].is_string()) {
        fail(name);
        continue;
      }
      auto parsed = T::parse(item.as_list()[1].as_string());
      if (parsed.ok()) {
        out.emplace_back(item.as_list()[0].as_string(), std::move(parsed).value());
      } else {
        fail(name);
      }
    }
  }
  template <typename T>
  void named_if_set(std::string_view name, std::vector<std::pair<std::string, T>>& out) {
    if (find(name) != nullptr) named(name, out);
  }
  template <typename T, typename Describe>
  void object_if_set(std::string_view name, std::optional<T>& out, const Describe& describe) {
    if (const Value* value = find(name)) {
      CanonicalReader inner(*value, problem_);
      describe(inner, out.emplace());
    }
  }
  template <typename T, typename Describe>
  void objects(std::string_view name, std::vector<T>& out, const Describe& describe) {
    for (const Value& value : list(name)) {
      CanonicalReader inner(value, problem_);
      describe(inner, out.emplace_back());
    }
  }
  const Value::List& list(std::string_view name) {
    static const Value::List kNone;
    const Value* value = find(name);
    if (value != nullptr && value->is_list()) return value->as_list();
    fail(name);
    return kNone;
  }

 private:
  const Value& map_;
  std::string& problem_;
};

}  // namespace ez::orchestration
