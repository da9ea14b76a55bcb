// JSON, YAML and XML as their parsers read them. Pure.
#pragma once

#include <map>
#include <string>

#include "worker/merge/rules/merged_file.h"

namespace ez::agents::rules {

struct DataKeys {
  std::string error;  // why it does not parse, which in JSON includes a repeated key; empty: it does
  // How often each key is repeated in its map. In XML: a tag with its `name`, `id` or `key`, among siblings.
  std::map<std::string, int> repeated = {};
};
[[nodiscard]] DataKeys read_data_keys(FileSyntax syntax, std::string_view text);

}  // namespace ez::agents::rules
