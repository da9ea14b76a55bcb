#include "base/script_summary.h"

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/re2_text.h"
#include "base/split.h"

namespace ez {

std::string script_summary(std::string_view script) {
  static const RE2 kScaffolding(R"([():]?|#.*|\. /ez/ci\.sh .*|ci_step_done .*|set [-+].*)"),
      kContinued(R"(\s*\\\n\s*)");
  std::string text(strip(script));
  if (text.find('\n') == text.npos) return text;
  RE2::GlobalReplace(&text, kContinued, " ");
  std::vector<std::string> lines;
  for (const std::string& line : split_between(text, '\n')) {
    if (!RE2::FullMatch(re2_text(strip(line)), kScaffolding)) lines.emplace_back(strip(line));
  }
  return join_texts(lines, "; ");
}

std::string script_title(std::string_view script, std::size_t max_characters) {
  static const RE2 kEarlierBlock(R"((?s).*?\n\)\n|(?:[^\n'"(){]|"[^"\n]*"|'[^'\n]*'|\{\w+\})*? && )");
  std::string title = script_summary(script);
  re2::StringPiece rest = re2_text(strip(script));
  while (title.size() > max_characters && RE2::Consume(&rest, kEarlierBlock)) {
    const std::string later = script_summary({rest.data(), rest.size()});
    if (!later.empty()) title = "… " + later;
  }
  return clipped(printable(title), max_characters);
}

}  // namespace ez
