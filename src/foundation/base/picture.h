// What the first bytes of an image say: PNG, JPEG, GIF or WebP, and its size in pixels. Nothing is decoded,
// so the rest of the image may be damaged. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/result.h"

namespace ez {

// Of an image that ez passes on. Providers take 5 MB of base64.
inline constexpr std::size_t kMaxPictureBytes = 3'750'000;
inline constexpr std::int64_t kMaxPictureSide = 8'000;
// In one message to a model, and in a whole conversation.
inline constexpr std::size_t kMaxPictures = 8;
// In the sandbox. A task whose inputs name SHA256.EXTENSION in this folder gets that artifact there.
inline constexpr std::string_view kPictureFolder = "/ez/pictures/";

struct PictureInfo {
  std::string_view extension;  // png, jpeg, gif or webp; the media type is "image/" and this
  std::int64_t width = 0;
  std::int64_t height = 0;

  // Squares of that many pixels a side that cover it.
  [[nodiscard]] std::int64_t squares(std::int64_t side) const;
  // What a model is likely to count for it.
  [[nodiscard]] std::int64_t likely_tokens() const;
};

// Empty: the bytes do not begin as one of these images.
[[nodiscard]] std::optional<PictureInfo> picture_info(std::string_view bytes);
// The same of its base64, of which only the beginning is decoded.
[[nodiscard]] std::optional<PictureInfo> picture_info_of_base64(std::string_view text);
// INVALID_ARGUMENT: it is no such image, or beyond the bounds above. The message begins with "it".
[[nodiscard]] Result<PictureInfo> check_picture(std::string_view bytes);

}  // namespace ez
