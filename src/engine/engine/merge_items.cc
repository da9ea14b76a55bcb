#include "engine/merge_items.h"

#include <algorithm>
#include <set>

#include "base/json.h"
#include "core/each_view.h"
#include "core/final_check.h"
#include "core/goal_run.h"
#include "core/merge_line.h"
#include "core/variables.h"
#include "engine/check_items.h"
#include "engine/each_items.h"
#include "engine/goal_gate.h"
#include "engine/goal_items.h"
#include "engine/job_items.h"
#include "engine/test_items.h"
#include "engine/work_item.h"
#include "orchestration/goal/check_sequence.h"
#include "orchestration/goal/jobs.h"
#include "orchestration/goal/waves.h"
#include "orchestration/resolver.h"

namespace ez::engine {
namespace {

// Of changes that have landed or are ahead, the newest.
constexpr std::size_t kMaxEarlierTasks = 256;
constexpr std::size_t kMaxEarlierBytes = 256 * 1024;

const orchestration::Task& definition_of(const QueuedWork& work) {
  return work.run->definition_of(work.task());
}

std::string full_name(const QueuedWork& work) {
  return to_text(work.run->id) + "/" + work.run->key_of(work.task());
}

protocol::QueuedChange change_of(const QueuedWork& work) {
  const core::Task& task = work.task();
  const core::pb::QueuePlace& place = core::place_of(task);
  const bool passed = !work.ahead && place.verdict() == core::pb::QueuePlace::PASSED;
  return {to_text(work.run->id),
          work.run->key_of(task),
          task.attempt,
          work.run->created_ms,
          task.get().branch,
          task.get().commit,
          merge_message(*work.run, task),
          definition_of(work).prompt.has_value(),
          work.ahead,
          passed ? parsed_or_null(place.evidence()) : Value()};
}

using Variables = std::vector<std::pair<std::string, std::string>>;

Variables variables_of(const QueuedWork& work) {
  Variables variables;
  for (const auto& [name, text] : definition_of(work).env) {
    const auto value = core::render(*work.run, &work.task(), text, Template::Quoting::kPlain);
    variables.emplace_back(name, value.ok() ? *value : "");  // its attempt has had them all
  }
  return variables;
}

Variables shared_variables(const std::vector<const QueuedWork*>& members) {
  Variables shared = variables_of(*members.back());
  for (const QueuedWork* member : members) {
    const Variables own = variables_of(*member);
    std::erase_if(shared, [&](const auto& variable) { return std::ranges::count(own, variable) == 0; });
  }
  return shared;
}

// The distinct checks of one lease.
class CheckList {
 public:
  CheckList(protocol::WorkItem& item, const QueuedWork& holder, std::span<const QueuedWork> ahead)
      : item_(item), holder_(holder), ahead_(ahead) {}

  Status require_own(const QueuedWork& work) {
    EZ_ASSIGN(protocol::MergeCheck * check, add(work, definition_of(work).verify));
    check->required = true;
    return {};
  }

  // The change still gets the evidence of a check.
  Status require_nothing(const QueuedWork& work) {
    static const std::optional<Template> kNothing = *Template::parse("true");
    EZ_ASSIGN(protocol::MergeCheck * check, add(work, kNothing));
    check->required = true;
    return {};
  }

  // It runs once for the changes of a run that it cannot tell apart, with the variables that they share. So
  // no change passes thanks to a variable of its neighbour.
  Status require_gate(const core::Run& run, std::span<const QueuedWork> own) {
    const std::optional<Template>& gate = run.definition().gate;
    if (!gate) return {};
    std::map<std::string, std::vector<const QueuedWork*>> groups;
    for (const QueuedWork& work : own) {
      if (work.run->id == run.id) groups[as_seen_by_gate(work)].push_back(&work);
    }
    for (const auto& [key, members] : groups) {
      const QueuedWork& last = *members.back();
      const Variables shared = shared_variables(members);
      const bool has_all = shared.size() == definition_of(last).env.size();
      EZ_ASSIGN(protocol::MergeCheck * check, add(last, gate, has_all ? nullptr : &shared));
      check->required = check->gate = true;
      for (const QueuedWork* member : members) {
        if (member != &last) check->tasks.push_back(full_name(*member));
      }
    }
    return {};
  }

