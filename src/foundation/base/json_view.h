// JsonView: a JSON text that was checked and whose places are known, for messages that are too frequent to
// build a Value of each first.
//
//   EZ_ASSIGN(const JsonDocument document, JsonDocument::read(text));
//   if (const auto run = document.root().find("run")) use(run->as_string());
//
// It takes the texts that parse_json() takes, and refuses the others with the same errors. Whatever its quick
// scan does not know for certain it leaves to parse_json(). Immutable; a view is used while its document
// lives, and a document while its text does.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/json.h"
#include "base/value.h"

namespace ez {

class JsonView;

class JsonDocument {
 public:
  // One of 64 bits for what a name looks like: a map without that bit has no such member.
  [[nodiscard]] static constexpr std::uint64_t name_bit(std::string_view name) {
    if (name.empty()) return 1;
    const std::size_t look = name.size() * 7 + static_cast<unsigned char>(name.front()) * std::size_t{3} +
                             static_cast<unsigned char>(name.back());
    return std::uint64_t{1} << (look % 64);
  }
  // Errors: JSON_INVALID, PAYLOAD_TOO_LARGE.
  [[nodiscard]] static Result<JsonDocument> read(std::string_view text, const JsonLimits& limits = {});
  [[nodiscard]] JsonView root() const;

  // A value or the name of a member: where it stands and what follows it.
  struct Node {
    std::uint32_t begin = 0;  // of a string: behind its opening quote
    std::uint32_t end = 0;    // of a string: its closing quote
    std::uint32_t next = 0;   // the node after it and all that it holds
    Value::Kind kind = Value::Kind::kNull;
    bool escaped = false;     // a string with escape sequences
    std::uint64_t names = 0;  // of a map: name_bit() of all its members
  };

 private:
  friend class JsonView;
  [[nodiscard]] std::string_view shown() const { return canonical_.empty() ? text_ : canonical_; }
  std::string_view text_;
  std::string canonical_;  // what is shown instead when the quick scan did not know the text
  std::vector<Node> nodes_;
  JsonLimits limits_;
};

class JsonView {
 public:
  [[nodiscard]] Value::Kind kind() const { return node().kind; }
  [[nodiscard]] bool is(Value::Kind kind) const { return node().kind == kind; }

  // Each for its kind only.
  [[nodiscard]] bool as_bool() const { return document_->shown()[node().begin] == 't'; }
  [[nodiscard]] std::int64_t as_int() const;
  [[nodiscard]] std::string as_string() const;
  // The same without a copy, when the text has it as it is.
  [[nodiscard]] std::optional<std::string_view> plain_string() const;
  [[nodiscard]] std::size_t size() const;  // of a list or a map

  // The JSON text of it.
  [[nodiscard]] std::string_view json() const;
  [[nodiscard]] Value value() const;

  // name_bit() of all members of a map.
  [[nodiscard]] std::uint64_t name_bits() const { return node().names; }
  // The member of a map; `near` is where the search begins, and then the place after the member: whoever asks
  // in the order of the text finds each at once.
  [[nodiscard]] std::optional<JsonView> find(std::string_view key, std::uint32_t& near) const;
  [[nodiscard]] std::optional<JsonView> find(std::string_view key) const {
    std::uint32_t near = 0;
    return find(key, near);
  }

  // Calls each(JsonView) for the elements of a list.
  template <typename Each>
  void for_each_element(const Each& each) const {
    for (std::uint32_t at = index_ + 1; at != node().next; at = document_->nodes_[at].next)
      each(JsonView(*document_, at));
  }
  // Calls each(JsonView name, JsonView value) for the members of a map.
  template <typename Each>
  void for_each_member(const Each& each) const {
    for (std::uint32_t at = index_ + 1; at != node().next; at = document_->nodes_[at + 1].next)
      each(JsonView(*document_, at), JsonView(*document_, at + 1));
  }

 private:
  friend class JsonDocument;
  JsonView(const JsonDocument& document, std::uint32_t index) : document_(&document), index_(index) {}
  [[nodiscard]] const JsonDocument::Node& node() const { return document_->nodes_[index_]; }
  const JsonDocument* document_;
  std::uint32_t index_;
};

inline JsonView JsonDocument::root() const { return {*this, 0}; }

}  // namespace ez
