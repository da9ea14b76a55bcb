// What is known of one task, and the nodes and relations that it becomes (docs/formats/knowledge.md). Pure:
// a run gives the same whether it is live or comes from history.
#pragma once

#include "knowledge/similarity/terms.h"
#include "knowledge/store/store.h"

namespace ez::knowledge {

inline constexpr std::size_t kMaxTaskTextBytes = 8 * 1024;
inline constexpr std::size_t kMaxLessonBytes = 1'000;
inline constexpr std::string_view kTermsModel = "terms";  // of vectors that no model made

struct AttemptFacts {
  enum Outcome { kUndecided, kSolved, kRefused };  // undecided: its end says nothing of the work
  std::int64_t number = 0;
  std::int64_t at_ms = 0;
  Outcome outcome = kUndecided;
  std::string agent;
  std::string code, reason;        // of a refusal
  std::vector<std::string> given;  // ids of lessons
  std::vector<std::string> noted;  // texts of lessons
};

struct FileFacts {
  std::string path;
  std::int64_t added = 0;
  std::int64_t removed = 0;
  std::vector<std::string> symbols{};
};

struct TaskFacts {
  std::string name_space, repository, workflow, run, key, text;
  std::string state;  // open, succeeded, failed, cancelled
  std::int64_t run_created_ms = 0;
  std::int64_t at_ms = 0;
  std::vector<AttemptFacts> attempts;
  std::string check;
  // Of one that succeeded.
  std::vector<FileFacts> files;
  std::string commit;
  std::int64_t cost_microusd = 0;
  bool check_protected = false;

  [[nodiscard]] std::string id() const { return run + "/" + key; }
};

// One name for all spellings and branches of a run's `repository`.
[[nodiscard]] std::string repository_name(std::string_view repository);

[[nodiscard]] Node make_node(const std::string& name_space, NodeKey key, Value::Map properties);
// Without its vector.
[[nodiscard]] Node task_node(const TaskFacts& facts);
[[nodiscard]] Terms terms_of_task(const Node& task);
// Agents, solution, files and repository, with their relations.
void add_surroundings(const TaskFacts& facts, Change& change);
void add_to_repository(const std::string& name_space, const std::string& repository, const NodeKey& key,
                       Change& change);

}  // namespace ez::knowledge
