#include "kube/probe_server.h"

#include <charconv>

namespace ez::kube {
namespace {

class NoCredentials final : public security::Authenticator {
  Result<std::shared_ptr<const security::Principal>> authenticate(std::string_view) const override {
    return Error(Code::Unauthenticated, "nobody signs in here");
  }
};

}  // namespace

Result<std::unique_ptr<http::Server>> start_probe_server(const std::string& listen,
                                                         std::function<bool()> ready, http::Router router,
                                                         std::shared_ptr<const http::TlsContext> tls) {
  http::ServerOptions options;
  const std::size_t colon = listen.rfind(':');
  const char* end = listen.data() + listen.size();
  if (colon == std::string::npos || std::from_chars(&listen[colon + 1], end, options.port).ptr != end ||
      options.port == 0)
    return Error(Code::InvalidArgument, "'" + listen + "' is not of the form ADDRESS:PORT");
  options.address = colon == 0 ? "0.0.0.0" : listen.substr(0, colon);
  std::erase_if(options.address, [](char c) { return c == '[' || c == ']'; });
  options.max_connections = 128;
  options.tls = std::move(tls);
  router.add({http::Method::kGet, "/healthz", std::nullopt,
              [](http::Request&, http::Responder answer) { answer.empty(200); }, "Whether it lives"});
  router.add({http::Method::kGet, "/readyz", std::nullopt,
              [is_ready = std::move(ready)](http::Request&, http::Responder answer) {
                answer.empty(is_ready() ? 200 : 503);
              },
              "Whether it can work"});
  return http::Server::start(std::move(options), std::move(router),
                             http::Gate(std::make_shared<NoCredentials>(), {}));
}

}  // namespace ez::kube
