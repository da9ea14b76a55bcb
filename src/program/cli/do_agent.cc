#include "cli/do_agent.h"

#include <algorithm>
#include <map>
#include <set>
#include <thread>

#include "base/environment_text.h"
#include "base/split.h"
#include "cli/agent_types_file.h"
#include "cli/do_account.h"
#include "cli/local_models.h"
#include "cli/repository.h"
#include "cli/session.h"
#include "cli/text.h"
#include "config/sandbox_choice.h"
#include "jobs/agents.h"
#include "orchestration/agent_types/roles.h"
#include "runners/programs/agent_sign_in.h"
#include "runners/programs/cli_runner.h"
#include "runners/programs/personal_account.h"
#include "sandbox/tool_chains.h"

namespace ez::cli {
namespace {

using orchestration::AgentType;

constexpr std::string_view kWaysToAnAgent =
    "Any one of these is enough:\n"
    "    Claude Code   npm install -g @anthropic-ai/claude-code, then start `claude` once and sign in\n"
    "    Codex         npm install -g @openai/codex, then `codex login`\n"
    "    Gemini CLI    npm install -g @google/gemini-cli, then export GEMINI_API_KEY\n"
    "    an API key    export ANTHROPIC_API_KEY, OPENAI_API_KEY, GEMINI_API_KEY, DEEPSEEK_API_KEY or "
    "MISTRAL_API_KEY";

constexpr std::string_view kEffortHint = "Write TYPE/MODEL/EFFORT, or TYPE//EFFORT for the usual model.";

constexpr int kMaxLooksForWorkers = 100;
constexpr std::chrono::milliseconds kPauseForWorkers{100};

// Its own workers register after it is ready.
bool has_just_started(Api& server) {
  const auto status = server.get("/v1/status");
  return status.ok() && status->int_or("uptime_ms", INT64_MAX) < jobs::kWorkersComeWithinMs;
}

class AgentSearch {
 public:
  void use(orchestration::AgentTypes types, std::function<bool(const std::string&)> has_key) {
    types_ = std::move(types);
    has_key_ = std::move(has_key);
  }

  Status read(const std::string& data, Api* server, bool for_issues) {
    EZ_ASSIGN(types_, load_usual_agent_types(data));
    if (server == nullptr) {
      EZ_ASSIGN(models_, load_local_models(data));
      return {};
    }
    EZ_ASSIGN(workers_, list_all(*server, "/v1/agents", kMaxWorkers));
    served_.emplace();
    for (const Value& worker : workers_) {
      const std::string type(worker.string_or("type", ""));
      const Value* subscription = worker.find("subscription");
      const std::string owner =
          printable(subscription == nullptr ? "" : subscription->string_or("owner", ""));
      if (worker.bool_or(for_issues ? "serves_issues" : "serves_caller", true)) {
        served_->insert(type);
        if (!owner.empty() && !worker.bool_or("of_caller", true)) lenders_[type] = owner;
      } else {
        closed_[type] =
            type + " is the subscription of " + owner + ", who has not shared it " +
            (for_issues ? "for issues (`ez agent --type " + type + " --share issues`)" : "with you");
      }
    }
    return {};
  }

  [[nodiscard]] Result<FoundAgent> named(const std::string& asked) const {
    const config::AgentName agent = config::agent_name(asked);
    const auto& [name, model, effort] = agent;
    if (const std::string problem = config::effort_problem(agent); !problem.empty())
      return Error(Code::InvalidArgument, printable(asked) + ": " + problem, std::string(kEffortHint));
    if (config::is_effort_level(model) && !served_ && !has_key_for(model))
      return Error(Code::InvalidArgument, printable(asked) + ": " + model + " is an effort, not a model",
                   std::string(kEffortHint));
    const AgentType* type = types_.find(name);
    if (served_ && served_->contains(name))
      return FoundAgent{name, model, "", asked + " (of the running server)", {}, effort};
    if (type == nullptr) {
      return Error(Code::AgentTypeUnknown, "--agent: no agent type is named " + printable(name),
                   "`ez agent --list-types` shows the types that there are; agents.yaml adds others.");
    }
    if (!effort.empty() && !takes_effort(*type)) {
      return Error(Code::InvalidArgument, "the agent type " + name + " takes no effort",
                   "Leave it out, or put {effort} into the type's command in agents.yaml.");
    }
    return usable(*type, agent, true);
  }

