#include "identity/totp.h"

#include <liboath/oath.h>

#include <cstdlib>

#include "base/check.h"
#include "security/crypto/primitives.h"

namespace ez::identity {
namespace {

constexpr std::size_t kSeedBytes = 20;
constexpr std::size_t kTotpDigits = 6;

std::string convert_base32(decltype(&oath_base32_encode) convert, const std::string& from) {
  static const int started = oath_init();
  char* bytes = nullptr;
  std::size_t size = 0;
  const int converted = convert(from.data(), from.size(), &bytes, &size);
  EZ_CHECK(started == OATH_OK && converted == OATH_OK, "liboath refuses a seed of ours");
  std::string to(bytes, size);
  std::free(bytes);
  return to;
}

}  // namespace

std::string new_totp_seed() { return convert_base32(oath_base32_encode, security::random_bytes(kSeedBytes)); }

std::optional<std::int64_t> totp_step(const std::string& seed, const std::string& code, std::int64_t now_ms) {
  if (code.size() != kTotpDigits) return std::nullopt;
  const std::string key = convert_base32(oath_base32_decode, seed);
  std::uint64_t step = 0;
  if (oath_totp_validate3(key.data(), key.size(), now_ms / 1000, OATH_TOTP_DEFAULT_TIME_STEP_SIZE,
                          OATH_TOTP_DEFAULT_START_TIME, /*window=*/1, nullptr, &step, code.c_str()) < 0)
    return std::nullopt;
  return static_cast<std::int64_t>(step);
}

}  // namespace ez::identity
