#include "orchestration/goal/requirements_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/json.h"
#include "base/random.h"
#include "base/utf16.h"
#include "orchestration/goal/boxes.h"
#include "orchestration/goal/edits.h"

namespace ez::orchestration::goals {
namespace {

std::string with_line_ends(std::string_view text, std::string_view end) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text.substr(i, 2) == "\r\n") ++i;
    out += text[i] == '\n' || text[i] == '\r' ? end : text.substr(i, 1);
  }
  return out;
}

std::string hostile_markdown(Random& random) {
  constexpr std::string_view kPieces[] = {
      "\n",           "\n",       "\n\n",    "\r",  "\r\n", "## R9", "# x", "```",
      "````sh",       "~~~",      "> q",     "---", "====", "<!--",  "-->", "\t",
      "  ",           "é",        "**",      ": ",  ", ",   "word",  "\\",  "- State: holds",
      "How to tell:", "<<<<<<< ", "- Box: a"};
  std::string text = "a";
  for (auto count = random.below(12); count > 0; --count) text += kPieces[random.below(std::size(kPieces))];
  return text + "z";
}

Goal goal_with_hostile_texts(Random& random) {
  Goal goal;
  for (auto count = random.below(3); count > 0; --count)
    goal.milestones.push_back({"m" + std::to_string(count), with_line_ends(hostile_markdown(random), " ")});
  for (auto count = 1 + random.below(4); count > 0; --count) {
    Requirement& one = goal.requirements.emplace_back();
    one.id = (random.chance(1, 2) ? "R1." : "x-") + std::to_string(count) + (random.chance(1, 4) ? "." : "");
    one.text = hostile_markdown(random);
    if (random.chance(1, 2)) one.how = hostile_markdown(random);
    if (!goal.milestones.empty()) one.milestone = static_cast<Index>(random.below(goal.milestones.size()));
    one.state = static_cast<Standing>(random.below(5));
    if (one.state != Standing::kWaived && random.chance(1, 2)) one.test = "tests/a b.spec.js";
    one.note = with_line_ends(hostile_markdown(random), " ");
    one.accepted = one.state == Standing::kHolds || random.chance(1, 2);
    if (one.accepted) one.check = "```\n" + hostile_markdown(random) + "\r\n";
    if (random.chance(1, 2))
      one.source = Value::Map{{"file", "a b/tasks.md"}, {"line", 7}, {"text", one.note}};
  }
  return goal;
}

std::string edits_in(std::string_view text) {
  const auto read = read_requirements(text);
  return read.ok() ? to_json(Value(read->edits)) : read.error().message();
}

TEST(RequirementsFile, WhatIsWrittenIsReadAsTheSameEdits) {
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    SeededRandom random(seed);
    Goal goal = goal_with_hostile_texts(random);
    const std::string description = hostile_markdown(random);
    const std::string text = requirements_text(goal, description);
    SCOPED_TRACE("seed " + std::to_string(seed) + "\n" + text);
    for (Requirement& one : goal.requirements) {  // only a check keeps a CR
      one.text = with_line_ends(one.text, "\n");
      one.how = with_line_ends(one.how, "\n");
    }
    const auto read = read_requirements(text);
    ASSERT_TRUE(read.ok()) << read.error().message();
    ASSERT_EQ(to_json(Value(read->edits)), to_json(Value(requirement_edits(goal))));
    ASSERT_EQ(read->description, with_line_ends(description, "\n"));
    const std::string plain = edits_in(with_line_ends(text, "\n"));
    ASSERT_EQ(edits_in("\xEF\xBB\xBF" + with_line_ends(text, random.chance(1, 2) ? "\r\n" : "\r")), plain);
  }
}

