// `supersedes` of a task: the tasks whose checks it makes outdated on purpose.
#include <algorithm>

#include "orchestration/file/decoder.h"

namespace ez::orchestration {
namespace {

constexpr std::size_t kMaxSuperseded = 200;

void read_superseded(Decoder& decoder, NodeId node, const Workflow& workflow, Task& task) {
  const std::string_view id = decoder.tree.is_scalar(node) ? decoder.tree.text(node) : "";
  const auto other = workflow.find_task(id);
  if (!other) {
    decoder.error(node, "there is no task " + in_quotes(id), "`supersedes` lists ids of tasks.");
  } else if (id == task.id) {
    decoder.error(node, "a task cannot supersede its own check", "Remove it from `supersedes`.");
  } else if (!workflow.tasks[*other].verify) {
    decoder.error(node, "the task " + in_quotes(id) + " has no `verify` to supersede",
                  "Remove it from `supersedes`.");
  } else if (std::ranges::count(task.supersedes, id) == 0) {
    task.supersedes.emplace_back(id);
  }
}

}  // namespace

void read_supersedes(Decoder& decoder, NodeId list, Workflow& workflow) {
  const SourceTree& tree = decoder.tree;
  for (std::size_t i = 0; i < tree.size(list) && i < workflow.tasks.size(); ++i) {
    if (tree.kind(tree.child(list, i)) != SourceTree::Kind::kMap) continue;
    const auto ids = tree.find(tree.child(list, i), "supersedes");
    if (!ids || tree.kind(*ids) == SourceTree::Kind::kNull) continue;
    if (tree.kind(*ids) != SourceTree::Kind::kList || tree.size(*ids) > kMaxSuperseded) {
      decoder.error(*ids,
                    "`supersedes` must be a list of at most " + std::to_string(kMaxSuperseded) + " tasks",
                    "Write `supersedes: [old-api]`.");
    } else if (workflow.tasks[i].workspace != WorkspaceMode::kWrite) {
      decoder.error(*ids, "`supersedes` is for a task that changes the repository", "Remove it.");
    } else {
      for (std::size_t k = 0; k < tree.size(*ids); ++k)
        read_superseded(decoder, tree.child(*ids, k), workflow, workflow.tasks[i]);
    }
  }
}

}  // namespace ez::orchestration
