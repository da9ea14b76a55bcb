#include "core/final_check.h"

#include <algorithm>
#include <map>

#include "base/field_rules.h"
#include "base/json.h"
#include "base/sha256.h"
#include "core/command.pb.h"
#include "core/compensation.h"
#include "core/follow_up_seed.h"
#include "core/merge_line.h"
#include "core/ready.h"
#include "core/reopen.h"
#include "core/test_terms.h"
#include "core/variables.h"
#include "orchestration/file/parse.h"
#include "orchestration/publishing.h"

namespace ez::core {
namespace {

constexpr std::uint32_t kMaxCheckErrors = 3;  // in a row, of a check that could not be run
// A lease has time for the check, its repetition, and a bisection of all merges that a run may have.
constexpr std::int64_t kChecksPerLease = 20;
constexpr std::size_t kMaxFinalChecks = 128;  // at the same time
constexpr std::size_t kMaxCheckError = 500;
constexpr std::size_t kMaxRepairedChecks = 20;  // of one repair
constexpr std::size_t kShortCommit = 12;
constexpr std::string_view kFinalRemark = "final_check";
constexpr const char* kCheckFailed = "VERIFY_FAILED";

bool is_author(const orchestration::Workflow& workflow, const orchestration::Task& task) {
  return task.workspace == orchestration::WorkspaceMode::kWrite && !task.compensates &&
         !orchestration::is_publishing_task(workflow, task.id);
}

FinalCheck& edit_final_check(Run& run) {
  const auto copy = std::make_shared<FinalCheck>(*run.final_check);
  run.final_check = copy;
  return *copy;
}

// `remark` replaces an earlier one of the final check; empty: there is none.
void give_verdict(Run& run, std::uint32_t index, const Value& verdict, const std::string& remark = "") {
  TaskDetail& detail = run.tasks.write(index).edit();
  detail.final_evidence = verdict.is_null() ? "" : to_json(verdict);
  std::erase_if(detail.remarks, [](const Remark& one) { return one.kind == kFinalRemark; });
  if (remark.empty()) return;
  detail.remarks.resize(std::min(detail.remarks.size(), kMaxRemarks - 1));
  detail.remarks.push_back({std::string(kFinalRemark), remark, {}});
}

// A resumed run that has merged nothing itself ends with the tree that it took over.
std::string final_commit(const Run& run) {
  if (!run.head.empty() || !run.resumed_from.valid()) return run.head;
  const auto follows_up = [&](std::uint32_t index) {
    return follow_up_seed(run, run.tasks[index]) != nullptr;
  };
  const auto& authors = run.workflow->authors;
  if (!authors.empty() && std::ranges::all_of(authors, follows_up)) return "";  // it took over no merge
  return run.start_commit.empty() ? run.base : run.start_commit;
}

bool is_final_check_due(const Context& context, const Run& run) {
  if (context.semantics < 6 || run.repository.empty() || run.final_check || run.goal || run.rollback ||
      !run.admitted || is_terminal(run.state) || final_commit(run).empty())
    return false;
  const auto& authors = run.workflow->authors;
  const auto is_over = [&](std::uint32_t index) { return is_terminal(run.tasks[index].state); };
  if (!std::all_of(authors.rbegin(), authors.rend(), is_over)) return false;
  // From there on the pull request has the checks.
  if (run.definition().publish.is_null()) return true;
  const auto opens = run.definition().find_task(orchestration::kOpenTask);
  return !opens || run.tasks[*opens].state == TaskState::kWaiting;
}

// By id, the tasks whose checks are outdated, and who made them so.
std::map<std::string, std::string> superseded_checks(const Run& run) {
  std::map<std::string, std::string> out;
  for (const std::uint32_t index : run.workflow->authors) {
    if (run.tasks[index].state != TaskState::kSucceeded) continue;
    const orchestration::Task& definition = run.definition().tasks[index];
    for (const std::string& id : definition.supersedes) out.emplace(id, definition.id);
  }
  return out;
}

bool has_check_on(const Run& run, const Task& task, const std::string& commit) {
  const orchestration::Task& definition = run.definition_of(task);
  if (task.state != TaskState::kSucceeded || !is_author(run.definition(), definition)) return false;
  if (definition.for_each && task.instance == kNoInstance) return false;
  // In a resumed run its work may have been merged by the earlier one.
  if (task.get().head.empty() && !run.resumed_from.valid()) return false;
  return definition.verify || (run.definition().gate && checked_commit(task) == commit);
}

// It landed with that tree, and the worker was certain of the environment.
bool passed_at_merge(const Task& task, const std::string& commit, bool needs_clean) {
  if (checked_commit(task) != commit) return false;
  const Value evidence = parsed_or_null(task.get().merge_evidence);
  return !evidence.bool_or("provisional", false) && (!needs_clean || evidence.bool_or("clean", true));
}

// Older workers report no `clean`.
Value verdict_with_facts(const Context& context, const std::string& commit, bool passed,
                         const Value& evidence) {
  Value verdict(Value::Map{{"commit", commit}, {"passed", passed}});
  if (context.semantics < kStrictChecksSemantics || evidence.find("clean") == nullptr) return verdict;
  for (const char* key : {"clean", "tests", "old_failures", "lost_tests", "tests_compared"}) {
    if (const Value* fact = evidence.find(key)) verdict.set(key, *fact);
  }
  return verdict;
}

// The tasks of each distinct check that is in force and has no verdict for that commit.
std::vector<std::vector<std::uint32_t>> distinct_checks(const Context& context, Run& run,
                                                        const std::string& commit) {
  const auto superseded = superseded_checks(run);
  std::map<std::uint32_t, std::string> surroundings;
  std::map<std::string, std::size_t> places;
  std::vector<std::vector<std::uint32_t>> checks;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (!has_check_on(run, run.tasks[i], commit)) continue;
    const orchestration::Task& definition = run.definition_of(run.tasks[i]);
    const Value earlier = final_verdict(run.tasks[i]);
    const bool decided =
        earlier.bool_or("passed", false) || !is_check_binding(run, run.tasks[i], context.semantics);
    if (earlier.find("waived_by") != nullptr || (decided && earlier.string_or("commit", "") == commit))
      continue;
    if (const auto by = superseded.find(definition.id); by != superseded.end()) {
      give_verdict(run, i, Value::Map{{"superseded_by", by->second}},
                   "its check is not run on the final tree: " + by->second + " supersedes it");
      continue;
    }
    const auto [place, first] = surroundings.try_emplace(run.tasks[i].definition);
    if (first) place->second = check_surroundings(definition);
    const auto [slot, added] = places.try_emplace(
        check_identity(run, run.tasks[i], definition.verify, place->second), checks.size());
    if (added) checks.emplace_back();
    checks[slot->second].push_back(i);
  }
  return checks;
}

// The first is the task that runs the check. It was green at the merge of the newest one, which leaves the
// fewest merges to search.
std::vector<std::string> keys_of_check(const Context& context, const Run& run,
                                       std::vector<std::uint32_t> tasks) {
  const auto rank = [&](std::uint32_t index) {
    return std::pair(is_check_binding(run, run.tasks[index], context.semantics), run.tasks[index].done_index);
  };
  std::iter_swap(tasks.begin(), std::ranges::max_element(tasks, {}, rank));
  std::vector<std::string> keys;
  for (const std::uint32_t index : tasks) keys.push_back(run.key_of(run.tasks[index]));
  return keys;
}

// During a repair: "the check of a", or "the checks of a, b".
std::string broken_checks_name(const Run& run) {
  const auto& broken = run.final_check->pending;
  std::string names;
  for (const std::vector<std::string>& keys : broken) names += (names.empty() ? "" : ", ") + keys.front();
  return (broken.size() == 1 ? "the check of " : "the checks of ") + names;
}

void offer_check(Context& context, Run& run, std::uint32_t index) {
  run.tasks.write(index).rechecks = true;
  if (run.state == RunState::kPaused) return;
  push_ready(context.state, run, index);
  context.effects.ready_grew = true;
}

// The tasks that run the checks which may be under way, the next first.
std::vector<std::uint32_t> checking_tasks(const Run& run, std::size_t most) {
  const auto& pending = run.final_check->pending;
  std::vector<std::uint32_t> tasks;
  for (auto keys = pending.rbegin(); keys != pending.rend() && tasks.size() < most; ++keys)
    tasks.push_back(run.find(keys->front()));
  return tasks;
}

void offer_checks(Context& context, Run& run) {
  const bool together = context.semantics >= kMergeQueueSemantics;
  for (const std::uint32_t index : checking_tasks(run, together ? kMaxFinalChecks : 1)) {
    if (run.tasks[index].rechecks) continue;
    if (together) run.tasks.write(index).losses = 0;
    offer_check(context, run, index);
  }
}

void begin_final_check(Context& context, Run& run) {
  FinalCheck check;
  check.commit = final_commit(run);
  for (std::vector<std::uint32_t>& tasks : distinct_checks(context, run, check.commit)) {
    // A check that could only warn is not worth a second build; its verdict says that it was not clean.
    const bool binds =
        context.semantics >= kStrictChecksSemantics && std::ranges::any_of(tasks, [&](std::uint32_t index) {
          return is_check_binding(run, run.tasks[index], context.semantics);
        });
    const auto passed = std::ranges::find_if(
        tasks, [&](std::uint32_t index) { return passed_at_merge(run.tasks[index], check.commit, binds); });
    if (passed != tasks.end()) {
      const Value verdict = verdict_with_facts(context, check.commit, true,
                                               parsed_or_null(run.tasks[*passed].get().merge_evidence));
      for (const std::uint32_t index : tasks) give_verdict(run, index, verdict);
      continue;
    }
    check.pending.push_back(keys_of_check(context, run, std::move(tasks)));
  }
  std::ranges::reverse(check.pending);
  run.final_check = std::make_shared<const FinalCheck>(std::move(check));
  offer_checks(context, run);
}

void end_repair(Context& context, Run& run) {
  Task& task = run.tasks.write(run.find(run.final_check->repairing));
  if (task.state != TaskState::kSucceeded) {
    return fail_run(
        context, run,
        {kCheckFailed, broken_check_text(run) + ", and " + run.key_of(task) + " did not repair it"});
  }
  if (task.get().commit != run.final_check->merged_commit && task.get().remarks.size() < kMaxRemarks) {
    task.edit().remarks.push_back(
        {"repaired", "it was done again because of " + broken_checks_name(run), {}});
  }
  run.final_check = nullptr;
  release_held_tasks(context, run);
}

// The task that the worker found by bisection. Without one, the owner of the check answers for it.
std::uint32_t culprit_of(const Run& run, std::uint32_t owner, const Value& broken_by) {
  const std::uint32_t found = run.find(broken_by.string_or("task", ""));
  if (found == UINT32_MAX || run.tasks[found].get().head.empty()) return owner;
  return is_author(run.definition(), run.definition_of(run.tasks[found])) ? found : owner;
}

// Tasks that only read are not held back while a task that writes is still to come.
void remark_on_early_readers(Run& run, std::uint64_t since_index) {
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const Task& task = run.tasks[i];
    if (run.definition_of(task).workspace != orchestration::WorkspaceMode::kRead || task.attempt == 0 ||
        (is_terminal(task.state) && task.done_index <= since_index))
      continue;
    give_verdict(run, i, Value(),
                 "warning: it may have used the tree before the repair of " + broken_checks_name(run));
  }
}

