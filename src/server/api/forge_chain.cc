#include "api/forge_chain.h"

#include <future>
#include <set>

#include "config/agent_name.h"
#include "core/subscription.h"
#include "forge/rulesets.h"
#include "http/gate.h"
#include "messaging/triggers.h"
#include "models/gateway/gateway.h"
#include "orchestration/agent_types/agent_types_cli.h"
#include "teamwork/setup/registry.h"
#include "teamwork/setup/rights.h"
#include "teamwork/setup/trackers.h"
#include "teamwork/teamwork.h"

namespace ez::api {
namespace {

constexpr std::int64_t kChainPatienceMs = 25'000;  // with one more call, below a client's timeout

struct ChainFleet {
  std::shared_ptr<const core::WorkflowVersion> workflow;
  std::vector<core::Agent> workers;
};

class ChainCheck {
 public:
  explicit ChainCheck(const Services& services)
      : services_(services),
        ports_(services.teamwork->ports()),
        until_ms_(services.clock.now_ms() + kChainPatienceMs) {}

  Value of_repository(const ChainQuestion& question) {
    if (question.purpose == "push") {
      look_at_rulesets(question.name_space, question.repository, {}, /*only_first_push=*/true);
      return findings_.view();
    }
    std::unique_ptr<forge::IssueSource> project =
        look_at_tracker(question.name_space, question.repository, {});
    if (!project) project = look_at_repository(question);
    if (project && question.purpose != "reviews")
      look_at_rulesets(question.name_space, question.repository, {});
    look_at_address();
    Value view = findings_.view();
    if (project) {
      view.set("repository", project->url());
      view.set("account", accounts_[project->settings().name]);
    }
    return view;
  }

  Value of_namespace(const std::string& name_space) {
    bool watches = false;
    for (const messaging::TriggerSpec& spec : services_.triggers->all()) {
      if (spec.forge.is_null() || (name_space != "*" && spec.name_space != name_space)) continue;
      watches = true;
      look_at_trigger(spec);
    }
    for (const auto& connection : ports_.forges.connections()) {
      const forge::ForgeSettings& settings = connection->settings();
      if (name_space == "*" ? !forge::is_from_variable(settings)
                            : forge::matches_any(settings.namespaces, name_space))
        look_at_forge(settings);
    }
    if (!watches && !accounts_.empty())
      findings_.notice("trigger", "no repository is watched",
                       "`ez forge watch` turns issues into pull requests.");
    if (!accounts_.empty()) look_at_address();
    return findings_.view();
  }

 private:
  bool has_time_for(const std::string& address) {
    if (services_.clock.now_ms() < until_ms_) return true;
    findings_.notice("forge", "there was no time to try " + address,
                     "`ez forge check REPOSITORY` tries one.");
    return false;
  }

  bool look_at_forge(const forge::ForgeSettings& settings) {
    const auto [known, is_new] = accounts_.emplace(settings.name, "");
    if (!is_new || !has_time_for(settings.url)) return !known->second.empty();
    const auto account = ports_.registry->sign_in(settings);
    if (!account.ok()) {
      findings_.bad("forge", account.error());
      return false;
    }
    known->second = *account;
    findings_.ok("forge", settings.name + ": ez acts as " + *account + " at " + settings.url);
    return true;
  }

  std::unique_ptr<forge::Project> look_at_repository(const ChainQuestion& question) {
    auto found = ports_.forges.project(question.name_space, question.repository);
    if (!found.ok()) {
      findings_.bad("forge", found.error().message(), "For Jira and Linear, use `ez tracker add URL`.");
      return nullptr;
    }
    forge::Project& project = **found;
    teamwork::RightsNeeded needed{question.needs_writers};
    if (!question.purpose.empty()) needed.issues = question.purpose == "issues";
    if (look_at_forge(project.settings()) && has_time_for(project.url()) &&
        tried_.emplace(question.name_space, project.url(), needed.writers, needed.issues).second &&
        teamwork::try_rights(project, needed, findings_)) {
      if (const Status reached = ports_.mirrors.reach(question.name_space, project.url()); reached.ok()) {
        findings_.ok("git", "the server can fetch " + project.url());
      } else {
        findings_.bad("git", reached.error());
      }
    }
    return std::move(*found);
  }

  void look_at_rulesets(const std::string& name_space, const std::string& address,
                        const forge::PlannedBranches& planned, bool only_first_push = false) {
    const auto project = ports_.forges.project(name_space, address);
    if (!project.ok() || !look_at_forge((*project)->settings()) || !has_time_for((*project)->url())) return;
    using enum forge::RuleConflict::Effect;
    for (const forge::RuleConflict& conflict : forge::ruleset_conflicts(**project, planned)) {
      if (conflict.effect == kRefusesPush || (conflict.effect == kBlocksLater && !only_first_push)) {
        findings_.bad("rules", conflict.text, conflict.advice);
      } else {
        findings_.notice("rules", conflict.text, conflict.advice);
      }
    }
  }

