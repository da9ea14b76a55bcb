#include "core/view_queue.h"

#include <algorithm>
#include <map>
#include <optional>

#include "base/clock.h"
#include "base/json.h"
#include "core/batch_wait.h"
#include "core/merge_line.h"
#include "core/ready.h"
#include "core/task_label.h"
#include "core/view.h"
#include "core/view_number.h"
#include "orchestration/candidate_size.h"

namespace ez::core {
namespace {

constexpr std::size_t kNamedInCandidate = 5;
constexpr std::size_t kShownCommitDigits = 12;
// A check that has taken twice the time of the last one, and so much more, allows no estimate.
constexpr std::int64_t kOverdueSlackMs = 5'000;

using Wait = std::optional<std::int64_t>;  // in ms; nullopt: not known

std::string wait_words(Wait wait) {
  if (!wait) return "not known yet";
  const std::int64_t seconds = std::max<std::int64_t>((*wait + 999) / 1000, 1);
  return "about " +
         (seconds < 120 ? std::to_string(seconds) + " s" : std::to_string((seconds + 30) / 60) + " min");
}

std::string changes_words(std::size_t count) {
  return std::to_string(count) + (count == 1 ? " change" : " changes");
}

// Where one change stands.
struct Standing {
  QueuedChange change;
  std::size_t position = 0;  // from 1; 0: it is set aside, or behind the window
  std::string_view status = "waiting";
  std::string text = {};
  const Lease* lease = nullptr;
  std::size_t first = 0, size = 0;  // the changes of that lease
  bool suspected = false;
  Wait wait = {};
  const Pause* pause = nullptr;
};

class QueueSurvey {
 public:
  QueueSurvey(const State& state, const Run& run, const QueueReader& reader)
      : state_(state),
        run_(run),
        now_ms_(std::max(reader.now_ms, state.now_ms)),
        whole_(merge_line(state, merge_queue_key(run))),
        record_(queue_record(state, whole_.active)) {
    if (const auto runs = state.merge_queues.find(merge_queue_key(run)); runs != state.merge_queues.end()) {
      for (const RunId id : runs->second) {
        const Run* other = state.find_run(id);
        if (other == nullptr) continue;
        depth_ += other->merge_queue.size();
        readable_[id] = id == run.id || !reader.may_read || reader.may_read(*other);
      }
    }
    find_leases();
    describe();
    estimate();
  }

  [[nodiscard]] Value view() const {
    Value::List changes;
    std::size_t own = 0;
    Wait last;
    for (const Standing& one : line_) {
      changes.emplace_back(data_of(one));
      if (one.change.run != run_.id) continue;
      ++own;
      last = one.wait;
    }
    for (const QueuedChange change : whole_.aside) {
      if (change.run == run_.id) changes.emplace_back(data_of(outside(change)));
    }
    if (own < run_.merge_queue.size()) last.reset();
    return Value::Map{{"depth", number(depth_)},
                      {"summary", summary()},
                      {"expected_wait_ms", last ? Value(*last) : Value()},
                      {"expected_wait", wait_words(last)},
                      {"check_ms", record_.check_ms() == 0 ? Value() : Value(record_.check_ms())},
                      {"changes", std::move(changes)}};
  }

  [[nodiscard]] QueuedChangeSaid explain(std::uint32_t index) const {
    const QueuedChange change{run_.id, index};
    const auto found = std::ranges::find(line_, change, &Standing::change);
    const Standing one = found == line_.end() ? outside(change) : *found;
    QueuedChangeSaid said{"Its change is ", data_of(one)};
    if (one.position != 0)
      said.text += "number " + std::to_string(one.position) + " of " + std::to_string(depth_) + " ";
    said.text += "in the merge queue of " + run_.branch + ": " + one.text + ".";
    Value::List members;
    for (std::size_t i = one.first; i < one.first + one.size; ++i) {
      if (i + 1 != one.position && is_readable(line_[i].change))
        members.emplace_back(full_name(line_[i].change));
    }
    if (one.size > 1) said.text += " Together: " + names_of(one) + ".";
    if (one.lease != nullptr) said.text += log_words(*one.lease);
    if (one.status != "paused") said.text += " The expected wait is " + wait_words(one.wait) + ".";
    std::erase_if(said.data, [](const auto& member) { return member.first == "text"; });
    said.data.emplace_back("depth", number(depth_));
    said.data.emplace_back("with", std::move(members));
    said.data.emplace_back("first", run_.key_of(run_.tasks[run_.merge_queue.front()]));
    if (one.position != 0 && line_[0].lease == nullptr && is_readable(line_[0].change)) {
      said.waiting_run = state_.find_run(line_[0].change.run);
      said.waiting_task = &task_of(state_, line_[0].change);
    }
    return said;
  }