  // A sample of a goal's requirements, and the project's tests, whose command the worker finds in the tree.
  Status require_goal_checks(const QueuedWork& last, std::span<const QueuedWork> own,
                             const Value::List& demanded) {
    const core::Run& run = *last.run;
    CheckSample sample = check_sample(run, tasks_in(run, own), tasks_in(run, ahead_));
    if (!sample.checks.empty())
      EZ_TRY(require_role(last, own,
                          {.role = protocol::GoalRole::kRequirements, .checks = std::move(sample.checks)},
                          std::move(sample.script)));
    const std::optional<protocol::GoalTests> tests = project_tests_request(run);
    const orchestration::goals::Step* step = core::step_of(run, last.index);
    if (!tests || (own.size() == 1 && step != nullptr &&
                   orchestration::goals::is_checked_beside_jobs(*run.goal, *step)))
      return {};
    return require_role(last, own,
                        {.role = protocol::GoalRole::kTests,
                         .checks = demanded,
                         .watched = watched_requirements(*run.goal),
                         .suite = *tests},
                        "# the project's own tests\n");
  }

  Status require_role(const QueuedWork& last, std::span<const QueuedWork> own, protocol::GoalWork request,
                      std::string script) {
    protocol::MergeCheck check;
    check.script = std::move(script);
    check.required = check.gate = true;
    for (const QueuedWork& work : own) {
      if (work.run->id == last.run->id) check.tasks.push_back(full_name(work));
    }
    EZ_ASSIGN(protocol::WorkItem other, item_for(last, check.script));
    request.final_tree = other.goal->final_tree;
    other.goal = protocol::GoalOfItem(std::move(request));
    check.item = to_json(other);
    item_.merge.checks.push_back(std::move(check));
    return {};
  }

  // One that this lease cannot run is left out: then no conflict with its change is settled by rules.
  void offer(const QueuedWork& work, bool superseded, bool in_force) {
    if (earlier_bytes_ > kMaxEarlierBytes ||
        !core::have_same_secrets(definition_of(holder_), definition_of(work)))
      return;
    const std::size_t known = item_.merge.checks.size();
    const auto added = add(work, superseded ? kNoCheck : definition_of(work).verify);
    if (!added.ok()) return;
    protocol::MergeCheck& check = **added;
    if (item_.merge.checks.size() > known) earlier_bytes_ += check.item.size() + check.script.size();
    if (check.required) return;
    check.in_force = check.in_force || in_force;
    if (check.took_ms == 0)
      check.took_ms = parsed_or_null(work.task().get().merge_evidence).int_or("took_ms", 0);
  }

 private:
  std::string as_seen_by_gate(const QueuedWork& work) {
    const std::optional<Template>& gate = work.run->definition().gate;
    const std::optional<Template>& verify = definition_of(work).verify;
    if (core::depends_on_task(gate->source()) || (verify && verify->source() == gate->source()))
      return identity_of(work, gate);
    std::string seen = surroundings_of(work);
    for (const auto& [name, value] : variables_of(work)) {
      if (gate->source().find(name) != std::string::npos) seen += "\n" + name + "=" + to_json(Value(value));
    }
    return seen;
  }

  // `only`: the variables that it gets in the place of the task's.
  Result<protocol::MergeCheck*> add(const QueuedWork& work, const std::optional<Template>& script,
                                    const Variables* only = nullptr) {
    const std::string identity = script ? identity_of(work, script) + (only != nullptr ? " shared" : "") : "";
    auto place = places_.find(identity);
    if (place == places_.end()) {
      EZ_ASSIGN(protocol::MergeCheck check, script ? make(work, *script, only) : protocol::MergeCheck());
      place = places_.emplace(identity, item_.merge.checks.size()).first;
      item_.merge.checks.push_back(std::move(check));
    }
    protocol::MergeCheck& check = item_.merge.checks[place->second];
    check.tasks.push_back(full_name(work));
    return &check;
  }

  const std::string& surroundings_of(const QueuedWork& work) {
    const auto [known, first] = surroundings_.try_emplace(&definition_of(work));
    if (first) {
      known->second = core::check_surroundings(definition_of(work));
      for (const core::ShippedFile& file : work.run->workflow->files)
        known->second += "\n" + file.sha256 + file.path;
    }
    return known->second;
  }

  std::string identity_of(const QueuedWork& work, const std::optional<Template>& script) {
    // The gates of two goals have the same text, and other requirements.
    return core::check_identity(*work.run, work.task(), script, surroundings_of(work)) +
           (work.run->goal ? to_text(work.run->id) + (&script == &work.run->definition().gate ? " gate" : "")
                           : "");
  }

