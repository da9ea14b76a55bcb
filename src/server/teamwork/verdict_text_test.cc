#include "teamwork/verdict_text.h"

#include <gtest/gtest.h>
#include <re2/re2.h>

namespace ez::teamwork {
namespace {

std::string text_of_probes(const std::string& words, std::size_t count, std::size_t bytes) {
  verdict::Finding finding{
      "probe_regression", verdict::Severity::kReview, "", words, {{words.substr(0, 90), 3, 3}}};
  finding.label = words;
  finding.probe = verdict::Probe{words, "", {0, "was " + words}, {1, "is " + words}, words};
  verdict::Verdict found{verdict::Outcome::kNeedsReview, words};
  found.findings.assign(count, finding);
  return verdict_text(
      found, [](const verdict::Location&) { return "https://forge.test/a#L3"; }, bytes);
}

TEST(VerdictText, ShowsAFindingWithItsLinkAndBothOutputs) {
  const std::string text = text_of_probes("odd", 1, 5'000);
  EXPECT_NE(
      text.find(
          "[`odd:3`](https://forge.test/a#L3)\n\n    odd\n\nBefore, the probe passes:\n\n    was odd\n\n"
          "After, the probe fails with status 1:\n\n    is odd\n\n"),
      text.npos)
      << text;
}

TEST(VerdictText, KeepsTheWordsOfOthersInCode) {
  std::string text =
      text_of_probes("`](evil) @evil\r/evil\n\n```\n</details><evil>\n<!-- ez:evil -->", 1, 5'000);
  EXPECT_EQ(text.find(forge::kMarkStart), text.npos);
  EXPECT_EQ(text.find('\r'), text.npos);
  RE2::GlobalReplace(&text, "(?m)^    .*|`[^`\n]*`", "");
  EXPECT_EQ(text.find("evil"), text.npos) << text;
}

TEST(VerdictText, DropsDetailsBeforeFindings) {
  std::string text = text_of_probes(std::string(5'000, 'x'), 20, 12'000);
  EXPECT_LT(text.size(), 12'200U);
  EXPECT_EQ(RE2::GlobalReplace(&text, "#L3", ""), 20);
  EXPECT_NE(text.find("The run has more"), text.npos);
}

}  // namespace
}  // namespace ez::teamwork
