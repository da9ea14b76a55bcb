#include "knowledge/cypher/lexer.h"

#include <algorithm>
#include <charconv>

#include "base/ascii.h"
#include "base/utf8.h"

namespace ez::knowledge::cypher {
namespace {

bool is_name_byte(char c) {
  return is_digit(c) || (lower(c) >= 'a' && lower(c) <= 'z') || c == '_' || (c & 0x80) != 0;
}

class Scanner {
 public:
  explicit Scanner(std::string_view source) : source_(source) {}

  Result<Token> next() {
    EZ_TRY(skip_blanks());
    Token token{Token::kEnd, "", at_, at_};
    if (at_ == source_.size()) return token;
    if (peek() == '\'' || peek() == '"' || peek() == '`') {
      token.kind = peek() == '`' ? Token::kQuotedName : Token::kString;
      EZ_ASSIGN(token.text, quoted());
    } else {
      token.kind = unquoted();
      token.text = source_.substr(token.begin, at_ - token.begin);
    }
    token.end = at_;
    return token;
  }

 private:
  char peek(std::size_t ahead = 0) const {
    return at_ + ahead < source_.size() ? source_[at_ + ahead] : '\0';
  }
  Error wrong(std::string_view what) const {
    return Error(Code::CypherInvalid, what).in(position_text(source_, at_));
  }

  Status skip_blanks() {
    while (true) {
      at_ = std::min(source_.find_first_not_of(" \t\r\n", at_), source_.size());
      if (peek() != '/' || (peek(1) != '/' && peek(1) != '*')) return {};
      const bool block = peek(1) == '*';
      const std::size_t end = source_.find(block ? "*/" : "\n", at_ + 2);
      if (block && end == std::string_view::npos) return wrong("the comment has no end");
      at_ = block ? end + 2 : end;
    }
  }

  Token::Kind unquoted() {
    const auto at_fraction = [this] { return peek() == '.' && is_digit(peek(1)); };
    if (is_digit(peek()) || at_fraction()) {
      const bool hex = lower(peek(1)) == 'x';
      while (is_name_byte(peek()) || at_fraction())
        at_ += !hex && lower(peek()) == 'e' && (peek(1) == '-' || peek(1) == '+') ? 2 : 1;
      return Token::kNumber;
    }
    if (is_name_byte(peek())) {
      while (is_name_byte(peek())) ++at_;
      return Token::kWord;
    }
    const std::string_view two = source_.substr(at_, 2);
    at_ += two == "<>" || two == "<=" || two == ">=" || two == ".." || two == "=~" ? 2 : 1;
    return Token::kSymbol;
  }

  Result<std::string> quoted() {
    const char quote = source_[at_++];
    std::string text;
    while (at_ < source_.size()) {
      const char c = source_[at_++];
      if (c == quote && (quote != '`' || peek() != '`')) return text;
      if (c == quote) ++at_;
      if (c == '\\' && quote != '`') {
        EZ_TRY(escape(text));
      } else {
        text += c;
      }
    }
    return wrong("the quote has no end");
  }

  Status escape(std::string& text) {
    if (const std::size_t known = std::string_view("tbnrf'\"\\").find(peek());
        known != std::string_view::npos) {
      text += "\t\b\n\r\f'\"\\"[known];
      ++at_;
    } else if (peek() == 'u') {
      const std::string_view digits = source_.substr(at_ + 1, 4);
      std::uint32_t point = 0;
      const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), point, 16);
      if (read.ptr - digits.data() != 4 || is_surrogate(point))
        return wrong("\\u takes the four hexadecimal digits of a character");
      append_utf8(text, point);
      at_ += 5;
    } else {
      text += '\\';
    }
    return {};
  }

  const std::string_view source_;
  std::size_t at_ = 0;
};

}  // namespace

bool Token::is(std::string_view wanted) const {
  return (kind == kSymbol || kind == kWord) && text.size() == wanted.size() && lower(text) == wanted;
}

Result<std::vector<Token>> tokenize(std::string_view source) {
  Scanner scanner(source);
  std::vector<Token> tokens;
  while (tokens.empty() || tokens.back().kind != Token::kEnd) {
    EZ_ASSIGN(Token token, scanner.next());
    tokens.push_back(std::move(token));
  }
  return tokens;
}

std::string position_text(std::string_view source, std::size_t offset) {
  const std::string_view before = source.substr(0, offset);
  return "line " + std::to_string(std::count(before.begin(), before.end(), '\n') + 1) + ", column " +
         std::to_string(count_code_points(before.substr(before.rfind('\n') + 1)) + 1);
}

}  // namespace ez::knowledge::cypher
