#include "planning/specs/task_graph.h"

#include <algorithm>
#include <functional>

namespace ez::planning {
namespace {

// Of docs/formats/plan-edits.json.
constexpr std::size_t kMaxTaskDependencies = 500;
constexpr std::size_t kMaxTaskRequirements = 50;
constexpr std::size_t kMaxTaskIdStem = 50;
// Between two sets of parallel tasks. Beyond that, they meet in one task that does nothing.
constexpr std::size_t kMaxDirectEdges = 36;

}  // namespace

SpecTaskGraph::Nodes SpecTaskGraph::latest_of(Nodes nodes) const {
  std::ranges::sort(nodes, std::greater<>());
  Nodes latest;
  for (const std::size_t node : nodes) {
    const auto covers = [&](std::size_t later) { return later == node || waits_for(later, node); };
    if (std::ranges::none_of(latest, covers)) latest.push_back(node);
  }
  std::ranges::reverse(latest);
  return latest;
}

SpecTaskGraph::Lane& SpecTaskGraph::lane_for(const Place& place) {
  if (place.lane.empty()) {
    for (const auto& [name, lane] : std::exchange(lanes_, {})) {
      main_.together.insert(main_.together.end(), lane.together.begin(), lane.together.end());
      main_.parallel = false;
    }
    return main_;
  }
  const auto [found, is_new] = lanes_.try_emplace(place.lane);
  if (is_new) {
    main_.together = latest_of(main_.together);
    if (main_.together.size() > 2 && main_.together.size() * lanes_.size() > kMaxDirectEdges)
      main_.together = {add_aside("after-" + id_of(main_.together.back()), "", "", main_.together)};
    found->second.together = main_.together;
    found->second.together.insert(found->second.together.end(), place.lane_after.begin(),
                                  place.lane_after.end());
  }
  return found->second;
}

std::size_t SpecTaskGraph::add(const std::string& id, std::string title, std::string prompt,
                               const Place& place) {
  Lane& lane = lane_for(place);
  if (!place.parallel || !lane.parallel || lane.batch != place.batch)
    lane = Lane{latest_of(lane.together), {}, place.parallel, place.batch, {}};
  if (lane.before.size() > 2 && !lane.together.empty() &&
      lane.before.size() * (lane.together.size() + 1) > kMaxDirectEdges)
    lane.before = {add_aside("after-" + id_of(lane.before.back()), "", "", lane.before)};
  Nodes after = lane.before;
  after.insert(after.end(), place.after.begin(), place.after.end());
  for (const std::string& file : place.files) {
    if (const auto last = lane.last_with_file.find(file); last != lane.last_with_file.end())
      after.push_back(last->second);
  }
  const std::size_t node = add_aside(id, std::move(title), std::move(prompt), after);
  for (const std::string& file : place.files) lane.last_with_file[file] = node;
  lane.together.push_back(node);
  return node;
}

std::size_t SpecTaskGraph::add_aside(const std::string& id, std::string title, std::string prompt,
                                     const Nodes& after) {
  Node node{id.substr(0, kMaxTaskIdStem), std::move(title), std::move(prompt), latest_of(after), {}, {}};
  while (node.dependencies.size() > kMaxTaskDependencies) {
    const Nodes part(node.dependencies.end() - kMaxTaskDependencies, node.dependencies.end());
    node.dependencies.erase(node.dependencies.end() - kMaxTaskDependencies, node.dependencies.end());
    node.dependencies.push_back(add_aside("after-" + id_of(part.back()), "", "", part));
  }
  for (int number = 2; !ids_.insert(node.id).second; ++number)
    node.id = id.substr(0, kMaxTaskIdStem) + "_" + std::to_string(number);
  node.ancestors.resize(nodes_.size());
  for (const std::size_t needed : node.dependencies) {
    node.ancestors[needed] = true;
    for (std::size_t i = 0; i < needed; ++i) {
      if (nodes_[needed].ancestors[i]) node.ancestors[i] = true;
    }
  }
  nodes_.push_back(std::move(node));
  return nodes_.size() - 1;
}

bool SpecTaskGraph::own(std::size_t node, const std::string& requirement) {
  Value::List& owned = nodes_[node].requirements;
  if (owned.size() == kMaxTaskRequirements) return false;
  owned.emplace_back(requirement);
  return true;
}

bool SpecTaskGraph::waits_for(std::size_t node, std::size_t other) const {
  return other < node && nodes_[node].ancestors[other];
}

void SpecTaskGraph::wait_for_all() {
  lanes_.clear();
  main_ = {};
  for (std::size_t node = 0; node < nodes_.size(); ++node) main_.together.push_back(node);
}

Value::List SpecTaskGraph::edits() const {
  Value::List edits;
  for (const Node& node : nodes_) {
    Value::List dependencies;
    for (const std::size_t needed : node.dependencies) dependencies.emplace_back(id_of(needed));
    Value edit = Value::Map{{"edit", "add_task"}, {"id", node.id}, {"dependencies", std::move(dependencies)}};
    if (node.prompt.empty()) {
      edit.set("title", "Wait for the tasks before");
      edit.set("run", "true");
      edit.set("verify", "true");
    } else {
      edit.set("title", node.title);
      edit.set("prompt", node.prompt);
      edit.set("requirements", node.requirements);
    }
    edits.push_back(std::move(edit));
  }
  return edits;
}

}  // namespace ez::planning
