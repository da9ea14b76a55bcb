// Jira Cloud (REST API 3, with ADF) and Jira Data Center (REST API 2, with wiki markup).
#include <algorithm>

#include "base/ascii.h"
#include "base/json.h"
#include "base/rfc3339.h"
#include "base/split.h"
#include "forge/ticket_text.h"
#include "forge/tracker.h"
#include "http/url.h"

namespace ez::forge {
namespace {

constexpr const char* kJiraFields =
    "summary,description,labels,status,assignee,creator,created,updated,security";
constexpr std::size_t kJiraPage = 50;

// Jira writes the offset without a colon.
std::int64_t jira_time(const Value& value, std::string_view path) {
  std::string text = text_at(value, path);
  if (text.size() > 5 && text.find_last_of("+-") == text.size() - 5) text.insert(text.size() - 2, ":");
  return parse_rfc3339(text).value_or(0);
}

std::string jira_text(const Value& body) {
  return body.is_string() ? body.as_string() : adf_to_markdown(body);
}

std::string jql_string(const std::string& text) { return to_json(Value(text)); }

// Whether that item of a changelog gave the ticket what the filter asks for. Names of states are translated,
// so ids are compared.
bool satisfies_filter(const Value& item, const Value& fields, const IssueFilter& filter) {
  const std::string_view field = item.string_or("fieldId", item.string_or("field", ""));
  if (!filter.label.empty()) {
    const auto has = [&](std::string_view key) {
      return contains_ignoring_case(" " + text_at(item, key) + " ", " " + filter.label + " ");
    };
    return field == "labels" && has("toString") && !has("fromString");
  }
  const std::string to = text_at(item, "to");
  if (to.empty() || to == text_at(item, "from")) return false;
  if (!filter.state.empty()) return field == "status" && to == text_at(fields, "status.id");
  return field == "assignee" &&
         (to == text_at(fields, "assignee.accountId") || to == text_at(fields, "assignee.key"));
}

// Of the required fields, ez fills in only a resolution that says that the work is done.
Result<Value> transition_request(const Value& transition) {
  Value body(Value::Map{{"transition", Value::Map{{"id", text_at(transition, "id")}}}});
  const Value& resolution = member_at(transition, "fields.resolution");
  if (!resolution.bool_or("required", false) || resolution.bool_or("hasDefaultValue", false)) return body;
  for (const Value& allowed : list_at(resolution, "allowedValues")) {
    if (text_at(allowed, "name") != "Done" && text_at(allowed, "name") != "Fixed") continue;
    body.set("fields", Value::Map{{"resolution", Value::Map{{"id", text_at(allowed, "id")}}}});
    return body;
  }
  return Error(Code::ForgeRefused, "the transition needs a resolution, and offers neither Done nor Fixed");
}

class JiraProject final : public Tracker {
 public:
  JiraProject(Connection& site, const std::string& key)
      : Tracker(site, key), cloud_(site.settings().type == ForgeType::kJira) {}

  // Only administrators may ask who can edit, so those count to whom a ticket can be assigned.
  Result<bool> may_write(const Person& person) override {
    if (person.login.empty() || person.is_bot) return false;
    const auto users =
        get("/user/assignable/search?maxResults=1000&project=" + name() + "&" + user_parameter(person.login));
    if (!users.ok() && users.error().code() == Code::ForgeNotFound) return false;  // a deleted account
    EZ_TRY(users);
    return std::ranges::any_of(list_at(*users, ""),
                               [&](const Value& user) { return person_of(user).login == person.login; });
  }

