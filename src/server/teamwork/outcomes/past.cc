#include "teamwork/outcomes/past.h"

#include <re2/re2.h>

#include <algorithm>
#include <set>

#include "base/ascii.h"
#include "core/selection.pb.h"
#include "teamwork/outcomes/reverts.h"

namespace ez::teamwork {
namespace {

constexpr std::size_t kMaxPastLandings = 1'000;
constexpr std::int64_t kPastMs = 365LL * 24 * 3'600'000;
constexpr std::size_t kAskedRequests = 20;

bool has_work_of_ez(const Landing& landing) {
  return std::ranges::any_of(landing.commits, [](const LoggedCommit& commit) { return commit.mark != 0; });
}

// A squash merge lists the other authors in its message.
bool is_by_one_person(const Landing& landing) {
  static const RE2 co_author(R"((?im)^Co-authored-by: *(.*?) *<)");
  std::set<std::string> names;
  for (const LoggedCommit& commit : landing.commits) {
    if (commit.parents.size() > 1) continue;
    names.insert(lower(commit.author));
    std::string name;
    for (re2::StringPiece rest(commit.message); RE2::FindAndConsume(&rest, co_author, &name);)
      names.insert(lower(name));
  }
  return std::ranges::count_if(names, [](const std::string& name) { return !name.ends_with("[bot]"); }) <= 1;
}

Status add_forge_times(forge::Project& project, const std::vector<std::int64_t>& numbers,
                       std::vector<std::int64_t>& times) {
  const std::size_t asked = std::min(numbers.size(), kAskedRequests);
  for (std::size_t i = 0; i < asked; ++i) {
    const auto request = project.request(numbers[i * numbers.size() / asked]);
    if (!request.ok() && request.error().retry()) return request.error();
    if (request.ok() && request->created_ms > 0 && request->merged_ms >= request->created_ms)
      times.push_back(request->merged_ms - request->created_ms);
  }
  return {};
}

}  // namespace

std::int64_t median_ms(std::vector<std::int64_t> times) {
  std::ranges::sort(times);
  return times.empty() ? 0 : times[(times.size() - 1) / 2];
}

Result<core::pb::RepositoryPast> read_past(const agents::Git& git, const std::string& commit,
                                           forge::Project& project) {
  EZ_ASSIGN(Mainline line, read_mainline(git, commit, "", kMaxPastLandings));
  const std::vector<RevertState> reverts = find_reverts(line, {});
  line.erase(std::ranges::find_if(line, has_work_of_ez), line.end());
  core::pb::RepositoryPast past;
  if (!line.empty()) past.set_to_ms(line.back().top().committed_ms);
  std::vector<std::int64_t> times, squashed;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const Landing& landing = line[i];
    const std::int64_t at_ms = landing.top().committed_ms;
    if (at_ms < past.to_ms() - kPastMs || reverts[i].is_revert || landing.top().parents.empty()) continue;
    if (past.changes() == 0) past.set_from_ms(at_ms);
    past.set_changes(past.changes() + 1);
    if (!reverts[i].reverted_by.empty()) past.set_reverted(past.reverted() + 1);
    if (landing.number == 0 && landing.commits.size() == 1) continue;
    past.set_pull_requests(past.pull_requests() + 1);
    if (is_by_one_person(landing)) past.set_by_one_person(past.by_one_person() + 1);
    if (landing.commits.size() == 1) {
      squashed.push_back(landing.number);
    } else {
      const auto first = std::ranges::min_element(landing.commits, {}, &LoggedCommit::authored_ms);
      times.push_back(std::max<std::int64_t>(at_ms - first->authored_ms, 0));
    }
  }
  if (squashed.size() > times.size()) {
    times.clear();  // the few merges are then those of long-lived branches
    EZ_TRY(add_forge_times(project, squashed, times));
  }
  past.set_timed(std::ssize(times));
  past.set_median_merge_ms(median_ms(std::move(times)));
  return past;
}

}  // namespace ez::teamwork
