// The check of an agent's items in `ez do --each`: the command no longer lists them. The suite runs at their
// merge, and the whole change is judged once at the end (ADR 277).
//
// Threads: of the Workplace.
#pragma once

#include "checks/items/item_list.h"
#include "workplace/workplace.h"

namespace ez::agents::checks {

class ItemCheck {
 public:
  // True: the author has worked again.
  using Mend = std::function<Result<bool>(const Error&, const std::string&)>;

  // The place outlives this.
  ItemCheck(Workplace& place, std::string command);

  // Passes if any item is done. Changes to the files of the others are undone.
  [[nodiscard]] Status run(const Mend& mend);
  // Sets the members of the output that orchestration/each_job.h names.
  void report(protocol::TaskResult& result) const;

 private:
  // What the author has to hear; an empty text: nothing.
  [[nodiscard]] Result<std::pair<Error, std::string>> look();
  [[nodiscard]] Result<std::string> objections() const;
  [[nodiscard]] bool has_skipped_left() const;
  [[nodiscard]] Status undo_left() const;

  Workplace& place_;
  const std::string command_;
  const Items own_;
  Items left_;
  std::optional<Error> broken_;  // why the command fails on the work
  bool has_objected_ = false;
  bool is_hopeless_ = false;
  std::string guide_;
  std::string base_;
};

}  // namespace ez::agents::checks
