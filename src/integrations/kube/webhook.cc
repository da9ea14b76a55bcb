#include "kube/webhook.h"

#include "base/base64.h"
#include "base/json.h"
#include "http/url.h"
#include "kube/admission.h"
#include "kube/probe_server.h"
#include "telemetry/log.h"

namespace ez::kube {
namespace {

using security::CertifiedKey;
using Use = security::CertificateOrder::Use;

constexpr std::int64_t kServingLifeMs = 7 * 86'400'000LL;
constexpr std::int64_t kWebhookAuthorityLifeMs = 3'650 * 86'400'000LL;
constexpr const char* kAuthoritySecret = "ez-operator-webhook";

Result<CertifiedKey> webhook_authority(const security::Key& key) {
  CertifiedKey authority{key, {}};
  EZ_ASSIGN(auto certificate, security::issue_certificate({Use::kAuthority, kAuthoritySecret,
                                                           system_clock().now_ms(), kWebhookAuthorityLifeMs},
                                                          key, authority));
  authority.chain.push_back(std::move(certificate));
  return authority;
}

security::Key new_webhook_key() { return security::Key::generate(security::KeyType::kP256); }

http::Route review_route(const char* path, Value (*answer)(const Value&, const AgentRules&),
                         const AgentRules& rules) {
  const auto handler = [answer, rules](http::Request& request, http::Responder responder) {
    if (const auto review = request.json_object(); review.ok()) {
      responder.json(200, to_json(answer(*review, rules)));
    } else {
      responder.problem(review.error());
    }
  };
  return {http::Method::kPost, path, std::nullopt, handler, "Review a resource", 4 * 1024 * 1024};
}

// Puts the authority into a configuration, and adds the hosts of its URLs.
Status publish_authority(Client& client, const std::string& path, const std::string& bundle,
                         std::vector<std::string>& hosts) {
  const auto configuration = client.get(path);
  if (!configuration.ok()) return is_not_found(configuration) ? Status() : configuration.error();
  Value webhooks;
  for (Value webhook : items_at(*configuration, "webhooks")) {
    const std::string url = text_at(webhook, "clientConfig.url");
    if (const auto address = http::parse_server_address(url.substr(0, url.rfind('/'))); address.ok())
      hosts.push_back(address->host);
    set_at(webhook, "clientConfig.caBundle", bundle);
    webhooks.push(std::move(webhook));
  }
  if (webhooks == at(*configuration, "webhooks")) return {};
  Value patch = Value::Map{{"webhooks", webhooks}};
  set_at(patch, "metadata.resourceVersion", at(*configuration, "metadata.resourceVersion"));
  EZ_TRY(client.merge(path, patch));
  return {};
}

}  // namespace

Status Webhook::listen(const std::string& address, const AgentRules& rules) {
  // Probes verify nothing, so any authority will do until the API server answers.
  EZ_ASSIGN(const CertifiedKey interim, webhook_authority(new_webhook_key()));
  tls_ = http::TlsContext::for_server(interim.chain.front());
  EZ_TRY(present(interim, {}));
  http::Router router;
  router.add(review_route("/validate", validate_review, rules));
  router.add(review_route("/default", default_review, rules));
  EZ_ASSIGN(server_, start_probe_server(
                         address, [this] { return ready_.load(); }, std::move(router), tls_));
  return {};
}

Result<CertifiedKey> Webhook::shared_authority() {
  const auto found = client_.get(kSecret.path(name_space_, kAuthoritySecret));
  if (!found.ok() && !is_not_found(found)) return found.error();
  Value secret = found.ok() ? *found : kSecret.make(name_space_, kAuthoritySecret);
  const std::string pem = from_base64(text_at(secret, "data.authority")).value_or("");
  const std::int64_t now_ms = system_clock().now_ms();
  auto stored = CertifiedKey::from_pem(pem, pem, now_ms);
  if (stored.ok() && now_ms < stored->chain.front().renew_at_ms()) return stored;
  EZ_ASSIGN(CertifiedKey authority, webhook_authority(stored.ok() ? stored->key : new_webhook_key()));
  set_at(secret, "data.authority", to_base64(authority.pem()));
  EZ_TRY(found.ok() ? client_.replace(kSecret, secret) : client_.create(kSecret, secret));
  return authority;
}

Status Webhook::present(const CertifiedKey& authority, std::vector<std::string> hosts) {
  hosts.push_back(kOperatorName + ("." + name_space_) + ".svc");
  const security::Key key = new_webhook_key();
  EZ_ASSIGN(
      const auto certificate,
      security::issue_certificate(
          {Use::kServer, kOperatorName, system_clock().now_ms(), kServingLifeMs, hosts}, key, authority));
  tls_->present({key, {certificate}});
  return {};
}

Status Webhook::refresh() {
  EZ_ASSIGN(const CertifiedKey authority, shared_authority());
  std::vector<std::string> hosts;
  for (const std::string kind : {"mutating", "validating"}) {
    EZ_TRY(publish_authority(
        client_, "/apis/admissionregistration.k8s.io/v1/" + kind + "webhookconfigurations/" + kOperatorName,
        to_base64(authority.chain.front().pem()), hosts));
  }
  EZ_TRY(present(authority, std::move(hosts)));
  ready_ = true;
  return {};
}

void Webhook::run(const Cancellation& stop) {
  Status status;
  do {
    status = refresh();
    if (!status.ok())
      EZ_LOG(kWarning, "operator", "the webhook's certificate is not renewed",
             {"error", status.error().message()});
  } while (!stop.wait_for(std::chrono::seconds(status.ok() ? 30 : 2)));
}

}  // namespace ez::kube
