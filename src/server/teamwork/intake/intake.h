// Intake: watches forges and trackers, and puts what may start a run on a trigger's topic.
//
// A webhook only brings the next look forward. An event is published under an id of its own and then noted in
// the queue's log, so it starts one run whatever crashes. Thread-safe.
#pragma once

#include "teamwork/intake/issue_runs.h"

namespace ez::queue {
class EmbeddedBus;
struct Message;
}  // namespace ez::queue

namespace ez::teamwork {

struct ForgeTrigger {
  std::string name_space;
  std::string name;
  std::string topic;
  Value source;  // as Intake::read_source() gives it
};

struct Asker {
  std::string forge;
  std::string login;
};

class Intake {
 public:
  Intake(const Ports& ports, queue::EmbeddedBus& bus) : ports_(ports), bus_(bus), runs_(ports) {}
  void start() {
    runs_.start();
    jobs_.start();
  }
  void stop() {
    jobs_.stop();
    runs_.stop();
  }

  // `forge` of a trigger as it is kept; `before`: that of the trigger which it replaces.
  // Errors: REQUEST_INVALID, FORGE_UNKNOWN.
  [[nodiscard]] Result<Value> read_source(const std::string& name_space, const Value& given,
                                          const Value& before) const;
  // What read_source() gave, checked against its tracker if it has one (resolve_ticket_source()). Blocks.
  [[nodiscard]] Result<Value> resolve_source(const ForgeTrigger& trigger) const;
  // Null when there is no such trigger.
  [[nodiscard]] Value source_of(const std::string& name_space, const std::string& name) const;
  // A trigger whose source is null is forgotten.
  void watch(const ForgeTrigger& trigger);
  void repository_changed(const std::string& url, bool only_pulls = false);
  // As WebhookSubject::tracker names it.
  void tracker_changed(const std::string& url);
  // The run is new or has changed. Does not wait.
  void look_at(const core::Run& run) { runs_.look_at(run); }
  void finished(const core::Run& run);
  // Who labelled or assigned the issue. None for a message that somebody else has put on the trigger's topic.
  [[nodiscard]] std::optional<Asker> asker_of(const std::string& name_space, const std::string& name,
                                              const queue::Message& event) const;
  // {looked_at, problem, refused, last_refused}, since this server leads.
  [[nodiscard]] Value view(const std::string& name_space, const std::string& name) const;

 private:
  class Watch;
  struct Entry {
    ForgeTrigger trigger;
    Value view = Value::Map{};
    std::int64_t webhook_ms = 0;  // the last one of its tracker
    std::string pull_problem{};
  };

  const Ports& ports_;
  queue::EmbeddedBus& bus_;
  mutable std::mutex mutex_;
  std::map<std::string, Entry> entries_;
  IssueRuns runs_;
  Jobs jobs_{2};
};

}  // namespace ez::teamwork
