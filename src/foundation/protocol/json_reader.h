// JsonReader: fills a message from a JSON object (protocol/fields.h), and remembers the first mistake with
// the name of its field: "results[2].output". What is absent leaves the member as it is.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ids.h"
#include "base/json_view.h"
#include "base/result.h"
#include "base/value.h"
#include "protocol/fields.h"

namespace ez::protocol {

class JsonReader {
 public:
  static constexpr bool kReads = true;
  // The name of a field. Most fields of a message are absent, and its bit tells so without a search.
  struct Key : std::string_view {
    consteval Key(const char* name) : std::string_view(name), bit(JsonDocument::name_bit(name)) {}  // NOLINT
    std::uint64_t bit;
  };

  // `where` stands before the names of fields in errors; may be empty.
  JsonReader(JsonView json, std::string_view where, std::optional<Error>& error)
      : JsonReader(json, nullptr, where, kNoIndex, error) {}

  // Any text.
  void text(const Key& key, std::string& out, Unset = Unset::kLeftOut);
  void text(const Key& key, OptionalText& out);
  // A text without control characters.
  void line(const Key& key, std::string& out, std::size_t max_bytes, Unset = Unset::kLeftOut) {
    if (may_have(key)) read_line(key, out, max_bytes);
  }
  void need_line(const Key& key, std::string& out, std::size_t max_bytes);
  // A text for people, cut where it is too long.
  void prose(const Key& key, std::string& out, std::size_t max_bytes, Unset = Unset::kLeftOut) {
    if (may_have(key)) read_prose(key, out, max_bytes);
  }
  // Texts of the same kind; what is none is passed over, and so are those after the first `keep`.
  void prose_list(const Key& key, std::vector<std::string>& out, std::size_t max_items, std::size_t keep,
                  std::size_t max_bytes);
  void texts(const Key& key, std::vector<std::string>& out, std::size_t max_items);
  void text_map(const Key& key, std::vector<std::pair<std::string, std::string>>& out, std::size_t max_items);
  // Any values, each as its JSON text.
  void json_list(const Key& key, std::vector<std::string>& out, std::size_t max_items);
  void fences(const Key& key, std::vector<Fence>& out, std::size_t max_items);
  void sha256(const Key& key, std::string& out) {
    if (may_have(key)) read_sha256(key, out);
  }
  void need_sha256(const Key& key, std::string& out);
  // The name of a git object.
  void object_name(const Key& key, std::string& out) {
    if (may_have(key)) read_object_name(key, out);
  }

  template <typename Number>
  void number(const Key& key, Number& out, std::int64_t least, std::int64_t most, Unset = Unset::kWritten) {
    if (!may_have(key)) return;
    if (const auto read = integer(key, least, most)) out = static_cast<Number>(*read);
  }
  void number(const Key& key, std::optional<std::int64_t>& out, std::int64_t least, std::int64_t most) {
    if (const auto read = integer(key, least, most)) out = read;
  }
  template <typename Number>
  void need_number(const Key& key, Number& out, std::int64_t least, std::int64_t most) {
    if (const auto read = integer(key, least, most)) {
      out = static_cast<Number>(*read);
    } else {
      fail(key, "is missing");  // unless it is another mistake, which is known already
    }
  }
  void flag(const Key& key, bool& out, Unset = Unset::kWritten) {
    if (may_have(key)) read_flag(key, out);
  }
  // Milliseconds of Unix time, an RFC 3339 text in the JSON; 0: none.
  void time(const Key& key, std::int64_t& out) {
    if (may_have(key)) read_time(key, out);
  }
  void value(const Key& key, Value& out, Unset = Unset::kLeftOut) {
    if (const auto found = find(key)) out = found->value();
  }
  // Written from its JSON text instead when that is there.
  void value(const Key& key, Value& out, const std::string& /*json*/) { value(key, out); }
  // One of these names.
  template <typename Choice, std::size_t size>
  void choice(const Key& key, Choice& out, const std::pair<Choice, std::string_view> (&names)[size]) {
    (void)chosen(key, out, names);
  }
  template <typename Choice, std::size_t size>
  void need_choice(const Key& key, Choice& out, const std::pair<Choice, std::string_view> (&names)[size]) {
    if (!chosen(key, out, names)) fail(key, "is missing");  // or it is wrong, which is known already
  }

