// JsonWriter: appends a message as a JSON object (protocol/fields.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/field_rules.h"
#include "base/ids.h"
#include "base/json_text.h"
#include "base/value.h"
#include "protocol/fields.h"

namespace ez::protocol {

class JsonWriter {
 public:
  static constexpr bool kReads = false;
  template <std::size_t size>
  using Key = const char (&)[size];

  explicit JsonWriter(JsonText& json) : json_(json) {}

  template <std::size_t size>
  void text(Key<size> key, const std::string& text, Unset unset = Unset::kLeftOut) {
    if (begins(key, !text.empty(), unset)) json_.text(text);
  }
  template <std::size_t size>
  void text(Key<size> key, const OptionalText& text) {
    if (begins(key, text.given(), Unset::kNull)) json_.text(text);
  }
  template <std::size_t size>
  void line(Key<size> key, const std::string& line, std::size_t, Unset unset = Unset::kLeftOut) {
    text(key, line, unset);
  }
  template <std::size_t size>
  void need_line(Key<size> key, const std::string& line, std::size_t) {
    json_.key(key).text(line);
  }
  template <std::size_t size>
  void prose(Key<size> key, const std::string& text, std::size_t max_bytes, Unset unset = Unset::kLeftOut) {
    if (begins(key, !text.empty(), unset)) json_.text(utf8_prefix(text, max_bytes));
  }
  template <std::size_t size>
  void prose_list(Key<size> key, const std::vector<std::string>& list, std::size_t, std::size_t,
                  std::size_t) {
    texts(key, list, 0);
  }
  template <std::size_t size>
  void texts(Key<size> key, const std::vector<std::string>& list, std::size_t) {
    json_.key(key).begin('[');
    for (const std::string& each : list) json_.text(each);
    json_.end(']');
  }
  template <std::size_t size>
  void text_map(Key<size> key, const std::vector<std::pair<std::string, std::string>>& map, std::size_t) {
    json_.key(key).begin('{');
    for (const auto& [name, each] : map) json_.key(name).text(each);
    json_.end('}');
  }
  template <std::size_t size>
  void json_list(Key<size> key, const std::vector<std::string>& list, std::size_t) {
    json_.key(key).begin('[');
    for (const std::string& each : list) json_.raw(each);
    json_.end(']');
  }
  template <std::size_t size>
  void fences(Key<size> key, const std::vector<Fence>& list, std::size_t) {
    json_.key(key).begin('[');
    for (const Fence each : list) json_.number(each.value);
    json_.end(']');
  }
  template <std::size_t size>
  void sha256(Key<size> key, const std::string& digest) {
    text(key, digest);
  }
  template <std::size_t size>
  void need_sha256(Key<size> key, const std::string& digest) {
    json_.key(key).text(digest);
  }
  template <std::size_t size>
  void object_name(Key<size> key, const std::string& name) {
    text(key, name);
  }

  template <std::size_t size, typename Number>
  void number(Key<size> key, Number number, std::int64_t, std::int64_t, Unset unset = Unset::kWritten) {
    if (begins(key, number != 0, unset)) json_.number(number);
  }
  template <std::size_t size>
  void number(Key<size> key, const std::optional<std::int64_t>& number, std::int64_t, std::int64_t) {
    if (number) json_.key(key).number(*number);
  }
  template <std::size_t size, typename Number>
  void need_number(Key<size> key, Number number, std::int64_t, std::int64_t) {
    json_.key(key).number(number);
  }
  template <std::size_t size>
  void flag(Key<size> key, bool flag, Unset unset = Unset::kWritten) {
    if (begins(key, flag, unset)) json_.boolean(flag);
  }
  template <std::size_t size>
  void time(Key<size> key, std::int64_t unix_ms) {
    if (unix_ms > 0) json_.key(key).text(format_time(unix_ms));
  }
  template <std::size_t size>
  void value(Key<size> key, const Value& value, Unset unset = Unset::kLeftOut) {
    if (begins(key, !value.is_null(), unset)) json_.value(value);
  }
  template <std::size_t size>
  void value(Key<size> key, const Value& value, const std::string& json) {
    json_.key(key);
    if (json.empty()) {
      json_.value(value);
    } else {
      json_.raw(json);
    }
  }
  template <std::size_t size, typename Choice, std::size_t names_size>
  void choice(Key<size> key, Choice choice, const std::pair<Choice, std::string_view> (&names)[names_size]) {
    for (const auto& [each, name] : names) {
      if (each == choice) json_.key(key).text(name);
    }
  }
  template <std::size_t size, typename Choice, std::size_t names_size>
  void need_choice(Key<size> key, Choice chosen,
                   const std::pair<Choice, std::string_view> (&names)[names_size]) {
    choice(key, chosen, names);
  }

  template <std::size_t size, typename Describe>
  void object(Key<size> key, bool present, const Describe& describe) {
    if (!present) return;
    json_.key(key).begin('{');
    describe(*this);
    json_.end('}');
  }
  template <std::size_t size, typename Element, typename Describe>
  void list(Key<size> key, const std::vector<Element>& list, std::size_t, const Describe& describe,
            Unset unset = Unset::kWritten) {
    if (!begins(key, !list.empty(), unset)) return;
    json_.begin('[');
    for (const Element& element : list) {
      json_.begin('{');
      describe(*this, element);
      json_.end('}');
    }
    json_.end(']');
  }
  template <std::size_t size, typename Map, typename Describe>
  void map(Key<size> key, const Map& map, std::size_t, const Describe& describe) {
    json_.key(key).begin('{');
    for (const auto& [name, element] : map) {
      json_.key(std::string_view(name)).begin('{');
      describe(*this, name, element);
      json_.end('}');
    }
    json_.end('}');
  }

 private:
  // Whether the field's content follows.
  template <std::size_t size>
  bool begins(Key<size> key, bool has_content, Unset unset) {
    if (!has_content && unset == Unset::kLeftOut) return false;
    json_.key(key);
    if (has_content || unset == Unset::kWritten) return true;
    json_.raw("null");
    return false;
  }

  JsonText& json_;
};

template <typename Message>
void append_message(std::string& out, const Message& message) {
  JsonText json(out);
  json.begin('{');
  JsonWriter writer(json);
  describe(writer, message);
  json.end('}');
}

}  // namespace ez::protocol
