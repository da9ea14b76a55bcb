#include "cli/job_ending.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/ascii.h"
#include "base/name_list.h"
#include "base/value_members.h"
#include "cli/frame.h"
#include "cli/person_request.h"
#include "cli/review_rows.h"
#include "cli/review_screen.h"
#include "cli/run_picture.h"
#include "cli/session.h"
#include "cli/terminal.h"
#include "cli/text.h"
#include "cli/verdict_text.h"
#include "jobs/applied.h"
#include "orchestration/baseline.h"
#include "orchestration/job_stops.h"
#include "orchestration/publishing.h"
#include "verdict/labels.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxEndingLines = 60;  // of one summary, or of one list of lines to review

Result<std::string> diff_size_text(Api& api, const std::string& run) {
  EZ_ASSIGN(const Value changes, api.get(run_target(run, "/changes")));
  const std::int64_t files =
      static_cast<std::int64_t>(list_at(changes, "files").size()) + changes.int_or("more_files", 0);
  return std::to_string(files) + (files == 1 ? " file" : " files") + " changed, +" +
         std::to_string(changes.int_or("added", 0)) + " -" + std::to_string(changes.int_or("removed", 0));
}

// The parts of the ending that come from the tasks.
struct TaskEndings {
  std::string said;      // by the agents
  std::string stopped;   // why tasks did not succeed
  std::string commands;  // with which a person goes on
};

void add_summary(const Value& task, bool is_named, TaskEndings& endings) {
  const Value& error = member_at(task, "error");
  const std::string_view summary = error.string_or("code", "") == "AGENT_BLOCKED"
                                       ? error.string_or("message", "")
                                       : member_at(task, "output").string_or("summary", "");
  if (strip(summary).empty()) return;
  // Without a change, the words are the result.
  const std::size_t most = task.int_or("changed_files", 0) == 0 ? SIZE_MAX : kMaxEndingLines;
  endings.said += "\n" + (is_named ? printable(task.string_or("id", "")) + ":\n" : "") +
                  indented_lines(summary, "  ", most);
  if (const std::string_view reply = member_at(task, "output").string_or("reply", ""); !reply.empty())
    endings.said += "\nTo your message:\n" + indented_lines(reply, "  ", SIZE_MAX);
}

void add_stop(Api& api, const std::string& run, const Value& task, const FrameLimits& limits,
              TaskEndings& endings) {
  const std::string id(task.string_or("id", ""));
  const std::string_view state = task.string_or("state", "");
  const std::string_view code = member_at(task, "error").string_or("code", "");
  if (state != "failed" && !waits_for_person(state)) return;
  const std::string both = " " + run + " " + id;
  const std::string mark = state_mark(state, limits) + " ";
  const std::string error = mark + id + ": " + printable(error_text(task)) + "\n";
  if (id == orchestration::kBaselineTask) {
    endings.stopped += mark +
                       "The check could not run on the untouched tree: " + printable(error_text(task)) +
                       "\n  No agent was started, and nothing was spent.\n";
    endings.commands += "  ez logs" + both + "\n";
  } else if (state == "approval") {
    endings.stopped +=
        mark + std::string(strip(indented_lines(task.string_or("message", ""), "  ", kMaxEndingLines))) +
        "\n";
    endings.commands += "  ez approve" + both + "   accepts it\n";
  } else if (state == "conflict") {
    // The verdict says why work is flagged.
    const bool is_flagged = code == "REVIEW_NEEDED";
    endings.stopped +=
        (is_flagged ? "" : error) + indented_lines(task.string_or("conflict", ""), "    ", kMaxEndingLines);
    endings.commands += "  ez review " + run + "   shows the findings and the changes\n" +
                        (is_flagged ? "  ez approve" + both + "   accepts it\n" : "") + "  ez retry" + both +
                        " -m TEXT   sends it back\n";
  } else if (state == "question" || (state == "paused" && code == "AGENT_ASKED")) {
    const auto request = load_request(api, run, id, false);
    endings.stopped += request.ok() ? mark + request->text : error;
    endings.commands += "  ez answer" + both + " TEXT\n";
  } else if (code == "AGENT_BLOCKED") {
    if (state == "paused")
      endings.commands += "  ez retry" + both + " -m TEXT   tries again with what you add\n";
  } else if (orchestration::is_interruption(code) && task.string_or("agent_type", "exec") != "exec") {
    endings.stopped += error;
    endings.commands += "  ez logs" + both + "\n";
  } else if (code != "REJECTED") {
    endings.stopped += error;
    endings.commands += "  ez logs" + both + "   ez retry " + run + "\n";
  }
}

