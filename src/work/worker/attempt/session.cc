#include "worker/attempt/session.h"

#include <unistd.h>

#include <algorithm>

#include "base/json.h"
#include "base/name_list.h"
#include "base/sha256.h"
#include "base/value_members.h"
#include "git/workspace/squash.h"
#include "orchestration/each_job.h"
#include "orchestration/file/agent_network.h"
#include "orchestration/file/check_rules.h"
#include "orchestration/goal/disputes.h"
#include "orchestration/goal/waves.h"
#include "prompts/prompts.h"
#include "protocol/session.h"
#include "runners/conversation/conversation.h"
#include "runners/conversation/earlier_work.h"
#include "runners/conversation/prompt_changes.h"
#include "runners/conversation/session_files.h"
#include "runners/conversation/session_store.h"
#include "sandbox/files.h"
#include "worker/attempt/replies.h"
#include "worker/goal/plan_tools.h"
#include "worker/steps/follow_up.h"
#include "workplace/job/disk_watch.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents {
namespace {

constexpr std::string_view kChangesAreThere =
    "The changes so far are in the workspace (git status); processes that you started and ignored files that "
    "you wrote are gone.";
constexpr std::string_view kNoChangesAreThere =
    "The workspace has no changes of yours; processes that you started and ignored files that you wrote are "
    "gone.";

// Every change of an agent pays for this upload, and few of them come back.
constexpr std::size_t kMaxAcceptedSessionBytes = 8 * 1024 * 1024;
constexpr std::size_t kMaxForkedFiles = 2'000;

// It goes on once an arbiter or a test writer is done.
bool awaits_check(const protocol::TaskResult& result) {
  return std::ranges::any_of(result.remarks, [](const Remark& one) {
    return one.kind == orchestration::goals::kDisputeRemark || one.kind == orchestration::goals::kDraftRemark;
  });
}

// What an end says of going on: nothing was wrong with the work; it can be mended; or it is better begun
// anew.
std::string_view session_end_of(const protocol::TaskResult& result, std::string_view error_before) {
  if (result.outage || awaits_check(result)) return "interrupted";
  if (result.error_code == "AGENT_FAILED" && error_before == "AGENT_FAILED") return "spoiled";
  const auto among = [&](std::initializer_list<std::string_view> codes) {
    return std::find(codes.begin(), codes.end(), result.error_code) != codes.end();
  };
  // After a cancel, the gateway may refuse the attempt's key before the worker has heard of it.
  if (!result.question.text.empty() ||
      among({"", "TASK_CANCELLED", "AGENT_LIMIT_REACHED", "SIGN_IN_MISSING", "BUDGET_EXCEEDED",
             "MODEL_UNAVAILABLE", "MODEL_RATE_LIMITED", "MODEL_STREAM_BROKEN", "DISK_FULL", "LEASE_STALE",
             "MODEL_KEY_REFUSED"}))
    return "interrupted";
  return among({"VERIFY_FAILED", "OUTPUT_INVALID", "COMMAND_TIMEOUT", "AGENT_TURN_LIMIT", "AGENT_ASKED",
                "AGENT_FAILED", "AGENT_BLOCKED", "PLAN_INVALID", "AGENT_TOKEN_LIMIT", "MODEL_REPLY_INVALID"})
             ? "failed"
             : "spoiled";
}

bool has_one_author(const protocol::WorkItem& item) {
  const orchestration::CheckRules rules = orchestration::check_rules_of(item.checks);
  return !rules.write && rules.race.empty() && rules.candidates.empty();
}

// Another one after each start of the machine.
std::string boot_of_machine() {
  const auto id = read_file("/proc/sys/kernel/random/boot_id", 100);
  return id.ok() ? *id : "";
}

class SessionRunner final : public Runner {
 public:
  // `store`: null where the session must not outlive this process.
  SessionRunner(const Job& job, SessionStore* store, Runner& inner)
      : job_(job), item_(job.item), store_(store), inner_(inner) {}

