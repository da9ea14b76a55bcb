#include "app/cluster/standby.h"

#include <algorithm>
#include <filesystem>
#include <mutex>
#include <shared_mutex>

#include "api/api.h"
#include "app/abuse_limits.h"
#include "app/access_control.h"
#include "app/cluster/member_stores.h"
#include "app/retention_rules.h"
#include "cluster/relay/caller.h"
#include "identity/authenticator.h"
#include "identity/identity.h"
#include "secrets/master_key.h"
#include "security/token_file.h"

namespace ez::app {
namespace {

constexpr char kMaxStalenessHeader[] = "Ez-Max-Staleness-Ms";

// The lists and views of runs and workflows: what log and history alone answer.
bool follows_from_log(std::string_view path) {
  return std::ranges::count(path, '/') <= 3 &&
         (path.starts_with("/v1/runs") || path.starts_with("/v1/workflows"));
}

// Accounts that are opened anew when their file changes.
class ReopenedAccounts final : public security::Authenticator {
 public:
  explicit ReopenedAccounts(std::string token)
      : token_(std::make_shared<security::TokenAuthenticator>(std::move(token))) {}

  void use(std::unique_ptr<identity::Identity> accounts) {
    const std::unique_lock lock(mutex_);
    accounts_.swap(accounts);
  }
  [[nodiscard]] bool is_open() const { return accounts_ != nullptr; }  // not beside use()

  Result<std::shared_ptr<const security::Principal>> authenticate(std::string_view token) const override {
    const std::shared_lock lock(mutex_);
    if (!accounts_) return token_->authenticate(token);
    return identity::AccountAuthenticator(accounts_->realm, token_).authenticate(token);
  }

 private:
  const std::shared_ptr<const security::Authenticator> token_;
  mutable std::shared_mutex mutex_;
  std::unique_ptr<identity::Identity> accounts_;
};

class WarmStandby final : public Standby {
 public:
  WarmStandby(const cli::ServeOptions& options, cluster::Member& member, cluster::SharedFiles& files,
              security::SecurityFile security_file)
      : options_(options), member_(member), files_(files), security_file_(std::move(security_file)) {}

  ~WarmStandby() override {
    member_.observe(nullptr);
    if (server_) server_->stop(std::chrono::milliseconds(0));
    if (!engine_) return;
    engine_->stop();
    // So that the next start needs nothing of the archive.
    if (!engine_->failure()) (void)engine_->projector().flush(log_->applied());
  }

  Status open(cluster::Backing& backing) {
    if (files_.has("data.keys")) {
      EZ_ASSIGN(stores_.keys, configured_data_keys(options_.data, security_file_));
    }
    EZ_ASSIGN(log_, open_member_stores(options_.data, backing, nullptr, stores_));
    engine::KernelOptions kernel;
    kernel.follows = true;
    engine_ = std::make_unique<engine::Engine>(kernel, std::move(stores_.log), *stores_.history,
                                               stores_.blobs.get(), system_clock(), system_random());
    EZ_TRY(engine_->start());
    member_.observe(log_);
    housekeeping_ = std::make_unique<Housekeeping>(options_.data, *stores_.history, *stores_.blobs,
                                                   *stores_.logs, system_clock());
    learn_retention_rules(*engine_, *housekeeping_, options_.retain_days, options_.retain_runs);
    EZ_TRY(serve_reads(backing.secret));
    return refresh();
  }

  std::optional<Error> failure() const override {
    if (policy_time() != policy_time_) return Error(Code::ShuttingDown, "security.yaml has changed");
    return engine_->failure();
  }

  bool keep_house() override {
    learn_retention_rules(*engine_, *housekeeping_, options_.retain_days, options_.retain_runs);
    return housekeeping_->step();
  }

  // Those who wait meanwhile share the next look at the store.
  Status refresh() override {
    const std::uint64_t begun_before = refreshes_;
    const std::lock_guard lock(refreshing_);
    if (refreshes_ == begun_before) {
      ++refreshes_;
      refreshed_ = reopen_accounts();
    }
    return refreshed_;
  }

