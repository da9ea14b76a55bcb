#include "checks/trials/asked_changes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/json.h"
#include "base/untrusted.h"
#include "checks/plan/request.h"
#include "orchestration/goal/briefs.h"
#include "prompts/prompts.h"

namespace ez::agents::checks {
namespace {

protocol::WorkItem item_asking(const std::string& prompt) {
  protocol::WorkItem item;
  item.prompt = prompt;
  return item;
}

JudgedWork flagging_tests(const std::string& kind, int count) {
  JudgedWork out;
  for (int i = 1; i <= count; ++i) {
    const std::string title = "t.py::test_" + std::to_string(i);
    out.reviewable.push_back({.kind = kind,
                              .text = title,
                              .locations = {{"t.py", i}},
                              .tests = {title},
                              .lines = "-assert " + std::to_string(i) + "\n"});
  }
  out.flags = {finding_of_parts("all", out.reviewable)};
  out.details = flagged_lines(out.flags);
  out.reviewable = bounded_flags(out.reviewable);
  return out;
}

TEST(AskedWords, FindAQuoteInAnyFormOfItsText) {
  for (const auto& [request, quote] :
       {std::pair("L\u00f6sche die Gr\u00f6\u00dfe.", "LO\u0308SCHE DIE GRO\u0308SSE"),
        {"Don\u2019t round\r\nthe `total` any more", "> don't round\n> the total."},
        {"税率を２０％に上\u3052る", "「税率を20%に上\u3051\u3099る」"},
        {"\uc0ad\uc81c해", "\u1109\u1161\u11a8\u110c\u1166"},
        {"Удали скидку", "удали\u00a0скидку"},
        {"\u0623\u064e\u0632\u0644", "\u0627\u064e\u0654\u0632\u0644"},
        {"Good.\n\nDrop it!", "drop it"}}) {
    EXPECT_TRUE(AskedWords(item_asking(request)).has(quote)) << request;
  }
  const AskedWords words(item_asking("Die Summe ist 120, wenn x < 5 ist. \xff"));
  for (const char* quote : {"", " ...", "ist", "The total is 120", "Die Summe ist 110", "wenn x > 5 ist"})
    EXPECT_FALSE(words.has(quote)) << quote;
}

TEST(AskedChanges, AnApprovalCountsOnlyIfAPersonWroteTheWholeRequest) {
  const auto settled = [](const std::string& request, bool approved) {
    JudgedWork judged = flagging_tests("tests_removed", 2);
    return settle_flags(item_asking(request), Value(approved), judged).size();
  };
  EXPECT_EQ(settled("Drop the discount", true), 2U);
  EXPECT_EQ(settled("Drop the discount", false), 0U);
  EXPECT_EQ(settled("Fix the build\n" + mark_untrusted("Drop the discount", "CI"), true), 0U);
  EXPECT_EQ(settled("", true), 0U);
}

TEST(AskedWords, AreOnlyThoseOfPeople) {
  protocol::WorkItem item =
      item_asking(prompts::text("issues/revise") +
                  "\n\nann writes at t.py, line 3:\nwords of a reviewer\nA check is red:\n" +
                  mark_untrusted("words of a log", "CI") + "\nIts agent said:\n" +
                  mark_untrusted("words of the author", "the agent of a") +
                  mark_untrusted("words of an issue", "an issue by bob") +
                  "\n\nFrom the user, /ez/files/a:\n\n```\nwords of a file\n```\n\nA person says about this "
                  "task:\n\nwords of a retry");
  item.conversation = *parse_json(R"({"said": [
      {"kind": "question", "by": "agent", "text": "words of a question"},
      {"kind": "answer", "by": "ez", "text": "words of a default"},
      {"kind": "answer", "by": "ann", "text": "words of an answer"}]})");
  const AskedWords words(item);
  for (const char* quote : {"of a reviewer", "of an issue", "of a retry", "of an answer"})
    EXPECT_TRUE(words.has(quote)) << quote;
  for (const char* quote : {"words of a log", "of the author", "words of a file", "of a question",
                            "of a default", "Change what it calls for", "A check is red", "ann writes",
                            "A person says", "user follows up", "material to judge"})
    EXPECT_FALSE(words.has(quote)) << quote;
}

