#include "serving/cluster/reception.h"

#include <shared_mutex>

#include "base/json.h"
#include "cluster/relay/caller.h"
#include "identity/authenticator.h"
#include "identity/identity.h"
#include "secrets/master_key.h"
#include "security/token_file.h"
#include "serving/abuse_limits.h"

namespace ez::serving {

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

Result<http::ClientAnswer> OwnPort::ask(const http::Head& head, const std::string& caller) const {
  http::ClientRequest request;
  request.target = head.target;
  request.timeout = std::chrono::seconds(2);
  request.headers.emplace_back(cluster::kCallerHeader, caller);
  for (const char* name :
       {"Authorization", "Accept", "Origin", "X-Request-Id", "X-Prometheus-Scrape-Timeout-Seconds"}) {
    if (const auto value = head.headers.find(name)) request.headers.emplace_back(name, *value);
  }
  return client->send(request);
}

void OwnPort::close() const {
  if (server) server->stop(std::chrono::milliseconds(0));
}

Reception::Reception(const config::ServeOptions& options, std::string secret, cluster::SharedFiles& files,
                     security::SecurityFile security_file)
    : options_(options),
      secret_(std::move(secret)),
      files_(files),
      security_file_(std::move(security_file)) {}

Reception::~Reception() { status_gate_.close(); }

Result<std::unique_ptr<Reception>> Reception::open(const config::ServeOptions& options, std::string secret,
                                                   cluster::SharedFiles& files,
                                                   security::AuditReplica& audit) {
  EZ_ASSIGN(security::SecurityFile file, load_security_file(options));
  std::unique_ptr<Reception> made(new Reception(options, std::move(secret), files, std::move(file)));
  EZ_ASSIGN(made->access_, start_access_control(made->security_file_, options, &audit));
  EZ_ASSIGN(const std::string token, security::read_token(options.data + "/token"));
  made->with_token_ = "Bearer " + token;
  made->accounts_ = std::make_shared<ReopenedAccounts>(token);
  // It only says yes: the store is asked on the relay's thread, which may block.
  const auto admit = [](http::Request& request, http::Responder answer) {
    if (request.host_checked) {
      answer.empty(200);
    } else {
      answer.problem(Error(Code::HostRefused, "the server is not known under that name"));
    }
  };
  http::Router router;
  router.add({http::Method::kGet, std::string(cluster::kStatusPath), security::Permission::kAdminRead, admit,
              "Whether the caller may see the cluster"});
  EZ_ASSIGN(made->status_gate_, made->serve(std::move(router), {}));
  return made;
}

// Those who wait meanwhile share the next look at the store.
Status Reception::refresh() {
  const std::uint64_t begun_before = refreshes_;
  const std::lock_guard lock(refreshing_);
  if (refreshes_ == begun_before) {
    ++refreshes_;
    refreshed_ = reopen_accounts();
  }
  return refreshed_;
}

Status Reception::refresh_for(const http::Head& head) {
  if (security::same_secret(head.headers.find("Authorization").value_or(""), with_token_) || refresh().ok())
    return {};
  return Error(Code::ClusterUnreachable, "without the cluster's store this member cannot check a key");
}

Status Reception::reopen_accounts() {
  EZ_TRY(files_.restore([this] { accounts_->use(nullptr); }));
  if (!accounts_->is_open()) {
    EZ_ASSIGN(const auto master, secrets::open_master_key(security_file_, options_.data));
    EZ_ASSIGN(auto opened, identity::Identity::open(options_.data, security_file_, *access_.authorizer,
                                                    master, system_clock()));
    accounts_->use(std::move(opened));
  }
  return {};
}

std::filesystem::file_time_type Reception::policy_time() const {
  std::error_code absent;
  return std::filesystem::last_write_time(security_file_path(options_), absent);
}

Result<OwnPort> Reception::serve(http::Router router, http::ServerOptions settings) const {
  EZ_ASSIGN(const AbuseLimits limits, read_abuse_limits(security_file_, options_.tls));
  settings.before_gate = [secret = secret_](http::Request& request) -> Status {
    if (!request.headers.find(cluster::kCallerHeader))
      return Error(Code::NotLeader, "this port is the relay's");
    return cluster::adopt_caller(secret, nullptr, request);
  };
  const http::GateOptions gate{{},
                               options_.origins,
                               access_.authorizer,
                               std::make_shared<http::Limiter>(limits.callers, system_clock())};
  OwnPort port;
  EZ_ASSIGN(port.server,
            http::Server::start(std::move(settings), std::move(router), http::Gate(accounts_, gate)));
  http::ClientOptions here;
  here.server = "http://127.0.0.1:" + std::to_string(port.server->port());
  EZ_ASSIGN(port.client, http::Client::create(std::move(here)));
  return port;
}

cluster::OwnAnswer Reception::answer_status(const cluster::Member& member, const http::Head& head,
                                            const std::string& caller) {
  EZ_TRY(refresh_for(head));
  auto given = status_gate_.ask(head, caller);
  if (!given.ok()) {
    return Error(Code::NotLeader,
                 "this member reaches no leader, and does not answer itself: " + given.error().message());
  }
  EZ_ASSIGN(const Value status, member.status_in_store());
  given->body = to_json(status);
  given->headers.add("Content-Type", "application/json");
  return std::optional(std::move(*given));
}

}  // namespace ez::serving
