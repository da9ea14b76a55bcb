#include "http/endpoint.h"

#include "http/tls_files.h"
#include "security/crypto/private_file.h"
#include "security/token_file.h"

namespace ez::http {
namespace {

// The system's authorities, and that of a server of the data directory.
Result<TlsTrust> usual_trust(const config::Endpoint& endpoint) {
  TlsTrust trust;
  const std::string file = endpoint.data + "/tls/ca.pem";
  if (endpoint.data.empty() || security::is_absent(file)) return trust;
  EZ_ASSIGN(const std::string pem, security::read_private_file(file));
  auto authorities = security::Certificate::from_pem(pem);
  if (!authorities.ok()) return authorities.error().in(file);
  trust.authorities = std::move(*authorities);
  return trust;
}

}  // namespace

Result<ClientOptions> client_options(const config::Endpoint& endpoint) {
  ClientOptions options;
  options.server = endpoint.url;
  const bool secure = endpoint.url.starts_with("https://");
  if (secure && !endpoint.ca_file.empty()) {
    EZ_ASSIGN(options.tls, client_tls({endpoint.ca_file}));
  } else if (secure) {
    EZ_ASSIGN(const TlsTrust trust, usual_trust(endpoint));
    options.tls = TlsContext::for_client(trust);
  }
  options.token = endpoint.token;
  if (options.token.empty() && !endpoint.token_file.empty()) {
    const auto read = [](const std::string& path) { return security::read_token(path); };
    EZ_ASSIGN(options.token, Credential::open(endpoint.token_file, read));
  }
  return options;
}

}  // namespace ez::http