// Only where there were several, since the start has named one.
std::string models_text(Api& api, const std::string& run) {
  const Result<Value> costs = api.get(run_target(run, "/costs"));
  if (!costs.ok()) return "";
  std::map<std::string, std::int64_t> calls;
  for (const Value& line : list_at(*costs, "items")) {
    const std::int64_t answered = line.int_or("calls", 0) - line.int_or("failed_calls", 0);
    if (answered > 0 && !line.string_or("model", "").empty())
      calls[printable(line.string_or("model", ""))] += answered;
  }
  std::vector<std::string> names;
  for (const auto& [model, count] : calls)
    names.push_back(model + " (" + std::to_string(count) + (count == 1 ? " call)" : " calls)"));
  return names.size() > 1 ? "  models: " + name_list(names) + "\n" : "";
}

// The verdict says so when no task has changed anything.
void drop_repeated_remarks(RunPicture& run) {
  if (!run.head.empty()) return;
  for (TaskPicture& task : run.tasks)
    std::erase_if(task.remarks, [](const RemarkPicture& remark) { return remark.kind == "nothing_changed"; });
}

// For a person at a terminal. A log gets the evidence in its place.
std::string finished_text(const ReviewContent& review, const RunPicture& run, const FrameLimits& limits,
                          bool says_merge) {
  std::string words;
  for (const std::string& line : review.brief) words += printable(line) + "\n";
  for (const verdict::Finding& one : review.findings)
    words += printable(one.label + ": " + verdict::text_after_label(one)) + "\n";
  words += remarks_text(run) +
           rows_text(story_rows(review, review.files.empty() ? SIZE_MAX : kMaxEndingLines), {.color = false});
  std::string out = "\n" + outcome_mark(review.verdict.outcome, limits) + " " +
                    colored(review_title(review), "1", limits) + "  " + review.job.cost_text() +
                    run.cost_note + "\n" + word_wrapped(words, terminal_size().columns) + "\n";
  if (!review.files.empty()) out += rows_text(diff_rows(review, kMaxEndingLines / 2), limits) + "\n";
  const std::string name = printable(review.job.kind == "review" ? run.id : review.job.id);
  if (!says_merge) return out;
  if (review.job.offers("apply"))
    out += "ez apply " + name +
           (review.verdict.outcome == verdict::Outcome::kNotChecked ? " --unchecked" : "") + "   ez review " +
           name + "   ";
  return out + "ez do --run " + name + " 'REPLY'" +
         (review.job.offers("discard") ? "   ez discard " + name : "") + "\n";
}

}  // namespace

