#include "runners/builtin/llm_runner.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <memory>

#include "base/json.h"
#include "prompts/prompts.h"
#include "protocol/model_error.h"
#include "runners/conversation/check_on_demand.h"
#include "runners/conversation/conversation.h"
#include "runners/conversation/equipment.h"
#include "runners/conversation/session_files.h"
#include "runners/conversation/standing_instructions.h"
#include "runners/llm/attempt_log.h"
#include "runners/llm/command_tool.h"
#include "runners/llm/file_tools.h"
#include "runners/llm/ignored_paths.h"
#include "runners/llm/logged_input.h"
#include "runners/llm/loop.h"
#include "runners/llm/model_client.h"
#include "runners/llm/pictures.h"
#include "runners/llm/prompts.h"
#include "runners/llm/question.h"
#include "runners/llm/replay.h"
#include "runners/llm/transcript.h"
#include "runners/mcp/mcp_tools.h"
#include "runners/programs/agent_model.h"
#include "runners/work/agent_wait.h"
#include "workplace/job/disk_watch.h"
#include "workplace/job/tree_secrets.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;
constexpr std::uint64_t kMiB = 1024 * 1024;
constexpr milliseconds kBrokenPause{500};  // doubles

// No retry of the attempt mends these.
bool is_final(Code code) {
  constexpr std::array<Code, 10> kFinal{
      Code::ModelKeyRefused, Code::ModelUnknown,     Code::ModelRequestRefused, Code::ModelContextFull,
      Code::GatewayMissing,  Code::AgentTypeUnknown, Code::ModelDeclined,       Code::BudgetExceeded,
      Code::SignInMissing,   Code::AgentBlocked};
  return std::find(kFinal.begin(), kFinal.end(), code) != kFinal.end();
}

LoopSettings loop_settings(const protocol::WorkItem& item, const orchestration::AgentType& type) {
  LoopSettings settings;
  settings.models = models_in_order(item, type);
  if (!item.conversation.bool_or("recorded", false))
    settings.shared_bytes = static_cast<std::size_t>(item.conversation.int_or("shared_bytes", 0));
  if (const std::int64_t turns = item.max_turns > 0 ? item.max_turns : type.limits.max_turns; turns > 0)
    settings.max_turns = turns;
  if (const std::int64_t tokens = item.max_tokens > 0 ? item.max_tokens : type.limits.max_tokens; tokens > 0)
    settings.max_tokens = tokens;
  settings.context_tokens = type.limits.context_tokens;
  settings.max_output_tokens = type.limits.max_output_tokens;
  settings.output_grows = !type.limits.output_is_set;
  settings.effort = type.effort;
  return settings;
}

class LlmRunner final : public Runner {
 public:
  LlmRunner(const RunnerPorts& ports, const orchestration::AgentType& type) : ports_(ports), type_(type) {}

  Status work(const RunnerRequest& request, RunnerResponse& response) override {
    Workplace& place = request.place;
    response_ = &response;
    wait_.emplace(request, response);
    Status done = begin(request);
    if (done.ok()) done = drive_to_end(place);
    if (done.ok()) done = demand_outcome(place);
    if (!done.ok() && is_final(done.error().code())) response_->final = true;
    return done;
  }

  Result<bool> fix(const RunnerRequest& request, RunnerResponse&, const Error& failure,
                   const std::string& text) override {
    Workplace& place = request.place;
    if (checks_left_ == 0) return false;
    --checks_left_;
    wait_->note_feedback(failure);
    log_->note("the check's result goes back to the model: " + failure.message());
    transcript_->add(is_about_gaps(failure) ? "gaps" : "check_failed",
                     Value::Map{{"attempt", static_cast<std::int64_t>(place.item().attempt)},
                                {"message", failure.message()},
                                {"text", shortened(text, 64 * 1024)}});
    tell(feedback_prompt(failure, text, has_handed_in_ != nullptr));
    show_pictures(failure.message() + "\n" + text);
    const Status done = drive_to_end(place);
    if (done.ok()) return true;
    const Code code = done.error().code();
    if (code == Code::BudgetExceeded || (code == Code::AgentBlocked && !is_about_gaps(failure))) {
      response_->final = true;
      return done.error();
    }
    if (code == Code::TaskCancelled || code == Code::CommandTimeout || code == Code::DiskLimit ||
        talk_->has_asked() || response_->outage)
      return done.error();
    log_->note("the model could not mend it: " + done.error().to_string());
    return false;  // the check's own failure stays the reason
  }

