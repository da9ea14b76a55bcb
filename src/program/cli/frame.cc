#include "cli/frame.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string_view>

#include "base/clock.h"
#include "base/split.h"
#include "base/value_members.h"
#include "cli/each_text.h"
#include "cli/goal_figures.h"
#include "cli/text.h"
#include "cli/verdict_text.h"
#include "config/repository_source.h"
#include "orchestration/baseline.h"
#include "orchestration/goal/judging.h"
#include "orchestration/goal/unapproved.h"
#include "orchestration/job_stops.h"
#include "verdict/findings.h"

namespace ez::cli {
namespace {

// The first judge begins when the merged product has passed its check.
bool is_judging(const RunPicture& run, const TaskPicture& task) {
  return run.is_goal && task.id == std::string(orchestration::goals::kJudgeIdPrefix) + "1";
}

std::string preview_offer(const RunPicture& run) {
  return "try it meanwhile: ez preview " + printable(run.id);
}

struct Look {
  std::string_view symbol;
  std::string_view ascii;
  std::string_view color;  // SGR parameters
};

const Look& look_of(std::string_view state) {
  static const std::map<std::string_view, Look> looks{
      {"succeeded", {"✔", "+", "32"}},    {"failed", {"✘", "x", "31"}},      {"running", {"●", "*", "36"}},
      {"merge_queued", {"⇢", ">", "36"}}, {"merge_ready", {"⇢", ">", "36"}}, {"merging", {"⇢", ">", "36"}},
      {"timer", {"◷", "~", "36"}},        {"signal", {"◇", "~", "36"}},      {"child", {"●", "*", "36"}},
      {"expanded", {"▤", "#", "36"}},     {"backoff", {"↻", "~", "33"}},     {"approval", {"◆", "?", "33;1"}},
      {"question", {"◆", "?", "33;1"}},   {"conflict", {"◆", "?", "33;1"}},  {"paused", {"◆", "?", "33;1"}},
      {"skipped", {"⊘", "-", "2"}},       {"cancelled", {"⊗", "-", "2"}},    {"ready", {"◌", ".", ""}},
      {"throttled", {"◌", ".", ""}}};
  static const Look waiting{"○", ".", "2"};
  const auto found = looks.find(state);
  return found == looks.end() ? waiting : found->second;
}

bool has_queue_text(const TaskPicture& task) {
  return is_in_merge_queue(task.state) && !task.queue_text.empty();
}

std::string_view state_word(const TaskPicture& task) {
  const std::string& state = task.state;
  if (!task.waits_for.empty()) return "waits";
  if (has_queue_text(task)) return task.is_being_merged ? "merging" : "merge";
  if (state == "approval") return "approval?";
  if (needs_review(task)) return "needs review";
  if (state == "merge_queued" || state == "merge_ready") return "merge";
  if (state == "backoff") return "retries";
  return state;
}

std::string symbol(std::string_view state, const FrameLimits& limits) {
  const Look& look = look_of(state);
  return colored(std::string(limits.unicode ? look.symbol : look.ascii), look.color, limits);
}

struct Counts {
  std::size_t total = 0, done = 0, running = 0, failed = 0, person = 0, succeeded = 0, skipped = 0,
              queued = 0;
  void add(const TaskPicture& task) {
    ++total;
    done += is_done(task.state) ? 1 : 0;
    running += task.state == "running" ? 1 : 0;
    queued += is_in_merge_queue(task.state) ? 1 : 0;
    failed += task.state == "failed" ? 1 : 0;
    person += waits_for_person(task.state) ? 1 : 0;
    succeeded += task.state == "succeeded" ? 1 : 0;
    skipped += task.state == "skipped" ? 1 : 0;
  }
};

// Instances count, not the group that they belong to.
Counts counts_of(const RunPicture& run) {
  Counts counts;
  for (const TaskPicture& task : run.tasks) {
    if (!task.is_group && !task.is_unused) counts.add(task);
  }
  return counts;
}

std::string elapsed(const TaskPicture& task, std::int64_t now_ms) {
  if (task.started_ms == 0) return "";
  return duration_text((task.finished_ms != 0 ? task.finished_ms : now_ms) - task.started_ms);
}

// As the subject of a sentence, a title has quotes.
std::string subject_of(const TaskPicture& task) {
  return label_of(task) == task.id ? task.id : '"' + task.label + '"';
}

// The count of items tells of these.
bool is_routine_of_items(const TaskPicture& task) {
  const bool is_routine = task.state == "running" || task.state == "succeeded" || task.is_group;
  return task.state == "skipped" || (task.state == "cancelled" && task.attempt == 0) ||
         (is_routine && (task.id.starts_with("list-") || task.id.starts_with("batch-")));
}

struct Line {
  std::string text;  // as it is shown
  int rank = 0;      // which lines stay when there is no room: the larger ones
};

constexpr int kRankDone = 0, kRankWaiting = 1, kRankOutput = 2, kRankReady = 3, kRankStep = 4,
              kRankTrouble = 5, kRankAlive = 6, kRankPerson = 7;

int rank_of(const TaskPicture& task) {
  if (waits_for_person(task.state)) return kRankPerson;
  if (task.state == "failed") return kRankTrouble;
  if (is_done(task.state)) return kRankDone;
  if (task.state == "waiting") return kRankWaiting;
  return task.state == "ready" || task.state == "throttled" ? kRankReady : kRankAlive;
}

std::string command_for(const RunPicture& run, const TaskPicture& task) {
  const std::string place = run.id + " " + task.id;
  if (task.state == "question") return "ez answer " + place + " TEXT";
  if (task.state == "paused") return "ez retry " + place + "   or   ez reject " + place;
  if (needs_review(task)) return "ez review " + run.id + "   or   ez approve " + place;
  return "ez approve " + place + "   or   ez reject " + place;
}

class Drawing {
 public:
  Drawing(const RunPicture& run, std::int64_t now_ms, const FrameLimits& limits)
      : run_(run), now_ms_(now_ms), limits_(limits) {
    for (const TaskPicture& task : run.tasks) {
      if (!task.group.empty()) instances_[task.group].push_back(&task);
      const std::size_t indent = task.group.empty() ? 0 : 2;
      id_width_ = std::max(id_width_, columns_of(label_of(task)) + indent + (task.is_group ? 5 : 0));
    }
    id_width_ = std::min(id_width_, std::max<std::size_t>(12, limits.width * (run.is_goal ? 6 : 5) / 10));
  }

