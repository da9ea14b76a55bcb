#include "teamwork/outcomes/mainline.h"

#include <re2/re2.h>

#include <algorithm>
#include <set>

#include "base/sha256.h"
#include "base/split.h"
#include "forge/connection.h"

namespace ez::teamwork {
namespace {

constexpr std::size_t kMaxGitLogBytes = 64 * 1024 * 1024;
constexpr std::size_t kCommitsPerLanding = 8;
constexpr std::size_t kMaxUnfoldedMerges = 200;
constexpr std::int64_t kLastCommitSecond = 253'402'300'799;  // of the year 9999

std::uint64_t stable_hash(const std::string& text) {
  return std::stoull(sha256_hex(text).substr(0, 16), nullptr, 16);
}

// If it is too long, its oldest part is missing.
Result<std::string> git_log(const agents::Git& git, std::vector<std::string> options, const std::string& tip,
                            const std::string& known, std::size_t most) {
  agents::GitCall call;
  call.arguments = std::move(options);
  call.arguments.insert(call.arguments.begin(),
                        {"log", "--no-show-signature", "--ignore-missing", "-" + std::to_string(most), tip});
  if (!known.empty()) call.arguments.push_back("^" + known);
  call.arguments.emplace_back("--");
  call.max_output_bytes = kMaxGitLogBytes;
  EZ_ASSIGN(agents::ProcessOutcome outcome, git.run(call));
  if (outcome.exit_code != 0) return Error(Code::GitFailed, "git log: " + outcome.err.substr(0, 300));
  return std::move(outcome.out);
}

std::int64_t commit_time_ms(std::string_view seconds) {
  return 1000 * std::min(forge::leading_number(seconds), kLastCommitSecond);
}

std::uint64_t mark_of_work(const LoggedCommit& commit) {
  static const RE2 trailers(R"(\n(Ez-Run: .*\nEz-Task: .*))");
  std::string task;
  if (commit.parents.size() > 1 || !RE2::PartialMatch(commit.message, trailers, &task)) return 0;
  return stable_hash(std::to_string(commit.authored_ms) + task);
}

std::int64_t named_request(const std::string& message) {
  static const RE2 forms[] = {{R"(^Merge pull request #(\d+))"},
                              {R"(^.*\([#!](\d+)\)(?: from \S+ into \S+)?(?:\n|$))"},
                              {R"(\nSee merge request \S*!(\d+))"}};
  for (const RE2& form : forms) {
    if (std::int64_t number = 0; RE2::PartialMatch(message, form, &number)) return number;
  }
  return 0;
}

// ":OLD_MODE NEW_MODE OLD_ID NEW_ID STATUS\tPATH"
std::uint64_t effect_of_file(std::string_view line) {
  const std::size_t tab = line.find('\t');
  const auto words = split_between(line.substr(1, tab), ' ');
  if (tab == line.npos || words.size() < 4) return 0;
  const std::string path(line.substr(tab));
  return stable_hash(words[1] + words[3] + path) - stable_hash(words[0] + words[2] + path);
}

}  // namespace

Result<std::vector<LoggedCommit>> read_commits(const agents::Git& git, const std::string& tip,
                                               const std::string& known, std::size_t most) {
  EZ_ASSIGN(const std::string log,
            git_log(git, {"-z", "--format=%H%n%P%n%at%n%ct%n%an%n%B"}, tip, known, most));
  std::vector<LoggedCommit> commits;
  for (const std::string_view entry : split_ended<std::string_view>(log, '\0')) {
    const auto lines = split_between<std::string_view>(entry, '\n');
    if (lines.size() < 6) continue;
    LoggedCommit commit{std::string(lines[0]),    split_ended(lines[1], ' '),
                        commit_time_ms(lines[2]), commit_time_ms(lines[3]),
                        std::string(lines[4]),    std::string(lines[5].begin(), entry.end())};
    std::erase(commit.message, '\r');
    commit.mark = mark_of_work(commit);
    commits.push_back(std::move(commit));
  }
  return commits;
}

Result<Mainline> read_mainline(const agents::Git& git, const std::string& tip, const std::string& known,
                               std::size_t most_landings) {
  EZ_ASSIGN(const std::string files, git_log(git,
                                             {"--first-parent", "--diff-merges=first-parent", "--raw",
                                              "--no-abbrev", "--no-renames", "--format=%H"},
                                             tip, known, most_landings + 1));
  std::vector<std::pair<std::string, std::uint64_t>> effects;
  for (const std::string_view line : split_ended<std::string_view>(files, '\n')) {
    if (agents::is_object_id(line)) effects.emplace_back(line, 0);
    if (line.starts_with(':') && !effects.empty()) effects.back().second += effect_of_file(line);
  }
  const std::string& before = effects.size() > most_landings ? effects.back().first : known;
  EZ_ASSIGN(auto commits, read_commits(git, tip, before, most_landings * kCommitsPerLanding));
  std::map<std::string, LoggedCommit*> unplaced;
  for (LoggedCommit& commit : commits) unplaced[commit.id] = &commit;
  Mainline line;
  for (auto at = effects.rbegin(); at != effects.rend(); ++at) {
    if (!unplaced.contains(at->first)) continue;
    Landing& landing = line.emplace_back();
    for (std::vector<std::string> wanted{at->first}; !wanted.empty();) {
      const auto found = unplaced.extract(wanted.back());
      wanted.pop_back();
      if (found.empty()) continue;
      const LoggedCommit& commit = landing.commits.emplace_back(std::move(*found.mapped()));
      wanted.insert(wanted.end(), commit.parents.begin(), commit.parents.end());
    }
    landing.effect = at->second;
    landing.number = named_request(landing.top().message);
  }
  return line;
}

Status unfold_merges(const agents::Git& git, Mainline& line,
                     const std::function<bool(const Landing&)>& which) {
  Mainline done;  // newest first
  for (std::size_t merges = 0; !line.empty();) {
    Landing& merge = done.emplace_back(std::move(line.back()));
    line.pop_back();
    if (merges == kMaxUnfoldedMerges || merge.top().parents.size() != 2 || !which(merge)) continue;
    ++merges;
    EZ_ASSIGN(Mainline inner,
              read_mainline(git, merge.top().parents[1], merge.top().parents[0], merge.commits.size()));
    std::set<std::string> brought;
    for (const LoggedCommit& commit : merge.commits) brought.insert(commit.id);
    for (Landing& landing : inner) {
      if (!brought.contains(landing.top().id)) continue;
      std::erase_if(landing.commits,
                    [&](const LoggedCommit& commit) { return !brought.contains(commit.id); });
      landing.depth = merge.depth + 1;
      line.push_back(std::move(landing));
    }
    merge.commits.resize(1);
    merge.effect = 0;
  }
  line.assign(std::make_move_iterator(done.rbegin()), std::make_move_iterator(done.rend()));
  for (std::size_t i = 0; i < line.size(); ++i) {
    for (std::size_t at = i; at > 0 && line[at - 1].depth > line[i].depth; --at) ++line[i].unfolded;
  }
  return {};
}

Result<std::uint64_t> effect_of_branch(const agents::Git& git, const std::string& base,
                                       const std::string& head) {
  EZ_ASSIGN(const std::string files,
            git.text({"diff-tree", "-r", "--no-abbrev", "--no-renames", "--merge-base", base, head, "--"}));
  std::uint64_t effect = 0;
  for (const std::string_view line : split_between<std::string_view>(files, '\n')) {
    if (line.starts_with(':')) effect += effect_of_file(line);
  }
  return effect;
}

}  // namespace ez::teamwork
