#include "worker/review/subject.h"

#include "base/split.h"
#include "orchestration/applied_check.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxAcceptedWorks = 256;

// Older clients name only the merge of an apply.
Status read_sides_of_merge(const Git& git, JudgedSubject& subject) {
  EZ_ASSIGN(const std::string log,
            git.text({"log", "--first-parent", "--format=%P %s",
                      "--max-count=" + std::to_string(kMaxAcceptedWorks), subject.tip, "--"}));
  subject.works.clear();
  for (std::string_view line : split_ended<std::string_view>(log, '\n')) {
    const std::string_view first = take_until(line, ' '), second = take_until(line, ' ');
    if (!is_object_id(second) || (!subject.works.empty() && line != orchestration::kMergeToCheck)) break;
    subject.base = first;
    subject.works.emplace_back(second);
  }
  return subject.works.empty() ? Status(Error(Code::GitFailed, subject.tip + " is no merge")) : Status();
}

}  // namespace

Result<JudgedSubject> read_judged_subject(const protocol::WorkItem& item, const Git& git) {
  const auto required = [](const std::string& name, Result<std::string> id) -> Result<std::string> {
    if (id.ok() && id->empty())
      return Error(Code::RepositoryInvalid, "the repository lacks the commit " + name);
    return id;
  };
  JudgedSubject subject;
  for (const std::string& name : split_ended(item.inputs.string_or(orchestration::kAcceptedWorks, ""), ' ')) {
    if (name.empty()) continue;
    if (subject.works.size() == kMaxAcceptedWorks)
      return Error(Code::RepositoryInvalid,
                   "at most " + std::to_string(kMaxAcceptedWorks) + " jobs are checked together");
    EZ_ASSIGN(std::string work, required(name, git.commit_of(name)));
    subject.works.push_back(std::move(work));
  }
  if (const auto* review = std::get_if<protocol::ReviewTask>(&item.task_kind)) {
    const std::string& base = review->base.empty() ? item.workspace.base : review->base;
    EZ_ASSIGN(subject.base, required(base, git.start_of(base)));
    EZ_ASSIGN(subject.tip, required(review->commit, git.commit_of(review->commit)));
    return subject;
  }
  // The run of an apply begins at the merge, where an older worker runs `verify`.
  EZ_ASSIGN(subject.tip, required(item.workspace.base, git.start_of(item.workspace.base)));
  if (const std::string base(item.inputs.string_or("base", "")); base.empty()) {
    EZ_TRY(read_sides_of_merge(git, subject));
  } else {
    EZ_ASSIGN(subject.base, required(base, git.commit_of(base)));
  }
  return subject;
}

}  // namespace ez::agents
