#include "runners/programs/cli_runner.h"

#include <algorithm>
#include <memory>
#include <set>

#include "base/clock.h"
#include "base/json.h"
#include "base/json_schema.h"
#include "base/split.h"
#include "orchestration/agent_types/agent_types_cli.h"
#include "prompts/prompts.h"
#include "runners/conversation/check_on_demand.h"
#include "runners/conversation/equipment.h"
#include "runners/conversation/standing_instructions.h"
#include "runners/llm/ending.h"
#include "runners/llm/prompts.h"
#include "runners/llm/question.h"
#include "runners/llm/tool_box.h"
#include "runners/mcp/mcp_bridge.h"
#include "runners/programs/acp_client.h"
#include "runners/programs/agent_leaves.h"
#include "runners/programs/agent_model.h"
#include "runners/programs/agent_proxy.h"
#include "runners/programs/attempt_sign_in.h"
#include "runners/programs/cli_events.h"
#include "runners/programs/cli_outages.h"
#include "runners/programs/cli_output.h"
#include "runners/programs/cli_session.h"
#include "runners/programs/cli_verdict.h"
#include "runners/programs/gateway_door.h"
#include "runners/programs/image_arguments.h"
#include "runners/programs/personal_setup.h"
#include "runners/programs/separate_commands.h"
#include "runners/programs/usage_check.h"
#include "runners/programs/usage_meter.h"
#include "sandbox/files.h"
#include "sandbox/leftovers.h"
#include "sandbox/sandbox_image.h"
#include "workplace/product/product_on_demand.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;
using CliClock = std::chrono::steady_clock;

constexpr std::uint64_t kCliMiB = 1024 * 1024;
constexpr std::size_t kMaxPromptArgument = 120 * 1024;  // the kernel's own bound of one word is 128 KiB
constexpr std::size_t kMaxErrorTail = 2'000;            // of what it printed as errors
constexpr std::int64_t kOutputFactor = 16;              // events are much longer than what is shown of them
constexpr std::int64_t kTurnsWithoutLimit = 10'000;     // programs want a number
constexpr std::string_view kPromptFile = "/ez/prompt.md";
constexpr std::string_view kPromptInFile =
    "Your task is in the file /ez/prompt.md. Read all of it, and do it.";

// No other worker and no retry mends these.
bool is_hopeless(Code code) {
  return code == Code::VerifyMissing || code == Code::GatewayMissing || code == Code::InputInvalid ||
         code == Code::SignInMissing || code == Code::ModelNotFound || code == Code::ModelNotAllowed;
}

class CliRunner final : public Runner {
 public:
  CliRunner(const RunnerPorts& ports, const orchestration::AgentType& type) : ports_(ports), type_(type) {}

  Status work(const RunnerRequest& request, RunnerResponse& response) override {
    Workplace& place = request.place;
    response_ = &response;
    Status done = begin(request);
    if (!done.ok() && is_hopeless(done.error().code())) response_->final = true;
    if (done.ok()) done = start_and_answer(place, "");
    if (!done.ok() && starts_ == 1 && !session_->has_progressed() && !response_->outage)
      return failure_before_first_step(place.item(), done.error());
    return done.ok() ? take_output(place) : done;
  }

  Result<bool> fix(const RunnerRequest& request, RunnerResponse&, const Error& failure,
                   const std::string& text) override {
    Workplace& place = request.place;
    EZ_TRY(check_budget_of_calls(place));
    if (checks_left_ == 0) return false;
    // Without the gateway nothing stops it at its budget, and an attempt that has cost more fails.
    if (is_about_gaps(failure) && !asks_gateway(type_.cli) && type_.cli.sign_in.empty() &&
        place.item().budget_microusd && usage_ && usage_->cost_microusd.value_or(0) > 0)
      return false;
    --checks_left_;
    outages_->note_feedback(failure);
    log_->note("the check's result goes to the agent, which is started again: " + failure.message());
    const std::string found = feedback_words(failure, text);
    transcript_->add(is_about_gaps(failure) ? "gaps" : "check_failed",
                     Value::Map{{"attempt", static_cast<std::int64_t>(place.item().attempt)},
                                {"message", failure.message()},
                                {"text", text}});
    Status done = start_and_answer(place, found);
    if (done.ok()) done = take_output(place);
    if (done.ok()) return true;
    const Code code = done.error().code();
    if (code == Code::TaskCancelled || code == Code::CommandTimeout || code == Code::DiskLimit ||
        code == Code::BudgetExceeded || code == Code::AgentLimitReached || code == Code::SignInMissing ||
        talk_->has_asked() || response_->outage || (code == Code::AgentBlocked && !is_about_gaps(failure)))
      return done.error();
    log_->note("the agent could not mend it: " + done.error().to_string());
    return false;  // the check's own failure stays the reason
  }

