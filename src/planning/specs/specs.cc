#include "planning/specs/specs.h"

#include "orchestration/goal/requirements_file.h"

namespace ez::planning {

bool is_specification(const std::string& path, const std::string&) {
  return path == orchestration::goals::kRequirementsPath;
}

Result<Specs> read_specs(const SpecFiles& files) {
  Specs specs;
  for (const auto& [path, text] : files) {
    if (!is_specification(path, text)) {
      specs.description += text;
      continue;
    }
    auto read = orchestration::goals::read_requirements(text);
    if (!read.ok()) return read.error().in(path);
    specs.edits = std::move(read->edits);
    if (files.size() > 1) continue;
    specs.description = std::move(read->description);
    specs.complete = true;
  }
  return specs;
}

}  // namespace ez::planning
