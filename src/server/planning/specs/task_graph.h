// The tasks of a plan as they are added one by one, with short lists of dependencies. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/value.h"

namespace ez::planning {

class SpecTaskGraph {
 public:
  using Nodes = std::vector<std::size_t>;

  // Where a task stands among its neighbours.
  struct Place {
    std::string lane;  // lanes run side by side; the one without a name waits for all others, and they for it
    bool parallel = false;
    std::size_t batch = 0;  // parallel tasks that follow each other in a lane and a batch run together
    Nodes lane_after;       // what its lane waits for, if it is the first there
    Nodes after;
    std::vector<std::string> files;  // tasks that run together wait for each other when they share one
  };

  // `id` gets a number if it is taken. Each returns the new node.
  std::size_t add(const std::string& id, std::string title, std::string prompt, const Place& place);
  // No later task of a lane waits for this one.
  std::size_t add_aside(const std::string& id, std::string title, std::string prompt, const Nodes& after);

  // False: the task has as many as it can.
  [[nodiscard]] bool own(std::size_t node, const std::string& requirement);
  [[nodiscard]] bool waits_for(std::size_t node, std::size_t other) const;
  [[nodiscard]] const std::string& id_of(std::size_t node) const { return nodes_[node].id; }
  [[nodiscard]] std::size_t size() const { return nodes_.size(); }
  // The next task waits for all that were added.
  void wait_for_all();

  [[nodiscard]] Value::List edits() const;

 private:
  struct Node {
    std::string id, title, prompt;  // without a prompt it only joins its dependencies
    Nodes dependencies;
    std::vector<bool> ancestors;
    Value::List requirements;
  };
  struct Lane {
    Nodes before, together;
    bool parallel = false;
    std::size_t batch = 0;
    std::map<std::string, std::size_t> last_with_file;
  };

  // Without those that another of them waits for.
  [[nodiscard]] Nodes latest_of(Nodes nodes) const;
  Lane& lane_for(const Place& place);

  std::vector<Node> nodes_;
  std::set<std::string> ids_;
  Lane main_;
  std::map<std::string, Lane> lanes_;
};

}  // namespace ez::planning
