// Runs the tests that a writer has handed in, and says for each requirement whether they were seen to fail.
//
// Errors: those of run_on_commit(). Threads: of the Workplace.
#pragma once

#include "checks/reading/work_changes.h"
#include "workplace/workplace.h"

namespace ez::agents {

struct WrittenTest {
  std::string path;
  std::string text;
  std::string command;  // may have goals::kFileInTestCommand
  Value::List asked;    // {requirement, path, may_hold} each
  // By requirement: {script, passes, seen_to_fail, tests}, or {refused}. Null: it is still to be tried.
  Value verdicts = {};
  std::string printed = "";  // by the run that has led to a refusal
  bool loads = true;         // false: it imports what is still to be written

  [[nodiscard]] bool is_refused() const;
  void refuse(const std::string& why);
};

// `base`: the tree with the fixtures, but without these files. Files with the same command run together, and
// alone only where that run tells nothing of them.
[[nodiscard]] Status try_written_tests(const Workplace& place, const checks::WorkChanges& changes,
                                       const std::string& base, std::vector<WrittenTest>& files);
// Likewise for files that the project's test command is known to run.
[[nodiscard]] Status try_known_tests(const Workplace& place, const checks::WorkChanges& changes,
                                     const std::string& base, std::vector<WrittenTest>& files);

// By the text of a file.
[[nodiscard]] bool declares_tests(const std::string& path, const std::string& text);
[[nodiscard]] bool declares_test_of(const std::string& path, const std::string& text, std::string_view id);

}  // namespace ez::agents
