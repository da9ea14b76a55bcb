// The section `previews` of security.yaml.
#pragma once

#include <cstdint>
#include <string>

#include "security/security_file.h"

namespace ez::previews {

struct Settings {
  std::string url;  // "https://*.previews.example.com"; empty: under localhost
  std::int64_t running = 8;
  std::int64_t memory_mb = 4'096;
  std::int64_t idle_ms = 15 * 60'000;
  std::int64_t lifetime_ms = 8 * 3'600'000;

  // `url`, or what stands for it when a caller has reached the server at `authority`. WRONG_STATE: that is
  // no name of the loopback.
  [[nodiscard]] Result<std::string> url_for(std::string_view authority, bool secure) const;
  // Whether those who reach the server at that URL can open previews.
  [[nodiscard]] bool serves(std::string_view server) const;
  // "*.previews.example.com", for the server's own certificate.
  [[nodiscard]] std::string certified_hosts() const;
};

// SECURITY_CONFIG_INVALID.
[[nodiscard]] Result<Settings> read_settings(const security::SecurityFile& file);

}  // namespace ez::previews
