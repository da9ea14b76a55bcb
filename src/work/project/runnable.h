// A description for this machine, which may lack programs that the project's CI installs.
#pragma once

#include "project/description.h"
#include "project/project.h"

namespace ez::project {

// The first word of each command that is looked up in PATH.
[[nodiscard]] std::vector<std::string> started_programs(std::string script);

// A learned test command that needs a missing program moves to `not_run`, and the plain command of its folder
// takes its place. What is written down stays.
void keep_runnable_tests(const FileTree& tree, const std::function<bool(const std::string&)>& has_program,
                         orchestration::Environment& environment);

// describe(), with the programs that sandboxes have here.
[[nodiscard]] Result<orchestration::Environment> describe_here(const FileTree& tree, const Value& given = {});
// look_at_project(), with the tests of describe_here().
[[nodiscard]] Result<Project> described_project(const FileTree& tree);

// The tests of describe_here(), if they are neither written down nor those of the CI. Otherwise empty.
[[nodiscard]] Result<std::string> guessed_tests(const FileTree& tree);
// The text of a description in which that command takes the place of all tests.
[[nodiscard]] Result<std::string> description_with_tests(const FileTree& tree, const std::string& command);
// What to try when that test step of the CI cannot start. Empty: nothing.
[[nodiscard]] std::string guess_in_place_of(const FileTree& tree, const orchestration::ProjectPart& part,
                                            const std::string& command);

}  // namespace ez::project
