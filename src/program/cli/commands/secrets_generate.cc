// ez secrets generate, keys and revoke: keys of the model gateway.
#include "base/json.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/text.h"
#include "config/text.h"

namespace ez::cli {
namespace {

Result<Value> gateway_key_request(const Arguments& arguments) {
  const std::vector<std::string> patterns = arguments.list("models");
  Value body = Value::Map{{"provider", arguments.text("PROVIDER")},
                          {"models", Value::List(patterns.begin(), patterns.end())}};
  if (arguments.has("ttl")) {
    const std::int64_t seconds = config::parse_duration_ms(arguments.text("ttl")).value_or(0) / 1000;
    if (seconds == 0) return Error(Code::InvalidArgument, "--ttl is a time such as 30m, 1h or 7d");
    body.set("ttl_s", seconds);
  }
  if (arguments.has("budget")) {
    const std::int64_t microusd = config::parse_microusd(arguments.text("budget")).value_or(0);
    if (microusd == 0) return Error(Code::InvalidArgument, "--budget is dollars above 0, such as 2.50");
    body.set("budget_microusd", microusd);
  }
  return body;
}

Result<int> generate_gateway_key(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const Value body, gateway_key_request(arguments));
  EZ_ASSIGN(const config::Endpoint endpoint, Session::endpoint(arguments));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value key, api->post("/v1/gateway-keys", body));
  if (arguments.has("json")) return session.print_json(key);
  session.out << printable(key.string_or("key", "")) << "\n";
  session.err << "Key " << printable(key.string_or("id", "")) << " may spend "
              << money_text(key.int_or("budget_microusd", 0)) << " at " << endpoint.url << " until "
              << printable(key.string_or("expires_at", "")) << ". It is shown only now.\n";
  return kExitOk;
}

Result<int> list_gateway_keys(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value answer, api->get("/v1/gateway-keys"));
  const Value::List& keys = list_at(answer, "items");
  std::vector<std::vector<std::string>> rows{{"ID", "PROVIDER", "USED", "BUDGET", "EXPIRES", "BY"}};
  for (const Value& key : keys) {
    const auto cell = [&key](std::string_view name) { return printable(key.string_or(name, "")); };
    rows.push_back({cell("id"), cell("provider"), money_text(key.int_or("used_microusd", 0)),
                    money_text(key.int_or("budget_microusd", 0)), cell("expires_at"), cell("created_by")});
  }
  return session.print_answer(arguments, answer, table_text(rows));
}

Result<int> revoke_gateway_key(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value key, api->remove("/v1/gateway-keys/" + encode(arguments.text("ID"))));
  session.out << (arguments.has("json") ? to_json(key) : arguments.text("ID") + " is revoked.") << "\n";
  return kExitOk;
}

}  // namespace

std::vector<Command> gateway_key_commands() {
  return {
      {"secrets generate",
       "Make an expiring key of the model gateway with its own budget",
       "  ez secrets generate openai --ttl 1h\n"
       "  ez secrets generate anthropic --budget 20 --models 'claude-haiku-*'\n",
       {{"--ttl", "DURATION", "how long it lives, at most 90d (1h)"},
        {"--budget", "USD", "what it may spend (5)"},
        {"--models", "A,B", "patterns of the models that it may call (all)", true},
        {"--json", "", "as JSON"}},
       {{"PROVIDER", "the only provider that it may call"}},
       true,
       generate_gateway_key},
      {"secrets keys",
       "List the generated keys of the model gateway",
       "  ez secrets keys\n",
       {{"--json", "", "as JSON"}},
       {},
       true,
       list_gateway_keys,
       WhenIdle::kStart},
      {"secrets revoke",
       "End a generated key of the model gateway",
       "  ez secrets revoke 3f9a0c41d2b7\n",
       {{"--json", "", "as JSON"}},
       {{"ID", "as `ez secrets keys` lists it"}},
       true,
       revoke_gateway_key,
       WhenIdle::kStart},
  };
}

}  // namespace ez::cli