  Status work(const RunnerRequest& request, RunnerResponse& response) override {
    request_.emplace(request);
    std::optional<KeptSession> kept = find_kept();
    if (kept && came_too_late(kept->state)) kept->state.set("end", "interrupted");
    const Value* accepted = item_.conversation.find("last_work");  // and not merged
    const std::string words = kept && goes_on(kept->state) ? restore(*kept)
                              : kept                       ? changes_of(kept->state)
                                     : changes_of(accepted == nullptr ? Value() : *accepted);
    Value follow_up = follow_up_of(item_);
    const bool follows_up = !follow_up.is_null() && !(kept && goes_on(kept->state));
    const std::optional<KeptSession> earlier = follows_up ? find_earlier_run(follow_up) : std::nullopt;
    std::string of_earlier_work;
    if (!follow_up.is_null() && !has_restored_changes_) {
      EZ_ASSIGN(of_earlier_work, lay_earlier_work(place().workspace(), follow_up));
    }
    // The workspace now has the stopped agent's edits, which is all that such a run needs.
    if (orchestration::each::is_closing(item_.job, item_.inputs)) {
      response.final = true;
      return Error(Code::AgentFailed, "the job was stopped");
    }
    // Only its checks or its review were stopped, and any word would cost a call.
    const bool stays_done = earlier && !kept && earlier->state.bool_or("done", false) &&
                            earlier->state.string_or("agent", "") == agent() &&
                            earlier->state.string_or("prompt", "") == sha256_hex(item_.prompt) &&
                            asks_nothing_new(follow_up);
    if (earlier) restore_earlier_run(*earlier, stays_done);
    const bool forks = !(kept && goes_on(kept->state)) && restore_fork();
    request_->conversation = &talk_.emplace(request, response, Inbox::Role::kOwner);
    if (is_author_of_job(item_)) replies_.emplace(inner_, *request_, response);
    if (replies_ && earlier && !only_goes_on(follow_up))
      EZ_TRY(replies_->note_follow_up(member_at(earlier->state, "summary")));
    if (forks) brief_fork();
    if (kept && !follows_up && !forks && talk_->has_session()) brief_session(kept->state);
    if (!of_earlier_work.empty() && !stays_done) talk_->brief(of_earlier_work);
    if (follows_up && !stays_done) brief_follow_up(follow_up);
    if (!words.empty()) talk_->brief(words);
    // It reads its prompt anew, and would do again what is done.
    if (has_untold_changes_ && !talk_->has_session()) talk_->brief(std::string(kChangesAreThere));
    state_ = Value::Map{{"agent", agent()},
                        {"attempt", static_cast<std::int64_t>(item_.attempt)},
                        {"prompt", sha256_hex(item_.prompt)},
                        {"base", place().workspace().start()},
                        {"end", "interrupted"}};
    if (item_.goal) state_.set("sections", prompt_fingerprint(item_.prompt));
    // Its next summary is a reply to what was found in that work.
    if (kept && goes_on(kept->state) && kept->state.string_or("prompt", "") == sha256_hex(item_.prompt))
      state_.set("summary", member_at(kept->state, "summary"));
    if (earlier && only_goes_on(follow_up)) state_.set("summary", member_at(earlier->state, "summary"));
    if (store_ != nullptr)
      keep(
          [&] { return store_->make_durable(item_.fence, place().workspace().root(), talk_->transcript()); });
    save_in_workspace(nullptr);
    EZ_TRY(talk_->wait_for_server());
    EZ_TRY(inner_.work(*request_, response));
    EZ_TRY(end_turn(response));
    if (item_.goal) save_in_workspace(nullptr);
    return {};
  }

  Result<bool> has_message() override {
    if (!replies_ || !talk_->has_listened()) return false;
    EZ_TRY(talk_->wait_for_server());
    return !talk_->inbox().empty();
  }

  Status hear(const RunnerRequest&, RunnerResponse& response) override {
    begin_turn(response);
    EZ_TRY(inner_.hear(*request_, response));
    return end_turn(response);
  }

  Result<bool> fix(const RunnerRequest&, RunnerResponse& response, const Error& failure,
                   const std::string& text) override {
    begin_turn(response);
    Result<bool> fixed = inner_.fix(*request_, response, failure, text);
    if (replies_ && fixed.ok() && *fixed) EZ_TRY(end_turn(response));
    state_.set("done", fixed.ok());
    return fixed;
  }

