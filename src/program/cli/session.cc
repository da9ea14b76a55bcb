#include "cli/session.h"

#include <chrono>
#include <filesystem>
#include <mutex>
#include <thread>

#include "base/environment_text.h"
#include "base/json.h"
#include "cli/fallback_api.h"
#include "cli/logins.h"
#include "cli/saved_text.h"
#include "cli/server_file.h"
#include "http/url.h"

namespace ez::cli {
namespace {

constexpr std::chrono::seconds kReaderPatience{15};  // with a server that is starting or ending
constexpr std::chrono::milliseconds kReaderPause{50};

// Adds the namespace to every request. Without one, it first asks the server for the caller's own.
class NamespacedApi final : public Api {
 public:
  NamespacedApi(std::unique_ptr<Api> api, std::optional<std::string> name)
      : api_(std::move(api)), name_space_(std::move(name)) {}

  Result<Value> get(const std::string& target) override {
    EZ_ASSIGN(const std::string whole, named(target));
    return api_->get(whole);
  }
  Result<Value> post(const std::string& target, const Value& body) override {
    EZ_ASSIGN(const std::string whole, named(target));
    return api_->post(whole, body);
  }
  Result<Value> remove(const std::string& target) override {
    EZ_ASSIGN(const std::string whole, named(target));
    return api_->remove(whole);
  }
  Status put_file(const std::string& target, const std::string& path) override {
    EZ_ASSIGN(const std::string whole, named(target));
    return api_->put_file(whole, path);
  }
  Status download(const std::string& target, const Sink& sink) override {
    EZ_ASSIGN(const std::string whole, named(target));
    return api_->download(whole, sink);
  }
  Status stream(const std::string& target, const std::string& last_id,
                const std::function<bool(const ApiEvent&)>& on_event) override {
    EZ_ASSIGN(const std::string whole, named(target));
    return api_->stream(whole, last_id, on_event);
  }
  [[nodiscard]] bool has_own_shell() const override { return api_->has_own_shell(); }
  void cancel() override { api_->cancel(); }

  Result<std::string> name_space() override {
    const std::lock_guard lock(mutex_);
    if (name_space_) return *name_space_;
    const auto caller = api_->get("/v1/auth/whoami");
    // A task's key may not ask.
    if (!caller.ok() && caller.error().code() != Code::PermissionDenied) return caller.error();
    const std::string_view home = caller.ok() ? caller->string_or("home_namespace", "") : "";
    return name_space_.emplace(home == "default" ? "" : home);
  }

