#include "cli/mcp_install/receipt.h"

#include <algorithm>

#include "base/json.h"
#include "base/sha256.h"

namespace ez::cli::mcp_install {

Receipt Receipt::read(std::string_view text) {
  Receipt receipt;
  const auto saved = parse_json(text);
  if (!saved.ok()) return receipt;
  receipt.settings_sha256 = saved->string_or("settings_sha256", "");
  receipt.same_before = static_cast<std::size_t>(saved->int_or("same_before", -1));
  receipt.same_after = static_cast<std::size_t>(saved->int_or("same_after", -1));
  receipt.replaced = saved->string_or("replaced", "");
  receipt.made_settings = saved->bool_or("made_settings", false);
  receipt.made_servers_key = saved->bool_or("made_servers_key", false);
  receipt.skill_sha256 = saved->string_or("skill_sha256", "");
  receipt.made_folders = saved->int_or("made_folders", 1);
  return receipt;
}

std::string Receipt::text() const {
  return to_json(Value::Map{{"settings_sha256", settings_sha256},
                            {"same_before", static_cast<std::int64_t>(same_before)},
                            {"same_after", static_cast<std::int64_t>(same_after)},
                            {"replaced", replaced},
                            {"made_settings", made_settings},
                            {"made_servers_key", made_servers_key},
                            {"skill_sha256", skill_sha256},
                            {"made_folders", made_folders}});
}

void Receipt::remember(std::string_view original, std::string_view written) {
  const auto splits_character = [&](std::size_t at) {
    return at < original.size() && (static_cast<unsigned char>(original[at]) & 0xC0U) == 0x80U;
  };
  const std::size_t shorter = std::min(original.size(), written.size());
  same_before = 0;
  same_after = 0;
  while (same_before < shorter && original[same_before] == written[same_before]) ++same_before;
  while (splits_character(same_before)) --same_before;
  while (same_before + same_after < shorter &&
         original[original.size() - 1 - same_after] == written[written.size() - 1 - same_after])
    ++same_after;
  while (splits_character(original.size() - same_after)) --same_after;
  replaced = original.substr(same_before, original.size() - same_before - same_after);
  settings_sha256 = sha256_hex(written);
}

std::optional<std::string> Receipt::restored(const std::string& settings) const {
  if (sha256_hex(settings) != settings_sha256 || same_before > settings.size() ||
      same_after > settings.size() - same_before)
    return std::nullopt;
  return settings.substr(0, same_before) + replaced + settings.substr(settings.size() - same_after);
}

}  // namespace ez::cli::mcp_install
