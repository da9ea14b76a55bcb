// CredentialSetting: where security.yaml says that a token or a passphrase is.
#pragma once

#include <string>

#include "base/credential.h"
#include "base/result.h"
#include "security/security_file.h"

namespace ez::secrets {

struct CredentialSetting {
  Credential file;
  std::string variable;

  // The fields NAME_file and NAME_env.
  [[nodiscard]] static CredentialSetting named(security::Section& section, const std::string& name);
  [[nodiscard]] bool given() const { return !file.empty() || !variable.empty(); }
  // As it is now, without a byte order mark and line ends behind it. Missing or empty: `failure`.
  [[nodiscard]] Result<std::string> read(Code failure) const;
};

}  // namespace ez::secrets