// Of the red checks, all that the same task broke as the first one become its repair.
void begin_repair(Context& context, Run& run, const std::vector<std::vector<std::uint32_t>>& red) {
  FinalCheck check{run.final_check->commit, {}, 0, "", ""};
  std::string findings, error;
  for (const std::vector<std::uint32_t>& tasks : red) {
    std::vector<std::string> keys = keys_of_check(context, run, tasks);
    const Task& owner = run.tasks[run.find(keys.front())];
    const Value verdict = final_verdict(owner);
    const std::string culprit(verdict.string_or("broken_by", keys.front()));
    if (check.repairing.empty()) check.repairing = culprit;
    if (culprit != check.repairing || check.pending.size() == kMaxRepairedChecks) continue;
    findings += "The check of " + keys.front() + ": " + owner.get().findings + "\n";
    if (error.empty()) error = verdict.string_or("error", "");
    check.pending.push_back(std::move(keys));
  }
  const std::uint32_t index = run.find(check.repairing);
  check.merged_commit = run.tasks[index].get().commit;
  const bool own = check.pending.front().front() == check.repairing;
  run.final_check = std::make_shared<const FinalCheck>(std::move(check));
  const std::string reason =
      broken_check_text(run) + (!error.empty() ? ": it could not be run (" + error + ")"
                                : own          ? ""
                                               : " since the merge of this task");
  if (run.tasks[index].state != TaskState::kSucceeded)
    return fail_run(context, run, {kCheckFailed, "task " + run.final_check->repairing + ": " + reason});
  remark_on_early_readers(run, run.tasks[index].done_index);
  wait_for_task_again(context, run, index);
  Task& task = run.tasks.write(index);
  task.seeded = false;
  task.finished_ms = 0;
  if (task.scheduled_ms == 0) task.scheduled_ms = context.now_ms;
  TaskDetail& detail = task.edit();
  if (detail.head_index == 0) detail.head_index = task.done_index;
  task.done_index = 0;
  detail.findings = utf8_prefix(findings, kMaxFindingsBytes);
  // A script would only do the same again, and no work fixes a check that cannot be run.
  const bool for_person = !run.definition_of(task).prompt || !error.empty();
  attempt_failed(context, run, index, {kCheckFailed, reason}, 0, for_person, false);
}

