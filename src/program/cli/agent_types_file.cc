#include "cli/agent_types_file.h"

#include <filesystem>

#include "base/input_file.h"
#include "cli/saved_text.h"

namespace ez::cli {

Result<orchestration::AgentTypes> load_agent_types(const std::string& path) {
  if (path.empty()) return orchestration::builtin_agent_types();
  EZ_ASSIGN(std::string text, read_input_file(path, kMaxSettingsFileBytes, Code::AgentTypesInvalid));
  auto parsed =
      orchestration::parse_agent_types(as_text(std::move(text)), orchestration::builtin_agent_types());
  if (parsed.types) return std::move(*parsed.types);
  std::string what;
  for (const orchestration::Diagnostic& diagnostic : parsed.diagnostics)
    what += (what.empty() ? "" : "; ") + path + ":" + diagnostic.to_string();
  return Error(Code::AgentTypesInvalid, what);
}

Result<orchestration::AgentTypes> load_usual_agent_types(const std::string& data) {
  std::error_code failed;
  const std::string file = data + "/agents.yaml";
  return load_agent_types(std::filesystem::exists(file, failed) ? file : "");
}

Status check_shown(const std::vector<std::string>& folders) {
  for (const std::string& folder : folders) {
    std::error_code absent;
    if (!folder.starts_with('/') || !std::filesystem::canonical(folder, absent).has_relative_path()) {
      return Error(Code::InvalidArgument,
                   "--show: " + folder + " is not the absolute path of a folder or a program");
    }
  }
  return {};
}

}  // namespace ez::cli
