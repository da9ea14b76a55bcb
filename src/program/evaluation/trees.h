// The trees of a comparison, made in a scratch repository that borrows the objects of the person's. That one
// is only read. Every commit made here is a snapshot: it has no parent, and a fixed author, date and message.
//
// Errors: GIT_FAILED, IO_FAILED. Threads: one at a time.
#pragma once

#include <string>

#include "git/workspace/git.h"
#include "project/project.h"

namespace ez::evaluation {

struct TaskTrees {
  std::string before;
  std::string after;
};

class Trees {
 public:
  [[nodiscard]] static Result<Trees> open(const agents::Git& source, const std::string& folder);

  [[nodiscard]] const agents::Git& source() const { return source_; }
  [[nodiscard]] const agents::Git& scratch() const { return scratch_; }
  [[nodiscard]] const std::string& head() const { return head_; }

  // Of a commit of the source. It gets the environment file of HEAD unless it has its own.
  [[nodiscard]] Result<std::string> snapshot(const std::string& commit) const;
  // With its usual check, and then with each plainer one.
  [[nodiscard]] Result<std::vector<project::Project>> project_at(const std::string& commit) const;
  // The code of `work` with the tests and test settings of `task.after`, and without its own test files.
  [[nodiscard]] Result<std::string> with_hidden_tests(const TaskTrees& task, const std::string& work,
                                                      const std::string& verify) const;

  // A new repository that holds this snapshot and nothing else, and borrows nothing.
  [[nodiscard]] Result<agents::Git> isolate(const std::string& commit, const std::string& folder) const;
  // Copies a snapshot with its submodules and large files.
  [[nodiscard]] Status send(const std::string& commit, const agents::Git& to) const;
  // Copies the commits that `from` has on top of the snapshot `base`.
  [[nodiscard]] Status receive(const agents::Git& from, const std::string& commit,
                               const std::string& base) const;

 private:
  Trees(agents::Git source, agents::Git scratch, std::string head)
      : source_(std::move(source)), scratch_(std::move(scratch)), head_(std::move(head)) {}
  // `entries`: for `git update-index -z --index-info`.
  [[nodiscard]] Result<std::string> edited(const std::string& commit, const std::string& entries) const;

  agents::Git source_;
  agents::Git scratch_;
  std::string head_;
  std::string environment_entry_;
};

}  // namespace ez::evaluation
