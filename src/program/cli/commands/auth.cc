// auth whoami, why, check, reload: who may do what.
#include "base/input_file.h"
#include "base/json.h"
#include "cli/commands/commands.h"
#include "cli/saved_text.h"
#include "cli/text.h"
#include "cli/workflow_file.h"
#include "security/policy/policy.h"

namespace ez::cli {
namespace {

// A text, or a list of texts.
std::string words_of_field(const Value& view, std::string_view key) {
  const Value* field = view.find(key);
  if (field == nullptr || !field->is_list()) return printable(view.string_or(key, ""));
  std::string words;
  for (const Value& item : field->as_list()) {
    if (item.is_string()) words += (words.empty() ? "" : " ") + printable(item.as_string());
  }
  return words;
}

Result<int> auth_whoami(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value view, api->get("/v1/auth/whoami"));
  std::vector<std::vector<std::string>> rows;
  const auto add = [&](const std::string& title, std::string_view key) {
    if (const std::string words = words_of_field(view, key); !words.empty()) rows.push_back({title, words});
  };
  for (const char* key : {"principal", "name", "kind", "credential", "roles", "groups", "scopes"})
    add(key, key);
  add("second factor", "second_factor_at");
  add("may in " + words_of_field(view, "namespace"), "permissions");
  add("with a second factor", "with_second_factor");
  return session.print_answer(arguments, view, table_text(rows));
}

Result<Value> account_named(Api& api, const std::string& name) {
  EZ_ASSIGN(const Value::List accounts, list_all(api, "/v1/accounts", 10'000));
  for (const Value& account : accounts) {
    if (account.string_or("name", "") != name && account.string_or("principal", "") != name) continue;
    if (account.string_or("state", "") == "disabled")
      return Error(Code::WrongState, name + " is disabled, and may do nothing");
    return account;
  }
  return Error(Code::AccountNotFound, "there is no account " + name);
}

Result<Value> question_of(Api& api, const Arguments& arguments) {
  Value account;
  if (arguments.has("as")) {
    EZ_ASSIGN(account, account_named(api, arguments.text("as")));
  }
  const auto joined = [&](std::string_view field, const std::vector<std::string>& given) {
    const Value* held = account.find(field);
    Value::List all = held != nullptr && held->is_list() ? held->as_list() : Value::List{};
    all.insert(all.end(), given.begin(), given.end());
    return all;
  };
  return Value(Value::Map{{"action", arguments.text("PERMISSION")},
                          {"principal", account.string_or("principal", "")},
                          {"roles", joined("effective_roles", arguments.list("role"))},
                          {"groups", joined("groups", arguments.all("group"))},
                          {"workflow", arguments.text("workflow")},
                          {"started_by", arguments.text("started-by")},
                          {"address", arguments.text("address")}});
}

Result<int> auth_why(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value question, question_of(*api, arguments));
  EZ_ASSIGN(const Value view, api->post("/v1/auth/why", question));
  const bool allowed = view.bool_or("allowed", false);
  session.out << (arguments.has("json") ? to_json(view)
                                        : (allowed ? "yes: " : "no: ") + words_of_field(view, "reason"))
              << "\n";
  return allowed ? kExitOk : kExitNegative;
}

void print_policy_trial(std::ostream& out, const Value& trial) {
  out << "The policy is valid. Recorded requests: " << trial.int_or("requests", 0)
      << ", newly denied: " << trial.int_or("newly_denied", 0)
      << ", newly allowed: " << trial.int_or("newly_allowed", 0) << ".\n";
  const Value* changes = trial.find("changes");
  if (changes == nullptr || !changes->is_list() || changes->as_list().empty()) return;
  std::vector<std::vector<std::string>> rows{{"NEWLY", "REQUESTS", "LAST", "WHY"}};
  for (const Value& change : changes->as_list()) {
    rows.push_back({change.bool_or("allowed", false) ? "allowed" : "denied",
                    std::to_string(change.int_or("count", 0)), words_of_field(change, "resource"),
                    words_of_field(change, "reason")});
  }
  out << table_text(rows);
}

Result<int> auth_check(Session& session, const Arguments& arguments) {
  const std::string path = arguments.text("FILE");
  EZ_ASSIGN(const std::string source, read_input_file(path, 1024 * 1024, Code::SecurityConfigInvalid));
  EZ_ASSIGN(const auto file, security::SecurityFile::parse(source, path));
  EZ_TRY(security::Policy::read(file));
  if (arguments.has("offline")) {
    session.out << (arguments.has("json") ? "{\"requests\":0}\n" : "The policy is valid.\n");
    return kExitOk;
  }
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value trial, api->post("/v1/auth/check?from=" + encode(arguments.text("from", "30d")),
                                         Value(Value::Map{{"source", as_text(source)}})));
  if (arguments.has("json")) {
    session.out << to_json(trial) << "\n";
  } else {
    print_policy_trial(session.out, trial);
  }
  const bool differs = trial.int_or("newly_denied", 0) + trial.int_or("newly_allowed", 0) > 0;
  return differs && arguments.has("strict") ? kExitNegative : kExitOk;
}

Result<int> auth_reload(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value policy, api->post("/v1/auth/reload", Value(Value::Map{})));
  session.out << (arguments.has("json")
                      ? to_json(policy)
                      : "The policy is in force. Other sections are read when the server starts.")
              << "\n";
  return kExitOk;
}

}  // namespace

std::vector<Command> auth_commands() {
  return {
      {"auth whoami",
       "Say who you are to the server, and what you may",
       "  ez auth whoami\n  ez auth whoami --namespace team-a\n",
       {{"--json", "", "as JSON"}},
       {},
       true,
       auth_whoami},
      {"auth why",
       "Say which role or rule allows or denies something",
       "  ez auth why run.start --namespace prod\n  ez auth why approval.decide --as ada --workflow deploy\n",
       {{"--as", "ACCOUNT", "for that account instead of you"},
        {"--role", "ROLE[@NS]", "for somebody with this role", true},
        {"--group", "NAME", "for somebody in this group", true},
        {"--workflow", "NAME", "about that workflow, or a run of it"},
        {"--started-by", "PRINCIPAL", "about a run that they started"},
        {"--address", "IP", "from there instead of here"},
        {"--json", "", "as JSON"}},
       {{"PERMISSION", "for example run.start"}},
       true,
       auth_why},
      {"auth check",
       "Try a policy against recorded requests before it is applied",
       "  ez auth check security.yaml\n  ez auth check security.yaml --offline\n",
       {{"--from", "TIME", "requests since a day, a time, or so long ago (30d)"},
        {"--strict", "", "exit status 1 when a decision would change"},
        {"--offline", "", "only look for mistakes; needs no server"},
        {"--json", "", "as JSON"}},
       {{"FILE", "a security.yaml"}},
       true,
       auth_check},
      {"auth reload",
       "Put the policy of the server's security.yaml in force",
       "  ez auth reload\n",
       {{"--json", "", "the policy as JSON"}},
       {},
       true,
       auth_reload},
  };
}

}  // namespace ez::cli
