#include "cli/older_server.h"

#include "base/value_members.h"
#include "config/source_tree.h"
#include "orchestration/file/yaml_text.h"

namespace ez::cli {
namespace {

Value without_member(const Value& map, std::string_view key) {
  Value::Map members = map.as_map();
  std::erase_if(members, [key](const auto& member) { return member.first == key; });
  return members;
}

// The long timeouts go too: without `environment.agent_time` they would be the agent's.
Value without_description(Value workflow) {
  if (const Value& defaults = member_at(workflow, "defaults"); defaults.is_map())
    workflow.set("defaults", without_member(defaults, "timeout"));
  Value::List tasks = list_at(workflow, "tasks");
  for (Value& task : tasks) task = without_member(task, "timeout");
  workflow.set("tasks", std::move(tasks));
  return without_member(workflow, "environment");
}

// False: no task has such a review.
bool remove_probing_reviews(Value& workflow) {
  Value::List tasks = list_at(workflow, "tasks");
  bool any = false;
  for (Value& task : tasks) {
    if (!member_at(task, "review").bool_or("probes", false)) continue;
    task = without_member(task, "review");
    any = true;
  }
  workflow.set("tasks", std::move(tasks));
  return any;
}

// This ez accepts the job, so a key that the server does not know is not the person's mistake.
Error explained(const Error& refusal) {
  if (refusal.message().find("unknown key `") == std::string::npos) return refusal;
  return {refusal.code(), "the server is too old for this job: " + refusal.message(),
          "Upgrade the server to the version of this ez. Nothing was started."};
}

}  // namespace

Result<WorkflowFile> for_older_server(WorkflowFile job, const Error& refusal, std::ostream& notes) {
  const auto refuses = [&](const std::string& key) {
    return refusal.message().find("unknown key `" + key + "`") != std::string::npos;
  };
  config::SourceError error;
  const auto tree = config::SourceTree::parse(job.source, error);
  if (tree == nullptr || job.parsed.workflow == nullptr) return refusal;
  // An older worker would not try what the set-up agent proposes, nor review a commit.
  if (job.parsed.workflow->job.is_setup() || job.parsed.workflow->job.is_review()) return explained(refusal);
  Value workflow = tree->to_value(tree->root());
  if (workflow.find("environment") != nullptr &&
      (refuses("agent_time") || refuses("found_check") || refuses("from"))) {
    notes << "note: the server is older than this ez, so it runs only the tests and learns nothing from CI\n";
    workflow = without_description(std::move(workflow));
  } else if (member_at(workflow, "defaults").find("agent_network") != nullptr && refuses("agent_network")) {
    notes << "note: the server is older than this ez, so its agents reach no package registry\n";
    workflow.set("defaults", without_member(member_at(workflow, "defaults"), "agent_network"));
  } else if (refuses("probes") && remove_probing_reviews(workflow)) {
    notes << "note: the server is older than this ez, so the work is not reviewed\n";
  } else {
    return explained(refusal);
  }
  job.source = orchestration::yaml_text(workflow, {});
  job.parsed = orchestration::parse_workflow(job.source);
  return job;
}

}  // namespace ez::cli
