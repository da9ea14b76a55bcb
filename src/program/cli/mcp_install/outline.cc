#include "cli/mcp_install/outline.h"

#include <re2/re2.h>

#include <algorithm>
#include <charconv>
#include <map>

#include "base/utf8.h"

namespace ez::cli::mcp_install {
namespace {

constexpr std::size_t kMaxNesting = 100;
constexpr std::size_t kMaxKeyPathBytes = 32 * 1024 * 1024;  // of all keys together
constexpr std::string_view kBareKeyCharacters =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-";

const RE2& scalar_pattern(Syntax syntax) {
  static const RE2 json(R"(true|false|null|-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?)");
  static const RE2 toml(
      R"(true|false|[+-]?(inf|nan)|\d{4}-\d\d-\d\d([Tt ]\d\d:\d\d(:\d\d(\.\d+)?)?([Zz]|[+-]\d\d:\d\d)?)?|)"
      R"(\d\d:\d\d(:\d\d(\.\d+)?)?|0x[[:xdigit:]](_?[[:xdigit:]])*|0o[0-7](_?[0-7])*|0b[01](_?[01])*|)"
      R"([+-]?(0|[1-9](_?\d)*)(\.\d(_?\d)*)?([eE][+-]?\d(_?\d)*)?)");
  return syntax == Syntax::kJson ? json : toml;
}

class OutlineReader {
 public:
  OutlineReader(std::string_view text, Syntax syntax, std::string_view within)
      : text_(text), syntax_(syntax), within_(within) {}

  Result<std::vector<Setting>> read() {
    EZ_TRY(check_encoding());
    take("\xEF\xBB\xBF");
    EZ_TRY(is_toml() ? read_toml() : read_json());
    return std::move(settings_);
  }

 private:
  // How a key came to be, which decides whether TOML lets it be extended.
  enum class Origin { kImplied, kDotted, kHeader, kArrayHeader, kValue };

  [[nodiscard]] bool is_toml() const { return syntax_ == Syntax::kToml; }
  [[nodiscard]] bool ended() const { return at_ == text_.size(); }
  [[nodiscard]] bool sees(std::string_view word) const { return text_.substr(at_).starts_with(word); }
  [[nodiscard]] bool sees_string() const { return sees("\"") || (is_toml() && sees("'")); }
  bool take(std::string_view word) {
    if (!sees(word)) return false;
    at_ += word.size();
    return true;
  }
  bool take_line_end() { return take("\n") || take("\r\n"); }
  void skip(std::string_view characters) {
    at_ = std::min(text_.find_first_not_of(characters, at_), text_.size());
  }
  void skip_line() { at_ = std::min(text_.find_first_of("\r\n", at_), text_.size()); }

  [[nodiscard]] Error wrong(std::string what) const {
    // Editors show neither.
    if (sees("\xC2\xA0")) what += ", found a no-break space";
    if (sees("\r") && !sees("\r\n")) what += ", found a carriage return without a line feed";
    const auto line = std::ranges::count(text_.substr(0, at_), '\n') + 1;
    return Error(Code::InvalidArgument, "line " + std::to_string(line) + ": " + what,
                 "Nothing was changed. Correct the file and try again.");
  }
  Status expect(const std::string& word) { return take(word) ? Status() : wrong("expected '" + word + "'"); }

  Status check_encoding() {
    while (!ended()) {
      const std::size_t length = utf8_sequence_length(text_.substr(at_));
      if (length == 0 || text_[at_] == '\0') return wrong("the file is not saved as UTF-8");
      at_ += length;
    }
    at_ = 0;
    return {};
  }

  // Blanks, line ends and comments. Stops at a comment that is never closed.
  void skip_space() {
    while (true) {
      skip(is_toml() ? " \t" : " \t\r\n");
      if (take(is_toml() ? "#" : "//")) {
        skip_line();
      } else if (!is_toml() && sees("/*") && text_.find("*/", at_ + 2) != kNowhere) {
        at_ = text_.find("*/", at_ + 2) + 2;
      } else if (!take_line_end()) {
        return;
      }
    }
  }

  Status read_json() {
    skip_space();
    if (ended()) return {};
    if (!sees("{")) return wrong("expected '{'");
    settings_.emplace_back().begin = at_;
    EZ_TRY(read_value_of(0, 0));
    skip_space();
    return ended() ? Status() : wrong("there is text after the closing '}'");
  }