  // No time goes into the query: JQL reads it in the account's time zone, and only to the minute.
  Result<std::vector<Issue>> issues(const IssueFilter& filter) override {
    std::string clause = filter.label.empty() ? "assignee = " + jql_string(filter.assignee)
                                              : "labels = " + jql_string(filter.label);
    if (!filter.state.empty()) {
      EZ_ASSIGN(const TicketState state, state_named(filter.state));
      clause = "status = " + std::to_string(leading_number(state.id));
    }
    EZ_ASSIGN(
        const Value::List found,
        search("project = " + jql_string(name()) + " AND " + clause + " AND statusCategory != Done", ""));
    return issues_of(found);
  }

  // A validated query fails as a whole when one of its keys has been deleted.
  Result<std::vector<Issue>> issues_among(const std::vector<std::int64_t>& numbers) override {
    const std::vector<std::string> fields = split_between(kJiraFields, ',');
    Value::List all;
    for (std::size_t first = 0; first < numbers.size(); first += kJiraPage) {
      Value keys;
      for (std::size_t i = first; i < std::min(first + kJiraPage, numbers.size()); ++i)
        keys.push(key_of(numbers[i]));
      Value::List found;
      if (cloud_) {
        EZ_ASSIGN(const Value page, post("/issue/bulkfetch",
                                         Value::Map{{"issueIdsOrKeys", keys},
                                                    {"fields", Value::List(fields.begin(), fields.end())}}));
        found = list_at(page, "issues");
      } else {
        EZ_ASSIGN(found,
                  search("key in (" + std::string(strip(to_json(keys), "[]")) + ")", "&validateQuery=false"));
      }
      all.insert(all.end(), found.begin(), found.end());
    }
    return issues_of(all);
  }

  Result<Issue> issue(std::int64_t number) override {
    const auto found = get(path_of(number) + "?fields=" + kJiraFields);
    if (!found.ok()) return confirmed(found.error());
    return issue_of(*found);
  }

  // The search index lags, so the ticket itself is read again.
  Result<IssueEvent> issue_event(std::int64_t number, const IssueFilter& filter) override {
    const auto found = get(path_of(number) + "?expand=changelog&fields=" + kJiraFields);
    if (!found.ok() && found.error().code() == Code::ForgeNotFound) return IssueEvent();
    EZ_TRY(found);
    const Issue now = issue_of(*found);
    if (!now.open || now.number != number || !passes_filter(now, filter)) return IssueEvent();
    Value::List changes = list_at(*found, "changelog.histories");
    if (cloud_ && member_at(*found, "changelog").int_or("total", 0) > std::ssize(changes)) {
      EZ_ASSIGN(changes, pages(path_of(number) + "/changelog?", "values"));
    }
    const Value& fields = member_at(*found, "fields");
    IssueEvent last = event_of(number, person_of(member_at(fields, "creator")), jira_time(fields, "created"));
    const auto satisfies = [&](const Value& item) { return satisfies_filter(item, fields, filter); };
    for (const Value& change : changes) {
      if (jira_time(change, "created") >= last.at_ms &&
          std::ranges::any_of(list_at(change, "items"), satisfies))
        last = event_of(number, person_of(member_at(change, "author")), jira_time(change, "created"));
    }
    last.restricted = now.restricted;
    return last;
  }

  // Not from `content`: that address does not take a scoped token, and may name another host than ours.
  Result<std::vector<Upload>> issue_uploads(const Issue& ticket) override {
    EZ_ASSIGN(const Value found, get(path_of(ticket.number) + "?fields=attachment"));
    std::vector<Upload> out;
    for (const Value& file : list_at(found, "fields.attachment")) {
      const std::string id = std::to_string(leading_number(text_at(file, "id")));
      const std::string file_name = text_at(file, "filename");
      out.push_back({file_name, cloud_ ? settings().api + "/attachment/content/" + id + "?redirect=false"
                                       : settings().url + "/secure/attachment/" + id + "/" +
                                             http::percent_encode(file_name)});
    }
    return out;
  }

