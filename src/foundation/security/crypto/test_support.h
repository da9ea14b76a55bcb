// What the tests of keys share.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <string>

#include "base/json.h"
#include "security/crypto/private_file.h"

namespace ez::security {

inline Value published_vectors(const std::string& name) {
  const char* root = std::getenv("EZ_SOURCE_DIR");
  return *parse_json(
      *read_private_file(std::string(root == nullptr ? "." : root) + "/tests/golden/security/" + name));
}

struct KeyFolder {
  KeyFolder() { EZ_CHECK(::mkdtemp(path.data()) != nullptr, "no temporary folder"); }
  ~KeyFolder() { std::filesystem::remove_all(path); }
  std::string path = (std::filesystem::temp_directory_path() / "ez-keys-XXXXXX").string();
};

// The name of the error, or "ok".
template <typename T>
std::string outcome_of(const Result<T>& result) {
  return result.ok() ? "ok" : std::string(result.error().name());
}

}  // namespace ez::security
