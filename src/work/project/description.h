// How a project is set up and checked: what its .ez/environment.yaml says, and for the rest what its CI and
// its manifests say. Runs nothing.
#pragma once

#include "orchestration/file/environment.h"
#include "project/trees.h"

namespace ez::project {

// The keys of `given`, a workflow's `environment`, win over the file's. `parts` is always set.
// REQUEST_INVALID, with the line of the file.
[[nodiscard]] Result<orchestration::Environment> describe(const FileTree& tree, const Value& given = {});

// What the text of the file and `given` say together, for parse_environment().
[[nodiscard]] Result<Value> written_description(std::string_view file, const Value& given);

// The `test` steps of all parts as one && list, for the top of the tree. Empty: there is none.
[[nodiscard]] std::string test_script(const orchestration::Environment& environment);
// One step with the folder and the variables of its part, for the top of the tree.
[[nodiscard]] std::string step_script(const orchestration::ProjectPart& part,
                                      const orchestration::PartStep& step);

}  // namespace ez::project