  // An agent could repeat a restricted comment to all who read the ticket, so its text is dropped.
  Result<std::vector<Comment>> issue_comments(std::int64_t number) override {
    EZ_ASSIGN(const Value::List all, pages(path_of(number) + "/comment?orderBy=created&", "comments"));
    std::vector<Comment> out;
    for (const Value& each : all) {
      Comment& comment = out.emplace_back();
      comment.id = text_at(each, "id");
      comment.author = person_of(member_at(each, "author"));
      comment.created_ms = jira_time(each, "created");
      comment.text = with_hidden_mark(jira_text(member_at(each, "body")));
      if (!member_at(each, "visibility").is_null() && !ends_with_mark(comment.text)) comment.text.clear();
    }
    return out;
  }

  Status comment_on_issue(std::int64_t number, const std::string& text) override {
    const std::string marked = with_visible_mark(text);
    Value properties;  // without it, a service desk mails the comment to its customer
    properties.push(Value::Map{{"key", "sd.public.comment"}, {"value", Value::Map{{"internal", true}}}});
    EZ_TRY(post(path_of(number) + "/comment",
                Value::Map{{"body", cloud_ ? markdown_to_adf(marked) : Value(markdown_to_wiki(marked))},
                           {"properties", properties}}));
    return {};
  }

  Result<std::vector<TicketState>> states() override {
    const auto types = get("/project/" + name() + "/statuses");
    if (!types.ok()) return types.error().code() == Code::ForgeNotFound ? unreadable() : types.error();
    std::vector<TicketState> out;
    for (const Value& type : list_at(*types, "")) {
      for (const Value& status : list_at(type, "statuses")) {
        if (std::ranges::count(out, text_at(status, "id"), &TicketState::id) == 0)
          out.push_back({text_at(status, "id"), text_at(status, "name"),
                         text_at(status, "statusCategory.key") == "done"});
      }
    }
    return out;
  }

  Result<std::string> find_login(const std::string& given) override {
    const bool is_mail = given.find('@') != given.npos;
    const auto user = cloud_ && is_mail ? Result<Value>(Value()) : get("/user?" + user_parameter(given));
    if (!user.ok() && user.error().code() != Code::ForgeNotFound) return user.error();
    if (user.ok() && !user->is_null()) return person_of(*user).login;
    if (!is_mail) return std::string();
    EZ_ASSIGN(const Value users,
              get((cloud_ ? "/user/search?query=" : "/user/search?username=") + http::percent_encode(given)));
    for (const Value& each : list_at(users, "")) {
      // Cloud finds people by an address that it does not show, but also by a name that they choose.
      const std::string mail = text_at(each, "emailAddress");
      const bool is_hidden = mail.empty() && list_at(users, "").size() == 1 &&
                             text_at(each, "displayName").find('@') == std::string::npos;
      if (is_hidden || lower(mail) == lower(given)) return person_of(each).login;
    }
    return std::string();
  }

  Result<std::vector<std::string>> missing_rights() override {
    const std::string needed = "ADD_COMMENTS,TRANSITION_ISSUES,LINK_ISSUES,ASSIGN_ISSUES";
    EZ_ASSIGN(const Value mine,
              get("/mypermissions?projectKey=" + name() + (cloud_ ? "&permissions=" + needed : "")));
    std::vector<std::string> missing;
    for (const std::string& key : split_between(needed, ',')) {
      const Value& right = member_at(member_at(mine, "permissions"), key);
      if (!right.bool_or("havePermission", true)) missing.emplace_back(right.string_or("name", key));
    }
    return missing;
  }

  Status check_label(const std::string& label) override {
    if (label.find(' ') == label.npos) return {};
    return Error(Code::InvalidArgument, "a label in Jira cannot contain a space");
  }

