// The endpoints by which workers and people reach the repository of a run.
#pragma once

#include "api/context.h"
#include "git/mirror/mirrors.h"
#include "git/mirror/repository_upkeep.h"

namespace ez::api {

struct RepositoryServices {
  explicit RepositoryServices(agents::MirrorOptions options) : mirrors(std::move(options)) {}
  // After the server has stopped, and before secrets and engine do.
  void stop();
  // Begins the upkeep, and a sweep of the mirrors when one is due. Waits for neither.
  void keep_house(engine::Engine& engine);

  static constexpr int kThreads = 4;
  static constexpr std::size_t kWaitingCalls = 1024;
  agents::Mirrors mirrors;
  Cancellation stopping;
  agents::RepositoryUpkeep upkeep;
  std::atomic<bool> synchronized{false};  // with the cluster's store, at least once
  // Apart, so that neither a slow forge nor a large transfer holds up the attempts of other runs.
  Background fetches{"ez-fetch", kThreads, kWaitingCalls, 1};
  Background packs{"ez-packs", kThreads, kWaitingCalls, 1};
  Background looks{"ez-refs", kThreads, kWaitingCalls, 1};
};

void add_repository_routes(Router& router, Context& context);
void add_mirror_sync_route(Router& router, Context& context);

}  // namespace ez::api