  std::vector<std::string> draw() {
    std::vector<std::string> out;
    out.push_back(run_.takes_replies() ? job_head() : head());
    if (!run_.is_job()) out.push_back(task_bar());
    if (run_.requirements != 0) add_goal_figures(out);
    if (run_.items.is_map()) out.push_back(item_bar());
    add_waits(out);
    if (run_.state == "paused" && !run_.error.empty()) {
      out.push_back(below(printable(run_.error), "33;1"));
      if (run_.error_code == "BUDGET_EXCEEDED")
        out.push_back(below("ez budget " + run_.id + " --add USD   or   ez cancel " + run_.id, "1"));
    }
    if (run_.is_goal) add_goal_tasks();
    const TaskPicture* author = run_.takes_replies() ? run_.sole_author() : nullptr;
    if (author != nullptr) add_job_steps(*author);
    for (const TaskPicture& task : run_.tasks) {
      if (author != nullptr && (&task == author || task.id == orchestration::kBaselineTask)) continue;
      if (run_.is_goal || !task.group.empty() || task.is_unused) continue;
      if (run_.items.is_map() && task.state == "waiting") continue;
      if (!run_.is_job() || !is_done(task.state)) add(task, 0);
    }
    fold(out);
    return out;
  }

 private:
  // Cuts to the width before colours are put in.
  std::string marked(std::string_view mark, const std::string& text, std::string_view color) const {
    if (limits_.width < 3) return std::string(mark);
    const std::size_t room = limits_.width - 2;
    return std::string(mark) + " " + colored(fitted(text, room), color, limits_);
  }

  // A line below its task, indented.
  std::string below(const std::string& text, std::string_view color) const {
    return colored(fitted("    " + text, limits_.width), color, limits_);
  }

  std::string head() const {
    const bool waits = run_.state == "running" && std::ranges::any_of(run_.tasks, needs_review);
    std::string text = run_.id + "  " + printable(run_.workflow) + "  " +
                       (!run_.status.empty() ? run_.status
                        : waits              ? "needs review"
                                             : run_.state) +
                       "  " +
                       duration_text((run_.finished_ms != 0 ? run_.finished_ms : now_ms_) - run_.created_ms);
    if (run_.cost_microusd != 0 || !run_.cost_note.empty() || run_.budget_microusd != 0)
      text += "  " + money_text(run_.cost_microusd) + run_.cost_note;
    if (run_.budget_microusd != 0) text += " of " + money_text(run_.budget_microusd);
    if (run_.is_goal) text += "  " + printable(run_.title);
    return colored(fitted(text, limits_.width), "1", limits_);
  }

