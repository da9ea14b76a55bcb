#include "bare_core.h"

#include "orchestration/file/parse.h"

namespace ez::sim {

core::Reply BareCore::send(core::pb::Command command) {
  command.set_now_ms(now_ms_);
  command.set_jitter_seed(log_.size());
  log_.emplace_back(std::move(command), semantics);
  core::Effects effects;
  core::apply(state_, log_.back().first, LogIndex{log_.size()}, effects, semantics);
  for (const Cow<core::Run>& over : effects.finished) finished_[over->id] = over;
  return std::move(effects.reply);
}

void BareCore::add_workflow(const std::string& source) {
  const auto parsed = orchestration::parse_workflow(source);
  EZ_CHECK(parsed.ok(), parsed.diagnostics[0].to_string().c_str());
  core::pb::Command command;
  command.mutable_register_workflow()->set_namespace_("default");
  command.mutable_register_workflow()->set_canonical(orchestration::to_canonical(*parsed.workflow));
  send(std::move(command));
}

RunId BareCore::start_run(const std::string& workflow) {
  core::pb::Command command;
  command.mutable_start_run()->set_namespace_("default");
  command.mutable_start_run()->set_workflow(workflow);
  command.mutable_start_run()->set_inputs("{}");
  const core::Reply reply = send(std::move(command));
  EZ_CHECK(!reply.error, reply.error->to_string().c_str());
  return reply.run;
}

AgentId BareCore::add_agent(const std::string& name, const std::string& type, std::uint32_t capacity,
                            bool merges, bool metered) {
  core::pb::Command command;
  core::pb::RegisterAgent& agent = *command.mutable_register_agent();
  agent.set_name(name);
  agent.set_type(type);
  agent.set_capacity(capacity);
  agent.set_merges(merges);
  agent.set_metered(metered);
  return send(std::move(command)).agent;
}

std::vector<core::pb::Assign::Item> BareCore::ready_tasks() const {
  std::vector<core::pb::Assign::Item> items;
  state_.each_run([&](const Cow<core::Run>& live) {
    for (std::uint32_t i = 0; i < live->tasks.size(); ++i) {
      if (live->tasks[i].state != core::TaskState::kReady && !live->tasks[i].waits_for_merger()) continue;
      items.emplace_back().set_run(live->id.value);
      items.back().set_task(i);
    }
    return true;
  });
  return items;
}

std::vector<core::Lease> BareCore::assign(AgentId agent, const std::vector<core::pb::Assign::Item>& items) {
  core::pb::Command command;
  command.mutable_assign()->set_agent(agent.value);
  command.mutable_assign()->mutable_items()->Add(items.begin(), items.end());
  return send(std::move(command)).granted;
}

core::Reply::Result BareCore::report(const core::Lease& lease, core::pb::ReportResult result) {
  result.set_fence(lease.fence.value);
  result.set_run(lease.run.value);
  core::pb::Command command;
  *command.mutable_report_result() = std::move(result);
  return send(std::move(command)).result;
}

std::int64_t BareCore::draw(const core::Lease& lease, std::int64_t need, std::int64_t want) {
  core::pb::Command command;
  command.mutable_draw_allowance()->set_fence(lease.fence.value);
  command.mutable_draw_allowance()->set_need_microusd(need);
  command.mutable_draw_allowance()->set_want_microusd(want);
  command.mutable_draw_allowance()->set_fresh(true);
  return send(std::move(command)).microusd;
}

bool BareCore::call_model(const core::Lease& lease, std::int64_t need, std::int64_t cost) {
  const std::int64_t drawn = draw(lease, need, 4 * need);
  if (drawn == 0) return false;
  core::pb::Command meter;
  core::pb::MeterUsage::Row& row = *meter.mutable_meter_usage()->add_rows();
  row.set_fence(lease.fence.value);
  row.set_cost_microusd(cost);
  core::pb::MeterUsage::Return& rest = *meter.mutable_meter_usage()->add_returns();
  rest.set_fence(lease.fence.value);
  rest.set_microusd(drawn - cost);
  send(std::move(meter));
  return true;
}

void BareCore::pass(std::int64_t ms) {
  now_ms_ += ms;
  core::pb::Command command;
  command.mutable_tick()->set_limit(1'000);
  send(std::move(command));
}

void BareCore::sleep(std::int64_t ms, bool disk_full) {
  now_ms_ += ms;
  core::pb::Command command;
  command.mutable_note_sleep()->set_slept_ms(ms);
  command.mutable_note_sleep()->set_disk_full(disk_full);
  send(std::move(command));
  pass(0);
}

void BareCore::begin_snapshot() { snapshot_ = core::freeze(state_); }

void BareCore::replay(core::State& state, std::size_t first) const {
  for (std::size_t i = first; i < log_.size(); ++i) {
    core::Effects effects;
    core::apply(state, log_[i].first, LogIndex{i + 1}, effects, log_[i].second);
  }
}

bool BareCore::crash() {
  if (!snapshot_) begin_snapshot();
  std::string bytes;
  const Status written = core::encode_snapshot(*snapshot_, [&](std::string_view piece) {
    bytes += piece;
    return Status();
  });
  core::State recovered;
  const auto read = [&]() -> Result<std::string> { return std::exchange(bytes, {}); };
  if (!written.ok() || !core::decode_snapshot(read, recovered).ok()) return false;
  recovered.applied = snapshot_->applied;
  replay(recovered, snapshot_->applied.value);
  snapshot_.reset();
  const bool same = core::state_hash(recovered) == core::state_hash(state_);
  state_ = std::move(recovered);
  return same;
}

bool BareCore::equals_its_replay() const {
  core::State replayed;
  replay(replayed, 0);
  return core::state_hash(replayed) == core::state_hash(state_);
}

const core::Run& BareCore::run(RunId id) const {
  const core::Run* live = state_.find_run(id);
  return live != nullptr ? *live : *finished_.at(id);
}

}  // namespace ez::sim
