// Reception: lets callers in at a member that does not lead, by the policy and accounts that the leader has.
// It needs neither the log nor the bucket, so it can still say why no member leads. Thread-safe.
#pragma once

#include <atomic>
#include <filesystem>
#include <memory>
#include <mutex>

#include "cluster/member/shared_files.h"
#include "cluster/relay/relay.h"
#include "http/server.h"
#include "serving/access_control.h"

namespace ez::serving {

class ReopenedAccounts;

// Routes behind a port of the loopback, which takes only callers that a relay has signed.
struct OwnPort {
  // The relay's GET. `caller`: the value of kCallerHeader.
  [[nodiscard]] Result<http::ClientAnswer> ask(const http::Head& head, const std::string& caller) const;
  void close() const;

  std::unique_ptr<http::Server> server;
  std::unique_ptr<http::Client> client;
};

class Reception {
 public:
  // With the files that are here; it does not ask the store. The references outlive it.
  [[nodiscard]] static Result<std::unique_ptr<Reception>> open(const config::ServeOptions& options,
                                                               std::string secret,
                                                               cluster::SharedFiles& files,
                                                               security::AuditReplica& audit);
  ~Reception();

  [[nodiscard]] const security::SecurityFile& security_file() const { return security_file_; }
  [[nodiscard]] std::shared_ptr<security::Authorizer> authorizer() const { return access_.authorizer; }
  // security.yaml has changed.
  [[nodiscard]] bool outdated() const { return policy_time() != policy_time_; }

  // Takes over the leader's changes of accounts and keys: all that were confirmed before the call.
  [[nodiscard]] Status refresh();
  // The same, unless the request has the server's token.
  [[nodiscard]] Status refresh_for(const http::Head& head);

  // The port has to be closed before the reception ends.
  [[nodiscard]] Result<OwnPort> serve(http::Router router, http::ServerOptions settings) const;
  // GET /v1/cluster from the store. NOT_LEADER for a caller that is refused: the leader has the last word.
  [[nodiscard]] cluster::OwnAnswer answer_status(const cluster::Member& member, const http::Head& head,
                                                 const std::string& caller);

 private:
  Reception(const config::ServeOptions& options, std::string secret, cluster::SharedFiles& files,
            security::SecurityFile security_file);
  [[nodiscard]] Status reopen_accounts();
  [[nodiscard]] std::filesystem::file_time_type policy_time() const;

  const config::ServeOptions& options_;
  const std::string secret_;
  cluster::SharedFiles& files_;
  const security::SecurityFile security_file_;
  const std::filesystem::file_time_type policy_time_ = policy_time();
  std::string with_token_;  // the Authorization of the server's token
  std::mutex refreshing_;
  std::atomic<std::uint64_t> refreshes_{0};
  Status refreshed_;  // the outcome of the last
  AccessControl access_;
  std::shared_ptr<ReopenedAccounts> accounts_;
  OwnPort status_gate_;
};

}  // namespace ez::serving
