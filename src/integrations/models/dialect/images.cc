#include "models/dialect/images.h"

#include <algorithm>

#include "base/ascii.h"
#include "models/dialect/codec.h"

namespace ez::models {
namespace {

constexpr std::string_view kInPlaceOfImage = "[An image is not shown: this model cannot see images.]";

constexpr std::string_view kWordsAgainstImages[] = {
    "support image input",                            // OpenRouter, Ollama
    "image input is not supported",                   // llama.cpp
    "image input is not enabled",                     // Mistral
    "unknown variant `image_url`",                    // DeepSeek
    "image_url is only supported by certain models",  // OpenAI
    "is not a multimodal model",                      // vLLM
    "content must be a string",                       // Groq
    "not support images",
    "not support vision",
    "not support multimodal"};

bool is_or_has_image(const Part& part) {
  return part.kind == PartKind::kImage || std::ranges::any_of(part.content, is_or_has_image);
}

void replace_images_in(std::vector<Part>& parts) {
  for (Part& part : parts) {
    if (part.kind == PartKind::kImage) part = make_part(PartKind::kText, std::string(kInPlaceOfImage));
    replace_images_in(part.content);
  }
}

}  // namespace

bool has_images(const ChatRequest& request) {
  return std::ranges::any_of(request.messages, [](const Message& message) {
    return std::ranges::any_of(message.parts, is_or_has_image);
  });
}

void replace_images(ChatRequest& request) {
  for (Message& message : request.messages) replace_images_in(message.parts);
}

std::string_view words_against_images(std::string_view error) {
  for (const std::string_view words : kWordsAgainstImages) {
    if (contains_ignoring_case(error, words)) return words;
  }
  return {};
}

}  // namespace ez::models
