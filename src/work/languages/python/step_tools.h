// What the steps of a project need beyond the packages of its tests: linters, type checkers, plugins.
#pragma once

#include "languages/projects.h"
#include "languages/python/packages.h"

namespace ez::languages::python {

struct StepTools {
  PythonPackages lists;               // files, extras and groups, without those of the tests
  std::string all_options;            // " --all-extras" and " --all-groups"
  std::vector<std::string> packages;  // that the CI installs by name, with their versions
  std::vector<std::string> isolated;  // of uvx
  std::vector<std::string> programs;  // that steps run; each is in the package of its name

  // Commands that each begin with " &&", and never fail or change the version of an installed package.
  // `pip` is the command before `install`.
  [[nodiscard]] std::string additions(const std::string& pip, const std::string& venv,
                                      std::vector<std::string> arguments) const;
};

[[nodiscard]] StepTools step_tools(const InstallPlace& place, const PythonPackages& of_tests);

}  // namespace ez::languages::python