  std::string job_head() const {
    const std::string right = "  " + printable(run_.progress.string_or("agent", "")) + "  " +
                              money_text(run_.earlier_microusd + run_.cost_microusd) + run_.cost_note;
    const std::size_t room =
        std::max(limits_.width / 3, limits_.width - std::min(limits_.width, columns_of(right)));
    const std::string name = fitted(run_.job_name, room);
    return colored(fitted(padded(name, room) + right, limits_.width), "1", limits_);
  }

  void add_job_steps(const TaskPicture& author) {
    for (const Value& step : list_at(run_.progress, "steps")) {
      const std::string_view state = step.string_or("state", "");
      const std::int64_t since_ms = parse_time(step.string_or("since", "")), ms = now_ms_ - since_ms;
      const std::string time = since_ms == 0 || ms < 1'000 ? ""
                               : ms < 60'000               ? std::to_string(ms / 1'000) + "s"
                                                           : duration_text(ms);
      const std::string detail = printable(step.string_or("text", ""));
      const std::string text = padded(printable(step.string_or("name", "")), 10) +
                               (detail.empty() ? time : join_texts({time, detail}, "; "));
      lines_.push_back(
          {marked(symbol(state == "done" ? "succeeded" : state, limits_), text, ""), kRankAlive});
      if (state == "running" && !author.activity.latest.empty())
        lines_.push_back({below(author.activity.latest, "2"), kRankOutput});
    }
    if (run_.progress.int_or("unread_messages", 0) > 0)
      lines_.push_back({marked(" ", "The author reads your message after this step.", "33"), kRankAlive});
    if (author.state == "backoff" && author.waits_for.empty())
      lines_.push_back({below(printable(author.error), "33"), kRankTrouble});
    if (waits_for_person(author.state) && !limits_.asks_here) add_request(author);
  }

  void add_goal_figures(std::vector<std::string>& out) const {
    Counts counts;
    counts.total = static_cast<std::size_t>(run_.requirements);
    counts.done = static_cast<std::size_t>(run_.holding);
    out.push_back(bar(counts, " " + std::to_string(counts.done) + " of " + std::to_string(counts.total) +
                                  " requirements hold"));
    if (!is_over(run_.state) &&
        std::ranges::any_of(run_.tasks, [this](const TaskPicture& task) { return is_judging(run_, task); }))
      out.push_back(marked(" ", preview_offer(run_), "1"));
    const std::string to_go = to_go_text(run_.estimate, run_.waiting_for);
    if (!to_go.empty()) out.push_back(marked(" ", "to go: " + to_go, "2"));
  }

  void add_waits(std::vector<std::string>& out) const {
    if (is_over(run_.state)) return;
    for (const std::string& line : run_.past_waits) out.push_back(marked(" ", "waited " + line, "2"));
    for (const Value& outage : run_.waiting_for) {
      out.push_back(marked(symbol("timer", limits_), "waits " + present_wait_text(outage, now_ms_), "33;1"));
      const std::string why =
          word_wrapped(wait_reason_text(outage), std::max<std::size_t>(limits_.width, 24) - 4);
      for (const std::string& line : split_ended(why, '\n')) out.push_back(below(line, "33"));
    }
  }

  // A goal may have thousands of tasks to come, so only the next are named.
  void add_goal_tasks() {
    constexpr std::size_t kNamed = 3;
    std::vector<const TaskPicture*> coming;
    for (const TaskPicture& task : run_.tasks) {
      if (task.is_unused || is_done(task.state) || task.label.empty()) continue;
      if (is_to_come(task.state)) {
        coming.push_back(&task);
      } else {
        add(task, 0);
      }
    }
    std::ranges::stable_partition(coming, [](const TaskPicture* task) { return task->state != "waiting"; });
    for (std::size_t i = 0; i < std::min(coming.size(), kNamed); ++i) add(*coming[i], 0);
    if (coming.size() > kNamed)
      lines_.push_back({marked(" ", "and " + std::to_string(coming.size() - kNamed) + " more to come", "2"),
                        kRankWaiting});
  }

