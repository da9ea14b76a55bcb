// What a job takes from its repository.
#pragma once

#include <optional>
#include <string>

#include "base/value.h"
#include "project/project.h"

namespace ez::agents {
class Git;
}

namespace ez::jobs {

struct Repository {
  std::optional<project::Project> project;  // none: its files cannot be read here
  std::string requirements;                 // .ez/requirements.md of its last commit; empty: none
  Status described = {};                    // what is wrong with its .ez/environment.yaml
  std::string note = "";                    // as unused_description()
  bool has_only_steps = false;              // no tests, but lint, types or the like
};

// Of a folder on this machine, which need not be a repository yet: its last commit, or its working tree.
[[nodiscard]] Repository look_at_repository(const std::string& folder, bool with_changes = false);
[[nodiscard]] Repository look_at_tree(const project::FileTree& tree);
// One whose tests a client has found. `check`: empty if it has none.
[[nodiscard]] Repository repository_tested_by(const std::string& check);
// A sentence, if the .ez/environment.yaml of that working tree says something else than the text `used`.
[[nodiscard]] std::string unused_description(const std::string& top, const std::string& used);
// The same, where the person may have accepted a description.
[[nodiscard]] std::string unused_description(const agents::Git& git, const std::string& committed);

// The `environment` of a workflow that runs just these tests, and no other steps.
[[nodiscard]] Value environment_of(const project::Project& project);

}  // namespace ez::jobs
