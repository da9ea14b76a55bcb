// Manifests in JSON and TOML, and whether a change of one leaves the settings of a check alone. Pure.
#pragma once

#include <string_view>
#include "base/value.h"

namespace ez::languages {

// TOML or JSON, by the name. An empty text is an empty map; null: it is malformed, or no map.
[[nodiscard]] Value parse_manifest(std::string_view name, std::string_view text);
// By keys with dots between them: "tool.uv.workspace". Null: there is none.
[[nodiscard]] Value setting_at(const Value& document, std::string_view keys);
[[nodiscard]] bool has_setting(const Value& document, std::string_view keys);
// A text that changes with any of these settings, which have blanks between them.
[[nodiscard]] std::string settings_text(const Value& document, std::string_view settings);

// The functions below are false if a side is malformed.
struct ManifestChange {
  std::string_view name;  // of the file
  std::string_view before, after;
};
// The members `keys` and the existing `scripts` are unchanged, and no new script runs by itself.
[[nodiscard]] bool keeps_scripts_and(const ManifestChange& change, std::string_view keys);
// Only settings differ that match `harmless` and not `deciding`. The patterns see "tool.uv.index.", with a
// dot after each key.
[[nodiscard]] bool changes_only(const ManifestChange& change, const char* harmless, const char* deciding);

}  // namespace ez::languages