TEST(RequirementsFile, IsReadAsPeopleEditIt) {
  const auto read = read_requirements(
      "# Requirements\n\nA shop.\n\n"
      "##R1 - Totals add up. ##\n* **State:** Holds\n+\tMilestone: First things\n\n"
      "  ~~~bash\n  test -e a\n    true\n  ~~~~\n\n"
      "<!--\n## R2\n\nNot now.\n-->\n\n"
      "Export as CSV\n-------------\n\nOne.\n\nTwo:\n```json\n{}\n```\n**How to tell:** run it\n\n"
      "### R3: Deeper\n1. State: waived\n2. Why: taste\n");
  ASSERT_TRUE(read.ok()) << read.error().message();
  EXPECT_EQ(read->description, "A shop.");
  EXPECT_THAT(read->holding, testing::ElementsAre("R1"));
  ASSERT_EQ(read->edits.size(), 5U);
  EXPECT_EQ(read->edits[0].string_or("title", ""), "First things");
  EXPECT_EQ(read->edits[1].string_or("text", ""), "Totals add up.");
  EXPECT_EQ(read->edits[1].string_or("check", ""), "test -e a\n  true\n");
  EXPECT_EQ(read->edits[2].string_or("id", ""), "export-as-csv");
  EXPECT_EQ(read->edits[2].string_or("text", ""), "Export as CSV\n\nOne.\n\nTwo:\n```json\n{}\n```");
  EXPECT_EQ(read->edits[2].string_or("how", ""), "run it");
  EXPECT_EQ(to_json(read->edits[4]), R"({"edit":"waive_requirement","id":"R3","reason":"taste"})");
}

TEST(RequirementsFile, WhatIsWrongIsNamedWithItsLine) {
  using testing::StartsWith;
  EXPECT_EQ(edits_in("## R1\n\n## R2\nb\n"), "line 1: requirement R1 has no text");
  EXPECT_EQ(edits_in("## R1\na\n## R1\nb\n"), "line 3: there is a requirement R1 already");
  EXPECT_THAT(edits_in("## R1\na\n```sh\ntrue\n"), StartsWith("line 3: the code block"));
  EXPECT_THAT(edits_in("## R1\na\n```\na\n```\n```\nb\n```"),
              StartsWith("line 6: requirement R1 has a second"));
  EXPECT_THAT(edits_in("## R1\r\na\r\n- State: waved\r\n"), StartsWith("line 3: the state is one of"));
  EXPECT_THAT(edits_in("## R1\na\n- Box: tasks.md\n"), StartsWith("line 3: a box is written"));
  EXPECT_THAT(edits_in("## R1\n<<<<<<< HEAD\n"), StartsWith("line 2: a merge conflict"));
  EXPECT_THAT(edits_in(to_utf16("## R1\na\n", false)), StartsWith("line 1: the file is not UTF-8"));
}

TEST(Boxes, OnlyTheMarksChange) {
  const std::vector<Box> boxes = {{1, "a", true}, {2, "b", false}, {3, "c", true},   {4, "d", true},
                                  {5, "e", true}, {6, "f", false}, {7, "gone", true}};
  const std::string before =
      "\xEF\xBB\xBF* [ ] a \r\n\t1) [X] b\r### - [] c\n+ [X] d\n```\n- [ ] e\n```\n- [-] f";
  const std::string after =
      "\xEF\xBB\xBF* [x] a \r\n\t1) [ ] b\r### - [x] c\n+ [X] d\n```\n- [ ] e\n```\n- [-] f";
  EXPECT_EQ(with_boxes(before, boxes), after);
  for (const bool big_endian : {false, true})
    EXPECT_EQ(with_boxes(to_utf16(before + "\n🎯", big_endian), boxes), to_utf16(after + "\n🎯", big_endian));
  EXPECT_EQ(with_boxes("- [ ] caf\xE9\n", {{1, box_name("caf\xE9"), true}}), "- [x] caf\xE9\n");
  EXPECT_FALSE(box_of("- [x](link)"));
}

TEST(Boxes, EqualOnesKeepTheirOrderWhenLinesAreAdded) {
  EXPECT_EQ(with_boxes("new\nnew\n- [ ] a\n- [ ] a\n", {{3, "a", true}, {2, "a", false}}),
            "new\nnew\n- [ ] a\n- [x] a\n");
}

}  // namespace
}  // namespace ez::orchestration::goals