  // Jira judges the required fields, since the ticket may have them already.
  Status move_issue(std::int64_t number, const std::string& state) override {
    const std::string path = path_of(number) + "/transitions";
    EZ_ASSIGN(const Value offered, get(path + "?expand=transitions.fields"));
    Error refusal(Code::ForgeRefused,
                  "the project's workflow offers ez's account no transition to that state");
    for (const Value& transition : list_at(offered, "transitions")) {
      if (lower(text_at(transition, "to.name")) != lower(state)) continue;
      const auto body = transition_request(transition);
      const auto done = body.ok() ? post(path, *body) : body;
      if (done.ok()) return {};
      refusal = done.error();
      if (refusal.retry()) break;
    }
    return refusal;
  }

  Status link_issue(std::int64_t number, const std::string& address, const std::string& title) override {
    EZ_TRY(
        post(path_of(number) + "/remotelink",
             Value::Map{{"globalId", address}, {"object", Value::Map{{"url", address}, {"title", title}}}}));
    return {};
  }

 private:
  Result<Value> get(const std::string& path) { return connection().call("", "GET", path); }
  Result<Value> post(const std::string& path, const Value& body) {
    return connection().call("", "POST", path, body);
  }
  [[nodiscard]] std::string path_of(std::int64_t number) const { return "/issue/" + key_of(number); }
  [[nodiscard]] std::string user_parameter(const std::string& login) const {
    return (cloud_ ? "accountId=" : "username=") + http::percent_encode(login);
  }

  // `path` ends with ? or &. Cloud's search has tokens, the other lists have offsets. Any page can be short.
  Result<Value::List> pages(const std::string& path, std::string_view member) {
    Value::List all;
    std::string next;
    for (int count = 0; count < kMaxPages; ++count) {
      EZ_ASSIGN(const Value page, get(path + next + "maxResults=" + std::to_string(kJiraPage)));
      const Value::List& items = list_at(page, member);
      all.insert(all.end(), items.begin(), items.end());
      const std::string token = text_at(page, "nextPageToken");
      if (page.bool_or("isLast", false) ||
          (token.empty() && (items.empty() || std::ssize(all) >= page.int_or("total", 0))))
        return all;
      next = (token.empty() ? "startAt=" + std::to_string(all.size())
                            : "nextPageToken=" + http::percent_encode(token)) +
             "&";
    }
    return too_many_pages();
  }

  Result<Value::List> search(const std::string& jql, const std::string& options) {
    return pages((cloud_ ? "/search/jql?jql=" : "/search?jql=") +
                     http::percent_encode(jql + " ORDER BY key DESC") + options + "&fields=" + kJiraFields +
                     "&",
                 "issues");
  }

  [[nodiscard]] Person person_of(const Value& user) const {
    const std::string login = text_at(user, cloud_ ? "accountId" : "name");
    return {login, login, text_at(user, "accountType") == "app", text_at(user, "displayName")};
  }

  [[nodiscard]] Issue issue_of(const Value& ticket) const {
    const Value& fields = member_at(ticket, "fields");
    Issue out;
    identify(out, text_at(ticket, "key"));
    out.url = settings().url + "/browse/" + key_of(out.number);
    out.author = person_of(member_at(fields, "creator"));
    out.title = text_at(fields, "summary");
    out.body = jira_text(member_at(fields, "description"));
    out.labels = list_at(fields, "labels");
    out.updated_ms = jira_time(fields, "updated");
    out.open = text_at(fields, "status.statusCategory.key") != "done";
    out.state = text_at(fields, "status.name");
    out.restricted = !member_at(fields, "security").is_null();
    out.assignees.push_back(person_of(member_at(fields, "assignee")).login);
    return out;
  }

  [[nodiscard]] std::vector<Issue> issues_of(const Value::List& tickets) const {
    std::vector<Issue> out;
    for (const Value& ticket : tickets) out.push_back(issue_of(ticket));
    return out;
  }

  const bool cloud_;
};

}  // namespace

std::unique_ptr<Tracker> jira_project(Connection& connection, const std::string& key) {
  return std::make_unique<JiraProject>(connection, key);
}

}  // namespace ez::forge
