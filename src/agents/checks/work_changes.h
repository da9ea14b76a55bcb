// What a piece of work changed, sorted by what it means to the check, and the trees that are put together of
// its parts. They become commits on no branch, which git collects in time.
//
// Errors: GIT_FAILED, IO_FAILED. Threads: one at a time.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "agents/checks/protected_paths.h"
#include "agents/checks/test_cases.h"
#include "agents/workspace/git_diff.h"

namespace ez::agents::checks {

struct WorkFile : Change {
  FileRole role = FileRole::kSource;
  bool guarded = false;   // the protected check does not take this change
  std::string kept_blob;  // and has this in its place
  [[nodiscard]] bool is_new() const { return old_mode.empty(); }
};

class WorkChanges {
 public:
  using Filter = std::function<bool(const WorkFile&)>;

  // `git` and `paths` outlive it.
  [[nodiscard]] static Result<WorkChanges> read(const Git& git, const ProtectedPaths& paths,
                                                const std::string& base, const std::string& work);

  [[nodiscard]] const std::string& work() const { return work_; }
  // What is deleted, skipped or weakened is told of protected files only.
  [[nodiscard]] Result<TestChanges> tests() const;
  [[nodiscard]] std::vector<std::string> paths(const Filter& which) const;
  // For people and models, of at most so many bytes.
  [[nodiscard]] Result<std::string> diff(const Filter& which, std::size_t max_bytes) const;

  // The work with those files as they were; the work itself when there are none.
  [[nodiscard]] Result<std::string> without(const Filter& which) const;
  // `commit` with those files as the work has them; `commit` itself when there are none.
  [[nodiscard]] Result<std::string> onto(const std::string& commit, const Filter& which) const;

  [[nodiscard]] Result<bool> base_has_tests() const;
  // Sentences about new code that answers just what an old test asks, unless the task's text names both.
  [[nodiscard]] Result<std::vector<std::string>> stubs(std::string_view task) const;

 private:
  WorkChanges(const Git& git, const ProtectedPaths& paths) : git_(&git), paths_(&paths) {}
  [[nodiscard]] Status free_project_files();
  [[nodiscard]] Result<TestFileChange> texts_of(const WorkFile& file) const;
  [[nodiscard]] Result<std::string> test_that_asks(const SpecialCase& special) const;

  const Git* git_;
  const ProtectedPaths* paths_;
  std::string base_;
  std::string work_;
  std::vector<WorkFile> files_;
};

}  // namespace ez::agents::checks
