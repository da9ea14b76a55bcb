#include "base/json_view.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/check.h"
#include "base/json_scan.h"
#include "base/read_integer.h"
#include "base/utf8.h"

namespace ez {
namespace {

using Kind = Value::Kind;
using Node = JsonDocument::Node;

constexpr std::size_t kMostBytes = 1U << 31;       // places are 32 bits wide
constexpr std::ptrdiff_t kSureDigits = 18;         // any number of so many digits fits int64
constexpr std::size_t kMostMembersToCompare = 64;  // of one map; of larger ones parse_json() finds twins

constexpr std::size_t kNodesAtFirst = 4096;

constexpr bool is_hex(char c) { return is_digit(c) || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F'); }

// Notes where everything stands. False for what is wrong, and for what it cannot tell.
class Scanner {
 public:
  // `canonical`: the text comes from to_json(), so that no map has a member twice.
  Scanner(std::string_view text, const JsonLimits& limits, bool canonical, std::vector<Node>& nodes)
      : begin_(text.data()),
        at_(begin_),
        end_(begin_ + text.size()),
        limits_(limits),
        canonical_(canonical),
        nodes_(nodes) {}

  bool run() {
    skip_space();
    if (!value(0)) return false;
    skip_space();
    return at_ == end_;
  }

 private:
  [[nodiscard]] std::uint32_t place() const { return static_cast<std::uint32_t>(at_ - begin_); }
  [[nodiscard]] std::uint32_t count() const { return count_; }

  void skip_space() {
    while (at_ != end_ && *at_ <= ' ' && (*at_ == ' ' || *at_ == '\n' || *at_ == '\r' || *at_ == '\t')) ++at_;
  }
  bool take(char wanted) {
    if (at_ == end_ || *at_ != wanted) return false;
    ++at_;
    return true;
  }

  bool value(std::size_t depth) {
    if (++values_ > limits_.max_values || at_ == end_) return false;
    switch (*at_) {
      case '"':
        return string();
      case '{':
        return depth < limits_.max_depth && map(depth + 1);
      case '[':
        return depth < limits_.max_depth && list(depth + 1);
      case 't':
        return word("true", Kind::kBool);
      case 'f':
        return word("false", Kind::kBool);
      case 'n':
        return word("null", Kind::kNull);
      default:
        return number();
    }
  }

  void add(const Node& node) {
    nodes_.push_back(node);
    ++count_;
  }

  bool leaf(const char* start, Kind kind) {
    add({static_cast<std::uint32_t>(start - begin_), place(), count() + 1, kind});
    return true;
  }

  bool word(std::string_view word, Kind kind) {
    const char* start = at_;
    if (!std::string_view(at_, static_cast<std::size_t>(end_ - at_)).starts_with(word)) return false;
    at_ += word.size();
    return leaf(start, kind);
  }

  bool number() {
    const char* start = at_;
    if (*at_ == '-') ++at_;
    const char* digits = at_;
    while (at_ != end_ && is_digit(*at_)) ++at_;
    const std::ptrdiff_t length = at_ - digits;
    const bool goes_on = at_ != end_ && (*at_ == '.' || *at_ == 'e' || *at_ == 'E');
    if (length > 0 && length <= kSureDigits && !goes_on)
      return (*digits != '0' || length == 1) && leaf(start, Kind::kInt);
    while (at_ != end_ &&
           (is_digit(*at_) || *at_ == '.' || *at_ == 'e' || *at_ == 'E' || *at_ == '+' || *at_ == '-'))
      ++at_;
    const auto parsed = parse_json({start, static_cast<std::size_t>(at_ - start)});
    return parsed.ok() && leaf(start, parsed->kind());
  }

  bool string() {
    const std::uint32_t start = place() + 1;
    bool escaped = false;
    for (++at_;;) {
      at_ = json::skip_plain(at_, end_);
      if (at_ == end_) return false;
      const auto byte = static_cast<unsigned char>(*at_);
      if (byte == '"') break;
      if (byte == '\\') {
        escaped = true;
        if (!escape()) return false;
      } else {
        // A control character has a length, too, and is none that may stand here.
        const std::size_t length =
            byte < 0x20 ? 0 : utf8_sequence_length({at_, static_cast<std::size_t>(end_ - at_)});
        if (length == 0) return false;
        at_ += length;
      }
    }
    add({start, place(), count() + 1, Kind::kString, escaped});
    ++at_;
    return true;
  }

  bool escape() {
    ++at_;
    if (at_ == end_) return false;
    if (*at_ != 'u') return std::string_view("\"\\/bfnrt").find(*at_++) != std::string_view::npos;
    if (end_ - at_ < 5) return false;
    for (int i = 1; i <= 4; ++i) {
      if (!is_hex(at_[i])) return false;
    }
    if (at_[1] == 'd' || at_[1] == 'D') return false;  // may be half of a pair
    at_ += 5;
    return true;
  }

  bool list(std::size_t depth) {
    const std::uint32_t index = open(Kind::kList);
    if (take(']')) return close(index);
    while (true) {
      if (!value(depth)) return false;
      skip_space();
      if (take(']')) return close(index);
      if (!take(',')) return false;
      skip_space();
    }
  }

  bool map(std::size_t depth) {
    const std::uint32_t index = open(Kind::kMap);
    if (take('}')) return close(index);
    std::size_t members = 0;
    while (true) {
      const std::uint32_t name = count();
      if (at_ == end_ || *at_ != '"' || !string()) return false;
      if (!canonical_ && ++members > kMostMembersToCompare) return false;
      if (!add_name(index, name)) return false;
      skip_space();
      if (!take(':')) return false;
      skip_space();
      if (!value(depth)) return false;
      skip_space();
      if (take('}')) return close(index);
      if (!take(',')) return false;
      skip_space();
    }
  }

  [[nodiscard]] std::string_view text_of(const Node& node) const {
    return {begin_ + node.begin, node.end - node.begin};
  }

  // Notes the name. False for one that is there already, or might be.
  bool add_name(std::uint32_t map, std::uint32_t name) {
    const std::string_view text = text_of(nodes_[name]);
    const std::uint64_t bit = JsonDocument::name_bit(text);
    const bool look = !canonical_ && (nodes_[map].names & bit) != 0;
    nodes_[map].names |= bit;
    if (nodes_[name].escaped) return canonical_;
    if (!look) return true;
    for (std::uint32_t at = map + 1; at != name; at = nodes_[at + 1].next) {
      if (text_of(nodes_[at]) == text) return false;
    }
    return true;
  }

  std::uint32_t open(Kind kind) {
    add({place(), 0, 0, kind});
    ++at_;
    skip_space();
    return count() - 1;
  }
  bool close(std::uint32_t index) {
    nodes_[index].end = place();
    nodes_[index].next = count();
    return true;
  }

  const char* const begin_;
  const char* at_;
  const char* const end_;
  const JsonLimits& limits_;
  const bool canonical_;
  std::size_t values_ = 0;
  std::uint32_t count_ = 0;  // of nodes
  std::vector<Node>& nodes_;
};

}  // namespace

Result<JsonDocument> JsonDocument::read(std::string_view text, const JsonLimits& limits) {
  JsonDocument out;
  out.text_ = text;
  out.limits_ = limits;
  out.nodes_.reserve(std::min<std::size_t>(text.size() / 4 + 16, kNodesAtFirst));
  if (text.size() <= limits.max_bytes && text.size() < kMostBytes &&
      Scanner(text, limits, false, out.nodes_).run())
    return out;
  EZ_ASSIGN(const Value value, parse_json(text, limits));
  out.canonical_ = to_json(value);
  out.nodes_.clear();
  const bool known =
      out.canonical_.size() < kMostBytes && Scanner(out.canonical_, limits, true, out.nodes_).run();
  EZ_CHECK(known, "the canonical form of a JSON text is not known");
  return out;
}

std::int64_t JsonView::as_int() const { return leading_integer<std::int64_t>(json()); }

std::optional<std::string_view> JsonView::plain_string() const {
  if (node().escaped) return std::nullopt;
  return document_->shown().substr(node().begin, node().end - node().begin);
}

std::string JsonView::as_string() const {
  const auto plain = plain_string();
  return plain ? std::string(*plain) : value().as_string();
}

std::size_t JsonView::size() const {
  std::size_t count = 0;
  const std::uint32_t names = is(Kind::kMap) ? 1 : 0;
  for (std::uint32_t at = index_ + 1; at != node().next; at = document_->nodes_[at + names].next) ++count;
  return count;
}

std::string_view JsonView::json() const {
  const std::uint32_t quote = is(Kind::kString) ? 1 : 0;
  return document_->shown().substr(node().begin - quote, node().end - node().begin + 2 * quote);
}

Value JsonView::value() const {
  JsonLimits limits = document_->limits_;
  limits.max_bytes = json().size();  // the canonical form may be longer than what came
  auto parsed = parse_json(json(), limits);
  EZ_CHECK(parsed.ok(), "a part of a JSON text is none");
  return std::move(parsed).value();
}

std::optional<JsonView> JsonView::find(std::string_view key, std::uint32_t& near) const {
  const std::uint32_t first = index_ + 1;
  const std::uint32_t end = node().next;
  if (!is(Kind::kMap) || first == end) return std::nullopt;
  const char* const text = document_->shown().data();
  const JsonDocument::Node* const nodes = document_->nodes_.data();
  const std::uint32_t start = near > first && near < end ? near : first;
  std::uint32_t at = start;
  do {
    const JsonDocument::Node& name = nodes[at];
    const std::uint32_t after = nodes[at + 1].next;
    if (std::string_view(text + name.begin, name.end - name.begin) == key && !name.escaped) {
      near = after;
      return JsonView(*document_, at + 1);
    }
    at = after == end ? first : after;
  } while (at != start);
  return std::nullopt;
}

}  // namespace ez
