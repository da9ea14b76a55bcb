#include "api/job_replies.h"

#include <algorithm>

#include "api/actions.h"
#include "api/author_reports.h"
#include "api/conversations.h"
#include "api/follow_ups.h"
#include "api/job_list.h"
#include "api/job_progress.h"
#include "api/live_agents.h"
#include "base/json.h"
#include "base/sha256.h"
#include "base/value_members.h"
#include "core/conversation.h"
#include "engine/found_run.h"

namespace ez::api {
namespace {

constexpr std::chrono::seconds kReplyRunPatience{10};
constexpr std::chrono::milliseconds kReplyPollInterval{100};
constexpr int kMaxReplyPolls = 150;  // then the run is replaced

enum class Hearing { kCertain, kUndecided, kNever };

struct JobReply {
  RunId named;
  FollowUpOrder order;
  bool answers = true;  // an open question

  RunId told_run = {};
  std::map<std::uint32_t, std::uint32_t> told =
      {};  // its tasks that have the message, and under which number
  int polls = 0;
};

// Whether a message that the log has by now is read in this run.
Hearing hearing_of(const Context& context, const core::Run& run, std::uint32_t index) {
  using enum core::TaskState;
  const core::Task& task = run.tasks[index];
  if (task.state == kRunning) {
    const auto record = context.services.authors->find(run, index);
    // An attempt that began before this server may have told the last one that it has stopped listening.
    const bool listens = record ? record->report.listens : task.started_ms > context.started_ms;
    return listens ? Hearing::kCertain : Hearing::kUndecided;
  }
  if (run.state == core::RunState::kPaused) return Hearing::kNever;
  const bool is_held_up = run.counts[static_cast<int>(kPaused)] + run.counts[static_cast<int>(kConflict)] > 0;
  const bool will_begin = task.state == kReady || task.state == kThrottled || task.state == kBackoff ||
                          task.state == kQuestion || (task.state == kWaiting && !is_held_up);
  return will_begin ? Hearing::kCertain : Hearing::kNever;
}

bool needs_new_run(const FollowUpOrder& order) {
  const engine::FollowUp& message = order.follow_up;
  return message.text.size() > core::kMaxSaidBytes || !message.files.empty() || !message.network.empty() ||
         order.terms.ByteSizeLong() > 0;
}

// The number of a choice stands for that choice.
std::string chosen_answer(const core::pb::Question& question, const std::string& text) {
  if (std::count(question.choices().begin(), question.choices().end(), text) > 0) return text;
  for (int i = 0; i < question.choices_size(); ++i) {
    if (text == std::to_string(i + 1)) return question.choices(i);
  }
  return text;
}

class ReplyDelivery {
 public:
  ReplyDelivery(Context& context, const DeferredPtr& caller, JobReply& reply)
      : context_(context), caller_(caller), reply_(reply) {}

  // The route's answer. Null: an attempt is just ending, and this has to be called again.
  Result<Value> step() {
    EZ_ASSIGN(Cow<core::Run> run, newest_run());
    EZ_TRY(
        caller_->permit(security::Permission::kRunControl, run->workflow->namespace_name, object_of(*run)));
    if (std::exchange(reply_.told_run, run->id) != run->id) {
      reply_.told.clear();
      EZ_ASSIGN(const bool has_answered, tell_authors(*run));
      if (has_answered) return taken_as("answer");
      EZ_ASSIGN(run, find(run->id));
    }
    Hearing best = Hearing::kNever;
    for (const auto& [index, number] : reply_.told) {
      const bool is_read = core::conversation_of(run->tasks[index]).heard() >= number;
      best = std::min(best, is_read ? Hearing::kCertain : hearing_of(context_, *run, index));
    }
    if (best == Hearing::kCertain) return taken_as("message");
    if (best == Hearing::kUndecided && ++reply_.polls < kMaxReplyPolls) return Value();
    return follow_up(*run);
  }

 private:
  [[nodiscard]] Result<Cow<core::Run>> find(RunId id) const {
    return engine::wait_for_run(context_.services.engine, id, kReplyRunPatience);
  }

  // The run on which the person acts, or else the job's last one that has an author.
  [[nodiscard]] Result<Cow<core::Run>> newest_run() const {
    EZ_ASSIGN(const Value job, job_with_run(context_, *caller_, reply_.named));
    std::vector<std::string> names = texts_at(job, "runs");
    names.emplace_back(job.string_or("run", ""));
    for (auto name = names.rbegin(); name != names.rend(); ++name) {
      const std::optional<RunId> id = parse_run_id(*name);
      if (!id) continue;
      EZ_ASSIGN(Cow<core::Run> run, find(*id));
      if (engine::is_job(*run)) return run;
    }
    return find(reply_.named);
  }

