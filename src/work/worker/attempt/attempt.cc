#include "worker/attempt/attempt.h"

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/shortened.h"
#include "checks/plan/check_time.h"
#include "checks/plan/request.h"
#include "checks/run/build_cache.h"
#include "checks/run/running_baselines.h"
#include "orchestration/file/shell_place.h"
#include "orchestration/goal/waves.h"
#include "orchestration/job_stops.h"
#include "prompts/prompts.h"
#include "worker/attempt/author_progress.h"
#include "worker/attempt/colleagues.h"
#include "worker/attempt/draft.h"
#include "worker/attempt/judges.h"
#include "worker/attempt/reviewer.h"
#include "worker/steps/artifacts.h"
#include "worker/steps/check.h"
#include "worker/steps/commit.h"
#include "worker/steps/findings.h"
#include "worker/steps/follow_up.h"
#include "worker/steps/knowledge.h"
#include "worker/steps/output.h"
#include "worker/steps/overlap_watch.h"
#include "worker/steps/refused_hosts.h"
#include "worker/steps/resolved_conflicts.h"
#include "worker/steps/work.h"
#include "workplace/job/disk_watch.h"
#include "workplace/job/task_kinds.h"
#include "workplace/steps/inputs.h"
#include "workplace/steps/workspace.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxLastWordsBytes = 600;

using protocol::AuthorStage;

// The agent has ended by itself, so a message may still change the outcome.
bool can_go_on_after(const Status& status) {
  if (status.ok()) return true;
  const Code code = status.error().code();
  return code == Code::AgentBlocked || code == Code::VerifyFailed || code == Code::CheckRefused;
}

// Hands each step's response to the steps after it, and to the result.
class Attempt {
 public:
  // `conversation`: that of the job's item, if this attempt may change it.
  Attempt(const AttemptRequest& request, Runner& runner, Value* conversation = nullptr,
          checks::BesideBaseline* baseline = nullptr)
      : request_(request),
        job_(request.job),
        runner_(runner),
        conversation_(conversation),
        baseline_(baseline) {
    if (request.server != nullptr && is_author_of_job(job_.item)) progress_.emplace(job_, *request.calls());
  }

  protocol::TaskResult run() {
    using Step = Status (Attempt::*)();
    // The first of these that fails decides the outcome.
    constexpr Step kSteps[] = {&Attempt::workspace, &Attempt::prepare, &Attempt::work_and_check,
                               &Attempt::artifacts};
    Status status;
    for (const Step step : kSteps) {
      status = blame_full_disk(job_, (this->*step)());
      if (!status.ok()) break;
      wait_for_disk(job_);
    }
    if (progress_ && !status.ok()) progress_->stop_listening();
    if (!status.ok() && status.error().code() == Code::AgentBlocked) keep_artifacts_of_blocked();
    const Status broken = baseline_ == nullptr || status.ok() ? Status() : baseline_->failure();
    conclude(job_, broken.ok() ? status : broken, result_);
    // These follow however it went, once there is a workspace.
    if (place_) {
      finish_work();
      commit();
      check_->report(result_);
      remark_on_not_given();
      if (const AgentNetwork* network = place_->agent_network())
        report_refused_hosts(job_, *network, runner_.keeps_session(), result_);
      if (!job_.item.prompt.empty()) free_session_name(result_.artifacts);
    }
    result_.final = result_.final || !broken.ok() || (is_stuck_ && result_.error_code == "VERIFY_FAILED");
    if (result_.outcome == protocol::Outcome::kFailed) findings();
    if (result_.error_code == "VERIFY_FAILED" && !last_words_.empty())
      result_.error_message.append(orchestration::kLastWordsLead) += last_words_;
    return std::move(result_);
  }

