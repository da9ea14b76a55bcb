// Keeps the workers of each Agent. The server says how many and who is unwell; while it cannot be reached,
// their number stays. Thread-safe, as long as an Agent is with one thread at a time.
#pragma once

#include "kube/pods.h"
#include "kube/subject.h"

namespace ez::kube {

class AgentController {
 public:
  AgentController(Client& client, Informer& pods, Informer& claims, WorkerDefaults defaults,
                  CallServer call_server)
      : client_(client),
        pods_(pods),
        claims_(claims),
        defaults_(std::move(defaults)),
        call_server_(std::move(call_server)) {}

  [[nodiscard]] Result<Again> reconcile(Subject& agent);
  void forget(const std::string& key);
  void forget_all();
  // Reports all pools in one call. Returns the keys of the Agents whose advice has changed.
  [[nodiscard]] std::vector<std::string> consult_server();

 private:
  struct Pool {
    std::string uid;
    Value generation;
    fleet::Keeper keeper;
    std::map<const Kind*, Value> applied;
    std::int64_t applied_ms = 0;
    bool nests = false;  // its pods have turned out to need a nested sandbox
    // Guarded by mutex_:
    Value report;
    fleet::Advice advice;
    std::string server_error;
  };
  struct Crew {
    std::vector<fleet::Member> members;
    std::map<std::string, Value> objects;  // by the name of the member
  };
  [[nodiscard]] std::shared_ptr<Pool> pool_of(const Value& agent);
  [[nodiscard]] Crew crew_of(const Blueprint& plan) const;
  // For an Agent that leaves nestedSandbox open: once a pod could make no sandbox, if the cluster admits it.
  [[nodiscard]] bool should_nest(const Blueprint& plan);
  [[nodiscard]] Status keep_companions(Pool& pool, const Blueprint& plan, std::int64_t workers);
  [[nodiscard]] Status stop_workers(Subject& agent, const Crew& crew, const fleet::Steps& steps);
  [[nodiscard]] Status start_workers(const Blueprint& plan, const fleet::Steps& steps,
                                     const fleet::Advice& advice);

  Client& client_;
  Informer& pods_;
  Informer& claims_;
  const WorkerDefaults defaults_;
  const CallServer call_server_;
  std::mutex mutex_;
  std::map<std::string, std::shared_ptr<Pool>> pools_;
};

}  // namespace ez::kube
