// Finds the commands of a commit hook that the project's steps run anyway. Runs nothing.
#pragma once

#include "orchestration/file/environment.h"
#include "project/ci/trace.h"

namespace ez::agents::checks {

class RepeatedCommands {
 public:
  RepeatedCommands(const languages::FileTree& tree, const std::vector<orchestration::ProjectPart>& parts);

  // The hook's script without them. Empty: nothing is left of it.
  [[nodiscard]] std::string removed_from(const std::string& script);

 private:
  [[nodiscard]] bool has(std::string_view command);

  project::CommandTracer tracer_;
  std::set<std::string> commands_;  // that run at the top
  std::set<std::string> tools_;
};

}  // namespace ez::agents::checks
