// Finds test results in what a check prints, or in a file of such lines. Pure.
#pragma once

#include <utility>

#include "checks/results/line_formats.h"

namespace ez::agents::checks {

// Cuts a stream into lines, with their ends. One that is too long comes in parts.
class LineCutter {
 public:
  using Line = std::function<void(std::string_view)>;
  void read(std::string_view bytes, const Line& line);
  [[nodiscard]] std::string rest() { return std::exchange(held_, {}); }

 private:
  std::string held_;
};

// How the events of `go test -json` are shown. People get text where the script did not ask for events.
enum class GoEvents { kAsTheyAre, kAsText, kAsVerboseText };

class OutputReader {
 public:
  explicit OutputReader(GoEvents events = GoEvents::kAsTheyAre, const TestCollector::Mask& mask = {})
      : listed(mask), events_(events) {}
  OutputReader(const OutputReader&) = delete;
  OutputReader& operator=(const OutputReader&) = delete;

  // Both give what is to be shown of the output.
  [[nodiscard]] std::string read(std::string_view bytes);
  [[nodiscard]] std::string end();

  TestCollector listed;
  TestCollector of_python;      // see read_python_summary()
  std::size_t explained = 0;    // runners that were let go on (hooks/go-on.sh), and had named failed tests
  std::size_t maven_tests = 0;  // by its summaries, like the next
  std::size_t maven_failures = 0;
  // While no test is listed: Go, cargo or Maven has found none in some part; a filter has left some out.
  bool built = false;
  bool filtered = false;

 private:
  void read_line(std::string_view whole, std::string& shown);
  void read_maven(std::string_view line);

  const GoEvents events_;
  LineCutter cutter_;
  TapLines tap_{listed};
  NodeSpecLines spec_{listed};
  CargoLines cargo_{listed};
  GoLines go_{listed};
  std::size_t failures_explained_ = 0;
};

}  // namespace ez::agents::checks
