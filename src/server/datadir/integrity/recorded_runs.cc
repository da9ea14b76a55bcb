#include "datadir/integrity/recorded_runs.h"

#include "core/snapshot.h"
#include "core/stored_workflow.h"
#include "datadir/format/encrypted_log.h"
#include "datadir/integrity/looking.h"
#include "engine/kernel.h"
#include "log/disk_posix.h"
#include "log/read_only_log.h"
#include "storage/history.h"

namespace ez::datadir {
namespace {

class RunsBeyondHistory final : public engine::KernelListener {
 public:
  RunsBeyondHistory(LogIndex position, std::function<void(const core::Run&)> visit)
      : position_(position), visit_(std::move(visit)) {}

  void finished(const Cow<core::Run>& run, LogIndex index) override {
    if (index > position_) visit_(*run);
  }
  void changed(std::span<const core::RunEvent>, std::uint64_t) override {}
  void blobs_referenced(const std::string&, const std::vector<std::string>&) override {}
  void cancel_work(const core::Lease&) override {}
  void leadership(Epoch, bool) override {}
  void failed(const Error&) override {}

 private:
  const LogIndex position_;
  const std::function<void(const core::Run&)> visit_;
};

}  // namespace

Result<RecordedRuns> read_recorded_runs(const std::string& data, const security::Keyring* keys,
                                        const std::function<void(const core::Run&, bool)>& visit) {
  EZ_ASSIGN(auto commands, log::open_read_only_log(log::posix_disk(), data + "/log"));
  commands = encrypted_log(std::move(commands), keys, "log");
  return replay_recorded_runs(data, *commands, keys, visit);
}

Result<RecordedRuns> replay_recorded_runs(const std::string& data, log::Log& commands,
                                          const security::Keyring* keys,
                                          const std::function<void(const core::Run&, bool)>& visit) {
  const auto opened = look_into_database(data, "history.db", false);
  storage::Database* const history = opened.ok() ? opened->get() : nullptr;
  LogIndex position;
  if (history != nullptr) {
    if (const auto applied = database_number(*history, "SELECT applied FROM position"); applied.ok())
      position = LogIndex{static_cast<std::uint64_t>(*applied)};
  }
  RunsBeyondHistory listener(position, [&visit](const core::Run& run) { visit(run, false); });
  engine::Kernel kernel({}, commands, system_clock(), system_random(), listener);
  EZ_TRY(kernel.recover(position));
  while (!kernel.leading() && !kernel.failure()) commands.poll({});
  if (const auto& failure = kernel.failure()) return *failure;
  const core::State& state = kernel.state();
  RecordedRuns recorded;
  recorded.next_run = state.next_run;
  state.each_run([&visit](const Cow<core::Run>& run) {
    visit(*run, false);
    return true;
  });
  for (const auto& [name, versions] : state.workflows) {
    for (const auto& version : versions) {
      for (const std::string& hash : version->file_hashes())
        recorded.workflow_files.emplace_back("workflow/" + name.first, hash);
    }
  }
  if (history == nullptr) return recorded;
  [[maybe_unused]] const Status told_by_its_own_check =
      storage::History::each_record(*history, keys, [&](RunId id, std::string_view record) {
        const auto run = core::decode_run(record, state);
        if (id.value >= state.next_run || state.find_run(id) != nullptr || !run.ok()) {
          recorded.strays.push_back(id);
        } else {
          visit(*run, true);
        }
      });
  return recorded;
}

}  // namespace ez::datadir
