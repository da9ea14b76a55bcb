#include "engine/workflow_archive.h"

#include <deque>

#include "storage/swap_file.h"

namespace ez::engine {
namespace {

constexpr std::size_t kMinCachedVersions = 4;  // however large they are

std::size_t estimated_bytes(const core::WorkflowVersion& version) {
  return version.source.size() + 3 * version.canonical.size() + sizeof(orchestration::Workflow) +
         version.definition->tasks.size() * sizeof(orchestration::Task);
}

class SwappedWorkflows final : public core::WorkflowArchive {
 public:
  SwappedWorkflows(const std::string& folder, std::size_t cache_bytes) : file_(folder), limit_(cache_bytes) {}

  std::optional<std::uint64_t> put(std::string_view record) override {
    const auto place = file_.append(record);
    return place.ok() ? std::optional(*place) : std::nullopt;
  }

  std::string get(std::uint64_t place, std::size_t size) const override {
    auto record = file_.read(place, size);
    EZ_CHECK(record.ok(),
             "the data directory's disk lost a temporary file; a restart rebuilds it from the log");
    return std::move(*record);
  }

  void cache(std::shared_ptr<const core::WorkflowVersion> version) override {
    const std::lock_guard lock(mutex_);
    bytes_ += estimated_bytes(*version);
    cached_.push_back(std::move(version));
    while (bytes_ > limit_ && cached_.size() > kMinCachedVersions) {
      bytes_ -= estimated_bytes(*cached_.front());
      cached_.pop_front();
    }
  }

 private:
  storage::SwapFile file_;
  const std::size_t limit_;
  std::mutex mutex_;
  std::deque<std::shared_ptr<const core::WorkflowVersion>> cached_;
  std::size_t bytes_ = 0;
};

}  // namespace

std::shared_ptr<core::WorkflowArchive> make_workflow_archive(const std::string& folder,
                                                             std::size_t cache_bytes) {
  return std::make_shared<SwappedWorkflows>(folder, cache_bytes);
}

}  // namespace ez::engine