  [[nodiscard]] Result<FoundAgent> first(const AgentFilter& fits = {}) const {
    std::vector<std::string> reasons;
    for (const std::string& name : jobs::preferred_agents(types_)) {
      if (fits && !fits(*types_.find(name))) continue;
      auto found = usable(*types_.find(name), {name, "", ""}, false);
      if (found.ok() || found.error().code() != Code::AgentProgramMissing) return found;
      if (std::ranges::count(reasons, found.error().message()) == 0)
        reasons.push_back(found.error().message());
    }
    if (config::uses_landlock())
      reasons.emplace_back("with Landlock, commands could read a sign-in, so only `--agent` chooses one");
    return missing("no agent was found: " + join_texts(reasons, "; "));
  }

  [[nodiscard]] const Value::List& workers() const { return workers_; }

 private:
  static constexpr std::size_t kMaxWorkers = 20'000;

  [[nodiscard]] Error missing(const std::string& why) const {
    return Error(Code::AgentProgramMissing, why,
                 served_
                     ? "A server has the agents that were there when it started: `ez down`, and try again."
                     : std::string(kWaysToAnAgent));
  }

  // A running server shows its keys by the built-in agents that it serves.
  [[nodiscard]] bool has_key_for(const std::string& model) const {
    if (has_key_) return has_key_(model);
    if (models_) return models_->resolve(model).ok();
    return std::ranges::any_of(types_.types, [&](const AgentType& other) {
      return other.runner == "llm" && served_->contains(other.name) &&
             std::ranges::count(other.models, model) > 0;
    });
  }

  // Whether a provider of models.yaml serves the type, and not one that came from the person's setup.
  [[nodiscard]] bool is_configured(const AgentType& type) const {
    return std::ranges::any_of(type.models, [&](const std::string& model) {
      return has_key_for(model) &&
             (!models_ || models_->find(models_->resolve(model)->front().provider)->key_origin.empty());
    });
  }

  // models.yaml has another model answer in its place.
  [[nodiscard]] bool is_rerouted(const std::string& model) const {
    if (!models_) return false;
    const auto targets = models_->resolve(model);
    return !targets.ok() || targets->size() != 1 || targets->front().model != model;
  }

  [[nodiscard]] Status check_setup(const AgentType& type, const personal::Setup& setup, bool is_named) const {
    const std::string& program = type.cli.command[0];
    const bool on_key = type.cli.sign_in.empty();
    if (on_key && is_configured(type)) return {};
    // The search ends: the next agent would send the same key to the vendor.
    if (!setup.problem.empty() && !is_configured(type)) {
      return Error(Code::ModelsConfigInvalid, setup.problem,
                   "Correct that, or name another agent with --agent. Nothing was sent.");
    }
    if (!is_named && !setup.cloud.empty())
      return missing(program + " uses " + setup.cloud + ", which needs a provider in models.yaml");
    if (on_key) return {};
    if (!is_named && setup.prefers_key) return missing(program + " is set up to use an API key");
    const Status signed_in = agents::check_subscription(setup);
    return signed_in.ok() ? signed_in : missing(signed_in.error().message());
  }

  // Empty: there is a key for none. The workflow names it where the worker would take another.
  [[nodiscard]] std::string choose_model(const AgentType& type, const std::optional<personal::Setup>& setup,
                                         bool needs_key, FoundAgent& found) const {
    const auto is_served = [&](const std::string& name) { return !needs_key || has_key_for(name); };
    const auto usual = std::ranges::find_if(type.models, is_served);
    const bool asks = setup && (!needs_key || !setup->model.empty() ||
                                (usual != type.models.end() && !is_rerouted(*usual)));
    const std::string own = asks ? model_in_terminal(type, *setup) : "";
    if (own.empty() || !is_served(own)) return usual == type.models.end() ? "" : *usual;
    if (needs_key || !setup->model.empty()) found.model = own;
    return own;
  }

