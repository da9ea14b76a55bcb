// Vault: a client of the HTTP API of HashiCorp Vault and OpenBao, which signs in when it has to.
//
// Thread-safe; calls block, each request for at most the configured timeout. Errors: VAULT_UNREACHABLE (no
// answer, sealed, overloaded, failing), VAULT_REFUSED.
#pragma once

#include <chrono>
#include <memory>
#include <mutex>
#include <string>

#include "base/call_guard.h"
#include "base/value.h"
#include "http/web.h"
#include "secrets/credential_setting.h"

namespace ez::secrets {

class Vault {
 public:
  // By the section `vault`; null without one. Calls nobody. SECURITY_CONFIG_INVALID.
  [[nodiscard]] static Result<std::shared_ptr<Vault>> configure(const security::SecurityFile& file);

  struct Answer {
    Value body;         // null: nothing is at that path, or there is nothing to say
    std::string token;  // that asked: a lease ends with it
    [[nodiscard]] Value data() const;
  };
  // `path` is what follows /v1/.
  [[nodiscard]] Result<Answer> call(const std::string& method, const std::string& path,
                                    const Value& body = {});
  // The time that the token has from now on; 0: it cannot be renewed, or need not be.
  [[nodiscard]] Result<std::chrono::seconds> renew_token(const std::string& token);
  // The same for a token that was configured. Those of other methods are replaced, not renewed.
  [[nodiscard]] Result<std::chrono::seconds> renew_own_token();

 private:
  static constexpr std::size_t kConnections = 8;
  Vault() = default;
  void read_auth(security::Section auth);
  [[nodiscard]] Result<std::string> current_token(const std::string& refused);
  [[nodiscard]] Result<http::WebAnswer> send(const std::string& method, const std::string& path,
                                             const Value& body, const std::string& token);

  std::string address_;
  std::string name_space_;
  std::chrono::milliseconds timeout_{0};
  std::string auth_method_;
  std::string auth_mount_;
  std::string role_;
  CredentialSetting credential_;
  http::Web web_{"ez", kConnections};
  std::unique_ptr<CallGuard> guard_;
  std::mutex mutex_;  // guards what follows; never held during a request
  std::string token_;
  std::chrono::steady_clock::time_point replace_at_;
};

// A field that is a path in Vault; without a fallback it is required.
[[nodiscard]] std::string read_vault_path(security::Section& section, std::string_view key,
                                          const std::string& fallback = "");

}  // namespace ez::secrets
