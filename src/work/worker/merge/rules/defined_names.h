// Whether a file parses, and which names or keys it defines twice. Pure.
#pragma once

#include <map>
#include <string>

#include "worker/merge/rules/merged_file.h"

namespace ez::agents::rules {

struct DefinedNames {
  std::string error;  // why it does not parse, which in JSON and TOML includes a repeated key
  // How often each is repeated in its scope. In XML: a tag with its `name`, `id` or `key`, among siblings.
  std::map<std::string, int> repeated = {};
  bool is_unread = false;  // there is no grammar or a limit was reached, so the text may well be valid
};
[[nodiscard]] DefinedNames read_defined_names(const MergedFile& file, std::string_view text);

}  // namespace ez::agents::rules
