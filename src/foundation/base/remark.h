// A finding as results carry it and the log stores it.
#pragma once

#include <string>
#include <vector>

namespace ez {

// What a person should know of a task besides its outcome (docs/agents/workspaces.md lists the kinds).
struct Remark {
  std::string kind;
  std::string text;
  std::vector<std::string> files;
  friend bool operator==(const Remark&, const Remark&) = default;
};

}  // namespace ez
