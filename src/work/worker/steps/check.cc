#include "worker/steps/check.h"

#include "checks/trials/tree_runs.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents {

CheckStep::CheckStep(CheckRequest request) : job_(request.place.job()), fix_(std::move(request.fix)) {
  if (job_.item.verify.empty()) return;
  if (const std::string_view command = list_command_of(job_.item); !command.empty()) {
    items_.emplace(request.place, std::string(command));
  } else if (!job_.item.checks.is_null() &&
             request.place.workspace().request().mode == WorkspaceMode::kWrite) {
    judge_.emplace(request.place, std::move(request.ask), std::move(request.reviewer),
                   std::move(request.hear), std::move(request.on_review), std::move(request.has_message));
  } else {
    plain_.emplace(request.place);
  }
}

Status CheckStep::run(std::optional<std::int64_t>& exit_code, bool answered) {
  const auto fix = [this](const Error& failure, const std::string& text) {
    findings_ = text;
    return fix_(failure, text);
  };
  if (items_) return items_->run(fix);
  if (judge_) return judge_->judge(fix, exit_code, answered);
  const std::optional<std::int64_t> of_work = exit_code;
  while (plain_) {
    findings_.clear();
    const checks::PlainCheck::Verdict verdict = plain_->run();
    took_ = verdict.took;
    remarks_ = verdict.remarks;
    if (verdict.exit_code) exit_code = verdict.exit_code;
    if (verdict.status.ok() || verdict.status.error().code() != Code::VerifyFailed) return verdict.status;
    EZ_ASSIGN(const bool again, fix(verdict.status.error(), verdict.text));
    if (!again) return verdict.status;
    exit_code = of_work;
  }
  return {};
}

void CheckStep::report(protocol::TaskResult& result) {
  if (items_) return items_->report(result);
  if (judge_) return judge_->report(result);
  if (!plain_ || result.outcome != protocol::Outcome::kSucceeded) return;
  result.remarks.insert(result.remarks.end(), remarks_.begin(), remarks_.end());
  result.check_ms = std::max<std::int64_t>(took_.count(), 1);
  if (job_.item.prompt.empty() || result.base.empty() || took_ > kQuickCheck || !checks::has_check(job_.item))
    return;
  // A check that passes without the work says nothing about it.
  VisitRequest before{view_of(job_.item, result.base)};
  before.quiet = true;
  const checks::CheckCommand command{job_.item.verify, 2 * kQuickCheck, false, checks::Reuse::kAny};
  if (checks::check_tree(job_, std::move(before), command).passed())
    result.remarks.push_back({"check_green_before", "its check passed before it began, too", {}});
}

}  // namespace ez::agents
