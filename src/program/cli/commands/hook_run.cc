// ez hook run: what Claude Code calls at each prompt, and before it stops.
#include <iostream>
#include <thread>

#include "base/environment_text.h"
#include "base/json.h"
#include "base/value_members.h"
#include "cli/commands/mcp_install.h"
#include "cli/hook_turn.h"
#include "cli/mcp_backend.h"
#include "cli/mcp_install/hook_setup.h"
#include "cli/repository.h"
#include "cli/run_terms.h"
#include "cli/text.h"
#include "mcp/review.h"
#include "mcp/tools.h"

namespace ez::cli {
namespace {

constexpr std::streamsize kMaxHookEventBytes = 4 << 20;
constexpr std::chrono::seconds kHookWait{mcp_install::kHookTimeoutSeconds - 60};
constexpr std::size_t kMaxHookNotice = 400;

// For the person; the agent does not see it.
Value hook_notice(const std::string& text) {
  return Value::Map{{"systemMessage", clipped(printable(text), kMaxHookNotice)}};
}

Result<Value> review_hook_turn(mcp::Backend& backend, const Arguments& given, const std::string& top,
                               const TurnChange& change) {
  mcp::Exchange exchange;
  exchange.backend = &backend;
  exchange.pause = [](std::chrono::milliseconds time) {
    std::this_thread::sleep_for(time);
    return true;
  };
  const bool probes = given.text("agent") != "none";
  Value body = Value::Map{{"repository", top},
                          {"change", Value::Map{{"target", change.commit}, {"request", change.request}}},
                          {"agent", probes ? given.text("agent") : ""},
                          {"review", probes}};
  EZ_TRY(add_run_terms(given, body));
  EZ_ASSIGN(const Value started, mcp::post_job(exchange, body));
  const std::string id(started.string_or("run", ""));
  EZ_TRY(mcp::wait_for_run(exchange, id, kHookWait));
  EZ_ASSIGN(const Value run, backend.get(mcp::run_path(id)));
  const auto verdict = verdict::verdict_in(run);
  if (!mcp::is_finished_review(run) || !verdict)
    return hook_notice("ez: not reviewed. " + mcp::run_headline(run) + " See `ez show " + id + "`.");
  if (!mcp::has_faults(*verdict)) return hook_notice("ez review " + id + ": " + verdict->headline());
  return Value(Value::Map{
      {"decision", "block"},
      {"reason", "ez has reviewed what changed in this turn.\n" + mcp::report_review(run).text()}});
}

// Null: there is nothing to say.
Result<Value> answer_hook_event(Session& session, const Arguments& given) {
  std::string text(kMaxHookEventBytes, '\0');
  text.resize(static_cast<std::size_t>(std::cin.read(text.data(), kMaxHookEventBytes).gcount()));
  const Value event = parsed_or_null(text);
  if (!event.is_map())
    return Error(Code::InvalidArgument, "standard input is no hook event of at most 4 MiB");
  const std::string top = repository_of(std::string(event.string_or("cwd", ".")));
  if (top.empty()) return Value();
  const std::string id(event.string_or("session_id", ""));
  const std::string_view name = event.string_or("hook_event_name", "");
  if (name == "UserPromptSubmit")
    EZ_TRY(begin_hook_turn(top, id, std::string(event.string_or("prompt", ""))));
  if (name != "Stop" || event.bool_or("stop_hook_active", false)) return Value();
  EZ_ASSIGN(const std::optional<TurnChange> change, end_hook_turn(top, id));
  if (!change) return Value();
  McpBackend backend(session, given, [] { return std::string("stop-hook"); });
  Result<Value> answer = review_hook_turn(backend, given, top, *change);
  backend.end_started();
  return answer;
}

// Trouble of ez never blocks the agent, so the status is always 0.
Result<int> run_agent_hook(Session& session, const Arguments& given) {
  if (!environment_text("EZ_TASK").empty()) return kExitOk;  // an agent of ez itself
  const Result<Value> answer = answer_hook_event(session, given);
  const Value said = answer.ok() ? *answer : hook_notice("ez: not reviewed: " + answer.error().message());
  if (!said.is_null()) session.out << to_json(said) << "\n";
  return kExitOk;
}

}  // namespace

Command hook_run_command() {
  return {"hook run",
          "Answer a hook event of Claude Code on standard input",
          "  ez hook run < event.json\n",
          {kHookBudgetOption, kHookAgentOption},
          {},
          true,
          run_agent_hook};
}

}  // namespace ez::cli
