// From specifications that are read to the edits of a plan. Each box is a requirement; an open one has a
// task. What a specification requires besides belongs to the last task that refers to it, or to a closing
// task. Pure.
#pragma once

#include "orchestration/goal/requirements_file.h"
#include "planning/specs/criteria.h"
#include "planning/specs/task_list.h"

namespace ez::planning {

struct Specification {
  std::string_view folder;
  TaskList list;  // without boxes when there is no tasks.md
  std::vector<Criterion> criteria;
};

// The specifications are worked on one after the other.
[[nodiscard]] Value::List plan_specifications(std::vector<Specification> specifications,
                                              const orchestration::goals::RequirementsFile& earlier,
                                              SpecNotes& notes);

}  // namespace ez::planning