  Status read_toml() {
    settings_.emplace_back().kind = Setting::Kind::kSection;
    std::size_t section = 0;
    for (skip_space(); !ended(); skip_space()) {
      if (sees("[")) {
        EZ_ASSIGN(section, read_header());
      } else {
        EZ_TRY(read_member(section, 0));
      }
      skip(" \t");
      if (take("#")) skip_line();
      if (!ended() && !take_line_end()) return wrong("expected the end of the line");
    }
    return {};
  }

  // This and read_member() give the index of the setting, or kNowhere when it is not kept.
  Result<std::size_t> read_header() {
    const std::size_t begin = at_++;
    const bool is_array = take("[");
    path_.clear();
    EZ_TRY(read_key(Origin::kImplied));
    EZ_TRY(expect(is_array ? "]]" : "]"));
    EZ_TRY(define(is_array ? Origin::kArrayHeader : Origin::kHeader));
    if (path_[0] != within_) return kNowhere;
    const std::size_t index = keep(kNowhere, begin);
    if (!is_array) settings_[index].kind = Setting::Kind::kSection;
    settings_[index].value_begin = begin;
    settings_[index].end = at_;
    return index;
  }

  Result<std::size_t> read_member(std::size_t owner, std::size_t depth) {
    const std::size_t begin = at_;
    const std::size_t outer = path_.size();
    EZ_TRY(read_key(Origin::kDotted));
    const bool wanted = owner != kNowhere && path_[0] == within_;
    // JSON readers take the last of two equal keys: that matters only where we edit.
    if (is_toml() || wanted) EZ_TRY(define(Origin::kValue));
    const std::size_t index = wanted || owner == 0 ? keep(owner, begin) : kNowhere;
    is_toml() ? skip(" \t") : skip_space();
    EZ_TRY(expect(is_toml() ? "=" : ":"));
    is_toml() ? skip(" \t") : skip_space();
    EZ_TRY(read_value_of(index, depth));
    path_.resize(outer);
    return index;
  }

  std::size_t keep(std::size_t owner, std::size_t begin) {
    Setting& setting = settings_.emplace_back();
    setting.path = path_;
    setting.owner = owner;
    setting.begin = begin;
    return settings_.size() - 1;
  }

  // Appends the parts of a key to path_; all but the last are defined as `leading`.
  Status read_key(Origin leading) {
    while (true) {
      skip(" \t");
      const std::size_t begin = at_;
      if (sees_string()) {
        EZ_ASSIGN(std::string name, read_string(false));
        path_.push_back(std::move(name));
      } else {
        if (is_toml()) skip(kBareKeyCharacters);
        if (at_ == begin) return wrong(is_toml() ? "expected a key" : "expected a key in double quotes");
        path_.emplace_back(text_.substr(begin, at_ - begin));
      }
      skip(" \t");
      if (!is_toml() || !take(".")) return {};
      EZ_TRY(define(leading));
    }
  }

  Status define(Origin origin) {
    for (const std::string& name : path_) key_bytes_ += sizeof(std::string) + name.size();
    if (key_bytes_ > kMaxKeyPathBytes) return wrong("there are too many keys");
    const auto [found, is_new] = origins_.emplace(path_, origin);
    if (is_new) return {};
    Origin& earlier = found->second;
    if (origin == Origin::kImplied && earlier != Origin::kValue) return {};
    if (origin == Origin::kDotted && earlier == Origin::kDotted) return {};
    if (earlier == Origin::kImplied && (origin == Origin::kHeader || origin == Origin::kDotted)) {
      earlier = origin;
      return {};
    }
    if (origin != Origin::kArrayHeader || earlier != origin) return wrong("this key is defined twice");
    forget_members();
    return {};
  }

  // Each element of an array has keys of its own.
  void forget_members() {
    auto inner = origins_.upper_bound(path_);
    while (inner != origins_.end() && is_within(inner->first, path_)) inner = origins_.erase(inner);
  }

  Status read_value_of(std::size_t index, std::size_t depth) {
    const std::size_t begin = at_;
    std::vector<std::string> strings;
    EZ_TRY(read_value(index, depth, strings));
    if (index == kNowhere) return {};
    Setting& setting = settings_[index];
    if (text_[begin] == '{') setting.kind = Setting::Kind::kBraces;
    setting.value_begin = begin;
    setting.end = at_;
    setting.strings = std::move(strings);
    return {};
  }

