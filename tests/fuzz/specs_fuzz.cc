// Any text as the requirements file, and as a folder of specifications with a form feed between its files.
// What a goal takes of them can be written as a requirements file and read again.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "base/split.h"
#include "base/utf8.h"
#include "orchestration/goal/edits.h"
#include "orchestration/goal/requirements_file.h"
#include "planning/specs/specs.h"

namespace {

using namespace ez::orchestration::goals;

void check_written(const ez::Value::List& edits, const std::string& description) {
  Goal goal;
  goal.agents = {"auto"};
  if (!apply_edits(goal, edits, {Authority::kPerson, "", ""}).ok() || goal.requirements.empty()) return;
  const auto again = read_requirements(requirements_text(goal, description));
  EZ_CHECK(again.ok(), again.error().message().c_str());
  EZ_CHECK(again->edits.size() == requirement_edits(goal).size(), "other requirements are read back");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto read = read_requirements(text); read.ok()) check_written(read->edits, read->description);

  ez::planning::SpecFiles files;
  for (const std::string& file : ez::split_between(text, '\f')) {
    const std::size_t end = file.find('\n');  // of its path
    if (end != std::string::npos && ez::is_utf8(file)) files[file.substr(0, end)] = file.substr(end + 1);
  }
  if (const auto read = ez::planning::read_specs(files); read.ok())
    check_written(read->edits, read->description);
  return 0;
}
