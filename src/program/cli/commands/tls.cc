// tls status, tls invite, tls revoke: the workers that speak to a server with a certificate.
#include "base/json.h"
#include "cli/commands/commands.h"
#include "cli/text.h"
#include "config/text.h"

namespace ez::cli {
namespace {

std::string tls_text(const Value& view) {
  const Value* workers = view.find("workers");
  if (!view.bool_or("enabled", false)) return "This server does not speak TLS; `ez up --tls auto` does.\n";
  if (workers == nullptr || !workers->is_list() || workers->as_list().empty())
    return "TLS 1.3 is on. No worker has joined: `ez tls invite NAME` lets one.\n";
  std::vector<std::vector<std::string>> rows{{"WORKER", "STATE", "VALID UNTIL"}};
  for (const Value& worker : workers->as_list()) {
    auto& row = rows.emplace_back();
    for (const char* field : {"name", "state", "expires_at"})
      row.push_back(printable(worker.string_or(field, "")));
  }
  return table_text(rows);
}

Result<int> tls_status(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value view, api->get("/v1/tls"));
  return session.print_answer(arguments, view, tls_text(view));
}

Result<int> tls_invite(Session& session, const Arguments& arguments) {
  const auto ttl_ms = config::parse_duration_ms(arguments.text("ttl", "1h"));
  if (!ttl_ms || *ttl_ms < 1000)
    return Error(Code::InvalidArgument, "--ttl takes a duration of a second or more, like 15m or 2h");
  EZ_ASSIGN(const auto api, session.connect(arguments));
  const Value body(Value::Map{{"name", arguments.text("NAME")}, {"ttl_s", *ttl_ms / 1000}});
  EZ_ASSIGN(const Value view, api->post("/v1/tls/workers", body));
  if (arguments.has("json")) return session.print_json(view);
  session.err << "This token works once, until " << printable(view.string_or("expires_at", ""))
              << ": ez agent --server https://HOST:PORT --name " << arguments.text("NAME")
              << " --join TOKEN\n";
  session.out << printable(view.string_or("token", "")) << "\n";
  return kExitOk;
}

Result<int> tls_revoke(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value view, api->remove("/v1/tls/workers/" + encode(arguments.text("NAME"))));
  session.out << (arguments.has("json") ? to_json(view) : arguments.text("NAME") + " is revoked.") << "\n";
  return kExitOk;
}

}  // namespace

std::vector<Command> tls_commands() {
  return {
      {"tls status",
       "List the workers that have joined or are invited",
       "  ez tls status\n",
       {{"--json", "", "as JSON, with the certificate of the authority"}},
       {},
       true,
       tls_status},
      {"tls invite",
       "Make a token with which one worker joins",
       "  ez tls invite linux-1\n  ez tls invite linux-2 --ttl 10m\n",
       {{"--ttl", "DURATION", "how long the token can be used (1h)"}, {"--json", "", "as JSON"}},
       {{"NAME", "the worker"}},
       true,
       tls_invite},
      {"tls revoke",
       "End the certificates and tokens of a worker",
       "  ez tls revoke linux-1\n",
       {{"--json", "", "as JSON"}},
       {{"NAME", "the worker"}},
       true,
       tls_revoke},
  };
}

}  // namespace ez::cli
