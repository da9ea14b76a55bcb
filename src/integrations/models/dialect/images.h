// Requests with images, for models that see none. Pure.
#pragma once

#include <string_view>

#include "models/dialect/chat/chat.h"

namespace ez::models {

[[nodiscard]] bool has_images(const ChatRequest& request);
// Puts a sentence in the place of each.
void replace_images(ChatRequest& request);

// The words by which a provider's error says that the model takes no images at all; empty when it does not.
// An image that is damaged or too large is refused in other words.
[[nodiscard]] std::string_view words_against_images(std::string_view error);

}  // namespace ez::models
