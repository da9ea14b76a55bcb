#include "cli/do_ending.h"

#include <utility>

#include "base/ascii.h"
#include "base/split.h"
#include "base/value_members.h"
#include "cli/frame.h"
#include "cli/run_picture.h"
#include "cli/session.h"
#include "cli/terminal.h"
#include "cli/text.h"
#include "cli/verdict_text.h"
#include "cli/view_items.h"
#include "orchestration/baseline.h"
#include "orchestration/publishing.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxEndingLines = 60;  // of one summary, or of one list of lines to review

std::string indented_lines(std::string_view text, const std::string& indent) {
  const std::vector<std::string> lines = split_between(strip(text), '\n');
  std::string out;
  for (std::size_t i = 0; i < lines.size() && i < kMaxEndingLines; ++i)
    out += (lines[i].empty() ? "" : indent + printable(lines[i])) + "\n";
  return lines.size() > kMaxEndingLines ? out + indent + "…\n" : out;
}

Result<std::string> diff_size_text(Api& api, const std::string& run) {
  EZ_ASSIGN(const Value changes, api.get(run_target(run, "/changes")));
  const std::int64_t files =
      static_cast<std::int64_t>(view_items(changes, "files").size()) + changes.int_or("more_files", 0);
  return std::to_string(files) + (files == 1 ? " file" : " files") + " changed, +" +
         std::to_string(changes.int_or("added", 0)) + " -" + std::to_string(changes.int_or("removed", 0));
}

// Of a task that did not succeed: why, and what a person can do.
std::string stopped_task_text(const std::string& run, const Value& task, const FrameLimits& limits) {
  const std::string id(task.string_or("id", ""));
  const std::string_view state = task.string_or("state", "");
  if (state != "failed" && !waits_for_person(state)) return "";
  const std::string both = " " + run + " " + id;
  if (id == orchestration::kBaselineTask) {
    return state_mark(state, limits) +
           " The check could not run on the untouched tree: " + printable(error_text(task)) +
           "\n  No agent was started, and nothing was spent.\n  ez logs" + both + "\n";
  }
  std::string out = state_mark(state, limits) + " " + id + ": " + printable(error_text(task)) + "\n";
  if (state == "conflict") {
    const std::string branch = printable(task.string_or("branch", ""));
    out += indented_lines(task.string_or("conflict", ""), "    ") + "  git diff HEAD..." + branch +
           "   shows the work\n";
    if (member_at(task, "error").string_or("code", "") == "REVIEW_NEEDED")
      out += "  ez approve" + both + "   accepts it\n";
    return out + "  ez retry" + both + "   has it done again\n";
  }
  if (member_at(task, "error").string_or("code", "") == "AGENT_BLOCKED")
    return out + "  ez retry" + both + " --redo -m TEXT   tries again with what you add\n";
  if (state == "question") return out + "  ez answer" + both + " TEXT\n";
  return out + "  ez logs" + both + "   ez retry " + run + "\n";
}

}  // namespace

Result<std::string> do_ending_text(Api& api, const Value& view, const std::string& verify, bool says_merge) {
  FrameLimits limits;
  limits.color = wants_color();
  limits.unicode = writes_utf8();
  RunPicture run;
  run.take_run(view);
  std::string out, stopped;
  bool red_before = false;
  for (const Value& task : view_items(view, "tasks")) {
    const Value output = task.find("output") == nullptr ? Value() : *task.find("output");
    if (task.string_or("id", "") == orchestration::kBaselineTask)
      red_before = !output.bool_or("passed", true);
    if (const std::string_view summary = output.string_or("summary", ""); !strip(summary).empty())
      out += "\n" + indented_lines(summary, "  ");
    stopped += stopped_task_text(run.id, task, limits);
  }
  out += "\n" + stopped;
  const std::string check = "`" + clipped(printable(verify), 80) + "`";
  std::string facts = "cost " + money_text(run.cost_microusd) + run.cost_note;
  if (!run.head.empty()) {
    EZ_ASSIGN(const std::string size, diff_size_text(api, run.id));
    facts = size + "; " + facts;
  }
  if (run.state != "succeeded" || !run.verdict) {
    if (run.verdict) out += verdict_text(*run.verdict, limits);
    const TaskPicture* opening = run.find(orchestration::kOpenTask);
    const bool only_unpublished = opening != nullptr && opening->state == "paused";
    if (red_before && !only_unpublished)
      out += "  " + check + " failed before the change, too; --verify names other tests.\n";
    if (stopped.empty() && !run.error.empty()) out += "  " + printable(run.error) + "\n";
    out +=
        "  Run " + run.id + (is_over(run.state) ? " " + run.state : " waits for you") + "; " + facts + ".\n";
  } else {
    out += verdict_text(*run.verdict, limits, facts);
  }
  std::string pull_requests;
  if (TaskPicture* opened = run.find(orchestration::kOpenTask); opened && opened->state == "succeeded") {
    for (const RemarkPicture& remark : std::exchange(opened->remarks, {}))
      pull_requests += "\n  " + printable(remark.text) + "\n";
  }
  out += remarks_text(run) + pull_requests;
  if (says_merge && !run.head.empty())
    out += "\n  git merge " + printable(run.branch) +
           (run.state == "succeeded" ? "\n" : "   takes the part that is merged so far\n");
  return out;
}

}  // namespace ez::cli
