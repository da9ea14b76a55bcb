#include "api/overlap_board.h"

namespace ez::api {
namespace {

constexpr std::size_t kMaxWatchedAttempts = 1'000;
constexpr std::size_t kMaxOverlapsOfAttempt = 20;
constexpr std::size_t kMaxOverlapWarnings = 3;

}  // namespace

const core::Lease* working_lease(const core::State& state, Fence fence) {
  const auto found = state.leases.find(fence);
  return found == state.leases.end() || found->second.cancelled ? nullptr : &found->second;
}

void OverlapBoard::post(const core::State& state, Fence fence, orchestration::overlap::Footprint footprint) {
  std::erase_if(entries_, [&](const auto& entry) { return working_lease(state, entry.first) == nullptr; });
  if (entries_.size() < kMaxWatchedAttempts || entries_.contains(fence))
    entries_[fence].footprint = std::move(footprint);
}

std::vector<OverlapBoard::Overlap> OverlapBoard::overlaps_of(const core::State& state,
                                                             const core::Lease& lease) const {
  std::vector<Overlap> found;
  const auto own = entries_.find(lease.fence);
  if (own == entries_.end()) return found;
  const core::Run& run = *state.find_run(lease.run);
  for (const auto& [fence, entry] : entries_) {
    const core::Lease* other = working_lease(state, fence);
    if (other == nullptr || fence == lease.fence) continue;
    const core::Run& its_run = *state.find_run(other->run);
    if (its_run.workflow->name_space != run.workflow->name_space || its_run.repository != run.repository)
      continue;
    auto meeting = orchestration::overlap::meeting_of(own->second.footprint, entry.footprint);
    if (!meeting.files.empty()) found.push_back({other, std::move(meeting)});
    if (found.size() == kMaxOverlapsOfAttempt) break;
  }
  return found;
}

bool OverlapBoard::take_warning(Fence fence, Fence of_other) {
  std::set<Fence>& warned_of = entries_.at(fence).warned_of;
  return warned_of.size() < kMaxOverlapWarnings && warned_of.insert(of_other).second;
}

}  // namespace ez::api
