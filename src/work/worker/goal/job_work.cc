#include "worker/goal/job_work.h"

#include "base/value_members.h"
#include "worker/goal/own_files.h"
#include "worker/goal/project_tests.h"
#include "worker/goal/test_trials.h"

namespace ez::agents {

protocol::WorkItem with_check_of_job(protocol::WorkItem item) {
  protocol::GoalWork work = *item.goal;
  if (!work.job || !work.job->runs_suite) return item;
  const Result<std::string> suite =
      suite_command(item, work.commit.empty() ? item.workspace.base : work.commit);
  work.job->runs_suite = suite.ok() && !suite->empty();
  if (work.job->runs_suite) {
    item.verify = *suite;
    Value::List demanded = list_at(work.test_files, "own");
    std::ranges::copy_if(work.watched, std::back_inserter(demanded),
                         [](const Value& one) { return one.find("path") != nullptr; });
    work.test_files.set("own", std::move(demanded));
  }
  item.goal = protocol::GoalOfItem(std::move(work));
  return item;
}

Status lay_examples(const Workplace& place) {
  const auto& job = place.item().goal->job;
  if (!job || job->examples_path.empty()) return {};
  EZ_ASSIGN(const FileText before, text_at_start(place.workspace(), job->examples_path));
  EZ_ASSIGN(const FileText now, text_in_tree(place.workspace(), job->examples_path));
  if (!now || now == before) EZ_TRY(write_tracked(place.workspace(), job->examples_path, job->examples));
  return {};
}

Status keeps_examples(const Workplace& place) {
  const auto& job = place.item().goal->job;
  if (!job || job->examples_path.empty()) return {};
  EZ_ASSIGN(const FileText now, text_in_tree(place.workspace(), job->examples_path));
  if (!now) return lay_examples(place);
  for (const std::string& id : job->failing) {
    if (declares_test_of(job->examples_path, job->examples, id) &&
        !declares_test_of(job->examples_path, *now, id))
      return Error(Code::CheckRefused, job->examples_path + " has to keep a test of " + id);
  }
  return {};
}

}  // namespace ez::agents
