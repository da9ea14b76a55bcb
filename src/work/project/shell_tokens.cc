#include "project/shell_tokens.h"

#include <algorithm>

#include "base/ascii.h"

namespace ez::planning {
namespace {

class ShellLexer {
 public:
  explicit ShellLexer(std::string_view script) : rest_(script) {}

  std::vector<ShellToken> read() {
    while (!rest_.empty()) {
      if (take(" ") || take("\t") || take("\\\n")) continue;
      if (rest_[0] == '#') {
        rest_.remove_prefix(std::min(rest_.find('\n'), rest_.size()));
      } else if (take("\n")) {
        skip_documents();
        tokens_.push_back({ShellToken::Kind::kOperator, ";"});
      } else if (!read_redirection() && !read_operator()) {
        tokens_.push_back(read_word());
      }
    }
    return std::move(tokens_);
  }

 private:
  bool take(std::string_view text) {
    if (!rest_.starts_with(text)) return false;
    rest_.remove_prefix(text.size());
    return true;
  }

  char next() {
    const char c = rest_[0];
    rest_.remove_prefix(1);
    return c;
  }

  bool read_operator() {
    if (rest_.starts_with("((")) return false;
    for (const char* text : {"&&", "||", "|&", "|", "&", ";", "(", ")"}) {
      if (!take(text)) continue;
      tokens_.push_back({ShellToken::Kind::kOperator, std::string_view(text) == "|&" ? "|" : text});
      return true;
    }
    return false;
  }

  bool read_redirection() {
    const std::string_view before = rest_;
    rest_.remove_prefix(std::min(rest_.find_first_not_of("0123456789"), rest_.size()));
    for (const std::string_view sign : {"<<<", "<<-", "<<", "&>>", "&>", ">>", ">&", ">|", "<&", "<", ">"}) {
      if (!take(sign)) continue;
      while (take(" ") || take("\t")) continue;
      ShellToken target = read_word();
      if (sign == "<<" || sign == "<<-") documents_.push_back(target.text);
      target.kind = ShellToken::Kind::kRedirection;
      target.substitutes = sign == "<" && target.text != "/dev/null";
      tokens_.push_back(std::move(target));
      return true;
    }
    rest_ = before;
    return false;
  }

  void skip_documents() {
    for (const std::string& end : documents_) {
      while (!rest_.empty()) {
        const std::string_view line = rest_.substr(0, rest_.find('\n'));
        rest_.remove_prefix(std::min(line.size() + 1, rest_.size()));
        if (strip(line, "\t") == end) break;
      }
    }
    documents_.clear();
  }

  // After an opening bracket, up to the one that closes it.
  void skip_brackets(char open, char close) {
    for (int depth = 1; depth > 0 && !rest_.empty();) {
      const char c = next();
      depth += c == open ? 1 : c == close ? -1 : 0;
    }
  }

  void read_until(char end, ShellToken& word) {
    const std::size_t size = std::min(rest_.find(end), rest_.size());
    word.text += rest_.substr(0, size);
    rest_.remove_prefix(std::min(size + 1, rest_.size()));
  }

  void read_expansion(char first, ShellToken& word) {
    const std::string_view from = rest_;
    word.expands = true;
    if (first == '`') {
      rest_.remove_prefix(std::min(rest_.find('`'), rest_.size() - 1) + 1);
      word.substitutes = true;
    } else if (first == '(' || take("(")) {
      skip_brackets('(', ')');
      word.substitutes = true;
    } else if (take("{")) {
      skip_brackets('{', '}');
    }
    word.text += first;
    word.text += from.substr(0, from.size() - rest_.size());
  }

  ShellToken read_word() {
    ShellToken word;
    bool in_quotes = false;
    if (take("(")) read_expansion('(', word);  // arithmetic, or a process substitution
    while (!rest_.empty() && (in_quotes || std::string_view(" \t\n;&|()<>").find(rest_[0]) == rest_.npos)) {
      const char c = next();
      if (c == '\\' && !rest_.empty()) {
        if (!take("\n")) word.text += next();
      } else if (c == '"') {
        in_quotes = !in_quotes;
        word.quoted = true;
      } else if (c == '\'' && !in_quotes) {
        read_until('\'', word);
        word.quoted = true;
      } else if ((c == '$' || c == '`') && !rest_.empty()) {
        read_expansion(c, word);
      } else {
        word.text += c;
        word.expands = word.expands || (!in_quotes && (c == '*' || c == '?'));
      }
    }
    return word;
  }

  std::string_view rest_;
  std::vector<ShellToken> tokens_;
  std::vector<std::string> documents_;  // end words of those that begin on this line
};

}  // namespace

std::vector<ShellToken> shell_tokens(std::string_view script) { return ShellLexer(script).read(); }

}  // namespace ez::planning
