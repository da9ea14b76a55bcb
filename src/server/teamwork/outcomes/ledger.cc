#include "teamwork/outcomes/ledger.h"

#include "base/future.h"
#include "core/outcomes.h"
#include "core/selection.pb.h"
#include "engine/engine.h"

namespace ez::teamwork {
namespace {

// A repository that is created again counts from 1 again.
std::string pull_key_start(const core::pb::PullRecord& pull) {
  return pull.namespace_() + " " + std::to_string(pull.number()) + " " + std::to_string(pull.opened_ms()) +
         " ";
}

}  // namespace

void take_forge_state(const forge::PullRequest& request, core::pb::PullRecord& pull) {
  if (pull.state() == "merged") return;
  if (agents::is_object_id(request.head)) pull.set_head(request.head);
  if (!pull.stacked() && !request.base.empty()) pull.set_base(request.base);
  if (pull.state() == request.state) return;
  pull.set_state(request.state);
  pull.set_outcome(core::pb::PULL_OPEN);
  pull.clear_reverted_by();
  pull.set_ended_ms(request.state == "open" ? 0 : system_clock().now_ms());
  if (request.state != "merged") return;
  if (request.merged_ms > pull.requested_ms()) pull.set_ended_ms(request.merged_ms);
  if (agents::is_object_id(request.merge_commit)) pull.set_merge_commit(request.merge_commit);
  if (pull.head() == pull.pushed() && pull.foreign_pushes().empty()) pull.set_outcome(core::pb::PULL_MERGED);
}

Status Ledger::read(const std::function<void(const core::State&)>& look) const {
  const auto ask = [&](auto done) {
    ports_.engine.read([&look, done](const core::State& state) {
      look(state);
      done(true);
    });
  };
  const Result<bool> seen = future_of<bool>(ask).get();
  return seen.ok() ? Status() : Status(seen.error());
}

Result<SharedPull> Ledger::find(const core::pb::PullRecord& like) const {
  const std::string start = pull_key_start(like);
  SharedPull found;
  EZ_TRY(read([&](const core::State& state) {
    const auto& pulls = state.experience.pulls;
    for (auto at = pulls.lower_bound(start); at != pulls.end() && at->first.starts_with(start); ++at) {
      if (at->second->repository() == like.repository() || at->second->source() == like.source())
        found = at->second;
    }
  }));
  return found;
}

Result<bool> Ledger::replace(const SharedPull& before, core::pb::PullRecord after) {
  if (before && before->SerializeAsString() == after.SerializeAsString()) return false;
  const std::lock_guard lock(writing_);
  EZ_ASSIGN(const SharedPull present, find(after));
  const std::int64_t read_ms = before ? before->updated_ms() : 0;
  if ((present ? present->updated_ms() : 0) != read_ms)
    return Error(Code::Overloaded, "the record of " + after.url() + " has just changed");
  if (!before) after.set_key(pull_key_start(after) + after.repository());
  after.set_updated_ms(std::max(system_clock().now_ms(), read_ms + 1));
  core::pb::Command command;
  *core::facts_of(command).add_pulls() = std::move(after);
  EZ_TRY(ports_.propose(std::move(command)));
  return true;
}

Status Ledger::add(const core::pb::RepositoryPast& past) const {
  core::pb::Command command;
  *core::facts_of(command).add_pasts() = past;
  return ports_.propose(std::move(command));
}

}  // namespace ez::teamwork