  [[nodiscard]] static std::vector<std::uint32_t> tasks_in(const core::Run& run,
                                                           std::span<const QueuedWork> changes) {
    std::vector<std::uint32_t> tasks;
    for (const QueuedWork& work : changes) {
      if (work.run->id == run.id) tasks.push_back(work.index);
    }
    return tasks;
  }

  Result<protocol::MergeCheck> make(const QueuedWork& work, const Template& script,
                                    const Variables* only) const {
    protocol::MergeCheck check;
    const bool is_gate = work.run->definition().gate && &script == &*work.run->definition().gate;
    EZ_ASSIGN(check.script, is_gate
                                ? gate_script(*work.run, tasks_in(*work.run, ahead_))
                                : core::render(*work.run, &work.task(), script, Template::Quoting::kShell));
    if (work.run->goal) check.script = orchestration::goals::without_repeated_checks(check.script);
    if (work.run->id == holder_.run->id && work.index == holder_.index && only == nullptr) return check;
    EZ_ASSIGN(protocol::WorkItem other, item_for(work, check.script));
    if (only != nullptr) other.env = *only;
    check.item = to_json(other);
    return check;
  }

  Result<protocol::WorkItem> item_for(const QueuedWork& work, const std::string& script) const {
    // This also refuses untrusted text in its check and its gate.
    EZ_ASSIGN(protocol::WorkItem other, check_item(*work.run, work.index, work.ancestors));
    other.fence = item_.fence;
    other.heartbeat_ms = item_.heartbeat_ms;
    other.attempt = std::max<std::uint64_t>(other.attempt, 1);
    other.merge.verify = script;
    other.merge.resolver.reset();
    other.prompt = {};
    other.mcp = other.output_schema = other.conversation = {};
    return other;
  }

