// An account at Google Cloud, from a credentials file of the type service_account, authorized_user,
// external_account (google.aip.dev/auth/4117) or impersonated_service_account.
#pragma once

#include <string>

#include "models/cloud/credentials.h"

namespace ez::models {

struct GoogleAccount {
  CloudSource source;
  std::string project;  // that the file names; may be empty
};

// Where Google's tools keep the application default credentials.
[[nodiscard]] std::string google_default_file(const CloudVariables& settings);
// Calls nothing yet. IO_FAILED; INVALID_ARGUMENT for a file that cannot be used.
[[nodiscard]] Result<GoogleAccount> open_google_account(const std::string& path);

}  // namespace ez::models