void take_verdict(Context& context, Run& run, std::uint32_t index, const pb::ReportResult& result) {
  const bool passed = result.outcome() == pb::ReportResult::SUCCEEDED;
  const std::string commit = run.final_check->commit;
  const Value evidence = parsed_or_null(result.evidence());
  Value verdict = verdict_with_facts(context, commit, passed, evidence);
  if (const Value* steps = evidence.find("steps")) verdict.set("steps", *steps);
  const bool ran = passed || result.error_code() == kCheckFailed;
  if (!ran)
    verdict.set("error", result.error_code() + ": " +
                             std::string(utf8_prefix(result.error_message(), kMaxCheckError)));
  const Value* broken_by = passed ? nullptr : evidence.find("broken_by");
  const std::uint32_t culprit = broken_by == nullptr ? index : culprit_of(run, index, *broken_by);
  if (culprit != index) verdict.set("broken_by", run.key_of(run.tasks[culprit]));
  const std::string warning = std::string("warning: its check ") + (ran ? "fails" : "could not be run") +
                              " on the final tree " + commit.substr(0, kShortCommit) + "; `ez test " +
                              to_text(run.id) + "` repeats it";
  FinalCheck& check = edit_final_check(run);
  const auto keys = std::find_if(check.pending.rbegin(), check.pending.rend(), [&](const auto& one) {
    return one.front() == run.key_of(run.tasks[index]);
  });
  for (const std::string& key : *keys) {
    const std::uint32_t member = run.find(key);
    give_verdict(run, member, verdict,
                 passed || is_check_binding(run, run.tasks[member], context.semantics) ? "" : warning);
  }
  run.tasks.write(index).edit().findings =
      passed ? std::string_view() : utf8_prefix(result.findings(), kMaxFindingsBytes);
  check.pending.erase(std::next(keys).base());
  check.tries = 0;
  if (is_checking(run)) return offer_checks(context, run);
  const auto red = distinct_checks(context, run, commit);
  if (red.empty()) return release_held_tasks(context, run);
  begin_repair(context, run, red);
}

}  // namespace