 private:
  [[nodiscard]] const pb::QueuePlace& place(QueuedChange change) const {
    return place_of(task_of(state_, change));
  }
  [[nodiscard]] bool is_readable(QueuedChange change) const {
    const auto found = readable_.find(change.run);
    return found != readable_.end() && found->second;
  }
  [[nodiscard]] std::string key(QueuedChange change) const {
    return state_.find_run(change.run)->key_of(task_of(state_, change));
  }
  [[nodiscard]] std::string full_name(QueuedChange change) const {
    return to_text(change.run) + "/" + key(change);
  }

  [[nodiscard]] std::string names_of(const Standing& one) const {
    std::string names;
    std::size_t named = 0;
    for (std::size_t i = one.first; i < one.first + one.size && named < kNamedInCandidate; ++i) {
      const QueuedChange change = line_[i].change;
      if (is_readable(change))
        names += (named++ == 0 ? "" : ", ") +
                 (change.run == run_.id ? quoted_task_label(run_, change.task) : full_name(change));
    }
    if (named == 0) return changes_words(one.size) + " that you may not read";
    return named == one.size ? names : names + " and " + std::to_string(one.size - named) + " more";
  }

  [[nodiscard]] std::string log_words(const Lease& lease) const {
    if (!is_readable({lease.run, lease.task}))
      return " The output is in the log of a run that you may not read.";
    return " `ez logs " + to_text(lease.run) + " " + lease.task_key + "` has the output.";
  }

  // The changes of one lease stand next to each other.
  void find_leases() {
    for (const QueuedChange change : whole_.active) {
      Standing& one = line_.emplace_back(Standing{change, line_.size() + 1});
      one.lease = covering_lease(state_, task_of(state_, change));
    }
    for (std::size_t first = 0, end = 0; first < line_.size(); first = end) {
      while (end < line_.size() && line_[end].lease == line_[first].lease) ++end;
      for (std::size_t i = first; i < end && line_[i].lease != nullptr; ++i) {
        line_[i].first = first;
        line_[i].size = end - first;
      }
    }
  }

  void describe() {
    const auto suspect = std::ranges::find_if(
        line_, [&](const Standing& one) { return place(one.change).verdict() == pb::QueuePlace::SUSPECT; });
    // A trial that passed clears all that is ahead of it.
    for (auto end = suspect == line_.end() ? 0 : suspect->position;
         end > 0 && place(line_[end - 1].change).verdict() != pb::QueuePlace::PASSED; --end)
      line_[end - 1].suspected = true;
    for (Standing& one : line_) {
      std::tie(one.status, one.text) = one.lease == nullptr ? words_of_waiting(one) : words_of_leased(one);
      if (one.lease != nullptr && one.suspected) one.text += ", to find the change that fails";
    }
  }

  using Words = std::pair<std::string_view, std::string>;

  [[nodiscard]] Words words_of_leased(const Standing& one) const {
    const QueuedChange holder{one.lease->run, one.lease->task};
    const pb::QueuePlace& held = place(holder);
    const std::string size = std::to_string(one.size);
    if (held.span() == 0) return {"merging", "being merged by itself"};
    if (held.trial()) {
      return {"trial", one.first == 0 ? "testing, first in the queue"
                                      : "testing, behind " + std::to_string(one.first) + " in the queue"};
    }
    if (held.verdict() == pb::QueuePlace::PASSED || !task_of(state_, holder).get().landing_head.empty())
      return {"landing", "passed, and landing"};
    return {"batch", "being checked in a batch of " + size};
  }

