#include "evaluation/recheck.h"

#include <algorithm>
#include <set>

#include "base/json.h"
#include "checks/judge/final_check.h"
#include "git/workspace/run_merges.h"
#include "jobs/applied.h"
#include "workplace/run_job.h"

namespace ez::evaluation {
namespace {

constexpr std::size_t kKeptOutput = 16 * 1024;  // of what one check printed: its end

// Keeps the end of what a check prints, and hands all of it on when somebody wants to watch.
class CheckLog final : public agents::LogPort {
 public:
  explicit CheckLog(std::function<void(std::string_view)> watch) : watch_(std::move(watch)) {}

  Result<std::uint64_t> size() override { return size_; }
  Status append(std::uint64_t offset, std::string_view bytes) override {
    if (offset < size_) bytes.remove_prefix(std::min<std::uint64_t>(size_ - offset, bytes.size()));
    size_ += bytes.size();
    end_.append(bytes);
    if (end_.size() > 2 * kKeptOutput) end_.erase(0, end_.size() - kKeptOutput);
    if (watch_) watch_(bytes);
    return {};
  }
  [[nodiscard]] std::string end() const {
    return end_.size() > kKeptOutput ? end_.substr(end_.size() - kKeptOutput) : end_;
  }

 private:
  const std::function<void(std::string_view)> watch_;
  std::uint64_t size_ = 0;
  std::string end_;
};

// Where each task's check passed (its merge, or the last of its batch), and whether that is part of the
// branch.
Status find_own_merges(const agents::Git& git, const std::string& run, std::int64_t created_ms,
                       const Place& place, std::vector<Check>& checks) {
  std::vector<agents::MergedTask> tasks;
  for (const Check& check : checks) tasks.push_back({check.task, check.commit, check.head});
  EZ_ASSIGN(const agents::RunMerges merges, agents::find_run_merges(git, run, tasks, created_ms / 1000));
  for (Check& check : checks) {
    // The newest, when the task was merged more than once.
    const auto found =
        std::find_if(merges.merges.begin(), merges.merges.end(), [&](const agents::RunMerge& merge) {
          return check.commit.empty() ? merge.task == check.task : merge.work == check.commit;
        });
    if (found == merges.merges.end()) {
      check.verdict = "missing";
      check.why = "the repository does not have its merge";
      continue;
    }
    check.at = found->commit;
    if (!check.passed_on.empty()) {
      EZ_ASSIGN(const std::string last, git.commit_of(check.passed_on));
      EZ_ASSIGN(const bool follows, last.empty() ? Result<bool>(false) : git.is_ancestor(check.at, last));
      if (!follows) {
        check.verdict = "missing";
        check.why = "the repository does not have the last merge of its batch";
        continue;
      }
      check.at = last;
    }
    if (place.head.empty()) continue;
    EZ_ASSIGN(const bool part, git.is_ancestor(check.at, place.head));
    if (part) continue;
    check.verdict = "missing";
    check.why = (check.passed_on.empty() ? "its merge " : "its batch ") + check.at.substr(0, 12) +
                " is not part of " + place.branch + " any more";
  }
  return {};
}

// The commit with which a goal ended, and whether that is part of the branch.
Status find_goal_commit(const agents::Git& git, const Place& place, std::vector<Check>& checks) {
  EZ_ASSIGN(const std::string last, git.commit_of(checks.front().head));
  EZ_ASSIGN(const bool part, last.empty() || place.head.empty() ? Result<bool>(!last.empty())
                                                                : git.is_ancestor(last, place.head));
  for (Check& check : checks) {
    check.at = checks.front().head;
    if (part || !check.verdict.empty()) continue;
    check.verdict = "missing";
    check.why = last.empty() ? "the repository does not have the goal's last commit"
                             : "the goal's last commit is not part of " + place.branch + " any more";
  }
  return {};
}

}  // namespace

Result<std::vector<Check>> read_checks(const Value::List& items, const std::string& run,
                                       const std::vector<std::string>& tasks) {
  std::vector<Check> checks;
  std::set<std::string> found;
  for (const Value& item : items) {
    Check check;
    check.task = item.string_or("task", "");
    check.requirement = item.string_or("requirement", "");
    check.commit = item.string_or("commit", "");
    check.head = item.string_or("merged_head", "");
    if (const Value* landed = item.find("merge_check")) check.passed_on = landed->string_or("commit", "");
    if (check.passed_on == check.head) check.passed_on.clear();
    if (const Value* last = item.find("final_check"))
      check.superseded_by = last->string_or("superseded_by", "");
    if (!tasks.empty()) {
      // A for_each is meant with all of its instances.
      const auto wanted = std::find_if(tasks.begin(), tasks.end(), [&](const std::string& task) {
        return check.task == task || check.task.substr(0, check.task.rfind('.')) == task;
      });
      if (wanted == tasks.end()) continue;
      found.insert(*wanted);
    }
    const Value* work = item.find("work");
    if (work == nullptr) return Error(Code::Internal, "the server lists a check without its work");
    // Nobody holds a lease for it, and an item without one is none.
    Value leased = *work;
    Value lease = work->find("lease") == nullptr ? Value() : *work->find("lease");
    lease.set("heartbeat_ms", Value(1));
    leased.set("lease", std::move(lease));
    leased.set("fence", Value(1));
    EZ_ASSIGN(check.work, protocol::parse_work_item(to_json(leased)));
    if (check.requirement == "waived") {
      check.verdict = "unchecked";
    } else if (!check.requirement.empty() && check.work.merge.verify.empty()) {
      check.verdict = "missing";
      check.why = "the requirement has no check";
    } else if (item.bool_or("incomplete", false) && !check.work.merge.verify.empty()) {
      return Error(Code::InvalidArgument,
                   "the check of " + check.task + " needs variables or files that a proof does not hold",
                   "Repeat it where the run's record is (ez proof " + run +
                       " --rerun), or name other tasks with --task.");
    }
    checks.push_back(std::move(check));
  }
  for (const std::string& task : tasks) {
    if (found.contains(task)) continue;
    const bool of_goal = !items.empty() && !items.front().string_or("requirement", "").empty();
    return Error(Code::TaskNotFound,
                 "run " + run + (of_goal ? " has no requirement " : " merged no work of a task ") + task);
  }
  return checks;
}

Status choose_own_commits(const std::string& run, std::int64_t created_ms, Place& place,
                          std::vector<Check>& checks) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(place.repository));
  EZ_ASSIGN(place.head, git.commit_of("refs/heads/" + place.branch));
  // An apply moves a job's branch to the person's commit, and its record keeps the merges.
  EZ_ASSIGN(const std::vector<jobs::ApplyRecord> records, jobs::list_applies(git));
  const auto applied = std::ranges::find_if(records, [&](const jobs::ApplyRecord& record) {
    if (record.branch != place.branch) return false;
    const Result<bool> has_merge = git.is_ancestor(checks.back().head, record.tip);
    return has_merge.ok() && *has_merge;
  });
  if (applied != records.end() && !place.head.empty()) place.head = applied->tip;
  return checks.front().requirement.empty() ? find_own_merges(git, run, created_ms, place, checks)
                                            : find_goal_commit(git, place, checks);
}

