// Certificates in the form in which Java trusts them: it reads no PEM, and OpenSSL 3.0 cannot write the PKCS
// 12 that it takes. Pure.
#pragma once

#include <string>
#include <string_view>

namespace ez::agents {

// A JKS file without a password.
[[nodiscard]] std::string java_trust_store(std::string_view pem);

}  // namespace ez::agents
