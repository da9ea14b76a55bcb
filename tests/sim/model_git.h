// A model of git and of checks, for the world of the merge queue. A commit is the list of the changes that
// were merged up to it; its tree is their set.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/random.h"

namespace ez::sim {

using ChangeId = std::size_t;
using History = std::vector<ChangeId>;

[[nodiscard]] inline bool has(const History& history, ChangeId id) {
  return std::ranges::find(history, id) != history.end();
}

struct Change {
  RunId run;
  std::string task;
  bool checked = false;    // its task has a check
  bool bad = false;        // its own check and every gate fail with it
  History clashes = {};    // likewise together with one of these
  History conflicts = {};  // git does not merge it with one of these
};

class ModelGit {
 public:
  [[nodiscard]] static std::string name_of(ChangeId id) { return "change-" + std::to_string(id); }
  [[nodiscard]] static ChangeId id_of(const std::string& name) { return std::stoull(name.substr(7)); }

  [[nodiscard]] static std::string tree_of(const History& history) {
    std::uint64_t sum = 0;
    for (const ChangeId id : history) sum += SeededRandom(id).next();
    return std::to_string(sum);
  }
  // Keeps that history, and gives the names of its commits, the oldest first.
  std::vector<std::string> commit(const History& history) {
    std::vector<std::string> names;
    std::uint64_t hash = 0;
    for (const ChangeId id : history) {
      hash = SeededRandom(hash + id).next();
      names.push_back(std::to_string(hash));
      commits_.try_emplace(names.back(), names.size() == 1 ? "" : names[names.size() - 2], id);
    }
    return names;
  }
  [[nodiscard]] bool contains(const std::string& commit, ChangeId id) const {
    for (auto at = commits_.find(commit); at != commits_.end(); at = commits_.find(at->second.first)) {
      if (at->second.second == id) return true;
    }
    return false;
  }

  [[nodiscard]] bool conflicts(ChangeId id, const History& with) const {
    return std::ranges::any_of(changes[id].conflicts, [&](ChangeId other) { return has(with, other); });
  }
  [[nodiscard]] bool fails(ChangeId id, const History& with) const {
    return changes[id].bad ||
           std::ranges::any_of(changes[id].clashes, [&](ChangeId other) { return has(with, other); });
  }
  [[nodiscard]] bool fails_gate(const History& tree) const {
    return std::ranges::any_of(tree, [&](ChangeId id) { return fails(id, tree); });
  }

  std::vector<Change> changes;  // by ChangeId
  std::map<std::string, History> branches;

 private:
  std::map<std::string, std::pair<std::string, ChangeId>> commits_;  // first parent, and what was merged
};

}  // namespace ez::sim
