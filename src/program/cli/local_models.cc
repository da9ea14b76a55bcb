#include "cli/local_models.h"

#include <cstdlib>
#include <filesystem>

#include "base/input_file.h"

namespace ez::cli {

Result<models::ModelsConfig> load_local_models(const std::string& data) {
  const std::string path = data + "/models.yaml";
  std::string yaml;
  if (std::error_code failed; std::filesystem::exists(path, failed)) {
    EZ_ASSIGN(yaml, read_input_file(path, kMaxSettingsFileBytes, Code::ModelsConfigInvalid));
  }
  models::LoadOptions options;
  options.folder = options.data = data;
  const auto environment = [](const std::string& name) -> std::optional<std::string> {
    const char* value = std::getenv(name.c_str());
    return value == nullptr ? std::nullopt : std::optional<std::string>(value);
  };
  return models::load_models(yaml, options, environment);
}

}  // namespace ez::cli
