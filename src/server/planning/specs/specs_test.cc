#include "planning/specs/specs.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <re2/re2.h>

#include "base/json.h"
#include "base/random.h"
#include "base/split.h"
#include "orchestration/goal/edits.h"
#include "orchestration/goal/requirements_file.h"

namespace ez::planning {
namespace {

namespace goals = orchestration::goals;

constexpr const char* kKitTasks = R"(# Tasks: Notes

## Phase 1: Setup

- [x] T001 Create the project
- [ ] T002 Add the store in src/store.py (FR-001)
- [ ] T003 [P] Add settings to src/app.py
- [ ] T004 [P] Add logging to src/log.py
- [ ] T005 [P] Add routing to src/app.py

## Phase 2: User Story 1 - Write (Priority: P1)

### Tests for User Story 1

- [ ] T006 [P] [US1] Contract test in tests/test_write.py

### Implementation for User Story 1

- [ ] T007 [P] [US1] Add the form (depends on T008)
- [ ] T008 [P] [US1] Add the model
	- It has a title.
	- [ ] Titles are unique

## Phase 3: User Story 2 - Read

- [ ] T009 [P] [US2] Add the list
- [ ] T010 [P] [US2] Add the page

## Phase 4: User Story 3 - Share

- [ ] T011 [US3] Add links

## Phase 5: Polish

- [ ] T012 Run the linter

## Dependencies

- **User Story 2**: No dependencies on US1
- **User Story 3**: Depends on US1, can run in parallel with US2
)";

constexpr const char* kKitSpec = R"(# Notes

### User Story 1 - Write

1. **Given** no note, **When** I write one, **Then** it is kept

### User Story 2 - Read

### Functional Requirements

- **FR-001**: Notes MUST be stored
  on disk.
- **FR-002**: Notes MUST have dates.
)";

constexpr const char* kKiroTasks = R"(# Implementation Plan

- [ ] 1. Models
  - [ ] 1.1 Add carts
    - _Requirements: 1.1-1.2_
  - [ ]* 1.2 Write property tests
  - [ ] 1.3 Add prices
    - _Requirements: 2_
- [ ] 2. Checkpoint - Ensure all tests pass, ask the user if questions arise
- [-] 3. Add the page
  - _Requirements: 1.2_
)";

constexpr const char* kKiroRequirements = R"(### Requirement 1

**User Story:** As a buyer, I want a cart.

#### Acceptance Criteria

1. WHEN I add an item THEN the cart SHALL hold it
2. WHEN I leave THEN the cart SHALL stay

### Requirement 2: Prices

#### Acceptance Criteria

1. THE shop SHALL show prices
)";

struct Imported {
  explicit Imported(std::initializer_list<SpecFiles::value_type> files) : Imported(SpecFiles(files)) {}
  explicit Imported(const SpecFiles& files) {
    auto read = read_specs(files);
    EXPECT_TRUE(read.ok()) << read.error().message();
    if (read.ok()) specs = std::move(*read);
    goal.agents = {"one"};
    EXPECT_TRUE(goals::apply_edits(goal, specs.edits, {goals::Authority::kPerson, "", ""}).ok());
  }

  // Each as "id<dependencies:requirements".
  [[nodiscard]] std::string tasks() const {
    std::string out;
    for (const goals::Step& step : goal.steps) {
      if (step.role != goals::Role::kWork) continue;
      out += (out.empty() ? "" : " ") + step.id + "<";
      for (const goals::Index one : step.dependencies)
        out += (out.ends_with('<') ? "" : ",") + goal.steps[one].id;
      out += ":";
      for (const goals::Index one : step.requirements)
        out += (out.ends_with(':') ? "" : ",") + goal.requirements[one].id;
    }
    return out;
  }

  [[nodiscard]] const goals::Requirement& operator[](std::string_view id) const {
    return goal.requirements.at(goal.find_requirement(id));
  }

  // The requirements file after all has held.
  std::string recorded() {
    for (goals::Requirement& one : goal.requirements) {
      if (one.check.empty()) one.check = "check " + one.id + "\n";
      one.accepted = true;
      one.state = goals::Standing::kHolds;
    }
    return goals::requirements_text(goal, specs.description);
  }

  Specs specs;
  goals::Goal goal;
};

std::string rewritten(std::string text, const std::string& pattern, const std::string& by) {
  RE2::GlobalReplace(&text, "(?m)" + pattern, by);
  return text;
}

std::string refusal_of(const SpecFiles& files) {
  const auto read = read_specs(files);
  return read.ok() ? "" : read.error().message();
}

