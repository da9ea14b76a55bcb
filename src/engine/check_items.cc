#include "engine/check_items.h"

#include <algorithm>

#include "core/final_check.h"
#include "core/variables.h"
#include "orchestration/file/check_rules.h"

namespace ez::engine {
namespace {

Result<std::string> script_of(const core::Run& run, const core::Task* task, const Template& text,
                              std::string_view key) {
  auto script = core::render(run, task, text, Template::Quoting::kShell);
  if (!script.ok()) return script.error().in(key);
  return script;
}

// One script that runs both; `title` is its first line, which logs show. A subshell that fails does not end
// every shell by itself.
std::string both_checks(const std::string& first, const std::string& second, const std::string& title) {
  const auto step = [](const std::string& script) { return "(\n" + script + "\n)\ntest $? = 0\n"; };
  return "# " + title + "\n" + (first.empty() ? "" : step(first)) + step(second);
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

}  // namespace

Status add_gate(protocol::WorkItem& item, const core::Run& run, UntrustedFlow& flow) {
  if (!run.definition().gate) return {};
  EZ_ASSIGN(const std::string gate, script_of(run, nullptr, *run.definition().gate, "gate"));
  EZ_TRY(keep_from_shell(flow, *run.definition().gate, gate, "gate"));
  const std::string own = item.merge.verify;
  item.merge.verify =
      own.empty() || own == gate ? gate : both_checks(own, gate, "its own check, then the gate");
  return {};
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
  if (core::is_check_binding(run, task))
    item.merge.green_at = task.seeded ? item.workspace.base : task.get().head;
  return task.get().head == commit ? add_gate(item, run, flow) : Status();
}

Status add_broken_check(protocol::WorkItem& item, const core::Run& run, const core::Task& task) {
  const std::string& key = run.final_check->pending.back().front();
  const core::Task& owner = run.tasks[run.find(key)];
  const orchestration::Task& ours = run.definition_of(task);
  const orchestration::Task& theirs = run.definition_of(owner);
  if (std::ranges::count(ours.supersedes, theirs.id) > 0) return {};
  std::string script;
  if (theirs.verify) {
    EZ_ASSIGN(script, script_of(run, &owner, *theirs.verify, "verify"));
  }
  if (item.kind == protocol::WorkKind::kExecute) {
    item.checks = rules_of_repair(ours);
    item.findings = "The work of this task is merged, and is in the workspace. With it, " +
                    core::broken_check_text(run) + (script.empty() ? "" : ":\n\n" + script) +
                    "\n\nChange the code so that this check passes too, and keep what this task was asked "
                    "for. If that check is outdated on purpose, say so: a person decides.\n\n" +
                    item.findings;
  }
  // Elsewhere it would get other secrets, packages or files; the next final check runs it there.
  if (script.empty() || &owner == &task || core::depends_on_task(script) ||
      core::check_surroundings(ours) != core::check_surroundings(theirs))
    return {};
  EZ_ASSIGN(const std::string variables, variables_of(item, run, owner));
  item.verify = both_checks(item.verify, variables + script, "its own check, then that of " + key);
  if (item.kind == protocol::WorkKind::kMerge) item.merge.verify = item.verify;
  return {};
}

}  // namespace ez::engine
