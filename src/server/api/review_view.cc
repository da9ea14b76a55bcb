#include "api/review_view.h"

#include <algorithm>
#include <map>
#include <set>

#include "api/job_progress.h"
#include "base/json.h"
#include "base/shortened.h"
#include "base/split.h"
#include "base/value_members.h"
#include "checks/reading/file_groups.h"
#include "checks/reading/reformatted.h"
#include "core/each_view.h"
#include "core/held_work.h"
#include "core/run_title.h"
#include "core/verdict_view.h"
#include "engine/follow_up.h"
#include "orchestration/each_job.h"
#include "orchestration/review_job.h"

namespace ez::api {
namespace {

constexpr std::size_t kMaxUnmergedShown = 8;  // tasks
constexpr std::size_t kMaxReviewAuthors = 50;
constexpr std::size_t kMaxReviewSummaryBytes = 16 << 10;
constexpr std::size_t kMaxAttributesBytes = 16 << 10;
constexpr std::size_t kMaxExcerptFileBytes = 2 << 20;
constexpr std::size_t kMaxExcerptLineBytes = 400;
constexpr std::int64_t kExcerptMargin = 3;  // lines on each side
// Among so many files, those with findings come first, then the new, deleted, moved and much changed ones.
constexpr std::size_t kManyFiles = 20;
constexpr std::int64_t kUnusualFactor = 4;

struct ReviewedDiff {
  CommitRange range;
  std::string task;  // whose unmerged work it has; empty: all of it is merged
};

struct ReviewedWork {
  // The first is the merged work, with the unmerged work that continues it.
  std::vector<ReviewedDiff> diffs;
  std::vector<const core::Task*> authors;  // of unmerged work first, then the latest
  Value::List waiting;                     // only tasks whose work is shown
};

// Work that was given up is shown only where the run has nothing else.
bool shows_unmerged_work(const core::Run& run, const core::Task& task) {
  using enum core::TaskState;
  if (task.attempt == 0 || run.definition_of(task).workspace != orchestration::WorkspaceMode::kWrite)
    return false;
  if (task.state == kFailed || task.state == kCancelled)
    return run.head.empty() && core::is_terminal(run.state);
  return task.state == kConflict || task.state == kPaused || task.state == kMergeQueued ||
         task.state == kMergeReady || task.state == kMerging;
}

Status add_unmerged_diff(const agents::Git& git, ReviewedDiff diff, std::vector<ReviewedDiff>& diffs) {
  if (!diffs.empty() && diffs[0].task.empty()) {
    EZ_ASSIGN(const bool continues, git.is_ancestor(diffs[0].range.to, diff.range.to));
    if (continues) {
      diff.range.from = diffs[0].range.from;
      diffs[0] = std::move(diff);
      return {};
    }
  }
  diffs.push_back(std::move(diff));
  return {};
}

Status add_drafts(const Services& services, const agents::Git& git, const core::Run& run,
                  ReviewedWork& work) {
  for (const std::uint32_t index : authors_of_job(run)) {
    const protocol::Draft draft = draft_of(services, run, index);
    if (draft.head.empty() || work.diffs.size() >= kMaxUnmergedShown) continue;
    EZ_ASSIGN(const std::string head, git.commit_of(draft.head));
    if (!head.empty())
      EZ_TRY(add_unmerged_diff(git, {{draft.base, head}, run.key_of(run.tasks[index])}, work.diffs));
  }
  return {};
}

bool judges_commit(const core::Run& run) {
  return run.tasks.size() == 1 && orchestration::is_review_task(run.definition_of(run.tasks[0]));
}

Result<ReviewedWork> judged_commit(const core::Run& run) {
  const CommitRange range{std::string(run.inputs.string_or("base", "")),
                          std::string(run.inputs.string_or("commit", ""))};
  if (!agents::is_object_id(range.from) || !agents::is_object_id(range.to))
    return Error(Code::WrongState, "the inputs `base` and `commit` of a review must be full ids of commits");
  return ReviewedWork{{{range, ""}}, {&run.tasks[0]}, {}};
}

Result<ReviewedWork> reviewed_work(const Services& services, const agents::Git& git, const core::Run& run) {
  if (judges_commit(run)) return judged_commit(run);
  ReviewedWork work;
  EZ_ASSIGN(const CommitRange whole, range_of_run(services, git, run));
  if (!whole.to.empty()) work.diffs.push_back({whole, ""});
  std::vector<const core::Task*> unmerged, merged;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const core::Task& task = run.tasks[i];
    if (shows_unmerged_work(run, task)) {
      unmerged.push_back(&task);
    } else if (task.state == core::TaskState::kSucceeded && !task.get().head.empty()) {
      merged.push_back(&task);
    }
  }
  std::ranges::stable_partition(unmerged, [](const core::Task* task) { return core::needs_review(*task); });
  unmerged.resize(std::min(unmerged.size(), kMaxUnmergedShown));
  for (const core::Task* task : unmerged) {
    EZ_ASSIGN(const CommitRange range, range_of_task(git, run, *task, task->attempt));
    if (range.to.empty() || range.merged) continue;
    EZ_TRY(add_unmerged_diff(git, {range, run.key_of(*task)}, work.diffs));
    work.authors.push_back(task);
    if (core::needs_review(*task)) work.waiting.emplace_back(run.key_of(*task));
  }
  EZ_TRY(add_drafts(services, git, run, work));
  if (core::awaits_decision(run)) work.waiting.emplace_back(orchestration::each::kDecide);
  std::ranges::stable_sort(merged, std::greater(), &core::Task::finished_ms);
  work.authors.insert(work.authors.end(), merged.begin(), merged.end());
  work.authors.resize(std::min(work.authors.size(), kMaxReviewAuthors));
  return work;
}

// Its start; empty where the commit has no such file.
std::string file_at_commit(const agents::Git& git, const std::string& commit, std::string_view path,
                           std::size_t most) {
  agents::GitCall call;
  call.arguments = {"cat-file", "blob", commit + ":" + std::string(path)};
  call.max_output_bytes = most;
  const auto ended = git.run(call);
  return ended.ok() ? ended->out : "";
}

// The right to read a run does not cover the other commits of its repository.
Result<bool> is_earlier_look(const agents::Git& git, const core::Run& run, const std::string& commit,
                             const std::string& head) {
  if (commit.empty()) return false;
  EZ_ASSIGN(const std::string found, git.commit_of(commit));
  if (found.empty()) return false;
  EZ_ASSIGN(const std::string made_by,
            git.text({"log", "-1", "--format=%(trailers:key=Ez-Run,valueonly,separator=%x2C)", found}));
  if (made_by == to_text(run.id) || (run.resumed_from.valid() && made_by == to_text(run.resumed_from)))
    return true;
  return git.is_ancestor(found, head);
}

// A newer base also changes files that the work has touched neither then nor now; those are left out.
Result<agents::Changes> changes_since(const agents::Git& git, const CommitRange& range,
                                      const std::string& since) {
  std::set<std::string> touched;
  for (const std::string& commit : {since, range.to}) {
    EZ_ASSIGN(const std::string names,
              git.text({"diff", "--name-only", "--no-renames", "-z", range.from + "..." + commit, "--"}));
    for (std::string& name : split_ended(names, '\0')) touched.insert(std::move(name));
  }
  EZ_ASSIGN(agents::Changes changes, agents::read_changes(git, since, range.to));
  std::erase_if(changes.files, [&](const agents::FileChange& file) {
    if (touched.contains(file.path)) return false;
    changes.added -= file.added;
    changes.removed -= file.removed;
    return true;
  });
  return changes;
}

Result<agents::Changes> changes_asked_for(const agents::Git& git, const CommitRange& range,
                                          const ReviewQuery& query) {
  if (query.path.empty() && !query.since.empty()) return changes_since(git, range, query.since);
  const std::string& from = query.since.empty() ? range.from : query.since;
  EZ_ASSIGN(agents::Changes all, agents::read_changes(git, from, range.to));
  if (query.path.empty()) return all;
  const auto found = std::ranges::find(all.files, query.path, &agents::FileChange::path);
  if (found == all.files.end()) return agents::Changes();
  return agents::read_changes(git, from, range.to, static_cast<std::size_t>(found - all.files.begin()));
}

std::set<std::string_view> files_in_doubt(const Value::List& findings) {
  std::set<std::string_view> paths;
  for (const Value& finding : findings) {
    if (finding.string_or("severity", "") == "note") continue;
    for (const Value& location : list_at(finding, "locations")) paths.insert(location.string_or("file", ""));
  }
  return paths;
}

std::int64_t median_lines(const agents::Changes& changes) {
  std::vector<std::int64_t> lines;
  for (const agents::FileChange& file : changes.files) lines.push_back(file.added + file.removed);
  std::ranges::sort(lines);
  return lines.empty() ? 0 : lines[lines.size() / 2];
}

Status set_review_files(const agents::Git& git, const ReviewedWork& work, ReviewQuery query, Value& view) {
  const std::set<std::string_view> in_doubt = files_in_doubt(list_at(view, "findings"));
  const std::string attributes = work.diffs.empty() ? ""
                                                    : file_at_commit(git, work.diffs[0].range.from,
                                                                     ".gitattributes", kMaxAttributesBytes);
  std::multimap<std::pair<agents::checks::FileGroup, int>, Value> ordered;
  agents::Changes sum;
  for (const ReviewedDiff& diff : work.diffs) {
    EZ_ASSIGN(const agents::Changes changes, changes_asked_for(git, diff.range, query));
    query.since.clear();  // it is a commit of the first diff
    sum.added += changes.added;
    sum.removed += changes.removed;
    sum.more += changes.more;
    EZ_ASSIGN(const std::set<std::string> reformatted, agents::checks::reformatted_files(git, changes));
    const std::int64_t usual_lines = median_lines(changes);
    for (const agents::FileChange& file : changes.files) {
      auto group = agents::checks::group_of(file.path, attributes);
      if (!file.old_path.empty())
        group = std::min(group, agents::checks::group_of(file.old_path, attributes));
      if (!is_folded(group) && reformatted.contains(file.path) && !in_doubt.contains(file.path))
        group = agents::checks::FileGroup::kReformatted;
      const bool is_unusual = file.status != 'M' || file.added + file.removed > kUnusualFactor * usual_lines;
      const int rank = changes.files.size() < kManyFiles || in_doubt.contains(file.path) ? 0
                       : is_unusual                                                      ? 1
                                                                                         : 2;
      Value one = changed_file_view(file);
      one.set("group", group_name(group));
      one.set("folded", is_folded(group) && !in_doubt.contains(file.path));
      one.set("task", diff.task.empty() ? Value() : Value(diff.task));
      ordered.emplace(std::pair(group, rank), std::move(one));
    }
  }
  Value::List files;
  for (auto& entry : ordered) files.push_back(std::move(entry.second));
  view.set("files", std::move(files));
  view.set("added", sum.added);
  view.set("removed", sum.removed);
  view.set("more_files", static_cast<std::int64_t>(sum.more));
  return {};
}

// A finding may be about lines that no patch has, such as another caller of the changed code.
Value with_excerpt(const agents::Git& git, const ReviewedWork& work, Value finding) {
  const Value::List& locations = list_at(finding, "locations");
  const std::int64_t line = locations.empty() ? 0 : locations[0].int_or("line", 0);
  if (line <= 0 || work.diffs.empty()) return finding;
  const auto own = std::ranges::find(work.diffs, finding.string_or("task", ""), &ReviewedDiff::task);
  const std::string text = file_at_commit(git, (own == work.diffs.end() ? work.diffs[0] : *own).range.to,
                                          locations[0].string_or("file", ""), kMaxExcerptFileBytes);
  const std::int64_t first = std::max<std::int64_t>(1, line - kExcerptMargin);
  std::string excerpt;
  std::string_view rest = text;
  for (std::int64_t number = 1; !rest.empty() && number - kExcerptMargin <= line; ++number) {
    const std::string_view row = take_until(rest, '\n');
    if (number >= first) excerpt.append(row.substr(0, kMaxExcerptLineBytes)).push_back('\n');
  }
  if (!excerpt.empty()) finding.set("excerpt", Value::Map{{"line", first}, {"text", std::move(excerpt)}});
  return finding;
}

void set_review_authors(const core::Run& run, const ReviewedWork& work, Value& view) {
  Value::List authors;
  std::vector<std::string> of_authors, of_reviewers;
  for (const core::Task* task : work.authors) {
    if (!judges_commit(run)) authors.emplace_back(run.key_of(*task));
    const auto add = [&](const Value& source, std::vector<std::string>& summaries) {
      const std::string text(source.string_or("summary", ""));
      if (!text.empty())
        summaries.push_back((work.authors.size() > 1 ? run.key_of(*task) + ": " : "") + text);
    };
    add(parsed_or_null(task->get().output), of_authors);
    add(member_at(parsed_or_null(task->get().evidence), "review"), of_reviewers);
  }
  view.set("authors", std::move(authors));
  view.set("summary", shortened(join_texts(of_authors, "\n\n"), kMaxReviewSummaryBytes));
  view.set("review_summary", shortened(join_texts(of_reviewers, "\n\n"), kMaxReviewSummaryBytes));
}

std::string_view reviewed_kind(const core::Run& run) {
  if (run.goal) return "goal";
  if (judges_commit(run)) return "review";
  return engine::is_job(run) ? "job" : "workflow";
}

}  // namespace

