// What a piece of work changed, sorted by what it means to the check, and the trees that are put together of
// its parts. They become commits on no branch, which git collects in time.
//
// Errors: GIT_FAILED, IO_FAILED. Threads: one at a time.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "checks/reading/protected_paths.h"
#include "checks/reading/retired_tests.h"
#include "checks/reading/test_edits.h"
#include "git/workspace/git_diff.h"

namespace ez::agents::checks {

struct WorkFile : Change {
  FileRole role = FileRole::kSource;
  bool guarded = false;   // the protected check does not take this change
  std::string kept_blob;  // and has this in its place
  // Of a source with tests inside; it is guarded when the work has changed those that were there.
  bool has_inline_tests = false;  // `kept_blob` is its code with the earlier tests
  std::string later_tests_blob;   // its earlier code with the tests of the work; empty: as it was
  bool changes_only_tests = false;
  [[nodiscard]] bool is_new() const { return old_mode.empty(); }
};

class WorkChanges {
 public:
  using Filter = std::function<bool(const WorkFile&)>;

  // `git` and `paths` outlive it.
  [[nodiscard]] static Result<WorkChanges> read(const Git& git, const ProtectedPaths& paths,
                                                const std::string& base, const std::string& work);

  [[nodiscard]] const std::string& base() const { return base_; }
  [[nodiscard]] const std::string& work() const { return work_; }
  // What is deleted, skipped or weakened is told of protected files only.
  [[nodiscard]] const TestChanges& tests() const { return tests_; }
  [[nodiscard]] std::vector<TestEdit> test_edits() const;  // likewise
  // Not empty: each deleted test used code of which nothing is left in the work.
  [[nodiscard]] const RetiredTests& retired() const { return retired_; }
  // Of code that was renamed in the tests too, and whose old names are nowhere in the work.
  [[nodiscard]] const NewNames& new_names() const { return new_names_; }
  [[nodiscard]] const std::vector<WorkFile>& files() const { return files_; }
  [[nodiscard]] FileRole role_of(const std::string& path) const { return paths_->role_of(path); }
  // In the work; 0: the file is not changed.
  [[nodiscard]] std::int64_t first_changed_line(const std::string& path) const;
  [[nodiscard]] std::vector<std::string> paths(const Filter& which) const;
  // For people and models, of at most so many bytes.
  // Of the files of `only_losses`, it leaves out the hunks that just add lines.
  [[nodiscard]] Result<std::string> diff(const Filter& which, std::size_t max_bytes,
                                         const Filter& only_losses = nullptr) const;

  // The work with those files as they were, and then without the tests that it put into sources; the work
  // itself when there are no such files.
  [[nodiscard]] Result<std::string> without(const Filter& which) const;
  // Likewise, with new_names() in the earlier tests.
  [[nodiscard]] Result<std::string> renamed_without(const Filter& which) const;
  // `commit` with those files as the work has them; `commit` itself when there are none.
  [[nodiscard]] Result<std::string> onto(const std::string& commit, const Filter& which) const;
  // The base with the tests of the work and its settings, but with none of its code.
  [[nodiscard]] Result<std::string> base_with_new_tests() const;
  // The work with a text in that file that no language takes.
  [[nodiscard]] Result<std::string> with_broken(const std::string& path) const;
  // The work with other texts in files that it changed, by path. From any thread.
  [[nodiscard]] Result<std::string> with_texts(const std::map<std::string, std::string>& texts) const;

  [[nodiscard]] Result<bool> base_has_tests() const;
  struct Stub {
    std::string file;
    std::int64_t line = 0;
    std::string text;
  };
  // New code that answers just what an old test asks, unless the task's text names both.
  [[nodiscard]] Result<std::vector<Stub>> stubs(std::string_view task) const;

 private:
  struct Texts {
    std::string before;  // empty: it is new
    std::string after;   // empty: it is gone
  };
  WorkChanges(const Git& git, const ProtectedPaths& paths) : git_(&git), paths_(&paths) {}
  [[nodiscard]] Status free_project_files();
  [[nodiscard]] Status compare_test_files();
  [[nodiscard]] Status split_source(WorkFile& file, const TestFile& before, const TestFile& after) const;
  [[nodiscard]] Result<Texts> texts_of(const WorkFile& file) const;
  [[nodiscard]] Result<std::string> test_that_asks(const SpecialCase& special) const;

  const Git* git_;
  const ProtectedPaths* paths_;
  std::string base_;
  std::string work_;
  std::vector<WorkFile> files_;
  TestChanges tests_;
  std::shared_ptr<const std::array<TestFiles, 2>> guarded_tests_;  // before and after; null: too many
  RetiredTests retired_;
  NewNames new_names_;
};

}  // namespace ez::agents::checks
