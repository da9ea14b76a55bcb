#include "cli/commands/doctor_models.h"

#include <filesystem>

#include "base/clock.h"
#include "cli/agent_types_file.h"
#include "cli/local_models.h"
#include "cli/server_file.h"

namespace ez::cli {
namespace {

// That agent types name; a type that nobody runs here names them all the same.
Result<std::vector<std::string>> models_of_agents(const std::string& data) {
  const std::string file = data + "/agents.yaml";
  EZ_ASSIGN(const auto types, load_agent_types(std::filesystem::exists(file) ? file : ""));
  std::vector<std::string> names;
  for (const orchestration::AgentType& type : types.types)
    names.insert(names.end(), type.models.begin(), type.models.end());
  return names;
}

Result<std::vector<models::ModelNote>> ask_server(const Session& session, const std::string& data,
                                                  const std::string& url,
                                                  const std::vector<std::string>& names) {
  EZ_ASSIGN(const auto api, session.connect(config::Endpoint{url, "", data + "/token", "", "", data}));
  Value::List given(names.begin(), names.end());
  const Result<Value> answer = api->post("/v1/providers/check", Value(Value::Map{{"models", Value(given)}}));
  std::vector<models::ModelNote> notes;
  // An older server has no such question; one that does not answer is another finding's matter.
  const Value* items = answer.ok() ? answer->find("items") : nullptr;
  for (std::size_t i = 0; items != nullptr && items->is_list() && i < items->as_list().size(); ++i) {
    const Value& note = items->as_list()[i];
    notes.push_back({std::string(note.string_or("text", "")), std::string(note.string_or("advice", ""))});
  }
  return notes;
}

}  // namespace

Result<std::vector<models::ModelNote>> examine_models(const Session& session, const std::string& data) {
  EZ_ASSIGN(const std::vector<std::string> names, models_of_agents(data));
  const auto server = find_server(data);
  if (server.ok() && *server) return ask_server(session, data, (*server)->url, names);
  EZ_ASSIGN(const models::ModelsConfig config, load_local_models(data));
  if (config.providers.empty()) return std::vector<models::ModelNote>();
  http::StreamClientOptions http_options;
  http_options.user_agent = "ez/" + session.ports.version;
  EZ_ASSIGN(const auto http, http::StreamClient::start(http_options));
  return models::check_models(config, *http, names, system_clock().now_ms());
}

}  // namespace ez::cli
