#include <gtest/gtest.h>

#include "base/json.h"
#include "base/value_members.h"
#include "checks/probes/control_trees.h"
#include "checks/probes/review_record.h"

namespace ez::agents::checks {
namespace {

TEST(ControlTrees, OtherLinesBecomeCommentsOfTheLanguage) {
  const std::tuple<std::string, std::string, std::string> sources[] = {
      {"a.py", "x = 1", "#"},        {"a.sh", "echo 1\n", "#"},       {"a.rb", "x = 1\n", "#"},
      {"a.js", "let x = 1\n", "//"}, {"a.go", "package a\n", "//"},   {"a.c", "int x;\n", "//"},
      {"a.rs", "fn f() {}\n", "//"}, {"A.java", "class A {}\n", "//"}};
  for (const auto& [path, text, mark] : sources)
    EXPECT_EQ(with_comments(path, text, "old \\\n" + text), text + "\n" + mark + " | old \\ |\n");
  EXPECT_EQ(with_comments("a.vue", "<p/>\n", "old\n"), "<p/>\n\n");
}

TEST(ExampleScript, IsSplitAtItsNames) {
  const auto split = split_examples("make\n@example one\na\n\n@example: two \r\nb\n@examples\n");
  ASSERT_TRUE(split.ok());
  EXPECT_EQ(split->setup, "make\n");
  ASSERT_EQ(split->examples.size(), 2U);
  EXPECT_EQ(split->examples[1].name, "two");
  EXPECT_EQ(split->examples[1].body, "b\n@examples");
  EXPECT_FALSE(split_examples("@example one\n@example two\nb").ok());
  EXPECT_FALSE(split_examples("@example\na").ok());
  EXPECT_FALSE(split_examples(std::string(kMaxProbeBytes, 'x') + "\n@example one\na").ok());
}

TEST(ReviewRecord, ClaimsThatDoNotFitAreStillCounted) {
  ReviewRecord record;
  for (int i = 0; i < 50; ++i) record.refuse({flag_at("", "it fails"), {}}, "it passes");
  record.answered = true;
  const verdict::ReviewEvidence evidence = record.evidence(6'000);
  EXPECT_EQ(evidence.claims.refused, 50);
  EXPECT_EQ(evidence.findings.front().text, "it fails (not counted: it passes)");
  EXPECT_EQ(evidence.findings.back().text, "30 more in the reviewer's transcript");
  EXPECT_EQ(record.claims().as_list().size(), 50U);
}

TEST(ReviewRecord, OpenFindingsKeepTheirPlaceInEvidenceThatIsCut) {
  ReviewRecord record;
  record.answered = true;
  const std::string text(16'000, 'x');
  const ProbeTrial trial{1, text, ProbeOutcome::kRegression, {0, text}, {1, text}};
  record.findings.assign(8, ReproducedProbe{flag_at("probe_regression", "it fails"), trial});
  record.asked.assign(50, flag_at("change_asked", text));
  const Value evidence = evidence_value(record.evidence(6'000));
  EXPECT_LE(to_json(evidence).size(), 6'000U);
  ASSERT_GE(list_at(evidence, "findings").size(), 8U);
  EXPECT_EQ(list_at(evidence, "findings")[7].string_or("severity", ""), "review");
  const Value::List& shown = list_at(evidence, "findings");
  EXPECT_EQ(shown.back().string_or("text", ""),
            std::to_string(58 - (shown.size() - 1)) + " more in the reviewer's transcript");
}

}  // namespace
}  // namespace ez::agents::checks