  Status hear(const RunnerRequest& request, RunnerResponse&) override {
    EZ_TRY(start_and_answer(request.place, session_->resumes() ? "" : prompts::text("agent/restarted")));
    return take_output(request.place);
  }

  void finish(const RunnerRequest& request, RunnerResponse&) override {
    Workplace& place = request.place;
    outages_.reset();
    bridge_.reset();
    if (log_ == nullptr || !transcript_->written()) return;
    Value line(Value::Map{{"starts", starts_}});
    if (usage_) line.set("usage", usage_value(*usage_));
    if (!place.item().model_gateway.url.empty() && (type_.cli.sign_in.empty() || asks_gateway(type_.cli)) &&
        !place.cancel().cancelled())
      log_->note(reconcile_usage(ports_.web, place.item(), place.cancel(), usage_, line));
    transcript_->add("end", std::move(line));
    // Where the gateway metered anything, this is not counted (core/budget.h).
    // UsageMeter has reported what a subscription was used for.
    if (usage_ && usage_->cost_microusd && type_.cli.sign_in.empty())
      response_->cost_microusd = *usage_->cost_microusd;
    talk_->keep_transcript();
  }

 private:
  [[nodiscard]] std::string feedback_words(const Error& failure, const std::string& text) const {
    if (failure.code() == Code::AgentTurnLimit) return text;
    std::string words = session_->resumes() ? "" : prompts::text("agent/restarted") + " ";
    words += feedback_prompt(failure, text, has_handed_in_ != nullptr);
    if (left_.empty() || failure.code() != Code::VerifyFailed) return words;
    return words + "\n\n" +
           prompts::text("feedback/processes-ended", {{"processes", names_of_leftovers(left_)}});
  }

  Status begin(const RunnerRequest& request) {
    has_handed_in_ = request.has_handed_in;
    judge_draft_ = request.judge_draft;
    Workplace& place = request.place;
    const protocol::WorkItem& item = place.item();
    if (item.workspace.mode == "write" && !gets_checked(item) &&
        item.goal->role != protocol::GoalRole::kTests) {
      return Error(Code::VerifyMissing, "a task of agent type " + type_.name +
                                            " changes the repository, but has no `verify` to check it");
    }
    const bool asks_models = asks_gateway(type_.cli);
    if (asks_models && item.model_gateway.url.empty())
      return Error(Code::GatewayMissing, "the work item names no model gateway");
    if (!item.output_schema.is_null()) {
      auto schema = JsonSchema::compile(item.output_schema);
      if (!schema.ok()) return Error(Code::InputInvalid, "output_schema: " + schema.error().message());
      schema_ = std::move(*schema);
    }
    EZ_ASSIGN(program_, locate_cli_program(type_, place.job().host.sandbox, place.sandbox_spec()));
    drop_unset_effort(item, type_);
    EZ_TRY(bring_personal_setup(place, ports_.web, type_));
    fit_agent_type(ports_.web, place, type_, *response_);
    outages_.emplace(request, *response_, asks_models ? &ports_.web : nullptr, type_.cli,
                     filled("{model}", item, ""));
    while (asks_models && mentions(type_.cli, "{model}")) {
      Status served = check_model(ports_, place, type_, *response_);
      if (served.ok()) break;
      if (!outages_->wait_for_key()) return served;
    }
    sign_in_.emplace(place, type_, *response_);
    has_network_ = item.sandbox.network && !orchestration::runs_apart(type_);
    has_proxy_ = !type_.cli.hosts.empty() && !has_network_;
    EZ_TRY(check_home(place.workspace(), type_.cli.sign_in));
    EZ_ASSIGN(equipment_, equip_agent(place));
    EZ_TRY(start_mcp(request));
    if (sends_spans(place)) otel_text_ = filled(type_.cli.otel, item, "");
    EZ_TRY(write_settings(place));
    talk_ = &Conversation::of(request, *response_, own_talk_);
    transcript_ = &talk_->transcript();
    session_.emplace(place, *talk_, type_.cli);
    said_ = talk_->last_words().value_or("");
    EZ_ASSIGN(standing_, standing_instructions(place, type_.cli.reads));
    log_ = std::make_unique<AttemptLog>(
        place.log(),
        2 * kCliMiB * static_cast<std::uint64_t>(std::max<std::int64_t>(1, item.sandbox.output_mb)));
    checks_left_ = type_.limits.checks - std::min(type_.limits.checks, talk_->failed_checks());
    talk_->hide({item.model_gateway.key});
    return {};
  }

