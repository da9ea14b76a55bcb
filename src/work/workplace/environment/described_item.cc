#include "workplace/environment/described_item.h"

#include "project/description.h"
#include "workplace/environment/described.h"
#include "workplace/environment/project_limits.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents {
namespace {

void replace_found_check(const std::string& found, const std::string& present, DescribedItem& out) {
  const auto replace = [&](auto& script) {
    if (std::string_view(script) == found) script = out.new_check = present;
  };
  protocol::WorkItem& item = out.item;
  replace(item.verify);
  replace(item.merge.verify);
  for (protocol::MergeCheck& check : item.merge.checks) replace(check.script);
  for (auto& [name, text] : item.env) {
    if (name == "CHECK") replace(text);
  }
  if (auto* baseline = std::get_if<protocol::BaselineTask>(&item.task_kind)) replace(baseline->check);
  if (item.conversation.string_or("gate", "") == found) item.conversation.set("gate", present);
  if (!out.new_check.empty()) out.notes.push_back("the project's tests are now: " + present);
}

}  // namespace

DescribedItem described_item(const protocol::WorkItem& item) {
  DescribedItem out{item};
  out.item.task_kind = decode_task_kind(item);
  // The server's settings limit a preview.
  if (item.workspace.mode == "none" || out.item.is<protocol::PreviewTask>()) return out;
  const auto described = described_at_base(item);
  if (!described.ok()) return out;
  out.notes = apply_project_limits(*described, out.item.sandbox);
  const std::string found(item.environment.string_or("found_check", ""));
  const std::string present = project::test_script(*described);
  if (!found.empty() && !present.empty() && present != found && !item.goal)
    replace_found_check(found, present, out);
  return out;
}

}  // namespace ez::agents
