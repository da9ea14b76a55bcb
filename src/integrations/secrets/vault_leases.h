// VaultLeases: credentials that Vault makes for one attempt. They are renewed while it lives and revoked when
// it has ended, also by a server that was killed meanwhile: each is a sealed record before it is handed out.
//
// Threads: issue() from any, tend() from one. Bound: one for each live attempt and name.
#pragma once

#include <functional>
#include <map>
#include <mutex>

#include "base/cancellation.h"
#include "base/ids.h"
#include "secrets/sealed_records.h"
#include "secrets/vault.h"
#include "security/audit.h"

namespace ez::secrets {

// Whether an attempt is known to be over. May block.
using HasEnded = std::function<bool(Fence)>;

class VaultLeases {
 public:
  // All outlive it.
  VaultLeases(Vault& vault, SealedRecords& records, security::Audit& audit)
      : vault_(vault), records_(records), audit_(audit) {}

  // Reads that path of Vault. An attempt that asks again gets the same.
  [[nodiscard]] Result<SecretFields> issue(Fence attempt, const SecretId& id, const std::string& path);
  // Renews and revokes what is due. Gives the last failure; what failed is tried again by a later call.
  [[nodiscard]] Status tend(const HasEnded& has_ended, const Cancellation& stop);

 private:
  [[nodiscard]] Result<Value> load(const std::string& record);
  [[nodiscard]] Status tend_one(const std::string& record, const HasEnded& has_ended);
  // How long until it has to be renewed again.
  [[nodiscard]] Result<std::chrono::milliseconds> renew(const Value& lease);
  [[nodiscard]] Status revoke(const Value& lease);
  // False: another request of the attempt came first.
  [[nodiscard]] Result<bool> keep(const std::string& record, const Value& lease);

  Vault& vault_;
  SealedRecords& records_;
  security::Audit& audit_;
  std::mutex keep_mutex_;
  std::map<std::string, std::chrono::steady_clock::time_point> renew_at_;  // by record; of tend()
};

}  // namespace ez::secrets
