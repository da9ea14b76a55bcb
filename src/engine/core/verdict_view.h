// Hands the record of a run to verdict::derive(). Pure.
#pragma once

#include <span>

#include "core/run.h"

namespace ez::verdict {
struct CheckFacts;
struct GoalFacts;
struct TaskFacts;
}  // namespace ez::verdict

namespace ez::core {

// All results are as verdict::to_value() writes them, or null where nothing could change a repository.
class Verdicts {
 public:
  // `commit`: of the run's branch; empty: its last one.
  explicit Verdicts(const Run& run, const std::string& commit = "");

  [[nodiscard]] Value of_run() const;
  [[nodiscard]] Value of_task(std::uint32_t index) const { return of_tasks({&index, 1}); }
  [[nodiscard]] Value of_tasks(std::span<const std::uint32_t> indexes) const;

 private:
  [[nodiscard]] bool is_author(std::uint32_t index) const;
  [[nodiscard]] Value last_run_of(const Task& task) const;
  [[nodiscard]] Value last_run_of_verify(const Task& task) const;
  [[nodiscard]] std::vector<verdict::CheckFacts> checks_of(std::uint32_t index) const;
  [[nodiscard]] verdict::TaskFacts facts_of(std::uint32_t index) const;
  [[nodiscard]] verdict::GoalFacts goal_facts() const;

  const Run& run_;
  std::string commit_;
  const Task* last_merge_ = nullptr;  // made that commit
  bool is_settled_ = true;
};

}  // namespace ez::core
