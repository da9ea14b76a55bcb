#include "http/endpoint.h"

#include "http/tls.h"
#include "security/crypto/private_file.h"
#include "security/token_file.h"

namespace ez::http {
namespace {

Result<TlsTrust> trust_of(const config::Endpoint& endpoint) {
  TlsTrust trust;
  trust.system = endpoint.ca_file.empty();
  const std::string file = trust.system ? endpoint.data + "/tls/ca.pem" : endpoint.ca_file;
  if (trust.system && (endpoint.data.empty() || security::is_absent(file))) return trust;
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
  if (endpoint.url.starts_with("https://")) {
    EZ_ASSIGN(const TlsTrust trust, trust_of(endpoint));
    options.tls = TlsContext::for_client(trust);
  }
  options.token = endpoint.token;
  if (options.token.empty() && !endpoint.token_file.empty()) {
    EZ_ASSIGN(options.token, security::read_token(endpoint.token_file));
  }
  return options;
}

}  // namespace ez::http
