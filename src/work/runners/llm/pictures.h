// Images in the conversation of the built-in agent. Messages and the transcript hold only references, blocks
// {"type": "picture", "sha256", "format", "width", "height", "bytes"}; the bytes are files of the session,
// and are put in when a request is sent. Bounds of one image: base/picture.h.
//
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/picture.h"
#include "base/value.h"
#include "runners/llm/tool_box.h"

namespace ez::agents {

class AttemptSecrets;

// Of all images in a conversation. Providers take requests of 20 MB.
inline constexpr std::int64_t kMaxConversationPictureBytes = 12'000'000;

// What a model reads in place of an image. `why` is a sentence without its full stop.
[[nodiscard]] std::string picture_not_shown(std::string_view why);

// The references in a message, a block or a list of these, in order.
[[nodiscard]] std::vector<const Value*> pictures_in(const Value& value);
[[nodiscard]] std::int64_t picture_tokens(const Value& reference);
// Replaces up to `count` references, the oldest first, by that text. Gives how many.
std::size_t replace_pictures(Value::List& messages, std::size_t count, const std::string& text);

// Takes from a tool's answer the images that hold a secret as bytes, and all of them when its text holds one:
// they are likely to show it. The text then says so.
void withhold_secret_pictures(ToolAnswer& answer, const AttemptSecrets& secrets);

// A file below /ez/pictures, /ez/dependencies, /ez/files, /ez/artifacts or /ez/out, by its path in the
// sandbox; no link is followed. INVALID_ARGUMENT.
[[nodiscard]] Result<std::string> read_ez_file(const std::string& ez_dir, std::string_view path);

class PictureStore {
 public:
  // `ez_dir`: Workplace::ez_dir(). `folder` is for its files alone. The secrets outlive it.
  PictureStore(std::string ez_dir, std::string folder, const AttemptSecrets& secrets)
      : ez_dir_(std::move(ez_dir)), folder_(std::move(folder)), secrets_(secrets) {}

  // The reference to an image; a block of text when it is out of bounds or cannot be stored.
  [[nodiscard]] Value keep(const std::string& bytes) const;
  // Blocks that show the images whose paths below /ez the text names, each behind its path.
  [[nodiscard]] Value::List named_in(std::string_view text) const;
  // The request with images in place of references. Files that it does not refer to are removed.
  [[nodiscard]] Value filled(Value request) const;

 private:
  [[nodiscard]] Value image_block(const Value& reference) const;

  const std::string ez_dir_;
  const std::string folder_;
  const AttemptSecrets& secrets_;
};

}  // namespace ez::agents
