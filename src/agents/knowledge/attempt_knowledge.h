// A worker's side of the knowledge graph: what an attempt is given, its three tools, and its report. Nothing
// here fails an attempt.
#pragma once

#include <mutex>

#include "agents/attempt/attempt.h"
#include "agents/conversation/agent_tools.h"

namespace ez::agents {

// POST /v1/work/knowledge. Thread-safe.
class KnowledgePort {
 public:
  virtual ~KnowledgePort() = default;
  [[nodiscard]] virtual Result<Value> ask(const Value& question, const Cancellation& cancel) = 0;
};

// Of one work item. Thread-safe: racing agents share it.
class AttemptKnowledge {
 public:
  // Fetches the briefing and names it in the log. All outlive it.
  AttemptKnowledge(const AttemptPorts& ports, const protocol::WorkItem& item, LogSpool& log,
                   const Cancellation& cancel);

  // The given ones, which lead here when the graph may be asked.
  [[nodiscard]] const AttemptPorts& ports() const { return ports_; }
  [[nodiscard]] const std::string& briefing() const { return briefing_; }
  [[nodiscard]] ToolAnswer search(const std::string& what, std::string_view text);
  [[nodiscard]] ToolAnswer note(std::string_view text);
  // With `knowledge` set.
  [[nodiscard]] protocol::TaskResult reported(protocol::TaskResult result);

 private:
  [[nodiscard]] Result<std::string> ask(const std::string& what, std::string_view text);
  [[nodiscard]] std::string masked(std::string_view text) const;

  AttemptPorts ports_;
  const protocol::WorkItem& item_;
  LogSpool& log_;
  const Cancellation& cancel_;
  std::string briefing_;
  std::mutex mutex_;
  Value::List given_, lessons_;
  std::size_t searches_ = 0;
};

// The end of an agent's prompt; empty when it is given nothing.
[[nodiscard]] std::string briefing_section(const Attempt& attempt);
// A command finds the briefing in the file $EZ_KNOWLEDGE.
void show_briefing(const Attempt& attempt, SandboxSpec& spec);
// search_solutions, search_lessons and note_lesson.
[[nodiscard]] const AgentTools& knowledge_tools();

}  // namespace ez::agents
