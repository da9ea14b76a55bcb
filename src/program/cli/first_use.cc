#include "cli/first_use.h"

#include <filesystem>

namespace ez::cli {

Status create_data_directory(Session& session, const Arguments& arguments) {
  if (Session::endpoint(arguments).ok()) return {};
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  std::error_code failed;
  if (std::filesystem::exists(data + "/log", failed)) return {};
  EZ_ASSIGN(const StartedServer server, start_server(data, {}));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  if (server.ours) end_own_server(server, api.get(), {data, "", false, [](const std::string&) {}});
  return {};
}

}  // namespace ez::cli
