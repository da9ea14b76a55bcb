// The part of Previews that starts, watches and ends their runs.
#include <algorithm>

#include "base/future.h"
#include "base/json.h"
#include "base/thread_name.h"
#include "core/stored_workflow.h"
#include "engine/engine.h"
#include "previews/previews.h"

namespace ez::previews {
namespace {

constexpr std::chrono::milliseconds kKeeperLook{200};
constexpr std::chrono::milliseconds kKeeperRest{1'000};  // while nothing runs
constexpr std::int64_t kUnusedEnoughMs = 10'000;         // to give its slot to another preview

// `then` sees the reply on the engine's loop, before anything follows from the command.
Result<core::Reply> propose_and_wait(engine::Engine& engine, core::pb::Command command,
                                     const std::function<void(const core::Reply&)>& then = {}) {
  const auto ask = [&](auto done) {
    engine.propose(std::move(command), [done, then](const Result<core::Reply>& reply) {
      if (reply.ok() && reply->error) return done(*reply->error);
      if (reply.ok() && then) then(*reply);
      done(reply);
    });
  };
  return future_of<core::Reply>(ask).get();
}

Result<std::uint32_t> preview_workflow_version(engine::Engine& engine, const Source& source) {
  core::pb::Command command;
  core::pb::RegisterWorkflow& registered = *command.mutable_register_workflow();
  registered.set_namespace_(source.name_space);
  registered.set_canonical(source.canonical);
  registered.set_source(std::string(workflow_text()));
  const std::string name(workflow_of_job(JobKind::kPreview));
  const auto ask = [&](auto done) {
    engine.read([&, done](const core::State& state) {
      done(core::equal_version(core::versions_of(state, source.name_space, name), registered));
    });
  };
  EZ_ASSIGN(const std::uint32_t version, future_of<std::uint32_t>(ask).get());
  if (version != 0) return version;
  EZ_ASSIGN(const core::Reply reply, propose_and_wait(engine, std::move(command)));
  return reply.version;
}

// None when the product is not to blame: the next request starts it again.
std::optional<Error> failure_of_preview(const core::Run& run) {
  const core::TaskError& error = run.tasks[0].get().error;
  const CodeInfo* code = find_code(error.code);
  if (run.state != core::RunState::kFailed || error.code == "LEASE_EXPIRED" ||
      error.code == "SHUTTING_DOWN" || error.code == "SERVER_UNREACHABLE")
    return std::nullopt;
  if (run.tasks[0].attempt == 0)
    return Error(Code::Overloaded, "no worker of the type exec has taken the preview: " + error.message);
  return Error(code != nullptr ? code->code : Code::CommandFailed, error.message);
}

// A full worker that previews have more than half of, while tasks wait that it could do.
struct CrowdedWorker {
  std::vector<RunId> previews;
  bool work_waits = false;  // otherwise only previews do
};

std::vector<CrowdedWorker> crowded_workers(const core::State& state, const std::vector<RunId>& previews) {
  std::map<AgentId, std::vector<RunId>> held;
  std::map<core::ClassId, std::size_t> waiting;
  for (const RunId id : previews) {
    const core::Run* run = state.find_run(id);
    if (run == nullptr) continue;
    const core::Task& task = run->tasks[0];
    if (task.is_leased()) held[task.agent].push_back(id);
    if (task.state == core::TaskState::kReady) ++waiting[run->workflow->classes[0]];
  }
  std::vector<CrowdedWorker> crowded;
  for (auto& [id, runs] : held) {
    const auto agent = state.agents.find(id);
    if (agent == state.agents.end()) continue;
    const core::Agent& worker = agent->second;
    if (worker.running < worker.capacity || 2 * runs.size() <= worker.capacity) continue;
    // The slot of one that has just been stopped is about to be free.
    const auto cancelled = state.cancelled_leases.lower_bound({id, Fence{}});
    if (cancelled != state.cancelled_leases.end() && cancelled->first == id) continue;
    bool any = false, work = false;
    for (const core::ClassId served : worker.serves) {
      const core::AbilityClass& ability = state.classes[served];
      if (ability.turns.empty()) continue;  // nothing, or all of it is paused
      any = true;
      work = work || ability.ready > waiting[served];
    }
    if (any) crowded.push_back({std::move(runs), work});
  }
  return crowded;
}

}  // namespace

void Previews::keep() {
  name_thread("ez-previews");
  for (std::vector<RunId> runs;;) {
    std::vector<RunId> to_cancel;
    {
      std::unique_lock lock(mutex_);
      const auto pause = runs.empty() ? kKeeperRest : kKeeperLook;
      to_do_.wait_for(lock, pause, [this] { return wanted_ || stopping_; });
      if (stopping_) return;
      wanted_ = false;
      to_cancel.swap(to_cancel_);
    }
    for (const RunId run : to_cancel) {
      core::pb::Command command;
      command.mutable_control_run()->set_run(run.value);
      command.mutable_control_run()->set_action(core::pb::ControlRun::CANCEL);
      // It may be over already. Otherwise its worker is refused, and ends it.
      (void)propose_and_wait(ports_.engine, std::move(command));
    }
    launch_wanted();
    runs = retire_unused();
    notice_ends(runs);
    give_way(runs);
  }
}

void Previews::launch_wanted() {
  while (true) {
    std::unique_lock lock(mutex_);
    const auto next = std::ranges::find_if(previews_, [](const auto& each) {
      return each.second.state == State::kWaiting && each.second.launch == 0;
    });
    if (next == previews_.end()) return;
    const std::uint64_t number = next->second.launch = ++launches_;
    const std::shared_ptr<const Source> source = next->second.source;
    const std::string principal = next->second.opened_by;
    const bool yields = std::exchange(next->second.gave_way, false);
    lock.unlock();
    const Status launched = launch(*source, principal, number, yields);
    lock.lock();
    const auto same = previews_.find(source->name);
    if (!launched.ok() && same != previews_.end() && same->second.launch == number)
      halt(same->second, launched.error());
  }
}

Status Previews::launch(const Source& source, const std::string& principal, std::uint64_t number,
                        bool yields) {
  EZ_ASSIGN(const std::uint32_t version, preview_workflow_version(ports_.engine, source));
  core::pb::Command command;
  core::pb::StartRun& start = *command.mutable_start_run();
  start.set_namespace_(source.name_space);
  start.set_workflow(std::string(workflow_of_job(JobKind::kPreview)));
  start.set_version(version);
  start.set_inputs(to_json(source.inputs()));
  start.set_principal(principal);
  start.set_start_commit(source.commit);
  if (yields) start.set_priority(static_cast<std::uint32_t>(orchestration::Priority::kDeferred) + 1);
  const auto started = [this, name = source.name, number](const core::Reply& reply) {
    const std::lock_guard lock(mutex_);
    const auto same = previews_.find(name);
    if (same == previews_.end() || same->second.launch != number) return to_cancel_.push_back(reply.run);
    same->second.run = reply.run;
  };
  EZ_TRY(propose_and_wait(ports_.engine, std::move(command), started));
  return {};
}

// Gives the runs of those that go on.
std::vector<RunId> Previews::retire_unused() {
  const std::lock_guard lock(mutex_);
  const std::int64_t now_ms = ports_.clock.now_ms();
  std::vector<RunId> runs;
  for (auto at = previews_.begin(); at != previews_.end();) {
    Preview& preview = at->second;
    const bool expired = now_ms >= preview.expires_ms;
    const bool idle = preview.state == State::kRunning && now_ms - preview.used_ms >= settings_.idle_ms;
    if (preview.active() && (expired || idle || now_ms - preview.launched_ms >= settings_.lifetime_ms))
      halt(preview);
    if (preview.active() && preview.run.valid()) runs.push_back(preview.run);
    at = expired ? previews_.erase(at) : std::next(at);
  }
  return runs;
}

void Previews::notice_ends(const std::vector<RunId>& runs) {
  for (const RunId id : runs) {
    const auto run = future_of<Cow<core::Run>>([&](auto done) { ports_.engine.find_run(id, done); }).get();
    if (!run.ok() || !core::is_terminal((*run)->state)) continue;
    const std::lock_guard lock(mutex_);
    if (Preview* preview = of_run(id)) halt(*preview, failure_of_preview(**run));
  }
}

void Previews::give_way(const std::vector<RunId>& runs) {
  if (runs.empty()) return;
  const auto ask = [&](auto done) {
    ports_.engine.read([&runs, done](const core::State& state) { done(crowded_workers(state, runs)); });
  };
  const auto crowded = future_of<std::vector<CrowdedWorker>>(ask).get();
  if (!crowded.ok()) return;
  const std::lock_guard lock(mutex_);
  for (const CrowdedWorker& worker : *crowded) {
    Preview* least_used = nullptr;
    for (const RunId id : worker.previews) {
      Preview* preview = of_run(id);
      if (preview != nullptr && (least_used == nullptr || preview->used_ms < least_used->used_ms))
        least_used = preview;
    }
    if (least_used == nullptr) continue;
    const bool unused = least_used->state == State::kRunning &&
                        ports_.clock.now_ms() - least_used->used_ms >= kUnusedEnoughMs;
    if (!worker.work_waits && !unused) continue;
    halt(*least_used);
    least_used->gave_way = worker.work_waits;
  }
}

}  // namespace ez::previews
