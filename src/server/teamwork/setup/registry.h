// ForgeRegistry: connects and disconnects the forges of a running server, and records that in forges.yaml.
//
// Tokens are sealed behind <data>/forge-tokens/NAME. Thread-safe; calls block.
#pragma once

#include "forge/forges.h"
#include "forge/stored_tokens.h"
#include "teamwork/setup/findings.h"

namespace ez::teamwork {

struct NewForge {
  std::string url;
  std::string token;
  std::string user;        // at Jira Cloud
  std::string name;        // empty: that of the forge at `url`, or its host
  std::string type;        // empty: the forge is asked
  std::string api;         // empty: the usual one
  std::string repository;  // an address at which the rights are tried; may be empty
  std::string name_space;  // of the caller; it gets the forge unless `namespaces` names others
  std::vector<std::string> namespaces;
  std::vector<std::string> repositories;
};

class ForgeRegistry {
 public:
  // `file` need not exist. `forges` and `stop` outlive it.
  ForgeRegistry(forge::Forges& forges, forge::StoredTokens tokens, std::string file, std::string data,
                http::AddressGuard outbound, const Cancellation& stop);

  // For the leader of a cluster, before any other call: forges.yaml stays the member's own, and what add()
  // connects is recorded in <data>/added-forges.json, which the cluster replicates. Connects those forges.
  [[nodiscard]] Status use_shared_file();
  // For a member that does not lead: removes what use_shared_file() unpacked.
  static void drop_unpacked(const std::string& data);
  // Seals the tokens that are still in their files. Does nothing once that has succeeded, or during a change.
  [[nodiscard]] Status seal_tokens();

  // Gives its name. A forge that add() made before gets the new token, unless that lacks a right.
  // After an error nothing is stored: INVALID_ARGUMENT, ADDRESS_REFUSED, FORGE_REFUSED, FORGE_UNREACHABLE.
  [[nodiscard]] Result<std::string> add(const NewForge& wanted, Findings& findings);
  // Errors: FORGE_UNKNOWN, INVALID_ARGUMENT, IO_FAILED.
  [[nodiscard]] Status remove(const std::string& name);
  // ADDRESS_REFUSED when `outbound` keeps git from that host. It only asks name servers, once a minute.
  [[nodiscard]] Status check_outbound(const std::string& url);
  // The login, on a new connection: one in use remembers it after its token has expired.
  [[nodiscard]] Result<std::string> sign_in(const forge::ForgeSettings& settings);

 private:
  struct OutboundVerdict {
    Status status;
    std::int64_t until_ms = 0;
  };

  [[nodiscard]] std::string token_file(const std::string& name) const;
  [[nodiscard]] Result<std::vector<forge::ForgeSettings>> stored() const;
  [[nodiscard]] Status write_file(const std::string& text) const;
  [[nodiscard]] Status find_type(forge::ForgeSettings& settings) const;
  [[nodiscard]] Result<forge::ForgeSettings> new_settings(const NewForge& wanted,
                                                          const std::string& name) const;
  bool add_named_repository(forge::ForgeSettings& settings, const NewForge& wanted, bool is_new) const;
  [[nodiscard]] Status try_token(const forge::ForgeSettings& settings, const std::string& address,
                                 Findings& findings) const;
  [[nodiscard]] Status store_token(const std::string& name, const std::string& token);
  [[nodiscard]] Status store(const forge::ForgeSettings& settings, bool replaces);
  [[nodiscard]] Status write_shared_file() const;
  [[nodiscard]] Status refuse_members_own(const std::string& name) const;
  void connect(forge::ForgeSettings settings);

  forge::Forges& forges_;
  const forge::StoredTokens tokens_;
  std::string file_;
  std::string data_;
  std::string shared_file_;  // empty: a single server
  std::vector<forge::ForgeSettings> members_own_;
  const http::AddressGuard outbound_;
  const Cancellation& stop_;
  std::mutex change_mutex_;
  bool all_sealed_ = false;
  std::mutex verdict_mutex_;
  std::map<std::string, OutboundVerdict> verdicts_;  // by host
};

}  // namespace ez::teamwork
