#include "checks/items/listing.h"

#include <algorithm>
#include <filesystem>

#include "base/display_text.h"
#include "base/name_list.h"
#include "base/shortened.h"
#include "base/split.h"
#include "base/value_members.h"
#include "checks/items/list_reader.h"
#include "checks/plan/check_time.h"
#include "orchestration/each_job.h"
#include "project/ci/trace.h"
#include "project/own_description.h"
#include "workplace/visit.h"

namespace ez::agents::checks {
namespace {

namespace each = orchestration::each;

constexpr std::size_t kMaxTrackedNameBytes = 64 << 20;
constexpr std::size_t kMaxNamedLeft = 100;
constexpr std::size_t kMaxLeftNameWidth = 100;
// Without -e, since `grep a; grep b` has to go on. Some shells know no pipefail.
constexpr std::string_view kListStart = "set +e; (set -o pipefail) 2> /dev/null && set -o pipefail\n";

// With the new files that a commit would have.
Result<ListedTree> listed_tree_of(const Workplace& place, const std::string& command) {
  const Workspace& workspace = place.workspace();
  GitCall call = workspace.git_call({"ls-files", "-z", "--cached", "--others", "--exclude-standard"});
  call.max_output_bytes = kMaxTrackedNameBytes;
  EZ_ASSIGN(const std::string names, workspace.git()->text(call));
  const auto has_file = [tree = workspace.tree()](const std::string& path) {
    std::error_code failed;
    return protocol::is_safe_path(path) && std::filesystem::is_regular_file(tree + "/" + path, failed);
  };
  return ListedTree{ListedPaths(split_ended(names, '\0'), command, workspace.git()->top()), has_file};
}

Result<bool> runs_checker(const Workplace& place, const std::string& command) {
  using enum languages::ToolRole;
  EZ_ASSIGN(languages::FileTree tree,
            project::described_tree(*place.workspace().git(), place.workspace().start()));
  return std::ranges::any_of(
      project::CommandTracer(std::move(tree)).trace(command, "", {}),
      [](const project::TracedCall& call) { return call.role >= kTypes && call.role <= kCompile; });
}

ListForm known_list_form(const protocol::WorkItem& item) {
  return static_cast<ListForm>(item.conversation.int_or("list_form", 0));
}

Value::List item_values(const Items& items) { return {items.begin(), items.end()}; }

Value::List batch_values(const Workplace& place, const Items& items, int round) {
  const auto bytes_of = [&](const std::string& path) -> std::size_t {
    std::error_code failed;
    const auto bytes = protocol::is_safe_path(path)
                           ? std::filesystem::file_size(place.workspace().tree() + "/" + path, failed)
                           : 0;
    return failed ? 0 : bytes;
  };
  // What was left gets more attention in each round.
  const std::size_t least = round == 1 ? 8 : round == 2 ? 2 : 1;
  Value::List batches;
  for (const Items& batch : batches_of(items, least, bytes_of)) batches.emplace_back(item_values(batch));
  return batches;
}

}  // namespace

Result<ItemList> list_items(Workplace& place, const std::string& command, bool has_worked) {
  EZ_ASSIGN(const ListedTree tree, listed_tree_of(place, command));
  ListOutput output;
  const auto into = [](std::string& text) {
    return
        [&text](std::string_view bytes) { text += bytes.substr(0, kMaxListOutputBytes + 1 - text.size()); };
  };
  const auto keep_errors = [&](SandboxSpec& spec) { spec.errors = into(output.errors); };
  EZ_ASSIGN(const SandboxOutcome ran, place.run_shell(std::string(kListStart) + command, check_timeout(place),
                                                      into(output.out), false, nullptr, keep_errors));
  if (ran.process.stopped && output.out.size() <= kMaxListOutputBytes)
    return ran.process.stopped->in("the command that lists the items");
  output.status = ran.process.exit_code;
  if (!has_worked && output.status == 0) {
    EZ_ASSIGN(output.is_of_checker, runs_checker(place, command));
  }
  return read_item_list(output, tree,
                        has_worked ? std::optional(known_list_form(place.item())) : std::nullopt);
}

Result<ItemList> list_items_at(const Job& job, const std::string& commit, const std::string& command) {
  ItemList list;
  const auto look = [&](Workplace& place) -> Status {
    EZ_ASSIGN(list, list_items(place, command));
    return {};
  };
  EZ_TRY(visit_tree(job, {.tree = view_of(job.item, commit), .quiet = true}, look).status);
  return list;
}

Result<Value> run_list_task(Workplace& place, const protocol::ListTask& task, std::vector<Remark>& remarks) {
  EZ_ASSIGN(const ItemList list, list_items(place, task.command, task.round > 0));
  const std::int64_t count = std::ssize(list.items);
  place.log().note("items on the list: " + std::to_string(count));
  Value output = Value::Map{{"count", count}, {"commit", place.workspace().start()}};
  if (task.round == 0) {
    output.set("first", item_values(first_items(list.items)));
    output.set("form", static_cast<std::int64_t>(list.form));
    output.set("lines", list.lines);
    if (!list.unused.empty()) {
      const std::string lines = shortened(name_list(list.unused), protocol::kMaxRemarkBytes / 2);
      remarks.push_back({"lines_not_items", "no items, since they name no tracked file: " + lines, {}});
    }
    if (list.repeated > 0)
      remarks.push_back(
          {"items_repeated", "lines that repeat an item count once: " + std::to_string(list.repeated), {}});
  } else if (task.round <= each::kRounds) {
    // The second round has the first agent's model, so it may succeed where the first did nothing.
    const bool shrinks = task.round <= 2 || count < task.count_before;
    const bool goes_on = shrinks && !each::is_closing(place.item().job, place.item().inputs);
    output.set("batches", goes_on ? batch_values(place, list.items, task.round) : Value::List());
  } else {
    Value::List left;
    for (std::size_t i = 0; i < std::min(list.items.size(), kMaxNamedLeft); ++i)
      left.emplace_back(clipped(each::name_of_item(list.items[i]), kMaxLeftNameWidth));
    output.set("left", std::move(left));
  }
  return output;
}

Items own_items(const protocol::WorkItem& item) {
  if (item.item.is_list()) return texts_at(Value::Map{{"items", item.item}}, "items");
  const auto list = item.dependencies.find(std::string(each::kList));
  return list == item.dependencies.end() ? Items() : texts_at(list->second.output, "first");
}

}  // namespace ez::agents::checks
