#include "mcp/run_report.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/cost_text.h"
#include "base/display_text.h"
#include "base/job_record.h"
#include "base/money_text.h"
#include "base/name_list.h"
#include "base/shortened.h"
#include "base/untrusted.h"
#include "base/value_members.h"
#include "http/url.h"
#include "mcp/review.h"
#include "verdict/findings.h"

namespace ez::mcp {
namespace {

constexpr std::size_t kMaxDataBytes = 6'000;
constexpr std::size_t kMaxFieldBytes = 2'000;
constexpr std::size_t kMinSummaryBytes = 150;
constexpr std::size_t kMaxPromptCharacters = 80;
constexpr std::size_t kMaxListedTasks = 25;
constexpr std::string_view kHeldStates[] = {"approval", "conflict", "paused", "question"};

bool in_state(const Value& view, std::string_view state) { return view.string_or("state", "") == state; }
bool is_held(const Value& task) { return std::ranges::count(kHeldStates, task.string_or("state", "")) != 0; }

// The workflow of `ez do` begins with a task of its own, which the caller did not ask for.
bool is_do_run(const Value& run) { return job_of_run(run).is_change(); }
bool is_baseline(const Value& run, const Value& task) {
  return is_do_run(run) && task.string_or("id", "") == "baseline";
}

std::string tasks_done(const Value& run) {
  std::int64_t done = member_at(run, "progress").int_or("done", 0);
  std::int64_t total = member_at(run, "progress").int_or("total", 0);
  for (const Value& task : list_at(run, "tasks")) {
    if (!is_baseline(run, task)) continue;
    --total;
    if (in_state(task, "succeeded") || in_state(task, "skipped")) --done;
  }
  return std::to_string(done) + " of " + std::to_string(total) + " tasks done";
}

bool needs_person(const Value& run) {
  if (in_state(run, "paused") || !member_at(run, "held_by").is_null() ||
      run.bool_or("waiting_for_review", false))
    return true;
  const Value& counts = member_at(run, "counts");
  const std::int64_t held = run.int_or("waiting_for_person", 0);
  return held > 0 &&
         counts.int_or("open", 0) <= held + counts.int_or("waiting", 0) + counts.int_or("expanded", 0);
}

bool is_out_of_budget(const Value& view) {
  return member_at(view, "error").string_or("code", "") == "BUDGET_EXCEEDED";
}

bool has_question(const Value& run) { return member_at(run, "counts").int_or("question", 0) > 0; }

// A name from a run, in a command that somebody may paste into a shell.
std::string plain_word(std::string_view name, std::string_view placeholder) {
  const bool plain =
      !name.starts_with('-') &&
      lower(name).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_./") == std::string::npos;
  return std::string(plain ? name : placeholder);
}

std::string field_line(std::string_view label, std::string_view text,
                       std::size_t max_bytes = kMaxFieldBytes) {
  if (strip(text).empty()) return "";
  return "  " + std::string(label) + ": " + printable(shortened(strip(text), max_bytes)) + "\n";
}

std::string error_line(const Value& view) {
  const Value& error = member_at(view, "error");
  return field_line(error.string_or("code", ""), error.string_or("message", ""));
}

std::string question_lines(const Value& question) {
  std::string out = field_line("asks", question.string_or("text", ""));
  for (const Value& choice : list_at(question, "choices"))
    out += field_line("choice", choice.is_string() ? choice.as_string() : "");
  return out + field_line("default", question.string_or("default", ""));
}

// The summaries of the `listed` tasks share their room.
std::string task_lines(const Value& task, Detail detail, std::size_t listed) {
  std::string out = in_state(task, "succeeded") ? "" : error_line(task);
  if (out.empty()) out = field_line("message", task.string_or("message", ""));
  if (is_held(task)) out += field_line("details", task.string_or("conflict", ""));
  if (detail == Detail::kEvidence)
    out += field_line("summary", member_at(task, "output").string_or("summary", ""),
                      std::max(kMinSummaryBytes, kMaxDataBytes / 2 / listed));
  for (const Value& remark : list_at(task, "remarks")) {
    if (task.find("verdict") == nullptr || !verdict::covers_remark(remark.string_or("kind", "")))
      out += field_line("remark", remark.string_or("text", ""));
  }
  return out;
}

// Null if the caller may not read it.
Value definition_of(Backend& backend, const Value& run) {
  const auto workflow = backend.get("/v1/workflows/" + http::percent_encode(run.string_or("workflow", "")) +
                                    "?version=" + std::to_string(run.int_or("version", 0)));
  return workflow.ok() ? member_at(*workflow, "definition") : Value();
}

std::string prompt_line(const Value& definition, const Value& task) {
  for (const Value& declared : list_at(definition, "tasks")) {
    if (declared.string_or("id", "") != task.string_or("id", "")) continue;
    const std::string_view prompt = declared.string_or("prompt", "");
    return field_line("prompt", clipped(prompt.substr(0, prompt.find('\n')), kMaxPromptCharacters));
  }
  return "";
}

std::string verdict_lines(const verdict::Verdict& verdict) {
  std::string out = printable(verdict.headline()) + "\n";
  for (const std::string& line : verdict.lines()) out += "  " + printable(line) + "\n";
  return shortened(out, kMaxDataBytes / 2);
}

std::string goal_lines(const Value& goal) {
  std::string out;
  for (const Value& requirement : list_at(goal, "requirements")) {
    out += "requirement " + printable(requirement.string_or("id", "")) + " (" +
           printable(requirement.string_or("state", "")) +
           "): " + clipped(printable(requirement.string_or("text", "")), 160) + "\n";
  }
  return out;
}

// What needs attention comes first, so that a long list loses only the rest.
Value::List tasks_by_urgency(const Value& run, std::string_view only_task) {
  Value::List tasks = list_at(run, "tasks");
  std::erase_if(tasks, [&](const Value& task) {
    if (!only_task.empty()) return task.string_or("id", "") != only_task;
    return task.bool_or("unused", false) || (is_baseline(run, task) && in_state(task, "succeeded"));
  });
  std::ranges::stable_sort(tasks, {}, [](const Value& task) {
    return in_state(task, "question")                  ? 0
           : is_held(task) || in_state(task, "failed") ? 1
           : in_state(task, "running")                 ? 2
                                                       : 3;
  });
  return tasks;
}

std::string persons_step(const Value& run, const std::string& id) {
  const std::string raise = "raise the budget with `ez budget " + id + " --add USD`";
  if (is_out_of_budget(run)) return raise;
  if (in_state(run, "paused")) return "resume the run with `ez resume " + id + "`";
  for (const Value& task : list_at(run, "tasks")) {
    if (!is_held(task)) continue;
    const std::string both = id + " " + plain_word(task.string_or("id", ""), "TASK");
    if (is_out_of_budget(task)) return raise + " and continue with `ez retry " + id + "`";
    return std::string("decide with `ez ") + (in_state(task, "paused") ? "retry " : "approve ") + both +
           "` or `ez reject " + both + "`";
  }
  return run.bool_or("waiting_for_review", false) ? "review the pull request"
                                                  : "lift the pause with `ez resume`";
}

std::string next_after_end(const Value& run, Detail detail) {
  const std::string branch = plain_word(run.string_or("branch", ""), "BRANCH");
  const bool has_work = !run.string_or("head", "").empty();
  const std::string id(run.string_or("id", ""));
  if (!in_state(run, "succeeded")) {
    return (has_work ? "The branch " + branch + " has only a part of the work. " : "Nothing was merged. ") +
           "Tell the user, who can continue it with `ez retry " + id +
           (is_out_of_budget(run) ? "`. Its budget ran out, so do not start it again yourself."
            : is_do_run(run)      ? "`, or call reply with corrected instructions."
                                  : "`, or call start with corrected instructions.");
  }
  if (!has_work)
    return detail == Detail::kStatus ? "No file was changed. Call result for the summaries."
                                     : "Tell the user that no file was changed.";
  const std::string command = run.string_or("repository", "").starts_with('/')
                                  ? "ez apply " + id
                                  : "ez fetch " + id + " && git merge " + branch;
  return std::string(detail == Detail::kStatus ? "Call result for the diff and the evidence. "
                                               : "Review the diff. ") +
         (is_do_run(run) ? "To have it changed, call reply. " : "") + "To take the work of the branch " +
         branch + ": `" + command + "`";
}

std::string next_step(const Exchange& exchange, const Value& run, Detail detail, bool asks) {
  const std::string id(run.string_or("id", ""));
  if (has_ended(run)) return next_after_end(run, detail);
  if (asks) return "Call reply with the answer. Ask the user if you do not know it.";
  if (!needs_person(run)) return "Call wait with run " + id + ".";
  return "Ask the user to " + persons_step(run, id) + ", or in the console (" +
         (exchange.console_url.empty() ? "`ez open " + id + "`" : exchange.console_url + "/runs/" + id) +
         "). Do not do that yourself. Call wait once they have.";
}

}  // namespace

Result<Report> report_run(const Exchange& exchange, std::string_view id, Detail detail,
                          std::string_view only_task) {
  Backend& backend = *exchange.backend;
  EZ_ASSIGN(const Value run, backend.get(run_path(id)));
  if (is_finished_review(run)) return report_review(run);
  const Value definition = is_do_run(run) ? definition_of(backend, run) : Value();
  const Value::List tasks = tasks_by_urgency(run, only_task);
  const auto verdict = verdict::verdict_in(only_task.empty() || tasks.empty() ? run : tasks.front());
  const bool is_judged = verdict && verdict->outcome != verdict::Outcome::kPending;
  std::string data =
      error_line(run) + (is_judged || (verdict && !verdict->findings.empty()) ? verdict_lines(*verdict) : "");
  bool asks = false;
  for (std::size_t i = 0; i < std::min(tasks.size(), kMaxListedTasks); ++i) {
    const Value& task = tasks[i];
    EZ_ASSIGN(const Value question, open_question(backend, id, task));
    asks = asks || !question.is_null();
    data += "task " + printable(task.string_or("id", "")) + ": " + printable(task.string_or("state", "")) +
            (is_baseline(run, task) ? " (the check before any change)\n" : "\n");
    data += prompt_line(definition, task);
    data += question.is_null() ? task_lines(task, detail, tasks.size()) : question_lines(question);
    if (detail == Detail::kEvidence)
      data += field_line("new tests", name_list(texts_at(member_at(task, "evidence"), "new_tests")));
  }
  if (tasks.size() > kMaxListedTasks)
    data += "and " + std::to_string(tasks.size() - kMaxListedTasks) + " more tasks\n";
  if (run.find("goal") != nullptr && (detail == Detail::kEvidence || has_ended(run))) {
    EZ_ASSIGN(const Value goal, backend.get(run_path(id, "/goal")));
    data += goal_lines(goal);
  }
  for (const Value& request : list_at(run, "pull_requests"))
    data += field_line("pull request", request.string_or("url", ""));
  if (is_do_run(run) && has_ended(run)) {
    const Result<Value> jobs = backend.get("/v1/jobs?run=" + http::percent_encode(id));
    for (const Value& job : jobs.ok() ? list_at(*jobs, "items") : Value::List())
      data += "job: " + job_status_text(job) + ", in run " + printable(job.string_or("run", "")) + "\n";
  }
  return Report{
      run_headline(run) +
          (is_judged && only_task.empty() ? " " + std::string(title_of(verdict->outcome)) + "." : "") + "\n" +
          as_data(data, "run " + std::string(id)),
      next_step(exchange, run, detail, asks)};
}

Result<Value> poll_run(Backend& backend, std::string_view id) {
  Result<Value> run = backend.poll(run_path(id, "?tasks=false"));
  if (run.ok() && is_do_run(*run)) return backend.poll(run_path(id));
  return run;
}

std::string run_headline(const Value& run) {
  const std::string state(run.string_or("state", ""));
  const std::string how = state == "cancelled" ? "was cancelled"
                          : has_ended(run)     ? state
                          : has_question(run)  ? "needs an answer"
                          : needs_person(run)  ? "needs the user"
                                               : "is " + state;
  const Value& goal = member_at(run, "goal");
  const std::int64_t budget = run.int_or("budget_microusd", 0);
  const std::string done = goal.is_null()
                               ? tasks_done(run)
                               : std::to_string(goal.int_or("holding", 0)) + " of " +
                                     std::to_string(goal.int_or("requirements", 0)) + " requirements hold";
  return "Run " + std::string(run.string_or("id", "")) + " " + how + ": " + done + ", cost " +
         cost_in_words(run) + (budget == 0 ? "" : " of " + money_text(budget)) + ".";
}

std::string job_status_text(const Value& job) {
  std::string text = printable(job.string_or("shown_status", job.string_or("status", "")));
  std::ranges::replace(text, '_', ' ');
  return text;
}

bool needs_attention(const Value& run) { return has_ended(run) || has_question(run) || needs_person(run); }

Result<Value> open_question(Backend& backend, std::string_view run, const Value& task) {
  // A task pauses when its question is not answered in time.
  if (!in_state(task, "question") && !in_state(task, "paused")) return Value();
  EZ_ASSIGN(const Value conversation, backend.get(task_path(run, task, "/conversation")));
  return member_at(conversation, "question");
}

bool has_ended(const Value& run_or_task) {
  const std::string_view state = run_or_task.string_or("state", "");
  return state == "succeeded" || state == "failed" || state == "cancelled" || state == "skipped";
}

std::string run_path(std::string_view run, std::string_view rest) {
  return "/v1/runs/" + http::percent_encode(run) + std::string(rest);
}

std::string task_path(std::string_view run, const Value& task, std::string_view rest) {
  return run_path(run, "/tasks/") + http::percent_encode(task.string_or("id", "")) + std::string(rest);
}

std::string as_data(std::string_view text, std::string_view source) {
  return text.empty() ? "" : mark_untrusted(shortened(strip(text), kMaxDataBytes), source) + "\n";
}

}  // namespace ez::mcp