 private:
  Status workspace() {
    EZ_TRY(check_variables(job_.item));
    WorkspaceRequest tree = workspace_of(job_.item, request_.looks_at);
    EnvironmentResponse environment;
    const Status provided = provide_environment(job_, {tree}, environment);
    auto created = provided.ok() ? create_workspace(job_, tree, environment) : provided.error();
    if (!created.ok()) {
      // Another attempt would find the repository as it is: a person has to fix it.
      const Code code = created.error().code();
      result_.final = code == Code::RepositoryInvalid || code == Code::RequestInvalid;
      return created.error();
    }
    workspace_.emplace(std::move(*created));
    result_.base = workspace_->start();
    PlaceOptions options = options_for(environment);
    // Its check has a workplace of its own.
    const auto* baseline = std::get_if<protocol::BaselineTask>(&job_.item.task_kind);
    options.defers_services = baseline != nullptr && !baseline->has_script;
    const Status connected = AgentNetwork::provide(job_, *workspace_, options);
    place_.emplace(job_, *workspace_, std::move(options));
    RunnerRequest work = request_.work_in(*place_);
    if (progress_) {
      work.on_call = std::bind_front(&AuthorProgress::note_call, &*progress_);
      work.on_message = std::bind_front(&AuthorProgress::note_message, &*progress_);
    }
    check_.emplace(CheckRequest{
        *place_, std::bind_front(&Attempt::ask_judge, this), std::bind_front(&Attempt::fix, this), reviewer(),
        std::bind_front(&Attempt::hear, this), [this] { enter(AuthorStage::kReviewing); },
        [this] {
          const Result<bool> waits = runner_.has_message();
          return waits.ok() && *waits;
        }});
    if (check_->judge() != nullptr && !job_.item.goal->drafts)
      work.judge_draft = std::bind_front(&Attempt::judge_draft, this);
    work_.emplace(runner_, std::move(work));
    EZ_TRY(connected);
    return check_->begin();
  }

  // With the time of the attempt, not that of its agent, so that no trial is left out.
  Result<CheckAnswer> judge_draft(const std::string& commit, const Cancellation& cancel) {
    const Job job = job_.of(job_.item, cancel);
    std::optional<checks::BesideBaseline>
        baseline;  // the attempt's own would change the item under the agent
    if (baseline_ != nullptr && checks::is_baseline_running(job.item)) EZ_TRY(baseline.emplace(job).wait());
    EZ_ASSIGN(const checks::JudgedWork judged,
              check_->judge()->check_draft(baseline ? baseline->job() : job, commit));
    if (!judged.failure) {
      return CheckAnswer{
          "",
          judged.work.text +
              (judged.work.failures().empty() ? "" : "\nPassed: these failures are not due to your change.")};
    }
    if (!judged.steps.failure.empty()) return CheckAnswer{judged.steps.failure, judged.details};
    return CheckAnswer{judged.work.passed() ? judged.failure->message() : kOwnCheckTitle, judged.details};
  }

  checks::Reviewer reviewer() {
    checks::Reviewer made = reviewer_of(request_);
    if (!progress_) return made;
    made.ask = [this, ask = made.ask](checks::ReviewerCall& call) {
      if (call.is_beside_check)
        progress_->note_early_review(false);
      else
        enter(AuthorStage::kReviewing);
      call.try_probe = [this, run = call.try_probe](const std::string& script, const Cancellation& cancel) {
        progress_->note_probe();
        return run(script, cancel);
      };
      checks::ReviewerAnswer answer = ask(call);
      if (call.is_beside_check) progress_->note_early_review(true);
      return answer;
    };
    return made;
  }

  protocol::TaskResult ask_judge(const std::string& type, protocol::WorkItem& item,
                                 const std::string& commit) {
    const Result<std::string> seen = commit_for_judge(request_, result_.base, commit, item);
    return seen.ok() ? checks::ask_colleague(request_, type, item, *seen)
                     : failure_of(item, protocol::Outcome::kFailed, seen.error());
  }

  Status prepare() {
    const Workplace::Prepared prepared = place_->prepare();
    work_->response.exit_code = prepared.exit_code;
    if (prepared.remark) result_.remarks.push_back(*prepared.remark);
    EZ_TRY(prepared.status);
    // A copy, so that nothing which the agent builds reaches a check.
    if (!job_.item.prompt.empty())
      checks::bring_build_cache(*place_, job_.item.environment.string_or("found_check", job_.item.verify));
    const Status tools = check_->check_tools();
    work_->response.final = !tools.ok() && tools.error().code() == Code::AcceptanceUntried;
    return tools;
  }

