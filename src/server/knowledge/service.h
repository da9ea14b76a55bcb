// Service: the knowledge of one server. Made before the engine starts, started after it, stopped before the
// gateway and the engine are. Until a task or a caller needs it, the embedded store is not even opened.
// Thread-safe; calls block.
#pragma once

#include "knowledge/config.h"
#include "knowledge/embedder.h"
#include "knowledge/follower.h"
#include "knowledge/rounds.h"

namespace ez::knowledge {

class Service {
 public:
  Service(Config config, const std::string& data, engine::Engine& engine, models::Gateway& gateway);
  void start(Follower::Learned on_learned = {});
  void stop();

  // `knowledge` of a work item. With a cassette nothing is given: a prompt has to be the same each time.
  [[nodiscard]] std::string_view mode() const { return gives_ ? "ask" : "report"; }
  // The graph, once it has all that happened before this call.
  [[nodiscard]] Result<Graph*> current();
  // For the attempt that holds the lease; without a text, about its task. Also LEASE_STALE, WRONG_STATE.
  [[nodiscard]] Result<Briefing> tell(Fence fence, Search::Kind kind, const std::string& text);

 private:
  [[nodiscard]] Status advance();
  [[nodiscard]] Status renew_vectors();
  [[nodiscard]] Result<TaskFacts> task_of(Fence fence);

  const Config config_;
  const std::string file_;
  const bool gives_;
  engine::Engine& engine_;
  Graph graph_;
  Embedder embedder_;
  Follower follower_;
  std::atomic<std::int64_t> model_rests_until_us_{0};
  Rounds renewing_, learning_;
};

}  // namespace ez::knowledge