  Status hear(const RunnerRequest& request, RunnerResponse&) override {
    renew(request.place.item());  // a message has its own turns, as it has with a program
    Status done = drive_to_end(request.place);
    if (!done.ok() && is_final(done.error().code())) response_->final = true;
    return done;
  }

  void finish(const RunnerRequest&, RunnerResponse&) override {
    wait_.reset();
    if (mcp_) mcp_->close();
    if (transcript_ == nullptr || !transcript_->written()) return;
    Value line{Value::Map{}};
    if (loop_) {
      line.set("turns", loop_->turns());
      line.set("usage", to_value(loop_->usage()));
      if (!loop_->status().ok()) line.set("error", loop_->status().error().to_string());
    }
    transcript_->add("end", std::move(line));
    talk_->keep_transcript();
  }

 private:
  Status begin(const RunnerRequest& request) {
    Workplace& place = request.place;
    const protocol::WorkItem& item = place.item();
    if (item.model_gateway.url.empty())
      return Error(Code::GatewayMissing, "the work item names no model gateway");
    talk_ = &Conversation::of(request, *response_, own_talk_);
    transcript_ = &talk_->transcript();
    log_ = std::make_unique<AttemptLog>(
        place.log(),
        2 * kMiB * static_cast<std::uint64_t>(std::max<std::int64_t>(1, item.sandbox.output_mb)));
    client_ = std::make_unique<ModelClient>(ports_.web, item.model_gateway.url, item.model_gateway.key);
    checks_left_ = type_.limits.checks - std::min(type_.limits.checks, talk_->failed_checks());

    fit_agent_type(ports_.web, place, type_, *response_);
    LoopSettings settings = loop_settings(item, type_);
    if (!item.output_schema.is_null()) {
      auto schema = JsonSchema::compile(item.output_schema);
      if (!schema.ok()) return Error(Code::InputInvalid, "output_schema: " + schema.error().message());
      settings.output_schema = std::move(*schema);
    }
    FileToolLimits limits;
    limits.max_written_bytes =
        std::min(limits.max_written_bytes,
                 kMiB * static_cast<std::uint64_t>(std::max<std::int64_t>(1, item.sandbox.disk_mb)));
    const Cancellation& cancel = place.cancel();
    const TreeFiles files(place.workspace().tree(),
                          [&place] { return ignored_paths(place.workspace(), place.cancel()); });
    EZ_TRY(add_file_tools(
        tools_, files, limits, [&cancel] { return cancel.cancelled(); }, place.ez_dir()));
    secrets_ = &place.job().secrets;
    pictures_ = std::make_unique<PictureStore>(
        place.ez_dir(), place.ez_dir() + "/" + std::string(kProgramSessionFolder) + "/pictures", *secrets_);
    commands_ = std::make_unique<CommandTools>(place, *log_, milliseconds(type_.limits.command_timeout_ms));
    EZ_TRY(commands_->add_to(tools_));
    EZ_TRY(add_agent_tools(tools_, request));
    for (const char* name : {"read_file", "write_file", "ask_person"}) tools_.allow_repeat(name);
    has_handed_in_ = request.has_handed_in;
    judge_draft_ = request.judge_draft;
    EZ_ASSIGN(equipment_, equip_agent(place));
    mcp_ = std::make_unique<McpTools>(place, ports_);
    EZ_TRY(mcp_->add_to(tools_, item.mcp));
    return resume(item, settings) ? Status() : start(place, std::move(settings));
  }

  bool resume(const protocol::WorkItem& item, const LoopSettings& settings) {
    ReplayedLoop replayed = replay_loop(talk_->transcript_path(), settings, tools_.definitions());
    if (!replayed.loop) return false;
    loop_ = std::move(replayed.loop);
    answers_ = std::move(replayed.answers);
    interrupted_ = loop_->next() == Loop::Next::kTools;
    log_->note("agent " + type_.name + " goes on with its session");
    if (static_cast<std::int64_t>(item.attempt) != replayed.attempt) renew(item);
    return true;
  }

