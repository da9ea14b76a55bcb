// How a project is set up and checked: what its .ez/environment.yaml says, and for the rest what its CI and
// its manifests say. Runs nothing.
#pragma once

#include "orchestration/file/environment.h"
#include "project/trees.h"

namespace ez::project {

// As the reason of an entry of `not_run`: every step whose command has these words is left out.
inline constexpr std::string_view kLeftToCi = "left to CI";
[[nodiscard]] bool is_left_to_ci(const orchestration::Environment& environment, std::string_view command);
void leave_steps_to_ci(orchestration::Environment& environment);

// The keys of `given`, a workflow's `environment`, win over the file's. `parts` is always set.
// REQUEST_INVALID, with the line of the file.
[[nodiscard]] Result<orchestration::Environment> describe(const FileTree& tree, const Value& given = {});

// What the text of the file and `given` say together, for parse_environment().
[[nodiscard]] Result<Value> written_description(std::string_view file, const Value& given);

// A `test` step. Each runs by itself, and has a result of its own.
struct Suite {
  orchestration::ProjectPart part;  // with its folder and variables, and without its steps
  orchestration::PartStep step;
};

// Of all parts, each once.
[[nodiscard]] std::vector<Suite> suites_of(const orchestration::Environment& environment);
// All of them as one script, for a workflow's `verify`, for people and for older workers. Empty: there is
// none.
[[nodiscard]] std::string test_script(const orchestration::Environment& environment);
// One step with the folder and the variables of its part, for the top of the tree.
[[nodiscard]] std::string step_script(const orchestration::ProjectPart& part,
                                      const orchestration::PartStep& step);

}  // namespace ez::project
