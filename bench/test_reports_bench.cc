// test_reports_bench [TESTS]: the time and the memory that it takes to read a report, in each format.
#include <sys/resource.h>

#include <chrono>
#include <cstdlib>
#include <ctime>
#include <fstream>
#include <iostream>

#include "checks/results/report_files.h"
#include "sandbox/files.h"

namespace {

namespace checks = ez::agents::checks;

void write_reports(const std::string& folder, std::size_t count) {
  std::ofstream xml(folder + "/junit.xml"), tap(folder + "/node.tap"), go(folder + "/go.json"),
      hooks(folder + "/hooks");
  xml << "<testsuite>\n";
  tap << "1.." << count << "\n";
  for (std::size_t i = 0; i < count; ++i) {
    const std::string suite = "example.org/shop/orders/part" + std::to_string(i / 100);
    const std::string name = "TestTheTotalIsRoundedOnce" + std::to_string(i * 7919 % 1'000'003);
    const bool fails = i % 100 == 0;
    xml << "<testcase classname='" << suite << "' name='" << name << "' time='0.001'>"
        << (fails ? "<failure message='41 is not 42'>a trace</failure>" : "") << "</testcase>\n";
    tap << "# Subtest: " << name << (fails ? "\nnot ok " : "\nok ") << i + 1 << " - " << name
        << "\n  ---\n  duration_ms: 0.1\n  ...\n";
    const auto event = [&](const char* action) -> std::ostream& {
      return go << R"({"Time":"2026-01-01T00:00:00.123456789Z","Action":")" << action << R"(","Package":")"
                << suite << R"(","Test":")" << name << '"';
    };
    event("run") << "}\n";
    event("output") << R"(,"Output":"=== RUN   )" << name << "\\n\"}\n";
    event("output") << R"(,"Output":"--- )" << (fails ? "FAIL: " : "PASS: ") << name << " (0.00s)\\n\"}\n";
    event(fails ? "fail" : "pass") << ",\"Elapsed\":0}\n";
    hooks << (fails ? R"(["failed",")" : R"(["passed",")") << suite << "\",\"" << name << "\",\"\"]\n";
  }
  xml << "</testsuite>\n";
}

}  // namespace

int main(int argc, char** argv) {
  const std::size_t count = argc > 1 ? std::strtoul(argv[1], nullptr, 10) : 100'000;
  const ez::agents::TemporaryFolder folder("reports");
  if (folder.path().empty()) return 1;
  write_reports(folder.path(), count);
  for (const std::string name : {"junit.xml", "node.tap", "go.json", "hooks"}) {
    const auto began = std::chrono::steady_clock::now();
    const std::clock_t cpu = std::clock();
    checks::TestCollector all;
    const bool read = name == "hooks" ? checks::read_hook_report(folder.path(), name, all).ok()
                                      : checks::read_report(folder.path(), name, 0, {}, all).ok();
    const std::size_t found = all.finish().tests.size();
    const std::chrono::duration<double, std::milli> took = std::chrono::steady_clock::now() - began;
    rusage usage{};
    ::getrusage(RUSAGE_SELF, &usage);
    std::cout << R"({"report":")" << name << R"(","tests":)" << found << R"(,"read_ms":)" << took.count()
              << R"(,"cpu_ms":)" << (std::clock() - cpu) * 1000 / CLOCKS_PER_SEC << R"(,"peak_mb":)"
              << usage.ru_maxrss / 1024 << "}\n";
    if (!read || found != count) return 1;
  }
}