  [[nodiscard]] Result<FoundAgent> usable(const AgentType& type, const config::AgentName& agent,
                                          bool is_named) const {
    const std::string& model = agent.model;
    if (closed_.contains(type.name) && !served_->contains(type.name))
      return Error(Code::AgentProgramMissing, closed_.at(type.name),
                   "Use an agent with an API key, or start `ez agent` with a sign-in of your own.");
    if (served_ && !served_->contains(type.name))
      return missing("the running server has no worker for an agent that can be used");
    FoundAgent found{type.name, model, "", agent.text(), {}, agent.effort};
    std::string how = "built in";
    if (type.runner == "cli") {
      found.program = type.cli.command[0];
      how = served_ ? found.program : agents::ToolChains().find(found.program);
      if (how.empty()) return missing(found.program + " is not on PATH");
    }
    std::optional<personal::Setup> setup = served_ ? std::nullopt : agents::personal_setup_of(type);
    if (setup) personal::add_project_settings(*setup, repository_of("."));
    if (setup) EZ_TRY(check_setup(type, *setup, is_named));
    if (!served_ && !type.cli.sign_in.empty()) {
      const auto sign_in = agents::find_agent_sign_in(type, environment_text("HOME"));
      if (!sign_in.ok()) return missing(sign_in.error().message());
    }
    const bool needs_key = type.runner != "cli" || agents::asks_gateway(type.cli);
    const std::string used = model.empty() ? choose_model(type, setup, needs_key, found) : model;
    if (needs_key && (used.empty() || !has_key_for(used)))
      return missing("there is no API key" + (model.empty() ? "" : " for " + model));
    if (needs_key) how += ", with your API key";
    if (!type.cli.sign_in.empty())
      how += lenders_.contains(type.name) ? ", shared by " + lenders_.at(type.name) : ", with your sign-in";
    found.text += " (" + how + ")";
    if (!served_) found.used_model = used;
    if (setup && config::is_effort_level(type.effort)) setup->effort = type.effort;
    if (setup && !agent.effort.empty()) setup->effort = agent.effort;
    if (needs_key && models_) describe_key(*models_, setup, used, found);
    if (!needs_key && setup) describe_sign_in(type, *setup, used, found);
    return found;
  }

  orchestration::AgentTypes types_;
  std::function<bool(const std::string&)> has_key_;  // in place of the next two
  std::optional<models::ModelsConfig> models_;       // without a server
  std::optional<std::set<std::string>> served_;      // with one
  Value::List workers_;                              // likewise
  std::map<std::string, std::string> closed_;        // by type: why a subscription of it cannot be used
  std::map<std::string, std::string> lenders_;       // by type: who else shares one
};

}  // namespace

Result<FoundAgent> find_agent(const std::string& asked, const std::string& data, Api* server, bool for_issues,
                              const AgentFilter& fits) {
  if (server != nullptr && server->has_own_shell() && !for_issues) {
    // A type that is unknown here may be that of a worker which somebody has started.
    auto here = find_agent(asked, data, nullptr, for_issues, fits);
    if (here.ok() || here.error().code() != Code::AgentTypeUnknown) return here;
  }
  for (int tries = 1;; ++tries) {
    AgentSearch search;
    EZ_TRY(search.read(data, server, for_issues));
    auto found = asked.empty() ? search.first(fits) : search.named(asked);
    if (found.ok()) describe_workers(search.workers(), *found);
    if (found.ok() || found.error().code() != Code::AgentProgramMissing || server == nullptr ||
        tries == kMaxLooksForWorkers || !has_just_started(*server))
      return found;
    std::this_thread::sleep_for(kPauseForWorkers);
  }
}

Result<FoundAgent> find_local_agent(const std::string& asked, orchestration::AgentTypes types,
                                    std::function<bool(const std::string&)> has_key) {
  AgentSearch search;
  search.use(std::move(types), std::move(has_key));
  return asked.empty() ? search.first() : search.named(asked);
}

Status prepare_sign_in(const FoundAgent& agent, const std::string& data) {
  EZ_ASSIGN(const orchestration::AgentTypes types, load_usual_agent_types(data));
  const AgentType* type = types.find(agent.type);
  return type == nullptr ? Status() : agents::prepare_agent_sign_in(*type, environment_text("HOME"));
}

}  // namespace ez::cli
