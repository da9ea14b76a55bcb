// The boxes of a tasks.md, with what the file says about their order. Pure.
#pragma once

#include <map>

#include "base/result.h"
#include "planning/specs/references.h"
#include "planning/specs/spec_text.h"

namespace ez::planning {

inline constexpr std::size_t kNoBox = SIZE_MAX;

struct TaskBox {
  // A group has numbered boxes below it, which are its tasks. A part is an unnumbered box below a task.
  enum class Shape : std::uint8_t { kTask, kGroup, kPart };
  // kTestFirst: it adds tests that fail until later tasks are done.
  enum class Purpose : std::uint8_t { kWork, kVerifies, kTestFirst };

  std::int64_t line = 0;
  std::string source;   // all that follows the box
  std::string label;    // "T012" or "1.2"; may be empty
  std::string text;     // without label and markers
  std::string details;  // the lines below it
  std::string phase;    // the heading
  std::string context;  // the headings and the text above it
  bool ticked = false;
  bool parallel = false;
  Shape shape = Shape::kTask;
  Purpose purpose = Purpose::kWork;
  std::size_t parent = kNoBox;
  std::size_t batch = 0;  // neighbours that are `parallel` run together only within one
  std::string lane;       // the user story whose tasks run beside those of others; empty: none
  std::vector<LabelRange> criteria;
  std::vector<std::size_t> tasks;  // the boxes of shape kTask that make it true
  std::vector<std::size_t> after;  // tasks that it is said to wait for
};

struct TaskList {
  std::string_view path;
  std::vector<TaskBox> boxes;                                  // without those that are left out
  std::vector<TaskBox> undecided;                              // only guessed to need no task
  std::map<std::string, std::vector<std::size_t>> lane_after;  // the tasks that a user story waits for
  std::vector<std::vector<std::size_t>> waves;                 // Kiro's; the tasks of each run together
};

// By its name it is one, whether it has boxes or not.
[[nodiscard]] bool is_named_task_list(std::string_view path);
// Under another name, most of its boxes have to be numbered as the formats do it.
[[nodiscard]] bool is_task_list(const SpecDocument& document);
// Errors: PLAN_INVALID for more boxes than a goal has requirements.
[[nodiscard]] Result<TaskList> read_task_list(const SpecDocument& document, SpecNotes& notes);

}  // namespace ez::planning
