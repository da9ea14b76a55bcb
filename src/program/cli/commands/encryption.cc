// encryption status, encryption rotate: the keys of a server's data.
#include "base/json.h"
#include "cli/commands/commands.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

std::string encryption_text(const Value& view, const Arguments& arguments) {
  if (arguments.has("json")) return to_json(view) + "\n";
  const Value* keys = view.find("keys");
  if (!view.bool_or("enabled", false) || keys == nullptr || !keys->is_list())
    return "The data is not encrypted; `encryption: {at_rest: true}` in security.yaml does that.\n";
  std::vector<std::vector<std::string>> rows{{"KEY", "CREATED", "USE"}};
  for (const Value& key : keys->as_list()) {
    rows.push_back({std::to_string(key.int_or("number", 0)), printable(key.string_or("created_at", "")),
                    &key == &keys->as_list().back() ? "writes and reads" : "reads"});
  }
  return table_text(rows);
}

Result<int> encryption_status(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value view, api->get("/v1/encryption"));
  session.out << encryption_text(view, arguments);
  return kExitOk;
}

Result<int> encryption_rotate(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value view, api->post("/v1/encryption/rotate", Value::Map{}));
  session.out << encryption_text(view, arguments);
  return kExitOk;
}

}  // namespace

std::vector<Command> encryption_commands() {
  return {
      {"encryption status",
       "List the keys that log, history and blobs are encrypted with",
       "  ez encryption status\n",
       {{"--json", "", "as JSON"}},
       {},
       true,
       encryption_status,
       WhenIdle::kStart},
      {"encryption rotate",
       "Encrypt with a new key from now on",
       "  ez encryption rotate\n",
       {{"--json", "", "as JSON"}},
       {},
       true,
       encryption_rotate,
       WhenIdle::kStart},
  };
}

}  // namespace ez::cli
