#include "base/script_summary.h"

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/re2_text.h"
#include "base/split.h"

namespace ez {

std::string script_summary(std::string_view script) {
  static const RE2 kScaffolding(R"([():]?|#.*|\. /ez/ci\.sh .*|ci_step_done .*|set [-+].*)"),
      kContinued(R"(\s*\\\n\s*)"),
      kTakesNoSemicolon(R"((?:.*;\s*)?(?:then|else|do)|case .* in|.*(?:[{(|&]|[^\\];))");
  std::string text(strip(script));
  if (text.find('\n') == text.npos) return text;
  RE2::GlobalReplace(&text, kContinued, " ");
  std::string summary;
  std::string_view separator;
  for (const std::string& line : split_between(text, '\n')) {
    const std::string_view command = strip(line);
    if (RE2::FullMatch(re2_text(command), kScaffolding)) continue;
    summary.append(separator).append(command);
    separator = RE2::FullMatch(re2_text(command), kTakesNoSemicolon) ? " " : "; ";
  }
  return summary;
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

std::string_view leading_words(std::string_view command) {
  constexpr std::size_t kLongest = 60;
  command = command.substr(0, std::min(command.find("\\n"), command.find("…")));
  return strip(command.size() > kLongest ? command.substr(0, command.rfind(' ', kLongest)) : command);
}

bool has_words(std::string_view script, std::string_view words) {
  if (script.find(words) == script.npos) return false;
  return RE2::PartialMatch(re2_text(script),
                           R"((?:^|[^\w-]))" + RE2::QuoteMeta(re2_text(words)) + R"((?:$|[^\w-]))");
}

}  // namespace ez
