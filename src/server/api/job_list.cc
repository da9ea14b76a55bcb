#include "api/job_list.h"

#include <algorithm>
#include <ctime>
#include <map>

#include "api/changes.h"
#include "api/job_progress.h"
#include "base/future.h"
#include "base/json.h"
#include "base/value_members.h"
#include "config/repository_source.h"
#include "core/run_digest.h"
#include "core/run_job_facts.h"
#include "engine/found_run.h"
#include "jobs/apply_draft.h"
#include "jobs/apply_states.h"
#include "jobs/places.h"
#include "jobs/ready_work.h"
#include "orchestration/own_workflows.h"
#include "security/confinement.h"

namespace ez::api {
namespace {

constexpr std::size_t kMaxLiveJobRuns = 1'000;
constexpr std::size_t kMaxEndedJobRuns = 2'000;  // of each kind
constexpr std::size_t kMaxDecodedJobRuns = 200;  // whose digests are older than jobs
constexpr std::size_t kMaxJobRepositories = 50;
constexpr std::size_t kMaxJobWorkflows = 30;
constexpr std::size_t kMaxApplyStates = 200;
constexpr std::size_t kMaxInspectedJobs = 30;
constexpr std::chrono::seconds kJobRunPatience{10};

struct JobQuery {
  std::string repository;  // empty: all
  RunId run;               // not valid: all
  bool only_open = false;
  std::size_t limit = kMaxEndedJobRuns;
};

std::int64_t last_midnight_ms(std::int64_t now_ms) {
  const std::time_t now = now_ms / 1000;
  std::tm day{};
  ::localtime_r(&now, &day);
  day.tm_hour = day.tm_min = day.tm_sec = 0;
  day.tm_isdst = -1;
  return std::int64_t{std::mktime(&day)} * 1000;
}

class JobList {
 public:
  // `caller` null: the server itself, which reads all.
  JobList(const Services& services, const Deferred* caller, const JobQuery& query)
      : services_(services), caller_(caller), query_(query) {}

  Result<Value::List> read(const std::vector<Cow<core::Run>>& live) {
    if (!query_.repository.empty()) {
      tops_ = {query_.repository};
      if (const auto& git = open(query_.repository); git.ok()) {
        EZ_ASSIGN(tops_, jobs::working_trees(*git));
      }
    }
    if (query_.run.valid()) {
      const auto run = engine::wait_for_run(services_.engine, query_.run, kJobRunPatience);
      if (!run.ok() || !core::belongs_to_job(**run)) return Value::List();
      tops_ = {(*run)->repository};
      name_space_ = (*run)->workflow->namespace_name;
      add_run(**run);
    }
    // In this order, a run that moves meanwhile is found at its new place.
    for (const Cow<core::Run>& run : live) add_run(*run);
    for (const Cow<core::Run>& run : services_.engine.projector().recent(engine::Projector::kMaxQueued))
      add_run(*run);
    for (const std::string_view workflow :
         {workflow_of_job(JobKind::kChange), workflow_of_job(JobKind::kApply),
          workflow_of_job(JobKind::kReview), std::string_view("goal")})
      EZ_TRY(add_history(std::string(workflow), {}));
    EZ_TRY(add_history("", {{std::string(orchestration::kDerivedFromLabel),
                             std::string(workflow_of_job(JobKind::kChange))}}));
    EZ_TRY(add_other_workflows());
    return derive();
  }

 private:
  const Result<agents::Git>& open(const std::string& repository) {
    if (!opened_.contains(repository)) opened_.emplace(repository, open_anew(repository));
    return opened_.at(repository);
  }

  [[nodiscard]] Result<agents::Git> open_anew(const std::string& repository) const {
    if (config::is_mirrored(repository)) return Error(Code::RepositoryInvalid, "it has no working tree here");
    EZ_TRY(security::confine_repository(repository, services_.repository_roots));
    return agents::Git::open(repository);
  }

  [[nodiscard]] bool may_list(std::string_view name_space, security::Object object) const {
    return (name_space_ == "*" || name_space_ == name_space) &&
           (caller_ == nullptr || caller_->may(security::Permission::kRunRead, name_space, object));
  }

  void add(RunId id, jobs::JobRun run, const Value& digest) {
    if (run.facts.kind.empty() || (!tops_.empty() && std::ranges::count(tops_, run.facts.repository) == 0))
      return;
    run.id = to_text(id);
    run.title = digest.string_or("title", "");
    run.cost_microusd -= digest.int_or("unconfirmed_microusd", 0);
    run.subscription_microusd = digest.int_or("subscription_microusd", 0);
    if (const Value::List& requests = list_at(digest, "pull_requests"); !requests.empty())
      run.pull_request = requests[0].string_or("url", "");
    runs_[id] = std::move(run);
  }

