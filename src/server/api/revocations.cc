#include "api/revocations.h"

#include <map>
#include <set>

#include "api/secrets.h"
#include "base/future.h"
#include "base/thread_name.h"
#include "core/schedule.h"
#include "identity/identity.h"
#include "security/tls/authority.h"
#include "telemetry/log.h"

namespace ez::api {
namespace {

using identity::Sources;

constexpr std::chrono::seconds kRevocationSweep{15};

// Another one each time that the schedule is set.
std::string setting_of(const core::Schedule& schedule) {
  return core::schedule_key(schedule.name_space, schedule.name) + " " + std::to_string(schedule.created_ms) +
         " " + std::to_string(schedule.revision);
}

Result<std::vector<Cow<core::Schedule>>> all_schedules(engine::Engine& engine) {
  const auto ask = [&engine](auto done) {
    engine.read([done](const core::State& state) {
      std::vector<Cow<core::Schedule>> all;
      all.reserve(state.schedules.size());
      for (const auto& [key, schedule] : state.schedules) all.push_back(schedule);
      done(std::move(all));
    });
  };
  return future_of<std::vector<Cow<core::Schedule>>>(ask).get();
}

// What an earlier ez stored has only a principal.
Sources or_principal(const Sources& sources, const std::string& principal) {
  return sources.empty() ? Sources{principal} : sources;
}

// One pass over everything. What came from `named` is listed in the report.
class RevocationSweep {
 public:
  RevocationSweep(const Services& services, identity::Caller caller, std::string named)
      : services_(services),
        realm_(services.identity->realm),
        caller_(std::move(caller)),
        named_(std::move(named)) {}

  // A failure of one kind does not spare the others.
  Value run() {
    if (services_.secrets != nullptr && services_.gateway != nullptr) end_gateway_keys();
    if (services_.authority != nullptr) end_join_tokens();
    pause_schedules();
    if (services_.triggers != nullptr) pause_triggers();
    Value report;
    for (const char* kind : {"gateway_keys", "join_tokens", "schedules", "triggers", "kept_workers"})
      report.set(kind, std::move(listed_[kind]));
    if (!problem_.empty()) report.set("problem", problem_);
    return report;
  }

 private:
  // Why it has to end; empty: it stays. `view` enters the report when it came from the named source.
  std::string judge(const char* kind, const Sources& sources, const std::function<Value()>& view) {
    const Status standing = realm_.store.read([&](const identity::Records& records) {
      return identity::check_sources(realm_.settings, records, sources);
    });
    if (standing.ok()) return "";
    if (identity::comes_from(sources, named_)) listed_[kind].push_back(view());
    return standing.error().message();
  }

  // Access ends also while the audit cannot be written.
  void tell(const Status& done, const char* action, const std::string& resource,
            const std::string& name_space, const std::string& why) {
    if (!done.ok()) return failed(done.error());
    (void)realm_.authorizer.audit().record({.principal = caller_.principal,
                                            .action = action,
                                            .resource = resource,
                                            .name_space = name_space,
                                            .reason = why,
                                            .address = caller_.address,
                                            .request_id = caller_.request_id});
    EZ_LOG(kInfo, "access", "ended with its source", {"what", resource}, {"why", why});
  }

  void failed(const Error& error) {
    problem_ = error.to_string();
    EZ_LOG(kWarning, "access", "not all has ended with its source yet", {"error", problem_});
  }

  void end_gateway_keys() {
    secrets::GatewayKeys& keys = services_.secrets->store->gateway_keys();
    for (const secrets::GatewayKey& key : keys.loaded()) {
      const std::string why = judge("gateway_keys", or_principal(key.sources, key.created_by), [&] {
        return Value::Map{{"id", key.id}, {"namespace", key.name_space}, {"provider", key.provider}};
      });
      if (why.empty()) continue;
      tell(end_gateway_key(services_, key), "secret.revoke", "gateway-key/" + key.id, key.name_space, why);
    }
  }

  void end_join_tokens() {
    for (const security::Authority::Worker& worker : services_.authority->workers()) {
      const bool joined = worker.token_sha256.empty();
      const std::string why =
          judge(joined ? "kept_workers" : "join_tokens", worker.sources, [&] { return worker.name; });
      if (why.empty() || joined) continue;
      tell(services_.authority->revoke_token(worker.token_sha256), "certificate.revoke",
           "worker/" + worker.name, "", why);
    }
  }

  void pause_schedules() {
    const auto schedules = all_schedules(services_.engine);
    if (!schedules.ok()) return failed(schedules.error());
    std::map<std::string, Sources> noted;
    realm_.store.read([&noted](const identity::Records& records) {
      for (const auto& [name, account] : records.accounts) {
        for (const identity::ScheduleNote& note : account.schedules) noted[note.setting] = note.sources;
      }
    });
    for (const Cow<core::Schedule>& schedule : *schedules) {
      const std::string why =
          judge("schedules", or_principal(noted[setting_of(*schedule)], schedule->principal), [&] {
            return Value::Map{{"name", schedule->name}, {"namespace", schedule->name_space}};
          });
      if (why.empty() || schedule->paused) continue;
      tell(pause_schedule(*schedule, why), "schedule.pause", "schedule/" + schedule->name,
           schedule->name_space, why);
    }
  }

