// Authority: the certificate authority of one server, and the workers that it has let in.
//
// An administrator invites a worker and gets a token that works once. The worker joins with it and a public
// key, and renews its certificate from then on. A certificate names the worker's entry, which is looked up
// for every request: removing the entry ends all its certificates at once.
//
// Files of the folder: authority.pem (key and certificate), ca.pem (the certificate, for clients),
// workers.json. Thread-safe; a change waits for the disk (IO_FAILED, DISK_FULL), a look never does.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "security/principal.h"
#include "security/tls/certificate.h"

namespace ez::security {

// The thumbprint of the authority's key, by which a worker knows the server before it sends the token.
// INVALID_ARGUMENT.
[[nodiscard]] Result<std::string> authority_of_join_token(std::string_view token);

class Authority {
 public:
  static constexpr std::size_t kMaxWorkers = 10'000;

  struct Worker {
    std::string name;
    std::string token_sha256;            // empty: it has joined
    std::int64_t expires_ms = 0;         // of the token, then of its newest certificate
    std::vector<std::string> sources{};  // of its token (identity/sources.h)
  };

  // Makes what is not there. `lifetime_ms`: of what it issues. Also CERTIFICATE_INVALID, KEY_INVALID.
  [[nodiscard]] static Result<std::shared_ptr<Authority>> open(const std::string& folder,
                                                               std::int64_t lifetime_ms, Clock& clock);

  [[nodiscard]] const Certificate& certificate() const { return own_.chain.front(); }
  // With a new key. INVALID_ARGUMENT: a host that is none.
  [[nodiscard]] Result<CertifiedKey> certify_server(std::vector<std::string> hosts) const;

  // The token. INVALID_ARGUMENT: the name; OVERLOADED: kMaxWorkers.
  [[nodiscard]] Result<std::string> invite(const std::string& name, std::int64_t expires_ms,
                                           std::vector<std::string> sources = {});
  // Errors of the next three: UNAUTHENTICATED. The name that a token was made for.
  [[nodiscard]] Result<std::string> invited(std::string_view token) const;
  // A chain in PEM. Whoever had joined under that name before is out.
  [[nodiscard]] Result<std::string> join(std::string_view token, const Key& key);
  [[nodiscard]] Result<std::string> renew(const Principal& worker, const Key& key);
  // Its certificates and tokens. AGENT_NOT_FOUND.
  [[nodiscard]] Status revoke(const std::string& name);
  // Only that token, if it is still unused.
  [[nodiscard]] Status revoke_token(const std::string& token_sha256);

  // For a certificate whose chain TLS has verified. Null: expired or revoked.
  [[nodiscard]] std::shared_ptr<const Principal> principal_of(const Certificate& verified) const;
  // Whether what principal_of() gave has been revoked since.
  [[nodiscard]] bool is_revoked(const Principal& worker) const;
  // Whether a worker whose name is longer than `worker` is called `agent`, or a part of it before a dash.
  [[nodiscard]] bool has_closer_worker(const std::string& agent, const std::string& worker) const;
  [[nodiscard]] std::vector<Worker> workers() const;  // by name

 private:
  using Workers = std::map<std::string, Worker>;  // by the common name of their certificates

  Authority(std::string file, CertifiedKey own, std::int64_t lifetime_ms, Clock& clock)
      : file_(std::move(file)), own_(std::move(own)), lifetime_ms_(lifetime_ms), clock_(clock) {}
  [[nodiscard]] Status load();
  [[nodiscard]] Status store(Workers workers);
  [[nodiscard]] Workers unexpired() const;
  [[nodiscard]] Result<Workers::value_type> invitation(std::string_view token) const;
  [[nodiscard]] Result<std::string> certify_worker(Workers workers, const std::string& id, const Key& key);

  const std::string file_;
  const CertifiedKey own_;
  const std::int64_t lifetime_ms_;
  Clock& clock_;
  std::mutex change_mutex_;
  mutable std::mutex mutex_;
  Workers workers_;  // guarded by mutex_
};

}  // namespace ez::security
