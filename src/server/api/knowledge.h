// The knowledge of a server, with the threads on which its endpoints wait for it.
#pragma once

#include <memory>

#include "api/api.h"
#include "api/background.h"

namespace ez::knowledge {
class Service;
}

namespace ez::api {

struct KnowledgeServices {
  // Before the engine starts. Null: it is off, which is the default where data is `encrypted`, because the
  // graph is not. Errors: INVALID_ARGUMENT.
  [[nodiscard]] static Result<std::unique_ptr<KnowledgeServices>> open(const std::string& data,
                                                                       bool encrypted, engine::Engine& engine,
                                                                       models::Gateway& gateway);
  // `observer` puts updates of the graph into traces.
  void start(observability::Observer* observer = nullptr) const;
  // After the HTTP server, before the gateway and the engine.
  void stop();
  // `knowledge` of its work item.
  [[nodiscard]] std::string_view mode_of(const engine::WorkTask& task) const;

  std::shared_ptr<knowledge::Service> service;
  Background people{"ez-queries", 2, 64, 1};
  Background attempts{"ez-briefings", 4, 1'024, 1};
};

void add_knowledge_routes(Router& router, Context& context);

}  // namespace ez::api
