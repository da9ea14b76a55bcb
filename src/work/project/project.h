// What kind of project lies in a folder: its language, how its tests are run, and what they need. Looks at a
// few well-known files and runs nothing.
#pragma once

#include <string>
#include <vector>

namespace ez::planning {

struct Project {
  std::string language;               // "Python"; empty: none that is known
  std::string known_by;               // the file that tells it: "pyproject.toml"
  std::string manager;                // of packages: "pnpm"; empty: none
  std::vector<std::string> test;      // lines of a script that runs the tests; empty: there are none
  std::string test_name;              // the one to tell people: "pnpm test"
  bool network = false;               // packages are installed first
  bool passes_empty = false;          // the last line of `test` may end with 0 when it finds no test
  bool only_builds = false;           // there are no test files, and `test` builds the project
  std::vector<std::string> programs;  // that the tests need, the one that starts them first: "cargo"
  // The same tests as a check, which has no network.
  std::string verify;
  std::vector<std::string> setup;  // lines that install what it needs; empty: a worker finds that itself
  std::string registry;            // the ecosystems that they ask: "npm"

  // Empty when it has no tests.
  [[nodiscard]] std::string check() const { return test.empty() ? "" : verify; }
};

[[nodiscard]] Project look_at_project(const std::string& folder);
// Other ways to run its tests, for when the usual check cannot pass here: without make, linters, uv or
// Poetry.
[[nodiscard]] std::vector<Project> plainer_checks(const std::string& folder);

}  // namespace ez::planning
