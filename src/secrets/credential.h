// Credential: where security.yaml says that a token or a passphrase is. The file never holds one itself.
#pragma once

#include <string>

#include "base/result.h"
#include "security/security_file.h"

namespace ez::secrets {

struct Credential {
  std::string file;
  std::string variable;

  // The fields NAME_file and NAME_env.
  [[nodiscard]] static Credential named(security::Section& section, const std::string& name);
  [[nodiscard]] bool given() const { return !file.empty() || !variable.empty(); }
  // As it is now, without a byte order mark and line ends behind it. Missing or empty: `failure`.
  [[nodiscard]] Result<std::string> read(Code failure) const;
};

}  // namespace ez::secrets
