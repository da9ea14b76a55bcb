// One run of a check as its tests show it: asks the runners for their results, and reads them.
//
// Threads: of the Workplace.
#pragma once

#include "checks/results/runner_commands.h"
#include "workplace/workplace.h"

namespace ez::agents::checks {

// The shortfall of a runner that has built the project, and has neither found nor left out a test.
inline constexpr std::string_view kOnlyBuilt = "it ran no tests: it found none";

class TestWatch {
 public:
  // Just before the script runs. All arguments outlive it; the lists are as in CheckCommand.
  TestWatch(const Workplace& place, std::string_view script, const TestList& only, const TestList& excused,
            const WatchedLines& watched);

  [[nodiscard]] const std::string& script() const { return script_.text; }
  void show_in(SandboxSpec& spec) const;
  // Both give what is to be shown of the output.
  [[nodiscard]] std::string read(std::string_view bytes) { return shown(output_.read(bytes)); }
  [[nodiscard]] std::string end_output() { return shown(output_.end()); }

  struct Seen {
    std::shared_ptr<const TestResults> tests;  // null: no runner reported
    std::vector<std::string> notes;            // on reports that are ignored
    bool only_excused = false;                 // it is certain that nothing else failed in a runner
    std::string coverage;                      // of the watched lines
    std::string shortfall;                     // why a status of 0 would say nothing; empty: it counts
  };
  // Once, after end_output(). `step`: as in TestResult.
  [[nodiscard]] Seen finish(std::size_t step = 0);

 private:
  [[nodiscard]] std::string shown(std::string text) const;
  void read_files(TestCollector& all, Seen& seen) const;

  const Workplace& place_;
  const TestList& only_;
  const TestList& excused_;
  const WatchedLines& watched_;
  const std::string folder_;
  const std::string_view plain_;
  const std::string called_;  // the texts of the files that the script is likely to run
  const TestCollector::Mask mask_;
  AskingScript script_;
  OutputReader output_;
  std::int64_t began_ns_ = -1;  // negative: there is no folder for reports
};

}  // namespace ez::agents::checks