  void renew(const protocol::WorkItem& item) {
    transcript_->add("renewed", Value::Map{{"attempt", static_cast<std::int64_t>(item.attempt)}});
    loop_->renew();
  }

  Status start(Workplace& place, LoopSettings settings) {
    const protocol::WorkItem& item = place.item();
    EZ_ASSIGN(const StandingInstructions standing, standing_instructions(place, {}));
    const std::string system = system_prompt(ports_.types, type_) + talk_->tool_prompt() + standing.prompt;
    const std::string task =
        task_prompt(item, PromptReader::kLoop, equipment_) + briefing_section(place.job());
    transcript_->add("start",
                     Value::Map{{"run", item.run},
                                {"task", item.task},
                                {"attempt", static_cast<std::int64_t>(item.attempt)},
                                {"agent_type", type_.name},
                                {"models", Value::List(settings.models.begin(), settings.models.end())},
                                {"system", system},
                                {"prompt", task},
                                {"tools", tools_.definitions()}});
    log_->note("agent " + type_.name + " with " + settings.models[0]);
    loop_ = std::make_unique<Loop>(std::move(settings), system, task, tools_.definitions());
    if (!talk_->everything().empty()) tell(talk_->everything());
    // Not the whole prompt: it lists every artifact of the tasks before.
    show_pictures(std::string(item.prompt) + "\n" + to_json(item.inputs) + to_json(item.item) + "\n" +
                  item.findings + "\n" + talk_->everything());
    if (!own_talk_) talk_->confirm(true);
    return {};
  }

  void tell(const std::string& text) {
    transcript_->add("told", Value::Map{{"text", text}});
    loop_->hear(text);
  }

  void show_pictures(std::string_view text) {
    Value::List blocks = pictures_->named_in(text);
    if (blocks.empty()) return;
    transcript_->add("shown", Value::Map{{"pictures", blocks}});
    loop_->show(std::move(blocks));
  }

  // Whether there is more to do, once the model has been given what was said meanwhile.
  bool goes_on() {
    if (loop_->can_hear() || talk_->has_asked()) {
      Result<std::string> news = talk_->listen();
      if (news.ok() && loop_->next() == Loop::Next::kAsk) {
        if (const auto limit = talk_->near_limit()) {
          talk_->ask_to_hand_in(*limit);
          news = talk_->listen();
        }
      }
      if (!news.ok()) {
        loop_->stop(news.error());
      } else if (!news->empty()) {
        tell(*news);
        show_pictures(*news);
        talk_->confirm(true);
      }
    }
    return loop_->next() != Loop::Next::kDone;
  }

  // A model that ends with a question is told once to decide by itself.
  Status drive_to_end(Workplace& place) {
    Status done = drive(place);
    for (bool told = false; done.ok() && !loop_->output(); told = true) {
      if (loop_->ending().outcome == AgentOutcome::kAnswered || (has_handed_in_ && has_handed_in_())) break;
      const auto question = find_question(loop_->summary());
      if (!question || (question->is_offer && gets_checked(place.item()))) break;
      if (talk_->ask_in_words(question->text) || told) return Error(Code::AgentAsked, question->text);
      log_->note("the model asks, and is told to decide by itself");
      response_->remark_on_question(question->text);
      tell(answer_to_question(question->text));
      done = drive(place);
    }
    return done;
  }

  // Where a job of `ez do` has changed nothing, only the outcome tells an answer from giving up.
  Status demand_outcome(Workplace& place) {
    if (!place.item().job.is_change() || place.item().workspace.mode != "write" ||
        place.item().conversation.bool_or("recorded", false))
      return {};
    for (bool told = false; loop_->ending().lacks_outcome; told = true) {
      EZ_TRY(keep_secrets_out(place.workspace(), place.job().secrets));
      EZ_ASSIGN(const Commit changes, place.job().host.workspaces.snapshot(place.workspace()));
      if (!changes.id.empty() || !changes.in_modules.empty()) break;
      if (told)
        return AgentEnding{AgentOutcome::kBlocked,
                           "the agent changed nothing and stated no outcome: " + loop_->summary()}
            .status();
      const Value earlier = AgentEnding{AgentOutcome::kAnswered, loop_->summary()}.output();
      tell(prompts::text("endings/outcome-missing"));
      EZ_TRY(drive(place));
      keep_summary(place, earlier, *response_);
    }
    return {};
  }

