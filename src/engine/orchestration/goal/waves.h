// With a starter, a builder works while its tests are written (docs/adr/goals.md). Its first attempt is a
// draft: it ends unchecked, and the next one checks the same work without asking the agent. Pure.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

inline constexpr std::string_view kDraftRemark = "draft";
inline constexpr std::string_view kFileInTestCommand = "{file}";

// Of the tasks that have just been planned.
void begin_drafts(Goal& goal);
// Such a task waits for the others, so that one merged check serves all.
[[nodiscard]] bool is_of_wave(const Step& step);

// With the paths in the place of kFileInTestCommand.
[[nodiscard]] std::string with_test_files(std::string command, const std::vector<std::string>& paths);
// Empty: the goal has no starter with such a command.
[[nodiscard]] std::string starter_test_command(const Goal& goal, const std::vector<std::string>& paths);
[[nodiscard]] bool only_runs_its_file(const Goal& goal, const Requirement& requirement);
// The report of the project's tests gives its verdict.
[[nodiscard]] bool is_read_from_suite(const Goal& goal, const Requirement& requirement);
// Its checks only run test files, by the starter's command. So the project's tests can take their place, if
// their results show each requirement's tests.
[[nodiscard]] bool is_shown_by_suite(const Goal& goal, const Step& step);

}  // namespace ez::orchestration::goals
