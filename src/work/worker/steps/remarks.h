// What a person should know of work that succeeded: that it changed nothing, that it changed its own check,
// that its number was taken by another task too. Remarks keep nothing from going on.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "git/workspace/git.h"
#include "protocol/task_result.h"

namespace ez::agents {

struct ChangedFile {
  char status = 'M';  // of git diff: A added, D deleted, M changed
  std::string path;
};

// What differs between two trees or commits; at most the first kMaxRemarkedChanges.
inline constexpr std::size_t kMaxRemarkedChanges = 20'000;
[[nodiscard]] Result<std::vector<ChangedFile>> changes_between(const Git& git, const std::string& before,
                                                               const std::string& after);

// Files that belong to the check, which was there before the task: those that `verify` names, the build files
// and settings of common tools, and tests. New tests are none.
[[nodiscard]] std::vector<ChangedFile> changes_of_check(const std::vector<ChangedFile>& changes,
                                                        std::string_view verify);
[[nodiscard]] Remark remark_on_check(const std::vector<ChangedFile>& changes);

// New files of a folder that begin with the same number as another task's new one: two migrations 0025.
struct SameNumber {
  std::string mine;
  std::string other;
};
[[nodiscard]] bool is_numbered(const std::string& path);
[[nodiscard]] std::vector<SameNumber> same_numbers(const std::vector<ChangedFile>& mine,
                                                   const std::vector<ChangedFile>& others);

// Of a merge that was made: `head` is the run's branch before, `commit` the work. Nothing when git cannot
// tell.
[[nodiscard]] std::vector<Remark> remarks_on_merge(const Git& git, const std::string& head,
                                                   const std::string& commit, bool checked);

}  // namespace ez::agents
