#include "checks/reading/folded_text.h"

#include <algorithm>
#include <unordered_map>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/utf8.h"
#include "checks/reading/check_text.h"

namespace ez::checks {
std::string_view unicode_folds();  // cmake/unicode_folds.py
}

namespace ez::agents::checks {
namespace {

void append_decomposed(std::string& out, std::uint32_t code) {
  static const auto kFolds = [] {
    std::unordered_map<std::uint32_t, std::string_view> folds;
    for (std::string_view line : lines_of(ez::checks::unicode_folds())) {
      const std::uint32_t first = take_code_point(line);
      folds.emplace(first, line);
    }
    return folds;
  }();
  constexpr std::uint32_t kLeads = 19, kVowels = 21, kTails = 28;  // of Hangul syllables
  if (code >= 0xAC00 && code < 0xAC00 + kLeads * kVowels * kTails) {
    const std::uint32_t syllable = code - 0xAC00;
    append_utf8(out, 0x1100 + syllable / kTails / kVowels);
    append_utf8(out, 0x1161 + syllable / kTails % kVowels);
    if (syllable % kTails > 0) append_utf8(out, 0x11A7 + syllable % kTails);
  } else if (const auto fold = kFolds.find(code); fold != kFolds.end()) {
    out += fold->second;
  } else {
    append_utf8(out, code);
  }
}

// The marks on one letter may come in any order.
std::string with_sorted_marks(const std::string& text) {
  static const RE2 kMarks(R"((?s)(.*?)(\pM{2,}))");
  std::string out;
  re2::StringPiece rest = re2_text(text);
  for (std::string plain, marks; RE2::Consume(&rest, kMarks, &plain, &marks);) {
    std::vector<std::uint32_t> codes;
    for (std::string_view left = marks; !left.empty();) codes.push_back(take_code_point(left));
    std::ranges::sort(codes);
    out += plain;
    for (const std::uint32_t code : codes) append_utf8(out, code);
  }
  return out.append(rest.data(), rest.size());
}

}  // namespace

std::string folded_text(std::string_view text) {
  static const RE2 kLayout(R"((?m)^[> ]+|[\pZ\p{Cc}\p{Cf}\p{Pi}\p{Pf}"'`*„‚「」\x{FFFD}])");
  static const RE2 kEnds(R"(^\pP+|\pP+$)");
  std::string out;
  while (!text.empty()) append_decomposed(out, take_code_point(text));
  RE2::GlobalReplace(&out, kLayout, "");
  RE2::GlobalReplace(&out, kEnds, "");
  return with_sorted_marks(lower(out));
}

}  // namespace ez::agents::checks