  // The worker writes and mounts below the home folder, which a setup may have filled.
  [[nodiscard]] Status check_home(const Workspace& workspace, std::vector<std::string> paths) const {
    for (const auto& [path, text] : type_.cli.files) paths.push_back(path);
    for (const std::string& path : paths) {
      if (passes_link(workspace.home(), path))
        return Error(Code::EnvironmentFailed, "the setup left a link on the way to the agent's ~/" + path);
    }
    return {};
  }

  [[nodiscard]] Status write_settings(const Workplace& place) const {
    EZ_TRY(check_home(place.workspace(), {}));
    for (const auto& [path, text] : type_.cli.files) {
      const std::string whole = place.workspace().home() + "/" + path;
      EZ_TRY(make_folders(whole.substr(0, whole.rfind('/'))));
      EZ_TRY(write_file(whole, filled(text, place.item(), ""), 0600));
    }
    return {};
  }

  Status start_mcp(const RunnerRequest& request) {
    Workplace& place = request.place;
    ToolBox own;
    const bool in_files = mentions(type_.cli, "{mcp}");
    const bool takes_mcp = in_files || type_.cli.acp;
    if (takes_mcp) EZ_TRY(add_agent_tools(own, request));
    if (own.size() == 0 && !wants_mcp_bridge(place, takes_mcp)) return {};
    if (!takes_mcp) {
      return Error(Code::InputInvalid,
                   "an agent of the type " + type_.name +
                       " takes no MCP servers (`mcp` of the task); its type has no `cli.mcp`");
    }
    EZ_ASSIGN(bridge_, McpBridge::start(place, ports_, std::move(own)));
    const bool by_lines = type_.cli.mcp.ends_with('\n');
    const std::uint16_t port = has_network_ ? bridge_->port() : kMcpDoorPort;
    for (const McpBridge::Server& server : bridge_->servers()) {
      if (!in_files) acp_servers_.push_back({server.name, port, server.path});
      mcp_names_.push_back(server.name);
      if (!mcp_text_.empty() && !by_lines) mcp_text_ += ", ";
      mcp_text_ += orchestration::fill_placeholders(type_.cli.mcp, [&](std::string_view name) {
        return name == "name" ? server.name : "http://127.0.0.1:" + std::to_string(port) + server.path;
      });
    }
    return {};
  }

  // Ways out of a sandbox without network: to the gateway and to the task's MCP servers.
  Result<std::vector<std::unique_ptr<GatewayDoor>>> doors(const protocol::WorkItem& item) const {
    std::vector<std::unique_ptr<GatewayDoor>> out;
    if (has_network_) return out;
    const auto add = [&](const std::string& url, std::uint16_t port) -> Status {
      EZ_ASSIGN(auto door, GatewayDoor::to(url, port));
      out.push_back(std::move(door));
      return {};
    };
    if (!item.model_gateway.url.empty()) EZ_TRY(add(item.model_gateway.url, kDoorPort));
    if (bridge_) EZ_TRY(add("http://127.0.0.1:" + std::to_string(bridge_->port()), kMcpDoorPort));
    return out;
  }

