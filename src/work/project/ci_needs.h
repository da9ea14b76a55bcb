// What a project's CI provides for its checks besides packages and servers. Runs nothing.
#pragma once

#include <map>
#include <set>

#include "orchestration/file/environment.h"
#include "project/trees.h"

namespace ez::project {

struct InterpreterNeed {
  std::string program;                // "python3"
  std::vector<std::string> versions;  // that the CI sets up
  std::string file;                   // that names them
  std::string range = "";             // that the manifest demands
  std::string manifest = "";
};

struct CiNeeds {
  std::set<std::string> programs;  // that the steps start by their names
  std::vector<InterpreterNeed> interpreters;
  std::map<std::string, std::string> installs;  // by program: the CI's command, such as `go install …`
  // The first blocks of the test jobs, which only write files or variables, as one script for the top of the
  // tree.
  std::string preparation;
  bool runs_pre_commit = false;
  bool searches_leaks = false;  // it builds with AddressSanitizer
};

[[nodiscard]] CiNeeds ci_needs_of(const FileTree& tree, const orchestration::Environment& described);

}  // namespace ez::project
