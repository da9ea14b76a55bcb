// An application at Microsoft Entra ID, with a client secret or a federated identity.
#pragma once

#include <string>

#include "models/cloud/credentials.h"

namespace ez::models {

struct EntraApplication {
  std::string authority;  // "https://login.microsoftonline.com"
  std::string tenant;
  std::string client;
  std::string secret;      // or:
  std::string token_file;  // of a federated identity
};
[[nodiscard]] CloudSource entra_source(const EntraApplication& application);

}  // namespace ez::models