  // True: it was the answer to a question.
  Result<bool> tell_authors(const core::Run& run) {
    if (core::is_terminal(run.state) || needs_new_run(reply_.order)) return false;
    std::vector<std::uint32_t> asking, listening, undecided;
    for (const std::uint32_t index : authors_of_job(run)) {
      const core::Task& task = run.tasks[index];
      if (!reply_.order.task.empty() && reply_.order.task != run.key_of(task)) continue;
      if (reply_.answers && core::has_open_question(task) && run.state != core::RunState::kPaused)
        asking.push_back(index);
      const Hearing hearing = hearing_of(context_, run, index);
      if (hearing != Hearing::kNever) (hearing == Hearing::kCertain ? listening : undecided).push_back(index);
    }
    if (asking.size() > 1)
      return Error(Code::InvalidArgument, "several agents of " + to_text(run.id) + " have a question",
                   "Name one with --task; `ez questions` lists them.");
    if (!asking.empty()) {
      EZ_TRY(say(run, asking[0], core::pb::Said::ANSWER));
      return true;
    }
    for (const std::uint32_t index : listening.empty() ? undecided : listening) {
      const Status said = say(run, index, core::pb::Said::TELL);
      // Otherwise the task or the run has ended meanwhile.
      if (!said.ok() && said.error().code() != Code::WrongState && said.error().code() != Code::RunNotFound)
        return said.error();
    }
    return false;
  }

  Status say(const core::Run& run, std::uint32_t index, core::pb::Said::Kind kind) {
    const core::Task& task = run.tasks[index];
    core::pb::TellTask said;
    said.set_run(run.id.value);
    said.set_task(run.key_of(task));
    said.set_principal(caller_->principal());
    said.set_kind(kind);
    said.set_text(reply_.order.follow_up.text);
    if (kind == core::pb::Said::ANSWER) {
      const security::Permission needed = permission_to_answer(
          *context_.services.authorizer, caller_->question(security::Permission::kRunControl, ""), run);
      EZ_TRY(caller_->permit(needed, run.workflow->namespace_name, object_of(run)));
      const core::pb::Question& question = core::conversation_of(task).question();
      said.set_question(question.number());
      said.set_text(chosen_answer(question, said.text()));
    }
    EZ_ASSIGN(core::pb::Command command, permitted_said(context_, *caller_, run, std::move(said)));
    EZ_ASSIGN(const core::Reply logged, propose_and_wait(context_, std::move(command)));
    context_.live_agents->told(task.fence, logged.said);
    reply_.told[index] = logged.said;
    return {};
  }

  [[nodiscard]] Value taken_as(std::string_view way) const {
    return Value::Map{{"run", to_text(reply_.told_run)}, {"taken_as", way}, {"notes", Value::List()}};
  }

  Result<Value> follow_up(const core::Run& run) {
    FollowUpOrder order = reply_.order;
    order.interrupts = true;
    EZ_ASSIGN(const Value started, start_follow_up(context_, caller_, run, order));
    return Value(Value::Map{{"run", member_at(started, "run")},
                            {"taken_as", "follow_up"},
                            {"continues", to_text(run.id)},
                            {"notes", member_at(started, "notes")}});
  }

  Context& context_;
  const DeferredPtr& caller_;
  JobReply& reply_;
};

void deliver_job_reply(Context& context, const DeferredPtr& answer, JobReply reply) {
  transfer(context, answer, [&context, answer, reply = std::move(reply)]() mutable {
    static std::mutex one_at_a_time;  // two replies must not each continue the same run
    const std::unique_lock lock(one_at_a_time, std::try_to_lock);
    const Result<Value> taken = lock.owns_lock() ? ReplyDelivery(context, answer, reply).step() : Value();
    if (!taken.ok() || !taken->is_null()) return answer->result(200, taken);
    const auto again = [&context, answer, reply] { deliver_job_reply(context, answer, reply); };
    if (context.timers.after(kReplyPollInterval, again) == 0)
      answer->problem(overloaded("too many requests wait"));
  });
}

Status reply_to_job(Context& context, Request& request, const DeferredPtr& answer) {
  JobReply reply;
  EZ_ASSIGN(reply.named, run_of(request));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  reply.answers = fields.flag("answers", true);
  (void)fields.flag("usual_budget", true);  // there is no follow-up without a budget
  EZ_ASSIGN(reply.order, read_follow_up(fields));
  reply.order.digest = sha256_hex(to_json(body));
  with_run(context, answer, reply.named, security::Permission::kRunControl,
           [&context, answer, reply](const Cow<core::Run>&) { deliver_job_reply(context, answer, reply); });
  return {};
}

}  // namespace

void add_job_reply_routes(Router& router, Context& context) {
  add_route(router, context,
            {Method::kPost, "/v1/runs/{run}/reply", security::Permission::kRunControl,
             "Send a message to the author of a job", reply_to_job, kMaxFollowUpBody});
}

}  // namespace ez::api
