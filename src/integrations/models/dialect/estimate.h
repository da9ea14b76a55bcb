// Token estimates from a request alone, without a tokenizer. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "models/dialect/chat/chat.h"

namespace ez::models {

struct Estimate {
  // At least the input tokens that the provider will count, under the rule of docs/formats/dialects.md: a
  // token is at least one byte of UTF-8; images count by their pixels, documents by their bytes. For
  // reservations.
  std::int64_t input_upper = 0;
  // What comes on top of that with a model that has the trait image_tiles.
  std::int64_t tiles_upper = 0;
  // A likely figure: what count_tokens answers where the provider has no such endpoint.
  std::int64_t input_likely = 0;
  // False: the request refers to something that it does not carry (a stored conversation, a file, a URL of a
  // document), so `input_upper` is no bound; reserve the model's whole context window then.
  bool bounded = true;
  bool marks_cache = false;       // it has a cache_control
  bool marks_long_cache = false;  // it asks for more than five minutes
};

[[nodiscard]] Estimate estimate_request(const ChatRequest& request);

// A prompt as the digests of its tools and parts, without the cache marks, which move from call to call.
struct Outline {
  using Digest = std::array<char, 32>;
  struct Block {
    Digest digest{};
    std::int64_t tokens_upper = 0;
    bool in_message = false;
    bool is_thinking = false;
  };
  std::vector<Block> blocks;        // in the order of their digests
  std::int64_t unlisted_upper = 0;  // tokens of which an earlier count says nothing
  Digest opening{};                 // of what comes before the model's first turn: names the conversation
  Digest tools{};
  Digest settings{};             // of those that decide which blocks the provider counts
  bool continues = false;        // it has a turn of the model
  bool may_skip_blocks = false;  // the provider may have left out others than thinking
};
[[nodiscard]] Outline outline_of(const ChatRequest& request);

// At least the tokens that a model counts for `next` beyond those that it counted for `earlier`.
[[nodiscard]] std::int64_t added_tokens_upper(const Outline& earlier, const Outline& next);

// Output tokens at most, for all answers of the request: its own limit, or the model's when it has none.
[[nodiscard]] std::int64_t output_upper(const ChatRequest& request, std::int64_t model_max_output);

}  // namespace ez::models
