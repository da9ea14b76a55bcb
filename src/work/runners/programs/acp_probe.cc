#include "runners/programs/acp_probe.h"

#include <algorithm>

#include "base/shortened.h"
#include "orchestration/agent_types/agent_types_cli.h"
#include "runners/programs/acp_input.h"
#include "runners/programs/gateway_door.h"
#include "runners/programs/probe_spec.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::int64_t kAcpProbeMs = 30'000;

Result<SandboxSpec> acp_probe_spec(const orchestration::AgentType& type, const Sandbox& sandbox,
                                   const std::string& folder) {
  const auto filled = [&](std::string_view text) {
    return orchestration::fill_placeholders(text, [&](std::string_view name) -> std::string {
      if (name == "gateway") return GatewayDoor::url();
      if (name == "model" && !type.models.empty()) return type.models[0];
      if (name == "max_turns") return "1";
      return name == "key" ? "none" : "";
    });
  };
  EZ_ASSIGN(SandboxSpec spec, probe_spec(type, sandbox, folder));
  for (const auto& [name, text] : variables_of(type.cli)) spec.environment.emplace_back(name, filled(text));
  for (std::size_t i = 1; i < type.cli.command.size(); ++i) spec.argv.push_back(filled(type.cli.command[i]));
  for (const auto& [path, text] : type.cli.files) {
    const std::string whole = folder + "/home/ez/" + path;
    EZ_TRY(make_folders(whole.substr(0, whole.rfind('/'))));
    EZ_TRY(write_file(whole, filled(text), 0600));
  }
  spec.limits.output_mb = 1;
  spec.timeout = std::chrono::milliseconds(std::min(kAcpProbeMs, type.cli.silence_ms));
  return spec;
}

}  // namespace

Result<AcpAgent> probe_acp_agent(const orchestration::AgentType& type, const Sandbox& sandbox) {
  const TemporaryFolder folder("doctor");
  EZ_ASSIGN(SandboxSpec spec, acp_probe_spec(type, sandbox, folder.path()));
  AcpInput input;
  EZ_ASSIGN(spec.input, input.open());
  input.send(Value::Map{{"id", 1}, {"method", "initialize"}, {"params", acp_initialize_params()}});
  Cancellation answered;
  Value answer;
  std::string last_line;
  const auto remember = [&](std::string_view line, bool) {
    if (!line.empty()) last_line = "; it printed: " + shortened(line, 200);
  };
  LineCutter err({}, remember);
  LineCutter out({}, [&](std::string_view line, bool cut) {
    const auto message = parse_event(line, cut);
    if (!message.ok() || message->int_or("id", 0) != 1 || message->find("method") != nullptr)
      return remember(line, cut);
    answer = *message;
    answered.cancel();
  });
  spec.errors = [&](std::string_view bytes) { err.feed(bytes); };
  const auto sink = [&](std::string_view bytes) { out.feed(bytes); };
  EZ_ASSIGN(const SandboxOutcome ran, sandbox.run(spec, sink, &answered));
  if (const Value* error = map_of(&answer, "error"))
    return Error(Code::AgentFailed, "it refused initialize: " + acp_error_text(*error));
  if (!answer.is_null()) return read_acp_agent(acp_member(answer, "result"));
  return Error(Code::AgentNoResult,
               "it did not answer initialize: " +
                   (ran.process.stopped ? ran.process.stopped->message()
                                        : "it ended with status " + std::to_string(ran.process.exit_code)) +
                   last_line);
}

}  // namespace ez::agents
