// Linear's GraphQL API. A query costs by the sizes of its pages, so those that are polled are small.
#include <algorithm>

#include "base/ascii.h"
#include "base/split.h"
#include "forge/ticket_text.h"
#include "forge/tracker.h"

namespace ez::forge {
namespace {

constexpr std::int64_t kUnrecordedMs = 180'000;  // a new issue's changes do not get into its history
constexpr std::int64_t kHistoryLagMs = 10'000;
constexpr std::string_view kClosingTypes[] = {"completed", "canceled", "duplicate"};

// A comment need not change `updatedAt`, and the schema does not say at which end the newest one is.
std::string linear_issue_fields(int labels) {
  return "id identifier title description createdAt updatedAt archivedAt trashed state { name type } "
         "creator { id email name app } assignee { email } labels(first: " +
         std::to_string(labels) +
         ") { nodes { name } } "
         "front: comments(first: 1) { nodes { createdAt } } back: comments(last: 1) { nodes { createdAt } }";
}

std::string linear_page(const std::string& fields) {
  return "{ nodes { " + fields + " } pageInfo { hasNextPage endCursor } }";
}

// "a.b" gives {a: {b: value}}.
Value nested_filter(std::string_view path, Value value) {
  const std::vector<std::string> keys = split_between(path, '.');
  for (auto key = keys.rbegin(); key != keys.rend(); ++key) value = Value::Map{{*key, value}};
  return value;
}

bool is_closing_state(const Value& state) {
  return std::ranges::count(kClosingTypes, state.string_or("type", "")) > 0;
}

// Integrations, and people who write through them, have no user.
Person linear_person(const Value& user) {
  return {text_at(user, "email"), text_at(user, "id"), user.bool_or("app", true),
          std::string(user.string_or("name", "an integration"))};
}

// What an entry of the history has given its issue.
Issue given_by_change(const Value& change) {
  Issue given;
  for (const Value& label : list_at(change, "addedLabels")) given.labels.emplace_back(text_at(label, "name"));
  given.assignees.push_back(text_at(change, "toAssignee.email"));
  given.state = text_at(change, "toState.name");
  return given;
}

class LinearTeam final : public Tracker {
 public:
  LinearTeam(Connection& workspace, const std::string& key) : Tracker(workspace, key) {}

  Result<bool> may_write(const Person& person) override {
    if (person.login.empty() || person.is_bot) return false;
    EZ_ASSIGN(const Value user, find_user(person.login));
    return user.bool_or("active", false) && !user.bool_or("guest", true);
  }

  Result<std::vector<Issue>> issues(const IssueFilter& filter) override {
    const char* path = !filter.label.empty()  ? "labels.some.name.eqIgnoreCase"
                       : filter.state.empty() ? "assignee.email.eqIgnoreCase"
                                              : "state.name.eqIgnoreCase";
    return search(nested_filter(path, filter.label + filter.assignee + filter.state));
  }

  Result<std::vector<Issue>> issues_among(const std::vector<std::int64_t>& numbers) override {
    if (numbers.empty()) return std::vector<Issue>();
    return search(nested_filter("number.in", Value::List(numbers.begin(), numbers.end())));
  }

  Result<Issue> issue(std::int64_t number) override {
    EZ_ASSIGN(const Value found, read(number, linear_issue_fields(100)));
    if (found.bool_or("trashed", false)) return Error(Code::ForgeNotFound, key_of(number) + " was deleted");
    return issue_of(found);
  }

  Result<IssueEvent> issue_event(std::int64_t number, const IssueFilter& filter) override {
    const auto found = read(number, linear_issue_fields(100));
    if (!found.ok() && found.error().code() == Code::ForgeNotFound) return IssueEvent();
    EZ_TRY(found);
    if (const Issue now = issue_of(*found); !now.open || now.moved || !passes_filter(now, filter))
      return IssueEvent();
    EZ_ASSIGN(const Value::List changes,
              list_of(number, "history",
                      "createdAt updatedAt actor { id email name app } addedLabels { name } toAssignee { "
                      "email } toState { name }"));
    IssueEvent last;
    for (const Value& change : changes) {
      IssueEvent event =
          event_of(number, linear_person(member_at(change, "actor")), time_at(change, "createdAt"));
      event.at_ms = time_at(change, "updatedAt");  // changes in quick succession share an entry
      if (event.id > last.id && passes_filter(given_by_change(change), filter)) last = std::move(event);
    }
    const std::int64_t created_ms = time_at(*found, "createdAt");
    const std::int64_t updated_ms = time_at(*found, "updatedAt");
    const bool entry_may_follow =
        updated_ms > created_ms + kUnrecordedMs && system_clock().now_ms() < updated_ms + kHistoryLagMs;
    if (last.id != 0 || entry_may_follow) return last;
    return event_of(number, linear_person(member_at(*found, "creator")), created_ms);
  }

