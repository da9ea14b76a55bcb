#include "forge/tracker.h"

#include "base/ascii.h"

namespace ez::forge {

Result<TicketState> Tracker::state_named(const std::string& wanted) {
  EZ_ASSIGN(const auto all, states());
  std::string names;
  for (const TicketState& state : all) {
    if (lower(state.name) == lower(wanted)) return state;
    if (names.size() < 1'000) names += (names.empty() ? "" : ", ") + state.name;
  }
  return Error(Code::InvalidArgument, name() + " has no state '" + wanted + "'; it has " + names);
}

void Tracker::identify(Issue& issue, const std::string& key) const {
  issue.key = key;
  issue.number = leading_number(key.substr(key.rfind('-') + 1));
  issue.moved = key != key_of(issue.number);
}

IssueEvent Tracker::event_of(std::int64_t number, Person actor, std::int64_t at_ms) {
  constexpr std::int64_t kNumbers = 1'000'000;
  if (at_ms <= 0 || at_ms >= INT64_MAX / kNumbers) return {};
  return {at_ms * kNumbers + number % kNumbers, std::move(actor), at_ms};
}

Error Tracker::confirmed(const Error& error) {
  if (error.code() != Code::ForgeNotFound) return error;
  const auto readable = states();
  return readable.ok() ? error : readable.error();
}

Error Tracker::unreadable() const {
  return Error(Code::ForgeRefused, url() + " does not exist, or the token's account cannot see it",
               "Check the key, which stands before the number of each ticket, and the account's access.");
}

Error Tracker::too_many_pages() const {
  return Error(Code::ForgeRefused, settings().name + ": a list of " + name() + " has more than 100 pages");
}

std::unique_ptr<Tracker> tracker_on(Connection& connection, const std::string& key) {
  return connection.settings().type == ForgeType::kLinear ? linear_team(connection, key)
                                                          : jira_project(connection, key);
}

}  // namespace ez::forge