std::vector<std::uint32_t> find_authors(const orchestration::Workflow& workflow) {
  std::vector<std::uint32_t> authors;
  for (std::uint32_t i = 0; i < workflow.tasks.size(); ++i) {
    if (is_author(workflow, workflow.tasks[i])) authors.push_back(i);
  }
  return authors;
}

bool is_repairing(const Run& run, const Task& task) {
  return run.final_check && !run.final_check->repairing.empty() &&
         run.final_check->repairing == run.key_of(task);
}

bool waits_for_final_check(const Run& run, std::uint32_t index) {
  if (!is_checking(run)) return false;
  const Task& task = run.tasks[index];
  return task.instance == kNoInstance && !is_author(run.definition(), run.definition_of(task));
}

bool is_check_binding(const Run& run, const Task& task, std::uint32_t semantics) {
  return semantics >= kSafeDefaultsSemantics || run.definition().gate || run.definition_of(task).prompt;
}

std::string check_surroundings(const orchestration::Task& definition) {
  orchestration::Task plain;
  plain.secrets = definition.secrets;
  plain.sandbox = definition.sandbox;
  plain.environment = definition.environment;
  return orchestration::to_canonical(plain);
}

std::string check_identity(const Run& run, const Task& task, const std::optional<Template>& check,
                           const std::string& surroundings) {
  const orchestration::Task& definition = run.definition_of(task);
  const auto text_of = [&](const Template& text, Template::Quoting quoting) {
    auto rendered = render(run, &task, text, quoting);
    return rendered.ok() ? std::move(rendered).value() : run.key_of(task);
  };
  const std::string script = check ? text_of(*check, Template::Quoting::kShell) : "";
  Value::List parts{Value(surroundings), Value(script),
                    Value(depends_on_task(script) ? to_text(run.id) + "/" + run.key_of(task) : "")};
  for (const auto& [name, text] : definition.env)
    parts.emplace_back(name + "=" + text_of(text, Template::Quoting::kPlain));
  // What one task may leave failing, another may have been meant to fix.
  if (const Value terms = test_terms(task); const Value* excused = terms.find("old_failures"))
    parts.push_back(*excused);
  return sha256_hex(to_json(Value(std::move(parts))));
}

bool depends_on_task(std::string_view script) {
  return script.find("EZ_") != script.npos || script.find("/ez/") != script.npos;
}