  Status work_and_check() {
    Status status = work();
    if (status.ok()) status = output();
    if (status.ok()) status = check();
    while (progress_ && can_go_on_after(status)) {
      progress_->stop_listening();
      EZ_ASSIGN(const bool has_message, runner_.has_message());
      if (!has_message) break;
      status = reopen(status);
    }
    if (status.ok() || check_->items() == nullptr || !check_->items()->passes_after(status.error()))
      return status;
    if (progress_) progress_->stop_listening();
    work_->response.final = false;
    return baseline_ != nullptr ? baseline_->wait() : Status();
  }

  // Work that has passed is checked again only if the message changes it.
  Status reopen(const Status& verdict) {
    EZ_ASSIGN(const Commit before, snapshot_of_work(*place_));
    work_->response.final = false;
    work_->response.exit_code.reset();
    EZ_TRY(hear());
    EZ_ASSIGN(const Commit after, snapshot_of_work(*place_));
    return verdict.ok() && after.tree == before.tree ? Status() : check();
  }

  // Whether the author had a message, and so a further turn.
  Result<bool> hear() {
    EZ_ASSIGN(const bool has_message, runner_.has_message());
    if (!has_message) return false;
    EZ_TRY(take_turn(AuthorStage::kWriting, [this] { return work_->hear(); }));
    EZ_TRY(output());
    return true;
  }

  void enter(AuthorStage stage) {
    if (progress_) progress_->enter(stage);
  }

  Status take_turn(AuthorStage stage, const std::function<Status()>& turn) {
    enter(stage);
    Status done = clock_.run(*place_, turn);
    if (!progress_) return done;
    // The checks and the reviewer read the request there.
    if (!work_->response.messages.empty()) conversation_->set("said", work_->response.messages);
    EZ_TRY(done);
    EZ_TRY(show_draft());
    enter(AuthorStage::kTesting);
    return {};
  }

  Status show_draft() {
    if (is_batch_of_items(job_.item) || !refuse_conflict_markers(*workspace_, follow_up_of(job_.item)).ok())
      return {};
    EZ_ASSIGN(const Commit work, snapshot_of_work(*place_));
    Result<protocol::Draft> draft = protocol::Draft();
    if (!work.id.empty() && work.in_modules.empty()) draft = share_draft(*place_, work.id, *request_.calls());
    if (!draft.ok()) job_.log.note("the diff is shown only after the checks: " + draft.error().message());
    progress_->set_draft(draft.ok() ? *draft : protocol::Draft());
    return {};
  }

  Status work() {
    const OverlapWatch watch(*place_, request_.calls());
    return take_turn(AuthorStage::kWriting, [this] { return work_->run(); });
  }

  Result<bool> work_on(const Error& failure, const std::string& text) {
    bool again = false;
    const auto mend = [&]() -> Status {
      EZ_ASSIGN(again, work_->fix(failure, text));
      return {};
    };
    const bool has_only_flags = text.ends_with(prompts::text("feedback/flags")) &&
                                text.find(prompts::text("feedback/probes")) == std::string::npos;
    const bool is_of_review = !has_only_flags && progress_ && progress_->stage() == AuthorStage::kReviewing &&
                              !is_about_gaps(failure);
    const std::size_t known = work_->response.messages.size();
    EZ_TRY(take_turn(failure.code() == Code::VerifyFailed ? AuthorStage::kFixingTests
                     : is_of_review                       ? AuthorStage::kFixingFindings
                                                          : AuthorStage::kFixingFlags,
                     mend));
    if (!again && has_heard_more_than(known))
      return Error(Code::AgentFailed, "the agent stopped before it had dealt with a message");
    return again;
  }

  [[nodiscard]] bool has_heard_more_than(std::size_t messages) const {
    return progress_ && work_->response.messages.size() > messages;
  }

  Status output() {
    wait_for_disk(job_);
    return take_output({*place_, work_->response.output}, output_);
  }

