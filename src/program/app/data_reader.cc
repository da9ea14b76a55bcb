#include "app/data_reader.h"

#include <optional>

#include "api/api.h"
#include "base/clock.h"
#include "base/random.h"
#include "cli/api_over_http.h"
#include "datadir/format/data_formats.h"
#include "datadir/format/encrypted_log.h"
#include "datadir/stores.h"
#include "engine/engine.h"
#include "git/mirror/borrowing.h"
#include "http/server.h"
#include "log/disk_posix.h"
#include "log/read_only_log.h"
#include "messaging/stored_triggers.h"
#include "observability/store.h"
#include "security/token_file.h"
#include "telemetry/metrics.h"

namespace ez::app {
namespace {

// The API of a server on a log that is only read, behind a port of the loopback and a token of its own, whose
// holder may look and do nothing else.
class DataReader final : public cli::Api {
 public:
  ~DataReader() override {
    client_.reset();
    if (api_) api_->observe(nullptr);
    if (server_) server_->stop(std::chrono::milliseconds(0));
    if (engine_) engine_->stop();
    server_.reset();
    api_.reset();
    engine_.reset();
  }

  Status open(const std::string& data, const std::string& version) {
    data_ = data;
    {
      // What opening the stores tidies up must not meet a server that begins to write.
      EZ_ASSIGN(const auto lock, log::posix_disk().lock_existing(data + "/log/LOCK"));
      EZ_TRY(datadir::check_data_readable(data, version));
      EZ_ASSIGN(history_, storage::History::open(data));
      EZ_ASSIGN(blobs_, storage::BlobStore::open(data, {}, system_clock()));
      EZ_ASSIGN(logs_, storage::AttemptLogs::open(data, {}));
      agents::repair_all_borrowing(data + "/mirrors");
    }
    EZ_ASSIGN(auto log, log::open_read_only_log(log::posix_disk(), data + "/log"));
    EZ_ASSIGN(keys_, datadir::existing_data_keys(data));
    log = datadir::encrypted_log(std::move(log), keys_.get(), "log");
    if (keys_) {
      history_->encrypt_with(*keys_);
      blobs_->encrypt_with(*keys_);
    }
    engine_ = std::make_unique<engine::Engine>(engine::KernelOptions{}, std::move(log), *history_, nullptr,
                                               system_clock(), system_random());
    EZ_TRY(engine_->start());
    api::Services services{*engine_, *history_, *blobs_, *logs_, metrics_, system_clock(), version, data};
    telemetry_store_ = std::make_unique<observability::Store>(data, observability::Store::Mode::kReadOnly);
    services.telemetry_store = telemetry_store_.get();
    api_ = std::make_unique<api::Api>(std::move(services));
    http::Router router;
    api_->add_routes(router);
    std::string secret;
    for (int i = 0; i < 4; ++i) secret += std::to_string(system_random().next());
    security::Principal reader;
    reader.id = "token:local";  // whoever can read the directory has its token
    reader.roles = {{security::Role::kViewer, "*"}};
    http::ServerOptions settings;
    settings.on_access = api_->on_access();
    EZ_ASSIGN(server_, http::Server::start(
                           std::move(settings), std::move(router),
                           http::Gate(std::make_shared<security::TokenAuthenticator>(secret, reader), {})));
    api_->observe(server_.get());
    config::Endpoint endpoint;
    endpoint.url = "http://127.0.0.1:" + std::to_string(server_->port());
    endpoint.token = secret;
    EZ_ASSIGN(client_, cli::api_over_http(endpoint));
    return {};
  }

  Result<Value> get(const std::string& target) override {
    constexpr std::string_view kTriggers = "/v1/triggers?namespace=";
    return target.starts_with(kTriggers) ? list_triggers(target.substr(kTriggers.size()))
                                         : client_->get(target);
  }
  Result<Value> post(const std::string& target, const Value& body) override {
    return client_->post(target, body);
  }
  Result<Value> remove(const std::string& target) override { return client_->remove(target); }
  Status put_file(const std::string& target, const std::string& path) override {
    return client_->put_file(target, path);
  }
  Status download(const std::string& target, const Sink& sink) override {
    return client_->download(target, sink);
  }
  Status stream(const std::string& target, const std::string& last_id,
                const std::function<bool(const cli::ApiEvent&)>& on_event) override {
    return client_->stream(target, last_id, on_event);
  }
  void cancel() override { client_->cancel(); }

 private:
  // For an export. They are in the queue's log, which nothing else here has to read.
  Result<Value> list_triggers(const std::string& name_space) const {
    Value::List items;
    if (datadir::holds_log(data_ + "/queue")) {
      EZ_ASSIGN(auto messages, log::open_read_only_log(log::posix_disk(), data_ + "/queue"));
      EZ_ASSIGN(const auto bus,
                queue::EmbeddedBus::open(datadir::encrypted_log(std::move(messages), keys_.get(), "queue")));
      EZ_ASSIGN(const auto triggers, messaging::stored_triggers(*bus));
      for (const messaging::TriggerSpec& trigger : triggers) {
        if (trigger.name_space == name_space) items.push_back(messaging::trigger_settings(trigger));
      }
    }
    return Value(Value::Map{{"items", std::move(items)}});
  }

  std::string data_;
  telemetry::Registry metrics_;
  std::unique_ptr<security::Keyring> keys_;
  std::unique_ptr<storage::History> history_;
  std::unique_ptr<storage::BlobStore> blobs_;
  std::unique_ptr<storage::AttemptLogs> logs_;
  std::unique_ptr<observability::Store> telemetry_store_;
  std::unique_ptr<engine::Engine> engine_;
  std::unique_ptr<api::Api> api_;
  std::unique_ptr<http::Server> server_;
  std::unique_ptr<cli::Api> client_;
};

}  // namespace

Result<std::unique_ptr<cli::Api>> read_data(const std::string& data, const std::string& version) {
  auto reader = std::make_unique<DataReader>();
  EZ_TRY(reader->open(data, version));
  return std::unique_ptr<cli::Api>(std::move(reader));
}

}  // namespace ez::app
