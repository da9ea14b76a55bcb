// A client of Egress whose requests the worker reads and answers itself. For https:// it is shown a
// certificate of an authority that lives as long as this process. One thread for each; blocks.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "environments/egress.h"
#include "environments/proxy_request.h"

namespace ez::http {
class TlsContext;
class TlsSession;
}  // namespace ez::http

namespace ez::environments {

// What such clients have to trust, as PEM.
[[nodiscard]] std::string intercepting_authority();
// The first line of an answer.
[[nodiscard]] std::string status_head(int status, std::string reason);

class InterceptedClient {
 public:
  struct Connection {
    int socket;
    int stop;                   // readable when it has to end
    const ProxyRequest& first;  // a tunnel is open already
    const EgressSite& site;
    const EgressLimits& limits;
    std::function<void(const std::string& trouble, bool is_refusal)> report;  // empty: it was reached
  };

  explicit InterceptedClient(const Connection& connection);
  ~InterceptedClient();

  // The request in `first`, or each one in its tunnel. Nullopt: there are no more.
  [[nodiscard]] std::optional<ProxyRequest> next_request();
  // Of the last request. Nullopt: it does not come.
  [[nodiscard]] std::optional<std::string> read_body(std::size_t bytes);
  bool send(std::string_view bytes);
  // One piece of a chunked body; an empty one ends it.
  [[nodiscard]] static std::string chunk(std::string_view bytes);
  // Reports that, and answers with it. Always false, for "the connection ends".
  bool fail(int status, const std::string& why);

  // The header that ends the connection with an answer, unless it is a tunnel.
  [[nodiscard]] std::string connection_line() const;
  [[nodiscard]] bool is_secure() const { return tls_ != nullptr; }
  [[nodiscard]] bool is_stopped() const;

 private:
  bool receive(std::chrono::steady_clock::time_point end);

  const Connection& connection_;
  std::shared_ptr<http::TlsContext> context_;
  std::unique_ptr<http::TlsSession> tls_;
  bool has_begun_ = false;
  bool is_head_ = false;  // the last request
  std::string received_;
};

}  // namespace ez::environments
