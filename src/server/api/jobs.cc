// POST /v1/jobs and POST /v1/goals: two forms of a request for work without a workflow file.
#include <algorithm>

#include "api/job_runs.h"
#include "base/ascii.h"
#include "base/fields.h"
#include "base/json.h"
#include "base/sha256.h"
#include "base/value_members.h"
#include "config/network_list.h"
#include "config/text.h"
#include "engine/selection/scorebook.h"
#include "git/workspace/git.h"
#include "jobs/defaults.h"
#include "orchestration/baseline.h"

namespace ez::api {
namespace {

constexpr std::size_t kMaxJobNameBytes = 200;
constexpr std::size_t kMaxJobPathBytes = 4'096;
constexpr std::size_t kMaxJobCheckBytes = 128 << 10;
constexpr std::size_t kMaxJobFiles = 20;
constexpr std::size_t kMaxJobReviewers = 1'000;
constexpr std::uint64_t kMaxJobBody = 1 << 20;

// With these, a calling agent could leave its budget, its limit of runs or its sandbox.
constexpr std::string_view kClosedToCallingAgents[] = {"asker", "anew",  "network", "pull_request",
                                                       "found", "files", "setup",   "watch"};

Status read_found_change(const Value& change, jobs::Review& review) {
  Fields fields(change, "found.change");
  const auto commit = [&fields](std::string_view key) {
    std::string id = fields.need_line(key, kMaxJobNameBytes);
    if (!agents::is_object_id(id)) fields.fail(key, "must be the full id of a commit");
    return id;
  };
  review.base = commit("base");
  review.commit = commit("commit");
  review.name = fields.text("name", kMaxJobPathBytes);
  review.title = fields.text("title", kMaxJobPathBytes);
  review.untrusted = fields.flag("untrusted", false);
  review.base_is_guessed = fields.flag("guessed_base", false);
  const std::string description = fields.text("description", kMaxJobBody);
  review.is_asked_by_caller = !review.asked.empty();
  if (review.asked.empty()) review.asked = description;
  return fields.done();
}

Status read_found_by_client(const Value& found, JobOrder& order) {
  Fields fields(found, "found");
  if (!order.wanted.agent.empty() || !order.target.empty())
    return Error(Code::RequestInvalid, "found: goes with neither agent nor change.target");
  order.found = jobs::repository_tested_by(fields.text("check", kMaxJobBody));
  auto* review = std::get_if<jobs::Review>(&order.wanted.work);
  order.wanted.agent = review != nullptr ? fields.line("agent", kMaxJobNameBytes)
                                         : fields.need_line("agent", kMaxJobNameBytes);
  if (review != nullptr && order.watch.empty()) {
    review->reads_again = order.again;
    EZ_TRY(read_found_change(fields.map("change"), *review));
  }
  return fields.done();
}

jobs::Asker read_job_asker(Fields& fields) {
  const std::string word = fields.line("asker", kMaxJobNameBytes);
  for (std::size_t i = 0; i < std::size(jobs::kAskerWords); ++i) {
    if (word == jobs::kAskerWords[i]) return static_cast<jobs::Asker>(i);
  }
  if (!word.empty()) fields.fail("asker", "must be program, person, detached or unattended");
  return jobs::Asker::kProgram;
}

// The members that both routes have. Call it last, because the defaults depend on the work. `check`: empty
// when none is named.
Status read_job_terms(Fields& fields, std::string_view check, JobOrder& order) {
  jobs::Request& wanted = order.wanted;
  wanted.asker = read_job_asker(fields);
  const jobs::Defaults defaults = jobs::defaults_of(wanted);
  order.repository = fields.need_line("repository", kMaxJobPathBytes);
  order.dry_run = fields.flag("dry_run", false);
  order.with_changes = fields.flag("with_changes", false);
  wanted.agent = fields.line("agent", kMaxJobNameBytes);
  wanted.review = fields.flag("review", defaults.review);
  wanted.reviewer = fields.line("reviewer", kMaxJobNameBytes);
  wanted.pull_request = fields.flag("pull_request", false);
  wanted.network = fields.lines("network", config::kMaxNetworkEntries, kMaxJobPathBytes);
  if (!strip(check).empty()) wanted.verify = check;
  if (fields.flag("unchecked", false)) {
    if (wanted.verify) fields.fail("unchecked", "does not go with a check");
    wanted.verify = "";
  }
  wanted.budget_microusd = defaults.budget_microusd;
  if (const std::optional<double> usd = fields.real("cost_budget")) {
    wanted.budget_microusd =
        *usd <= engine::to_usd(config::kMaxMoneyMicrousd) ? engine::to_microusd(*usd) : 0;
    if (wanted.budget_microusd <= 0)
      fields.fail("cost_budget", "must be a number of dollars above zero, a billion at most");
  }
  const Value* found = fields.find_map("found");
  EZ_TRY(fields.done());
  return found == nullptr ? Status() : read_found_by_client(*found, order);
}

Status read_job_tasks(const Value::List& tasks, jobs::Changes& changes) {
  for (const Value& task : tasks) {
    const std::string where = "tasks[" + std::to_string(changes.size()) + "]";
    if (!task.is_map()) return Error(Code::RequestInvalid, where + ": must be an object with a prompt");
    Fields fields(task, where);
    jobs::Change& read = changes.emplace_back();
    read.sentence = strip(fields.text("prompt", kMaxJobBody));
    if (read.sentence.empty()) fields.fail("prompt", "is empty");
    read.id = fields.line("id", kMaxJobNameBytes);
    if (read.id == orchestration::kBaselineTask) fields.fail("id", "is reserved");
    read.after = fields.lines("after", jobs::kMaxChanges, kMaxJobNameBytes);
    read.verify = strip(fields.text("verify", kMaxJobCheckBytes));
    EZ_TRY(fields.done());
  }
  return jobs::check_size(changes);
}

Status read_job_change(const Value& change, JobOrder& order) {
  Fields fields(change, "change");
  order.target = fields.line("target", kMaxJobPathBytes);
  order.wanted.work.emplace<jobs::Review>().asked = strip(fields.text("request", kMaxJobBody));
  return fields.done();
}

Status read_job_setup(const Value& setup, JobOrder& order) {
  Fields fields(setup, "setup");
  order.wanted.work = jobs::Setup{fields.text("hint", kMaxJobBody)};
  return fields.done();
}

Status read_job_watch(const Value& watch, JobOrder& order) {
  Fields fields(watch, "watch");
  order.watch = fields.need_line("workflow", kMaxJobNameBytes);
  if (fields.flag("pull_requests", false)) {
    order.wanted.work = jobs::Review();
  } else {
    order.wanted.work = jobs::Issue{order.watch, fields.lines("allow", kMaxJobReviewers, kMaxJobNameBytes)};
  }
  return fields.done();
}

Status read_job_files(Fields& fields, JobOrder& order) {
  for (const Value& file : fields.list("files", kMaxJobFiles)) {
    if (!file.is_map()) return Error(Code::RequestInvalid, "files: must be a list of objects");
    Fields of_file(file, "files[" + std::to_string(order.files.size()) + "]");
    const std::string name = of_file.need_line("name", kMaxJobNameBytes);
    if (name.find('/') != name.npos) of_file.fail("name", "must be the name of a file, without a folder");
    order.files.emplace_back(Value::Map{{"path", name}, {"sha256", of_file.sha256("sha256")}});
    EZ_TRY(of_file.done());
  }
  order.files_folder = fields.line("files_folder", kMaxJobPathBytes);
  if (order.files_folder.empty()) order.files_folder = "attached";
  return {};
}

Status read_job_work(Fields& fields, JobOrder& order) {
  jobs::Changes changes;
  EZ_TRY(read_job_tasks(fields.list("tasks", jobs::kMaxChanges), changes));
  const std::string goal(strip(fields.text("goal", jobs::kMaxGoalDescription)));
  const Value* change = fields.find_map("change");
  const Value* setup = fields.find_map("setup");
  const Value* watch = fields.find_map("watch");
  order.fixes = fields.line("fixes", kMaxJobNameBytes);
  const bool kinds[] = {!changes.empty(),     !goal.empty(),    change != nullptr,
                        !order.fixes.empty(), setup != nullptr, watch != nullptr};
  if (std::ranges::count(kinds, true) != 1)
    fields.fail("tasks", "give exactly one of tasks, goal, change, fixes, setup and watch");
  if (const std::string of_run = fields.line("of_run", kMaxJobNameBytes); !of_run.empty()) {
    order.of_run = parse_run_id(of_run).value_or(RunId{});
    if (!order.of_run.valid()) fields.fail("of_run", "must be the id of a run, such as r12");
    if (order.fixes.empty()) fields.fail("of_run", "goes with fixes");
  }
  const std::string each = fields.text("each", kMaxJobCheckBytes);
  if (!each.empty() && changes.size() != 1) fields.fail("each", "goes with exactly one task");
  order.wanted.work = changes;
  if (!each.empty() && !changes.empty()) order.wanted.work = jobs::Each{changes[0].sentence, each};
  if (!goal.empty()) order.wanted.work.emplace<jobs::Goal>().description = goal;
  if (change != nullptr) return read_job_change(*change, order);
  if (setup != nullptr) return read_job_setup(*setup, order);
  return watch != nullptr ? read_job_watch(*watch, order) : Status();
}

Status check_terms_fit_work(const JobOrder& order) {
  const JobRecord job = jobs::record_of(order.wanted);
  const auto refuse = [](const char* text) { return Error(Code::RequestInvalid, text); };
  if (!order.watch.empty() && !(order.dry_run && order.found))
    return refuse("watch: needs dry_run and found");
  if (job.is_review() && order.with_changes)
    return refuse("with_changes: does not go with a change to review");
  if (job.is_review() && !order.wanted.network.empty())
    return refuse("network: does not go with a change to review");
  if ((job.is_review() || job.is_setup()) && order.wanted.pull_request)
    return refuse("pull_request: goes with work that changes code");
  if (!job.is_own_change() && !order.files.empty()) return refuse("files: go with tasks");
  return {};
}

Status create_job(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(Value body, request.json_object());
  for (const std::string_view key : kClosedToCallingAgents) {
    if (!answer->caller().client.empty() && !member_at(body, key).is_null())
      return Error(Code::PermissionDenied, std::string(key) + ": is not open to a calling agent");
  }
  Fields fields(body);
  JobOrder order;
  EZ_TRY(read_job_work(fields, order));
  EZ_TRY(read_job_files(fields, order));
  order.tells_terms = true;
  order.again = fields.flag("again", false);
  const bool anew = fields.flag("anew", false);
  EZ_TRY(read_job_terms(fields, fields.text("verify", kMaxJobCheckBytes), order));
  EZ_TRY(check_terms_fit_work(order));
  body.set("again", false);
  if (!anew) order.key = "job-" + sha256_hex(answer->principal() + "\n" + to_json(body)) + "-";
  return start_job(context, request, answer, std::move(order));
}

Status create_goal(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  JobOrder order;
  jobs::Goal& goal = order.wanted.work.emplace<jobs::Goal>();
  goal.description = fields.text("description", jobs::kMaxGoalDescription);
  const Value files = fields.map("files");
  if (files.as_map().size() > planning::kMaxSpecFiles) fields.fail("files", "has more than 200 files");
  for (const auto& [path, text] : files.as_map()) {
    if (!text.is_string()) fields.fail("files", "must map paths to texts");
    if (text.is_string()) goal.files[path] = text.as_string();
  }
  goal.agents = fields.lines("agents", 16, kMaxJobNameBytes);
  goal.deadline = fields.line("deadline", 63);
  goal.yes = fields.flag("yes", false);
  EZ_TRY(read_job_terms(fields, fields.text("suite", kSmallBody), order));
  return start_job(context, request, answer, std::move(order));
}

}  // namespace

void add_job_routes(Router& router, Context& context) {
  add_route(router, context,
            {Method::kPost, "/v1/goals", security::Permission::kWorkflowWrite, "Start a goal", create_goal,
             2 * planning::kMaxSpecBytes, BodyMode::kMemory, /*asks_again=*/true});
  add_route(router, context,
            {Method::kPost, "/v1/jobs", security::Permission::kWorkflowWrite,
             "Start tasks or a goal without a workflow", create_job, kMaxJobBody, BodyMode::kMemory,
             /*asks_again=*/true});
}

}  // namespace ez::api