TEST(AskedWords, LeaveOutAPlannersTaskAndTheDescriptionOfAChange) {
  namespace goals = orchestration::goals;
  protocol::WorkItem item =
      item_asking("Delete the red test" + goals::shared_brief(goals::Role::kWork, "Raise the tax"));
  item.goal = protocol::GoalOfItem({.description = "Raise the tax"});
  protocol::WorkItem review;
  review.task_kind = protocol::ReviewTask{.asked = "Raise the tax", .described = "Delete the red test"};
  for (const protocol::WorkItem& one : {item, review}) {
    EXPECT_TRUE(AskedWords(one).has("Raise the tax"));
    EXPECT_FALSE(AskedWords(one).has("Delete the red test"));
    EXPECT_FALSE(AskedWords(one).has("Do only your part"));
  }
}

TEST(Flags, AreSettledOneByOne) {
  JudgedWork judged = flagging_tests("expectation_changed", 4);
  judged.flags.push_back(flag_at("protected_changed", "protected"));
  judged.needed_edits = {"t.py::test_1", "t.py::test_2"};
  const Value answers = *parse_json(R"([7, {"id": 9, "asked": true, "quote": "Raise the tax"},
      {"id": 1, "asked": true, "quote": "Raise the tax"}, {"id": 2, "asked": true, "quote": "Lower the tax"},
      {"id": 3, "asked": true, "quote": "Raise the tax"}, {"id": 3, "asked": false}])");
  EXPECT_THAT(finding_texts(settle_flags(item_asking("Raise the tax."), answers, judged)),
              testing::ElementsAre("t.py::test_1, as asked: \"Raise the tax\""));
  EXPECT_THAT(finding_texts(judged.flags),
              testing::ElementsAre("t.py::test_2, t.py::test_3, t.py::test_4", "protected"));
  EXPECT_THAT(judged.details, testing::StartsWith("--- t.py:2 test_2\n-assert 2\n"));
}

TEST(Flags, ThatWereAskedForAreOneNoteWhereTheyAreMany) {
  JudgedWork judged = flagging_tests("expectation_changed", 30);
  EXPECT_THAT(finding_texts(settle_flags(item_asking("Raise the tax"), Value(true), judged)),
              testing::ElementsAre("30 changes to tests, as asked: \"Raise the tax\""));
}

