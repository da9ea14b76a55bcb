// A judge's files of examples, and what ez has seen of them. Threads: one at a time.
#pragma once

#include <map>

#include "workplace/workplace.h"

namespace ez::agents {

// An earlier test file that a job has changed.
struct EditedTestFile {
  std::string path;
  std::vector<std::string> changed;  // tests that are gone, or assert something else
  std::string diff;
};

struct JudgedFile {
  Value asked;  // as in protocol::GoalJudge
  std::string path;
  std::string text;
  std::vector<EditedTestFile> edits = {};
  // By requirement, what its failed tests say; empty: they pass. One without a test that ran is absent.
  std::map<std::string, std::string> results = {};
  std::string printed = "";                     // by that run
  std::string tried = "";                       // the text that it had
  std::vector<std::string> strays = {};         // failed tests of that run that name none of its requirements
  std::vector<std::string> unasserted = {};     // requirements whose examples pass and assert nothing
  std::vector<std::string> unproven = {};       // requirements whose examples pass without the work too
  std::vector<std::string> failed_before = {};  // requirements, when its judge was asked again

  [[nodiscard]] std::vector<std::string> requirements() const;
  [[nodiscard]] bool passes(const std::string& id) const {
    return results.contains(id) && results.at(id).empty();
  }
};

// Those of the job's item, with the edits that their jobs have made. Errors: GIT_FAILED.
[[nodiscard]] Result<std::vector<JudgedFile>> judged_files(const Job& job);
// Runs those with a new text on a clean checkout of the goal's commit, and those with a new pass also on the
// tree before their jobs. Errors: those of run_on_commit().
[[nodiscard]] Status run_examples(const Job& job, std::vector<JudgedFile>& files);

}  // namespace ez::agents