  Status pause_schedule(const core::Schedule& schedule, const std::string& why) const {
    core::pb::Command command;
    core::pb::ControlSchedule& control = *command.mutable_control_schedule();
    control.set_namespace_(schedule.name_space);
    control.set_name(schedule.name);
    control.set_action(core::pb::ControlSchedule::PAUSE);
    control.set_principal(caller_.principal);
    control.set_comment(why);
    const auto ask = [&](auto done) { services_.engine.propose(std::move(command), done); };
    EZ_ASSIGN(const core::Reply reply, Result<core::Reply>(future_of<core::Reply>(ask).get()));
    return reply.error ? Status(*reply.error) : Status();
  }

  void pause_triggers() {
    for (const messaging::TriggerSpec& spec : services_.triggers->all()) {
      const std::string why = judge("triggers", or_principal(spec.sources, spec.principal), [&] {
        return Value::Map{{"name", spec.name}, {"namespace", spec.name_space}};
      });
      if (why.empty() || spec.paused) continue;
      tell(services_.triggers->pause(spec, why), "trigger.pause", "trigger/" + spec.name, spec.name_space,
           why);
    }
  }

  const Services& services_;
  const identity::Realm& realm_;
  const identity::Caller caller_;
  const std::string named_;
  std::map<std::string, Value::List> listed_;
  std::string problem_;
};

}  // namespace

void Revocations::sweep_alone() {
  const std::lock_guard lock(sweeping_);
  (void)RevocationSweep(services_, {.principal = "ez"}, "").run();
}

void Revocations::start() {
  sweep_alone();
  thread_ = std::jthread([this] {
    name_thread("ez-revocations");
    while (!stop_.wait_for(kRevocationSweep)) sweep_alone();
  });
}

void Revocations::stop() {
  stop_.cancel();
  if (thread_.joinable()) thread_.join();
}

Result<Value> Revocations::after(const identity::Caller& caller,
                                 const std::function<Result<identity::Withdrawn>()>& change) {
  const std::lock_guard lock(sweeping_);  // no other sweep takes away what this one is to name
  EZ_ASSIGN(const identity::Withdrawn ended, change());
  if (ended.source.empty()) return Value();
  Value report = RevocationSweep(services_, caller, ended.source).run();
  Value::List keys;
  for (const identity::ApiKey& key : ended.keys)
    keys.emplace_back(Value::Map{{"id", key.id}, {"account", key.account}, {"label", key.label}});
  report.set("api_keys", std::move(keys));
  report.set("invitations", identity::text_list(ended.invitations));
  report.set("kept_accounts", identity::text_list(ended.accounts));
  return report;
}

Status Revocations::note_schedule(const core::Schedule& schedule, const Sources& sources) {
  const std::lock_guard lock(sweeping_);  // the list of schedules is not older than any other note
  EZ_ASSIGN(const auto schedules, all_schedules(services_.engine));
  std::set<std::string> current;
  for (const Cow<core::Schedule>& one : schedules) current.insert(setting_of(*one));
  return services_.identity->realm.store.update(
      [&](const identity::Records& records, identity::Change& change) {
        if (const identity::Account* account = identity::find_principal(records, schedule.principal)) {
          auto& notes = change.accounts[account->name].emplace(*account).schedules;
          std::erase_if(notes,
                        [&](const identity::ScheduleNote& note) { return !current.contains(note.setting); });
          notes.push_back({setting_of(schedule), sources});
        }
        return Status();
      });
}

bool Revocations::is_orphaned(const core::Schedule& schedule) const {
  const identity::Realm& realm = services_.identity->realm;
  const std::string setting = setting_of(schedule);
  return realm.store.read([&](const identity::Records& records) {
    const identity::Account* account = identity::find_principal(records, schedule.principal);
    Sources sources{schedule.principal};
    for (std::size_t i = 0; account != nullptr && i < account->schedules.size(); ++i) {
      if (account->schedules[i].setting == setting) sources = account->schedules[i].sources;
    }
    return !identity::check_sources(realm.settings, records, sources).ok();
  });
}

Sources sources_of_caller(const Context& context, const Deferred& answer) {
  if (context.services.identity == nullptr) return {};
  return context.services.identity->realm.store.read([&](const identity::Records& records) {
    return identity::sources_of(records, {answer.principal(), answer.caller().credential});
  });
}

void answer_revocation(Context& context, Deferred& answer, int status, const Value& body) {
  const auto recheck = [&context](const std::string& except) {
    const std::lock_guard lock(context.server_mutex);
    if (context.server != nullptr) context.server->recheck(except);
  };
  recheck(answer.responder().request_id());  // the caller may have ended its own access
  answer.json(status, body);
  recheck("");  // clients choose request ids, so another request may have had the same
}

}  // namespace ez::api