  // Null when the address is not a tracker's. `source`: of a trigger, or null.
  std::unique_ptr<forge::Tracker> look_at_tracker(const std::string& name_space, const std::string& address,
                                                  const Value& source) {
    auto found = ports_.forges.tracker(name_space, address);
    if (!found.ok()) return nullptr;
    forge::Tracker& tracker = **found;
    if (look_at_forge(tracker.settings()) && has_time_for(address)) {
      teamwork::try_tracker(tracker, findings_);
      const auto resolved =
          source.is_null() ? Result<Value>(source) : teamwork::resolve_ticket_source(tracker, source);
      if (!resolved.ok()) findings_.bad("project", resolved.error());
    }
    return std::move(*found);
  }

  void look_at_trigger(const messaging::TriggerSpec& spec) {
    const std::string repository = forge::text_at(spec.forge, "repository");
    const bool of_issues = spec.forge.find("label") != nullptr || spec.forge.find("assignee") != nullptr;
    const std::string tracker = forge::text_at(spec.forge, "tracker");
    look_at_tracker(spec.name_space, tracker, spec.forge);
    if (!repository.empty())
      look_at_repository({spec.name_space, repository,
                          of_issues && tracker.empty() && forge::list_at(spec.forge, "allow").empty(),
                          of_issues && tracker.empty() ? "issues" : "tickets"});
    const std::string name =
        spec.name + (spec.name_space == "default" ? "" : " --namespace " + spec.name_space);
    const Value watch = services_.teamwork->intake().view(spec.name_space, spec.name);
    const std::string problem = forge::text_at(watch, "problem");
    const auto state = services_.triggers->find(spec.name_space, spec.name);
    if (spec.paused) {
      findings_.notice("trigger", spec.name + " is paused", "Run `ez trigger resume " + name + "`.");
    } else if (!problem.empty()) {
      findings_.bad("trigger", spec.name + ": " + problem, "See `ez trigger show " + name + "`.");
    } else if (state.ok() && !state->last_error.empty()) {
      findings_.notice("trigger", spec.name + " could not start a run: " + state->last_error,
                       "See `ez dlq list`.");
    } else {
      findings_.ok("trigger", spec.name + " watches " + (tracker.empty() ? repository : tracker));
    }
    if (const std::string refused = forge::text_at(watch, "last_refused");
        !refused.empty() && !tracker.empty())
      findings_.notice("trigger", spec.name + " last refused " + refused,
                       "docs/forges/issues.md says who may start work, and on which tickets.");
    look_at_workflow(spec);
  }

  [[nodiscard]] std::optional<ChainFleet> read_fleet(const messaging::TriggerSpec& spec) const {
    const auto promise = std::make_shared<std::promise<ChainFleet>>();
    auto future = promise->get_future();
    services_.engine.read([promise, spec](const core::State& state) {
      ChainFleet fleet{state.find_workflow(spec.name_space, spec.workflow, spec.version), {}};
      for (const auto& entry : state.agents) fleet.workers.push_back(entry.second);
      promise->set_value(std::move(fleet));
    });
    if (future.wait_for(std::chrono::seconds(10)) != std::future_status::ready) return std::nullopt;
    return future.get();
  }

  void look_at_workflow(const messaging::TriggerSpec& spec) {
    const auto fleet = read_fleet(spec);
    if (!fleet) return findings_.bad("workflow", "the server's engine does not answer", "See `ez health`.");
    if (!fleet->workflow) {
      return findings_.bad("workflow", spec.workflow + ", which " + spec.name + " starts, is not registered",
                           "Run `ez workflow register FILE`.");
    }
    const orchestration::Workflow& workflow = *fleet->workflow->definition;
    findings_.ok("workflow", spec.workflow + (workflow.publish.is_null() ? " opens no pull request"
                                                                         : " opens a pull request"));
    if (!workflow.publish.is_null()) {
      look_at_rulesets(spec.name_space, forge::text_at(spec.forge, "repository"),
                       {!workflow.branch, forge::text_at(workflow.publish, "base")});
    }
    look_at_inputs(spec, workflow);
    std::set<std::tuple<std::string, std::string, std::vector<std::string>>> seen;
    for (const orchestration::Task& task : workflow.tasks) {
      const orchestration::AgentNeed& need = task.agent;
      if (!task.needs_agent() || task.automatic ||
          !seen.emplace(need.type, need.model, need.capabilities).second)
        continue;
      look_at_worker(need, fleet->workers, {"", spec.name_space, true});
      look_at_model_key(need);
    }
  }