  std::string item_bar() const {
    Counts counts;
    counts.total = static_cast<std::size_t>(run_.items.int_or("total", 0));
    counts.done = counts.total - static_cast<std::size_t>(run_.items.int_or("left", 0));
    return bar(counts, " " + items_done_text(run_.items));
  }

  std::string task_bar() const {
    const Counts counts = counts_of(run_);
    std::string words = " " + std::to_string(counts.done) + "/" + std::to_string(counts.total);
    if (counts.running > 0) words += "  " + std::to_string(counts.running) + " running";
    if (counts.queued > 0) words += "  " + std::to_string(counts.queued) + " to merge";
    if (counts.failed > 0) words += "  " + std::to_string(counts.failed) + " failed";
    if (counts.person > 0) words += "  " + std::to_string(counts.person) + " waiting for a person";
    return bar(counts, words);
  }

  std::string bar(const Counts& counts, const std::string& words) const {
    const std::size_t used = columns_of(words);
    if (limits_.width < used + 12) return fitted(words, limits_.width);
    const std::size_t length = std::min<std::size_t>(limits_.width - used - 1, 40);
    const std::size_t full = counts.total == 0 ? 0 : length * counts.done / counts.total;
    std::string done, rest;
    for (std::size_t i = 0; i < full; ++i) done += limits_.unicode ? "━" : "=";
    for (std::size_t i = full; i < length; ++i) rest += limits_.unicode ? "╌" : "-";
    return colored(done, counts.failed > 0 ? "31" : "32", limits_) + colored(rest, "2", limits_) + words;
  }

  void add(const TaskPicture& task, std::size_t indent) {
    const auto found = instances_.find(task.id);
    if (found != instances_.end()) {
      add_group(task, found->second);
      return;
    }
    std::string text = std::string(indent, ' ') +
                       padded(fitted(label_of(task), id_width_ - indent), id_width_ - indent) + "  " +
                       padded(state_word(task), 9);
    const std::string time = elapsed(task, now_ms_);
    text += "  " + padded(time, 6);
    if (task.attempt > 1 && task.error_code != "AGENT_ASKED") {
      text += "  attempt " + std::to_string(task.attempt);
      // Attempts that were put off or that a lost agent took along do not count, so there may be more than
      // allowed.
      if (task.attempt <= task.max_attempts) text += "/" + std::to_string(task.max_attempts);
    }
    if (has_queue_text(task)) {
      text += "  " + printable(task.queue_text);
    } else if (!is_done(task.state) && has_agent(task)) {
      text += "  " + printable(task.agent_type);
    } else if (!is_done(task.state) && !task.agent.empty() && !run_.is_job()) {
      text += "  agent " + printable(task.agent);
    }
    const bool is_asked_here = limits_.asks_here && waits_for_person(task.state);
    if (!task.error.empty() && task.state != "succeeded" && task.error_code != "AGENT_ASKED" &&
        !is_asked_here && task.waits_for.empty())
      text += (is_at_work(task) ? "  earlier: " : "  ") + printable(task.error);
    while (!text.empty() && text.back() == ' ') text.pop_back();
    lines_.push_back({marked(symbol(task.waits_for.empty() ? task.state : "timer", limits_), text,
                             task.state == "failed" ? "31" : ""),
                      rank_of(task)});
    if (is_at_work(task) && task.waits_for.empty()) add_activity(task.activity);
    if (waits_for_person(task.state) && !is_asked_here) add_request(task);
  }

  void add_request(const TaskPicture& task) {
    if (!task.message.empty()) lines_.push_back({below(printable(task.message), ""), kRankPerson});
    lines_.push_back({below(command_for(run_, task), "1"), kRankPerson});
  }

  void add_activity(const Activity& activity) {
    if (!activity.step.empty()) {
      const std::int64_t ms = now_ms_ - activity.since_ms;
      const std::string time = ms < 1'000 ? "" : " (" + duration_text(ms) + ")";
      const std::size_t room = limits_.width - std::min(limits_.width, time.size() + 4);
      lines_.push_back({below(fitted(activity.step, room) + time, "36"), kRankStep});
    }
    if (!activity.latest.empty()) lines_.push_back({below(activity.latest, "2"), kRankOutput});
  }

