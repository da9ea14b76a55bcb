#include "identity/tokens.h"

#include "base/base64.h"
#include "base/sha256.h"
#include "security/crypto/primitives.h"
#include "security/token_file.h"

namespace ez::identity {
namespace {

constexpr std::size_t kTokenIdLength = 16;
constexpr std::size_t kTokenLength = kTokenIdLength + 1 + 43;

}  // namespace

std::string random_hex(std::size_t digits) {
  return sha256_hex(security::random_bytes(32)).substr(0, digits);
}

std::string random_text() { return to_base64url(security::random_bytes(32)); }

std::string new_token_id(std::string_view prefix) {
  return std::string(prefix) + random_hex(kTokenIdLength - prefix.size());
}

std::string new_token(const std::string& id) { return id + "_" + random_text(); }

std::string_view token_id(std::string_view token) {
  if (token.size() != kTokenLength || token[kTokenIdLength] != '_') return {};
  return token.substr(0, kTokenIdLength);
}

}  // namespace ez::identity