  Result<std::vector<Upload>> issue_uploads(const Issue& ticket) override {
    EZ_ASSIGN(const auto comments, issue_comments(ticket.number));
    std::string text = ticket.body;
    for (const Comment& comment : comments) text += "\n" + comment.text;
    const std::string start = uploads_url(settings()) + "/";
    std::vector<Upload> out;
    for (const std::string& end : link_ends(text, start)) {
      if (std::ranges::all_of(split_between(end, '/'), is_upload_id))
        out.push_back({start + end, start + end});
    }
    return out;
  }

  Result<std::vector<Comment>> issue_comments(std::int64_t number) override {
    EZ_ASSIGN(const Value::List all,
              list_of(number, "comments", "id body createdAt user { id email name app }"));
    std::vector<Comment> out;
    for (const Value& each : all) {
      Comment& comment = out.emplace_back();
      comment.id = text_at(each, "id");
      comment.author = linear_person(member_at(each, "user"));
      comment.created_ms = time_at(each, "createdAt");
      comment.text = with_hidden_mark(text_at(each, "body"));
    }
    std::ranges::stable_sort(out, {}, &Comment::created_ms);
    return out;
  }

  Status comment_on_issue(std::int64_t number, const std::string& text) override {
    return mutate(number, "$body: String!", "commentCreate(input: {issueId: $id, body: $body})",
                  {{"body", with_visible_mark(text)}});
  }

  Result<std::vector<TicketState>> states() override {
    EZ_ASSIGN(const Value data,
              connection().query("",
                                 "query($key: String!) { teams(first: 1, filter: {key: {eq: $key}}) { nodes "
                                 "{ states(first: 100) { nodes { id name type } } } } }",
                                 {{"key", name()}}));
    if (list_at(data, "teams.nodes").empty()) return unreadable();
    std::vector<TicketState> out;
    for (const Value& state : list_at(list_at(data, "teams.nodes").front(), "states.nodes"))
      out.push_back({text_at(state, "id"), text_at(state, "name"), is_closing_state(state)});
    return out;
  }

  Result<std::string> find_login(const std::string& given) override {
    EZ_ASSIGN(const Value user, find_user(given));
    return text_at(user, "email");
  }

  // The API does not tell the scopes of a key.
  Result<std::vector<std::string>> missing_rights() override { return std::vector<std::string>(); }

  Status check_label(const std::string& label) override {
    EZ_ASSIGN(const Value data, connection().query("",
                                                   "query($name: String!) { issueLabels(first: 1, filter: "
                                                   "{name: {eqIgnoreCase: $name}}) { nodes { id } } }",
                                                   {{"name", label}}));
    if (!list_at(data, "issueLabels.nodes").empty()) return {};
    return Error(Code::InvalidArgument, settings().url + " has no label '" + label + "'",
                 "Create it in Linear, or name another one with --label.");
  }

  Status move_issue(std::int64_t number, const std::string& state) override {
    EZ_ASSIGN(const TicketState wanted, state_named(state));
    return mutate(number, "$state: String!", "issueUpdate(id: $id, input: {stateId: $state})",
                  {{"state", wanted.id}});
  }

  Status link_issue(std::int64_t number, const std::string& address, const std::string& title) override {
    return mutate(number, "$url: String!, $title: String!",
                  "attachmentCreate(input: {issueId: $id, url: $url, title: $title})",
                  {{"url", address}, {"title", title}});
  }