  void finish(const RunnerRequest& request, RunnerResponse& response) override {
    if (talk_) wait_for_disk(job_);  // for the rest of the transcript
    inner_.finish(request_ ? *request_ : request, response);
    if (!talk_) return;
    is_continued_ = response.is_continued && resumes() && !is_recorded();
    if (has_worked_) note_summary(response);
    files_ = pack_session_files(place().ez_dir(),
                                [this](std::string text) { return talk_->without_secrets(std::move(text)); });
    save_in_workspace(&files_);
  }

  [[nodiscard]] bool keeps_session() const override { return talk_.has_value(); }

  void report(protocol::TaskResult& result) {
    if (!talk_) return;
    if (result.error_code == "AGENT_ASKED" && result.question.text.empty())
      result.question = talk_->question();
    // An agent may ask in the same words, but does not choose the default.
    if (!orchestration::hosts_in_question(result.question.text).empty()) {
      result.question.default_answer = orchestration::kRefuseHosts;
      result.question.choices = {std::string(orchestration::kAllowHosts), result.question.default_answer};
    }
    if (const auto limit = talk_->hurried_by();
        limit && state_.bool_or("done", false) && result.remarks.size() < protocol::kMaxRemarks) {
      result.remarks.push_back(
          {"agent_hurried",
           "the agent finished after it was told that " + limit_error(*limit, "").message(),
           {}});
    }
    state_.set("commit", result.commit);
    if (awaits_check(result)) state_.set("disputed", true);
    state_.set("session", talk_->has_session());
    state_.set("end", session_end_of(result, item_.conversation.string_or("last_error", "")));
    if (store_ != nullptr) keep([&] { return store_->save(item_.fence, state_); });
    if (may_come_back(result)) {
      state_.set("end", "accepted");
      keep([&] { return upload(result); });
    } else if (result.outcome == protocol::Outcome::kFailed ||
               result.outcome == protocol::Outcome::kCancelled) {
      keep([&] { return upload(result); });
    } else if ((item_.job.is_change() || is_continued_) &&
               result.artifacts.size() < protocol::kMaxArtifacts) {
      state_.set("end", "spoiled");  // only a person's message continues it
      keep([&] { return upload(result); });
    }
  }

 private:
  [[nodiscard]] Workplace& place() const { return request_->place; }  // until finish()
  [[nodiscard]] std::string agent() const { return item_.agent_type + "/" + item_.agent_model; }
  [[nodiscard]] bool is_this_attempt(const Value& state) const {
    return state.int_or("attempt", 0) == static_cast<std::int64_t>(item_.attempt);
  }

  [[nodiscard]] bool is_recorded() const { return item_.conversation.bool_or("recorded", false); }
  [[nodiscard]] bool resumes() const {
    return orchestration::conversation_rules_of(item_.conversation).resume;
  }

  // The merge queue may hand the change back. The server drops the session when the change lands.
  [[nodiscard]] bool may_come_back(const protocol::TaskResult& result) const {
    return result.outcome == protocol::Outcome::kSucceeded && !result.commit.empty() &&
           talk_->has_session() && files_.size() <= kMaxAcceptedSessionBytes && resumes() && !is_recorded() &&
           has_one_author(item_) && item_.quorum.is_null() &&
           result.artifacts.size() < protocol::kMaxArtifacts;
  }

  void begin_turn(const RunnerResponse& response) {
    if (has_worked_) note_summary(response);
    state_.set("done", false);
    save_in_workspace(nullptr);
  }

  Status end_turn(RunnerResponse& response) {
    const Value earlier = member_at(state_, "summary");
    if (replies_) {
      EZ_TRY(replies_->sort_answer(earlier));
    } else {
      keep_summary(place(), earlier, response);
    }
    has_worked_ = true;
    state_.set("done", true);
    return {};
  }

  void note_summary(const RunnerResponse& response) {
    const Value output = summary_output(place(), response);
    Value kept =
        Value::Map{{"summary", talk_->without_secrets(std::string(output.string_or("summary", "")))}};
    if (const Value* outcome = output.find("outcome")) kept.set("outcome", *outcome);
    if (const std::string reply(output.string_or("reply", "")); !reply.empty())
      kept.set("reply", talk_->without_secrets(reply));
    state_.set("summary", std::move(kept));
  }

  void keep(const std::function<Status()>& write) {
    const Status status = retry_on_full_disk(job_, write);
    if (!status.ok()) job_.log.note("the session could not be kept: " + status.error().to_string());
  }

