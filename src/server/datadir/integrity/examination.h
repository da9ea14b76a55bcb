// The thorough look at a data directory: every store is read whole, and compared with the others.
//
// Nothing in the directory changes. While a server runs there, its log cannot be replayed, so the blobs and
// commits that runs name are left out.
#pragma once

#include <memory>
#include <set>

#include "datadir/integrity/inventory.h"
#include "security/crypto/keyring.h"
#include "storage/data_finding.h"

namespace ez::datadir {

inline constexpr char kAcceptedLossesFile[] = "accepted-losses";

struct Examination {
  std::string data;
  security::SecurityFile security;
  bool server_runs = false;
  bool is_member = false;  // of a cluster: it has no logs, and its blobs are a cache
  std::optional<Inventory> noted;
  Inventory found;
  std::set<std::string, std::less<>> accepted;
  std::unique_ptr<security::Keyring> data_keys;
  bool is_readable = true;  // it is not encrypted, or data_keys opens it

  Faults faults;
  std::vector<storage::DataFinding> remarks;  // what is there, and what could not be verified

  [[nodiscard]] std::string path(std::string_view name) const { return data + "/" + std::string(name); }
  void tell(std::string subject, std::string text) {
    remarks.push_back({storage::DataVerdict::kGood, std::move(subject), std::move(text), ""});
  }
};

// `security_file`: empty for the usual one. Errors: SECURITY_CONFIG_INVALID.
[[nodiscard]] Result<Examination> examine_stores(const std::string& data, const std::string& security_file);

// Its steps, in their order.
void examine_keys(Examination& exam);
void examine_audit(Examination& exam);
void examine_contents(Examination& exam);

}  // namespace ez::datadir
