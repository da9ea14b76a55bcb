// What a job takes from its repository.
#pragma once

#include <optional>
#include <string>

#include "base/value.h"
#include "project/project.h"

namespace ez::jobs {

struct Repository {
  std::optional<project::Project> project;  // none: its files cannot be read here
  std::string requirements;                 // .ez/requirements.md of its last commit; empty: none
};

// Of a folder on this machine, which need not be a repository yet.
[[nodiscard]] Repository look_at_repository(const std::string& folder);

// The `environment` of a workflow that runs its tests; null: a worker finds that itself.
[[nodiscard]] Value environment_of(const project::Project& project);

}  // namespace ez::jobs
