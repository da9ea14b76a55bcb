#include "workplace/environment/shared_network.h"

#include <cstdlib>

#include "base/authorities.h"
#include "base/formatted.h"
#include "environments/registry_proxy.h"
#include "languages/ecosystem.h"
#include "sandbox/machine.h"
#include "workplace/environment/java_trust_store.h"

namespace ez::agents {
namespace {

constexpr const char* kAuthoritiesFile = "/ez/authorities.pem";
constexpr const char* kJavaAuthoritiesFile = "/ez/authorities.jks";

// Empty where the worker trusts the system's alone.
std::string authorities_of_worker() {
  const char* own = std::getenv("SSL_CERT_FILE");  // NOLINT(concurrency-mt-unsafe): nobody sets it
  return own == nullptr || *own == '\0' ? "" : authorities_with({own});
}

}  // namespace

Result<SharedNetwork> SharedNetwork::open(const PlaceDoor& door, environments::EgressRules rules,
                                          LogSpool& log, const environments::Egress::Report& observe) {
  SharedNetwork out;
  if (!door.open()) {
    auto made = environments::Place::make({});
    if (!made.ok()) return namespaces_refused(made.error().message());
    out.own_ = std::move(*made);
  }
  if (rules.allow.empty()) return out;
  const PlaceDoor inside = out.own_ ? out.own_->door() : door;
  const auto report = [&log, observe](const std::string& line) {
    log.note(line);
    if (observe) observe(line);
  };
  EZ_ASSIGN(UniqueFd listener, environments::listen_in(inside, kListProxyPort));
  rules.site = environments::site_of_process();
  EZ_ASSIGN(out.proxy_, environments::Egress::serve(std::move(listener), rules, report));
  out.authorities_ = authorities_of_worker();
  out.has_own_authority_ = rules.intercepts();
  if (out.has_own_authority_) {
    out.authorities_ = (out.authorities_.empty() ? authorities_with({}) : out.authorities_) + "\n" +
                       environments::intercepting_authority();
    out.java_authorities_ = java_trust_store(out.authorities_);
  }
  if (!rules.registries) return out;
  for (const auto& address : rules.registries->on_loopback()) {
    std::tie(rules.direct_host, rules.direct_port) = address;
    EZ_ASSIGN(listener, environments::listen_in(inside, rules.direct_port));
    EZ_ASSIGN(out.registries_.emplace_back(),
              environments::Egress::serve(std::move(listener), rules, report));
  }
  return out;
}

void SharedNetwork::join(SandboxSpec& spec) const {
  if (own_) spec.place = own_->door();
  spec.place_network = true;
  if (proxy_ == nullptr) return;
  for (auto& variable : environments::egress_variables(kListProxyPort, spec.environment))
    spec.environment.push_back(std::move(variable));
  if (authorities_.empty()) return;
  spec.files.emplace_back(kAuthoritiesFile, authorities_);
  // At the front: what the task says itself holds.
  for (const std::string_view name : languages::list_of_all(&languages::Ecosystem::authority_variables))
    spec.environment.emplace(spec.environment.begin(), name, kAuthoritiesFile);
  if (!has_own_authority_) return;
  // A `cafile` in npm's settings would replace those.
  spec.environment.emplace_back("npm_config_cafile", kAuthoritiesFile);
  spec.files.emplace_back(kJavaAuthoritiesFile, java_authorities_);
  for (auto& [name, value] : spec.environment) {
    if (name == "JAVA_TOOL_OPTIONS")
      value.insert(0, formatted("-Djavax.net.ssl.trustStore={} ", kJavaAuthoritiesFile));
  }
}

}  // namespace ez::agents
