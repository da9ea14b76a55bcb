#include "engine/check_items.h"

#include <algorithm>
#include <set>

#include "base/sha256.h"
#include "core/final_check.h"
#include "core/merge_line.h"
#include "core/variables.h"
#include "engine/goal_gate.h"
#include "orchestration/file/check_rules.h"
#include "orchestration/file/scenarios.h"
#include "prompts/prompts.h"

namespace ez::engine {
namespace {

constexpr std::size_t kMaxLaterWork = 256;  // a worker compares no more merges

Result<std::string> script_of(const core::Run& run, const core::Task* task, const Template& text,
                              std::string_view key) {
  auto script = core::render(run, task, text, Template::Quoting::kShell);
  if (!script.ok()) return script.error().in(key);
  return script;
}

// The lines that turn the item's variables into those of `owner`.
Result<std::string> variables_of(const protocol::WorkItem& item, const core::Run& run,
                                 const core::Task& owner) {
  std::string lines;
  for (const auto& [name, value] : item.env) {
    if (name != "PATH") lines += "unset " + name + "\n";
  }
  for (const auto& [name, text] : run.definition_of(owner).env) {
    EZ_ASSIGN(const std::string value, core::render(run, &owner, text, Template::Quoting::kPlain));
    lines += "export " + name + "=";
    append_shell_word(lines, value);
    lines += "\n";
  }
  return lines;
}

// A repair proves no new behaviour, and has one author.
Value rules_of_repair(const orchestration::Task& definition) {
  const auto own = orchestration::rules_in_force(definition);
  if (!own && definition.verify) return Value();
  orchestration::CheckRules rules;
  if (own) {
    rules.protect = own->protect;
    rules.patterns = own->patterns;
    rules.review = own->review;
  }
  return orchestration::check_rules_value(rules);
}

// Those of the tasks that have landed or are ahead, unless a task of the workflow supersedes them.
std::string scenario_checks(const core::Run& run, std::span<const std::uint32_t> ahead) {
  std::set<std::string_view> superseded;
  bool any = false;
  for (const orchestration::Task& definition : run.definition().tasks) {
    superseded.insert(definition.supersedes.begin(), definition.supersedes.end());
    any = any || definition.checks.find("scenarios") != nullptr;
  }
  std::set<std::string> scenarios;
  for (std::uint32_t i = 0; any && i < run.tasks.size(); ++i) {
    const core::Task& task = run.tasks[i];
    const orchestration::Task& definition = run.definition_of(task);
    const bool landed = task.state == core::TaskState::kSucceeded && !task.get().head.empty();
    if ((!landed && std::ranges::count(ahead, i) == 0) || superseded.contains(definition.id)) continue;
    const orchestration::CheckRules rules = orchestration::check_rules_of(definition.checks);
    scenarios.insert(rules.scenarios.begin(), rules.scenarios.end());
  }
  return scenarios.empty() ? "" : orchestration::replay_command({scenarios.begin(), scenarios.end()});
}

}  // namespace

std::string check_step(const std::string& script) {
  return script.empty() ? "" : "(\n" + script + "\n)\ntest $? = 0\n";
}

Result<std::string> gate_script(const core::Run& run, std::span<const std::uint32_t> ahead) {
  EZ_ASSIGN(const std::string own, script_of(run, nullptr, *run.definition().gate, "gate"));
  const std::string held = run.goal ? requirement_checks(run, ahead) : scenario_checks(run, ahead);
  if (held.empty()) return own;
  return (run.goal ? "# the requirements that hold\n" : "# the scenarios that hold\n") + check_step(own) +
         held;
}

Status add_gate(protocol::WorkItem& item, const core::Run& run, UntrustedFlow& flow) {
  if (!run.definition().gate) return {};
  EZ_ASSIGN(const std::string gate, gate_script(run, {}));
  if (gate.empty()) return {};
  EZ_TRY(keep_from_shell(flow, *run.definition().gate, gate, "gate"));
  const std::string own = item.merge.verify;
  item.merge.verify = own.empty() || own == gate
                          ? gate
                          : "# its own check, then the gate\n" + check_step(own) + check_step(gate);
  return {};
}

void add_agent_work(Value& all, const core::Run& run, const core::Task& task) {
  const orchestration::Task& definition = run.definition_of(task);
  if (!definition.prompt || task.get().commit.empty()) return;
  const auto rules = orchestration::rules_in_force(definition);
  Value work(Value::Map{{"protected", rules && rules->protect}});
  if (definition.verify) {
    if (const auto script = script_of(run, &task, *definition.verify, "verify"); script.ok())
      work.set("check", sha256_hex(*script));
  }
  all.set(task.get().commit, std::move(work));
}

Status make_final_check(protocol::WorkItem& item, const core::Run& run, const core::Task& task,
                        UntrustedFlow& flow) {
  const std::string& commit = run.final_check->commit;
  item.merge.final_check = true;
  item.merge.commit = commit;
  item.merge.branch.clear();
  item.merge.resolver.reset();
  item.merge.verify = item.verify;
  item.model_gateway = {};
  item.start_to_close_ms = run.definition_of(task).timeout.start_to_close_ms;
  const std::string checked = core::checked_commit(task);
  // A verdict on this very tree was in doubt, so it tells nothing of where the check was green.
  const std::string& green = checked.empty() || checked == commit ? item.workspace.base : checked;
  item.merge.green_at = green;
  item.checks.set("checked", checked.empty() ? green : checked);
  item.checks.set("work", task.get().commit);
  Value later;
  for (std::uint32_t i = 0, count = 0; i < run.tasks.size() && count < kMaxLaterWork; ++i) {
    if (run.tasks[i].done_index <= task.done_index || run.tasks[i].get().head.empty()) continue;
    add_agent_work(later, run, run.tasks[i]);
    ++count;
  }
  if (!later.is_null()) item.checks.set("agent_work", std::move(later));
  if (checked != commit || !run.definition().gate) return {};
  // Apart, so that each keeps its tests' names and its cached verdict. Older workers run `merge.verify`.
  EZ_ASSIGN(const std::string gate, gate_script(run, {}));
  const std::string& own = item.verify;
  if (!own.empty() && own != gate) {
    for (const std::string& script : {own, gate})
      item.merge.checks.push_back({{item.run + "/" + item.task}, script, "", true});
  }
  return add_gate(item, run, flow);
}

Status add_broken_checks(protocol::WorkItem& item, const core::Run& run, const core::Task& task) {
  const orchestration::Task& ours = run.definition_of(task);
  const std::string surroundings = core::check_surroundings(ours);
  std::string commands, steps;
  for (const std::vector<std::string>& keys : run.final_check->pending) {
    const core::Task& owner = run.tasks[run.find(keys.front())];
    const orchestration::Task& theirs = run.definition_of(owner);
    if (!theirs.verify || std::ranges::count(ours.supersedes, theirs.id) > 0) continue;
    EZ_ASSIGN(const std::string script, script_of(run, &owner, *theirs.verify, "verify"));
    commands += script + "\n\n";
    // Here it would get other secrets, packages or files; the next final check runs it in its own place.
    if (&owner == &task || core::depends_on_task(script) || core::check_surroundings(theirs) != surroundings)
      continue;
    EZ_ASSIGN(const std::string variables, variables_of(item, run, owner));
    steps += check_step(variables + script);
  }
  if (!steps.empty())
    item.verify = "# its own check, then what its merge broke\n" + check_step(item.verify) + steps;
  if (item.kind == protocol::WorkKind::kMerge) {
    item.merge.verify = item.verify;
    return {};
  }
  item.checks = rules_of_repair(ours);
  item.findings =
      prompts::text("feedback/repair", {{"failure", core::broken_check_text(run)}, {"commands", commands}}) +
      "\n\n" + item.findings;
  return {};
}

}  // namespace ez::engine
