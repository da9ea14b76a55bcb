#include "cli/commands/doctor_forges.h"

#include "cli/server_file.h"
#include "forge/settings.h"
#include "security/crypto/private_file.h"

namespace ez::cli {
namespace {

Value forge_notice(const std::string& text, std::string_view advice) {
  Value findings;
  findings.push(Value::Map{{"verdict", "notice"}, {"subject", "forge"}, {"text", text}, {"advice", advice}});
  return Value::Map{{"healthy", true}, {"findings", findings}};
}

Result<Value> ask_for_chain(const Session& session, const std::string& data, const std::string& url) {
  EZ_ASSIGN(const auto api, session.connect(config::Endpoint{url, "", data + "/token", "", "", data}));
  return api->post("/v1/forges/check?namespace=*", Value::Map{});
}

}  // namespace

Value examine_forges(const Session& session, const std::string& data) {
  const std::string file = data + "/forges.yaml";
  if (const auto server = find_server(data); server.ok() && *server) {
    const Result<Value> report = ask_for_chain(session, data, (*server)->url);
    if (report.ok()) return *report;
    if (security::is_absent(file)) return {};
    return forge_notice("not checked: " + report.error().message(), "Try `ez forge check`.");
  }
  if (security::is_absent(file)) return {};
  // Only a notice: the server may have variables and files that are not here.
  const auto forges = forge::load_forges(file, false);
  if (!forges.ok()) return forge_notice(forges.error().message(), "A server would not start with this.");
  if (forges->empty()) return {};
  return forge_notice("forges.yaml is valid; tokens and triggers are checked only while a server runs", "");
}

}  // namespace ez::cli