  void add_group(const TaskPicture& task, const std::vector<const TaskPicture*>& instances) {
    Counts counts;
    for (const TaskPicture* instance : instances) counts.add(*instance);
    std::string text =
        padded(fitted(task.id + (limits_.unicode ? " ×" : " x") + std::to_string(counts.total), id_width_),
               id_width_) +
        "  " + std::to_string(counts.done) + "/" + std::to_string(counts.total) + " done";
    if (counts.running > 0) text += ", " + std::to_string(counts.running) + " running";
    if (counts.queued > 0) text += ", " + std::to_string(counts.queued) + " to merge";
    if (counts.failed > 0) text += ", " + std::to_string(counts.failed) + " failed";
    if (counts.person > 0) text += ", " + std::to_string(counts.person) + " waiting for a person";
    lines_.push_back({marked(symbol(task.state, limits_), text, ""), rank_of(task)});
    for (const TaskPicture* instance : instances) {
      if (rank_of(*instance) >= kRankTrouble) add(*instance, 2);
    }
  }

  // The least interesting lines go first, the last ones of the list before the first ones.
  void fold(std::vector<std::string>& out) const {
    const std::size_t room = limits_.height > out.size() ? limits_.height - out.size() : 0;
    std::vector<bool> shown(lines_.size(), true);
    std::size_t left = lines_.size();
    for (int rank = kRankDone; rank <= kRankPerson && left + (left < lines_.size() ? 1 : 0) > room; ++rank) {
      for (std::size_t i = lines_.size(); i-- > 0 && left + (left < lines_.size() ? 1 : 0) > room;) {
        if (lines_[i].rank != rank) continue;
        shown[i] = false;
        --left;
      }
    }
    for (std::size_t i = 0; i < lines_.size(); ++i) {
      if (shown[i]) out.push_back(lines_[i].text);
    }
    const std::size_t folded = lines_.size() - left;
    if (folded > 0 && out.size() < limits_.height) {
      out.push_back(
          colored(fitted("  … " + std::to_string(folded) + " more lines; `ez show " + run_.id + "` has all",
                         limits_.width),
                  "2", limits_));
    }
    if (out.size() > limits_.height) out.resize(limits_.height);
  }

  const RunPicture& run_;
  const std::int64_t now_ms_;
  const FrameLimits limits_;
  std::map<std::string, std::vector<const TaskPicture*>> instances_;
  std::size_t id_width_ = 8;
  std::vector<Line> lines_;
};

}  // namespace

std::vector<std::string> draw_frame(const RunPicture& run, std::int64_t now_ms, const FrameLimits& limits) {
  return Drawing(run, now_ms, limits).draw();
}

std::string colored(const std::string& text, std::string_view color, const FrameLimits& limits) {
  if (!limits.color || color.empty() || text.empty()) return text;
  return "\x1b[" + std::string(color) + "m" + text + "\x1b[0m";
}

std::string step_text(const RunPicture& run, const TaskPicture& task, const LogStep& step,
                      const FrameLimits& limits) {
  const bool is_alone = !run.is_goal && std::ranges::count_if(run.tasks, has_agent) <= 1;
  const std::string name = is_alone ? "" : short_label_of(task) + ": ";
  if (step.kind == LogStep::Kind::kWords) return word_wrapped("  " + name + step.text, limits.width);
  if (step.kind == LogStep::Kind::kProblem)
    return colored(fitted("    " + name + step.text, limits.width), "33", limits);
  return symbol(step.kind == LogStep::Kind::kCheck ? "signal" : "running", limits) + " " +
         fitted(name + step.text, std::max<std::size_t>(limits.width, 2) - 2);
}

std::string stop_line(const RunPicture& run, const TaskPicture& task) {
  const std::string agent = &task == run.sole_author() ? "The author" : subject_of(task);
  if (task.error_code == "AGENT_BLOCKED" && run.is_change_job()) return agent + " cannot go on";
  if (task.state == "approval") return subject_of(task) + " waits for approval";
  if (task.state == "question") return agent + " asks";
  if (needs_review(task)) return subject_of(task) + " needs review";
  return subject_of(task) + " " + task.state;
}

std::string state_mark(std::string_view state, const FrameLimits& limits) { return symbol(state, limits); }

