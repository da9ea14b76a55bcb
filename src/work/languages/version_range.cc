#include "languages/version_range.h"

#include <algorithm>
#include <cstdlib>
#include <string>
#include <vector>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "languages/text.h"

namespace ez::languages {
namespace {

using VersionNumbers = std::vector<long long>;

VersionNumbers leading_numbers(std::string_view version) {
  static const RE2 kNumbers(R"(^v?(\d+(?:\.\d+)*))");
  std::string text;
  VersionNumbers numbers;
  if (!RE2::PartialMatch(re2_text(version), kNumbers, &text)) return numbers;
  for (const std::string_view part : words_of(text, "."))
    numbers.push_back(std::strtoll(std::string(part).c_str(), nullptr, 10));
  return numbers;
}

bool shares_numbers(VersionNumbers have, VersionNumbers bound, std::size_t count) {
  have.resize(count);
  bound.resize(count);
  return have == bound;
}

bool meets_bound(VersionNumbers have, const std::string& sign, const std::string& written) {
  VersionNumbers bound = leading_numbers(written);
  const std::size_t given = bound.size();
  const std::size_t all = std::max(given, have.size());
  const auto first_used = static_cast<std::size_t>(
      std::ranges::find_if(bound, [](long long number) { return number != 0; }) - bound.begin());
  have.resize(all);
  bound.resize(all);
  const std::size_t compared = written.ends_with('*') ? given : all;
  if (sign == ">=") return have >= bound;
  if (sign == "<=") return have <= bound;
  if (sign == ">") return have > bound;
  if (sign == "<") return have < bound;
  if (sign == "!=") return !shares_numbers(have, bound, compared);
  if (sign.starts_with("==")) return shares_numbers(have, bound, compared);
  const std::size_t fixed = sign == "^"    ? std::min(first_used + 1, given)
                            : sign == "~=" ? std::max<std::size_t>(given, 1) - 1
                            : sign == "~"  ? std::min<std::size_t>(given, 2)
                                           : given;
  return have >= bound && shares_numbers(have, bound, fixed);
}

}  // namespace

std::optional<bool> is_in_range(std::string_view version, std::string_view range) {
  static const RE2 kSpan(R"((\S+) +- +(\S+))");
  static const RE2 kBound(R"([\s,()]*(===|==|!=|~=|>=|<=|[<>=^~]|) *(v?\d[\w.*+-]*|[*xX])[\s,()]*)");
  const VersionNumbers have = leading_numbers(version);
  if (have.empty()) return std::nullopt;
  bool any = strip(range).empty();
  for (const std::string_view alternative : words_of(strip(range), "|")) {
    std::string text(alternative);
    RE2::Replace(&text, kSpan, R"(>=\1 <=\2)");
    re2::StringPiece rest(text);
    bool all = true;
    for (std::string sign, bound; RE2::Consume(&rest, kBound, &sign, &bound);)
      all = all && meets_bound(have, sign, bound);
    if (!rest.empty()) return std::nullopt;
    any = any || all;
  }
  return any;
}

}  // namespace ez::languages