void advance_final_check(Context& context, Run& run) {
  if (run.final_check && !run.final_check->repairing.empty() &&
      is_terminal(run.tasks[run.find(run.final_check->repairing)].state))
    end_repair(context, run);
  if (is_final_check_due(context, run)) begin_final_check(context, run);
}

Lease lease_final_check(Context& context, Run& run, std::uint32_t index, AgentId agent) {
  State& state = context.state;
  erase_ready(state, run, index);
  Task& task = run.tasks.write(index);
  task.fence = Fence{state.next_fence++};
  ++state.namespaces[run.workflow->name_space].running;
  const orchestration::Timeouts& timeout = run.definition_of(task).timeout;
  if (timeout.start_to_close_ms != 0)
    state.set_timer(run.id, index, task.due_ms, context.now_ms + kChecksPerLease * timeout.start_to_close_ms);
  // A task that was taken over from an earlier run has had no attempt.
  const Lease lease{task.fence, run.id, index,          std::max(task.attempt, 1U), agent,
                    true,       false,  context.now_ms, timeout.heartbeat_ms,       run.key_of(task),
                    0};
  state.add_lease(lease);
  return lease;
}

void end_final_check(Context& context, Run& run, std::uint32_t index, const pb::ReportResult& result,
                     bool lost) {
  Task& task = run.tasks.write(index);
  task.rechecks = false;
  context.state.set_timer(run.id, index, task.due_ms, 0);
  const bool has_verdict =
      result.outcome() == pb::ReportResult::SUCCEEDED || result.error_code() == kCheckFailed;
  if (!has_verdict) {
    std::uint32_t& tries =
        context.semantics >= kMergeQueueSemantics ? task.losses : edit_final_check(run).tries;
    if (++tries < (lost ? kMaxLosses : kMaxCheckErrors)) return offer_check(context, run, index);
  }
  take_verdict(context, run, index, result);
}

void time_out_final_check(Context& context, Run& run, std::uint32_t index) {
  end_lease(context, run, index, true);
  pb::ReportResult result;
  result.set_outcome(pb::ReportResult::FAILED);
  result.set_error_code("TASK_TIMEOUT");
  result.set_error_message("its worker gave no result in time");
  end_final_check(context, run, index, result, false);
}

void waive_broken_check(Context& context, Run& run, std::uint32_t index, const std::string& principal) {
  for (const std::vector<std::string>& keys : run.final_check->pending) {
    for (const std::string& key : keys) {
      Value verdict = final_verdict(run.tasks[run.find(key)]);
      verdict.set("waived_by", principal);
      give_verdict(
          run, run.find(key), verdict,
          "warning: its check is red on the final tree; " + principal + " agreed that it is outdated");
    }
  }
  TaskDetail& detail = run.tasks.write(index).edit();
  detail.error = {};
  detail.findings.clear();
  detail.commit = run.final_check->merged_commit;
  complete(context, run, index, TaskEvent::kSucceed);
}

void stop_final_check(Context& context, Run& run) {
  if (!run.final_check) return;
  for (const std::uint32_t index : checking_tasks(run, kMaxFinalChecks)) {
    if (!run.tasks[index].rechecks) continue;
    if (run.tasks[index].waits_for_merger()) erase_ready(context.state, run, index);
    end_lease(context, run, index, true);
    Task& task = run.tasks.write(index);
    task.rechecks = false;
    context.state.set_timer(run.id, index, task.due_ms, 0);
  }
  run.final_check = nullptr;
}

void release_held_tasks(Context& context, const Run& run) {
  for (std::uint32_t i = 0; i < run.definition().tasks.size(); ++i) {
    if (run.tasks[i].state == TaskState::kWaiting && run.tasks[i].missing == 0) context.activate.push_back(i);
  }
}

std::string broken_check_text(const Run& run) {
  return broken_checks_name(run) + (run.final_check->pending.size() == 1 ? " fails" : " fail") +
         " on the final tree";
}

Value final_verdict(const Task& task) { return parsed_or_null(task.get().final_evidence); }

Value final_check_view(const Run& run) {
  if (!run.final_check) return Value();
  const FinalCheck& check = *run.final_check;
  const std::string_view state = check.pending.empty()     ? "done"
                                 : check.repairing.empty() ? "running"
                                                           : "repairing";
  return Value::Map{{"state", state},
                    {"commit", check.commit},
                    {"checks_left", static_cast<std::int64_t>(check.pending.size())},
                    {"task", check.pending.empty() ? Value() : Value(check.pending.back().front())},
                    {"repairing", check.repairing.empty() ? Value() : Value(check.repairing)}};
}

}  // namespace ez::core
