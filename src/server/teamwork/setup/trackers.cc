#include "teamwork/setup/trackers.h"

#include "base/ascii.h"
#include "http/url.h"
#include "teamwork/ports.h"

namespace ez::teamwork {
namespace {

constexpr std::pair<std::string_view, std::string_view> kUsualStates[] = {
    {"started", "in progress"}, {"review", "in review"}, {"review", "code review"},
    {"review", "review"},       {"done", "done"},        {"done", "resolved"}};

Result<std::string> ticket_login(forge::Tracker& tracker, const std::string& given) {
  if (given == "me") return tracker.connection().account();
  EZ_ASSIGN(std::string login, tracker.find_login(given));
  if (!login.empty()) return login;
  return Error(Code::InvalidArgument, tracker.settings().url + " has no user '" + given + "'",
               "Give a mail address, a Jira account id or user name, or `me` for the token's account.");
}

Result<std::string> state_of_stage(forge::Tracker& tracker, const std::vector<forge::TicketState>& all,
                                   const Value& source, std::string_view stage) {
  const auto objection = [&](const forge::TicketState& state) -> std::string {
    if (state.name == text_at(source, "state")) return "would start another run";
    return state.closes && (stage == "started" || stage == "review") ? "would close it and stop its run" : "";
  };
  std::string given = text_at(member_at(source, "states"), stage);
  if (given == kNoTicketState) return given;
  if (!given.empty()) {
    EZ_ASSIGN(const forge::TicketState state, tracker.state_named(given));
    if (objection(state).empty()) return state.name;
    return Error(Code::InvalidArgument,
                 std::string(stage) + ": moving a ticket to '" + state.name + "' " + objection(state));
  }
  for (const auto& usual : kUsualStates) {
    for (const forge::TicketState& state : all) {
      if (usual.first == stage && usual.second == lower(state.name) && objection(state).empty())
        return state.name;
    }
  }
  return std::string(kNoTicketState);
}

}  // namespace

Result<std::string> find_jira_api(const forge::ForgeSettings& settings, const http::AddressGuard& outbound,
                                  const Cancellation& stop) {
  std::string gateway = settings.api;
  if (!gateway.ends_with("/ex/jira")) {
    if (!settings.url.ends_with(".atlassian.net") || settings.api != forge::usual_api(settings))
      return settings.api;
    const auto account = forge::Connection(settings, outbound, stop).account();
    if (account.ok() || account.error().retry()) return settings.api;
    gateway = "https://api.atlassian.com/ex/jira";
  }
  forge::ForgeSettings site = settings;
  site.api = site.url;
  EZ_ASSIGN(const Value tenant,
            forge::Connection(site, outbound, stop).call("", "GET", "/_edge/tenant_info"));
  return gateway + "/" + http::percent_encode(text_at(tenant, "cloudId")) + "/rest/api/3";
}

void try_tracker(forge::Tracker& tracker, Findings& findings) {
  const auto states = tracker.states();
  if (!states.ok()) return findings.bad("project", states.error());
  findings.ok("project", "ez can read " + tracker.url());
  const auto missing = tracker.missing_rights();
  if (!missing.ok()) return findings.bad("rights", missing.error());
  for (const std::string& right : *missing)
    findings.bad("rights", "the token's account lacks the permission " + right + " in " + tracker.name(),
                 "Grant it in the project's settings.");
}

Result<Value> resolve_ticket_source(forge::Tracker& tracker, Value source) {
  EZ_ASSIGN(const auto all, tracker.states());
  if (source.find("label") != nullptr) EZ_TRY(tracker.check_label(text_at(source, "label")));
  if (source.find("assignee") != nullptr) {
    EZ_ASSIGN(const std::string login, ticket_login(tracker, text_at(source, "assignee")));
    source.set("assignee", login);
  }
  if (source.find("state") != nullptr) {
    EZ_ASSIGN(const forge::TicketState state, tracker.state_named(text_at(source, "state")));
    if (state.closes)
      return Error(Code::InvalidArgument, "a ticket in '" + state.name + "' is closed, so it starts no work");
    source.set("state", state.name);
  }
  Value::List allowed;
  for (const std::string& given : texts_at(source, "allow")) {
    EZ_ASSIGN(const std::string login, ticket_login(tracker, given));
    allowed.emplace_back(login);
  }
  source.set("allow", allowed);
  Value states;
  for (const std::string_view stage : kTicketStages) {
    EZ_ASSIGN(const std::string name, state_of_stage(tracker, all, source, stage));
    states.set(stage, name);
  }
  source.set("states", states);
  return source;
}

}  // namespace ez::teamwork
