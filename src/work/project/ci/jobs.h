// What a repository's CI runs to check a change: GitHub Actions and GitLab CI in one form.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "languages/file_tree.h"

namespace ez::project {

// Each name once. A variable whose value only the CI knows, such as a secret, is left out.
using CiVariables = std::vector<std::pair<std::string, std::string>>;

// Stands in a script for a value that only the CI knows.
inline constexpr std::string_view kCiUnknown = "$EZ_CI_UNKNOWN";
inline constexpr std::string_view kCiSecret = "$EZ_CI_SECRET";

struct CiCommand {
  std::string script;                     // a whole step; for a well-known action, the command that it runs
  std::string folder = "";                // without a slash at its end; empty: the top
  CiVariables env = {};                   // the step's own, which win over the job's
  std::vector<std::string> secrets = {};  // variables that hold a secret, the job's too
  bool may_fail = false;                  // its failure does not fail the CI
  bool has_pipefail = true;
  std::string id = "";
  std::string directory = "";  // in place of `folder`: outside the tree, or named by an earlier step
};

struct CiService {
  std::string name;  // also its host name
  std::string image;
  CiVariables env = {};
  std::vector<std::string> ports = {};  // "5433:5432" or "5432"
};

// A `uses:` of another repository: an action, or a whole workflow.
struct CiAction {
  std::string name;  // "owner/name" in lower case, without the version
  CiVariables with = {};
  std::string version = "";
  bool has_command = false;  // among those of its job
};

struct CiJob {
  std::string file;
  std::string name;
  CiVariables env = {};  // with the workflow's
  std::vector<CiService> services = {};
  std::vector<CiAction> actions = {};
  std::vector<CiCommand> commands = {};  // all in their order, also those that install or deploy
  std::vector<CiCommand> withheld = {};  // in their place, where the job has a deployment environment
  bool is_unread = false;                // it stands for jobs or matrix rows beyond a limit
};

// The variable that holds an output of the step with that id.
[[nodiscard]] std::string output_variable(const std::string& step, const std::string& name);

// The jobs that run on Linux for a pull request or a push to a branch. A matrix gives one job for each
// different list of commands and variables. Files that cannot be read are left out.
[[nodiscard]] std::vector<CiJob> read_ci(const languages::FileTree& tree);

}  // namespace ez::project
