// mcp login, mcp list, mcp logout: who is signed in at MCP servers, on this machine.
#include "base/clock.h"
#include "cli/commands/commands.h"
#include "cli/text.h"
#include "runners/mcp/mcp_login.h"

namespace ez::cli {
namespace {

Result<agents::McpSignIns> sign_ins(const Arguments& arguments) {
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  return agents::McpSignIns(data + std::string(agents::kMcpSignInsFolder));
}

Result<int> login(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const agents::McpSignIns kept, sign_ins(arguments));
  agents::McpLogin wanted;
  wanted.url = arguments.text("URL");
  wanted.client_id = arguments.text("client-id", "");
  wanted.scope = arguments.text("scope", "");
  if (const std::string variable = arguments.text("client-secret-env", ""); !variable.empty()) {
    const char* secret = std::getenv(variable.c_str());  // NOLINT(concurrency-mt-unsafe): one thread
    if (secret == nullptr) return Error(Code::InvalidArgument, "there is no variable " + variable);
    wanted.client_secret = secret;
  }
  const auto web = session.ports.web();
  const auto show = [&session](const std::string& address) {
    session.out << "Open this address in a browser and agree:\n\n  " << address << "\n\n";
    session.out.flush();
  };
  EZ_ASSIGN(const agents::McpSignIn made, agents::log_in_at_mcp(*web, wanted, show));
  EZ_TRY(kept.keep(made));
  session.out << "Signed in at " << printable(made.url)
              << ". Workers on this machine use it; nothing else gets it.\n";
  return kExitOk;
}

Result<int> list_sign_ins(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const agents::McpSignIns kept, sign_ins(arguments));
  EZ_ASSIGN(const std::vector<agents::McpSignIn> all, kept.list());
  Value::List items;
  std::vector<std::vector<std::string>> rows{{"SERVER", "SIGNED IN BY", "RENEWED", "GOOD UNTIL"}};
  for (const agents::McpSignIn& one : all) {
    const bool renews = !one.refresh_token.empty();
    const std::string until = one.expires_ms == 0 ? "" : format_time(one.expires_ms);
    rows.push_back({printable(one.url), printable(one.issuer), renews ? "by itself" : "no", until});
    items.push_back(Value(Value::Map{{"url", one.url},
                                     {"issuer", one.issuer},
                                     {"scope", one.scope},
                                     {"renews", renews},
                                     {"expires_at", until.empty() ? Value() : Value(until)}}));
  }
  if (arguments.has("json")) return session.print_items(items);
  session.out << (all.empty() ? std::string("Nobody is signed in at an MCP server: `ez mcp login URL`.\n")
                              : table_text(rows));
  return kExitOk;
}

Result<int> logout(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const agents::McpSignIns kept, sign_ins(arguments));
  EZ_ASSIGN(const bool was, kept.forget(arguments.text("URL")));
  if (!was) {
    return Error(Code::SignInMissing, "nobody is signed in at " + arguments.text("URL"),
                 "`ez mcp list` shows where somebody is.");
  }
  session.out << "The sign-in is forgotten here. The server may still list it.\n";
  return kExitOk;
}

const OptionSpec kData{"--data", "DIR", "data directory of the worker (EZ_DATA)"};

}  // namespace

Command mcp_login_command() {
  return {"mcp login",
          "Sign in at an MCP server, for the workers on this machine",
          "  ez mcp login https://mcp.example.com/mcp\n",
          {{"--client-id", "ID", "of a client that is registered there (ez registers itself)"},
           {"--client-secret-env", "NAME", "variable with the secret of that client"},
           {"--scope", "TEXT", "what to ask for (what the server wants)"},
           kData},
          {{"URL", "the server's address, as `mcp:` of a task has it"}},
          false,
          login};
}

Command mcp_list_command() {
  return {"mcp list",
          "List the MCP servers at which somebody is signed in here",
          "  ez mcp list\n",
          {{"--json", "", "as JSON"}, kData},
          {},
          false,
          list_sign_ins};
}

Command mcp_logout_command() {
  return {"mcp logout", "Forget a sign-in at an MCP server", "  ez mcp logout https://mcp.example.com/mcp\n",
          {kData},      {{"URL", "the server's address"}},   false,
          logout};
}

}  // namespace ez::cli
