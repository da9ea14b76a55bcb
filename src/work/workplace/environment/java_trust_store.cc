#include "workplace/environment/java_trust_store.h"

#include <cstdint>

#include "base/base64.h"

namespace ez::agents {
namespace {

constexpr std::uint64_t kJksMagic = 0xFEEDFEED, kJksVersion = 2, kJksTrustedCertificate = 2;
constexpr std::size_t kJksDigestBytes = 20;  // Java checks it only with a password

std::string big_endian(std::uint64_t number, int bytes) {
  std::string out;
  while (bytes-- > 0) out += static_cast<char>(number >> (8 * bytes));
  return out;
}

std::string with_length(const std::string& text, int bytes) { return big_endian(text.size(), bytes) + text; }

}  // namespace

std::string java_trust_store(std::string_view pem) {
  constexpr std::string_view kBegin = "-----BEGIN CERTIFICATE-----";
  std::string entries;
  std::uint64_t count = 0;
  for (std::size_t at = pem.find(kBegin); at != pem.npos; at = pem.find(kBegin, at)) {
    at += kBegin.size();
    std::string text(pem.substr(at, pem.find('-', at) - at));
    std::erase_if(text, [](char c) { return c <= ' '; });
    const auto der = from_base64(text);
    if (!der) continue;
    entries += big_endian(kJksTrustedCertificate, 4) + with_length(std::to_string(++count), 2) +
               big_endian(0, 8) + with_length("X.509", 2) + with_length(*der, 4);
  }
  return big_endian(kJksMagic, 4) + big_endian(kJksVersion, 4) + big_endian(count, 4) + entries +
         std::string(kJksDigestBytes, '\0');
}

}  // namespace ez::agents