  Status drive(Workplace& place) {
    const CheckOnDemand checks(place, equipment_, judge_draft_);
    while (goes_on()) {
      wait_for_disk(place.job());
      if (place.cancel().cancelled()) {
        loop_->stop(Error(Code::TaskCancelled, "cancelled while the agent was at work"));
      } else if (const auto left = place.job().time_left(); left && left->count() <= 0) {
        loop_->stop(place.job().timed_out());
      } else if (loop_->next() == Loop::Next::kAsk) {
        ask(place);
      } else {
        run_calls();
      }
      for (const std::string& note : loop_->take_notes()) {
        log_->note(note);
        transcript_->add("note", Value::Map{{"text", note}});
      }
      if (loop_->next() == Loop::Next::kDone && talk_->stops_at_last_answer()) break;
    }
    talk_->inbox().set_silence("");
    mcp_->close();  // whoever is alive could still change what is checked and committed
    EZ_TRY(commands_->stop_background());
    EZ_TRY(loop_->status());
    if (loop_->is_in_last_turns()) talk_->note_hurry(Limit::kTurns);
    EZ_TRY(talk_->blame_limit(loop_->ending().status()));
    log_->note("done after " + std::to_string(loop_->turns()) + " turns: " + loop_->summary());
    if (loop_->output()) {
      response_->output = *loop_->output();
    } else if (::faccessat(AT_FDCWD, (place.ez_dir() + "/out/output.json").c_str(), F_OK,
                           AT_SYMLINK_NOFOLLOW) != 0) {
      response_->output = loop_->ending().output();
    }
    return {};
  }

  void ask(Workplace& place) {
    const Value request = pictures_->filled(loop_->request());
    transcript_->add("request", Value::Map{{"model", loop_->model()},
                                           {"messages", static_cast<std::int64_t>(loop_->messages().size())},
                                           {"estimated_tokens", loop_->estimated_tokens()}});
    Result<ModelReply> reply = Error(Code::Internal, "not asked");
    const std::int64_t outages = talk_->inbox().server().outages;
    talk_->inbox().set_silence(
        loop_->stale_turns() < kStaleWarning ? "" : "makes the same calls with the same results");
    const auto began = std::chrono::steady_clock::now();
    milliseconds pause = kBrokenPause;
    for (int broken = 0;; ++broken) {
      reply = client_->ask(
          request, [this](std::string_view piece) { log_->text(piece); }, place.cancel(),
          place.job().time_left());
      log_->end_line();
      // Not the model's fault: it is asked again when the server is back.
      if (!reply.ok() && reply.error().retry() && talk_->inbox().exchange().outages != outages) return;
      if (reply.ok() || reply.error().code() != Code::ModelStreamBroken || broken == kBrokenStreams) break;
      log_->note(reply.error().message() + "; it is asked again");
      pollfd cancelled{place.cancel().fd(), POLLIN, 0};
      if (::poll(&cancelled, 1, static_cast<int>(pause.count())) > 0) break;
      pause *= 2;
    }
    if (!reply.ok() && loop_->has_next_model() && protocol::is_model_closed(reply.error()))
      reply = Error(Code::ModelUnknown, reply.error().message());
    if (!reply.ok() && waits_out(place, reply.error(), began)) return;
    if (!reply.ok()) {
      const Code code = reply.error().code();
      transcript_->add("refused",
                       Value::Map{{"code", reply.error().name()}, {"message", reply.error().message()}});
      if (place.cancel().cancelled()) {
        loop_->stop(Error(Code::TaskCancelled, "cancelled while the model was at work"));
      } else if (code == Code::CommandTimeout) {
        loop_->stop(place.job().timed_out());
      } else {
        loop_->refused(reply.error());
      }
      return;
    }
    wait_->over();
    outage_ = {};
    response_->remark_on_price(reply->price_note);
    remark_on_dropped_effort(loop_->model(), type_.effort, reply->dropped, *response_);
    if (const std::string first = models_in_order(place.item(), type_)[0]; first != loop_->model())
      remark_on_substitute(loop_->model() + " has worked in place of " + first + ", which was not available",
                           *response_);
    transcript_->add("reply", reply_line(*reply));
    loop_->replied(std::move(*reply));
  }

