// What a follower is told although no event says it: tasks that nobody can do, outages, installs, the final
// check, the merge queue, a goal's requirements, and dangers to budget and deadline. One thread.
#pragma once

#include <map>
#include <set>

#include "cli/agent_advice.h"
#include "cli/follow_state.h"
#include "cli/install_progress.h"
#include "cli/queue_text.h"
#include "cli/selection_text.h"

namespace ez::cli {

class RunNews {
 public:
  RunNews(FollowState& state, Dangers told);

  // About once a second, without the lock. `as_lines`: no live view shows the merge queue.
  void look(bool as_lines);

 private:
  void look_for_agents();
  void look_at_run(bool as_lines);
  void look_for_installs();
  void look_for_final_check();
  void look_at_merge_queue();
  void look_ahead();
  void look_at_goal(bool as_lines);
  void tell_requirements(const Value& view, bool as_lines);

  FollowState& state_;
  std::map<std::string, std::int64_t> ask_at_ms_;  // for ready tasks: when to ask why nobody takes them
  std::set<std::string> told_agents_;
  std::set<std::string> told_outages_;
  std::string told_items_;  // that are not over
  InstallProgress installs_;
  QueueNews queue_news_;
  std::string told_final_tree_;
  std::int64_t outages_at_ms_ = 0;
  std::int64_t forecast_at_ms_ = 0;
  std::int64_t forecast_pause_ms_;
  bool has_seen_goal_ = false;
  std::int64_t goal_seen_ms_ = 0;
  std::int64_t goal_moves_ = -1;  // of all tasks, when the goal was last read
  std::map<std::string, std::string> requirement_states_;
  Dangers dangers_;
  const orchestration::AgentTypes types_;
};

}  // namespace ez::cli