std::string change_line(const RunPicture& run, const TaskPicture& task) {
  const std::string& state = task.state;
  if (task.is_unused || (run.is_goal && state == "cancelled" && task.attempt == 0)) return "";
  if (run.is_change_job() && is_routine_of_items(task)) return "";
  const std::string attempt = task.attempt > 1 ? " (attempt " + std::to_string(task.attempt) + ")" : "";
  const std::string why = task.error.empty() ? "" : ": " + printable(task.error);
  // A review succeeds whatever it finds.
  if (state == "succeeded" && run.job.is_review()) return "";
  if (state == "running" && is_judging(run, task))
    return subject_of(task) + " running" + attempt + "; " + preview_offer(run);
  if (state == "running") return subject_of(task) + " running" + attempt;
  if (state == "succeeded" || state == "cancelled") {
    const std::string time = elapsed(task, task.finished_ms);
    return subject_of(task) + " " + state + (time.empty() ? "" : " after " + time);
  }
  if (state == "skipped") return subject_of(task) + " skipped";
  if (state == "failed" && task.error_code == "AGENT_BLOCKED" && run.is_change_job())
    return stop_line(run, task);
  if (state == "failed") return subject_of(task) + " failed" + why;
  if (state == "backoff" && task.error_code == "AGENT_LIMIT_REACHED")
    return subject_of(task) + " waits until " + format_time(task.next_ms) + why;
  if (state == "backoff" && (task.error_code == "SIGN_IN_MISSING" || !task.waits_for.empty()))
    return subject_of(task) + " waits" + why;
  if (state == "backoff")
    return subject_of(task) + " attempt " + std::to_string(task.attempt) + " failed, retries" + why;
  if (waits_for_person(state)) {
    std::string text = stop_line(run, task);
    if (!task.message.empty()) text += ": " + printable(task.message);
    return text + "\n  " + command_for(run, task);
  }
  return "";
}

std::string replayed_line(const RunPicture& run) {
  if (run.replayed_calls == 0) return "";
  return "  replayed: " + std::to_string(run.replayed_calls) + " of " + std::to_string(run.model_calls) +
         " calls of models were answered from a recording\n";
}

std::string remarks_text(const RunPicture& run) {
  constexpr std::size_t kShown = 20;
  std::string out;
  std::size_t count = 0;
  std::set<std::string_view> of_repository;  // every task has the same
  for (const TaskPicture& task : run.tasks) {
    for (const auto& [kind, remark] : task.remarks) {
      if ((task.has_verdict && verdict::covers_remark(kind)) || kind == verdict::kBorrowedRemark) continue;
      if (orchestration::goals::is_unapproved_change(kind)) continue;  // the goal's ending has it
      if ((kind == "not_given" || kind == "price_assumed" || kind == "model_substituted") &&
          !of_repository.insert(remark).second)
        continue;
      const bool is_of_job = run.is_change_job() && task.id == orchestration::kBaselineTask;
      if (++count <= kShown)
        out += "  note: " + (is_of_job ? "" : short_label_of(task) + ": ") + printable(remark) + "\n";
    }
  }
  if (count > kShown)
    out += "  and " + std::to_string(count - kShown) + " more notes; ez show " + run.id + " --json\n";
  return out;
}

std::string taking_over_text(const RunPicture& run) {
  if (run.items.bool_or("can_be_closed", false))
    return "  ez apply " + run.id + "    checks what is done, without agents, and applies it\n";
  if (run.head.empty()) return "";
  if (run.is_applied) return "  This work is applied.\n";
  if (run.status == "discarded" && run.state == "succeeded") return "  This work is discarded.\n";
  const std::string review = "  ez review " + run.id + "   shows the findings and the changes\n";
  const bool is_part = run.is_change_job() && run.state == "failed" && run.verdict &&
                       run.verdict->outcome == verdict::Outcome::kPartlyChecked;
  if (run.state != "succeeded" && !is_part) {
    // The work on items is judged only at the end.
    const bool is_red = run.error_code == "VERIFY_FAILED" || (run.items.is_map() && run.state == "running");
    return (std::ranges::any_of(run.tasks, needs_review) ? "" : review) +
           (is_red ? ""
                   : "  git merge " + printable(run.branch) + "   takes the part that is merged so far\n");
  }
  const bool is_unchecked = run.verdict && run.verdict->outcome == verdict::Outcome::kNotChecked;
  return review + "  ez apply " + run.id + (is_unchecked ? " --unchecked" : " ") +
         "   brings it into your branch\n" +
         (is_part || run.items.int_or("left", 0) > 0 ? "  ez retry " + run.id + "    takes what is left\n"
                                                     : "");
}