  void look_at_inputs(const messaging::TriggerSpec& spec, const orchestration::Workflow& workflow) {
    std::set<std::string> given;
    for (const auto& input : spec.inputs) given.insert(input.first);
    const std::string advice = "Correct --input of `ez trigger set " + spec.name + "`.";
    for (const auto& input : workflow.inputs) {
      if (given.erase(input.name) == 0 && !input.fallback)
        findings_.bad("workflow", spec.workflow + " needs the input " + input.name, advice);
    }
    for (const std::string& name : given)
      findings_.bad("workflow", spec.workflow + " has no input " + name, advice);
  }

  void look_at_worker(const orchestration::AgentNeed& need, const std::vector<core::Agent>& workers,
                      const core::Requester& issues) {
    std::string what = need.type;
    for (const std::string& capability : need.capabilities) what += " +" + capability;
    std::string closed;
    for (const core::Agent& worker : workers) {
      if (worker.type != need.type || !std::ranges::includes(worker.capabilities, need.capabilities))
        continue;
      if (core::may_serve(worker, issues)) return findings_.ok("worker", "there is one for " + what);
      closed = core::not_shared_text(worker, issues);
    }
    if (!closed.empty()) return findings_.bad("worker", closed, "Use an agent with an API key for issues.");
    findings_.bad("worker", "there is none for " + what,
                  "Start one with `ez agent --type " + need.type + "`, unless a pool starts it on demand.");
  }

  void look_at_model_key(const orchestration::AgentNeed& need) {
    if (!services_.plan_types || services_.gateway == nullptr) return;
    const auto types = services_.plan_types();
    if (!types.ok()) return findings_.bad("worker", types.error());
    const orchestration::AgentType* type = types->find(need.type);
    if (type == nullptr || (type->runner != "llm" && !mentions(type->cli, "{gateway}"))) return;
    const std::string own = config::agent_name(need.type, need.model).model;
    for (const std::string& model : own.empty() ? type->models : std::vector{own}) {
      if (services_.gateway->config().resolve(model).ok())
        return findings_.ok("model key", "the server has a provider for " + model);
    }
    findings_.bad(
        "model key", "the server has none for " + (need.model.empty() ? need.type : need.model),
        "Start the server with the provider's key, such as ANTHROPIC_API_KEY, or name it in models.yaml.");
  }

  void look_at_address() {
    const auto site = config::parse_repository_source(ports_.url + "/runs");
    if (site.ok() && !http::is_loopback_name(site->host))
      return findings_.ok("address", "links lead to " + ports_.url);
    findings_.notice("address", "links to runs work only on the server's machine",
                     "For colleagues, start the server with --public-url URL.");
  }

  const Services& services_;
  const teamwork::Ports& ports_;
  const std::int64_t until_ms_;
  teamwork::Findings findings_;
  std::map<std::string, std::string> accounts_;  // by forge; empty: it cannot be used
  std::set<std::tuple<std::string, std::string, bool, std::optional<bool>>> tried_;
};

}  // namespace

Value check_forge_chain(const Services& services, const ChainQuestion& question) {
  ChainCheck check(services);
  return question.repository.empty() ? check.of_namespace(question.name_space)
                                     : check.of_repository(question);
}

void add_forge_health(const Services& services, std::int64_t started_ms, Value& health) {
  Value::List findings = forge::list_at(health, "findings");
  const std::string started = format_time(started_ms);
  const auto add = [&](const char* kind, const std::string& name, const std::string& problem,
                       std::string_view since) {
    const bool passes = problem.starts_with(info(Code::ForgeUnreachable).name);
    if (!passes) health.set("needs_person", true);
    findings.emplace_back(Value::Map{{"kind", kind},
                                     {"name", name},
                                     {"level", "down"},
                                     {"problem", problem},
                                     {"remedy", passes ? "none" : "ask_person"},
                                     {"since", since}});
  };
  const teamwork::Ports& ports = services.teamwork->ports();
  for (const auto& connection : ports.forges.connections()) {
    const forge::ForgeSettings& settings = connection->settings();
    if (forge::is_from_variable(settings)) continue;
    if (const Status allowed = ports.registry->check_outbound(settings.url); !allowed.ok())
      add("outbound", settings.name, allowed.error().message(), started);
  }
  for (const messaging::TriggerSpec& spec : services.triggers->all()) {
    const Value watch = services.teamwork->intake().view(spec.name_space, spec.name);
    if (const std::string problem = forge::text_at(watch, "problem"); !problem.empty() && !spec.paused)
      add("trigger", spec.name_space + "/" + spec.name, problem, watch.string_or("looked_at", started));
  }
  health.set("findings", std::move(findings));
}

}  // namespace ez::api