  void save_in_workspace(const std::string* files) {
    if (store_ == nullptr) return;
    Value state = state_;
    state.set("repository", item_.workspace.repository);
    state.set("branch", place().workspace().branch());
    state.set("boot", boot_of_machine());
    if (files == nullptr) state.set("root", place().workspace().root());
    keep([&] { return store_->save(item_.fence, state, files); });
  }

  Status upload(protocol::TaskResult& result) {
    const TemporaryFolder folder("session");
    if (folder.path().empty()) return Error(Code::IoFailed, "there is no temporary folder");
    const std::string path = folder.path() + "/packed";
    EZ_TRY(write_file(path, to_json(state_) + "\n" + files_, 0600));
    EZ_ASSIGN(protocol::ArtifactRef stored, job_.artifacts.store(path));
    stored.name = protocol::kSessionArtifact;
    result.artifacts.push_back(std::move(stored));
    return {};
  }

  Result<KeptSession> download(const std::string& sha256) {
    const std::string path = place().ez_dir() + "/" + std::string(protocol::kSessionArtifact);
    EZ_TRY(job_.artifacts.fetch(sha256, path));
    EZ_ASSIGN(std::string text, read_file(path, kMaxSessionBytes));
    ::unlink(path.c_str());
    const std::size_t end = text.find('\n');
    EZ_ASSIGN(Value state, parse_json(std::string_view(text).substr(0, end)));
    text.erase(0, end + 1);
    return KeptSession{std::move(state), std::move(text)};
  }

  // The newer of what this worker has and what the server has.
  std::optional<KeptSession> find_kept() {
    const std::string_view error = item_.conversation.string_or("last_error", "");
    std::optional<KeptSession> here;
    if (store_ != nullptr) here = store_->find(item_, error == "LEASE_EXPIRED" || error == "TASK_TIMEOUT");
    const std::string sha256(item_.conversation.string_or("session", ""));
    if (sha256.empty() || (here && is_this_attempt(here->state))) return here;
    auto there = download(sha256);
    if (!there.ok()) job_.log.note("the last session cannot be had: " + there.error().to_string());
    if (!there.ok() || (here && here->state.int_or("attempt", 0) > there->state.int_or("attempt", 0)))
      return here;
    return std::move(*there);
  }

  // The work was finished when its run had just ended, so the server does not know it.
  [[nodiscard]] bool came_too_late(const Value& state) const {
    return state.string_or("end", "") == "accepted" && item_.conversation.find("earlier_runs") != nullptr &&
           member_at(item_.conversation, "last_work").string_or("commit", "") !=
               state.string_or("commit", "");
  }

  [[nodiscard]] bool needs_only_its_check(const Value& state) const {
    return item_.goal && state.bool_or("done", false) && state.string_or("end", "") == "interrupted" &&
           state.string_or("agent", "") == agent() &&
           state.string_or("boot", boot_of_machine()) == boot_of_machine();
  }

  [[nodiscard]] bool has_landed(const Value& state) const {
    const Workspace& workspace = place().workspace();
    const std::string commit(state.string_or("commit", ""));
    if (!is_object_id(commit) || workspace.git() == nullptr) return false;
    const auto landed = has_landed_in(*workspace.git(), commit, workspace.start());
    return landed.ok() && *landed;
  }

  // Without that session the agent begins anew, with all requests in its prompt. The server has no result of
  // an attempt that was cancelled, and may have looked for its work before that was committed.
  std::optional<KeptSession> find_earlier_run(Value& follow_up) {
    if (!resumes() || is_recorded()) return std::nullopt;
    if (const Value& run = member_at(follow_up, "stopped"); run.is_map() && store_ != nullptr) {
      if (auto stopped = store_->find_stopped(item_, run, job_.cancel)) {
        take_late_work(place().workspace(), stopped->state, follow_up);
        // Other batches have moved its base.
        if (is_batch_of_items(item_) && is_object_id(stopped->state.string_or("commit", "")))
          follow_up.set("commit", member_at(stopped->state, "commit"));
        return stopped;
      }
      job_.log.note("this worker does not have the conversation of the stopped attempt");
    }
    const std::string sha256(follow_up.string_or("session", ""));
    if (sha256.empty()) return std::nullopt;
    auto earlier = download(sha256);
    if (!earlier.ok()) {
      job_.log.note("the last session cannot be had: " + earlier.error().to_string());
      return std::nullopt;
    }
    // It is that of an attempt before the stopped one.
    if (member_at(follow_up, "stopped").is_map()) earlier->state.set("done", false);
    return std::move(*earlier);
  }