  [[nodiscard]] std::string prompt(const Workplace& place, const std::string& more) const {
    std::string text = task_prompt(place.item(), PromptReader::kProgram, equipment_);
    text += briefing_section(place.job()) + standing_.prompt + "\n\n## How to work";
    for (const std::string& part :
         {type_.system_prompt, ports_.types.cli_prompt + talk_->tool_prompt(), ending_prompt(), more}) {
      if (!part.empty()) text += "\n\n" + part;
    }
    return text;
  }

  [[nodiscard]] std::string filled(std::string_view text, const protocol::WorkItem& item,
                                   const std::string& prompt) const {
    return orchestration::fill_placeholders(text, [&](std::string_view name) -> std::string {
      if (name == "prompt") return prompt;
      if (name == "prompt_file") return std::string(kPromptFile);
      if (name == "gateway") return has_network_ ? item.model_gateway.url : GatewayDoor::url();
      if (name == "key") return item.model_gateway.key;
      if (name == "mcp") return mcp_text_;
      if (name == "mcp_names") return join_texts(mcp_names_, ",");
      if (name == "proxy") return has_proxy_ ? "http://127.0.0.1:" + std::to_string(kProxyDoorPort) : "";
      if (name == "otel") return otel_text_;
      if (name == "max_turns") {
        const std::int64_t set = item.max_turns > 0 ? item.max_turns : type_.limits.max_turns;
        return std::to_string(set > 0 ? set : kTurnsWithoutLimit);
      }
      if (name == "effort") return type_.effort;
      const std::vector<std::string> models = models_in_order(item, type_);
      return models.empty() ? "" : models[0];
    });
  }

  // Spans go past the worker, which could not cut secrets out of them.
  [[nodiscard]] static bool sends_spans(const Workplace& place) {
    return place.item().takes_spans && !place.job().secrets.any();
  }

  [[nodiscard]] Result<SandboxSpec> command_spec(Workplace& place, const std::string& prompt) const {
    const protocol::WorkItem& item = place.item();
    SandboxSpec spec = place.sandbox_spec();
    spec.argv = {program_.path};
    spec.tools = program_.tools;
    const std::vector<std::string>& words = type_.cli.command;
    for (std::size_t i = 1; i < words.size(); ++i) {
      if (words[i] == "{resume}") {
        if (session_->resumes())
          spec.argv.insert(spec.argv.end(), type_.cli.resume.begin(), type_.cli.resume.end());
        continue;
      }
      if (words[i].find("{image}") != std::string::npos) {
        std::ranges::move(image_arguments(place, words[i], prompt), std::back_inserter(spec.argv));
        continue;
      }
      spec.argv.push_back(filled(words[i], item, prompt));
      if (spec.argv.back().size() > kMaxPromptArgument)
        spec.argv.back() = filled(words[i], item, std::string(kPromptInFile));
    }
    const std::string own = search_path_of(spec);
    spec.environment.emplace_back("PATH", cli_search_path(place.job().host.sandbox.read_only(), own));
    if (sends_spans(place)) {
      spec.environment.insert(
          spec.environment.end(),
          {{"OTEL_TRACES_EXPORTER", "otlp"},
           {"OTEL_EXPORTER_OTLP_TRACES_PROTOCOL", "http/protobuf"},
           {"OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", filled("{gateway}/v1/traces", item, "")},
           {"OTEL_EXPORTER_OTLP_HEADERS", filled("x-api-key={key}", item, "")}});
    }
    for (const auto& [name, text] : variables_of(type_.cli))
      spec.environment.emplace_back(name, filled(text, item, ""));
    EZ_TRY(session_->show_in(spec));
    for (const std::string& path : standing_.hidden) {
      if (open_beneath(place.workspace().tree(), path).ok())
        spec.files.emplace_back("/workspace/" + path, "");
    }
    spec.files.emplace_back(std::string(kPromptFile), prompt + "\n");
    spec.limits.output_mb = std::max<std::int64_t>(1, spec.limits.output_mb) * kOutputFactor;
    return spec;
  }

