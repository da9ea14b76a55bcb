#include "models/config/models_source.h"

#include <filesystem>

#include "base/input_file.h"

namespace ez::models {

Result<ModelsSource> read_models_source(const std::string& file, const std::string& data) {
  namespace fs = std::filesystem;
  fs::path path = file;
  if (path.empty()) {
    path = fs::path(data) / "models.yaml";
    std::error_code ignored;
    if (!fs::exists(path, ignored)) return ModelsSource{"", data};
  }
  ModelsSource source;
  EZ_ASSIGN(source.text, read_input_file(path.string(), kMaxSettingsFileBytes, Code::ModelsConfigInvalid));
  source.folder = fs::absolute(path).parent_path().string();
  return source;
}

}  // namespace ez::models
