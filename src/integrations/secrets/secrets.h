// Secrets: what one server knows of them, as security.yaml sets it up. Thread-safe; calls block.
#pragma once

#include <map>
#include <memory>
#include <thread>

#include "secrets/gateway_keys.h"
#include "secrets/transit.h"
#include "secrets/vault_leases.h"

namespace ez::secrets {

class Secrets {
 public:
  // Audit and clock outlive it. Fails for SECURITY_CONFIG_INVALID alone: without Vault or the master key a
  // server still runs what needs no secret.
  [[nodiscard]] static Result<std::unique_ptr<Secrets>> open(const security::SecurityFile& file,
                                                             const std::string& data, security::Audit& audit,
                                                             Clock& clock);
  ~Secrets();  // stop()

  // Between the two a thread renews and revokes what Vault has leased.
  void start(HasEnded has_ended);
  void stop();

  // These give {"name", "namespace", "source", "version", "updated_at"}, never a value.
  [[nodiscard]] Result<Value> set(const SecretId& id, const std::string& value);
  [[nodiscard]] Result<Value> describe(const SecretId& id);
  [[nodiscard]] Result<Value> remove(const SecretId& id);
  // Sorted.
  [[nodiscard]] Result<std::vector<std::string>> names(const std::string& name_space);

  // The one way out for a value.
  [[nodiscard]] Result<SecretFields> deliver(const SecretId& id, Fence attempt);
  // For fingerprints alone. Vault is not asked, and what cannot be read is left out.
  [[nodiscard]] std::vector<std::string> embedded_values(const std::string& name_space, std::size_t most);

  [[nodiscard]] Result<const TransitKey*> transit_key(const SecretId& id) const;
  [[nodiscard]] Result<std::uint32_t> rekey() { return records_.rekey(); }
  [[nodiscard]] GatewayKeys& gateway_keys() { return gateway_keys_; }
  [[nodiscard]] SealedRecords& records() { return records_; }

 private:
  Secrets(const std::string& data, std::shared_ptr<const security::MasterKey> master, Clock& clock)
      : records_(data, std::move(master), clock), gateway_keys_(records_, clock) {}
  void read_store(security::Section& section);
  void read_dynamic(security::Section& section);
  void read_transit(security::Section& section, security::Section master);
  [[nodiscard]] Status check_stored(const SecretId& id) const;
  [[nodiscard]] Value view(const SecretId& id, const SecretInfo& stored) const;
  [[nodiscard]] Status renew_token();
  void keep_up(const HasEnded& has_ended);

  SealedRecords records_;
  GatewayKeys gateway_keys_;
  std::shared_ptr<Vault> vault_;  // may be null, and leases_ with it
  std::unique_ptr<VaultLeases> leases_;
  std::string store_name_;
  std::unique_ptr<Store> store_;
  std::map<SecretId, std::string> dynamic_;  // paths in Vault
  std::map<SecretId, TransitKey> transit_keys_;
  std::chrono::steady_clock::time_point renew_token_at_;
  Cancellation stopping_;
  std::thread keeper_;
};

}  // namespace ez::secrets
