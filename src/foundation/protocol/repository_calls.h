// What a server tells the holder of a lease about the run's repository (docs/reference/worker-api.md).
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"

namespace ez::protocol {

inline constexpr std::string_view kLeaseKeyHeader = "ez-lease-key";

struct RepositoryState {
  std::string path;   // on the server's machine
  std::string place;  // equal for those who have the very same folder at that path
  std::string base;   // the commit with which the run began

  // The rest is for a worker elsewhere.
  std::string run_branch;
  std::string run_head;  // of that branch; empty: it is absent
  std::string tip;       // what work begins with, and is merged into
  std::string branch;    // the attempt's
  std::string merge_commit;
  std::vector<std::string> queued_commits;                // of a candidate: all that it merges
  std::vector<std::pair<std::string, std::string>> refs;  // full name → id
  std::vector<std::string> shallow;                       // commits whose parents are not to be had
  std::string exclude;                                    // info/exclude
  std::string attributes;                                 // info/attributes
  bool large_files = false;

  // How the full names of the branches of all attempts at this task begin.
  [[nodiscard]] std::string task_refs() const {
    return "refs/heads/" + branch.substr(0, branch.rfind('.') + 1);
  }
  // Empty: there is none of that name.
  [[nodiscard]] std::string id_of(std::string_view ref) const;
};

// Errors: JSON_INVALID, REQUEST_INVALID with the field.
[[nodiscard]] Result<RepositoryState> parse_repository_state(std::string_view json);
[[nodiscard]] std::string to_json(const RepositoryState& state);

}  // namespace ez::protocol
