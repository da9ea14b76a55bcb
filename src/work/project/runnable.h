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

}  // namespace ez::project
