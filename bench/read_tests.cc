// What ez reads of tests, as a line of JSON for each line of input; bench/test_reading.py drives it.
//   read_tests         each line is a test file: its tests
//   read_tests CLONE   each line is two commits: what the change does to tests, and how long judging it took
#include <chrono>
#include <fstream>
#include <iostream>
#include <sstream>

#include "base/json.h"
#include "checks/reading/work_changes.h"

namespace ez::agents::checks {
namespace {

Value list_of(const std::vector<std::string>& names) { return Value::List(names.begin(), names.end()); }

void list_tests() {
  for (std::string path; std::getline(std::cin, path);) {
    std::ostringstream text;
    text << std::ifstream(path).rdbuf();
    std::vector<std::string> names;
    const TestOutline outline = outline_of(path, text.str(), TestHost::kTestFile, false);
    for (const TestCase& test : outline.cases) {
      if (test.kind == TestKind::kCase) names.push_back(test.name);
    }
    std::cout << to_json(list_of(names)) << "\n";
  }
}

Status judge_changes(const std::string& clone) {
  EZ_ASSIGN(const Git git, Git::open(clone));
  orchestration::CheckRules rules;
  rules.protect = true;
  const ProtectedPaths paths(rules, "true", "");
  for (std::string base, work; std::cin >> base >> work;) {
    const auto began = std::chrono::steady_clock::now();
    EZ_ASSIGN(const WorkChanges changes, WorkChanges::read(git, paths, base, work));
    const std::chrono::duration<double, std::milli> took = std::chrono::steady_clock::now() - began;
    const TestChanges& tests = changes.tests();
    Value::Map verdict{{"ms", took.count()},
                       {"deleted", list_of(tests.deleted)},
                       {"skipped", list_of(tests.skipped)},
                       {"weakened", list_of(tests.weakened)}};
    std::cout << to_json(Value(std::move(verdict))) << "\n";
  }
  return {};
}

}  // namespace
}  // namespace ez::agents::checks

int main(int count, char** arguments) {
  if (count == 1) {
    ez::agents::checks::list_tests();
  } else if (const ez::Status judged = ez::agents::checks::judge_changes(arguments[1]); !judged.ok()) {
    std::cerr << judged.error().message() << "\n";
    return 1;
  }
}
