// What a Python project declares that its tests need. The worker installs it, and `ez init` writes it down.
#pragma once

#include "languages/file_tree.h"

namespace ez::languages::python {

struct PythonPackages {
  bool is_package = false;    // pip can install the project itself
  bool names_pytest = false;  // in its settings or requirements
  bool pytest_loads_django = false;
  std::vector<std::string> requirements;  // files for tests and development; never requirements.txt
  std::vector<std::string> extras;        // those for tests; `dev` where nothing is named for tests
  std::vector<std::string> groups;        // likewise, of [dependency-groups]
  std::vector<std::string> poetry_groups;
  std::vector<std::string> of_tox;  // `deps` of [testenv] that hold without a condition

  // Arguments, each with a blank before it; empty: none are needed.
  [[nodiscard]] std::string pip_project() const;  // editable, so that tests import the work and no copy
  [[nodiscard]] std::string uv_options() const;
  [[nodiscard]] std::string poetry_options() const;
  // One entry for each list, so that a list that cannot be installed does not take the others with it.
  [[nodiscard]] std::vector<std::string> pip_lists() const;
};

[[nodiscard]] PythonPackages python_packages(const FileTree& files);
// The value of a key of an INI file, with its indented lines; it begins with the equals sign. Empty: there is
// no such key.
[[nodiscard]] std::string ini_value(const std::string& text, const std::string& section,
                                    const std::string& key);

}  // namespace ez::languages::python
