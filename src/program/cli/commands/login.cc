// ez login, ez logout.
#include <algorithm>
#include <filesystem>
#include <thread>

#include "cli/commands/identity.h"
#include "cli/logins.h"
#include "cli/prompt.h"

namespace ez::cli {
namespace {

constexpr std::string_view kInvitationMark = "/#invitation=";

Result<Value> login_by_invitation(Session& session, Api& api, const std::string& invitation) {
  EZ_ASSIGN(const std::string password, prompt_new_password(session.err));
  return api.post("/v1/signin/invitation", Value::Map{{"invitation", invitation}, {"password", password}});
}

Result<Value> login_by_password(Session& session, Api& api, std::string name) {
  if (name.empty()) {
    EZ_ASSIGN(name, prompt_line(session.err, "Name"));
  }
  EZ_ASSIGN(const std::string password, prompt_secret(session.err, "Password"));
  Value body(Value::Map{{"name", name}, {"password", password}});
  EZ_ASSIGN(Value answer, api.post("/v1/signin/password", body));
  if (answer.string_or("state", "") != "needs_code") return answer;
  EZ_ASSIGN(const std::string code, prompt_line(session.err, "Code of your app, or a recovery code"));
  body.set("code", code);
  return api.post("/v1/signin/password", body);
}

// Without a provider, at the console. Ends at the latest when the ticket expires.
Result<Value> login_in_browser(Session& session, Api& api, const std::string& server,
                               const std::string& provider, bool mfa) {
  Value wanted(Value::Map{{"mfa", mfa}});
  if (!provider.empty()) wanted.set("provider", provider);
  EZ_ASSIGN(const Value begun, api.post("/v1/signin/device", wanted));
  const std::string link =
      begun.find("path") == nullptr
          ? shown_member(begun, "url")
          : server.substr(0, server.find_last_not_of('/') + 1) + shown_member(begun, "path");
  session.err << "Open this in a browser, on any device:\n\n  " << link << "\n\nThe code is "
              << shown_member(begun, "user_code") << ". Waiting...\n"
              << std::flush;
  const Value::Map ticket{{"ticket", begun.string_or("ticket", "")}};
  for (std::chrono::seconds interval(begun.int_or("interval_s", 5));;) {
    std::this_thread::sleep_for(interval);
    EZ_ASSIGN(Value answer, api.post("/v1/signin/device/finish", ticket));
    const std::string_view state = answer.string_or("state", "");
    if (state == "signed_in") return answer;
    if (state == "slow_down") interval += std::chrono::seconds(5);  // RFC 8628 section 3.5
  }
}

// `last_user`: the local account of the login that this one renews, if any.
Result<Value> login_by_choice(Session& session, Api& api, const std::string& server,
                              const Arguments& arguments, const std::string& last_user) {
  EZ_ASSIGN(const Value ways, api.get("/v1/signin"));
  if (arguments.has("user")) return login_by_password(session, api, arguments.text("user"));
  std::vector<std::string> providers;
  if (arguments.has("provider")) {
    providers.push_back(arguments.text("provider"));
  } else if (const Value* listed = ways.find("providers"); listed != nullptr && listed->is_list()) {
    for (const Value& provider : listed->as_list()) providers.push_back(shown_member(provider, "name"));
  }
  const bool mfa = arguments.has("mfa");
  const bool has_console = ways.bool_or("confirms_terminals", false);
  if (arguments.has("browser") && (!providers.empty() || ways.bool_or("local", false))) {
    if (has_console) return login_in_browser(session, api, server, "", mfa);
    return Error(Code::WrongState, "this server is too old to confirm a terminal at its console",
                 "Upgrade it, or sign in with --user or --provider.");
  }
  if (!providers.empty() && !arguments.has("provider") && ways.bool_or("local", false)) {
    if (!last_user.empty()) {
      session.err << "Signing in as " << last_user << " again; --user or --provider chooses another way.\n";
      return login_by_password(session, api, last_user);
    }
    if (providers.size() == 1) session.err << "For a local account, use `ez login --user NAME` instead.\n";
  }
  if (providers.size() == 1) return login_in_browser(session, api, server, providers[0], mfa);
  if (!providers.empty()) {
    if (has_console) return login_in_browser(session, api, server, "", mfa);
    std::string choices;
    for (const std::string& name : providers) choices += "--provider " + name + ", ";
    return Error(Code::InvalidArgument, "this server has several ways to sign in",
                 "Choose one: " + choices + "or --user NAME.");
  }
  if (ways.bool_or("local", false)) return login_by_password(session, api, "");
  return Error(
      Code::WrongState, "this server has no people and no identity provider",
      "On its machine no sign-in is needed; `ez account add NAME --role ROLE` there invites a person.");
}

// Nothing is done, and false given, when the person has no session, or their provider has to ask.
Result<bool> show_code_in_session(Session& session, const Arguments& arguments) {
  const auto api = session.connect(arguments);
  const auto me = api.ok() ? (*api)->get("/v1/me") : Result<Value>(api.error());
  const Value* account = me.ok() ? me->find("account") : nullptr;
  if (account == nullptr) return false;
  const std::string factors = shown_members(*account, "second_factors", "");
  if (factors.find("totp") == std::string::npos) {
    if (account->find("provider") != nullptr) return false;
    return Error(Code::MfaRequired, shown_member(*me, "principal") + " has no authenticator app",
                 factors.empty() ? "Set one up with `ez account totp`, within ten minutes of `ez login`."
                                 : "For a passkey, use `ez login --mfa --browser`.");
  }
  EZ_ASSIGN(const std::string code, prompt_line(session.err, "Code of your app, or a recovery code"));
  EZ_TRY((*api)->post("/v1/me/mfa/code", Value::Map{{"code", code}}));
  session.print_answer(arguments, Value::Map{{"principal", me->string_or("principal", "")}},
                       "Second factor accepted.\n");
  return true;
}

Result<int> run_login(Session& session, const Arguments& given) {
  if (given.has("user") && given.has("provider"))
    return Error(Code::InvalidArgument, "--user and --provider exclude each other");
  if (given.has("browser") && (given.has("user") || given.has("provider")))
    return Error(Code::InvalidArgument,
                 "--browser excludes --user and --provider: you choose in the browser");
  EZ_ASSIGN(const std::string data, Session::data_dir(given));
  const auto read = read_login(data);
  const std::optional<Login> before = read.ok() ? *read : std::nullopt;
  const std::string address = given.text("URL");
  const std::size_t mark = address.find(kInvitationMark);
  Arguments arguments = given;
  if (!address.empty()) arguments.add("server", address.substr(0, mark));
  if (!names_server(arguments) && before && !before->local) arguments.add("server", before->url);
  if (arguments.has("mfa") && !arguments.has("provider") && !arguments.has("user") &&
      !arguments.has("browser")) {
    EZ_ASSIGN(const bool shown, show_code_in_session(session, arguments));
    if (shown) return kExitOk;
  }
  EZ_ASSIGN(config::Endpoint endpoint, machine_endpoint(arguments));
  endpoint.token.clear();
  endpoint.token_file.clear();
  if (endpoint.ca_file.empty() && before && before->url == endpoint.url) endpoint.ca_file = before->ca_file;
  EZ_ASSIGN(const auto api, session.ports.connect(endpoint));
  const bool renews = before && address.empty() && (!names_server(given) || before->url == endpoint.url);
  const auto answer =
      mark == std::string::npos
          ? login_by_choice(session, *api, endpoint.url, arguments, renews ? before->user : "")
          : login_by_invitation(session, *api, address.substr(mark + kInvitationMark.size()));
  if (!answer.ok()) return answer.error();
  Login login;
  login.url = endpoint.url;
  login.local = !names_server(arguments);
  if (!endpoint.ca_file.empty()) login.ca_file = std::filesystem::absolute(endpoint.ca_file);
  login.take_tokens(*answer);
  const std::string principal = shown_member(*answer, "principal");
  if (principal.starts_with("user:")) login.user = principal.substr(principal.find(':') + 1);
  EZ_TRY(save_login(data, login));
  return session.print_answer(
      arguments, Value::Map{{"principal", principal}, {"server", login.url}},
      "Signed in as " + principal + ". Commands go to " + login.url + " until `ez logout`.\n");
}

Status end_session_at_server(Session& session, const Arguments& arguments, const Login& login) {
  Arguments at_login = arguments.only({"data"});
  if (!login.local || names_server(at_login)) at_login.add("server", login.url);
  EZ_ASSIGN(config::Endpoint endpoint, machine_endpoint(at_login));
  EZ_ASSIGN(endpoint.data, Session::data_dir(arguments));
  endpoint.token = login.token;
  endpoint.ca_file = login.ca_file;
  EZ_ASSIGN(const auto api, session.connect(endpoint));
  EZ_TRY(api->post("/v1/me/signout", Value::Map{{"everywhere", arguments.has("everywhere")}}));
  return {};
}

Result<int> run_logout(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  const auto login = read_login(data);
  Status ended = Error(Code::Unauthenticated, "you are not signed in", "Sign in first: `ez login URL`.");
  if (login.ok() && *login) ended = end_session_at_server(session, arguments, **login);
  if (arguments.has("everywhere")) EZ_TRY(ended);
  EZ_TRY(forget_login(data));
  if (!ended.ok() && ended.error().code() != Code::Unauthenticated &&
      ended.error().code() != Code::SignInFailed)
    session.err << "The server was not told, so the session lasts there until it expires: "
                << ended.error().message() << "\n";
  return session.print_answer(arguments, Value::Map{{"ended", ended.ok()}},
                              arguments.has("everywhere") ? "Signed out everywhere.\n" : "Signed out.\n");
}

}  // namespace

Command login_command() {
  return {
      "login",
      "Sign in at a team's server",
      "  ez login https://ez.example.com\n  ez login https://ez.example.com --user ada\n  ez login --mfa\n",
      {{"--user", "NAME", "with the password of this local account"},
       {"--provider", "NAME", "at this identity provider"},
       {"--browser", "", "by a code that you confirm at the console, however you sign in there"},
       {"--mfa", "", "show a second factor now, for an act that demands a fresh one"},
       {"--json", "", "as JSON"}},
      {{"URL", "the server, or the link of an invitation; without it, the server of the last login", false}},
      true,
      run_login};
}

Command logout_command() {
  return {"logout",
          "End the session of ez login",
          "  ez logout\n  ez logout --everywhere\n",
          {{"--everywhere", "", "all your sessions, in browsers and on other machines too"},
           {"--data", "DIR", "data directory (EZ_DATA; else ~/.local/state/ez)"},
           {"--json", "", "as JSON"}},
          {},
          false,
          run_logout};
}

}  // namespace ez::cli
