// Runs work items as a worker without a server does. Used by *_test.cc only.
#pragma once

#include "runners/runners.h"
#include "worker/run_item.h"
#include "workplace/job/test_ports.h"

namespace ez::agents {

class TestWorker {
 public:
  // Without `make` it has the runners of `types`.
  TestWorker(const Host& host, ArtifactPort& artifacts, orchestration::AgentTypes types = {},
             MakeRunner make = {})
      : types_(std::move(types)), agents_{types_, {}, std::move(make)}, ports_{host, artifacts, agents_} {
    if (!agents_.make)
      agents_.make = [this](const protocol::WorkItem& item) { return make_runner({web_, types_}, {}, item); };
  }

  [[nodiscard]] protocol::TaskResult run(const protocol::WorkItem& item, LogPort& log,
                                         const Cancellation& cancel) const {
    return run_item(ports_, item, log, cancel);
  }

 private:
  http::Web web_{"test", 8};
  const orchestration::AgentTypes types_;
  Agents agents_;
  const WorkerPorts ports_;
};

}  // namespace ez::agents