  [[nodiscard]] Words words_of_waiting(const Standing& one) const {
    const pb::QueuePlace& its = place(one.change);
    const std::string ahead = "the " + std::to_string(one.position - 1) + " ahead";
    const std::string waiting = "waiting for " + (one.position != 1 ? ahead
                                                  : gathers()       ? "other items, to be checked together"
                                                                    : "a worker");
    if (its.verdict() == pb::QueuePlace::PASSED) return {"passed", "passed, and " + waiting};
    if (its.verdict() == pb::QueuePlace::FAILED)
      return {"failed", "failed its trial, and " + waiting + " before that counts"};
    if (one.suspected) return {"suspected", "suspected, because it was in a batch that did not pass"};
    if (its.alone()) return {"alone", waiting + ", to be merged by itself"};
    return {"waiting", waiting};
  }

  [[nodiscard]] bool gathers() const {
    return waits_for_batch(*state_.find_run(line_[0].change.run), line_[0].change.task, now_ms_);
  }

  // Whether the front of the queue has a worker, or can get one.
  [[nodiscard]] bool moves() const {
    if (line_[0].lease != nullptr) return true;
    const Run& run = *state_.find_run(line_[0].change.run);
    const Task& task = task_of(state_, line_[0].change);
    const auto ability = find_merge_class(state_, run, task);
    return ability && holding_pause(state_, run, task) == nullptr &&
           std::ranges::any_of(state_.agents, [&](const auto& agent) {
             return std::ranges::binary_search(agent.second.serves, *ability);
           });
  }

  // If all checks pass and take as long as the last one. What no lease has yet is taken in batches.
  void estimate() {
    if (line_.empty() || record_.check_ms() == 0 || !moves() || gathers()) return;
    const std::int64_t round_ms = record_.check_ms() + record_.overhead_ms();
    const std::size_t window = orchestration::queue_window(record_.landed(), record_.refused());
    std::int64_t wait_ms = 0;
    std::size_t room = 0;  // in the batch that is being filled
    for (Standing& one : line_) {
      if (one.status == "failed" || one.suspected) return;
      if (one.lease != nullptr) {
        const std::int64_t spent_ms = now_ms_ - one.lease->granted_ms;
        if (spent_ms > 2 * round_ms + kOverdueSlackMs) return;
        const std::int64_t needed_ms = one.status == "landing" ? record_.overhead_ms() : round_ms;
        wait_ms = std::max(wait_ms, needed_ms - spent_ms);
      } else if (one.status == "alone" || (one.status == "waiting" && room == 0)) {
        wait_ms += round_ms;
        room = window;
      }
      room = one.status == "waiting" ? room - 1 : 0;
      one.wait = wait_ms;
    }
  }

  // Of the own run.
  [[nodiscard]] Standing outside(QueuedChange change) const {
    Standing one{change};
    if (run_.state == RunState::kPaused) {
      one.status = "paused";
      one.text = "set aside while run " + to_text(run_.id) + " is paused";
    } else if (state_.queues[run_.workflow->queue].paused) {
      one.status = "paused";
      one.text = "set aside while the workflow " + run_.definition().name + " is paused";
      const auto pause = state_.pauses.find(
          pause_key(PauseKind::kWorkflow, run_.workflow->namespace_name, run_.definition().name));
      if (pause != state_.pauses.end()) one.pause = &pause->second;
      if (one.pause != nullptr) one.text += " by " + one.pause->principal;
    } else {
      one.text = line_.empty() ? "waiting" : "waiting behind the first " + std::to_string(line_.size());
    }
    return one;
  }

