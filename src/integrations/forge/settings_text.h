// Adds and removes one forge in the text of forges.yaml. All other bytes stay, comments included. Pure.
//
// The result is parsed and compared with what it should mean. Errors: INVALID_ARGUMENT, for a file that is
// broken or cannot be edited safely.
#pragma once

#include "base/result.h"
#include "base/value.h"

namespace ez::forge {

// It becomes the last one.
[[nodiscard]] Result<std::string> with_forge(const std::string& text, const std::string& name,
                                             const Value& entry);
[[nodiscard]] Result<std::string> without_forge(const std::string& text, const std::string& name);

}  // namespace ez::forge
