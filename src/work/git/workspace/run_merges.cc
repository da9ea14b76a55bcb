#include "git/workspace/run_merges.h"

#include <set>
#include <string_view>

#include "base/ascii.h"
#include "base/clock.h"
#include "base/read_integer.h"
#include "base/split.h"
#include "git/workspace/squash.h"

namespace ez::agents {
namespace {

// The value of the last line "name: value" of a message; empty when there is none.
std::string trailer_of(std::string_view message, std::string_view name) {
  std::string found;
  while (!message.empty()) {
    const std::string_view line = take_until(message, '\n');
    if (line.size() > name.size() + 2 && line.starts_with(name) && line.substr(name.size(), 2) == ": ")
      found = line.substr(name.size() + 2);
  }
  return found;
}

// Of the commits, those that the repository has.
Result<std::vector<std::string>> present_commits(const Git& git, const std::set<std::string>& wanted) {
  GitCall call;
  call.arguments = {"cat-file", "--batch-check=%(objectname) %(objecttype)"};
  for (const std::string& name : wanted) call.input += name + "\n";
  EZ_ASSIGN(const std::string text, git.text(call));
  std::vector<std::string> out;
  for (const std::string_view line : split_ended<std::string_view>(text, '\n')) {
    if (line.ends_with(" commit")) out.emplace_back(line.substr(0, line.find(' ')));
  }
  return out;
}

}  // namespace

Result<RunMerges> find_run_merges(const Git& git, const std::string& run,
                                  const std::vector<MergedTask>& tasks, std::int64_t since_s) {
  RunMerges out;
  std::set<std::string> heads;
  std::set<std::string> works;
  for (const MergedTask& task : tasks) {
    if (!is_object_id(task.head) || !(task.commit.empty() || is_object_id(task.commit)))
      return Error(Code::InvalidArgument, "the record of task " + task.task + " names no commits");
    heads.insert(task.head);
    if (!task.commit.empty()) works.insert(task.commit);
  }
  EZ_ASSIGN(const std::vector<std::string> present, present_commits(git, heads));
  std::set<std::string> seen;        // works
  std::set<std::string> seen_tasks;  // that have a merge, of whatever work
  if (!present.empty()) {
    GitCall list;
    list.arguments = {"log",
                      "--grep=^Ez-Run: " + run + "$",
                      "--topo-order",
                      "-z",
                      "--max-count=" + std::to_string(kMaxRunMerges),
                      "--format=%H%x00" + std::string(kSidesFormat) + "%x00%ct%x00%B",
                      "--stdin"};
    for (const std::string& name : present) list.input += name + "\n";
    list.max_output_bytes = kMaxMergeListBytes;
    EZ_ASSIGN(const std::string text, git.text(list));
    std::string_view rest = text;
    while (!rest.empty()) {
      const std::string_view id = take_until(rest, '\0');
      const std::string_view parents = strip(take_until(rest, '\0'));
      const std::string_view time = take_until(rest, '\0');
      const std::string_view message = take_until(rest, '\0');
      const std::size_t blank = parents.find(' ');
      if (blank == std::string_view::npos || trailer_of(message, "Ez-Run") != run) continue;
      const std::string work(parents.substr(blank + 1));
      const auto committed_s = leading_integer<std::int64_t>(time);
      if (!works.contains(work) && committed_s < since_s) continue;
      seen.insert(work);
      seen_tasks.insert(trailer_of(message, "Ez-Task"));
      out.merges.push_back({trailer_of(message, "Ez-Task"), std::string(id),
                            std::string(parents.substr(0, blank)), work,
                            !trailer_of(message, "Ez-Sync").empty()});
    }
  }
  for (const MergedTask& task : tasks) {
    const bool found = task.commit.empty() ? seen_tasks.contains(task.task) : seen.contains(task.commit);
    if (!found) out.missing.push_back(task.task);
  }
  return out;
}

Result<std::string> task_of_merge(const Git& git, const std::string& commit, const std::string& run,
                                  std::int64_t created_ms) {
  EZ_ASSIGN(const std::string message, git.text({"log", "--max-count=1", "--format=%B", commit, "--"}));
  const bool own = trailer_of(message, "Ez-Run") == run &&
                   trailer_of(message, "Ez-Run-Created") == format_time(created_ms);
  return own ? trailer_of(message, "Ez-Task") : "";
}

}  // namespace ez::agents
