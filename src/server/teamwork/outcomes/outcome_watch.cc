#include "teamwork/outcomes/outcome_watch.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/clock.h"
#include "core/selection.pb.h"
#include "core/state.h"
#include "teamwork/outcomes/judge.h"
#include "teamwork/outcomes/past.h"
#include "telemetry/log.h"

namespace ez::teamwork {
namespace {

constexpr char kOutcomeJob[] = "outcomes";
constexpr std::int64_t kOutcomeWatchMs = 365LL * 24 * 3'600'000;  // after a record's last change
constexpr std::int64_t kClosedWatchMs = 30LL * 24 * 3'600'000;
constexpr std::int64_t kMostQuietPolls = 120;
constexpr std::int64_t kLeastVisitGapMs = 200;
constexpr std::int64_t kRestPerVisitTime = 4;
constexpr std::int64_t kLongestWatchPauseMs = 60'000;
constexpr std::uint32_t kQuickRetries = 5;
constexpr std::size_t kMaxOutcomeEvents = 10'000;

std::string request_event(const std::string& repository, std::int64_t number) {
  return lower(repository) + "#" + std::to_string(number);
}

std::string branch_event(const std::string& repository, const std::string& branch) {
  return lower(repository) + " " + branch;
}

// Watching keeps no mirror from being removed. The next run on the repository brings it back.
Result<agents::Git> open_any_source(const Ports& ports, const std::vector<SharedPull>& pulls) {
  std::set<std::string> tried;
  for (const SharedPull& pull : pulls) {
    if (!tried.insert(pull->source()).second) continue;
    const agents::RunRepository run{pull->namespace_(), pull->source(), {}};
    EZ_TRY(ports.mirrors.restore(run));
    const std::vector<std::string> mirrors = ports.mirrors.folders_of(run);
    auto git = agents::Git::open(mirrors.empty() ? pull->source() : mirrors.front());
    if (git.ok() && (mirrors.empty() || git->top().empty())) return git;
  }
  return Error(Code::RepositoryInvalid, "the server has no copy of the repository any more");
}

Result<bool> obtain_commit(const Ports& ports, const std::string& name_space, const agents::Git& git,
                           const config::RepositorySource& remote, const std::string& commit) {
  if (!agents::is_object_id(commit)) return false;
  EZ_ASSIGN(const std::string here, git.commit_of(commit));
  if (!here.empty()) return true;
  const auto fetched = ports.mirrors.fetch(name_space, git, remote, commit);
  if (fetched.ok()) return true;
  // Only a forge that answers can be said to lack it.
  EZ_TRY(ports.mirrors.fetch(name_space, git, remote, ""));
  // cppcheck-suppress identicalConditionAfterEarlyExit ; the forge may have come back since
  return ports.mirrors.fetch(name_space, git, remote, commit).ok();
}

}  // namespace

void OutcomeWatch::wake() {
  if (!jobs_.wake(kOutcomeJob)) jobs_.add(kOutcomeJob, [this] { return turn(); });
}

void OutcomeWatch::take_webhook(const forge::WebhookSubject& subject) {
  const std::lock_guard lock(mutex_);
  if (events_.size() >= kMaxOutcomeEvents || jobs_.size() == 0) return;
  for (const std::int64_t number : subject.requests)
    events_.insert(request_event(subject.repository, number));
  for (const std::string& branch : subject.branches) events_.insert(branch_event(subject.repository, branch));
  if (!events_.empty()) jobs_.wake(kOutcomeJob);
}

Result<std::map<std::string, OutcomeWatch::Subject>> OutcomeWatch::subjects() const {
  std::vector<std::pair<SharedPull, bool>> pulls;  // and whether a run follows it
  decltype(core::Experience::pasts) pasts;
  EZ_TRY(ledger_.read([&](const core::State& state) {
    pasts = state.experience.pasts;
    for (const auto& [key, pull] : state.experience.pulls)
      pulls.emplace_back(pull, state.find_run(RunId{pull->run()}) != nullptr);
  }));
  std::map<std::string, Subject> all;
  const std::int64_t now_ms = system_clock().now_ms();
  for (const auto& [pull, is_followed] : pulls) {
    const std::int64_t age_ms = now_ms - pull->updated_ms();
    if (age_ms > (pull->outcome() == core::pb::PULL_REJECTED ? kClosedWatchMs : kOutcomeWatchMs)) continue;
    if (pull->state() != "merged" && !is_followed)
      all[pull->key()] = {
          false, false, request_event(pull->repository(), pull->number()), {pull}, pull->updated_ms()};
    if (pull->state() == "open") continue;
    const std::string event = branch_event(pull->repository(), pull->base());
    Subject& branch = all[pull->namespace_() + " " + event];
    branch.is_branch = true;
    branch.has_past = pasts.contains({pull->namespace_(), pull->repository()});
    branch.event = event;
    branch.pulls.push_back(pull);
    branch.updated_ms = std::max(branch.updated_ms, pull->updated_ms());
  }
  return all;
}

void OutcomeWatch::note_calls(const std::map<std::string, Subject>& all) {
  std::erase_if(visits_, [&](const auto& each) { return !all.contains(each.first); });
  const auto is_unjudged = [](const SharedPull& pull) { return pull->outcome() == core::pb::PULL_OPEN; };
  const std::lock_guard lock(mutex_);
  for (const auto& [name, subject] : all) {
    Visit& visit = visits_[name];
    if (events_.contains(subject.event)) visit.is_called = true;
    if (std::exchange(visit.updated_ms, subject.updated_ms) == subject.updated_ms) continue;
    if (!subject.is_branch) {
      visit.at_ms = subject.updated_ms;
    } else if (!subject.has_past || std::ranges::any_of(subject.pulls, is_unjudged)) {
      visit.is_called = true;
    }
    visit.tip.clear();
  }
  events_.clear();
}

Jobs::Pause OutcomeWatch::turn() {
  const auto all = subjects();
  if (!all.ok()) return std::chrono::seconds(1);
  note_calls(*all);
  if (all->empty()) return {};
  const std::int64_t now_ms = system_clock().now_ms();
  std::int64_t next_ms = now_ms + kLongestWatchPauseMs;
  const std::string* chosen = nullptr;
  std::int64_t* allowance_ms = nullptr;
  double most_overdue = -1;
  for (const auto& [name, subject] : *all) {
    const auto project =
        ports_.forges.project(subject.pulls[0]->namespace_(), subject.pulls[0]->repository());
    if (!project.ok()) continue;
    const forge::ForgeSettings& forge = (*project)->settings();
    const Visit& visit = visits_[name];
    std::int64_t& polled_ms = polled_ms_[{forge.name, subject.is_branch}];
    // The longer it has been quiet, the less often it is read.
    const std::int64_t interval_ms =
        visit.is_called
            ? 1
            : std::clamp((now_ms - subject.updated_ms) / 4, forge.poll_ms, kMostQuietPolls * forge.poll_ms);
    const std::int64_t due_ms = std::max(
        {visit.rested_ms, visit.at_ms + interval_ms, visit.is_called ? 0 : polled_ms + forge.poll_ms});
    next_ms = std::min(next_ms, due_ms);
    const double overdue = static_cast<double>(now_ms - visit.at_ms) / static_cast<double>(interval_ms);
    if (due_ms > now_ms || overdue <= most_overdue) continue;
    most_overdue = overdue;
    chosen = &name;
    allowance_ms = visit.is_called ? nullptr : &polled_ms;
  }
  if (chosen == nullptr) return std::chrono::milliseconds(std::max(next_ms - now_ms, kLeastVisitGapMs));
  if (allowance_ms != nullptr) *allowance_ms = now_ms;
  serve(all->at(*chosen), visits_[*chosen]);
  return Jobs::Pause(0);
}

void OutcomeWatch::serve(const Subject& subject, Visit& visit) {
  visit.at_ms = system_clock().now_ms();
  const Status done = subject.is_branch ? read_branch(subject, visit) : read_request(subject.pulls[0]);
  const std::int64_t now_ms = system_clock().now_ms();
  visit.rested_ms =
      now_ms + std::clamp(kRestPerVisitTime * (now_ms - visit.at_ms), kLeastVisitGapMs, kLongestWatchPauseMs);
  if (done.ok() || visit.backoff.failures() >= kQuickRetries) visit.is_called = false;
  if (done.ok()) {
    visit.backoff = {};
    return;
  }
  if (visit.backoff.failures() == 0 && !ports_.stop.cancelled())
    EZ_LOG(kWarning, "publish", "cannot read outcomes", {"subject", subject.event},
           {"problem", done.error().message()});
  visit.rested_ms += visit.backoff.failed().value_or(std::chrono::milliseconds()).count();
}

Status OutcomeWatch::read_request(const SharedPull& pull) {
  EZ_ASSIGN(const auto project, ports_.forges.project(pull->namespace_(), pull->repository()));
  EZ_ASSIGN(const forge::PullRequest request, project->request(pull->number()));
  if (request.created_ms != pull->opened_ms()) return {};  // another repository has taken the name
  core::pb::PullRecord after = *pull;
  take_forge_state(request, after);
  EZ_TRY(ledger_.replace(pull, std::move(after)));
  return {};
}

Status OutcomeWatch::read_branch(const Subject& subject, Visit& visit) {
  const core::pb::PullRecord& first =
      **std::ranges::min_element(subject.pulls, {}, &core::pb::PullRecord::number);
  const std::string& name_space = first.namespace_();
  EZ_ASSIGN(const auto project, ports_.forges.project(name_space, first.repository()));
  EZ_ASSIGN(const auto remote, config::parse_repository_source(project->url() + ".git"));
  EZ_ASSIGN(const agents::Git git, open_any_source(ports_, subject.pulls));
  EZ_ASSIGN(agents::RemoteHead base, ports_.mirrors.fetch(name_space, git, remote, first.base()));
  if (base.branch.empty()) {  // it was renamed, or merged and deleted
    EZ_ASSIGN(base, ports_.mirrors.fetch(name_space, git, remote, ""));
  }
  if (base.commit.empty() || base.commit == visit.tip) return {};
  std::vector<core::pb::PullRecord> judged;
  for (const SharedPull& pull : subject.pulls) judged.push_back(*pull);
  const auto obtain = [&](const std::string& commit) {
    return obtain_commit(ports_, name_space, git, remote, commit);
  };
  EZ_TRY(judge_pulls({git, base.commit, obtain}, judged));
  for (std::size_t i = 0; i < judged.size(); ++i)
    EZ_TRY(ledger_.replace(subject.pulls[i], std::move(judged[i])));
  if (!subject.has_past) {
    EZ_ASSIGN(core::pb::RepositoryPast past, read_past(git, first.base_commit(), *project));
    past.set_namespace_(name_space);
    past.set_repository(first.repository());
    EZ_TRY(ledger_.add(past));
  }
  visit.tip = base.commit;
  return {};
}

}  // namespace ez::teamwork
