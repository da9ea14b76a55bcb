// The formats in which runners print their results line by line. Each reader ignores the lines of others.
// Pure.
#pragma once

#include <map>
#include <optional>

#include "checks/results/test_results.h"

namespace ez::agents::checks {

// node:test lists a file as a test when it does not load, or has no tests of that module.
[[nodiscard]] bool is_script_file(std::string_view name);

// TAP 12 to 14 with subtests. Lines without a plan or a version are no report.
class TapLines {
 public:
  explicit TapLines(TestCollector& out) : out_(out) {}
  void read(std::string_view line);
  void end();

 private:
  void read_point(std::string_view text, std::size_t indent);
  void read_detail(std::string_view text, std::size_t indent);
  void end_point();

  TestCollector& out_;
  TestCollector stream_;
  std::map<std::size_t, std::string> groups_;  // by indent
  std::optional<TestResult> point_;
  std::optional<std::size_t> plan_;
  std::size_t points_ = 0;  // at the top
  std::size_t indent_ = 0;  // of the last point
  bool announced_ = false;
  bool in_details_ = false;
  bool in_message_ = false;
};

// The `spec` reporter of node:test, which is its default since Node.js 23.
class NodeSpecLines {
 public:
  explicit NodeSpecLines(TestCollector& out) : out_(out) {}
  void read(std::string_view line);

 private:
  void end_message();

  TestCollector& out_;
  TestCollector run_;
  std::map<std::size_t, std::string> groups_;  // by indent
  std::size_t next_ =
      0;  // of out_'s tests: failures are told again at the end, in order, with their messages
  bool repeats_ = false;
  bool in_stack_ = false;
  std::optional<std::string> message_;  // of that test, while it is read
};

// Rust's test harness.
class CargoLines {
 public:
  explicit CargoLines(TestCollector& out) : out_(out) {}
  void read(std::string_view line);
  void end();

 private:
  void end_binary(std::string_view summary);

  TestCollector& out_;
  TestCollector binary_;
  std::string suite_;
  std::map<std::string, std::string> failed_;  // with their messages
  std::string* message_ = nullptr;
  bool running_ = false;
  bool in_failures_ = false;
};

// `go test`, as text or with -json.
class GoLines {
 public:
  explicit GoLines(TestCollector& out) : out_(out) {}
  void read(std::string_view line);
  // False: it is no event. `shown` gets what `go test` prints without -json, with or without -v.
  bool read_event(std::string_view line, bool verbose, std::string& shown);
  void end(std::string& shown);

 private:
  struct Package {
    std::map<std::string, std::string, std::less<>> running;  // with their output
    bool failed = false;
    std::optional<std::string> epilogue;  // what TestMain prints after the tests
  };
  void end_text_test();
  void add_epilogue(const std::string& package, const std::string& text);

  TestCollector& out_;
  TestCollector text_;  // of the package whose name is yet to come
  std::optional<TestResult> text_test_;
  std::map<std::string, Package> packages_;
  std::size_t held_bytes_ = 0;
};

// The summaries of pytest and unittest, which name only failures. They serve where no hook has reported.
void read_python_summary(std::string_view line, TestCollector& out);

}  // namespace ez::agents::checks
