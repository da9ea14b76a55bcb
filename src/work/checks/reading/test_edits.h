// The earlier tests that a change edits or deletes, each with its place and its lines. Pure.
#pragma once

#include <cstdint>

#include "checks/reading/test_cases.h"

namespace ez::agents::checks {

struct TestEdit {
  enum class Kind {
    kCase,
    kData,    // a snapshot or a golden file
    kScript,  // a test program without cases that is deleted, or in which only assertions change
    kHelper,  // all other test code
  };
  Kind kind = Kind::kCase;
  std::string title;
  std::string old_file;
  std::string name;  // empty: it is in no case
  // In the work. A deleted test has the line at which it stood, and that of a deleted file its earlier line.
  std::string file;
  std::int64_t line = 1;
  std::int64_t end_line = 0;
  std::string lines;           // those that differ, behind - or +; none for a helper
  std::string body;            // what it has become, with its marks; empty: it is deleted
  std::string lost_assertion;  // the first that it no longer has in that form; may be empty
  bool keeps_name = false;
  bool adds_statements = false;
  bool loses_assertion = false;  // or has weakened one, or gained a way past one
  bool has_namesake = false;     // another test of its file has that name
};

[[nodiscard]] std::vector<TestEdit> test_edits(const TestFiles& before, const TestFiles& after);

}  // namespace ez::agents::checks
