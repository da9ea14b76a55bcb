#include "jobs/workflow_text.h"

#include "orchestration/file/yaml_text.h"

namespace ez::jobs {

std::string workflow_text(const Value& workflow) {
  static constexpr std::string_view kFirstKeys[] = {"name",  "edit", "id",     "type",       "description",
                                                    "title", "text", "inputs", "repository", "dependencies"};
  return orchestration::yaml_text(workflow, {kFirstKeys, false});
}

}  // namespace ez::jobs
