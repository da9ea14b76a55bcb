// The gateway to models of one server: its configuration, its keys, its money in the log.
#pragma once

#include <memory>
#include <string>

#include "api/engine_bank.h"
#include "api/key_bank.h"
#include "base/result.h"
#include "config/options.h"
#include "engine/engine.h"
#include "models/gateway/gateway.h"
#include "security/lease_keys.h"
#include "telemetry/metrics.h"

namespace ez::serving {

// Reads it, and takes the variables that hold keys out of the environment.
[[nodiscard]] Result<models::ModelsConfig> take_models_config(const config::ServeOptions& options);
// The same for another environment.
[[nodiscard]] Result<models::ModelsConfig> take_models_config(const config::ServeOptions& options,
                                                              std::map<std::string, std::string>& variables);

class ModelGateway {
 public:
  // Reads --models FILE, or <data>/models.yaml when it is there, and takes the providers' keys out of the
  // environment of this process, so that nothing that it starts later inherits one. Before engine.start();
  // the engine, the registry and `shells` (may be null) outlive this. Errors: MODELS_CONFIG_INVALID,
  // PRICES_INVALID, IO_FAILED, TOKEN_FILE_UNSAFE (<data>/gateway.secret), those of the cassette.
  [[nodiscard]] static Result<std::unique_ptr<ModelGateway>> start(const config::ServeOptions& options,
                                                                   engine::Engine& engine,
                                                                   secrets::GatewayKeys& generated,
                                                                   telemetry::Registry& metrics,
                                                                   const api::Shells* shells);

  [[nodiscard]] models::Gateway& gateway() { return *gateway_; }
  [[nodiscard]] const std::shared_ptr<const security::LeaseKeys>& keys() const { return keys_; }
  // Before the engine stops.
  void stop() {
    gateway_->stop();
    bank_.stop();
  }

 private:
  ModelGateway(engine::Engine& engine, secrets::GatewayKeys& generated, const api::Shells* shells)
      : leases_(engine, shells), bank_(generated, leases_) {}
  void collect(telemetry::Registry& metrics);

  api::EngineBank leases_;
  api::KeyBank bank_;
  std::shared_ptr<const security::LeaseKeys> keys_;
  std::unique_ptr<models::Gateway> gateway_;
  std::vector<telemetry::CollectHandle> collected_;
};

}  // namespace ez::serving
