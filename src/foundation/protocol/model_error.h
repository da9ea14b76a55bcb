// Error answers of the model gateway. Pure.
#pragma once

#include <string_view>

#include "base/result.h"

namespace ez::protocol {

// What an answer of 400 and more means for the agent: a stable code, and with it whether a retry of the
// attempt helps. The body may be Anthropic's error object, OpenAI's, a problem document of ez, or anything
// else.
[[nodiscard]] Error model_error(int status, std::string_view body);

// Whether that error says that the provider accepts the key, but perhaps not for this model.
[[nodiscard]] bool is_model_closed(const Error& error);

}  // namespace ez::protocol