TEST(Specs, SpecKitRunsStoriesAndMarkedTasksSideBySide) {
  const Imported kit({{"specs/001-notes/tasks.md", kKitTasks},
                      {"specs/001-notes/spec.md", kKitSpec},
                      {"specs/001-notes/checklists/requirements.md", "- [ ] CHK001 Is it clear?"}});
  EXPECT_EQ(kit.tasks(),
            "t002<:T002,FR-001 t003<t002:T003 t004<t002:T004 t005<t003:T005 "
            "t008<t004,t005:T008,T008-1 t007<t008:T007 t006<t007:T006,US1 "
            "t009<t004,t005:T009 t010<t004,t005:T010 t011<t006:T011 t012<t009,t010,t011:T012 "
            "finish-t010<t009,t010:US2 finish<t012,finish-t010:FR-002");
  EXPECT_TRUE(kit.specs.complete);
  EXPECT_TRUE(kit["T001"].guard);
  EXPECT_FALSE(kit["T012"].guard);
  EXPECT_THAT(kit["T012"].how, testing::HasSubstr("only once this is done too: Add links"));
  EXPECT_EQ(to_json(kit["T009"].source),
            R"({"file":"specs/001-notes/tasks.md","line":26,"text":"T009 [P] [US2] Add the list"})");
  EXPECT_EQ(kit["FR-001"].text, "Notes MUST be stored\n  on disk.");
  EXPECT_THAT(kit["US1"].how, testing::HasSubstr("**Then** it is kept"));
  EXPECT_EQ(kit.goal.milestones.size(), 5U);
  EXPECT_THAT(kit.specs.notes,
              testing::ElementsAre(testing::HasSubstr("tasks.md:15: the tests from here on")));
  EXPECT_THAT(kit.specs.description, testing::HasSubstr("Notes MUST have dates."));
}

TEST(Specs, KiroFollowsNestingCriteriaAndWaves) {
  SpecFiles files = {{".kiro/specs/cart/tasks.md", kKiroTasks},
                     {".kiro/specs/cart/requirements.md", kKiroRequirements}};
  const Imported kiro(files);
  EXPECT_EQ(kiro.tasks(), "t1-1<:T1.1,R1.1 t1-3<t1-1:T1,T1.3,R2.1 t2<t1-3:T2 t3<t2:T3,R1.2");
  EXPECT_THAT(kiro["T1.1"].how, testing::HasSubstr("the cart SHALL stay"));
  EXPECT_THAT(kiro.specs.notes,
              testing::ElementsAre(testing::HasSubstr("tasks.md:6: this task is optional")));
  files.begin()->second = rewritten(kKiroRequirements, R"(^\d\. )", "* ");
  files.rbegin()->second +=
      "```json\n{\"waves\": [{\"tasks\": [\"1.1\", \"1.3\"]}, {\"tasks\": [\"1.2\", \"3\"]}]}\n```\n";
  EXPECT_EQ(Imported(files).tasks(),
            "t1-1<:T1.1,R1.1 t1-3<:T1.3,R2.1 t2<t1-1,t1-3:T2 t3<t2:T3,R1.2 finish-t1-3<t1-1,t1-3:T1");
}

TEST(Specs, ABugfixOfKiroRequiresTheExpectedAndTheUnchangedBehavior) {
  const Imported fix(
      {{"tasks.md",
        "- [ ] 1. Write a test\n  - It MUST FAIL\n- [ ] 2. Fix it\n  - _Requirements: 1.1, 2.1_\n"
        "- [ ] 3. Verify that the test passes\n"},
       {"bugfix.md",
        "### Current Behavior (Defect)\n1.1 It stops\n### Expected Behavior\n2.1 It SHALL go\n"
        "### Unchanged Behavior\n3.1 It SHALL CONTINUE TO log\n"}});
  EXPECT_EQ(fix.tasks(), "t2<:T2,R2.1 t1<t2:T1 t3<t1:T3 finish<t3:R3.1");
  EXPECT_TRUE(fix["R3.1"].guard);
}

TEST(Specs, AChangeOfOpenSpecReplacesWhatAnEarlierOneRequired) {
  const std::string scenario = "\nIt SHALL work.\n\n#### Scenario: One\n- **WHEN** asked\n";
  Imported first({{"openspec/changes/add/tasks.md", "## 1. Export\n- [ ] 1.1 Add CSV\n- [ ] 1.2 Add XML\n"},
                  {"openspec/changes/add/specs/export/spec.md",
                   "## ADDED Requirements\n### Requirement: CSV" + scenario + "### Requirement: XML" +
                       scenario + "### Requirement: PDF" + scenario}});
  EXPECT_EQ(first.tasks(), "t1-1<:T1.1 t1-2<t1-1:T1.2 finish<t1-2:csv,xml,pdf");
  const Imported second(
      {{".ez/requirements.md", first.recorded()},
       {"openspec/changes/tidy/tasks.md", "- [ ] 1.1 Tidy up\n"},
       {"openspec/changes/tidy/specs/export/spec.md",
        "## MODIFIED Requirements\n### Requirement: CSV" + scenario +
            "- **THEN** quoted\n## REMOVED Requirements\n### Requirement: XML\n**Reason**: Old\n"}});
  EXPECT_EQ(second.tasks(), "t1-1-tidy<:T1.1-tidy finish<t1-1-tidy:csv-tidy,xml-tidy");
  EXPECT_EQ(second.goal.find_requirement("csv"), goals::kNone);
  EXPECT_EQ(second.goal.find_requirement("xml"), goals::kNone);
  EXPECT_EQ(second["xml-tidy"].text, "XML\n\nThe product no longer has this.");
  EXPECT_EQ(second["pdf"].check, "check pdf\n");
  EXPECT_EQ(second["T1.1"].source.string_or("file", ""), "openspec/changes/add/tasks.md");
}

