// What `ez forge try` does at the forge in the place of a person, and the label of `ez forge watch`.
//
// A trial keeps no state: its label and its branch have its name, and all that it made is found by them.
// Calls block, with the errors of forge/connection.h.
#pragma once

#include "forge/project.h"

namespace ez::teamwork {

// "ez-try-" and eight hexadecimal digits, so that a trial cannot end anything else.
[[nodiscard]] bool is_trial_name(std::string_view name);
// Whether it had to be created.
[[nodiscard]] Result<bool> ensure_label(forge::Project& project, const std::string& label);

// Opens an issue and labels it. {issue}
[[nodiscard]] Result<Value> begin_trial(forge::Project& project, const std::string& name);
// What the forge shows. {pull_request, has_status, has_comment, problem}
[[nodiscard]] Result<Value> look_at_trial(forge::Project& project, const std::string& name);
// Closes pull request and issue, and deletes branch and label. It can be repeated. {}
[[nodiscard]] Result<Value> end_trial(forge::Project& project, const std::string& name);

}  // namespace ez::teamwork