Result<Value> review_view(const Services& services, const agents::Git& git, const core::Run& run,
                          const ReviewQuery& query) {
  EZ_ASSIGN(const ReviewedWork work, reviewed_work(services, git, run));
  const CommitRange range = work.diffs.empty() ? CommitRange() : work.diffs[0].range;
  EZ_ASSIGN(const bool has_since, is_earlier_look(git, run, range.to.empty() ? "" : query.since, range.to));
  const std::string since = has_since ? query.since : "";
  const Value verdict = core::Verdicts(run).of_run();
  Value::List findings;
  for (const Value& finding : list_at(verdict, "findings"))
    findings.push_back(with_excerpt(git, work, finding));
  const auto or_null = [](const std::string& text) { return text.empty() ? Value() : Value(text); };
  Value view(Value::Map{{"run", to_text(run.id)},
                        {"title", or_null(core::run_title(run))},
                        {"state", to_text(run.state)},
                        {"kind", reviewed_kind(run)},
                        {"headline", verdict.string_or("headline", "")},
                        {"verdict", verdict},
                        {"base", or_null(range.from)},
                        {"head", or_null(range.to)},
                        {"includes", range.includes},
                        {"conflict_base", or_null(range.conflict_base)},
                        {"since", or_null(since)},
                        {"waiting", work.waiting},
                        {"findings", std::move(findings)}});
  view.set("draft", !range.to.empty() && is_still_draft(run));
  set_review_authors(run, work, view);
  EZ_TRY(set_review_files(git, work, {since, query.path}, view));
  return view;
}

}  // namespace ez::api