  Status check() {
    if (job_.item.goal->drafts) {
      result_.remarks.push_back(
          {std::string(orchestration::goals::kDraftRemark), "it waits for its tests", {}});
      return Error(Code::CheckRefused, "the work is checked as soon as its tests are written");
    }
    for (bool has_heard = true; has_heard;) {
      EZ_ASSIGN(has_heard, hear());
    }
    wait_for_disk(job_);
    const bool answered = output_.output.string_or("outcome", "") == "answered";
    if (baseline_ != nullptr && !answered) EZ_TRY(baseline_->wait());
    EZ_TRY(resolve_conflicts());
    return check_->run(work_->response.exit_code, answered);
  }

  Status resolve_conflicts() {
    while (true) {
      const Status resolved = refuse_conflict_markers(*workspace_, follow_up_of(job_.item));
      if (resolved.ok()) return {};
      EZ_ASSIGN(const bool again, fix(resolved.error(), resolved.error().message()));
      if (!again) return resolved;
    }
  }

  Result<bool> fix(const Error& failure, const std::string& text) {
    if (is_about_gaps(failure)) return add_tests(failure, text);
    const bool may_give_up = progress_ && failure.code() == Code::VerifyFailed &&
                             !job_.item.conversation.bool_or("recorded", false);
    if (may_give_up) {
      EZ_ASSIGN(const Commit work, snapshot_of_work(*place_));
      const std::string state = work.tree + " " + std::to_string(work_->response.messages.size());
      is_stuck_ = std::exchange(failed_state_, state) == state;
      if (is_stuck_) {
        job_.log.note("the agent has changed nothing since the check failed, and is not asked again");
        return false;
      }
    }
    const Value earlier = summary_output(*place_, work_->response);
    EZ_ASSIGN(const bool again, work_on(failure, may_give_up ? std::string(strip(text)) + "\n\n" +
                                                                   prompts::text("feedback/may-block")
                                                             : text));
    if (may_give_up && again) {
      const Value said = summary_output(*place_, work_->response);
      last_words_ = shortened(job_.secrets.masked(strip(said.string_or("summary", ""))), kMaxLastWordsBytes);
    }
    keep_summary(*place_, earlier, work_->response);
    if (again && work_->response.output) EZ_TRY(output());
    return again;
  }

  // The output, and the summary in it, stay those of the work itself, unless a message has come.
  Result<bool> add_tests(const Error& gaps, const std::string& text) {
    RunnerResponse& response = work_->response;
    const auto ending = std::tuple(response.output, response.exit_code, response.final);
    const std::size_t known = response.messages.size();
    Result<bool> added = work_on(gaps, text);
    if (has_heard_more_than(known)) {
      if (added.ok()) EZ_TRY(output());
      return added;
    }
    std::tie(response.output, response.exit_code, response.final) = ending;
    return added;
  }

  Status artifacts() {
    EZ_TRY(take_task_artifacts(*place_, artifacts_));
    if (const auto open = orchestration::find_open_document(job_.item.run_command)) {
      artifacts_.remarks.push_back(
          {"script_cut",
           "the end of its script did not run: the shell took it for the text of a here-document, "
           "because no line is just " +
               open->end,
           {}});
    }
    return {};
  }

  void keep_artifacts_of_blocked() {
    if (const Status kept = take_task_artifacts(*place_, artifacts_); !kept.ok())
      job_.log.note("its artifacts were not kept: " + kept.error().message());
  }

  void finish_work() {
    work_->finish();
    RunnerResponse& done = work_->response;
    add_other_artifacts({*place_, std::move(done.artifacts), !request_.looks_at.empty()}, artifacts_);
    result_.output = std::move(output_.output);
    result_.output_blob = std::move(output_.blob);
    result_.artifacts = std::move(artifacts_.artifacts);
    result_.exit_code = done.exit_code;
    result_.cost_microusd = done.cost_microusd;
    result_.heard = done.heard;
    result_.final = done.final;
    add_remarks(done.remarks);
    add_remarks(artifacts_.remarks);
  }

  // An apply leaves the two fixed ones out of its message.
  [[nodiscard]] std::string summary_for_commit() const {
    if (checks::only_resolves(follow_up_of(job_.item))) return prompts::text("follow-up/resolved");
    if (is_batch_of_items(job_.item)) return prompts::text("each/more-items");
    return std::string(work_->response.output.value_or(Value()).string_or("summary", ""));
  }