 private:
  Result<Value> read(std::int64_t number, const std::string& fields) {
    const auto data = connection().query("", "query($id: String!) { issue(id: $id) { " + fields + " } }",
                                         {{"id", key_of(number)}});
    if (!data.ok()) return confirmed(data.error());
    return member_at(*data, "issue");
  }

  Status mutate(std::int64_t number, const std::string& parameters, const std::string& call,
                Value::Map variables) {
    EZ_ASSIGN(const Value found, read(number, "id"));
    variables.emplace_back("id", text_at(found, "id"));
    EZ_ASSIGN(const Value data,
              connection().query(
                  "", "mutation($id: String!, " + parameters + ") { done: " + call + " { success } }",
                  std::move(variables)));
    if (member_at(data, "done").bool_or("success", false)) return {};
    return Error(Code::ForgeRefused, settings().name + " has not changed " + key_of(number));
  }

  // Null when there is none.
  Result<Value> find_user(const std::string& mail) {
    EZ_ASSIGN(const Value data,
              connection().query("",
                                 "query($mail: String!) { users(first: 1, filter: {email: {eqIgnoreCase: "
                                 "$mail}}) { nodes { email active guest } } }",
                                 {{"mail", mail}}));
    return list_at(data, "users.nodes").empty() ? Value() : list_at(data, "users.nodes").front();
  }

  Result<Value::List> pages(const std::string& text, Value variables, std::string_view path) {
    Value::List all;
    for (int count = 0; count < kMaxPages; ++count) {
      EZ_ASSIGN(const Value data, connection().query("", text, variables.as_map()));
      const Value& page = member_at(data, path);
      const Value::List& nodes = list_at(page, "nodes");
      all.insert(all.end(), nodes.begin(), nodes.end());
      if (!member_at(page, "pageInfo").bool_or("hasNextPage", false)) return all;
      variables.set("after", text_at(page, "pageInfo.endCursor"));
    }
    return too_many_pages();
  }

  Result<Value::List> list_of(std::int64_t number, const std::string& list, const std::string& fields) {
    return pages("query($id: String!, $after: String) { issue(id: $id) { " + list +
                     "(first: 50, after: $after) " + linear_page(fields) + " } }",
                 Value::Map{{"id", key_of(number)}}, "issue." + list);
  }

  // Among the team's open issues.
  Result<std::vector<Issue>> search(const Value& condition) {
    Value all;
    all.push(condition);
    all.push(nested_filter("team.key.eq", name()));
    all.push(
        nested_filter("state.type.nin", Value::List(std::begin(kClosingTypes), std::end(kClosingTypes))));
    EZ_ASSIGN(const Value::List found, pages("query($filter: IssueFilter!, $after: String) { issues(filter: "
                                             "$filter, first: 25, after: $after) " +
                                                 linear_page(linear_issue_fields(20)) + " }",
                                             nested_filter("filter.and", all), "issues"));
    std::vector<Issue> out;
    for (const Value& each : found) out.push_back(issue_of(each));
    return out;
  }

  [[nodiscard]] Issue issue_of(const Value& ticket) const {
    Issue out;
    identify(out, text_at(ticket, "identifier"));
    out.url = settings().url + "/issue/" + key_of(out.number);
    out.author = linear_person(member_at(ticket, "creator"));
    out.title = text_at(ticket, "title");
    out.body = text_at(ticket, "description");
    for (const Value& label : list_at(ticket, "labels.nodes"))
      out.labels.emplace_back(text_at(label, "name"));
    out.updated_ms = time_at(ticket, "updatedAt");
    for (const std::string_view end : {"front.nodes", "back.nodes"}) {
      for (const Value& comment : list_at(ticket, end))
        out.updated_ms = std::max(out.updated_ms, time_at(comment, "createdAt"));
    }
    out.open = !is_closing_state(member_at(ticket, "state")) && member_at(ticket, "archivedAt").is_null();
    out.state = text_at(ticket, "state.name");
    out.assignees.push_back(text_at(ticket, "assignee.email"));
    return out;
  }
};

}  // namespace

std::unique_ptr<Tracker> linear_team(Connection& connection, const std::string& key) {
  return std::make_unique<LinearTeam>(connection, key);
}

}  // namespace ez::forge
