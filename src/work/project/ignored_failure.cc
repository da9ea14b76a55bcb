#include "project/ignored_failure.h"

#include <algorithm>
#include <set>

#include "project/shell_tokens.h"

namespace ez::planning {
namespace {

class FailureReader {
 public:
  explicit FailureReader(std::string_view script) : tokens_(shell_tokens(script)) {}

  std::string read() {
    for (std::size_t at = 0; at < tokens_.size(); ++at) {
      if (is(at + 1, {"("}) && is(at + 2, {")"})) note_function(tokens_[at].text, at + 3);
      if (is(at, {"function"}) && is(at + 2, {"{"})) note_function(tokens_[at + 1].text, at + 2);
      if (!begins_list(at)) continue;
      const List list = list_at(at);
      if (!asserts(list) || is_read(list.end)) continue;
      std::string text;
      for (std::size_t i = list.commands.front(); i < list.end; ++i) {
        if (tokens_[i].kind != ShellToken::Kind::kRedirection)
          text += (text.empty() ? "" : " ") + tokens_[i].text;
      }
      return text;
    }
    return "";
  }

 private:
  struct List {
    std::vector<std::size_t> commands;  // where each pipeline begins
    std::size_t end = 0;
    bool has_alternative = false;
  };

  [[nodiscard]] bool is(std::size_t at, std::initializer_list<std::string_view> texts) const {
    return at < tokens_.size() && !tokens_[at].quoted && tokens_[at].kind != ShellToken::Kind::kRedirection &&
           std::ranges::count(texts, tokens_[at].text) != 0;
  }

  [[nodiscard]] bool begins_command(std::size_t at) const {
    return at == 0 || tokens_[at - 1].kind == ShellToken::Kind::kOperator ||
           is(at - 1, {"then", "else", "do", "{", "!"});
  }

  [[nodiscard]] bool begins_list(std::size_t at) const {
    if (at >= tokens_.size() || is(at, {";", "then", "else", "do"})) return false;
    if (at > 0 && !is(at - 1, {";", "&", "(", "then", "else", "do", "{"})) return false;
    while (is(at - 1, {";"})) --at;
    return !is(at - 1, {"&&", "||", "|"});
  }

  [[nodiscard]] std::size_t after_line_ends(std::size_t at) const {
    while (is(at, {";"})) ++at;
    return at;
  }

  // The token that closes the one at `at`; `at` if that opens nothing.
  [[nodiscard]] std::size_t end_of_block(std::size_t at) const {
    if (!is(at, {"{", "(", "[[", "else", "elif"})) return at;
    const bool is_branch = is(at, {"else", "elif"});
    const std::string_view open = is_branch ? std::string_view("if") : tokens_[at].text;
    const std::string_view close = is_branch ? "fi" : open == "{" ? "}" : open == "(" ? ")" : "]]";
    for (int depth = 1; depth > 0 && at + 1 < tokens_.size();) {
      ++at;
      depth += int{is(at, {open})} - int{is(at, {close})};
    }
    return at;
  }

  [[nodiscard]] List list_at(std::size_t at) const {
    List list{{at}};
    while (at < tokens_.size() && !is(at, {";", "&", ")"})) {
      if (!is(at, {"&&", "||", "|"})) {
        at = (is(at, {"{", "(", "[["}) ? end_of_block(at) : at) + 1;
        continue;
      }
      list.has_alternative = list.has_alternative || is(at, {"||"});
      if (!is(at, {"|"})) list.commands.push_back(after_line_ends(at + 1));
      at = after_line_ends(at + 1);
    }
    list.end = at;
    return list;
  }

  // It leaves, records a result or tidies up, so what stands before it is a condition.
  [[nodiscard]] bool reacts(std::size_t begin, std::size_t end) const {
    for (std::size_t at = begin; at < std::min(end, tokens_.size()); ++at) {
      if (!begins_command(at)) continue;
      const std::string& word = tokens_[at].text;
      const bool assigns = (word.find('=') != std::string::npos || word.starts_with("((")) &&
                           (at + 1 == end || begins_command(at + 2));
      if (assigns || reacting_functions_.contains(word) ||
          is(at, {"exit", "return", "break", "continue", "false", "export", ".", "source", "rm", "kill"}))
        return true;
    }
    return false;
  }

  void note_function(const std::string& name, std::size_t body) {
    body = after_line_ends(body);
    if (reacts(body, end_of_block(body))) reacting_functions_.insert(name);
  }

  [[nodiscard]] bool asserts(const List& list) const {
    if (list.has_alternative) return false;
    if (is(list.commands.back(), {"!"})) return true;
    const auto prepares = [this](std::size_t at) {
      return is(at, {"cd", "mkdir", "rm", "touch", "chmod", "export"});
    };
    return !std::all_of(list.commands.begin(), list.commands.end() - 1, prepares) &&
           !reacts(list.commands.back(), list.end);
  }

  // Whether the status of the list that ends there is a condition, or that of a block or the script.
  [[nodiscard]] bool is_read(std::size_t at) const {
    if (is(at, {"&"})) return true;
    for (at = after_line_ends(at); is(at, {"fi", "else", "elif"});)
      at = after_line_ends(end_of_block(at) + 1);
    if (at >= tokens_.size() || is(at, {")", "}", "then", "do", "esac"})) return true;
    for (; at < tokens_.size() && !is(at, {";"}); ++at) {
      if (tokens_[at].text.find("$?") != std::string::npos) return true;
    }
    return false;
  }

  const std::vector<ShellToken> tokens_;
  std::set<std::string> reacting_functions_;
};

}  // namespace

std::string ignored_failure(std::string_view script) { return FailureReader(script).read(); }

}  // namespace ez::planning
