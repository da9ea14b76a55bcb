#include "orchestration/file/used_outputs.h"

#include <algorithm>
#include <array>

namespace ez::orchestration {
namespace {

constexpr std::array<std::string_view, 8> kSmallFields{"state",     "attempt",  "error",  "artifacts",
                                                       "instances", "finished", "commit", "changed_files"};

class Finder {
 public:
  explicit Finder(const Workflow& workflow) : workflow_(workflow), used_(workflow.tasks.size(), false) {}

  void look(const Expression& expression) {
    for (const auto& path : expression.paths()) {
      if (path.empty() || path[0] != "tasks") continue;
      if (path.size() == 1) {
        std::fill(used_.begin(), used_.end(), true);
      } else if (path.size() == 2 ||
                 std::find(kSmallFields.begin(), kSmallFields.end(), path[2]) == kSmallFields.end()) {
        if (const auto index = workflow_.find_task(path[1])) used_[*index] = true;
      }
    }
  }
  void look(const Template& text) {
    for (const Expression& expression : text.expressions()) look(expression);
  }
  template <typename T>
  void look(const std::optional<T>& maybe) {
    if (maybe) look(*maybe);
  }
  template <typename T>
  void look(const std::vector<std::pair<std::string, T>>& named) {
    for (const auto& [name, value] : named) look(value);
  }
  void look(const Task& task) {
    look(task.when);
    look(task.for_each);
    look(task.run);
    look(task.prompt);
    look(task.env);
    look(task.verify);
    if (task.concurrency) look(task.concurrency->key);
    if (task.rate) look(task.rate->key);
    if (task.approval) look(task.approval->message);
    if (task.wait) look(task.wait->until);
    if (task.workflow) look(task.workflow->inputs);
    if (!task.resolver) return;
    look(task.resolver->run);
    look(task.resolver->prompt);
  }

  std::vector<bool> find() {
    look(workflow_.outputs);
    look(workflow_.queries);
    for (const Task& task : workflow_.tasks) look(task);
    return std::move(used_);
  }

 private:
  const Workflow& workflow_;
  std::vector<bool> used_;
};

}  // namespace

std::vector<bool> used_outputs(const Workflow& workflow) { return Finder(workflow).find(); }

}  // namespace ez::orchestration