  // A further object; `present` says whether it is written.
  template <typename Describe>
  void object(const Key& key, [[maybe_unused]] bool present, const Describe& describe) {
    if (const auto found = find(key)) {
      JsonReader inner(*found, this, key, kNoIndex, error_);
      describe(inner);
    }
  }
  // Objects; describe(io, element).
  template <typename Element, typename Describe>
  void list(const Key& key, std::vector<Element>& out, std::size_t max_items, const Describe& describe,
            Unset = Unset::kWritten) {
    const auto found = may_have(key) ? list_at(key, max_items) : std::nullopt;
    if (!found) return;
    out.reserve(found->size());
    std::int64_t index = 0;
    found->for_each_element([&](JsonView element) {
      if (error_) return;
      JsonReader inner(element, this, key, index++, error_);
      describe(inner, out.emplace_back());
    });
  }
  // Objects by name; describe(io, name, element).
  template <typename Map, typename Describe>
  void map(const Key& key, Map& out, std::size_t max_items, const Describe& describe) {
    const auto found = map_at(key, max_items);
    if (!found) return;
    found->for_each_member([&](JsonView name, JsonView element) {
      if (error_) return;
      const std::string text = name.as_string();
      JsonReader members(*found, this, key, kNoIndex, error_);
      JsonReader inner(element, &members, text, kNoIndex, error_);
      describe(inner, text, out[text]);
    });
  }

  void fail(std::string_view key, std::string_view what);
  void fail(Error error) {
    if (!error_) error_ = std::move(error);
  }
  // "results[2].output"; of the object itself without a key.
  [[nodiscard]] std::string name_of(std::string_view key) const;

 private:
  static constexpr std::int64_t kNoIndex = -1;
  static constexpr std::size_t kMaxChoiceBytes = 16;

  template <typename Choice, std::size_t size>
  bool chosen(const Key& key, Choice& out, const std::pair<Choice, std::string_view> (&names)[size]) {
    const auto found = string_at(key);
    if (!found) return false;
    std::string unescaped;
    const std::string_view read = line_of(*found, key, kMaxChoiceBytes, unescaped);
    if (read.empty()) return false;
    for (const auto& [choice, name] : names) {
      if (name != read) continue;
      out = choice;
      return true;
    }
    std::string all = "must be ";
    for (std::size_t i = 0; i < size; ++i)
      all.append(i == 0 ? "" : i + 1 == size ? " or " : ", ").append(names[i].second);
    fail(key, all);
    return false;
  }

  JsonReader(JsonView json, const JsonReader* above, std::string_view name, std::int64_t index,
             std::optional<Error>& error);

  [[nodiscard]] bool may_have(const Key& key) const { return (name_bits_ & key.bit) != 0; }
  void read_line(const Key& key, std::string& out, std::size_t max_bytes);
  void read_prose(const Key& key, std::string& out, std::size_t max_bytes);
  void read_sha256(const Key& key, std::string& out);
  void read_object_name(const Key& key, std::string& out);
  void read_flag(const Key& key, bool& out);
  void read_time(const Key& key, std::int64_t& out);
  // Part of the JSON, or of `unescaped`; empty after a mistake.
  std::string_view line_of(JsonView text, const Key& key, std::size_t max_bytes, std::string& unescaped);

  // Nothing for what is absent or null.
  std::optional<JsonView> find(const Key& key) {
    if (!may_have(key)) return std::nullopt;
    const auto found = json_.find(key, near_);
    return found && !found->is(Value::Kind::kNull) ? found : std::nullopt;
  }
  std::optional<JsonView> string_at(const Key& key);
  std::optional<JsonView> list_at(const Key& key, std::size_t max_items);
  std::optional<JsonView> map_at(const Key& key, std::size_t max_items);
  std::optional<std::int64_t> integer(const Key& key, std::int64_t least, std::int64_t most);

  const JsonView json_;
  const std::uint64_t name_bits_;
  std::uint32_t near_ = 0;
  const JsonReader* const above_;
  const std::string_view name_;
  const std::int64_t index_;
  std::optional<Error>& error_;
};

// A message from its JSON. Errors: REQUEST_INVALID with the field, and those of the message's declaration.
template <typename Message>
[[nodiscard]] Result<Message> read_message(JsonView json, std::string_view where = "") {
  std::optional<Error> error;
  Message message;
  JsonReader reader(json, where, error);
  describe(reader, message);
  if (error) return std::move(*error);
  return message;
}

}  // namespace ez::protocol
