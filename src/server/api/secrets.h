// The endpoints of secrets and of keys of the model gateway.
#pragma once

#include "api/context.h"
#include "secrets/secrets.h"

namespace ez::api {

struct SecretServices {
  explicit SecretServices(std::unique_ptr<secrets::Secrets> opened) : store(std::move(opened)) {}
  // After the engine has started.
  void start(engine::Engine& engine) const;
  // After the server has stopped, and before the engine does.
  void stop();

  static constexpr int kThreads = 4;
  static constexpr std::size_t kWaitingCalls = 256;
  const std::unique_ptr<secrets::Secrets> store;
  std::atomic<bool> stopping{false};
  Background calls{"ez-secrets", kThreads, kWaitingCalls,
                   1};  // apart, so that a slow Vault holds up nothing else
};

// Answers with what `work` gives, which runs on one of those threads.
[[nodiscard]] Status with_secrets(Context& context, const DeferredPtr& answer,
                                  std::function<Result<Value>(secrets::Secrets&)> work, int status = 200);

// Its calls under way are broken off. Waits for the disk.
[[nodiscard]] Status end_gateway_key(const Services& services, const secrets::GatewayKey& key);

void add_secret_routes(Router& router, Context& context);
void add_gateway_key_routes(Router& router, Context& context);

}  // namespace ez::api