  void restore_earlier_run(const KeptSession& earlier, bool stays_done) {
    const std::string& folder = place().ez_dir();
    const auto missing =
        unpack_session_files(earlier.files, folder, earlier.state.string_or("agent", "") == agent());
    if (!missing.ok()) job_.log.note("the session is damaged: " + missing.error().to_string());
    if (!stays_done) ::unlink((folder + "/out/output.json").c_str());
    Transcript(folder + "/" + std::string(kTranscriptName))
        .add("follow_up", Value::Map{{"run", item_.run}, {"stays_done", stays_done}});
  }

  // A copy of another task's conversation, without what that task handed in. Where there is none, the prompt
  // has all.
  bool restore_fork() {
    const std::string sha256(member_at(item_.conversation, "fork").string_or("session", ""));
    if (sha256.empty() || !resumes() || is_recorded()) return false;
    const Result<KeptSession> origin = download(sha256);
    if (!origin.ok()) job_.log.note("the earlier conversation cannot be had: " + origin.error().to_string());
    if (!origin.ok() || !origin->state.bool_or("session", false) ||
        origin->state.string_or("agent", "") != agent())
      return false;
    restore_earlier_run(*origin, false);
    for (const std::string& folder : {place().ez_dir() + "/out/", place().ez_dir() + "/artifacts/"}) {
      for (const std::string& name : list_files(folder, kMaxForkedFiles).files) {
        if (name != kPlanToolsFile) ::unlink((folder + name).c_str());
      }
    }
    return true;
  }

  void brief_fork() {
    talk_->brief(std::string(member_at(item_.conversation, "fork").string_or("text", "")));
    if (!item_.findings.empty()) talk_->brief(item_.findings);
  }

  void brief_follow_up(const Value& follow_up) {
    if (const std::string found(follow_up.string_or("findings", "")); !found.empty()) talk_->brief(found);
    if (only_goes_on(follow_up) && !talk_->has_session()) talk_->brief(prompts::text("follow-up/go-on"));
    if (!talk_->has_session()) return;
    talk_->brief(prompts::text("follow-up/message", {{"text", follow_up.string_or("text", "")}}));
    if (!item_.findings.empty()) talk_->brief(item_.findings);
  }

  [[nodiscard]] bool goes_on(const Value& state) const {
    const std::string_view end = state.string_or("end", "");
    if (is_this_attempt(state) || end == "interrupted") return true;
    // A person has sent a job's work back with a comment.
    if (item_.job.is_change() && state.string_or("prompt", "") != sha256_hex(item_.prompt) && resumes() &&
        !is_recorded() && !has_landed(state))
      return true;
    // A task that a person has started anew has no earlier work.
    const bool came_back = end == "accepted" && !is_recorded() &&
                           item_.conversation.find("last_work") != nullptr && !has_landed(state);
    return (end == "failed" || came_back) && state.bool_or("session", false) &&
           state.string_or("agent", "") == agent() && resumes();
  }

  [[nodiscard]] std::string changes_of(const Value& work) const {
    Value own = work;
    if (const std::string_view laid = follow_up_of(item_).string_or("commit", ""); !laid.empty())
      own.set("base", laid);
    return is_recorded() ? "" : diff_of_work(place().workspace(), own, *item_.goal);
  }

  // Of the built-in agent, whose next request is that one again.
  [[nodiscard]] bool died_while_asking() const {
    bool asking = false;
    read_transcript(place().ez_dir() + "/" + std::string(kTranscriptName),
                    [&](std::string_view type, const Value&) { asking = type == "request"; });
    return asking;
  }

  // The files of which a part could not be restored.
  [[nodiscard]] Result<std::vector<std::string>> restore_changes(const Value& state) const {
    if (state.string_or("end", "") == "accepted" || state.bool_or("disputed", false))
      return restore_what_applies(place().workspace(), state);
    EZ_TRY(restore_work(place().workspace(), state));
    return std::vector<std::string>();
  }

