#include "worker/merge/bad_edits.h"

#include <algorithm>

#include "base/name_list.h"
#include "base/shortened.h"
#include "base/value_members.h"
#include "checks/reading/tree_edits.h"
#include "checks/run/sandbox_runs.h"
#include "git/workspace/object_cache.h"
#include "orchestration/each_job.h"

namespace ez::agents {
namespace {

constexpr int kMaxEditSearches = 4;       // a check may stop at its first failure
constexpr std::size_t kMaxBadEdits = 32;  // of one search
constexpr std::size_t kMaxFilesOfSplitBatch = 100;
constexpr std::size_t kMaxSplitFileBytes = 1 << 20;
constexpr std::size_t kMaxHalvingTests = 50;

using EditFailure = std::optional<std::string>;

// One group, where the files are too many or too large to be read.
std::vector<checks::EditGroup> groups_of_batch(const Git& git, const std::vector<Change>& changed,
                                               const std::vector<std::string>& items) {
  checks::EditGroup all;
  for (const Change& one : changed) all.push_back(one.path);
  if (changed.size() > kMaxFilesOfSplitBatch) return {all};
  std::vector<checks::BatchFile> files;
  for (const Change& one : changed) {
    files.push_back({one.path, "", std::ranges::count(items, one.path) > 0});
    for (const auto& [mode, blob] : {std::pair(one.old_mode, one.old_blob), {one.new_mode, one.new_blob}}) {
      if (!is_file_mode(mode)) continue;
      const std::optional<std::string> text = read_blob(git, blob, kMaxSplitFileBytes);
      if (!text) return {all};
      files.back().text += *text + "\n";
    }
  }
  return checks::group_edits(files);
}

Result<checks::CheckRun> run_failed_tests(const Job& job, const std::string& commit,
                                          const checks::TestList& tests) {
  checks::CheckRun run = checks::check_tree(
      job, {view_of(job.item, commit)},
      {.script = job.item.merge.verify, .logged = false, .reuse = checks::Reuse::kAny, .only = tests});
  EZ_TRY(run.ran);
  return run;
}

// A runner that cannot select tests also reports old failures.
EditFailure failure_among(const checks::CheckRun& run, const checks::TestList& tests) {
  checks::TestList failed = run.failures();
  const bool is_broken = !run.passed() && (failed.empty() || run.tests->broken);
  std::erase_if(failed, [&](const checks::TestResult& test) { return !checks::lists_test(tests, test); });
  return is_broken || !failed.empty() ? EditFailure(run.text) : std::nullopt;
}

}  // namespace

Result<std::vector<checks::EditGroup>> BadEdits::read_edits(const Git& git,
                                                            std::span<const MergedTree> links) {
  edits_.clear();
  EZ_ASSIGN(const std::vector<Change> all, diff_trees(git, links.front().before, links.back().commit));
  for (const Change& file : all) edits_[file.path].file = file;
  std::vector<std::vector<Change>> of_links;
  std::map<std::string, int> editors;
  for (const MergedTree& link : links) {
    EZ_ASSIGN(std::vector<Change> changed, diff_trees(git, link.before, link.commit));
    for (const Change& file : changed) ++editors[file.path];
    of_links.push_back(std::move(changed));
  }
  const std::vector<std::string> items = texts_at(job_.item.checks, orchestration::each::kSeparableItems);
  const auto is_item = [&](const std::string& path) { return std::ranges::count(items, path) > 0; };
  std::vector<checks::EditGroup> groups;
  for (std::size_t i = 0; i < links.size(); ++i) {
    if (std::ranges::any_of(of_links[i], [&](const Change& file) { return editors[file.path] > 1; }))
      continue;
    const std::vector<checks::EditGroup> own = groups_of_batch(git, of_links[i], items);
    for (const checks::EditGroup& group : own) {
      // A whole batch is cheaper to fix than to do again.
      const bool is_separable =
          own.size() > 1 || (links.size() > 1 && group.size() == 1 && is_item(group[0]));
      for (const std::string& path : groups.emplace_back(group)) {
        edits_[path].change = i;
        edits_[path].is_separable = is_separable;
      }
    }
  }
  checks::EditGroup shared;
  for (const auto& [path, edit] : edits_) {
    if (!edit.change) shared.push_back(path);
  }
  if (!shared.empty()) groups.push_back(std::move(shared));
  return groups;
}

Result<BadEdits::FailureOn> BadEdits::narrowed_check(const std::string& base, const std::string& head) const {
  const checks::CheckRun* red = checks_.failed_run();
  if (red == nullptr) {
    return FailureOn([this, base](const std::string& commit) -> Result<EditFailure> {
      EZ_ASSIGN(const checks::StepReport steps,
                checks::judge_steps(job_, base, commit, checks::Occasion::kMerge));
      return steps.failure.empty() ? std::nullopt : EditFailure(steps.failure + "\n" + steps.details);
    });
  }
  checks::TestList tests = red->failures();
  tests.resize(std::min(tests.size(), kMaxHalvingTests));
  if (!tests.empty()) {
    EZ_ASSIGN(const checks::CheckRun before, run_failed_tests(job_, base, tests));
    const checks::TestList old = before.failures();
    std::erase_if(tests, [&](const checks::TestResult& test) { return checks::lists_test(old, test); });
    if (failure_among(before, tests)) tests.clear();
  }
  if (!tests.empty()) {
    FailureOn alone = [this, tests](const std::string& commit) -> Result<EditFailure> {
      EZ_ASSIGN(const checks::CheckRun run, run_failed_tests(job_, commit, tests));
      return failure_among(run, tests);
    };
    EZ_ASSIGN(const EditFailure again, alone(head));
    if (again) return alone;
  }
  job_.log.note("no test shows that failure when it runs alone, so the search uses the whole check");
  FailureOn whole = [this, base](const std::string& commit) -> Result<EditFailure> {
    const MergeVerdict verdict = checks_.run(commit, base);
    if (verdict.status.ok()) return EditFailure();
    if (verdict.status.error().code() != Code::VerifyFailed) return verdict.status.error();
    return EditFailure(verdict.status.error().message() + "\n" + verdict.printed);
  };
  EZ_ASSIGN(const EditFailure without, whole(base));
  if (without) return Error(Code::VerifyFailed, "the check fails without them too");
  return whole;
}

Status BadEdits::take_back(const Git& git, const checks::Culprit& culprit, std::span<MergeRequest> changes) {
  const std::size_t change = edits_.at(culprit.paths.front()).change.value();
  std::string& commit = changes[change].commit;
  std::string entries;
  for (const std::string& path : culprit.paths)
    entries +=
        checks::index_entry(commit, edits_.at(path).file.old_mode, edits_.at(path).file.old_blob, path);
  const std::string lead =
      "the check fails with the edit of " + name_list(culprit.paths) + " in commit " + commit.substr(0, 12);
  job_.log.note(lead + "; it is left out");
  Remark remark{std::string(orchestration::each::kLeftOutRemark),
                shortened(lead + ":\n" + culprit.failure, protocol::kMaxRemarkBytes - 100), culprit.paths};
  remark.files.resize(std::min(remark.files.size(), protocol::kMaxRemarkFiles));
  remarks_.emplace(change, std::move(remark));
  EZ_ASSIGN(const std::string without, checks::edited_commit(git, commit, commit, std::move(entries)));
  EZ_ASSIGN(commit, git.text({"commit-tree", without + "^{tree}", "-p", commit, "-m",
                              std::string(orchestration::each::kLeftOutSubject)}));
  return {};
}

Result<bool> BadEdits::search(std::span<const MergedTree> links, std::span<MergeRequest> changes,
                              const MergeVerdict& verdict) {
  EZ_ASSIGN(const Git git, Git::open(job_.item.workspace.repository));
  EZ_ASSIGN(std::vector<checks::EditGroup> groups, read_edits(git, links));
  if (groups.size() < 2) return false;
  job_.log.note("searching for the edits with which the check fails");
  const std::string& base = links.front().before;
  const auto kind = checks_.failed_run() == nullptr ? checks::Failing::kDiagnostics : checks::Failing::kTests;
  EZ_ASSIGN(const FailureOn failure_on, narrowed_check(base, links.back().commit));
  const auto failure_with = [&](const checks::EditGroup& paths) -> Result<EditFailure> {
    std::string entries;
    for (const std::string& path : paths)
      entries +=
          checks::index_entry(base, edits_.at(path).file.new_mode, edits_.at(path).file.new_blob, path);
    EZ_ASSIGN(const std::string commit, checks::edited_commit(git, base, base, std::move(entries)));
    return failure_on(commit);
  };
  EZ_ASSIGN(const std::vector<checks::Culprit> culprits,
            checks::find_culprits(std::move(groups), verdict.printed, failure_with, kMaxBadEdits, kind));
  for (const checks::Culprit& culprit : culprits) {
    const Edit& edit = edits_.at(culprit.paths.front());
    if (edit.is_separable) continue;
    failing_change_ = edit.change;
    return false;
  }
  for (const checks::Culprit& culprit : culprits) EZ_TRY(take_back(git, culprit, changes));
  return !culprits.empty();
}

bool BadEdits::leave_out(std::span<const MergedTree> links, std::span<MergeRequest> changes,
                         const MergeVerdict& verdict) {
  if (job_.item.checks.find(orchestration::each::kSeparableItems) == nullptr || is_recorded(job_.item) ||
      verdict.status.ok() || verdict.status.error().code() != Code::VerifyFailed || links.empty() ||
      !std::ranges::all_of(links, &MergedTree::is_new) || ++searches_ > kMaxEditSearches)
    return false;
  const Result<bool> found = search(links, changes, verdict);
  if (!found.ok()) job_.log.note("the failing edits were not found: " + found.error().message());
  return found.ok() && *found;
}

void BadEdits::add_remarks(std::size_t change, std::vector<Remark>& remarks) const {
  for (const auto& [owner, remark] : remarks_) {
    if (owner == change && remarks.size() < protocol::kMaxRemarks) remarks.push_back(remark);
  }
}

}  // namespace ez::agents