  Status read_value(std::size_t index, std::size_t depth, std::vector<std::string>& strings) {
    if (depth > kMaxNesting) return wrong("values are nested too deeply");
    if (take("{")) return read_braces(index, depth + 1);
    if (take("[")) return read_array(depth + 1, strings);
    if (sees_string()) {
      EZ_ASSIGN(std::string string, read_string(is_toml()));
      strings.push_back(std::move(string));
      return {};
    }
    re2::StringPiece rest(text_.data() + at_, text_.size() - at_);
    if (!RE2::Consume(&rest, scalar_pattern(syntax_))) return wrong("expected a value");
    at_ = text_.size() - rest.size();
    return {};
  }

  Status read_braces(std::size_t index, std::size_t depth) {
    for (skip_space(); !take("}"); skip_space()) {
      EZ_ASSIGN(const std::size_t member, read_member(index, depth));
      skip_space();
      if (sees(",") && member != kNowhere) settings_[member].comma = at_;
      if (!take(",") && !sees("}")) return wrong("expected ',' or '}'");
    }
    return {};
  }

  Status read_array(std::size_t depth, std::vector<std::string>& strings) {
    for (skip_space(); !take("]"); skip_space()) {
      EZ_TRY(read_value(kNowhere, depth, strings));
      forget_members();
      skip_space();
      if (!take(",") && !sees("]")) return wrong("expected ',' or ']'");
    }
    return {};
  }

  Result<std::string> read_string(bool may_span_lines) {
    const char quote = text_[at_];
    const bool spans_lines = may_span_lines && sees(std::string(3, quote));
    const std::string delimiter(spans_lines ? 3 : 1, quote);
    take(delimiter);
    if (spans_lines) take_line_end();
    std::string out;
    while (!take(delimiter)) {
      if (ended()) return wrong("a string is not closed");
      const char c = text_[at_];
      if (static_cast<unsigned char>(c) < ' ' && (c != '\t' || !is_toml())) {
        if (!spans_lines || !take_line_end())
          return wrong("a string is not closed, or has a control character");
        out += '\n';
        continue;
      }
      ++at_;
      if (c == '\\' && quote == '"') {
        EZ_TRY(read_escape(spans_lines, out));
      } else {
        out += c;
      }
    }
    // Up to two quotes may stand right before the closing three.
    for (int i = 0; spans_lines && i < 2 && take(std::string(1, quote)); ++i) out += quote;
    return out;
  }

  Status read_escape(bool spans_lines, std::string& out) {
    const std::string_view names = is_toml() ? "btnfr\"\\e" : "btnfr\"\\/";
    const std::string_view meanings = is_toml() ? "\b\t\n\f\r\"\\\x1B" : "\b\t\n\f\r\"\\/";
    if (const std::size_t simple = ended() ? kNowhere : names.find(text_[at_]); simple != kNowhere) {
      out += meanings[simple];
      ++at_;
      return {};
    }
    if (take("u")) return read_code_point(4, out);
    if (is_toml() && take("U")) return read_code_point(8, out);
    if (is_toml() && take("x")) return read_code_point(2, out);
    skip(" \t");
    if (!spans_lines || !take_line_end()) return wrong("a string has an unknown escape");
    skip(" \t\r\n");
    return {};
  }

  Status read_code_point(std::size_t digits, std::string& out) {
    const char* begin = text_.data() + at_;
    std::uint32_t code_point = 0;
    if (text_.size() - at_ < digits ||
        std::from_chars(begin, begin + digits, code_point, 16).ptr != begin + digits ||
        code_point > kMaxCodePoint)
      return wrong("a string has an unknown escape");
    at_ += digits;
    // Surrogates stay as they are written: the strings are only compared.
    if (is_surrogate(code_point)) {
      out.append("\\u").append(begin, digits);
    } else {
      append_utf8(out, code_point);
    }
    return {};
  }

  const std::string_view text_;
  const Syntax syntax_;
  const std::string_view within_;
  std::size_t at_ = 0;
  KeyPath path_;
  std::map<KeyPath, Origin> origins_;
  std::size_t key_bytes_ = 0;
  std::vector<Setting> settings_;
};

}  // namespace

Result<std::vector<Setting>> read_outline(std::string_view text, Syntax syntax, std::string_view within) {
  return OutlineReader(text, syntax, within).read();
}

bool is_within(const KeyPath& path, const KeyPath& prefix) {
  return path.size() >= prefix.size() && std::equal(prefix.begin(), prefix.end(), path.begin());
}

}  // namespace ez::cli::mcp_install