  // When it ends with a question that no person gets, it is told to decide by itself.
  Status start_and_answer(Workplace& place, const std::string& more) {
    const CheckOnDemand checks(place, equipment_, judge_draft_);
    const auto life = [&](const std::string& words) -> Status {
      outages_->begin_life();
      Status lived = start(place, session_->resumes() ? words : prompt(place, words));
      const Result<bool> renewed = sign_in_->end_life(lived, session_->has_progressed());
      if (!renewed.ok()) lived = renewed.error();
      if (renewed.ok() && *renewed) {
        session_->note_renewal();
      } else if (outages_->end_life(lived)) {
        session_->note_wait();
      }
      if (lived.ok()) transcript_->add("done", Value::Map{{"text", said_}});
      return lived;
    };
    Status done = session_->run(more, life);
    if (!done.ok() && done.error().code() == Code::AgentAsked &&
        !talk_->ask_in_words(done.error().message()) && checks_left_ > 0) {
      --checks_left_;
      log_->note("the agent asks, and is started again to decide by itself: " + done.error().message());
      response_->remark_on_question(done.error().message());
      const std::string answer = answer_to_question(done.error().message());
      done = session_->run(more.empty() ? answer : more + "\n\n" + answer, life);
    }
    return done;
  }

  [[nodiscard]] AcpTurn acp_turn(const protocol::WorkItem& item, const std::string& prompt) {
    return {.prompt = prompt,
            .session_id = session_->acp_id(),
            .model = filled("{model}", item, ""),
            .gateway = has_default_providers(type_.cli) ? filled("{gateway}", item, "") : "",
            .servers = acp_servers_,
            .silence = milliseconds(type_.cli.silence_ms),
            .on_prompt = [this](const std::string& id) { session_->note_prompt(id); }};
  }