  void add_run(const core::Run& run) {
    if (!core::belongs_to_job(run) || !may_list(run.workflow->namespace_name, object_of(run))) return;
    jobs::JobRun one{
        "", std::string(to_text(run.state)), "", run.created_ms, run.finished_ms, run.cost_microusd};
    one.facts = core::job_facts(run);
    one.progress = progress_of(services_, run);
    add(run.id, std::move(one), core::run_digest(run));
  }

  void add_row(const storage::HistoryRow& row) {
    if (!may_list(row.namespace_name, {row.workflow, row.started_by})) return;
    const Value digest = parsed_or_null(row.digest);
    if (const Value* facts = digest.find("job")) {
      jobs::JobRun one{"", row.state, "", row.created_ms, row.finished_ms, row.cost_microusd};
      one.facts = orchestration::read_job_facts(*facts);
      add(row.id, std::move(one), digest);
    } else if (++decoded_ <= kMaxDecodedJobRuns) {
      if (const auto run = engine::wait_for_run(services_.engine, row.id, kJobRunPatience); run.ok())
        add_run(**run);
    }
  }

  Status add_history(const std::string& workflow, storage::HistoryRow::Labels labels) {
    storage::HistoryFilter filter;
    if (name_space_ != "*") filter.namespace_name = name_space_;
    filter.workflow = workflow;
    read_.insert(workflow);
    filter.labels = std::move(labels);
    std::string cursor;
    for (std::size_t read = 0; read < kMaxEndedJobRuns; read += storage::kMaxListLimit) {
      EZ_ASSIGN(const storage::HistoryPage page,
                services_.history.list(filter, storage::kMaxListLimit, cursor));
      for (const storage::HistoryRow& row : page.rows) add_row(row);
      cursor = page.next_cursor;
      if (cursor.empty()) break;
    }
    return {};
  }

  // Watched issues and saved jobs have workflows of their own, which the latest runs tell.
  Status add_other_workflows() {
    storage::HistoryFilter filter;
    if (name_space_ != "*") filter.namespace_name = name_space_;
    EZ_ASSIGN(const storage::HistoryPage page, services_.history.list(filter, kMaxDecodedJobRuns, ""));
    for (const storage::HistoryRow& row : page.rows) {
      if (!read_.contains(row.workflow) && read_.size() < kMaxJobWorkflows &&
          parsed_or_null(row.digest).find("job") != nullptr)
        EZ_TRY(add_history(row.workflow, {}));
    }
    return {};
  }

  // A later run may begin on the work of an earlier one.
  [[nodiscard]] std::string base_of(const agents::Git& git, const jobs::JobRun& one) const {
    if (one.facts.continues.empty() && agents::is_object_id(one.facts.base)) return one.facts.base;
    const auto run =
        engine::wait_for_run(services_.engine, parse_run_id(one.id).value_or(RunId()), kJobRunPatience);
    // An older digest lacks it.
    if (run.ok() && one.facts.continues.empty() && agents::is_object_id((*run)->start_commit))
      return (*run)->start_commit;
    const Result<CommitRange> range = run.ok() ? range_of_run(services_, git, **run) : run.error();
    return range.ok() ? range->from : "";
  }

  void add_ready_work(const agents::Git& git, const std::vector<jobs::JobRun*>& runs,
                      const std::map<std::string, Value*>& views) const {
    std::vector<jobs::ReadyWork> works;
    std::vector<Value*> shown;
    for (const jobs::JobRun* run : runs) {
      const auto view = views.find(run->id);
      const std::string base = view == views.end() ? "" : base_of(git, *run);
      if (base.empty()) continue;
      works.push_back({std::string(view->second->string_or("id", "")), base, run->facts.head});
      shown.push_back(view->second);
    }
    std::ranges::reverse(works);
    std::ranges::reverse(shown);
    if (works.empty() || !jobs::inspect_ready_work(git, works).ok()) return;
    for (std::size_t i = 0; i < works.size(); ++i) {
      const jobs::ReadyWork& work = works[i];
      shown[i]->set("added", work.added);
      shown[i]->set("removed", work.removed);
      if (work.conflicts.empty() || shown[i]->string_or("status", "") != "ready") continue;
      shown[i]->set("conflicts", Value::List(work.conflicts.begin(), work.conflicts.end()));
      shown[i]->set("note", "conflicts with " +
                                (work.conflicts_with.empty() ? "your branch" : work.conflicts_with) +
                                std::string(shown[i]->bool_or("tried", false) ? jobs::kDraftNote : ""));
    }
  }

