// Answers a sandbox in the name of a person's package registries, and adds their logins on the way, so that
// nothing inside holds one (docs/adr/sandbox.md). It only reads: GET and HEAD, below a registry's address
// and of the files that its lists name.
//
// Bounds: those of Egress, 4 GiB of an answer, 64 MiB of a list and 32 MiB of named paths. Thread-safe.
#pragma once

#include <map>
#include <mutex>

#include "environments/intercepted_client.h"

namespace ez::environments {

struct ProxiedRegistry {
  std::string url;            // all paths below it belong to it
  std::string header = "";    // "Authorization: Bearer …"; empty: it needs none
  std::string withheld = "";  // why it may not be asked; empty: it may
};

struct RegistryRules {
  std::vector<ProxiedRegistry> registries;
  // That host is a Python index which leads to the first of `indexes` with a package, so that the later ones
  // never see its name.
  std::string first_index_host = "";
  std::vector<std::string> indexes = {};
  std::string authorities = "";  // of their certificates, as PEM; empty: those of this process
  bool may_be_inside = true;     // this network, as for EZ_INTERNAL_HOSTS
  // Tokens in the paths of registries, each with the text of its length that a sandbox has in its place.
  std::map<std::string, std::string> path_tokens = {};
};

class RegistryProxy {
 public:
  explicit RegistryProxy(RegistryRules rules);

  // One that is withheld stays as reachable as any other host.
  [[nodiscard]] bool answers_for(const ProxyRequest& request, bool is_listed) const;
  // Host and port of those that programs ask without a proxy.
  [[nodiscard]] std::vector<std::pair<std::string, std::uint16_t>> on_loopback() const;
  // Whether one has https://, so that clients have to trust intercepting_authority().
  [[nodiscard]] bool ends_tls() const;
  // Until the client ends. `is_listed`: the sandbox may read anything of this host.
  void serve(const InterceptedClient::Connection& client, bool is_listed) const;

 private:
  class Session;
  struct Route {
    ProxiedRegistry registry;
    ProxyRequest at;  // its path ends with a slash
    bool is_secure;
  };
  // The registry whose login a request gets.
  struct Signer {
    const Route* route = nullptr;  // null: none
    bool may_be_list = false;      // the answer may name more files
  };
  // Ignores an address on another host than the route's.
  void add_named(const std::string& url, Signer signer) const;
  [[nodiscard]] Signer signer_of_named(const ProxyRequest& request) const;
  [[nodiscard]] std::vector<const Route*> routes_to(const ProxyRequest& request) const;

  const RegistryRules rules_;
  std::vector<Route> routes_;  // the longest path first
  mutable std::mutex mutex_;
  // By authority and path. When they outgrow their bound they are dropped, and lists are read again.
  mutable std::map<std::string, Signer> named_, named_with_markers_;
  mutable std::size_t named_bytes_ = 0;
};

}  // namespace ez::environments
