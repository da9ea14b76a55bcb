// What an installation remembers for its undoing. It is no copy of the settings, which often hold secrets: it
// has only the range of bytes that was replaced. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace ez::cli::mcp_install {

struct Receipt {
  std::string settings_sha256;  // as they were written
  std::size_t same_before = 0;  // bytes at the beginning and at the end that did not change
  std::size_t same_after = 0;
  std::string replaced;  // what stood between them
  bool made_settings = false;
  bool made_servers_key = false;
  std::string skill_sha256;
  std::int64_t made_folders = 1;  // counted upwards from the skill

  // A damaged or missing receipt is an empty one: the entry can be removed without it.
  [[nodiscard]] static Receipt read(std::string_view text);
  [[nodiscard]] std::string text() const;

  void remember(std::string_view original, std::string_view written);
  // The original, if `settings` are still what was written.
  [[nodiscard]] std::optional<std::string> restored(const std::string& settings) const;
};

}  // namespace ez::cli::mcp_install
