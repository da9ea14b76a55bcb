// The starters that a goal's first planner can choose, and the trial of its choice with its own files.
//
// Threads: of the Workplace.
#pragma once

#include <thread>

#include "project/starter.h"
#include "workplace/workplace.h"

namespace ez::agents {

class StarterChoice {
 public:
  // Offers ez's own where the repository has no code, or the repository itself if it is a starter.
  [[nodiscard]] Status look(Workplace& place, bool knows_jobs);
  [[nodiscard]] bool has_any() const { return !starters_.empty(); }
  // Whether the planner is told to plan jobs.
  [[nodiscard]] bool has_jobs() const;
  [[nodiscard]] std::string briefing() const;

  // Checks a use_starter or add_file, and adds what ez sets. Other edits stay as they are. PLAN_INVALID.
  [[nodiscard]] Status complete(std::string_view kind, Value& edit);
  // The design of the chosen starter. Its packages are installed from now on, while the planner writes.
  [[nodiscard]] std::string begin_with_choice();
  // Generates what the files need, checks the result, and puts all files into use_starter. PLAN_INVALID.
  // `for_jobs`: its tests are left for the time in which the jobs are typed.
  [[nodiscard]] Status try_plan(Value::List& edits, bool for_jobs);
  // Before the place and its job are gone.
  void end() {
    over_.cancel();
    installer_ = {};
  }

 private:
  [[nodiscard]] Status read_repository();
  [[nodiscard]] Result<std::string> commit_with(const project::StarterFiles& files) const;
  [[nodiscard]] Result<std::string> generated(const std::string& commit, bool lints) const;
  [[nodiscard]] Status check(const std::string& commit) const;

  Workplace* place_ = nullptr;
  std::vector<project::Starter> starters_;
  bool is_repository_ = false;
  bool knows_jobs_ = false;
  const project::Starter* chosen_ = nullptr;
  project::StarterFiles files_;  // of the choice
  Cancellation over_;
  std::jthread installer_;
};

}  // namespace ez::agents

namespace ez::worker {

// The folder starters/.
[[nodiscard]] std::span<const EmbeddedFile> starter_files();

}  // namespace ez::worker