  [[nodiscard]] Value::Map data_of(const Standing& one) const {
    const bool readable = one.change.run == run_.id || is_readable(one.change);
    const bool has_log = one.lease != nullptr && is_readable({one.lease->run, one.lease->task});
    const std::int64_t queued_ms = place(one.change).queued_ms();
    return {{"position", one.position == 0 ? Value() : number(one.position)},
            {"run", readable ? Value(to_text(one.change.run)) : Value()},
            {"task", readable ? Value(key(one.change)) : Value()},
            {"status", one.status},
            {"text", one.text},
            {"queued_at", queued_ms == 0 ? Value() : Value(format_time(queued_ms))},
            {"batch", one.lease == nullptr ? Value() : number(one.size)},
            {"log", has_log ? Value(full_name({one.lease->run, one.lease->task})) : Value()},
            {"expected_wait_ms", one.wait ? Value(*one.wait) : Value()},
            {"expected_wait", wait_words(one.wait)},
            {"pause", one.pause == nullptr ? Value() : pause_view(*one.pause)}};
  }

  // It stays the same while nothing happens.
  [[nodiscard]] std::string summary() const {
    std::string out = changes_words(depth_);
    if (depth_ != run_.merge_queue.size())
      out += " (" + std::to_string(run_.merge_queue.size()) + " of this run)";
    std::map<std::string_view, std::size_t> counts;
    if (!line_.empty()) {
      const Standing& front = line_[0];
      out += front.lease == nullptr ? "; the first is " + front.text
                                    : "; " + front.text + ": " + names_of(front);
      for (std::size_t i = std::max<std::size_t>(front.size, 1); i < line_.size(); ++i)
        ++counts[line_[i].status];
    }
    const std::pair<std::string_view, std::string_view> kCounted[] = {{"trial", "on trial"},
                                                                      {"passed", "passed"},
                                                                      {"suspected", "suspected"},
                                                                      {"failed", "failed a trial"},
                                                                      {"alone", "to be merged alone"}};
    for (const auto& [status, words] : kCounted) {
      if (counts[status] > 0) out += "; " + std::to_string(counts[status]) + " " + std::string(words);
    }
    const auto aside = std::ranges::find(whole_.aside, run_.id, &QueuedChange::run);
    if (aside != whole_.aside.end() && outside(*aside).status == "paused") out += "; " + outside(*aside).text;
    return out;
  }

  const State& state_;
  const Run& run_;
  const std::int64_t now_ms_;
  const WholeLine whole_;
  const pb::QueueRecord& record_;
  std::map<RunId, bool> readable_;
  std::size_t depth_ = 0;
  std::vector<Standing> line_;
};

}  // namespace

Value merge_queue_view(const State& state, const Run& run, const QueueReader& reader) {
  if (run.merge_queue.empty() || is_terminal(run.state)) return Value();
  return QueueSurvey(state, run, reader).view();
}

QueuedChangeSaid explain_queued_change(const State& state, const Run& run, std::uint32_t index,
                                       const QueueReader& reader) {
  if (run.merge_queue.empty()) return {"Its change waits to be merged.", {}};
  return QueueSurvey(state, run, reader).explain(index);
}

Value merge_check_view(const Task& task) {
  if (task.get().merge_evidence.empty()) return Value();
  auto evidence = parse_json(task.get().merge_evidence);
  return evidence.ok() ? std::move(*evidence) : Value();
}

std::string landing_text(const Run& run, const Task& task) {
  std::string out =
      "Its work is merged into " + run.branch + " as " + task.get().head.substr(0, kShownCommitDigits) + ".";
  const Value check = merge_check_view(task);
  if (const std::string how(check.string_or("settled", "")); !how.empty())
    out += " A conflict was settled without a model: " + how + ".";
  std::string log(check.string_or("log", ""));
  const std::int64_t batch = check.int_or("batch", 1);
  if (batch < 2 || log.find('/') == std::string::npos) return out;
  log[log.find('/')] = ' ';
  return out + " Its check passed in a batch of " + std::to_string(batch) + ", on " +
         checked_commit(task).substr(0, kShownCommitDigits) +
         (check.bool_or("cached", false) ? ", by a stored verdict" : "") + "; `ez logs " + log +
         "` has the output.";
}

}  // namespace ez::core
