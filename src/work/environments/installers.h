// How the packages of one folder are installed, for each language (guess.h puts the folders together).
//
// Pure. Threads: any.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "environments/python_packages.h"

namespace ez::environments {

struct InstallPlace {
  FolderFiles files;
  std::function<bool(std::string_view)> has_program;
  std::string_view commands;  // as in GuessSources
  std::string venv;           // into which pip installs
  bool owns_venv = true;      // no other folder installs into it
  bool has_python_tests = false;
};

struct Installer {
  std::string_view language;
  std::string file;     // that asks for it
  bool locked = false;  // the file stands for itself, also inside another project of its language
  std::string program{};
  std::string_view network{};
  std::string title{};
  std::string setup{};  // one shell command
  std::string build{};
  bool leaves_programs = false;
  std::vector<std::string> key{};  // more files that decide what is installed
  std::vector<std::pair<std::string, std::string>> offline{};
};

// At most one for each language.
[[nodiscard]] std::vector<Installer> installers_of(const InstallPlace& place);
// A shell command that runs `command`, and on failure says that `what` could not be installed and goes on.
[[nodiscard]] std::string or_pass_over(const std::string& command, const std::string& what);

}  // namespace ez::environments