  // One life of the program.
  Status start(Workplace& place, const std::string& prompt) {
    const protocol::WorkItem& item = place.item();
    EZ_ASSIGN(SandboxSpec spec, command_spec(place, prompt));
    UsageMeter meter(ports_, place, *response_);
    EZ_TRY(meter.open(type_, filled("{model}", item, ""), spec));
    EZ_ASSIGN(auto product, place.serve_product(spec));
    std::optional<SandboxSpec> of_commands;
    if (orchestration::runs_apart(type_)) {
      of_commands = spec;
      if (starts_ > 0) EZ_TRY(write_settings(place));  // its commands may have changed them
    }
    if (has_proxy_) use_agent_proxy(spec);
    EZ_TRY(sign_in_->show_in(spec));
    EZ_ASSIGN(auto ways_out, doors(item));
    CallGate gate;
    std::unique_ptr<environments::Egress> proxy;
    spec.prepared = [&](int inside) -> Status {
      for (const auto& door : ways_out) EZ_TRY(door->open(inside));
      if (!has_proxy_) return {};
      EZ_ASSIGN(proxy, serve_agent_proxy(place, type_, inside, outages_->vendor_hosts(),
                                         meter.counts_turns() && !type_.cli.acp ? &gate : nullptr));
      return {};
    };
    Value::List words;
    for (const std::string& word : spec.argv) words.emplace_back(word);
    transcript_->add("start", Value::Map{{"run", item.run},
                                         {"task", item.task},
                                         {"attempt", static_cast<std::int64_t>(item.attempt)},
                                         {"agent_type", type_.name},
                                         {"command", std::move(words)},
                                         {"prompt", prompt}});
    log_->note("agent " + type_.name + " with " + filled("{model}", item, ""));
    ++starts_;
    std::unique_ptr<SecondSandbox> commands;
    if (of_commands) {
      EZ_ASSIGN(commands, separate_commands(place, type_, std::move(*of_commands), spec));
    }

    std::optional<AcpClient> acp;
    if (type_.cli.acp) acp.emplace(place, *log_, *talk_, acp_turn(item, prompt));
    const auto printed = acp ? nullptr : cli_events(type_.cli.events, *log_, *transcript_);
    CliEvents* const events = acp ? &*acp : printed.get();
    std::string errors;                                   // the end of what it printed there
    const AttemptSecrets& secrets = place.job().secrets;  // a renewal adds to them while it prints
    LineCutter out({item.model_gateway.key}, [&](std::string_view line, bool cut) {
      sign_in_->withdraw();
      events->line(secrets.masked(line), cut);
      meter.line(line);
      session_->note_progress(events->report());
    });
    LineCutter err({item.model_gateway.key}, [&](std::string_view raw, bool cut) {
      const std::string line = secrets.masked(raw);
      transcript_->add("stderr", Value::Map{{"text", line}, {"cut", cut}});
      log_->end_line();
      log_->text(line);
      log_->end_line();
      errors.append(line).push_back('\n');
      if (errors.size() > 2 * kMaxErrorTail) errors.erase(0, errors.size() - kMaxErrorTail);
    });
    const std::set<std::string> before = find_leaves(place.workspace().tree(), type_.cli.leaves);
    CliClock::time_point last = CliClock::now();
    const auto heard = [&](LineCutter& cutter, std::string_view bytes) {
      last = CliClock::now();
      cutter.feed(bytes);
    };
    spec.errors = [&](std::string_view bytes) { heard(err, bytes); };
    // At SIGTERM, Gemini CLI takes all turns since its last prompt out of its session.
    if (type_.cli.events == "gemini-cli") spec.grace = {};
    bool lingered = false;
    spec.watch = [&]() -> Status {
      EZ_TRY(sign_in_->follow());
      if (commands) EZ_TRY(commands->check());
      EZ_TRY(meter.watch(events->report(), gate, session_->is_short_of_money(events->report())));
      if (gate.unreserved()) last = CliClock::now();  // it waits for us
      outages_->watch(events->report());
      EZ_TRY(outages_->stop_retries(events->report(), session_->resumes()));
      const auto quiet = acp ? acp->quiet() : CliClock::now() - last;
      if (events->report().ended && quiet > milliseconds(type_.cli.linger_ms)) {
        lingered = true;
        return Error(Code::AgentSilent, "it did not end after its result");
      }
      // A long answer is no silence, and the gateway ends one that stalls.
      if (quiet <= milliseconds(type_.cli.silence_ms) || talk_->inbox().server().under_way > 0)
        return session_->watch(events->report(), std::chrono::duration_cast<milliseconds>(quiet), gate);
      return Error(Code::AgentSilent,
                   (acp ? "the agent sent no ACP message for " : "the agent printed nothing for ") +
                       std::to_string(type_.cli.silence_ms / 1000) + " s");
    };
    spec.waited = [&](CliClock::time_point) { last = CliClock::now(); };
    if (acp) EZ_TRY(acp->attach(spec));
    left_.clear();
    auto ran = place.run_command(
        std::move(spec), milliseconds(0), [&](std::string_view bytes) { heard(out, bytes); },
        commands ? nullptr : &left_);
    if (commands) {
      const Status ended = commands->end();
      if (ran.ok() && !ran->process.stopped && !ended.ok()) ran->process.stopped = ended.error();
      left_ = take_leftovers(place.ez_dir());
    }
    product.reset();
    ways_out.clear();
    proxy.reset();
    if (bridge_) bridge_->rest();  // whoever is alive could still change what is checked and committed
    remove_leaves(place.workspace().tree(), type_.cli.leaves, before, *log_);
    EZ_TRY(sign_in_->follow());
    if (!ran.ok()) return ran.error();
    out.end();
    err.end();
    events->end();
    log_->end_line();
    if (acp && ran->process.stopped) left_.clear();  // its own processes, on their way out
    if (!left_.empty()) {
      log_->note("processes that the agent left running were ended with its sandbox: " +
                 names_of_leftovers(left_));
      response_->remark_on_ended(left_.size());
    }
    const CliReport& report = events->report();
    const auto used = report.usage ? session_->usage_of_life(*report.usage) : report.usage;
    if (used) (usage_ ? *usage_ : usage_.emplace()).add(*used);
    meter.close(used);
    outages_->watch(report);
    said_ = report.text;
    if (bridge_ && session_->has_progressed()) bridge_->report_unconnected(place);
    transcript_->add("exit",
                     Value::Map{{"exit_code", ran->process.exit_code},
                                {"ended", report.ended},
                                {"failed", report.failed},
                                {"lingered", lingered},
                                {"unreadable_lines", static_cast<std::int64_t>(events->unreadable_lines())}});
    if (acp && !ran->process.stopped) EZ_TRY(acp->outcome(ran->process.exit_code, errors));
    return judged(place, *events, ran->process, lingered, errors);
  }

