// Any bytes as a file of settings in JSON or TOML: its outline points into the text.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/check.h"
#include "cli/mcp_install/outline.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace ez::cli::mcp_install;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (const Syntax syntax : {Syntax::kJson, Syntax::kToml}) {
    const auto outline = read_outline(text, syntax, "m");
    if (!outline.ok()) continue;
    for (const Setting& one : *outline) {
      EZ_CHECK(one.begin <= one.end && one.value_begin <= one.end && one.end <= size,
               "a setting outside of the text");
      EZ_CHECK(one.owner == kNowhere || is_within(one.path, outline->at(one.owner).path), "a wrong owner");
      EZ_CHECK(one.comma == kNowhere || text.at(one.comma) == ',', "a comma that is none");
    }
  }
  return 0;
}