  // Whether the request is made again, after a wait. The type's other models are tried before that.
  bool waits_out(const Workplace& place, const Error& error, std::chrono::steady_clock::time_point began) {
    const Code code = error.code();
    if (!is_model_away(code) && code != Code::ModelKeyRefused && code != Code::ModelStreamBroken)
      return false;
    Outage found = gateway_outage(ports_.web, place.job(), loop_->model(), began);
    if (found && (!outage_ || outage_.cause == OutageCause::kKey)) outage_ = std::move(found);
    if (is_model_away(code) && loop_->has_next_model()) return false;
    if (!wait_->pause(std::exchange(outage_, {}))) return false;
    transcript_->add("waited", Value::Map{{"message", error.message()}});
    loop_->return_to_first_model();
    return true;
  }

  ToolAnswer run_call(const ToolCall& call) {
    if (std::exchange(interrupted_, false) && !tools_.may_repeat(call.name))
      return tool_error(
          "interrupted by a restart: look whether it has had its effect before you call it again");
    const std::int64_t patience_ms = talk_->rules().stuck_after_ms;
    talk_->inbox().set_silence(
        talk_->without_secrets("has waited over " + std::to_string(patience_ms / 1'000) + " s for " +
                               call.name + " " + to_json(call.input)),
        milliseconds(patience_ms));
    talk_->note_call(call.name + " " + logged_input(call.input));
    ToolAnswer answer = tools_.run(call);
    talk_->note_call("");
    talk_->inbox().set_silence("");
    return answer;
  }

  void run_calls() {
    std::vector<ToolAnswer> answers = std::exchange(answers_, {});
    while (answers.size() < loop_->calls().size()) {
      const ToolCall& call = loop_->calls()[answers.size()];
      log_->note("> " + call.name + " " + logged_input(call.input));
      // After one that ends the attempt the others do not run.
      const bool ended = !answers.empty() && answers.back().fatal;
      ToolAnswer answer = ended ? answers.back() : run_call(call);
      withhold_secret_pictures(answer, *secrets_);
      answer.text = secrets_->masked(answer.text);
      for (const std::string& image : std::exchange(answer.images, {}))
        answer.pictures.push_back(pictures_->keep(image));
      if (answer.is_error) log_->note("  " + call.name + " failed: " + answer.text);
      Value line(Value::Map{{"id", call.id},
                            {"name", call.name},
                            {"input", call.input},
                            {"is_error", answer.is_error},
                            {"text", answer.text}});
      if (!answer.pictures.empty()) line.set("pictures", answer.pictures);
      transcript_->add("tool", std::move(line));
      answers.push_back(std::move(answer));
    }
    loop_->answered(answers);
  }

  const RunnerPorts ports_;
  orchestration::AgentType type_;
  RunnerResponse* response_ = nullptr;  // from work() on
  std::optional<AgentWait> wait_;
  Outage outage_;  // of an earlier model, for the same request
  std::unique_ptr<Conversation> own_talk_;
  Conversation* talk_ = nullptr;
  Transcript* transcript_ = nullptr;
  std::unique_ptr<AttemptLog> log_;
  std::unique_ptr<ModelClient> client_;
  std::unique_ptr<CommandTools> commands_;
  std::unique_ptr<McpTools> mcp_;
  std::unique_ptr<PictureStore> pictures_;
  Equipment equipment_;
  JudgeDraft judge_draft_;
  ToolBox tools_;
  std::function<bool()> has_handed_in_;
  const AttemptSecrets* secrets_ = nullptr;
  std::unique_ptr<Loop> loop_;
  std::vector<ToolAnswer> answers_;  // that the calls of a resumed turn had already
  bool interrupted_ = false;         // the next of those calls may have run
  std::uint32_t checks_left_ = 0;
};

}  // namespace

std::unique_ptr<Runner> llm_runner(const RunnerPorts& ports, const orchestration::AgentType& type) {
  return std::make_unique<LlmRunner>(ports, type);
}

}  // namespace ez::agents