  Status judged(Workplace& place, const CliEvents& events, const ProcessOutcome& process, bool lingered,
                const std::string& errors) {
    if (process.stopped && !lingered) return *process.stopped;
    if (lingered) {
      log_->note("the agent did not end within " + std::to_string(type_.cli.linger_ms) +
                 " ms of its result and was stopped; its work counts");
    } else {
      response_->exit_code = process.exit_code;
    }
    const bool has_answer = schema_ || wrote_output(place) || (has_handed_in_ && has_handed_in_());
    const CliVerdict verdict =
        judge_cli_life({events.report(), events.ends_by_exit(), events.unreadable_lines(), process.exit_code,
                        lingered, errors, gets_checked(place.item()), has_answer},
                       system_clock().now_ms());
    const Code code = verdict.status.ok() ? Code::Internal : verdict.status.error().code();
    if (code == Code::AgentFailed || code == Code::CommandFailed || code == Code::AgentNoResult)
      EZ_TRY(check_budget_of_calls(place));
    if (!verdict.note.empty()) log_->note(verdict.note);
    if (verdict.final) response_->final = true;
    if (verdict.limited_until_ms > 0) {
      response_->put_off_until_ms = verdict.limited_until_ms;
      log_->note("the account of this agent has reached a limit; it rests until " +
                 format_time(verdict.limited_until_ms));
    }
    return verdict.status;
  }

  // For work that has failed. Not every program repeats why the gateway refused it, and some end with status
  // 0.
  Status check_budget_of_calls(const Workplace& place) {
    if (!asks_gateway(type_.cli)) return {};
    const auto usage = ask_usage(ports_.web, place.item(), place.cancel());
    if (!usage.ok() || usage->refusal.empty()) return {};
    response_->final = true;
    return Error(Code::BudgetExceeded,
                 "the model gateway refused the agent: " + shortened(usage->refusal, 1'000));
  }

  Status take_output(const Workplace& place) {
    EZ_ASSIGN(response_->output, output_of_agent(place, schema_, said_, has_handed_in_ != nullptr));
    return {};
  }

  const RunnerPorts ports_;
  orchestration::AgentType type_;       // with the person's setup
  RunnerResponse* response_ = nullptr;  // from work() on
  CliProgram program_;
  std::function<bool()> has_handed_in_;
  std::optional<JsonSchema> schema_;
  std::unique_ptr<Conversation> own_talk_;
  Conversation* talk_ = nullptr;
  Transcript* transcript_ = nullptr;
  std::optional<CliSession> session_;
  StandingInstructions standing_;
  Equipment equipment_;
  JudgeDraft judge_draft_;
  std::unique_ptr<AttemptLog> log_;
  std::optional<CliUsage> usage_;  // of all its lives
  std::optional<AttemptSignIn> sign_in_;
  std::optional<CliOutages> outages_;
  bool has_network_ = false;  // the program itself; otherwise it has doors
  bool has_proxy_ = false;
  std::unique_ptr<McpBridge> bridge_;
  std::string otel_text_;
  std::vector<std::string> mcp_names_;
  std::string mcp_text_;                   // the task's servers as its configuration has them
  std::vector<AcpMcpServer> acp_servers_;  // those that are not in its configuration
  std::string said_;
  std::vector<std::string> left_;  // by its last life
  std::int64_t starts_ = 0;
  std::uint32_t checks_left_ = 0;
};

}  // namespace

bool asks_gateway(const orchestration::CliAgent& cli) {
  return mentions(cli, "{gateway}") || mentions(cli, "{key}");
}

std::unique_ptr<Runner> cli_runner(const RunnerPorts& ports, const orchestration::AgentType& type) {
  return std::make_unique<CliRunner>(ports, type);
}

}  // namespace ez::agents
