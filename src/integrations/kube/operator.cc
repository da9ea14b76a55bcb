#include "kube/operator.h"

#include <thread>

#include "kube/agent_controller.h"
#include "kube/election.h"
#include "kube/run_controller.h"
#include "kube/webhook.h"
#include "kube/work_queue.h"
#include "telemetry/log.h"

namespace ez::kube {
namespace {

constexpr std::chrono::milliseconds kConsultEvery{500};
constexpr std::chrono::milliseconds kGatherChanges{100};  // of the pods of one Agent

// Each kind has a queue and threads of its own: a slow ez server does not hold up the care of pods.
struct Reconciler {
  Reconciler(Client& client, const Kind& kind, int thread_count, std::function<Result<Again>(Subject&)> work)
      : informer(client, kind, "", [this](const Value& object) { queue.add(key_of(object)); }),
        threads(thread_count),
        reconcile(std::move(work)) {}

  WorkQueue queue;
  Informer informer;
  const int threads;
  const std::function<Result<Again>(Subject&)> reconcile;
};

class Controllers {
 public:
  Controllers(const OperatorOptions& options, Client& client, Election& election)
      : client_(client),
        election_(election),
        pods_(client, kPod, kAgentLabel, [this](const Value& pod) { worker_changed(pod); }),
        claims_(client, kClaim, kAgentLabel, [this](const Value& claim) { worker_changed(claim); }),
        controller_(client, pods_, claims_, options.workers, options.call_server),
        agents_(client, kAgent, 4, [this](Subject& agent) { return reconcile_agent(agent); }),
        workflows_(client, kWorkflow, 1,
                   [&options](Subject& one) { return reconcile_workflow(one, options.call_server); }),
        runs_(client, kRun, 2,
              [this, &options](Subject& one) { return reconcile_run(one, client_, options.call_server); }) {}

  void run(Webhook* webhook, const std::function<void()>& wait) {
    std::vector<std::jthread> threads;
    const auto start = [&threads](std::function<void()> work) { threads.emplace_back(std::move(work)); };
    for (Informer* informer : {&pods_, &claims_, &agents_.informer, &workflows_.informer, &runs_.informer})
      start([this, informer] { informer->run(stop_); });
    for (Reconciler* kind : {&agents_, &workflows_, &runs_}) {
      for (int i = 0; i < kind->threads; ++i) start([this, kind] { work_off(*kind); });
    }
    start([this] { election_.run(stop_, [this] { take_over(); }); });
    start([this] { consult(); });
    if (webhook != nullptr) start([this, webhook] { webhook->run(stop_); });
    wait();
    stop_.cancel();
    client_.cancel();
    for (Reconciler* kind : {&agents_, &workflows_, &runs_}) kind->queue.close();
  }

 private:
  void worker_changed(const Value& worker) {
    const std::string agent(at(worker, "metadata.labels").string_or(kAgentLabel, ""));
    agents_.queue.add(namespace_of(worker) + "/" + agent, kGatherChanges);
  }

  Result<Again> reconcile_agent(Subject& agent) {
    if (!pods_.synced() || !claims_.synced()) return kGatherChanges;
    return controller_.reconcile(agent);
  }

  void take_over() {
    controller_.forget_all();
    for (Reconciler* kind : {&agents_, &workflows_, &runs_}) {
      for (const Value& object : kind->informer.starting_with("")) kind->queue.add(key_of(object));
    }
  }

  void work_off(Reconciler& kind) {
    while (const auto key = kind.queue.take()) {
      Subject subject(client_, kind.informer, kind.informer.find(*key));
      const bool ours = election_.leading() && !subject.object().is_null();
      if (!ours && &kind == &agents_) controller_.forget(*key);
      const Result<Again> again = ours ? kind.reconcile(subject) : kNever;
      kind.queue.done(*key, again.ok());
      if (again.ok() && *again != kNever) kind.queue.add(*key, *again);
      if (again.ok() || again.error().code() == Code::WrongState || stop_.cancelled()) continue;
      EZ_LOG(kWarning, "operator", "it is tried again", {"kind", kind.informer.kind().name}, {"name", *key},
             {"error", again.error().message()});
    }
  }

  void consult() {
    while (!stop_.wait_for(kConsultEvery)) {
      if (!election_.leading()) continue;
      for (const std::string& key : controller_.consult_server()) agents_.queue.add(key);
    }
  }

  Client& client_;
  Election& election_;
  Cancellation stop_;
  Informer pods_;
  Informer claims_;
  AgentController controller_;
  Reconciler agents_;
  Reconciler workflows_;
  Reconciler runs_;
};

}  // namespace

Status run_operator(const OperatorOptions& options, const std::function<void()>& wait) {
  EZ_ASSIGN(const Connection connection, find_connection(options.kubeconfig));
  // Lease and certificate have connections of their own, which no amount of work can take.
  EZ_ASSIGN(const auto own, Client::open(connection, std::chrono::milliseconds(options.lease_seconds * 500)));
  Election election(*own, options.name_space, options.lease_seconds);
  Webhook webhook(*own, options.name_space);
  if (!options.listen.empty()) EZ_TRY(webhook.listen(options.listen, options.workers.rules));
  EZ_ASSIGN(const auto client,
            Client::open(connection, std::chrono::seconds(30), [&election] { return election.leading(); }));
  Controllers(options, *client, election).run(options.listen.empty() ? nullptr : &webhook, wait);
  return {};
}

}  // namespace ez::kube
