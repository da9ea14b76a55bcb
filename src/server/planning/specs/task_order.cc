#include "planning/specs/task_order.h"

#include <algorithm>

namespace ez::planning {
namespace {

using BoxOrder = std::vector<std::size_t>;

// A task that no wave names, such as a checkpoint, runs alone after the waves of the tasks above it.
void sort_by_waves(TaskList& list, BoxOrder& order) {
  std::vector<std::size_t> rank(list.boxes.size());
  for (const bool groups : {true, false}) {  // the wave of a task itself counts over that of its group
    for (std::size_t wave = 0; wave < list.waves.size(); ++wave) {
      for (const std::size_t named : list.waves[wave]) {
        if ((list.boxes[named].shape == TaskBox::Shape::kGroup) != groups) continue;
        for (const std::size_t task : list.boxes[named].tasks) {
          rank[task] = 2 * wave + 2;
          list.boxes[task].parallel = !groups;
          list.boxes[task].batch = list.boxes.size() + wave;
        }
      }
    }
  }
  std::size_t latest = 0;
  for (const std::size_t task : order) {
    list.boxes[task].lane.clear();
    latest = std::max(latest, rank[task]);
    if (rank[task] == 0) rank[task] = latest + 1;
  }
  std::ranges::stable_sort(order, {}, [&](std::size_t task) { return rank[task]; });
}

// To the end of the phase that has the work, or before the first step that verifies that work.
BoxOrder with_tests_behind_work(TaskList& list, const BoxOrder& order, SpecNotes& notes) {
  BoxOrder sorted, tests;
  std::size_t work = kNoBox;  // the last
  std::size_t overtaken = 0;  // so many of `tests` stand above it
  const auto place_tests = [&] {
    if (overtaken > 0 && !list.boxes[tests[0]].ticked) {
      notes.add(list.path, list.boxes[tests[0]].line,
                "the tests from here on are written after the task in line " +
                    std::to_string(list.boxes[work].line) +
                    ", because they cannot be merged while they fail");
    }
    for (std::size_t i = 0; i < overtaken; ++i) list.boxes[tests[i]].lane = list.boxes[work].lane;
    sorted.insert(sorted.end(), tests.begin(), tests.end());
    tests.clear();
    overtaken = 0;
  };
  const TaskBox* previous = nullptr;
  for (const std::size_t task : order) {
    TaskBox& box = list.boxes[task];
    const bool ends_work = previous != nullptr && work != kNoBox && box.phase != previous->phase &&
                           list.boxes[work].phase == previous->phase;
    if (ends_work || (box.purpose == TaskBox::Purpose::kVerifies && overtaken > 0)) place_tests();
    previous = &box;
    if (box.purpose == TaskBox::Purpose::kTestFirst ||
        (box.purpose == TaskBox::Purpose::kVerifies && !tests.empty())) {
      tests.push_back(task);
      continue;
    }
    if (box.purpose == TaskBox::Purpose::kWork) work = task;
    overtaken = tests.size();
    std::erase_if(box.after, [&](std::size_t one) { return std::ranges::count(tests, one) != 0; });
    sorted.push_back(task);
  }
  place_tests();
  return sorted;
}

BoxOrder with_awaited_first(TaskList& list, BoxOrder waiting, SpecNotes& notes) {
  BoxOrder sorted;
  std::vector<bool> placed(list.boxes.size());
  const auto is_ready = [&](std::size_t task) {
    const BoxOrder& after = list.boxes[task].after;
    return std::all_of(after.rbegin(), after.rend(), [&](std::size_t one) { return placed[one]; });
  };
  while (!waiting.empty()) {
    auto next = std::ranges::find_if(waiting, is_ready);
    if (next == waiting.end()) {
      next = waiting.begin();
      TaskBox& box = list.boxes[*next];
      std::erase_if(box.after, [&](std::size_t one) { return !placed[one]; });
      notes.add(list.path, box.line,
                "the tasks that this one waits for wait in a circle, so it runs before them");
    }
    placed[*next] = true;
    sorted.push_back(*next);
    waiting.erase(next);
  }
  return sorted;
}

}  // namespace

std::vector<std::size_t> order_tasks(TaskList& list, SpecNotes& notes) {
  BoxOrder order;
  for (std::size_t i = 0; i < list.boxes.size(); ++i) {
    BoxOrder& after = list.boxes[i].after;
    std::ranges::sort(after);
    after.erase(std::unique(after.begin(), after.end()), after.end());
    if (list.boxes[i].shape == TaskBox::Shape::kTask) order.push_back(i);
  }
  if (!list.waves.empty()) sort_by_waves(list, order);
  order = with_tests_behind_work(list, order, notes);
  (void)with_awaited_first(list, order, notes);  // breaks the circles, so that their tasks keep their places
  return with_awaited_first(list, order, notes);
}

}  // namespace ez::planning
