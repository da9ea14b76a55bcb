// Graph: a store, and the indexes in memory that are made from it. graph.cc learns, graph_search.cc finds,
// graph_edits.cc does what people ask.
//
// Thread-safe: one change at a time, searches beside it. After a write that failed, memory and store may
// differ: everything is then refused with KNOWLEDGE_UNAVAILABLE until load() succeeds. Other errors are the
// store's.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <set>
#include <shared_mutex>

#include "knowledge/briefing.h"
#include "knowledge/lessons.h"
#include "knowledge/similarity/term_index.h"
#include "knowledge/similarity/vectors.h"

namespace ez::knowledge {

struct Search {
  enum Kind { kBriefing, kSolutions, kLessons };
  Kind kind = kBriefing;
  std::string name_space{}, repository{}, text{};
  std::string vector{};             // of the text, by the graph's model; may be empty
  std::string run{};                // whose solutions and refusals are left out
  std::vector<std::string> same{};  // other names of the repository, whose lessons count too
};

// Who changes something, and when.
struct Editor {
  std::string name_space;
  std::string name;
  std::int64_t at_ms = 0;
};

class Graph {
 public:
  // `model` makes the vectors of tasks; kTermsModel: none does.
  Graph(std::unique_ptr<Store> store, std::string model)
      : store_(std::move(store)), model_(std::move(model)) {}

  [[nodiscard]] Status load();
  [[nodiscard]] bool loaded() const { return loaded_; }
  [[nodiscard]] Store& store() { return *store_; }
  // The store was changed behind its back.
  void unload();
  void cancel();

  // Of one namespace, no task twice. Tasks come in any order; later facts of one replace the earlier.
  [[nodiscard]] Status learn(const std::vector<TaskFacts>& tasks);
  // Relates tasks to the most similar of those that were solved before them; again when those have changed.
  [[nodiscard]] Status link();
  // Above that many tasks the oldest go, and a tenth more.
  [[nodiscard]] Status trim(std::size_t max_tasks);
  // Renews some vectors that are not of the model; false: there are none. `embed` runs without a lock.
  using Embed = std::function<Result<std::vector<std::string>>(const std::string& name_space,
                                                               const std::vector<Node>& tasks)>;
  [[nodiscard]] Result<bool> renew_vectors(const Embed& embed);

  [[nodiscard]] Result<Findings> find(const Search& search);
  // The names under which a namespace has lessons.
  [[nodiscard]] std::vector<std::string> repositories_with_lessons(const std::string& name_space);

  // A lesson or a task. KNOWLEDGE_NOT_FOUND, here and below.
  [[nodiscard]] Result<Node> item(const std::string& name_space, const std::string& id);
  // All or none. REQUEST_INVALID: an empty text; WRONG_STATE: no room.
  [[nodiscard]] Result<std::vector<Node>> add_lessons(const Editor& editor, const std::string& repository,
                                                      const std::vector<std::string>& texts);
  [[nodiscard]] Result<Node> edit_lesson(const Editor& editor, const std::string& id,
                                         const std::string& text);
  // History does not bring back what is forgotten. A task takes the lessons of its agents along.
  [[nodiscard]] Status forget(const Editor& editor, const std::string& id);
  [[nodiscard]] Status forget_repository(const Editor& editor, const std::string& repository);
  // The name of the mark that either leaves in the store.
  [[nodiscard]] static std::string forgotten_mark(const std::string& name_space, const std::string& what);

 private:
  using Moment = std::pair<std::int64_t, std::string>;  // time and id of a task
  using Place = std::pair<std::string, std::string>;    // namespace and repository
  struct Indexes {
    std::set<Moment> tasks;
    TermIndex solved;
    VectorIndex vectors;
    Lessons lessons;
    std::map<Moment, Terms> refused;  // the newest
    std::set<Moment> unlinked;
    std::int64_t links_hold_until_ms = INT64_MAX;  // a solution of that time came or went
    std::set<std::string> stale_vectors;
  };

  [[nodiscard]] Status check_loaded() const;
  [[nodiscard]] Status reload();
  [[nodiscard]] Status scan(const std::string& label, const std::function<void(const Node&)>& visit);
  [[nodiscard]] Status written(Status status);
  [[nodiscard]] Indexes& indexes_of(const Node& node);
  [[nodiscard]] Status mark_forgotten(const Editor& editor, const std::string& what);
  [[nodiscard]] bool is_forgotten(const TaskFacts& facts, const std::string& what) const;
  [[nodiscard]] Status link_some(const std::string& name_space, Indexes& indexes);
  // These five with memory_ locked.
  void index_task(const Node& task, const Terms& terms);
  void unindex_task(const Node& task);
  void learn_task(const TaskFacts& facts, const Node* old, Change& change);
  void learn_lesson(const TaskFacts& facts, const AttemptFacts& attempt, const std::string& text,
                    Change& change);
  [[nodiscard]] bool put_lesson(Node lesson, Change& change);

  const std::unique_ptr<Store> store_;
  const std::string model_;
  std::atomic<bool> loaded_{false};
  std::atomic<bool> cancelled_{false};
  std::mutex changing_;       // guards all that follows
  std::shared_mutex memory_;  // and this, what find() reads of it
  std::map<Place, Indexes> indexes_;
  Value marks_;
  std::pair<Place, std::string> renewed_last_;
};

}  // namespace ez::knowledge