TEST(Specs, FilesAreReadAlikeHoweverTheyAreSaved) {
  const auto edits = [](const std::string& tasks, const std::string& spec) {
    const Imported read({{"tasks.md", tasks}, {"spec.md", spec}});
    return read.tasks() + to_json(read["T009"].source) + read["FR-002"].text +
           (read["T001"].guard ? "x" : "");
  };
  const std::string expected = edits(kKitTasks, kKitSpec);
  const std::pair<std::string, std::string> changes[] = {
      {"\n", "\r\n"},     {"\n", "\r"},          {"\n", " \t\n"},        {"\\A", "\xEF\xBB\xBF"},
      {"\t", "  "},       {"^(\t?)- ", "\\1* "}, {"^(\t?)- ", "\\1+\t"}, {"^(\t?)- ", "\\1• "},
      {"\\[x\\]", "[X]"}, {"\\[ \\]", "[]"},     {"^- ", "1. "},         {"^- ", "12) "},
      {" ", "\xC2\xA0"}};
  for (const auto& [pattern, by] : changes)
    EXPECT_EQ(edits(rewritten(kKitTasks, pattern, by), rewritten(kKitSpec, pattern, by)), expected)
        << pattern << by;
}

TEST(Specs, WhatIsNotUnderstoodIsNamedWithItsLine) {
  const Imported read(
      {{"tasks.md",
        "- [ ] T001 One (depends on T099)\n- [?] T002 Two\n\n- T003 Three\n- [ ]\n"
        "- [ ] T004 Four (after T005)\n- [ ] T005 Five (after T004)\n- [ ] T006 Manually test it\n"
        "<!-- - [ ] T007 Not now -->\n```\n- [ ] T008 Eight\n```\n```\n- [ ] T009 Caf\xE9\n"}});
  using testing::StartsWith;
  EXPECT_THAT(
      read.specs.notes,
      testing::ElementsAre(
          StartsWith("tasks.md:1: there is no task T099"), StartsWith("tasks.md:2: this box is not"),
          StartsWith("tasks.md:4: T003 has no box"), StartsWith("tasks.md:5: this box has no text"),
          StartsWith("tasks.md:6: the tasks that this one waits for"),
          StartsWith("tasks.md:8: this step may be for a person"), StartsWith("tasks.md:11: a box in a code"),
          StartsWith("tasks.md:13: the code block"), StartsWith("tasks.md:14: some characters")));
  EXPECT_EQ(read.tasks(), "t001<:T001 t004<t001:T004 t005<t004:T005 t009<t005:T009");
}

TEST(Specs, ABoxThatIsLeftOutByAGuessStaysOpen) {
  const std::string list =
      "- [ ] T1 Store\n- [ ] T2 Request manager approval\n  - [ ] T2.1 By mail\n- [ ] T3 Add a note "
      "(optional)\n"
      "- [ ]* T4 Marked\n- [ ] T5 (optional) Marked\n- [x] T6 Get approval\n## Notes\n- [ ] Share a note\n";
  Imported read({{"tasks.md", list}});
  EXPECT_EQ(read.tasks(), "t1<:T1");
  std::vector<std::string> unmet;
  for (const goals::Requirement& one : read.goal.requirements) {
    if (goals::is_unmet(one)) unmet.push_back(one.id);
  }
  EXPECT_THAT(unmet, testing::ElementsAre("T1", "T2", "T2.1", "T3", "line-9"));
  const Imported built(
      {{".ez/requirements.md", read.recorded()}, {"tasks.md", rewritten(list, " \\] T2 ", "x] T2 ")}});
  EXPECT_TRUE(built["T2"].has_held);
}