Result<std::string> do_ending_text(Api& api, const Value& view, const std::string& verify, bool says_merge) {
  FrameLimits limits;
  limits.color = wants_color();
  limits.unicode = writes_utf8();
  RunPicture run;
  run.take_run(view);
  drop_repeated_remarks(run);
  if (is_live_terminal() && is_over(run.state) && !run.items.is_map()) {
    EZ_ASSIGN(ReviewContent review, load_review(api, run.id));
    // The person has just had this dialogue, except for the author's last words.
    const bool has_reply = !review.messages.empty() && review.messages.back().starts_with("Author");
    review.messages.erase(review.messages.begin(), review.messages.end() - (has_reply ? 1 : 0));
    if (!review.job.kind.empty() && (run.state == "succeeded" || !review.job.question.empty()))
      return finished_text(review, run, limits, says_merge);
  }
  const auto agents = std::ranges::count_if(
      run.tasks, [](const TaskPicture& task) { return has_agent(task) && task.attempt > 0; });
  TaskEndings endings;
  bool red_before = false;
  for (const Value& task : list_at(view, "tasks")) {
    if (task.string_or("id", "") == orchestration::kBaselineTask)
      red_before = !member_at(task, "output").bool_or("passed", true);
    // The verdict sums up the batches.
    if (run.items.is_map() && task.string_or("id", "").starts_with("batch-")) continue;
    add_summary(task, agents > 1 && !run.items.is_map(), endings);
    add_stop(api, run.id, task, limits, endings);
    if (agents > 1 && !run.items.is_map() && !run.head.empty() && task.string_or("state", "") == "paused")
      endings.commands += "  ez reject " + run.id + " " + std::string(task.string_or("id", "")) +
                          "   gives it up, so that the others can be applied\n";
  }
  std::string out = endings.said + "\n" + endings.stopped;
  const std::string check = verify.empty() ? "The check" : "`" + clipped(printable(verify), 80) + "`";
  std::string facts = "cost " + money_text(run.cost_microusd) + run.cost_note;
  if (!run.head.empty()) {
    EZ_ASSIGN(const std::string size, diff_size_text(api, run.id));
    facts = size + "; " + facts;
  }
  if (run.state != "succeeded" || !run.verdict) {
    // The question has them, by kind.
    if (run.verdict && run.items.is_map() && !is_over(run.state))
      std::erase_if(run.verdict->findings,
                    [](const auto& one) { return one.severity == verdict::Severity::kReview; });
    if (run.verdict && run.verdict->outcome != verdict::Outcome::kPending)
      out += verdict_text(*run.verdict, limits);
    const TaskPicture* opening = run.find(orchestration::kOpenTask);
    const bool only_unpublished = opening != nullptr && opening->state == "paused";
    if (red_before && !only_unpublished)
      out += "  " + check + " failed before the change, too; --verify names other tests.\n";
    const bool has_failed_task =
        std::ranges::count(run.tasks, std::string("failed"), &TaskPicture::state) != 0;
    if (endings.stopped.empty() && !has_failed_task && run.state != "cancelled" && !run.error.empty())
      out += "  " + printable(run.error) + "\n";
    const std::string waits =
        std::ranges::any_of(run.tasks, needs_review) ? " needs review" : " waits for you";
    out += "  Run " + run.id + (is_over(run.state) ? " " + run.state : waits) + "; " + facts + ".\n";
  } else {
    out += verdict_text(*run.verdict, limits, facts);
  }
  std::string pull_requests;
  if (TaskPicture* opened = run.find(orchestration::kOpenTask); opened && opened->state == "succeeded") {
    for (const RemarkPicture& remark : std::exchange(opened->remarks, {}))
      pull_requests += "\n  " + printable(remark.text) + "\n";
  }
  out += models_text(api, run.id) + remarks_text(run) + pull_requests;
  if (is_live_terminal()) out = word_wrapped(out, terminal_size().columns);
  run.is_applied = says_merge && jobs::is_applied(run.repository, run.head);
  const std::string going_on = agents > 0 ? going_on_text(run) : "";
  if (const JobRow job = job_row_of(api, run.id);
      job.kind == "change" && run.state == "succeeded" && !run.items.is_map())
    run.id = printable(job.id);
  endings.commands += (says_merge ? taking_over_text(run) : "") + going_on;
  if (agents > 0 && is_over(run.state)) {
    endings.commands += "  ez do --continue --run " + run.id + " " + "\"TEXT\"   goes on with the agent\n";
  }
  return endings.commands.empty() ? out : out + "\n" + endings.commands;
}

}  // namespace ez::cli
