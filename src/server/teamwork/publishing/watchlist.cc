#include "teamwork/publishing/watchlist.h"

#include <algorithm>

#include "base/ascii.h"

namespace ez::teamwork {
namespace {

constexpr std::int64_t kFewRuns = 8;
constexpr std::size_t kTurnsPerPoll = 4;  // among more than a few
constexpr std::size_t kWorthAList = 3;    // followed pull requests of one repository
constexpr std::size_t kListedPerPoll = 300;
constexpr std::chrono::milliseconds kEventDelay{200};  // one act sends several webhooks
constexpr std::chrono::milliseconds kEventGap{2'000};

bool is_named_by(const forge::WebhookSubject& subject, const WatchedRequest& request) {
  return std::ranges::count(subject.requests, request.number) > 0 ||
         std::ranges::count(subject.commits, request.head) > 0 ||
         std::ranges::count(subject.branches, request.branch) > 0;
}

std::string text_of_number(const std::map<std::int64_t, std::string>& texts, std::int64_t number) {
  const auto found = texts.find(number);
  return found == texts.end() ? "" : found->second;
}

}  // namespace

std::string request_stamp(const forge::PullRequest& request, const std::string& queue_commit) {
  if (request.state != "open") return "";
  return std::to_string(request.updated_ms) + " " + request.head + " " + request.base + " " + queue_commit;
}

void Watchlist::watch(const core::Run& run, const forge::ForgeSettings& forge,
                      std::vector<WatchedRequest> requests) {
  const std::lock_guard lock(mutex_);
  const bool is_new = !entries_.contains(run.id);
  Entry& entry = entries_[run.id];
  entry.name_space = run.workflow->namespace_name;
  entry.forge = forge.name;
  entry.poll = std::chrono::milliseconds(forge.poll_ms);
  entry.read = Time::clock::now();
  if (requests != entry.requests) entry.changed = entry.read;
  entry.requests = std::move(requests);
  const std::string job = "forge " + forge.name;
  // The sweep may just be ending, for lack of runs.
  if (is_new && runs_at(forge.name) == 1) jobs_.wake(job);
  jobs_.add(job, [this, name = forge.name, listings = std::map<Repository, Listing>()]() mutable {
    return sweep(name, listings);
  });
}

void Watchlist::forget(RunId run) {
  const std::lock_guard lock(mutex_);
  entries_.erase(run);
}

void Watchlist::take_webhook(const forge::WebhookSubject& subject) {
  const std::lock_guard lock(mutex_);
  const std::string repository = lower(subject.repository);
  std::vector<RunId> named, touched, elsewhere;
  bool is_followed = false;
  for (const auto& [run, entry] : entries_) {
    for (const WatchedRequest& request : entry.requests) {
      if (lower(request.repository) != repository) {
        if (is_named_by(subject, request)) elsewhere.push_back(run);
        continue;
      }
      is_followed = true;
      if (is_named_by(subject, request)) named.push_back(run);
      if (subject.is_about_repository ||
          (subject.is_push && std::ranges::count(subject.branches, request.base) > 0))
        touched.push_back(run);
    }
  }
  if (!is_followed) touched = elsewhere;  // its repository may have been renamed
  // What concerns many is left to polling.
  if (named.empty() && touched.size() == 1) named = touched;
  for (const RunId run : named) {
    Entry& entry = entries_.at(run);
    entry.changed = Time::clock::now();
    if (entry.due) continue;
    entry.called = std::max(entry.changed + kEventDelay, entry.called + kEventGap);
    wake(run, entry, entry.called);
  }
}

Jobs::Pause Watchlist::take_turn(RunId run) {
  const std::lock_guard lock(mutex_);
  const auto found = entries_.find(run);
  if (found == entries_.end() || !found->second.due) return {};
  Entry& entry = found->second;
  const Time now = Time::clock::now();
  if (*entry.due > now) return std::chrono::ceil<std::chrono::milliseconds>(*entry.due - now);
  entry.due.reset();
  entry.read = now;
  return Jobs::Pause(0);
}

bool Watchlist::is_crowded(RunId run) const {
  const std::lock_guard lock(mutex_);
  const auto found = entries_.find(run);
  return found != entries_.end() && runs_at(found->second.forge) > kFewRuns;
}

std::int64_t Watchlist::runs_at(const std::string& forge) const {
  return std::ranges::count_if(entries_, [&](const auto& each) { return each.second.forge == forge; });
}

void Watchlist::wake(RunId run, Entry& entry, Time due) {
  entry.due = std::min(due, entry.due.value_or(due));
  jobs_.wake(to_text(run));
}

Jobs::Pause Watchlist::sweep(const std::string& forge, std::map<Repository, Listing>& listings) {
  Jobs::Pause poll;
  std::map<Repository, std::size_t> followed;
  {
    const std::lock_guard lock(mutex_);
    for (const auto& [run, entry] : entries_) {
      if (entry.forge != forge) continue;
      poll = entry.poll;
      for (const WatchedRequest& request : entry.requests) ++followed[{entry.name_space, request.repository}];
    }
    if (runs_at(forge) <= kFewRuns) followed.clear();
    wake_in_turn(forge);
  }
  std::erase_if(listings, [&](const auto& each) { return !followed.contains(each.first); });
  for (const auto& [repository, count] : followed) {
    if (count >= kWorthAList) compare_list(repository, listings[repository]);
  }
  return poll;
}

// The longer a pull request has been quiet, the less often it is read.
void Watchlist::wake_in_turn(const std::string& forge) {
  const std::int64_t runs = runs_at(forge);
  const Time now = Time::clock::now();
  std::vector<std::pair<double, RunId>> overdue;
  for (const auto& [run, entry] : entries_) {
    if (entry.forge != forge || entry.due) continue;
    const Time::duration least = entry.poll / 4;
    const Time::duration most = runs <= kFewRuns ? least : Time::duration(entry.poll * runs / 2);
    const Time::duration interval = std::clamp<Time::duration>((now - entry.changed) / 4, least, most);
    if (now - entry.read >= interval)
      overdue.emplace_back(std::chrono::duration<double>(now - entry.read) / interval, run);
  }
  std::sort(overdue.rbegin(), overdue.rend());
  if (runs > kFewRuns) overdue.resize(std::min(overdue.size(), kTurnsPerPoll));
  for (const auto& each : overdue) wake(each.second, entries_.at(each.second), now);
}

// A failure is left to the runs, which meet and show it in their turn.
void Watchlist::compare_list(const Repository& repository, Listing& listing) {
  if (listing.rest > 0) {
    --listing.rest;
    return;
  }
  const auto project = ports_.forges.project(repository.first, repository.second);
  if (!project.ok()) return;
  const auto open = (*project)->open_requests();
  if (!open.ok()) return;
  const auto queue = (*project)->merge_queue();
  Listing now{{}, true, open->size() / kListedPerPoll};
  for (const forge::PullRequest& request : *open)
    now.stamps[request.number] =
        request_stamp(request, queue.ok() ? text_of_number(*queue, request.number) : "");
  const auto has_changed = [&](const WatchedRequest& request) {
    if (request.repository != repository.second) return false;
    const std::string stamp = text_of_number(now.stamps, request.number);
    if (request.stamp == stamp) return false;
    if (listing.is_known) return stamp != text_of_number(listing.stamps, request.number);
    return request.stamp || stamp.find(request.head) == std::string::npos;
  };
  const std::lock_guard lock(mutex_);
  for (auto& [run, entry] : entries_) {
    if (entry.name_space == repository.first && std::ranges::any_of(entry.requests, has_changed))
      wake(run, entry, Time::clock::now());
  }
  listing = std::move(now);
}

}  // namespace ez::teamwork