TEST(Specs, TheSameListGoesOnWithItsChecksWhateverItsNumbersAre) {
  Imported first({{"a/tasks.md", "- [ ] T1 One\n- [ ] T2 Two\n  - in red\n- [ ] T3 Three\n- [ ] T4 Four\n"}});
  const std::string file = rewritten(first.recorded(), "> Four\n\n- State: holds", "> Four\n\n- State: open");
  const Imported again(
      {{".ez/requirements.md", rewritten(file, "\n", "\r\n")},
       {"a/tasks.md", "- [ ] T1 New\n- [x] T2 One\n- [ ] T3 Two\n  - in blue\n- [ ] T4 Four\n"}});
  EXPECT_EQ(again.tasks(), "t1<:T1 t3<t1:T3 t4<t3:T4");
  EXPECT_EQ(again["T2"].check + again["T3"].check + again["T4"].check, "check T1\ncheck T4\n");
  EXPECT_EQ(again["T2"].source.int_or("line", 0), 2);
  EXPECT_THAT(again.specs.notes, testing::ElementsAre(testing::HasSubstr("calls T3; that is dropped"),
                                                      testing::HasSubstr("3: this replaces requirement T2")));
  Imported other({{".ez/requirements.md", first.recorded()}, {"b/tasks.md", "- [ ] T1 One\n"}});
  EXPECT_EQ(other.tasks(), "t1-b<:T1-b");
  EXPECT_EQ(
      Imported({{".ez/requirements.md", other.recorded()}, {"b/tasks.md", "- [x] T1 One\n"}})["T1-b"].check,
      "check T1-b\n");
  const Imported overwritten({{".ez/requirements.md", first.recorded()}, {"a/tasks.md", "- [ ] T1 Else\n"}});
  EXPECT_EQ(overwritten.tasks(), "t1-a<:T1-a");
  EXPECT_EQ(overwritten["T1"].check, "check T1\n");
}

TEST(Specs, APlainFileIsTheDescription) {
  const std::string text = "# Shop\n\n- [ ] fast\n- [ ] cheap\n";
  EXPECT_FALSE(is_specification("SPEC.md", text));
  EXPECT_TRUE(is_specification("TASKS.md", text));
  EXPECT_TRUE(is_specification("todo.md", kKitTasks));
  const Imported plain({{"SPEC.md", "\xEF\xBB\xBF" + rewritten(text, "\n", "\r\n")}});
  EXPECT_EQ(plain.specs.description, text);
  EXPECT_FALSE(plain.specs.complete);
  EXPECT_TRUE(plain.specs.edits.empty());
}

TEST(Specs, LargeListsHaveFewDependenciesAndLimitsAreNamed) {
  std::string text;
  for (int i = 1; i <= 660; ++i) {
    if (i == 1 || i == 511) text += "## Phase " + std::to_string(i) + "\n";
    text += "- [ ] T" + std::to_string(i) + " [P] Do it\n";
  }
  text += "- [ ] T661 " + std::string(5'000, 'x') + "\n";
  const Imported large({{"tasks.md", text}});
  std::size_t edges = 0;
  for (const goals::Step& step : large.goal.steps) edges += step.dependencies.size();
  EXPECT_LT(edges, 3 * 660U);
  EXPECT_THAT(large.specs.notes, testing::ElementsAre(testing::StartsWith("tasks.md:663: this is too long")));
  EXPECT_EQ(refusal_of({{"tasks.md", text + text}}), "tasks.md:1003: a goal has fewer than 1000 boxes");
  EXPECT_EQ(refusal_of({{"tasks.md", std::string("-\0 \0", 4)}}), "tasks.md:1: the file is not UTF-8 text");
}

TEST(Specs, AnyMixOfLinesGivesAPlanThatIsTaken) {
  std::vector<std::string> lines = {"  - [ ] part",
                                    "```",
                                    "### - [ ] T003 Again",
                                    "- [ ] 1.1.1 Deep (after task 3)",
                                    "- [ ] T020 [P] Verify it (depends on T002-T011)",
                                    "---",
                                    "  - [x] 1.4 (P) Done"};
  for (const std::string_view text : {kKitTasks, kKitSpec, kKiroTasks, kKiroRequirements}) {
    for (std::string& line : split_ended(text, '\n')) lines.push_back(std::move(line));
  }
  for (std::uint64_t seed = 0; seed < 25; ++seed) {
    SeededRandom random(seed);
    SpecFiles files;
    for (const char* path : {"tasks.md", "spec.md", "requirements.md"}) {
      for (int i = 0; i < 30; ++i) files[path] += lines[random.below(lines.size())] + "\n";
    }
    SCOPED_TRACE("seed " + std::to_string(seed) + "\n" + files["tasks.md"]);
    Imported first(files);
    files[".ez/requirements.md"] = first.recorded();
    const Imported again(files);
    EXPECT_EQ(again.tasks(), "");
    EXPECT_EQ(again.goal.requirements.size(), first.goal.requirements.size());
  }
}

}  // namespace
}  // namespace ez::planning
