// The client has no parser for the scripts of CI. Workers learn the description themselves.
#include "cli/first_description.h"

namespace ez::cli {

project::Project project_to_init(const std::string& top) { return project::look_at_project(top); }

std::string write_first_description(const std::string&) { return ""; }

}  // namespace ez::cli
