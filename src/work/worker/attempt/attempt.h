// One attempt at a task, whoever does the work. It is a list of steps (attempt.cc); each is a file in
// workplace/steps or worker/steps with a request and a response, and none can see the attempt.
//
//   once for a lease   log, secrets (run_job.h), knowledge (run_item.h)
//   for each attempt   environment, workspace, inputs, tools, services, work, output, check, artifacts,
//   commit
//
// Threads: run_attempt() blocks; any number at once.
#pragma once

#include "runners/work/runner.h"

namespace ez::agents {

class AttemptKnowledge;
class KnowledgePort;
class ServerCalls;
class SessionStore;

// The agents that this worker can run.
struct Agents {
  const orchestration::AgentTypes& types;
  std::vector<std::string> served;  // the types whose tasks this worker takes
  MakeRunner make;
  http::Web* web = nullptr;  // to the gateway; null: what they have used is not known
};

// What a worker has through its link to a server.
struct ServerPorts {
  ServerCalls& calls;
  SecretPort& secrets;
  const SealedInputs& sealed_inputs;
  KnowledgePort& knowledge;
  ConversationPort& conversations;
  SessionStore& sessions;
};

struct AttemptRequest {
  Job job;
  const Agents& agents;
  const ServerPorts* server;    // null: there is none
  AttemptKnowledge* knowledge;  // null: its agents get no tools of the knowledge graph
  std::string looks_at = {};    // for an item that only reads: that commit in place of the run's branch
  std::function<void(std::string_view)> on_call = {};  // as in RunnerRequest

  // For another job under the same lease.
  [[nodiscard]] AttemptRequest of(const Job& other, const std::string& commit = "") const {
    return {other, agents, server, knowledge, commit};
  }
  [[nodiscard]] ServerCalls* calls() const { return server != nullptr ? &server->calls : nullptr; }
  // What the runner gets in that place.
  [[nodiscard]] RunnerRequest work_in(Workplace& place) const;
};

// Such an attempt reports its progress, and does not end while a message waits.
[[nodiscard]] bool is_author_of_job(const protocol::WorkItem& item);

// Always gives a result of the job's item; what went wrong is in its error.
[[nodiscard]] protocol::TaskResult run_attempt(const AttemptRequest& request, Runner& runner);

}  // namespace ez::agents