  Value::List derive() {
    std::vector<jobs::JobRun> all;
    all.reserve(runs_.size());
    for (auto& [id, run] : runs_) all.push_back(std::move(run));
    std::map<std::string, std::vector<jobs::JobRun*>> by_repository;
    for (auto at = all.rbegin(); at != all.rend(); ++at) {
      const orchestration::JobFacts& facts = at->facts;
      if (facts.kind == "check") continue;
      if (by_repository.size() < kMaxJobRepositories || by_repository.contains(facts.repository))
        by_repository[facts.repository].push_back(&*at);
    }
    // Nothing waits in a repository that is gone.
    for (const auto& [repository, runs] : by_repository) {
      if (const auto& git = open(repository); git.ok()) (void)jobs::find_places(*git, runs);
    }
    Value::List views = jobs::derive_jobs(
        all, {query_.run.valid() ? to_text(query_.run) : "", last_midnight_ms(services_.clock.now_ms())});
    if (query_.only_open) std::erase_if(views, std::not_fn(jobs::is_open_job));
    std::ranges::stable_partition(views, jobs::is_open_job);
    if (caller_ == nullptr) return views;
    views.resize(std::min(views.size(), query_.limit));
    std::map<std::string, Value*> with_work;
    for (Value& view : views) {
      if (view.find("work") != nullptr && with_work.size() < kMaxInspectedJobs)
        with_work.emplace(view.string_or("work", ""), &view);
    }
    for (const auto& [repository, runs] : by_repository) {
      if (const auto& git = open(repository); git.ok()) add_ready_work(*git, runs, with_work);
    }
    const bool has_draft = std::ranges::any_of(all, &jobs::JobRun::is_tried);
    for (std::size_t i = 0; i < std::min(views.size(), kMaxApplyStates); ++i) {
      const Value apply =
          jobs::read_apply_state(services_.data_dir, std::string(views[i].string_or("run", "")));
      if (has_draft || apply.string_or("text", "").find(jobs::kDraftInTheWay) == std::string_view::npos)
        jobs::add_apply_state(views[i], apply);
    }
    return views;
  }

  const Services& services_;
  const Deferred* caller_;
  const JobQuery& query_;
  std::string name_space_ = caller_ == nullptr ? "*" : caller_->name_space();
  std::vector<std::string> tops_;  // of the repository that is asked for
  std::map<RunId, jobs::JobRun> runs_;
  std::set<std::string> read_;  // workflows
  std::map<std::string, Result<agents::Git>> opened_;
  std::size_t decoded_ = 0;
};

Result<Value::List> read_jobs(Context& context, const Deferred* caller, const JobQuery& query) {
  using Runs = std::vector<Cow<core::Run>>;
  const auto ask = [&](auto done) {
    scan_live(context, RunId(), kMaxLiveJobRuns, core::belongs_to_job, done);
  };
  EZ_ASSIGN(const Runs live, future_of<Runs>(ask).get());
  return JobList(context.services, caller, query).read(live);
}

Status list_jobs(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "repository", "run", "status", "limit"}));
  JobQuery query;
  EZ_ASSIGN(const std::int64_t limit, request.query.number("limit", kDefaultListLimit, 1, kMaxEndedJobRuns));
  query.limit = static_cast<std::size_t>(limit);
  if (const std::string* repository = request.query.find("repository")) query.repository = *repository;
  if (const std::string* status = request.query.find("status")) {
    if (*status != "open") return Error(Code::RequestInvalid, "status: must be open, or absent");
    query.only_open = true;
  }
  if (const std::string* run = request.query.find("run")) {
    query.run = parse_run_id(*run).value_or(RunId());
    if (!query.run.valid()) return Error(Code::RequestInvalid, "run: is no id of a run");
  }
  transfer(context, answer, [&context, answer, query] {
    Result<Value::List> items = read_jobs(context, answer.get(), query);
    if (!items.ok()) return answer->problem(items.error());
    for (Value& job : *items) jobs::give_review_its_result_status(job);
    answer->json(200, Value(Value::Map{{"items", *items}}));
  });
  return {};
}

}  // namespace

Result<Value> job_with_run(Context& context, const Deferred& caller, RunId run) {
  EZ_ASSIGN(const Value::List found, read_jobs(context, &caller, {"", run}));
  return found.empty() ? Value() : found[0];
}

Result<Value::List> jobs_of_repository(Context& context, const Deferred& caller, const std::string& top) {
  return read_jobs(context, &caller, {top, RunId()});
}

Result<std::set<RunId>> runs_of_open_jobs(Context& context) {
  EZ_ASSIGN(const Value::List open, read_jobs(context, nullptr, {"", RunId(), true}));
  std::set<RunId> runs;
  for (const Value& job : open) {
    for (const char* list : {"runs", "checks"}) {
      for (const std::string& name : texts_at(job, list)) runs.insert(parse_run_id(name).value_or(RunId()));
    }
  }
  return runs;
}

void add_job_list_routes(Router& router, Context& context) {
  add_route(
      router, context,
      {Method::kGet, "/v1/jobs", security::Permission::kRunRead, "List jobs with their status", list_jobs});
}

}  // namespace ez::api