  // What the agent has to know of it; empty: all is as it was.
  std::string restore(const KeptSession& kept) {
    const Workspace& workspace = place().workspace();
    job_.log.note("goes on where attempt " + std::to_string(kept.state.int_or("attempt", 0)) + " was");
    std::string words;
    const auto missing = retry_on_full_disk<std::string>(job_, [&] {
      return unpack_session_files(kept.files, place().ez_dir(), kept.state.string_or("agent", "") == agent());
    });
    if (!missing.ok()) job_.log.note("the session is damaged: " + missing.error().to_string());
    if (missing.ok() && !missing->empty()) words = "These files are lost:" + *missing + ". ";
    const auto conflicts =
        retry_on_full_disk<std::vector<std::string>>(job_, [&] { return restore_changes(kept.state); });
    has_restored_changes_ = conflicts.ok() && !kept.state.string_or("commit", "").empty();
    if (!conflicts.ok()) job_.log.note("its changes do not fit any more: " + conflicts.error().message());
    if (!conflicts.ok() || !kept.state.string_or("branch", "").empty())
      return words + "The workspace was set back; make the changes again. " +
             diff_of_work(workspace, kept.state, *item_.goal);
    if (!conflicts->empty()) {
      return words + prompts::text("agent/restored-in-part",
                                   {{"files", name_list(*conflicts)},
                                    {"commit", kept.state.string_or("commit", "").substr(0, 12)}});
    }
    if (needs_only_its_check(kept.state)) return words;  // any other word would cost a call
    if (kept.state.string_or("base", "") != workspace.start())
      words += "Work of other tasks was merged meanwhile. ";
    // The transcript is synced and the workspace is not, so it may tell of changes that are gone.
    if (const std::string boot = boot_of_machine(); kept.state.string_or("boot", boot) != boot) {
      words += prompts::text("agent/machine-restarted") + " ";
    }
    const bool writes = workspace.request().mode == WorkspaceMode::kWrite;
    const bool is_untouched = item_.goal && !has_own_changes(workspace, kept.state, *item_.goal);
    // Another word would make it another request, whose answer the gateway does not have.
    if (is_this_attempt(kept.state) || (writes && died_while_asking())) {
      has_untold_changes_ = writes && !is_untouched && !kept.state.string_or("commit", "").empty();
      return words;
    }
    if (!writes) return words + "What was written in /workspace is gone.";
    return words + std::string(is_untouched ? kNoChangesAreThere : kChangesAreThere);
  }

  // What a new agent would find in its prompt.
  void brief_session(const Value& state) {
    if (is_this_attempt(state)) return;
    if (state.string_or("end", "") == "failed" && !item_.findings.empty())
      talk_->brief(item_.findings + "\n\nGo on with your task, and fix that.");
    if (state.string_or("end", "") == "accepted")
      talk_->brief(item_.findings.empty() ? "Your work could not be merged. Go on, and fix that."
                                          : item_.findings);
    if (state.string_or("prompt", "") != sha256_hex(item_.prompt))
      talk_->brief(changed_prompt_text(list_at(state, "sections"), item_.prompt));
  }

  const Job& job_;
  const protocol::WorkItem& item_;
  SessionStore* const store_;
  Runner& inner_;
  std::optional<RunnerRequest> request_;  // with the conversation
  std::optional<Conversation> talk_;
  std::optional<Replies> replies_;  // of the author of a job
  Value state_;
  std::string files_;
  bool has_worked_ = false;  // the agent has come to an end that was no question
  bool has_untold_changes_ = false;
  bool is_continued_ = false;
  bool has_restored_changes_ = false;  // of an earlier attempt
};

}  // namespace

// Secrets are cut out of work by the worker that knows them, so nothing is kept of one that dies.
bool outlives_worker(const SealedInputs& sealed_inputs, const protocol::WorkItem& item) {
  if (item.kind != protocol::WorkKind::kExecute || item.agent_type == "exec" || !item.secrets.empty())
    return false;
  return has_one_author(item) && !sealed_inputs.are_in(item);
}

protocol::TaskResult execute_in_session(const AttemptRequest& attempt, Runner& runner) {
  const Job& job = attempt.job;
  if (attempt.server == nullptr || job.item.agent_type == "exec") return run_attempt(attempt, runner);
  SessionRunner session(job, job.secrets.any() ? nullptr : &attempt.server->sessions, runner);
  protocol::TaskResult result = run_attempt(attempt, session);
  session.report(result);
  return result;
}

}  // namespace ez::agents
