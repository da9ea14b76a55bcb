#include "serving/cluster/loss_leap.h"

#include <future>

#include "base/json.h"
#include "cluster/member/store_loss.h"
#include "core/snapshot.h"
#include "datadir/format/encrypted_log.h"
#include "engine/engine.h"
#include "serving/cluster/history_archive.h"
#include "serving/cluster/member_stores.h"
#include "storage/shared_logs.h"
#include "telemetry/log.h"

namespace ez::serving {
namespace {

Result<core::Frozen> frozen_state_of(engine::Engine& engine) {
  const auto frozen = std::make_shared<std::promise<core::Frozen>>();
  auto answer = frozen->get_future();
  engine.read([frozen](const core::State& state) { frozen->set_value(core::freeze(state)); });
  while (answer.wait_for(std::chrono::milliseconds(100)) != std::future_status::ready) {
    if (const auto failure = engine.failure()) return *failure;
  }
  return answer.get();
}

// A bucket still has the output of lost attempts, whose numbers the run will use again.
Status remove_lost_output(storage::ObjectStore& objects, const core::Run& run) {
  const std::string folder = storage::kSharedLogs + to_text(run.id) + "/";
  for (std::string after;;) {
    EZ_ASSIGN(const auto pieces, objects.list(folder, after));
    if (pieces.empty()) return {};
    after = pieces.back().name;
    for (const storage::ObjectInfo& piece : pieces) {
      const std::string name = piece.name.substr(folder.size());
      const std::size_t dot = name.rfind('.');
      const std::uint32_t task = run.find(name.substr(0, dot));
      if (task == UINT32_MAX || cluster::leading_number(name.substr(dot + 1)) > run.tasks[task].attempt)
        EZ_TRY(objects.remove(piece.name));
    }
  }
}

}  // namespace

Result<std::string> leap_after_loss(const std::string& data, const security::SecurityFile& file,
                                    cluster::Backing& backing, const std::shared_ptr<cluster::Term>& term,
                                    std::uint32_t semantics) {
  EZ_ASSIGN(const std::string stored, backing.store->get(cluster::kLossKey));
  if (stored.empty()) return std::string();
  cluster::StoreLoss loss = cluster::StoreLoss::parse(stored);
  EZ_ASSIGN(const std::uint64_t last, cluster::last_command_index(*backing.store));
  if (last >= loss.resume_index()) return std::string();

  datadir::Stores stores;
  EZ_ASSIGN(stores.keys, datadir::configured_data_keys(data, file));
  EZ_ASSIGN(const cluster::ReplicatedLog* const replayed, open_member_stores(data, backing, nullptr, stores));
  HistoryArchive archive(backing, *term, *replayed, stores);
  engine::Engine engine({.follows = true}, std::move(stores.log), *stores.history, stores.blobs.get(),
                        system_clock(), system_random());
  engine.tell(&archive);
  EZ_TRY(engine.start());
  EZ_ASSIGN(core::Frozen state, frozen_state_of(engine));
  engine.stop();
  EZ_TRY(archive.flush());
  for (const auto& [number, page] : state.pages) {
    for (const Cow<core::Run>& run : page->runs) {
      if (!term->certain()) return Error(Code::NotLeader, "this server cannot confirm that it still leads");
      if (run) EZ_TRY(remove_lost_output(*backing.objects, *run));
    }
  }

  loss.late = loss.late || (last > loss.kept_index && loss.seen_index > loss.kept_index);
  loss.kept_until_ms = state.now_ms;
  loss.kept_run = state.next_run;
  loss.live_runs = engine.counters().live_runs;
  backing.witness->note(cluster::NextNumbers{state.next_run, state.next_agent, state.next_fence});
  backing.witness->note(loss.seen);
  loss.seen = backing.witness->numbers();
  EZ_TRY(term->advance(cluster::kLossKey, stored, to_json(loss.view())));

  const cluster::NextNumbers next = loss.resume_numbers();
  state.next_run = next.run;
  state.next_agent = next.agent;
  state.next_fence = next.fence;
  state.applied = LogIndex{loss.resume_index()};
  state.semantics = semantics;
  EZ_ASSIGN(auto provider,
            cluster::ReplicatedLog::open(*backing.store, *backing.objects, system_clock(), "commands", term));
  provider->allow_leap();
  const auto commands = datadir::encrypted_log(std::move(provider), stores.keys.get(), "log");
  EZ_ASSIGN(const auto writer, commands->begin_snapshot(state.applied, term->epoch()));
  EZ_TRY(core::encode_snapshot(state, [&writer](std::string_view piece) { return writer->write(piece); }));
  EZ_TRY(writer->commit());
  EZ_LOG(kError, "cluster", loss.summary());
  return loss.summary();
}

}  // namespace ez::serving