  void commit() {
    const CommitResponse made =
        commit_work(job_, {std::move(*workspace_), result_.outcome == protocol::Outcome::kSucceeded,
                           place_->over_disk(), check_->protects(), summary_for_commit()});
    if (!made.status.ok()) conclude(job_, made.status, result_);
    result_.final = result_.final || made.final;
    if (result_.error_code == "AGENT_BLOCKED" && !made.branch.empty())
      result_.error_message += "\nIts changes are kept on the branch " + made.branch;
    result_.branch = made.branch;
    result_.commit = made.commit;
    result_.changed_files = made.changed_files;
    add_remarks(made.remarks);
  }

  void findings() {
    if (work_ && work_->response.outage) {
      result_.outage = work_->response.outage;
      result_.outage.message = job_.secrets.masked(result_.outage.message);
    }
    if (work_ && work_->response.put_off_until_ms > 0) {
      result_.not_before_ms = work_->response.put_off_until_ms;
      // A worker at rest would not notice that its person has signed in.
      result_.agent_rests = result_.error_code != "SIGN_IN_MISSING";
    }
    const std::string_view printed = check_ ? check_->findings() : std::string_view();
    result_.findings =
        findings_of({job_.item.attempt, result_, result_.not_before_ms > 0 || result_.outage, printed});
  }

  // They leave room for the remarks of the merge.
  void remark_on_not_given() {
    if (const std::string absent = place_->absent_services(); !absent.empty())
      result_.remarks.push_back(
          {"service_absent", shortened(printable(absent), protocol::kMaxRemarkBytes - 100), {}});
    for (const std::string& text : place_->not_given()) {
      if (result_.remarks.size() >= protocol::kMaxRemarks / 2) break;
      result_.remarks.push_back({"not_given", text, {}});
    }
  }

  void add_remarks(const std::vector<Remark>& remarks) {
    result_.remarks.insert(result_.remarks.end(), remarks.begin(), remarks.end());
  }

  const AttemptRequest& request_;
  const Job& job_;
  Runner& runner_;
  Value* const conversation_;
  checks::BesideBaseline* const baseline_;  // null: none is running
  std::optional<AuthorProgress> progress_;  // only for the author of a job
  checks::AgentClock clock_{job_.item};
  protocol::TaskResult result_ = unfinished_result(job_);
  std::optional<Workspace> workspace_;  // these four come together
  std::optional<Workplace> place_;
  std::optional<WorkStep> work_;
  std::optional<CheckStep> check_;
  std::string failed_state_;  // the tree and the number of messages when the author last got a failure
  std::string last_words_;    // its answer to that failure
  bool is_stuck_ = false;     // it has failed in that state again, so another attempt would too
  OutputResponse output_;
  ArtifactsResponse artifacts_;
};

}  // namespace

RunnerRequest AttemptRequest::work_in(Workplace& place) const {
  RunnerRequest request{place};
  request.on_call = on_call;
  if (knowledge != nullptr && job.uses_knowledge())
    request.add_tools = std::bind_front(&AttemptKnowledge::add_tools, knowledge);
  if (server != nullptr) request.conversations = &server->conversations;
  return request;
}

bool is_author_of_job(const protocol::WorkItem& item) {
  return item.job.is_change() && !item.prompt.empty() && item.workspace.mode == "write";
}

protocol::TaskResult run_attempt(const AttemptRequest& request, Runner& runner) {
  const Job& job = request.job;
  if (job.host.baselines != nullptr && !job.item.verify.empty() && checks::is_baseline_running(job.item)) {
    checks::BesideBaseline baseline(job);
    return Attempt(request.of(baseline.job()), runner, &baseline.item().conversation, &baseline).run();
  }
  if (!is_author_of_job(job.item)) return Attempt(request, runner).run();
  protocol::WorkItem item = job.item;
  return Attempt(request.of(job.of(item)), runner, &item.conversation).run();
}

}  // namespace ez::agents