  inline static const std::optional<Template> kNoCheck;
  protocol::WorkItem& item_;
  const QueuedWork& holder_;
  const std::span<const QueuedWork> ahead_;
  std::map<std::string, std::size_t> places_;  // in merge.checks, by identity
  std::map<const orchestration::Task*, std::string> surroundings_;
  std::size_t earlier_bytes_ = 0;
};

// The changes of the same run that are ahead, then those that have landed; the newest first.
std::vector<QueuedWork> earlier_changes(const QueuedWork& last, std::span<const QueuedWork> ahead) {
  std::vector<QueuedWork> earlier;
  for (auto work = ahead.rbegin(); work != ahead.rend(); ++work) {
    if (work->run->id == last.run->id) earlier.push_back(*work);
  }
  const core::TaskTable& tasks = last.run->tasks;
  std::vector<std::uint32_t> landed;
  for (std::uint32_t i = 0; i < tasks.size(); ++i) {
    if (tasks[i].state == core::TaskState::kSucceeded && !tasks[i].get().head.empty()) landed.push_back(i);
  }
  const auto end =
      landed.begin() + std::ssize(std::span(landed).first(std::min(landed.size(), kMaxEarlierTasks)));
  std::ranges::partial_sort(landed, end, std::greater(),
                            [&](std::uint32_t i) { return tasks[i].done_index; });
  for (auto index = landed.begin(); index != end; ++index)
    earlier.push_back({last.run, *index, last.ancestors});
  return earlier;
}

void offer_earlier_checks(CheckList& list, const QueuedWork& last, std::span<const QueuedWork> ahead,
                          std::span<const QueuedWork> own) {
  if (last.run->goal) return;  // its requirements are what stays in force
  const std::vector<QueuedWork> earlier = earlier_changes(last, ahead);
  std::set<std::string> superseded;
  for (const std::span<const QueuedWork> part : {own, std::span(earlier)}) {
    for (const QueuedWork& work : part) {
      if (work.run->id != last.run->id) continue;
      superseded.insert(definition_of(work).supersedes.begin(), definition_of(work).supersedes.end());
    }
  }
  // What cannot go back to its agent lands, and meets these checks on the final tree, where a person can
  // agree that one is outdated. An attempt is left for the repair there.
  const bool in_force = std::ranges::any_of(own, [&](const QueuedWork& work) {
    return work.run->id == last.run->id && core::may_hand_back(*work.run, work.task()) &&
           work.task().failures + 2 < definition_of(work).retry.max_attempts;
  });
  for (const QueuedWork& work : earlier) {
    const bool waived = core::final_verdict(work.task()).find("waived_by") != nullptr;
    list.offer(work, waived || superseded.contains(definition_of(work).id), in_force);
  }
}

// No other change of its run is to come, so a clean checkout now saves the final check a run.
bool is_last_merge(const QueuedWork& work, std::span<const QueuedWork> ahead,
                   std::span<const QueuedWork> own) {
  const core::Run& run = *work.run;
  if (core::is_each_job(run)) return true;  // it has few merges, and only the next list can tell
  if (run.goal) return false;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const core::Task& task = run.tasks[i];
    if (core::is_terminal(task.state) ||
        !std::ranges::binary_search(run.workflow->authors, task.definition) ||
        (run.definition_of(task).for_each && task.instance == core::kNoInstance))
      continue;
    const auto is_it = [&](const QueuedWork& other) { return other.run->id == run.id && other.index == i; };
    if (std::ranges::none_of(own, is_it) && std::ranges::none_of(ahead, is_it)) return false;
  }
  return true;
}

// What the project's tests have to show, in the place of these changes' own checks. Empty: those run.
Value::List tests_of_wave(std::span<const QueuedWork> own) {
  Value::List demanded;
  for (const QueuedWork& work : own) {
    const core::Run& run = *work.run;
    const orchestration::goals::Step* step = core::step_of(run, work.index);
    if (run.id != own[0].run->id || step == nullptr ||
        !orchestration::goals::is_shown_by_suite(*run.goal, *step) || !project_tests_request(run))
      return {};
    for (const auto index : step->requirements) {
      const auto& one = run.goal->requirements[index];
      demanded.push_back(demanded_tests(one));
      demanded.back().set("command", orchestration::goals::starter_test_command(*run.goal, {one.test}));
    }
  }
  return demanded;
}

Status add_checks(protocol::WorkItem& item, const QueuedWork& holder, std::span<const QueuedWork> ahead,
                  std::span<const QueuedWork> own) {
  Value agent_work;
  for (const QueuedWork& work : own) add_agent_work(agent_work, *work.run, work.task());
  // A goal's gate is another script at each merge; its project's tests have a comparison of their own.
  if (!agent_work.is_null() && !holder.run->goal) item.checks.set("agent_work", std::move(agent_work));
  if (!own.empty() && is_last_merge(own.back(), ahead, own)) item.checks.set("last_merge", true);
  for (const QueuedWork& work : own) add_separable_items(item, *work.run, work.task());
  CheckList list(item, holder, ahead);
  std::map<RunId, const QueuedWork*> last_of_runs;
  const Value::List of_wave = tests_of_wave(own);
  for (const QueuedWork& work : own) {
    // Where the project's tests give the evidence, even `true` would cost a workplace with its services.
    if (of_wave.empty() || !orchestration::goals::has_jobs(*work.run->goal))
      EZ_TRY(of_wave.empty() ? list.require_own(work) : list.require_nothing(work));
    last_of_runs[work.run->id] = &work;
  }
  for (const auto& [id, last] : last_of_runs) EZ_TRY(list.require_gate(*last->run, own));
  for (const auto& [id, last] : last_of_runs) EZ_TRY(list.require_goal_checks(*last, own, of_wave));
  for (const auto& [id, last] : last_of_runs) offer_earlier_checks(list, *last, ahead, own);
  return {};
}

}  // namespace

Status add_merge_queue(protocol::WorkItem& item, const QueuedWork& holder,
                       std::span<const QueuedWork> candidate) {
  const core::Task& task = holder.task();
  if (item.kind != protocol::WorkKind::kMerge || !task.get().queued) return {};
  const auto is_for_person = [](const QueuedWork& work) {
    return orchestration::leaves_conflicts_to_person(definition_of(work));
  };
  if (is_for_person(holder) || std::ranges::any_of(candidate, is_for_person))
    item.checks.set("merge_rules", false);
  const core::pb::QueuePlace& place = core::place_of(task);
  if (candidate.empty()) {
    item.merge.hand_back = core::may_hand_back(*holder.run, task);
    if (place.verdict() == core::pb::QueuePlace::FAILED)
      item.merge.verdict = parsed_or_null(place.evidence());
    return core::is_repairing(*holder.run, task) ? Status() : add_checks(item, holder, {}, {&holder, 1});
  }
  item.merge.trial = place.trial();
  item.merge.resolver.reset();
  item.model_gateway = {};
  for (const QueuedWork& work : candidate) item.merge.changes.push_back(change_of(work));
  const auto ahead = static_cast<std::size_t>(std::ranges::count_if(candidate, &QueuedWork::ahead));
  return add_checks(item, holder, candidate.first(ahead), candidate.subspan(ahead));
}

}  // namespace ez::engine
