#include "engine/job_items.h"

#include <algorithm>

#include "base/json.h"
#include "engine/test_items.h"
#include "orchestration/goal/job_briefs.h"
#include "orchestration/goal/jobs.h"
#include "orchestration/goal/judging.h"
#include "orchestration/goal/waves.h"
#include "protocol/session.h"

namespace ez::engine {
namespace {

namespace goals = orchestration::goals;

// A judge that only ran its examples again has no session, and stands for the one before it.
void add_fork(protocol::WorkItem& item, const core::Run& run, std::uint32_t task) {
  const goals::Goal& goal = *run.goal;
  std::string session;
  for (goals::Index at = task; goal.steps[at].origin < at;) {
    const bool is_near = at == task || goal.steps[at].judges;
    at = goal.steps[at].origin;
    for (const core::Artifact& artifact : run.tasks[at].get().artifacts) {
      if (session.empty() && is_near && artifact.name == protocol::kSessionArtifact)
        session = artifact.sha256;
    }
    if (session.empty() || goal.steps[at].questions == 0) continue;
    // The planner's tool for questions stays, with none left, because other tools would void the cache.
    item.conversation.set("questions", 1);
    item.conversation.set("asked", std::max<std::int64_t>(item.conversation.int_or("asked", 0), 1));
  }
  if (!session.empty())
    item.conversation.set(
        "fork", Value::Map{{"session", session}, {"text", goals::continued_brief(goal, goal.steps[task])}});
}

std::vector<std::string> ids_of_requirements(const goals::Goal& goal,
                                             const std::vector<goals::Index>& indexes) {
  std::vector<std::string> ids;
  for (const goals::Index index : indexes) ids.push_back(goal.requirements[index].id);
  return ids;
}

protocol::GoalJob job_request(const goals::Goal& goal, const goals::Step& step) {
  protocol::GoalJob job;
  job.runs_suite = step.runs_suite && step.checks.empty();
  const auto file = std::ranges::find(goal.explored.examples, step.examples, &goals::ExampleFile::path);
  if (file == goal.explored.examples.end() || step.requirements.empty()) return job;
  job.examples_path = file->path;
  job.examples = file->text;
  job.failing = ids_of_requirements(goal, step.requirements);
  return job;
}

Value example_file_request(const core::Run& run, const goals::ExampleFile& file) {
  const goals::Goal& goal = *run.goal;
  Value::List ids, hidden, impossible, merges, missing, failing, bases;
  for (const goals::Index index : goals::requirements_in(goal, file)) {
    const goals::Requirement& one = goal.requirements[index];
    (one.example == goals::Example::kImpossible ? impossible : ids).emplace_back(one.id);
    if (std::ranges::count(hidden, Value(one.test)) == 0) hidden.emplace_back(one.test);
    if (one.guard || one.example == goals::Example::kPasses) continue;
    (one.example == goals::Example::kFails ? failing : missing).emplace_back(one.id);
    if (!one.base.empty() && !std::ranges::contains(bases, Value(one.base))) bases.emplace_back(one.base);
  }
  const goals::Index skeleton = goal.design.skeleton;
  Value::List retired;
  for (const std::string& id : file.requirements) {
    if (std::ranges::count(ids, Value(id)) == 0) retired.emplace_back(id);
  }
  std::string reply;
  for (const std::string& job : file.unsettled) {
    const goals::Index index = goal.find_step(job);
    if (index == goals::kNone) continue;
    const core::TaskDetail& detail = run.tasks[index].get();
    if (!detail.commit.empty() && !detail.head.empty()) merges.emplace_back(detail.head);
    if (!goal.steps[index].examples.empty()) reply = parsed_or_null(detail.output).string_or("summary", "");
  }
  return Value::Map{{"path", file.path},
                    {"text", file.text},
                    {"requirements", std::move(ids)},
                    {"impossible", std::move(impossible)},
                    {"missing", std::move(missing)},
                    {"failing", std::move(failing)},
                    {"bases", std::move(bases)},
                    {"skeleton", skeleton < run.tasks.size() ? run.tasks[skeleton].get().head : ""},
                    {"retired", std::move(retired)},
                    {"hidden", std::move(hidden)},
                    {"merges", std::move(merges)},
                    {"reply", std::move(reply)}};
}

}  // namespace

void add_job_work(protocol::WorkItem& item, protocol::GoalWork& work, const core::Run& run,
                  std::uint32_t task) {
  const goals::Goal& goal = *run.goal;
  const goals::Step& step = goal.steps[task];
  work.leads = step.role == goals::Role::kPlan && goals::has_jobs(goal);
  if (!step.agent.empty()) add_fork(item, run, task);
  if (step.is_job) {
    work.job = job_request(goal, step);
    work.probed = true;
    if (!step.runs_suite) work.tests.reset();
    if (work.job->runs_suite) work.watched = watched_requirements(goal);
  }
  if (!step.judges) return;
  work.test_file = goal.design.starter.string_or("test_file", "");
  work.judge = protocol::GoalJudge{.looks = step.looks};
  for (const goals::ExampleFile& file : goal.explored.examples) {
    if (file.judge == step.id) work.judge->files.push_back(example_file_request(run, file));
  }
}

Value::List watched_requirements(const goals::Goal& goal) {
  Value::List watched;
  for (const goals::Requirement& one : goal.requirements) {
    if (one.state == goals::Standing::kHolds && goals::is_read_from_suite(goal, one))
      watched.push_back(one.is_optional ? Value(Value::Map{{"requirement", one.id}}) : demanded_tests(one));
  }
  return watched;
}

}  // namespace ez::engine
