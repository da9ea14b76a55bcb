// The webhook's server and its certificates. All operators share an authority in a Secret and keep it in the
// webhook configurations; each issues itself a short-lived certificate. The authority is renewed with the
// same key, so nothing that it has signed stops being trusted.
#pragma once

#include <atomic>

#include "http/server.h"
#include "http/tls.h"
#include "kube/agent_rules.h"
#include "kube/client.h"

namespace ez::kube {

class Webhook {
 public:
  Webhook(Client& client, std::string name_space) : client_(client), name_space_(std::move(name_space)) {}

  // Answers probes at once; it is ready when run() has seen to the certificates.
  [[nodiscard]] Status listen(const std::string& address, const AgentRules& rules);
  void run(const Cancellation& stop);

 private:
  [[nodiscard]] Result<security::CertifiedKey> shared_authority();
  [[nodiscard]] Status present(const security::CertifiedKey& authority, std::vector<std::string> hosts);
  [[nodiscard]] Status refresh();

  Client& client_;
  const std::string name_space_;
  std::atomic<bool> ready_{false};
  std::shared_ptr<http::TlsContext> tls_;
  std::unique_ptr<http::Server> server_;
};

}  // namespace ez::kube
