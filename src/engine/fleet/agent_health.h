// The health of agents, from when they call and how their attempts end.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "fleet/pool.h"
#include "fleet/suspicion.h"

namespace ez::fleet {

struct SeenAgent {
  std::uint64_t id = 0;
  std::string name;
  std::string type;
  std::int64_t running = 0;
};

struct AgentCall {
  std::uint64_t agent = 0;
  std::int64_t at_ms = 0;
  std::int64_t wait_ms = 0;  // that the call may be held
  bool heartbeat = false;
};

struct AttemptEnd {
  std::uint64_t agent = 0;
  std::size_t task = 0;  // a hash of run and task
  std::string error_code{};
  Resources used{};
};

struct AgentVerdict {
  WorkerState state = WorkerState::kIdle;
  bool useful = false;  // its last attempt did not fail because of it
  std::string problem;
};

class AgentHealth {
 public:
  void called(const AgentCall& call);
  void ended(const AttemptEnd& end, std::int64_t now_ms);
  // One for each, in their order. Who is not among them is forgotten.
  [[nodiscard]] std::vector<AgentVerdict> judge(const std::vector<SeenAgent>& agents, std::int64_t now_ms);

 private:
  struct Record {
    Suspicion suspicion;
    std::int64_t beat_due_ms = 0;  // its next call while it has work
    std::int64_t poll_due_ms = 0;  // and while it has none
    std::int64_t judged_ms = 0;
    bool heard = false;  // agents inside the server never call
    bool busy = false;
    bool suspected = false;
    bool useful = false;
    int faults = 0;  // tasks in a row that failed because of the machine
    std::size_t fault_task = 0;
    std::int64_t fault_ms = 0;
    std::string fault;
    [[nodiscard]] std::int64_t due_ms() const { return busy ? beat_due_ms : poll_due_ms; }
  };
  void listen(Record& record, bool busy, std::int64_t now_ms) const;

  std::map<std::uint64_t, Record> records_;
  std::int64_t judged_ms_ = 0;
};

}  // namespace ez::fleet
