#include "checks/items/listing.h"

#include <filesystem>

#include "base/display_text.h"
#include "base/value_members.h"
#include "checks/plan/check_time.h"
#include "expression/expression.h"
#include "orchestration/each_job.h"
#include "workplace/visit.h"

namespace ez::agents::checks {
namespace {

namespace each = orchestration::each;

constexpr std::size_t kMaxKeptListErrors = 4'096;
constexpr std::size_t kMaxNamedLeft = 100;
constexpr std::size_t kMaxLeftNameWidth = 100;
// Without -e, since `grep a; grep b` has to go on. Some shells know no pipefail.
constexpr std::string_view kListStart = "set +e; (set -o pipefail) 2> /dev/null && set -o pipefail\n";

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
  ListOutput output;
  const auto keep = [&](std::string_view bytes) {
    output.out += bytes.substr(0, kMaxItemListBytes + 1 - output.out.size());
  };
  const auto keep_errors = [&](SandboxSpec& spec) {
    spec.errors = [&](std::string_view bytes) {
      output.errors += bytes;
      output.errors.erase(0, output.errors.size() - std::min(output.errors.size(), kMaxKeptListErrors));
    };
  };
  EZ_ASSIGN(const SandboxOutcome ran, place.run_shell(std::string(kListStart) + command, check_timeout(place),
                                                      keep, false, nullptr, keep_errors));
  if (ran.process.stopped && output.out.size() <= kMaxItemListBytes)
    return ran.process.stopped->in("the command that lists the items");
  output.status = ran.process.exit_code;
  return read_item_list(output, has_worked);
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
    if (list.repeated > 0)
      remarks.push_back(
          {"items_repeated", "lines that repeat an item count once: " + std::to_string(list.repeated), {}});
  } else if (task.round <= each::kRounds) {
    const bool shrinks = task.round == 1 || count < task.count_before;
    output.set("batches", shrinks ? batch_values(place, list.items, task.round) : Value::List());
  } else {
    Value::List left;
    for (std::size_t i = 0; i < std::min(list.items.size(), kMaxNamedLeft); ++i)
      left.emplace_back(clipped(list.items[i], kMaxLeftNameWidth));
    output.set("left", std::move(left));
  }
  return output;
}

Items own_items(const protocol::WorkItem& item) {
  if (item.item.is_list()) return texts_at(Value::Map{{"items", item.item}}, "items");
  const auto list = item.dependencies.find(std::string(each::kList));
  return list == item.dependencies.end() ? Items() : texts_at(list->second.output, "first");
}

std::string item_check_script(const std::string& command, const Items& own) {
  std::string script = "# runs the command that lists the items\nleft=$(\n" + std::string(kListStart) +
                       "(\n" + command +
                       "\n) | tr '\\0' '\\n' | sed 's/^[[:space:]]*//; s/[[:space:]]*$//' | grep -Fx";
  for (const std::string& item : own) append_shell_word(script += " -e ", item);
  return script + "\n) || :\n[ -z \"$left\" ] || { printf 'Still listed:\\n%s\\n' \"$left\"; exit 1; }\n" +
         "echo 'None of your items is listed.'";
}

}  // namespace ez::agents::checks