Status choose_one_commit(const std::string& at, Place& place, std::vector<Check>& checks) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(place.repository));
  EZ_ASSIGN(place.head, git.commit_of(at.empty() ? "refs/heads/" + place.branch : at));
  if (place.head.empty()) {
    return Error(Code::GitFailed,
                 place.repository + " has no " + (!at.empty() ? "commit " + at : "branch " + place.branch),
                 "Give the commit or the branch that is to be tested: --at main.");
  }
  for (Check& check : checks) {
    check.at = place.head;
    if (!check.superseded_by.empty()) check.verdict = "unchecked";
  }
  return {};
}

Status recheck(const RecheckPorts& ports, const Place& place, Check& check) {
  protocol::WorkItem item = check.work;
  item.workspace.repository = place.repository;
  CheckLog log(ports.on_output);
  const protocol::TaskResult result =
      agents::run_job({ports.host, ports.artifacts, item, log, ports.cancel},
                      [&](const agents::Job& job) { return agents::recheck(job, check.at); });
  check.duration_ms = result.duration_ms;
  check.exit_code = result.exit_code;
  check.output = log.end();
  for (const Remark& remark : result.remarks) check.notes.emplace_back(remark.text);
  if (result.outcome == protocol::Outcome::kSucceeded) {
    check.verdict = "passed";
    return {};
  }
  if (!agents::is_check_verdict(result.error_code)) {
    const CodeInfo* code = find_code(result.error_code);
    return Error(code == nullptr ? Code::Internal : code->code, result.error_message)
        .in("the check of " + check.task);
  }
  check.verdict = "failed";
  check.code = result.error_code;
  check.why = result.error_message;
  return {};
}

}  // namespace ez::evaluation