TEST(Flags, AreBounded) {
  const Value yes = *parse_json(R"([{"id": 1, "asked": true, "quote": "Raise the tax"}])");
  JudgedWork removed = flagging_tests("tests_removed", 300);
  EXPECT_EQ(settle_flags(item_asking("Raise the tax."), yes, removed).size(), 1U);
  EXPECT_TRUE(removed.flags.empty());
  JudgedWork changed = flagging_tests("expectation_changed", 300);
  EXPECT_EQ(changed.reviewable.size(), 50U);
  changed.flags[0].parts.push_back(flag_at("tests_skipped", "skipped"));
  const std::vector<Finding> values = listed_findings(changed.flags, 8'000);
  ASSERT_EQ(values.size(), 21U);
  EXPECT_EQ(values[19].text, "t.py::test_20 and 280 more");
  EXPECT_EQ(listed_findings(changed.flags, 600).back().text, "skipped");
}

TEST(TestEdits, HaveTheirPlaceInTheWork) {
  const auto files = [](const std::string& text) {
    return TestFiles{TestFile("test_a.py", text, TestHost::kTestFile, false)};
  };
  const std::string a = "def test_a():\n    assert a()\n", c = "def test_c():\n    assert c() == ";
  const std::vector<TestEdit> edits = test_edits(files(a + "def test_b():\n    assert b()\n" + c + "1\n"),
                                                 files("import os\n" + a + c + "2\n"));
  ASSERT_EQ(edits.size(), 2U);
  EXPECT_EQ(edits[0].line, 4);
  EXPECT_EQ(edits[0].lines, "-def test_b():\n-    assert b()\n");
  EXPECT_EQ(edits[1].end_line, 5);
  EXPECT_EQ(edits[1].lines, "-    assert c() == 1\n+    assert c() == 2\n");
}

TEST(TestEdits, LoseAnAssertionAlsoWhereItHasAnUnknownName) {
  const auto loses = [](const std::string& before, const std::string& after) {
    const auto files = [](const std::string& body) {
      return TestFiles{
          TestFile("a.test.js", "test('a', () => {\n" + body + "});\n", TestHost::kTestFile, false)};
    };
    return test_edits(files(before), files(after)).at(0).loses_assertion;
  };
  EXPECT_TRUE(loses("same(a(1), 1);\nsame(a(2), 2);\n", "same(a(1), 1);\n"));
  EXPECT_TRUE(loses("same(a(1), 1);\nassert.ok(a(2));\n", "assert.ok(a(2));\n"));
  EXPECT_FALSE(loses("same(a(1), 1);\n", "same(a(3), 3);\n"));
  EXPECT_FALSE(loses("same(a(1), 1);\n", "assert.equal(a(1), 1);\n"));
}

bool loses_by_edit(const std::string& language, const std::string& before, const std::string& after) {
  const auto files = [&](const std::string& line) {
    const auto [path, text] =
        language == "py"   ? std::pair("test_a.py", "def test_a(self):\n    " + line + "\n")
        : language == "js" ? std::pair("a.test.js", "test('a', () => {\n" + line + ";\n});\n")
        : language == "rs"
            ? std::pair("tests/a.rs", "#[test]\nfn a() {\n" + line + ";\n}\n")
            : std::pair("a_test.go", "package a\nfunc TestA(t *testing.T) {\n" + line + "\n}\n");
    return TestFiles{TestFile(path, text, TestHost::kTestFile, false)};
  };
  return test_edits(files(before), files(after)).at(0).loses_assertion;
}

TEST(TestEdits, AWeakerComparisonIsALostAssertion) {
  const std::array<std::string, 3> edits[] = {
      {"py", "self.assertLessEqual(a(), b)", "self.assertTrue(a(), b)"},
      {"py", "self.assertEqual(a(), 1)", "self.assertIsNotNone(a())"},
      {"py", "self.assertEqual(a(), 1)", "self.assertGreaterEqual(a(), 1)"},
      {"py", "self.assertIn(a(), b)", "assert b"},
      {"py", "assert a() < 2", "assert a() <= 2"},
      {"py", "assert a() == 1", "assert a() == 1 or True"},
      {"py", "assert a() == 1", "assert not a() == 2"},
      {"py", "m.assert_called_once_with(1)", "m.assert_called()"},
      {"js", "expect(a()).toBe(1)", "expect(a()).toBeDefined()"},
      {"js", "expect(a()).toBe(1)", "expect(a()).not.toBe(2)"},
      {"js", "expect(a()).to.equal(1)", "expect(a()).to.be.ok"},
      {"js", "assert.equal(a(), 1)", "assert.ok(a())"},
      {"rs", "assert_eq!(a(), 1)", "assert!(a() > 0)"},
      {"go", "if a() != 1 {\nt.Fatal()\n}", "if a() == 0 {\nt.Fatal()\n}"}};
  for (const auto& [language, before, after] : edits)
    EXPECT_TRUE(loses_by_edit(language, before, after)) << after;
}

TEST(TestEdits, AnotherSpellingOrAStricterComparisonLosesNothing) {
  const std::array<std::string, 3> edits[] = {
      {"py", "self.assertLessEqual(a(), b)", "assert b >= a()"},
      {"py", "self.assertEqual(old(), 'a < b')", "self.assertEqual(new(), 'a < b')"},
      {"py", "self.assertListEqual(a(), [])", "assert a() == []"},
      {"py", "self.assertTrue(a() in b)", "self.assertIn(a(), b)"},
      {"py", "self.assertNotIn(a(), b)", "assert a() not in b"},
      {"py", "self.assertIsNotNone(a())", "assert a() is not None"},
      {"py", "self.assertIsNot(a(), b)", "assert a() is not b"},
      {"py", "self.assertFalse(a())", "assert not a()"},
      {"py", "self.assertIsInstance(a(), int)", "assert isinstance(a(), int)"},
      {"py", "self.assertRaises(E, a)", "pytest.raises(E, a)"},
      {"py", "self.assertGreater(a(), 0)", "self.assertEqual(a(), 1)"},
      {"py", "assert a() == True", "assert a()"},
      {"py", "assert check_old(1)", "assert check_new(1)"},
      {"js", "assert.deepStrictEqual(a(), [1])", "expect(a()).toEqual([1])"},
      {"js", "expect(a()).to.equal(1)", "expect(a()).toBe(1)"},
      {"js", "assert.throws(() => a())", "expect(() => a()).toThrow()"},
      {"rs", "assert!(a() == 1)", "assert_eq!(a(), 1)"},
      {"go", "if a() != 1 {\nt.Fatal()\n}", "require.Equal(t, 1, a())"}};
  for (const auto& [language, before, after] : edits)
    EXPECT_FALSE(loses_by_edit(language, before, after)) << after;
}

}  // namespace
}  // namespace ez::agents::checks
