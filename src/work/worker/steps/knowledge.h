// Step: what the knowledge graph gives to a job, the agents' three tools, and the report. Nothing here fails
// an attempt.
#pragma once

#include <mutex>

#include "runners/llm/tool_box.h"
#include "workplace/job/job.h"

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
  // Fetches the briefing and names it in the log. `graph`: null where there is none to ask.
  AttemptKnowledge(const Job& job, KnowledgePort* graph);

  // The given job with its briefing.
  [[nodiscard]] const Job& job() const { return job_; }
  // search_solutions, search_lessons and note_lesson, where the graph may be asked. This outlives the box.
  [[nodiscard]] Status add_tools(ToolBox& box);
  // With `knowledge` set.
  [[nodiscard]] protocol::TaskResult reported(protocol::TaskResult result);

 private:
  [[nodiscard]] Result<std::string> ask(const std::string& what, std::string_view text);
  [[nodiscard]] ToolAnswer search(const std::string& what, std::string_view text);
  [[nodiscard]] ToolAnswer note(std::string_view text);

  Job job_;
  KnowledgePort* const graph_;
  std::string briefing_;
  bool is_blank_ = false;  // a search would find nothing
  std::mutex mutex_;
  Value::List given_, lessons_;
  std::size_t searches_ = 0;
};

}  // namespace ez::agents
