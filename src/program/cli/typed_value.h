// JSON and lists as people type them or paste them from a chat or a document. What is read other than it was
// written is said in `warnings`, after `name`: "--input files".
#pragma once

#include <ostream>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/value.h"

namespace ez::cli {

// JSON, also inside a code fence or with comment lines. A commit that JSON would read as another number, such
// as 72225e2, stays a text. Errors: JSON_INVALID, PAYLOAD_TOO_LARGE.
[[nodiscard]] Result<Value> read_typed_json(std::string_view text, const std::string& name,
                                            std::ostream& warnings);

// The content of a file: JSON as above, or one item a line, without comment lines and bullets. Lines that are
// parts of a JSON or YAML document are never taken for items: JSON_INVALID.
[[nodiscard]] Result<Value> read_typed_list(std::string_view text, const std::string& name,
                                            std::ostream& warnings);

}  // namespace ez::cli