  cluster::OwnAnswer answer(const http::Head& head, const std::string& caller) override {
    const std::optional<http::ClientAnswer> ask_leader;
    const std::string_view path = std::string_view(head.target).substr(0, head.target.find('?'));
    const bool only_here = path == "/metrics";
    const std::uint64_t allowed_ms =
        cluster::leading_number(head.headers.find(kMaxStalenessHeader).value_or(""));
    if (!only_here && (!follows_from_log(path) || age_ms() > allowed_ms)) return ask_leader;
    // A caller chooses how old the runs may be, but not how old the list of revoked keys.
    if (!security::same_secret(head.headers.find("Authorization").value_or(""), with_token_) &&
        !refresh().ok()) {
      if (!only_here) return ask_leader;
      return Error(Code::ClusterUnreachable, "without the cluster's store this member cannot check a key");
    }
    const std::uint64_t staleness_ms = age_ms();
    if (!only_here && staleness_ms > allowed_ms) return ask_leader;
    http::ClientRequest request;
    request.target = head.target;
    request.timeout = std::chrono::seconds(2);
    request.headers.emplace_back(cluster::kCallerHeader, caller);
    for (const char* name : {"Authorization", "Accept", "Origin", "X-Request-Id"}) {
      if (const auto value = head.headers.find(name)) request.headers.emplace_back(name, *value);
    }
    auto given = client_->send(request);
    if (!given.ok()) return ask_leader;  // the leader has the last word on what is refused or not there
    given->headers.add("Ez-Staleness-Ms", std::to_string(staleness_ms));
    return std::optional(std::move(*given));
  }

 private:
  Status reopen_accounts() {
    EZ_TRY(files_.restore([this] { accounts_->use(nullptr); }));
    if (!accounts_->is_open()) {
      EZ_ASSIGN(const auto master, secrets::open_master_key(security_file_, options_.data));
      EZ_ASSIGN(auto opened, identity::Identity::open(options_.data, security_file_, *access_.authorizer,
                                                      master, system_clock()));
      accounts_->use(std::move(opened));
    }
    return {};
  }

  std::uint64_t age_ms() const {
    const std::int64_t known_us = log_->complete_at_us();
    return static_cast<std::uint64_t>((system_clock().monotonic_us() - known_us) / 1000 + 1);
  }

  std::filesystem::file_time_type policy_time() const {
    std::error_code absent;
    return std::filesystem::last_write_time(security_file_path(options_), absent);
  }

  Status serve_reads(const std::string& secret) {
    EZ_ASSIGN(access_, start_access_control(security_file_, options_));
    EZ_ASSIGN(const AbuseLimits limits, read_abuse_limits(security_file_, options_.tls));
    EZ_ASSIGN(const std::string token, security::read_token(options_.data + "/token"));
    with_token_ = "Bearer " + token;
    accounts_ = std::make_shared<ReopenedAccounts>(token);
    api::Services services{*engine_, *stores_.history, *stores_.blobs,   *stores_.logs,
                           metrics_, system_clock(),   options_.version, options_.data};
    services.authorizer = access_.authorizer;
    api_ = std::make_unique<api::Api>(std::move(services));
    http::Router router;
    api_->add_routes(router);
    http::ServerOptions settings;
    settings.on_access = api_->on_access();
    settings.before_gate = [secret](http::Request& request) -> Status {
      if (!request.headers.find(cluster::kCallerHeader))
        return Error(Code::NotLeader, "this port is the relay's");
      return cluster::adopt_caller(secret, nullptr, request);
    };
    const http::GateOptions gate{{},
                                 options_.origins,
                                 access_.authorizer,
                                 std::make_shared<http::Limiter>(limits.callers, system_clock())};
    EZ_ASSIGN(server_,
              http::Server::start(std::move(settings), std::move(router), http::Gate(accounts_, gate)));
    http::ClientOptions here;
    here.server = "http://127.0.0.1:" + std::to_string(server_->port());
    EZ_ASSIGN(client_, http::Client::create(std::move(here)));
    return {};
  }

  const cli::ServeOptions& options_;
  cluster::Member& member_;
  cluster::SharedFiles& files_;
  const security::SecurityFile security_file_;
  const std::filesystem::file_time_type policy_time_ = policy_time();
  std::string with_token_;  // the Authorization of the server's token
  std::mutex refreshing_;
  std::atomic<std::uint64_t> refreshes_{0};
  Status refreshed_;  // the outcome of the last
  telemetry::Registry metrics_;
  Stores stores_;
  cluster::ReplicatedLog* log_ = nullptr;  // the engine's
  AccessControl access_;
  std::shared_ptr<ReopenedAccounts> accounts_;
  std::unique_ptr<Housekeeping> housekeeping_;
  std::unique_ptr<engine::Engine> engine_;
  std::unique_ptr<api::Api> api_;
  std::unique_ptr<http::Server> server_;
  std::unique_ptr<http::Client> client_;
};

}  // namespace

Result<std::unique_ptr<Standby>> Standby::start(const cli::ServeOptions& options, cluster::Backing& backing,
                                                cluster::Member& member, cluster::SharedFiles& files) {
  EZ_ASSIGN(security::SecurityFile security_file, load_security_file(options));
  auto standby = std::make_unique<WarmStandby>(options, member, files, std::move(security_file));
  EZ_TRY(standby->open(backing));
  return std::unique_ptr<Standby>(std::move(standby));
}

}  // namespace ez::app
