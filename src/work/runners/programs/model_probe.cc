#include "runners/programs/model_probe.h"

#include <re2/re2.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "base/environment_text.h"
#include "base/json.h"
#include "base/sha256.h"
#include "base/split.h"
#include "runners/programs/cli_program.h"
#include "runners/programs/gateway_door.h"
#include "runners/programs/probe_spec.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::chrono::seconds kModelProbeTime{10};
constexpr std::size_t kMaxCatalogMiB = 8;
constexpr std::int64_t kAnswerLifeMs = 24 * 3'600'000;  // a program behind a shim changes unseen

// Codex takes the first model that its catalog lists.
std::string first_of_catalog(const Value& catalog) {
  const Value* models = catalog.find("models");
  if (models == nullptr || !models->is_list()) return "";
  const Value* first = nullptr;
  for (const Value& model : models->as_list()) {
    if (model.string_or("visibility", "") != "list") continue;
    if (first == nullptr || model.int_or("priority", 0) < first->int_or("priority", 0)) first = &model;
  }
  return first == nullptr ? "" : std::string(first->string_or("slug", ""));
}

std::string model_of_init_event(const std::string& lines) {
  for (const std::string_view line : split_between<std::string_view>(lines, '\n')) {
    const Value event = parsed_or_null(line);
    if (event.string_or("subtype", "") == "init") return std::string(event.string_or("model", ""));
  }
  return "";
}

// "/model" is answered without a call. The default depends on the plan, so it gets a sign-in without tokens.
void put_question_to_claude(SandboxSpec& spec, const personal::Setup& setup, bool on_subscription) {
  spec.argv.insert(spec.argv.end(), {"-p", "--output-format", "stream-json", "--verbose", "/model"});
  spec.environment.insert(spec.environment.end(), setup.variables.begin(), setup.variables.end());
  spec.environment.insert(spec.environment.end(), {{"ANTHROPIC_MODEL", setup.model},
                                                   {"ANTHROPIC_API_KEY", on_subscription ? "" : "none"},
                                                   {"CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC", "1"}});
  // With the vendor's address it waits 18 s for an organisation's settings. Nothing listens at this one.
  spec.environment.emplace_back("ANTHROPIC_BASE_URL", GatewayDoor::url());
  if (!on_subscription) return;
  const Value plan = Value::Map{{"accessToken", "none"},
                                {"scopes", Value::List{"user:inference"}},
                                {"subscriptionType", setup.sign_in.plan}};
  spec.files.emplace_back("/home/ez/.claude/.credentials.json", to_json(Value::Map{{"claudeAiOauth", plan}}));
}

Result<std::string> ask_program(const orchestration::AgentType& type, const personal::Setup& setup,
                                const Sandbox& sandbox) {
  const TemporaryFolder folder("model");
  EZ_ASSIGN(SandboxSpec spec, probe_spec(type, sandbox, folder.path()));
  const bool is_claude = setup.program == personal::Program::kClaude;
  if (is_claude) {
    put_question_to_claude(spec, setup, !type.cli.sign_in.empty());
  } else {
    spec.argv.insert(spec.argv.end(), {"debug", "models", "--bundled"});
  }
  spec.limits.output_mb = kMaxCatalogMiB;
  spec.timeout = kModelProbeTime;
  spec.errors = [](std::string_view) {};
  std::string out;
  EZ_ASSIGN(const SandboxOutcome ran, sandbox.run(spec, [&](std::string_view bytes) { out += bytes; }));
  const std::string model = is_claude ? model_of_init_event(out) : first_of_catalog(parsed_or_null(out));
  if (model.empty() && ran.process.stopped) return *ran.process.stopped;
  return model;
}

std::string remembered_answer(const orchestration::AgentType& type, const personal::Setup& setup,
                              const Sandbox& sandbox) {
  const auto program = find_cli_program(type, sandbox);
  if (!program.ok()) return "";
  struct stat facts {};
  (void)::stat(program->c_str(), &facts);
  const std::string question = sha256_hex(to_json(Value::List{
      type.name, *program, std::int64_t{facts.st_ctime}, system_clock().now_ms() / kAnswerLifeMs, setup.model,
      setup.sign_in.plan, Value::Map(setup.variables.begin(), setup.variables.end())}));
  const std::string caches = environment_text("XDG_CACHE_HOME");
  const std::string folder = (caches.empty() ? setup.home + "/.cache" : caches) + "/ez/agent-models";
  const std::string path = folder + "/" + question.substr(0, 2);  // at most 256 files
  if (const auto kept = read_file(path, 1024); kept.ok() && kept->starts_with(question))
    return kept->substr(question.size());
  const auto answer = ask_program(type, setup, sandbox);
  if (!answer.ok()) return "";
  if (make_folders(folder).ok()) (void)write_file(path, question + *answer);  // else it is asked again
  return *answer;
}

}  // namespace

std::string model_of_program(const orchestration::AgentType& type, const personal::Setup& setup,
                             const Sandbox& sandbox) {
  const bool is_default_of_codex = setup.program == personal::Program::kCodex && setup.model.empty();
  std::string model;
  if (is_default_of_codex && !type.cli.sign_in.empty()) {
    const auto of_plan = read_file(setup.folder + "/models_cache.json", kMaxCatalogMiB << 20);
    if (of_plan.ok()) model = first_of_catalog(parsed_or_null(*of_plan));
  }
  if (model.empty() && (is_default_of_codex || setup.program == personal::Program::kClaude))
    model = remembered_answer(type, setup, sandbox);
  if (model.empty()) model = setup.model;
  model = model.substr(0, model.find('['));
  static const RE2 name(R"(\w[\w.:/@-]{0,127})");  // it may come from a repository, and goes into a workflow
  return RE2::FullMatch(model, name) ? model : "";
}

}  // namespace ez::agents
