// What a file is to a check, by the conventions of languages and by what the task says. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "orchestration/file/check_rules.h"

namespace ez::agents::checks {

enum class FileRole {
  kSource,
  kTest,
  kSetting,   // says how a check runs
  kBuild,     // likewise, and lists the sources
  kManifest,  // likewise, and lists the dependencies
  kLock,
  kGenerated,  // caches and installed tools
};

struct Convention {
  FileRole role;
  std::string_view title;
  std::string patterns;  // with blanks between them
};
// The first that matches a path gives its role.
[[nodiscard]] std::span<const Convention> conventions();

// As in .gitignore: a name at any depth, a path from the top, "x/" for folders only; a folder means all in
// it.
[[nodiscard]] bool matches_path(std::string_view pattern, std::string_view path);

// What a test compares its result with, by the names that snapshot tools give it.
[[nodiscard]] bool is_snapshot(std::string_view path);
// Likewise, by names that projects also use for other things.
[[nodiscard]] bool is_test_data(std::string_view path);

// A definition of CI jobs. Checks take their commands from it, and do not read it when they run.
[[nodiscard]] bool is_pipeline_file(std::string_view path);

// Patterns of the files that a `verify` is made of: scripts of checks that it names, and what would stand in
// for its programs. `search_path`: its PATH.
[[nodiscard]] std::vector<std::string> patterns_of_verify(std::string_view verify,
                                                          std::string_view search_path);

class ProtectedPaths {
 public:
  ProtectedPaths(const orchestration::CheckRules& rules, std::string_view verify,
                 std::string_view search_path);

  [[nodiscard]] FileRole role_of(std::string_view path) const;
  [[nodiscard]] bool protects(std::string_view path) const;
  // The task lets it be changed, whatever it is.
  [[nodiscard]] bool is_freed(std::string_view path) const;
  // A script that `verify` runs, and that is no test file by its name.
  [[nodiscard]] bool is_check_script(std::string_view path) const;
  [[nodiscard]] bool check_runs_doctests() const { return doctests_; }

 private:
  // The task's last pattern that matches; empty: none.
  [[nodiscard]] std::string_view own_pattern(std::string_view path) const;

  bool protect_;
  bool doctests_;
  std::vector<std::string> patterns_;
  std::vector<std::string> of_verify_;
};

}  // namespace ez::agents::checks
