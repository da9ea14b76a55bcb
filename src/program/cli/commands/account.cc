// ez account: people and services.
#include <algorithm>

#include "base/ascii.h"
#include "base/value_members.h"
#include "cli/commands/identity.h"
#include "cli/prompt.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr OptionSpec kAccountJson{"--json", "", "as JSON"};
constexpr OptionSpec kAccountRoles{"--role", "ROLE", "ROLE in all namespaces, or ROLE@NAMESPACE", true};
constexpr OptionSpec kForgeLogins{"--forge-login", "FORGE:LOGIN",
                                  "runs that this login asks for at an issue are the account's", true};
constexpr OperandSpec kAccountName{"NAME", "the account"};

std::string account_target(const Arguments& arguments) {
  return "/v1/accounts/" + encode(arguments.text("NAME"));
}

// A link may be made before its forge is added, but one with a misspelt forge never applies.
void warn_of_unknown_forges(Api& api, const Value& account, std::ostream& warnings) {
  const auto forges = api.get("/v1/forges?namespace=*");
  if (!forges.ok()) return;
  for (const Value& link : list_at(account, "forge_logins")) {
    const std::string name = link.as_string().substr(0, link.as_string().find(':'));
    const auto has_name = [&](const Value& one) { return lower(one.string_or("name", "")) == name; };
    if (std::ranges::none_of(list_at(*forges, "items"), has_name))
      warnings << "warning: no forge is named " << printable(name) << ", so that link has no effect yet\n";
  }
}

Result<int> post_account(Session& session, const Arguments& arguments, const std::string& target,
                         const Value& body) {
  EZ_ASSIGN(config::Endpoint endpoint, Session::endpoint(arguments));
  EZ_ASSIGN(const auto api, session.connect(endpoint));
  EZ_ASSIGN(Value view, api->post(target, body));
  if (arguments.has("forge-login")) warn_of_unknown_forges(*api, view, session.err);
  std::string text = shown_member(view, "principal") + ": " + shown_member(view, "state") + ", roles " +
                     shown_members(view, "effective_roles", "none") + "\n" + ended_text(view, false);
  if (view.find("invitation") != nullptr) {
    while (endpoint.url.ends_with('/')) endpoint.url.pop_back();
    const std::string link(
        view.string_or("link", endpoint.url + "/#invitation=" + shown_member(view, "invitation")));
    view.set("link", link);
    text +=
        "This link sets the password, once and within 3 days, in a browser or with `ez login LINK`:\n\n  " +
        link + "\n\n";
  }
  return session.print_answer(arguments, view, text);
}

Result<int> run_account_add(Session& session, const Arguments& arguments) {
  Value body(Value::Map{{"name", arguments.text("NAME")},
                        {"kind", arguments.has("service") ? "service" : "person"},
                        {"roles", option_list(arguments, "role")}});
  if (arguments.has("forge-login")) body.set("forge_logins", option_list(arguments, "forge-login"));
  return post_account(session, arguments, "/v1/accounts", body);
}

Result<int> run_account_list(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value::List accounts, list_all(*api, "/v1/accounts", 10'000));
  std::vector<std::vector<std::string>> rows{
      {"NAME", "KIND", "STATE", "ROLES", "SECOND FACTORS", "FORGE LOGINS"}};
  for (const Value& view : accounts) {
    rows.push_back({shown_member(view, "name"), shown_member(view, "kind"), shown_member(view, "state"),
                    shown_members(view, "effective_roles", "-"), shown_members(view, "second_factors", "-"),
                    shown_members(view, "forge_logins", "-")});
  }
  return session.print_answer(
      arguments, Value::Map{{"items", accounts}},
      accounts.empty() ? "No accounts yet: `ez account add` makes one.\n" : table_text(rows));
}

Result<int> run_account_set(Session& session, const Arguments& arguments) {
  if (arguments.has("disable") && arguments.has("enable"))
    return Error(Code::InvalidArgument, "--disable and --enable exclude each other");
  if (arguments.has("forge-login") && arguments.has("no-forge-login"))
    return Error(Code::InvalidArgument, "--forge-login and --no-forge-login exclude each other");
  Value body;
  if (arguments.has("forge-login") || arguments.has("no-forge-login"))
    body.set("forge_logins", option_list(arguments, "forge-login"));
  if (arguments.has("role")) body.set("roles", option_list(arguments, "role"));
  if (arguments.has("disable") || arguments.has("enable")) body.set("disabled", arguments.has("disable"));
  if (body.is_null())
    return Error(Code::InvalidArgument, "none of --role, --forge-login, --disable and --enable is given");
  return post_account(session, arguments, account_target(arguments), body);
}

Result<int> run_account_reset(Session& session, const Arguments& arguments) {
  return post_account(session, arguments, account_target(arguments) + "/reset", Value::Map{});
}

Result<int> run_account_logout(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value answer, api->post(account_target(arguments) + "/signout", Value::Map{}));
  return session.print_answer(arguments, answer, arguments.text("NAME") + " is signed out everywhere\n");
}

