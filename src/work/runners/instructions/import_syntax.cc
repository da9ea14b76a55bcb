#include "runners/instructions/import_syntax.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/split.h"

namespace ez::agents {
namespace {

constexpr std::size_t kLongestCodeSpan = 2048;  // keeps the scan linear
constexpr std::string_view kUnbrokenBlank = "\xC2\xA0";

std::size_t leading_count(std::string_view text, std::string_view characters) {
  return std::min(text.find_first_not_of(characters), text.size());
}

// Of "- " or "1. "; 0: the line begins no item of a list.
std::size_t list_marker_length(std::string_view line) {
  const std::size_t digits = leading_count(line, "0123456789");
  const std::string_view rest = line.substr(digits);
  return leading_count(rest, digits > 0 ? ".)" : "-*+") == 1 && leading_count(rest.substr(1), " \t") > 0
             ? digits + 2
             : 0;
}

// Without code blocks, with an empty line before each block.
std::string markdown_prose(std::string_view markdown) {
  std::string prose;
  std::string_view fence;
  bool in_list = false, in_paragraph = false;
  for (const std::string_view whole : split_ended<std::string_view>(markdown, '\n')) {
    std::string_view line = strip(whole.substr(leading_count(whole, " \t>")));
    if (!fence.empty()) {
      if (line.starts_with(fence) && leading_count(line, fence.substr(0, 1)) == line.size()) fence = {};
      continue;
    }
    if ((whole.starts_with("    ") || whole.starts_with('\t')) && !in_list && !in_paragraph) continue;
    const std::size_t marker = list_marker_length(line);
    if (!line.empty()) in_list = marker > 0 || (in_list && leading_count(whole, " \t") > 0);
    line.remove_prefix(marker);
    const std::size_t marks = std::max(leading_count(line, "`"), leading_count(line, "~"));
    if (marks >= 3 && line.find('`', marks) == std::string_view::npos) {
      fence = line.substr(0, marks);
      line = {};
    }
    prose.append(marker > 0 || !in_paragraph ? "\n" : "").append(line).append("\n");
    in_paragraph = !line.empty() && !line.starts_with('#');
  }
  return prose;
}

// `text` begins with backticks. Those that are not closed in their paragraph are plain characters.
std::size_t code_span_length(std::string_view text) {
  const std::size_t opening = leading_count(text, "`");
  text = text.substr(0, kLongestCodeSpan);
  for (std::size_t at = opening; at < text.size() && text.substr(at, 2) != "\n\n";) {
    const std::size_t closing = leading_count(text.substr(at), "`");
    if (closing == opening) return at + closing;
    at += std::max<std::size_t>(closing, 1);
  }
  return opening;
}

// Takes `@word` off the text.
std::string take_import_word(std::string_view& text) {
  std::string word;
  for (text.remove_prefix(1); !text.empty(); text.remove_prefix(1)) {
    if (leading_count(text.substr(0, 1), " \t\n`<|") > 0 || text.starts_with("](") ||
        text.starts_with(kUnbrokenBlank))
      break;
    if (text.starts_with("\\ ")) text.remove_prefix(1);
    word += text.front();
  }
  return word.substr(0, word.find('#'));
}

}  // namespace

std::vector<std::string> import_words(std::string_view markdown) {
  std::vector<std::string> words;
  if (markdown.find('@') == std::string_view::npos) return words;
  const std::string prose = markdown_prose(markdown);
  const std::size_t last_comment_end = prose.rfind("-->");
  bool begins_word = true;
  for (std::string_view rest = prose; !rest.empty();) {
    const char next = rest.front();
    if (next == '`') {
      rest.remove_prefix(code_span_length(rest));
    } else if (rest.starts_with("<!--") && last_comment_end != std::string::npos &&
               last_comment_end > prose.size() - rest.size()) {
      rest.remove_prefix(rest.find("-->") + 3);
    } else if (next == '@' && begins_word) {
      if (std::string word = take_import_word(rest); !word.empty()) words.push_back(std::move(word));
    } else if (rest.starts_with(kUnbrokenBlank)) {
      begins_word = true;
      rest.remove_prefix(kUnbrokenBlank.size());
    } else {
      begins_word = leading_count(rest.substr(0, 1), begins_word ? " \t\n|*_[(" : " \t\n|") > 0;
      rest.remove_prefix(1);
    }
  }
  return words;
}

}  // namespace ez::agents
