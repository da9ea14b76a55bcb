// How PHP is installed on a machine.
#include <algorithm>
#include "base/re2_text.h"
#include "languages/php/parts.h"
#include "languages/text.h"

namespace ez::languages::php {
namespace {

bool only_loads_extensions(const std::filesystem::path& file) {
  static const RE2 kLine(R"(\s*(?:;.*|(?:zend_)?extension\s*=\s*\S+\s*|[\w.]+\s*=\s*(?i:on|off)\s*)?)");
  const std::string text = head_of_file(file);
  std::error_code failed;
  return text.size() == std::filesystem::file_size(file, failed) &&
         std::ranges::all_of(lines_of(text),
                             [](std::string_view line) { return RE2::FullMatch(re2_text(line), kLine); });
}

// Debian's PHP loads even the extensions that PHPUnit and Composer need through files in /etc. Files with
// settings other than switches stay hidden, since they may hold passwords and licence keys.
ToolPrelude extensions_prelude(const std::filesystem::path& program, std::string_view /*interpreter*/) {
  static const RE2 kOfDebian(R"(/usr/bin/php(\d+\.\d+))");
  std::string version;
  if (!RE2::FullMatch(program.string(), kOfDebian, &version)) return {};
  const std::filesystem::path enabled = "/etc/php/" + version + "/cli/conf.d";
  const std::filesystem::path available = "/etc/php/" + version + "/mods-available";
  Paths files = entries_of_folder(enabled);
  // Each path costs every sandbox a mount, and the files are links into the second folder.
  if (std::ranges::all_of(files, only_loads_extensions) &&
      std::ranges::all_of(entries_of_folder(available), only_loads_extensions))
    return {"", {enabled, available}};
  std::erase_if(files, [](const auto& file) { return !only_loads_extensions(file); });
  return {"", files};
}

}  // namespace

void add_toolchain(Ecosystem& out) {
  out.programs = "php composer phpunit";
  out.prelude = extensions_prelude;
  out.credentials = ".composer/auth.json .config/composer/auth.json";
}

}  // namespace ez::languages::php