 private:
  [[nodiscard]] Result<std::string> named(const std::string& target) {
    const bool is_probe = target == "/healthz" || target == "/readyz";
    if (is_probe || target.find("namespace=") != std::string::npos) return target;
    EZ_ASSIGN(const std::string name, name_space());
    if (name.empty()) return target;
    return target + (target.find('?') == std::string::npos ? "?" : "&") + "namespace=" + encode(name);
  }
  const std::unique_ptr<Api> api_;
  std::mutex mutex_;
  std::optional<std::string> name_space_;  // guarded by mutex_
};

std::unique_ptr<Api> in_namespace(std::unique_ptr<Api> api, const std::string& name_space) {
  if (name_space.empty()) return api;
  return std::make_unique<NamespacedApi>(std::move(api), name_space);
}

bool is_background_server(const config::Endpoint& endpoint) {
  const auto found = find_server(endpoint.data);
  const ServerFile server = found.ok() ? found->value_or(ServerFile()) : ServerFile();
  return server.background && server.url == endpoint.url;
}

// A server that a command started ends with that command, also while another one reads from it.
Result<std::unique_ptr<Api>> connect_reader(const Session& session, const Arguments& arguments,
                                            const config::Endpoint& endpoint, const WorkerNeeds& needs) {
  const bool may_end = is_background_server(endpoint) || !Session::endpoint(arguments).ok();
  EZ_ASSIGN(auto api, session.connect(endpoint, needs));
  if (!may_end) return api;
  return with_fallback(std::move(api),
                       [reader = session, arguments, endpoint]() mutable -> std::unique_ptr<Api> {
                         if (is_background_server(endpoint)) return nullptr;
                         auto other = reader.connect(arguments);
                         return other.ok() ? std::move(*other) : nullptr;
                       });
}

}  // namespace

Result<std::string> Session::data_dir(const Arguments& arguments) {
  std::string data = arguments.text("data", environment_text("EZ_DATA"));
  if (data.empty()) {
    const std::string state = environment_text("XDG_STATE_HOME");
    const std::string home = environment_text("HOME");
    if (!state.empty()) {
      data = state + "/ez";
    } else if (!home.empty()) {
      data = home + "/.local/state/ez";
    } else {
      return Error(Code::InvalidArgument,
                   "there is no data directory: neither --data nor EZ_DATA nor HOME is set");
    }
  }
  std::error_code failed;
  const auto absolute = std::filesystem::absolute(data, failed).lexically_normal();
  if (failed) return Error(Code::InvalidArgument, "the data directory " + data + ": " + failed.message());
  std::string text = absolute.string();
  while (text.size() > 1 && text.back() == '/') text.pop_back();
  return text;
}

std::string Session::name_space(const Arguments& arguments, std::string_view of_file) {
  if (arguments.has("namespace")) return arguments.text("namespace");
  if (!of_file.empty() && of_file != "default") return std::string(of_file);
  return environment_text("EZ_NAMESPACE");
}

Result<config::Endpoint> Session::endpoint(const Arguments& arguments) {
  return personal_endpoint(arguments);
}

Result<config::Endpoint> machine_endpoint(const Arguments& arguments) {
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  config::Endpoint endpoint;
  endpoint.data = data;
  endpoint.ca_file = arguments.text("ca-file", environment_text("EZ_CA_FILE"));
  endpoint.url = arguments.text("server", environment_text("EZ_SERVER"));
  if (endpoint.url.empty()) {
    EZ_ASSIGN(const auto found, find_server(data));
    if (!found) {
      return Error(Code::ServerUnreachable, "no server runs on the data directory " + data,
                   "Start one with `ez up`, or name one with --server or EZ_SERVER.");
    }
    endpoint.url = found->url;
  }
  endpoint.name_space = Session::name_space(arguments);
  if (arguments.has("token-file")) {
    endpoint.token_file = arguments.text("token-file");
  } else {
    endpoint.token = trimmed(as_text(environment_text("EZ_TOKEN")));
    if (endpoint.token.empty()) endpoint.token_file = data + "/token";
  }
  return endpoint;
}

Result<std::unique_ptr<Api>> Session::connect_if_running(const Arguments& arguments) const {
  const auto found = endpoint(arguments);
  if (found.ok()) return connect(*found);
  if (found.error().code() != Code::ServerUnreachable) return found.error();
  return std::unique_ptr<Api>();
}

Result<std::unique_ptr<Api>> Session::connect(const Arguments& arguments) {
  return connect(arguments, {}, {});
}

Result<std::unique_ptr<Api>> Session::connect(const Arguments& arguments,
                                              const std::vector<std::string>& agent_types,
                                              const std::vector<std::string>& shown) {
  auto found = endpoint(arguments);
  if (found.ok() && when_idle == WhenIdle::kRead)
    return connect_reader(*this, arguments, *found, {agent_types, shown});
  if (found.ok()) return connect(*found, {agent_types, shown});
  if (found.error().code() != Code::ServerUnreachable || when_idle == WhenIdle::kRefuse) return found.error();
  EZ_ASSIGN(const std::string data, data_dir(arguments));
  std::error_code failed;
  if (when_idle != WhenIdle::kCreate && !std::filesystem::exists(data + "/log", failed)) {
    return Error(Code::ServerUnreachable,
                 "no server runs on the data directory " + data + ", and none ever did",
                 "`ez run FILE --follow` runs a workflow; `ez up` starts a server that stays.");
  }
  if (when_idle != WhenIdle::kRead) {
    EZ_ASSIGN(started_, start_server(data, agent_types, shown));
    err << started_.notice;
    reads_data_ = false;
    EZ_ASSIGN(found, endpoint(arguments));
    return connect(*found, {agent_types, shown});
  }
  auto reader = ports.read_data ? ports.read_data(data) : Result<std::unique_ptr<Api>>(found.error());
  const auto until = std::chrono::steady_clock::now() + kReaderPatience;
  while (!reader.ok() && reader.error().code() == Code::DataDirLocked) {
    if (std::chrono::steady_clock::now() >= until) {
      return Error(Code::ServerUnreachable,
                   "a server is just starting or ending on the data directory " + data,
                   "Try again in a moment.");
    }
    std::this_thread::sleep_for(kReaderPause);
    if (found = endpoint(arguments); found.ok())
      return connect_reader(*this, arguments, *found, {agent_types, shown});
    reader = ports.read_data(data);
  }
  if (!reader.ok()) return reader.error();
  reads_data_ = true;
  return in_namespace(std::move(reader).value(), name_space(arguments));
}

Result<std::unique_ptr<Api>> Session::connect(const config::Endpoint& endpoint,
                                              const WorkerNeeds& needs) const {
  EZ_ASSIGN(const config::Endpoint current, refreshed(endpoint, ports));
  auto api = ports.connect(current);
  if (api.ok()) use_own_shell(**api, current, ports, needs, err);
  if (api.ok() && endpoint.name_space.empty() && may_be_account(current))
    return std::unique_ptr<Api>(std::make_unique<NamespacedApi>(std::move(api).value(), std::nullopt));
  if (api.ok()) return in_namespace(std::move(api).value(), endpoint.name_space);
  std::error_code failed;
  if (api.error().code() != Code::IoFailed || endpoint.token_file.empty() ||
      std::filesystem::exists(endpoint.token_file, failed))
    return api;
  return Error(Code::IoFailed, api.error().message(),
               "Sign in with `ez login " + endpoint.url + "`, or give a token: EZ_TOKEN, --token-file.");
}

Error needs_linux(std::string_view what) {
  return Error(Code::NeedsLinux,
               std::string(what) + " needs Linux; this ez has only the commands of a client");
}

int Session::print_json(const Value& value) {
  out << to_json(value) << "\n";
  return kExitOk;
}

int Session::print_items(const Value::List& items) { return print_json(Value::Map{{"items", items}}); }

int Session::print_answer(const Arguments& arguments, const Value& answer, const std::string& text) {
  if (arguments.has("json")) return print_json(answer);
  out << text;
  return kExitOk;
}

void Session::say_nothing_moves() {
  if (!reads_data_ || said_nothing_moves_) return;
  said_nothing_moves_ = true;
  out.flush();
  err << "No server runs, so nothing moves: this is how it was left. `ez up` goes on with it.\n";
}

void Session::end_started(const Arguments& arguments) {
  if (!started_.ours) return;
  const StartedServer server = std::exchange(started_, {});
  const auto found = machine_endpoint(arguments);
  const auto api = found.ok() ? ports.connect(*found) : Result<std::unique_ptr<Api>>(found.error());
  const auto data = data_dir(arguments);
  const auto say = [&](const std::string& text) {
    if (!arguments.has("json")) err << text << "\n";
  };
  end_own_server(server, api.ok() ? api->get() : nullptr, {data.ok() ? *data : "", "", keeps_started_, say});
}

Result<Value::List> list_all(Api& api, const std::string& target, std::size_t most) {
  Value::List items;
  std::string cursor;
  do {
    std::string page = target + (target.find('?') == std::string::npos ? "?" : "&") + "limit=500";
    if (!cursor.empty()) page += "&cursor=" + encode(cursor);
    EZ_ASSIGN(const Value answer, api.get(page));
    const Value* list = answer.find("items");
    if (list == nullptr || !list->is_list())
      return Error(Code::Internal, "the answer to " + target + " is not a list");
    for (const Value& item : list->as_list()) {
      if (items.size() == most) return items;
      items.push_back(item);
    }
    cursor = answer.string_or("next_cursor", "");
  } while (!cursor.empty());
  return items;
}

std::string encode(std::string_view text) { return http::percent_encode(text); }

std::string run_target(std::string_view run, std::string_view rest) {
  return "/v1/runs/" + encode(run) + std::string(rest);
}

std::string task_target(std::string_view run, std::string_view task, std::string_view rest) {
  return run_target(run) + "/tasks/" + encode(task) + std::string(rest);
}

}  // namespace ez::cli
