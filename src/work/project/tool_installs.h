// How a setup installs the programs that a project's CI has and this machine lacks: from their registries,
// into the home folder of the environment. Pure.
#pragma once

#include <optional>

#include "project/ci_needs.h"

namespace ez::project {

struct ToolInstall {
  std::string name;     // for people: "node 22"
  std::string command;  // of a shell
  std::vector<std::string> network;
  std::string folder = "/home/ez/.tools/bin";  // for PATH
};

// Makes a virtual environment for one tool, as pipx does. The packages follow.
[[nodiscard]] std::string pip_install_into(const std::string& folder);
// Nullopt: ez knows no way.
[[nodiscard]] std::optional<ToolInstall> install_of_program(const std::string& program, const CiNeeds& needs);
[[nodiscard]] std::optional<ToolInstall> install_of_interpreter(const std::string& program,
                                                                const std::string& version);

}  // namespace ez::project
