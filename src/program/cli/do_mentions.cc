#include "cli/do_mentions.h"

#include <algorithm>

#include "base/ascii.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxMentionBytes = 512;
constexpr std::size_t kMaxMentionsTried = 500;

bool is_among(char c, std::string_view set) { return set.find(c) != set.npos; }

// Some scripts have no spaces between words.
bool is_word_gap(char c) { return is_among(c, " \t\r\n") || static_cast<unsigned char>(c) >= 0x80; }

bool may_follow_path(std::string_view rest) {
  if (rest.empty() || is_word_gap(rest[0]) || is_among(rest[0], ",;:!?)]}>\"'`#")) return true;
  return rest[0] == '.' && (rest.size() == 1 || !(is_letter_or_digit(rest[1]) || is_among(rest[1], "_/")));
}

std::string without_shell_escapes(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\\' && i + 1 < text.size()) ++i;
    out += text[i];
  }
  return out;
}

// The longest one, since the names of screenshots have spaces. 0: the text begins with none.
std::size_t path_length(std::string_view text, const std::function<bool(const std::string&)>& is_file) {
  for (std::size_t size = std::min({text.size(), text.find('\n'), kMaxMentionBytes}); size > 0; --size) {
    if (may_follow_path(text.substr(size)) && is_file(without_shell_escapes(text.substr(0, size))))
      return size;
  }
  return 0;
}

// The first word if it ends in an extension; otherwise empty.
std::string_view likely_file_name(std::string_view text) {
  std::string_view word = text.substr(0, text.find_first_of(" \t\r\n,;:!?)]}>\"'`#"));
  word = word.substr(0, word.find_last_not_of('.') + 1);
  const std::size_t dot = word.rfind('.');
  if (dot == word.npos || word.size() - dot > 5 || word.find_first_of("(@") != word.npos) return {};
  return std::ranges::all_of(word.substr(dot + 1), is_letter) ? word : std::string_view();
}

}  // namespace

bool has_image_extension(std::string_view path) {
  const std::string extension = lower(path.substr(std::min(path.rfind('.'), path.size())));
  return extension == ".png" || extension == ".jpg" || extension == ".jpeg" || extension == ".gif" ||
         extension == ".webp";
}

Mentions find_mentions(std::string_view sentence,
                       const std::function<bool(const std::string& path)>& is_file) {
  Mentions found;
  std::size_t tried = 0;
  for (std::size_t at = 0; at < sentence.size() && tried < kMaxMentionsTried; ++at) {
    if (at > 0 && !is_word_gap(sentence[at - 1]) && !is_among(sentence[at - 1], "([{<\"'`,;:=")) continue;
    std::string_view rest = sentence.substr(at);
    const bool is_marked = rest.starts_with('@');
    if (!is_marked && !rest.starts_with('/') && !rest.starts_with("~/") && !rest.starts_with("./") &&
        !rest.starts_with("../"))
      continue;
    ++tried;
    if (is_marked) rest.remove_prefix(rest.size() > 1 && is_among(rest[1], "\"'") ? 2 : 1);
    const std::size_t length = path_length(rest, [&](const std::string& path) {
      return (is_marked || has_image_extension(path)) && is_file(path);
    });
    if (length > 0) {
      found.files.push_back(without_shell_escapes(rest.substr(0, length)));
      at = sentence.size() - rest.size() + length - 1;
    } else if (const std::string_view name = likely_file_name(rest); is_marked && !name.empty()) {
      found.missing.emplace_back(name);
    }
  }
  return found;
}

}  // namespace ez::cli
