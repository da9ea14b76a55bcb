#include "cli/logins.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>

#include "base/clock.h"
#include "base/environment_text.h"
#include "base/json.h"
#include "base/unique_fd.h"
#include "security/crypto/private_file.h"

namespace ez::cli {
namespace {

std::string login_path(const std::string& data) { return data + "/login.json"; }

std::string_view without_last_slashes(std::string_view url) {
  return url.substr(0, url.find_last_not_of('/') + 1);
}

// What all tokens of one session begin with.
std::string_view session_part(std::string_view token) { return token.substr(0, token.find('_', 4)); }

Result<UniqueFd> lock_login(const std::string& data) {
  const std::string path = data + "/login.lock";
  UniqueFd lock(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!lock.valid() || ::flock(lock.get(), LOCK_EX) != 0)
    return system_error(Code::IoFailed, Code::DiskFull, "lock " + path, errno);
  return lock;
}

}  // namespace

void Login::take_tokens(const Value& answer) {
  const std::int64_t now = system_clock().now_ms();
  const std::int64_t lifetime_ms = answer.int_or("expires_in_s", 0) * 1000;
  token = answer.string_or("token", "");
  refresh_token = answer.string_or("refresh_token", "");
  refresh_at_ms = now + lifetime_ms / 2;
  expires_ms = now + lifetime_ms;
}

Result<std::optional<Login>> read_login(const std::string& data) {
  const std::string path = login_path(data);
  if (::access(path.c_str(), F_OK) != 0) return std::optional<Login>();
  EZ_ASSIGN(const std::string text, security::read_private_file(path));
  const auto saved = parse_json(text);
  if (!saved.ok() || saved->string_or("token", "").empty())
    return Error(Code::IoFailed, path + " is damaged", "`ez login URL` replaces it, `ez logout` removes it.");
  Login login;
  login.url = saved->string_or("url", "");
  login.ca_file = saved->string_or("ca_file", "");
  login.local = saved->bool_or("local", false);
  login.user = saved->string_or("user", "");
  login.token = saved->string_or("token", "");
  login.refresh_token = saved->string_or("refresh_token", "");
  login.refresh_at_ms = saved->int_or("refresh_at_ms", 0);
  login.expires_ms = saved->int_or("expires_ms", 0);
  return std::optional(std::move(login));
}

Status save_login(const std::string& data, const Login& login) {
  const Value::Map saved{{"url", login.url},
                         {"ca_file", login.ca_file},
                         {"local", login.local},
                         {"user", login.user},
                         {"token", login.token},
                         {"refresh_token", login.refresh_token},
                         {"refresh_at_ms", login.refresh_at_ms},
                         {"expires_ms", login.expires_ms}};
  return security::replace_private_file(login_path(data), to_json(saved) + "\n");
}

Status forget_login(const std::string& data) {
  const std::string path = login_path(data);
  if (::unlink(path.c_str()) == 0 || errno == ENOENT) return {};
  return system_error(Code::IoFailed, Code::IoFailed, "remove " + path, errno);
}

bool may_be_account(const config::Endpoint& endpoint) {
  if (!endpoint.token.empty())
    return endpoint.token.starts_with("ezs_") || endpoint.token.starts_with("ezk_");
  return !endpoint.token_file.empty() && endpoint.token_file != endpoint.data + "/token";
}

bool names_server(const Arguments& arguments) {
  return arguments.has("server") || !environment_text("EZ_SERVER").empty();
}

Result<config::Endpoint> personal_endpoint(const Arguments& arguments) {
  if (arguments.has("token-file") || !environment_text("EZ_TOKEN").empty())
    return machine_endpoint(arguments);
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  EZ_ASSIGN(const auto login, read_login(data));
  if (!login) return machine_endpoint(arguments);
  Arguments completed = arguments;
  if (!names_server(arguments) && !login->local) completed.add("server", login->url);
  EZ_ASSIGN(config::Endpoint endpoint, machine_endpoint(completed));
  if (names_server(arguments) && without_last_slashes(endpoint.url) != without_last_slashes(login->url))
    return endpoint;
  endpoint.token = login->token;
  endpoint.token_file.clear();
  endpoint.data = data;
  if (endpoint.ca_file.empty()) endpoint.ca_file = login->ca_file;
  return endpoint;
}

Result<config::Endpoint> refreshed(config::Endpoint endpoint, const Ports& ports) {
  if (!endpoint.token.starts_with("ezs_") || ::access(login_path(endpoint.data).c_str(), W_OK) != 0)
    return endpoint;
  EZ_ASSIGN(const UniqueFd lock, lock_login(endpoint.data));
  EZ_ASSIGN(auto login, read_login(endpoint.data));
  if (!login || session_part(login->token) != session_part(endpoint.token)) return endpoint;
  const std::int64_t now = system_clock().now_ms();
  if (!login->refresh_token.empty() && now >= login->refresh_at_ms) {
    EZ_ASSIGN(const auto api, ports.connect(endpoint));
    const auto answer = api->post("/v1/signin/refresh", Value::Map{{"refresh_token", login->refresh_token}});
    if (answer.ok()) {
      login->take_tokens(*answer);
      EZ_TRY(save_login(endpoint.data, *login));
    } else if (answer.error().code() == Code::SignInFailed || now >= login->expires_ms) {
      return answer.error();
    }
  }
  endpoint.token = login->token;
  return endpoint;
}

}  // namespace ez::cli
