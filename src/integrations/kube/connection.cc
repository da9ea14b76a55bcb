#include "kube/connection.h"

#include <cstdlib>
#include <filesystem>

#include "base/base64.h"
#include "config/source_tree.h"
#include "http/tls_files.h"
#include "kube/object.h"
#include "security/crypto/private_file.h"

namespace ez::kube {
namespace {

// KEY-data holds it, or KEY names its file; empty without both.
Result<Credential> pem_of_entry(const Value& entry, const std::string& key,
                                const std::filesystem::path& folder) {
  if (const std::string data = text_at(entry, key + "-data"); !data.empty()) {
    if (auto pem = from_base64(data)) return Credential(*pem);
    return Error(Code::InvalidArgument, key + "-data is not base64");
  }
  if (text_at(entry, key).empty()) return Credential();
  return http::pem_file(folder / text_at(entry, key));
}

Result<Connection> connection_to(const Value& cluster, const Value& user,
                                 const std::filesystem::path& folder) {
  if (user.find("exec") != nullptr || user.find("auth-provider") != nullptr)
    return Error(Code::InvalidArgument, "its user signs in by a plugin",
                 "Give it a token, a tokenFile or a client certificate.");
  Connection connection;
  connection.client.server = text_at(cluster, "server");
  connection.client.user_agent = kOperatorName;
  connection.client.token = text_at(user, "token");
  if (!text_at(user, "tokenFile").empty()) {
    EZ_ASSIGN(connection.client.token, Credential::open(folder / text_at(user, "tokenFile")));
  }
  if (!text_at(cluster, "proxy-url").empty()) connection.client.proxy = text_at(cluster, "proxy-url");
  if (!connection.client.server.starts_with("https://")) return connection;
  EZ_ASSIGN(const Credential authority, pem_of_entry(cluster, "certificate-authority", folder));
  EZ_ASSIGN(const Credential certificate, pem_of_entry(user, "client-certificate", folder));
  EZ_ASSIGN(const Credential key, pem_of_entry(user, "client-key", folder));
  EZ_ASSIGN(connection.client.tls, http::client_tls(authority, certificate, key));
  return connection;
}

Result<Value> kubeconfig_entry(const Value& file, const std::string& what, const std::string& name) {
  for (const Value& entry : items_at(file, what + "s")) {
    if (text_at(entry, "name") == name) return at(entry, what);
  }
  return Error(Code::InvalidArgument, "it has no " + what + " named '" + name + "'");
}

Result<Connection> read_kubeconfig(const std::string& path) {
  EZ_ASSIGN(const std::string text, security::read_private_file(path));
  config::SourceError error;
  const auto tree = config::SourceTree::parse(text, error);
  if (!tree)
    return Error(Code::InvalidArgument, "line " + std::to_string(error.at.line) + ": " + error.message);
  const Value file = tree->to_value(tree->root());
  EZ_ASSIGN(const Value context, kubeconfig_entry(file, "context", text_at(file, "current-context")));
  EZ_ASSIGN(const Value cluster, kubeconfig_entry(file, "cluster", text_at(context, "cluster")));
  EZ_ASSIGN(const Value user, kubeconfig_entry(file, "user", text_at(context, "user")));
  return connection_to(cluster, user, std::filesystem::path(path).parent_path());
}

}  // namespace

Result<Connection> find_connection(const std::string& kubeconfig) {
  if (!kubeconfig.empty()) {
    auto connection = read_kubeconfig(kubeconfig);
    if (!connection.ok()) return connection.error().in(kubeconfig);
    return connection;
  }
  const char* host = std::getenv("KUBERNETES_SERVICE_HOST");
  const char* port = std::getenv("KUBERNETES_SERVICE_PORT");
  if (host == nullptr || port == nullptr)
    return Error(Code::InvalidArgument, "this is no pod of a cluster", "Name a cluster with --kubeconfig.");
  std::string address = host;
  if (address.find(':') != std::string::npos) address = "[" + address + "]";
  auto connection = connection_to(
      Value::Map{{"server", "https://" + address + ":" + port}, {"certificate-authority", "ca.crt"}},
      Value::Map{{"tokenFile", "token"}}, "/var/run/secrets/kubernetes.io/serviceaccount");
  if (connection.ok()) connection->client.proxy = "";  // no proxy reaches an address inside the cluster
  return connection;
}

}  // namespace ez::kube
