// The check of an agent's items in `ez do --each`: the command no longer lists them. The suite runs at their
// merge, and the whole change is judged once at the end (ADR 277).
//
// Threads: of the Workplace.
#pragma once

#include "checks/items/item_progress.h"
#include "workplace/workplace.h"

namespace ez::agents::checks {

class ItemCheck {
 public:
  // True: the author has worked again.
  using Mend = std::function<Result<bool>(const Error&, const std::string&)>;

  // The place outlives this.
  ItemCheck(Workplace& place, std::string command);

  // Passes if the work has made any progress. The workspace stays as its agent left it.
  [[nodiscard]] Status run(const Mend& mend);
  // Whether the work passes although `ending` has stopped its agent (ADR 328). No model is asked.
  [[nodiscard]] bool passes_after(const Error& ending);
  // Sets the members of the output that orchestration/each_job.h names.
  void report(protocol::TaskResult& result) const;

 private:
  // Lists the workspace.
  [[nodiscard]] Status look();
  // What the author has to hear; an empty text: nothing.
  [[nodiscard]] Result<std::pair<Error, std::string>> feedback();
  [[nodiscard]] Result<std::string> objections() const;
  [[nodiscard]] Status take_guide();

  Workplace& place_;
  const std::string command_;
  const Items own_;
  std::string work_;  // a commit of the workspace; empty: nothing has changed
  Changes changes_;
  ItemProgress progress_;
  Items told_;                   // what was listed when the author last heard of it
  std::optional<Error> stop_;    // what ended the agent early
  std::optional<Error> broken_;  // why the command fails on the work
  bool has_objected_ = false;
  bool is_hopeless_ = false;
  std::string guide_;
  std::string base_;
};

}  // namespace ez::agents::checks
