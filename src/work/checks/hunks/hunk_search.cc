#include "checks/hunks/hunk_search.h"

#include <numeric>
#include <utility>

namespace ez::agents::checks {
namespace {

constexpr std::size_t kFewHunks = 3;  // are tried one by one

}  // namespace

HunkSearch::HunkSearch(const std::vector<bool>& suspect, std::vector<bool> linked, bool narrow)
    : narrow_(narrow), linked_(std::move(linked)), verdicts_(suspect.size(), HunkVerdict::kUntried) {
  for (const bool wanted : {true, false}) {
    for (std::size_t hunk = 0; hunk < suspect.size(); ++hunk) {
      if (suspect[hunk] == wanted) singles_.push_back(hunk);
    }
  }
  if (suspect.size() <= kFewHunks || !suspect[singles_.front()]) return;
  // Some hunk makes the check pass, so undoing all of them would tell nothing.
  const std::size_t most = suspect[singles_.back()] ? suspect.size() / 2 : suspect.size();
  for (; suspects_.size() < most && suspect[singles_.front()]; singles_.pop_front())
    suspects_.push_back(singles_.front());
  parts_.push_back(suspects_);
}

void HunkSearch::record_pass_without_all() {
  singles_.clear();
  parts_.clear();
  HunkTrial all{std::vector<std::size_t>(verdicts_.size())};
  std::iota(all.hunks.begin(), all.hunks.end(), 0);
  record(all, HunkVerdict::kUntested);
}

std::optional<HunkTrial> HunkSearch::next(bool full) {
  HunkTrial trial{{}, narrow_ && !full && parts_.empty() && !singles_.empty()};
  if (!trial.narrow && !parts_.empty()) {
    trial.hunks = std::move(parts_.back());
    parts_.pop_back();
  } else if (!trial.narrow && !pool_.empty()) {
    trial.hunks = std::exchange(pool_, {});
  } else if (!singles_.empty()) {
    trial.hunks.push_back(singles_.front());
    singles_.pop_front();
  } else {
    return std::nullopt;
  }
  return trial;
}

void HunkSearch::record(const HunkTrial& trial, HunkVerdict verdict) {
  const std::vector<std::size_t>& hunks = trial.hunks;
  if (trial.narrow && verdict == HunkVerdict::kUntested) {
    pool_.push_back(hunks.front());
  } else if (hunks.size() == 1) {
    verdicts_[hunks.front()] = verdict;
  } else if (verdict == HunkVerdict::kUntested) {
    for (auto hunk = hunks.rbegin(); hunk != hunks.rend(); ++hunk) {
      if (linked_[*hunk]) {
        parts_.push_back({*hunk});
      } else {
        verdicts_[*hunk] = verdict;
      }
    }
  } else if (narrow_ && hunks == suspects_) {
    singles_.insert(singles_.begin(), hunks.begin(), hunks.end());
    suspects_.clear();
  } else if (hunks.size() <= kFewHunks) {
    for (std::size_t i = hunks.size(); i > 0; --i) parts_.push_back({hunks[i - 1]});
  } else {
    const auto middle = hunks.begin() + std::ssize(hunks) / 2;
    parts_.emplace_back(middle, hunks.end());
    parts_.emplace_back(hunks.begin(), middle);
  }
}

}  // namespace ez::agents::checks
