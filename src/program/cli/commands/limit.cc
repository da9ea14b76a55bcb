// limit: what a person, or their MCP clients, may spend over time.
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/text.h"
#include "config/text.h"

namespace ez::cli {
namespace {

Result<Value> limit_request(const Arguments& arguments) {
  Value body(Value::Map{{"person", arguments.text("person")}, {"client", arguments.text("client")}});
  if (arguments.text("USD") == "none") {
    body.set("remove", true);
    return body;
  }
  const auto amount = config::parse_microusd(arguments.text("USD"));
  if (!amount) return Error(Code::InvalidArgument, "the limit must be dollars, for example 12.50, or none");
  const std::int64_t period_ms = config::parse_duration_ms(arguments.text("per", "1d")).value_or(0);
  if (period_ms <= 0) return Error(Code::InvalidArgument, "--per: must be a duration, for example 5h or 30d");
  body.set("limit_microusd", *amount);
  body.set("period_ms", period_ms);
  return body;
}

std::string spending_limits_text(const Value& answer) {
  std::vector<std::vector<std::string>> rows{{"PERSON", "MCP CLIENT", "LIMIT", "PER", "SPENT", "RESERVED"}};
  for (const Value& limit : list_at(answer, "items")) {
    const std::string client = printable(limit.string_or("client", ""));
    rows.push_back({printable(limit.string_or("person", "")), client.empty() ? "-" : client,
                    money_text(limit.int_or("limit_microusd", 0)),
                    config::format_duration_ms(limit.int_or("period_ms", 0)),
                    money_text(limit.int_or("spent_microusd", 0)),
                    money_text(limit.int_or("reserved_microusd", 0))});
  }
  if (rows.size() == 1) return "No spending limits. `ez limit 50 --per 1d` sets one.\n";
  return table_text(rows) + "Subscriptions count at list price.\n";
}

Result<int> run_limit(Session& session, const Arguments& arguments) {
  const bool changes =
      arguments.has("USD") || arguments.has("per") || arguments.has("person") || arguments.has("client");
  EZ_ASSIGN(const Value body, changes ? limit_request(arguments) : Result<Value>(Value()));
  if (!changes) session.when_idle = WhenIdle::kRead;
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value answer,
            changes ? api->post("/v1/spending-limits", body) : api->get("/v1/spending-limits"));
  return session.print_answer(arguments, answer, spending_limits_text(answer));
}

}  // namespace

Command limit_command() {
  return {"limit",
          "Show or set what a person or an MCP client may spend over time",
          "  ez limit\n  ez limit 10 --client '*'\n  ez limit 500 --per 30d --person user:ada\n"
          "  ez limit none --person user:ada\n",
          {{"--per", "DURATION", "the sliding period, from 1h to 31d (1d)"},
           {"--person", "PRINCIPAL", "whose runs; * for each person (yours)"},
           {"--client", "NAME", "only the runs that this MCP client starts; * for all clients together"},
           {"--json", "", "as JSON"}},
          {{"USD", "the limit, or none to remove it", false}},
          true,
          run_limit,
          WhenIdle::kCreate};
}

}  // namespace ez::cli
