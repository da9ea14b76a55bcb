// ez key: API keys. A new key alone goes to standard output, so that a script can take it.
#include "cli/commands/identity.h"
#include "cli/text.h"
#include "config/text.h"

namespace ez::cli {
namespace {

constexpr OptionSpec kApiKeyJson{"--json", "", "as JSON"};
constexpr OperandSpec kApiKeyId{"ID", "the key's id: its first 16 characters"};

// Of a whole key only the id goes into the address, which the audit records.
std::string api_key_id(const Arguments& arguments) { return arguments.text("ID").substr(0, 16); }

Status set_seconds_option(Value& body, const Arguments& arguments, const std::string& option) {
  if (!arguments.has(option)) return {};
  const auto ms = config::parse_duration_ms(arguments.text(option));
  if (!ms)
    return Error(Code::InvalidArgument,
                 "--" + option + ": '" + arguments.text(option) + "' is no duration like 0s, 12h or 90d");
  body.set(option + "_s", *ms / 1000);
  return {};
}

Result<int> post_for_api_key(Session& session, const Arguments& arguments, const std::string& target,
                             const Value& body) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value view, api->post(target, body));
  if (!arguments.has("json"))
    session.err << "A key of " << shown_member(view, "account") << " until "
                << shown_member(view, "expires_at") << ", shown only now. Use it as EZ_TOKEN.\n";
  return session.print_answer(arguments, view, shown_member(view, "key") + "\n");
}

Result<int> run_api_key_create(Session& session, const Arguments& arguments) {
  if (arguments.has("scope") && arguments.list("scope").empty())
    return Error(Code::InvalidArgument, "--scope is empty");
  Value body(Value::Map{{"account", arguments.text("ACCOUNT")},
                        {"label", arguments.text("label")},
                        {"scopes", option_list(arguments, "scope")}});
  EZ_TRY(set_seconds_option(body, arguments, "ttl"));
  return post_for_api_key(session, arguments, "/v1/keys", body);
}

Result<int> run_api_key_rotate(Session& session, const Arguments& arguments) {
  Value body(Value::Map{});
  EZ_TRY(set_seconds_option(body, arguments, "overlap"));
  return post_for_api_key(session, arguments, "/v1/keys/" + encode(api_key_id(arguments)) + "/rotate", body);
}

Result<int> run_api_key_list(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value::List keys, list_all(*api, "/v1/keys", 10'000));
  std::vector<std::vector<std::string>> rows{{"ID", "ACCOUNT", "STATE", "EXPIRES", "SCOPES", "LABEL"}};
  for (const Value& view : keys) {
    rows.push_back({shown_member(view, "id"), shown_member(view, "account"),
                    view.find("suspended") != nullptr ? "suspended" : shown_member(view, "state"),
                    shown_member(view, "expires_at"), shown_members(view, "scopes", "*"),
                    shown_member(view, "label")});
  }
  return session.print_answer(
      arguments, Value::Map{{"items", keys}},
      keys.empty() ? "No API keys yet: `ez key create` makes one.\n" : table_text(rows));
}

Result<int> run_api_key_revoke(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value answer, api->remove("/v1/keys/" + encode(api_key_id(arguments))));
  return session.print_answer(arguments, answer,
                              "revoked " + api_key_id(arguments) + "\n" + ended_text(answer, true));
}

}  // namespace

std::vector<Command> key_commands() {
  return {
      {"key create",
       "Make an API key for an account",
       "  ez key create ci --scope 'run.*' --ttl 30d\n",
       {{"--scope", "PERMISSION", "it may do only this, of all that its account may", true},
        {"--ttl", "DURATION", "how long it works (90d)"},
        {"--label", "TEXT", "what it is for"},
        kApiKeyJson},
       {{"ACCOUNT", "as whom it acts"}},
       true,
       run_api_key_create},
      {"key list", "List API keys", "  ez key list\n", {kApiKeyJson}, {}, true, run_api_key_list},
      {"key rotate",
       "Replace an API key; the old one works a while longer",
       "  ez key rotate ezk_3f9a0c71b2de --overlap 1h\n",
       {{"--overlap", "DURATION", "how long the old key goes on working (24h)"}, kApiKeyJson},
       {kApiKeyId},
       true,
       run_api_key_rotate},
      {"key revoke",
       "End an API key now, and all that came from it",
       "  ez key revoke ezk_3f9a0c71b2de\n",
       {kApiKeyJson},
       {kApiKeyId},
       true,
       run_api_key_revoke},
  };
}

}  // namespace ez::cli
