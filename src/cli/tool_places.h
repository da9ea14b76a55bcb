// Where a program of the person's PATH lies, and the least that tasks have to see of this machine to run it.
#pragma once

#include <string>
#include <vector>

namespace ez::cli {

struct ToolPlace {
  std::string found;               // on the person's PATH; empty: it is not installed
  std::string folder;              // tasks see the program there, but do not search it; empty: not so
  std::vector<std::string> shown;  // for --show: never a folder that several programs keep their data in
};

// May run rustc or a version manager, to ask where the program behind a proxy lies. `data`: the data
// directory.
[[nodiscard]] ToolPlace find_tool(const std::string& program, const std::string& data);

}  // namespace ez::cli
