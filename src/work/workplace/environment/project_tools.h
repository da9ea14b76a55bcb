// The interpreters and programs with which a project is checked: the person's where they have one, otherwise
// what its CI names.
//
// Threads: any.
#pragma once

#include "project/tool_installs.h"
#include "sandbox/tool_chains.h"
#include "workplace/checkout/own_checkout.h"

namespace ez::agents {

struct ProjectTools {
  std::shared_ptr<const ToolView> view;
  bool is_unusual = false;  // the tree's version files alone would give another
  std::vector<project::ToolInstall> interpreters = {};
  std::vector<std::string> missing = {};  // programs of the steps
};

// `own` may be null. `shown_path`: shown_search_path().
[[nodiscard]] ProjectTools choose_project_tools(const ToolChains& tools, const TreeReader& tree,
                                                const project::CiNeeds& needs, const OwnCheckout* own,
                                                const std::string& shown_path);

// Changes with the system's programs on which the result of that setup depends: the compilers and
// interpreters of the tree's languages, and the servers.
[[nodiscard]] std::string stamp_of_used_programs(const ToolView& view, const project::FileTree& tree,
                                                 const orchestration::Environment& wish);

}  // namespace ez::agents
