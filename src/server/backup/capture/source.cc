#include "backup/capture/source.h"

#include <future>
#include <set>

#include "base/display_text.h"
#include "cluster/store/store.h"
#include "config/repository_source.h"
#include "core/snapshot.h"
#include "engine/engine.h"
#include "storage/blob_store.h"
#include "storage/files.h"

namespace ez::backup {
namespace {

constexpr std::size_t kMaxNotedRepositories = 20;
constexpr std::uint64_t kScratchMarginBytes = 64 << 20;

}  // namespace

Result<Moment> Moment::take(const Source& source, const std::function<Status()>& pin) {
  Moment moment;
  if (source.engine == nullptr) {
    EZ_TRY(pin());
    return moment;
  }
  Status pinned = Error(Code::ShuttingDown, "the server stops");
  // An engine that has stopped drops the function, which also ends the wait.
  auto done = std::make_shared<std::promise<void>>();
  const std::future<void> over = done->get_future();
  source.engine->read([&, signal = std::move(done)](const core::State& state) {
    pinned = pin();
    moment.state_ = std::make_shared<core::Frozen>(core::freeze(state));
    signal->set_value();
  });
  over.wait();
  EZ_TRY(pinned);
  return moment;
}

bool Moment::knows_attempt(std::string_view path) const {
  const std::size_t slash = path.find('/'), dot = path.rfind('.');
  const auto id = parse_run_id(path.substr(0, slash));
  if (!state_ || !id) return true;
  if (id->value >= state_->next_run) return false;
  const auto page = state_->pages.find(id->value / core::RunPage::kRuns);
  if (page == state_->pages.end() || dot == path.npos) return true;
  const Cow<core::Run>& run = page->second->runs[id->value % core::RunPage::kRuns];
  if (!run) return true;
  const std::uint32_t task = run->find(std::string(path.substr(slash + 1, dot - slash - 1)));
  return task != UINT32_MAX && cluster::leading_number(path.substr(dot + 1)) <= run->tasks[task].attempt;
}

void Moment::note_local_repositories(std::vector<std::string>& notes) const {
  if (!state_) return;
  std::set<std::string> paths;
  for (const auto& page : state_->pages) {
    for (const Cow<core::Run>& run : page.second->runs) {
      if (run && !run->repository.empty() && !config::is_mirrored(run->repository) &&
          paths.size() < kMaxNotedRepositories)
        paths.insert(run->repository);
    }
  }
  for (const std::string& path : paths)
    notes.push_back("Not included: the local repository " + printable(path) + ", which live runs need.");
}

Status check_scratch_room(const std::string& folder) {
  EZ_ASSIGN(const std::uint64_t room, storage::free_bytes(folder));
  if (room > storage::BlobLimits{}.reserve_bytes + kScratchMarginBytes) return {};
  return Error(Code::DiskFull, "the disk has no room for the backup's temporary copies");
}

}  // namespace ez::backup
