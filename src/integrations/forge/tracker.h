// Tracker: a project of Jira or a team of Linear. Its name is the key, and ENG-12 is issue 12 of ENG.
//
// A login is the account id at Jira Cloud, the user name at Jira Data Center and the mail address at Linear.
// Comments are given as Markdown. issue_event() has none for a ticket that is closed or fails the filter.
#pragma once

#include "forge/issues.h"

namespace ez::forge {

struct TicketState {
  std::string id;
  std::string name;
  bool closes = false;
};

class Tracker : public IssueSource {
 public:
  [[nodiscard]] Tracker* tracker() final { return this; }
  [[nodiscard]] std::string key_of(std::int64_t number) const {
    return name() + "-" + std::to_string(number);
  }

  // FORGE_REFUSED when the project cannot be read.
  [[nodiscard]] virtual Result<std::vector<TicketState>> states() = 0;
  // Ignores case. INVALID_ARGUMENT lists the names that there are.
  [[nodiscard]] Result<TicketState> state_named(const std::string& wanted);
  // Of the person with that login or mail address; empty when there is none.
  [[nodiscard]] virtual Result<std::string> find_login(const std::string& given) = 0;
  // The permissions that ez's account lacks, as far as the tracker tells them.
  [[nodiscard]] virtual Result<std::vector<std::string>> missing_rights() = 0;
  // INVALID_ARGUMENT when no ticket can have that label.
  [[nodiscard]] virtual Status check_label(const std::string& label) = 0;

  // Those of them that are open, and perhaps others of them. One call for each page.
  [[nodiscard]] virtual Result<std::vector<Issue>> issues_among(const std::vector<std::int64_t>& numbers) = 0;
  // FORGE_REFUSED says what the project's workflow demands.
  [[nodiscard]] virtual Status move_issue(std::int64_t number, const std::string& state) = 0;
  // Repeating it adds no second link.
  [[nodiscard]] virtual Status link_issue(std::int64_t number, const std::string& address,
                                          const std::string& title) = 0;

 protected:
  using IssueSource::IssueSource;
  static constexpr int kMaxPages = 100;

  // Sets `key`, `number` and `moved`.
  void identify(Issue& issue, const std::string& key) const;
  // The creation of a ticket has no id, and Linear's ids have no order, so the time serves as one.
  [[nodiscard]] static IssueEvent event_of(std::int64_t number, Person actor, std::int64_t at_ms);
  // For a ticket that is not found: it counts as deleted only if its project can still be read.
  [[nodiscard]] Error confirmed(const Error& error);
  [[nodiscard]] Error unreadable() const;
  [[nodiscard]] Error too_many_pages() const;
};

[[nodiscard]] std::unique_ptr<Tracker> jira_project(Connection& connection, const std::string& key);
[[nodiscard]] std::unique_ptr<Tracker> linear_team(Connection& connection, const std::string& key);
[[nodiscard]] std::unique_ptr<Tracker> tracker_on(Connection& connection, const std::string& key);

}  // namespace ez::forge
