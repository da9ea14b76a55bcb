// The files that test writers have handed in. They stay off the branch until a task lands them. Pure.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

inline constexpr std::size_t kMaxWrittenTestBytes = 768 * 1024;  // of one writer's files, as JSON
inline constexpr std::size_t kMaxWrittenTestFiles = 200;

// A relative path that git takes, on one line, and none of ez's own.
[[nodiscard]] bool can_be_test_path(std::string_view path);
// The name keeps what the framework finds the sibling by: test_X.py, X_test.go, XTest.java, X.spec.js.
[[nodiscard]] std::string test_file_beside(const std::string& sibling, std::string name);
[[nodiscard]] const TestFile* find_test_file(const Goal& goal, std::string_view path);
// No requirement has or had its tests there.
[[nodiscard]] bool is_fixture(const Goal& goal, const TestFile& file);

// `files`: {path, text, mode, blob, base} each, as checks/trials/given_tests.h makes them. CHECK_REFUSED.
[[nodiscard]] Status can_keep_test_files(const Goal& goal, const Value::List& files);
// They have landed once a task that has waited for the step `writer` is done.
void keep_test_files(Goal& goal, Index writer, const Value::List& files);

// The pending files that the tree of a task or a test writer gets.
[[nodiscard]] std::vector<const TestFile*> test_files_for(const Goal& goal, const Step& step);
// After that task is done.
void land_test_files(Goal& goal, Index task);
// Adds a task for the pending files that pass without any work.
void land_passing_tests(Goal& goal);
// Likewise for that pending fixture and all others, unless it has such a task.
void land_test_file(Goal& goal, std::string_view path);
[[nodiscard]] bool only_lands_tests(const Step& step);

// PLAN_INVALID if another open task has a requirement in that file: neither could pass without the other.
[[nodiscard]] Status can_own_test(const Goal& goal, const std::string& path,
                                  const std::vector<Index>& owners);

}  // namespace ez::orchestration::goals