std::string going_on_text(const RunPicture& run) {
  if (!run.is_change_job() && !run.job.is_review()) return "";
  if (run.items.is_map() && run.state == "paused" && run.error_code == "BUDGET_EXCEEDED")
    return "  ez budget " + run.id + " --add USD   lets it go on\n";
  std::string code = run.state == "cancelled" ? "TASK_CANCELLED" : run.error_code;
  for (const TaskPicture& task : run.tasks) {
    if (has_agent(task) && (task.state == "failed" || task.state == "paused") && code != "BUDGET_EXCEEDED" &&
        orchestration::is_interruption(task.error_code))
      code = task.error_code;
  }
  if (run.state == "succeeded" || !orchestration::is_interruption(code)) return "";
  return "  ez retry " + run.id +
         std::string(code == "BUDGET_EXCEEDED" ? orchestration::kMoreBudgetOption : "") +
         (run.items.is_map() ? "   takes what is left\n" : "   goes on where it stopped; the work is kept\n");
}

std::string summary_text(const RunPicture& run, const FrameLimits& limits) {
  const Counts counts = counts_of(run);
  const std::string took = duration_text(run.finished_ms - run.created_ms);
  std::string out =
      symbol(run.status == "failed" ? run.status : run.state, limits) + " run " + run.id + " (" +
      printable(run.workflow) + ") " +
      (run.status.empty() ? run.state + " in " + took + ": " + std::to_string(counts.succeeded) + " of " +
                                std::to_string(counts.total) + " tasks succeeded"
                          : run.status + "; took " + took);
  if (counts.failed > 0) out += ", " + std::to_string(counts.failed) + " failed";
  if (counts.skipped > 0) out += ", " + std::to_string(counts.skipped) + " skipped";
  if (run.cost_microusd != 0 || !run.cost_note.empty())
    out += ", cost " + money_text(run.cost_microusd) + run.cost_note;
  out += "\n" + replayed_line(run);
  const std::string going_on = going_on_text(run);
  if (!run.error.empty() && ((going_on.empty() && !run.is_change_job()) || counts.failed == 0))
    out += "  " + printable(run.error) + "\n";
  constexpr std::size_t kShown = 10;
  std::size_t failed = 0;
  for (const TaskPicture& task : run.tasks) {
    if (task.state != "failed" || task.is_group) continue;
    if (++failed <= kShown) {
      out += "  " + symbol("failed", limits) + " " + task.id + "  " + printable(task.error) +
             "\n    ez logs " + run.id + " " + task.id + "\n";
    }
  }
  if (failed > kShown) out += "  and " + std::to_string(failed - kShown) + " more; ez show " + run.id + "\n";
  const bool is_earlier = run.status.starts_with("continued by");
  if (is_earlier) out += "This is how an earlier round of the job ended:\n";
  if (run.verdict) out += verdict_text(*run.verdict, limits);
  out += remarks_text(run);
  if (!run.branch.empty()) {
    out += "  branch " + printable(run.branch) + (run.head.empty() ? "" : " at " + run.head.substr(0, 12)) +
           (run.repository.empty() ? "" : " of " + printable(run.repository)) + "\n";
    if (!run.head.empty() && !run.is_applied && config::is_mirrored(run.repository)) {
      const bool one = config::is_repository_address(run.repository);
      out += "  ez fetch " + run.id + (one ? "" : " NAME") + "   brings it into your clone\n";
    }
    if (run.branch.starts_with("ez/") && !is_earlier) out += taking_over_text(run);
  }
  std::size_t artifacts = 0;
  for (const TaskPicture& task : run.tasks) {
    for (const std::string& name : task.artifacts) {
      if (++artifacts <= kShown) out += "  artifact " + task.id + "/" + printable(name) + "\n";
    }
  }
  if (artifacts > kShown) out += "  and " + std::to_string(artifacts - kShown) + " more artifacts\n";
  if (artifacts > 0) out += "  ez artifacts " + run.id + " --get NAME --out FILE\n";
  if (is_earlier)
    return out + "  ez show" + run.status.substr(run.status.rfind(' ')) + "   shows how the job stands now\n";
  out += "  ez show " + run.id + "   ez logs " + run.id + " TASK\n";
  if (run.job.is_review() ? run.state == "succeeded" : run.is_change_job() && run.state == "failed")
    out += "  ez review " + run.id + "   shows the findings and the changes\n";
  return out + going_on;
}

}  // namespace ez::cli
