#include "workplace/environment/shared_network.h"

#include <cstdlib>

#include "base/authorities.h"
#include "languages/ecosystem.h"

namespace ez::agents {
namespace {

constexpr const char* kAuthoritiesFile = "/ez/authorities.pem";

// Empty where the worker trusts the system's alone.
std::string authorities_of_worker() {
  const char* own = std::getenv("SSL_CERT_FILE");  // NOLINT(concurrency-mt-unsafe): nobody sets it
  return own == nullptr || *own == '\0' ? "" : authorities_with({own});
}

}  // namespace

Result<SharedNetwork> SharedNetwork::open(const PlaceDoor& door, environments::EgressRules rules,
                                          LogSpool& log) {
  SharedNetwork out;
  if (!door.open()) {
    EZ_ASSIGN(out.own_, environments::Place::make({}));
  }
  if (rules.allow.empty()) return out;
  EZ_ASSIGN(UniqueFd listener, environments::listen_in(out.own_ ? out.own_->door() : door, kListProxyPort));
  rules.site = environments::site_of_process();
  EZ_ASSIGN(out.proxy_, environments::Egress::serve(std::move(listener), rules,
                                                    [&log](const std::string& line) { log.note(line); }));
  out.authorities_ = authorities_of_worker();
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
}

}  // namespace ez::agents
