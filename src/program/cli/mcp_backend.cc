#include "cli/mcp_backend.h"

#include <sys/wait.h>

#include "cli/api_over_http.h"
#include "cli/logins.h"

namespace ez::cli {

Result<Value> McpBackend::get(const std::string& target) {
  EZ_ASSIGN(const auto api, connection());
  return api->get(target);
}

Result<Value> McpBackend::poll(const std::string& target) {
  EZ_ASSIGN(const auto api, connection(/*may_start=*/false));
  return api->get(target);
}

Result<Value> McpBackend::post(const std::string& target, const Value& body) {
  EZ_ASSIGN(const auto api, connection());
  return api->post(target, body);
}

Result<std::shared_ptr<Api>> McpBackend::connection(bool may_start) {
  const std::lock_guard lock(mutex_);
  if (aborted_) return Error(Code::CallCancelled, "the client has gone");
  if (started_.ours && ::waitpid(static_cast<pid_t>(started_.pid), nullptr, WNOHANG) != 0) started_ = {};
  auto found = Session::endpoint(arguments_);
  if (!found.ok() && found.error().code() == Code::ServerUnreachable) {
    if (!may_start) {
      return Error(Code::ServerUnreachable, "the ez server has stopped, and its runs wait until it is back",
                   "Ask the user whether to go on. Your next call of any ez tool starts the server again.");
    }
    EZ_ASSIGN(const std::string data, Session::data_dir(arguments_));
    EZ_ASSIGN(started_, start_server(data, {}));
    found = Session::endpoint(arguments_);
  }
  if (!found.ok()) return found.error();
  EZ_ASSIGN(const config::Endpoint current, refreshed(*found, session_.ports));
  if (api_ && current.url == endpoint_.url && current.token == endpoint_.token) return api_;
  Ports ports = session_.ports;
  ports.connect = [this](const config::Endpoint& endpoint) {
    return agent_api_over_http(endpoint, client_());
  };
  EZ_ASSIGN(api_, Session(ports, session_.err, session_.err).connect(current));
  endpoint_ = current;
  return api_;
}

void McpBackend::abort_calls() {
  const std::lock_guard lock(mutex_);
  aborted_ = true;
  if (api_) api_->cancel();
}

void McpBackend::end_started() {
  if (!started_.ours) return;
  const auto found = machine_endpoint(arguments_);
  if (!found.ok() || found->url != started_.url) return;
  const auto api = session_.ports.connect(*found);
  if (api.ok())
    end_own_server(started_, api->get(), {found->data, "", false, [this](const std::string& text) {
                                            session_.err << text << "\n";
                                          }});
}

}  // namespace ez::cli