Result<int> run_account_remove(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value answer, api->remove(account_target(arguments)));
  return session.print_answer(arguments, answer,
                              "removed " + arguments.text("NAME") + "\n" + ended_text(answer, true));
}

Result<int> run_account_password(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const std::string current, prompt_secret(session.err, "Current password"));
  EZ_ASSIGN(const std::string wanted, prompt_new_password(session.err));
  EZ_ASSIGN(const Value answer,
            api->post("/v1/me/password", Value::Map{{"current", current}, {"password", wanted}}));
  return session.print_answer(arguments, answer,
                              "The password is changed; your other sessions have ended.\n");
}

Result<int> run_account_totp(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  if (arguments.has("remove")) {
    EZ_ASSIGN(const Value removed, api->remove("/v1/me/totp"));
    return session.print_answer(arguments, removed, "The app and the recovery codes are removed.\n");
  }
  EZ_ASSIGN(const Value offer, api->post("/v1/me/totp/options", Value::Map{}));
  session.err << "Give your authenticator app the key or the address:\n\n  " << shown_member(offer, "secret")
              << "\n  " << shown_member(offer, "uri") << "\n\n"
              << std::flush;
  EZ_ASSIGN(const std::string code, prompt_line(session.err, "The code that it shows"));
  const Value::Map body{{"ticket", offer.string_or("ticket", "")}, {"code", code}};
  EZ_ASSIGN(const Value answer, api->post("/v1/me/totp", body));
  std::string codes = shown_members(answer, "recovery_codes", "");
  std::replace(codes.begin(), codes.end(), ',', '\n');
  return session.print_answer(
      arguments, answer, "Keep these recovery codes; each stands in for the app once:\n\n" + codes + "\n");
}

}  // namespace

std::vector<Command> account_commands() {
  return {
      {"account add",
       "Invite a person, or add a service",
       "  ez account add ada --role admin\n  ez account add ci --service --role operator@team-a\n",
       {kAccountRoles,
        kForgeLogins,
        {"--service", "", "a program, which has API keys and no password"},
        kAccountJson},
       {kAccountName},
       true,
       run_account_add},
      {"account list",
       "List people and services with their roles",
       "  ez account list\n",
       {kAccountJson},
       {},
       true,
       run_account_list},
      {"account set",
       "Replace an account's roles or forge logins, disable or enable it",
       "  ez account set ada --role viewer --role maintainer@web\n  ez account set ada --disable\n",
       {kAccountRoles,
        kForgeLogins,
        {"--no-forge-login", "", "remove its links to logins at forges"},
        {"--disable", "", "end its access and what came from it, pause its schedules"},
        {"--enable", "", "let it in again"},
        kAccountJson},
       {kAccountName},
       true,
       run_account_set},
      {"account reset",
       "Forget a person's password and second factors, and invite them anew",
       "  ez account reset ada\n",
       {kAccountJson},
       {kAccountName},
       true,
       run_account_reset},
      {"account logout",
       "End all sessions of a person",
       "  ez account logout ada\n",
       {kAccountJson},
       {kAccountName},
       true,
       run_account_logout},
      {"account remove",
       "Remove an account, and end all that came from it",
       "  ez account remove ci\n",
       {kAccountJson},
       {kAccountName},
       true,
       run_account_remove},
      {"account password",
       "Change your own password",
       "  ez account password\n",
       {kAccountJson},
       {},
       true,
       run_account_password},
      {"account totp",
       "Set up your own authenticator app, and get recovery codes",
       "  ez account totp\n",
       {{"--remove", "", "remove it instead"}, kAccountJson},
       {},
       true,
       run_account_totp},
  };
}

}  // namespace ez::cli
