#include "checks/plan/repeated_commands.h"

#include <algorithm>

#include "base/ascii.h"
#include "languages/text.h"

namespace ez::agents::checks {

RepeatedCommands::RepeatedCommands(const languages::FileTree& tree,
                                   const std::vector<orchestration::ProjectPart>& parts)
    : tracer_(tree) {
  for (const orchestration::ProjectPart& part : parts) {
    for (const orchestration::PartStep& step : part.steps) {
      if (part.folder.empty()) commands_.emplace(strip(step.command));
      for (project::TracedCall& call :
           tracer_.trace(step.command, languages::folder_after("", part.folder), {})) {
        if (call.role != languages::ToolRole::kTest) continue;
        if (call.folder.empty()) commands_.insert(call.command);
        tools_.merge(call.tools);
      }
    }
  }
}

bool RepeatedCommands::has(std::string_view command) {
  if (commands_.contains(std::string(command))) return true;
  const project::TracedCalls calls = tracer_.trace(std::string(command), "", {});
  return calls.size() == 1 && !calls[0].tools.empty() && !languages::contains(command, "=") &&
         std::ranges::includes(tools_, calls[0].tools);
}

std::string RepeatedCommands::removed_from(const std::string& script) {
  // In another folder or with other variables, the same words are another check.
  if (languages::has_match(script, R"(\b(?:cd|pushd|export) )") ||
      (script.starts_with("#!") && !languages::has_match(script, R"(\A.*\b(?:ba|da)?sh\b)")))
    return script;
  const std::string rest = languages::shell::without_pipelines(script, [this](std::string_view one) {
                             return has(one);
                           }).value_or(script);
  return rest == script || languages::has_match(rest, R"(^\s*[^#\s])") ? rest : "";
}

}  // namespace ez::agents::checks
