#include "base/picture.h"

#include <algorithm>
#include <string>

#include "base/base64.h"

namespace ez {
namespace {

constexpr std::int64_t kTokenSide = 28;            // pixels
constexpr std::int64_t kMostLikelyTokens = 4'784;  // providers scale larger images down

// Bytes beyond the end count as 0.
std::int64_t big_endian_at(std::string_view bytes, std::size_t at, std::size_t count) {
  std::int64_t number = 0;
  for (std::size_t i = at; i < at + count; ++i)
    number = number * 256 + (i < bytes.size() ? static_cast<unsigned char>(bytes[i]) : 0);
  return number;
}

std::int64_t little_endian_at(std::string_view bytes, std::size_t at, std::size_t count) {
  std::int64_t number = 0;
  for (std::size_t i = at + count; i > at; --i) number = number * 256 + big_endian_at(bytes, i - 1, 1);
  return number;
}

bool has_tag_at(std::string_view bytes, std::size_t at, std::string_view tag) {
  return at <= bytes.size() && bytes.substr(at).starts_with(tag);
}

// The size stands in the first "start of frame" segment (ITU-T T.81, B.2.2).
PictureInfo jpeg_info(std::string_view bytes) {
  std::size_t at = 2;
  while (at + 9 <= bytes.size() && bytes[at] == '\xff') {
    const std::int64_t marker = big_endian_at(bytes, at + 1, 1);
    if (marker >= 0xC0 && marker <= 0xCF && marker != 0xC4 && marker != 0xC8 && marker != 0xCC)
      return {"jpeg", big_endian_at(bytes, at + 7, 2), big_endian_at(bytes, at + 5, 2)};
    at += marker == 0xFF ? 1 : 2 + static_cast<std::size_t>(big_endian_at(bytes, at + 2, 2));
  }
  return {};
}

// The first chunk is lossy, lossless or extended (RFC 9649).
PictureInfo webp_info(std::string_view bytes) {
  constexpr std::int64_t kSideBits = 0x3FFF;
  if (has_tag_at(bytes, 12, "VP8 ") && bytes.size() >= 30)
    return {"webp", little_endian_at(bytes, 26, 2) & kSideBits, little_endian_at(bytes, 28, 2) & kSideBits};
  if (has_tag_at(bytes, 12, "VP8L") && bytes.size() >= 25) {
    const std::int64_t sides = little_endian_at(bytes, 21, 4);
    return {"webp", (sides & kSideBits) + 1, ((sides >> 14) & kSideBits) + 1};
  }
  if (has_tag_at(bytes, 12, "VP8X") && bytes.size() >= 30)
    return {"webp", little_endian_at(bytes, 24, 3) + 1, little_endian_at(bytes, 27, 3) + 1};
  return {};
}

}  // namespace

std::int64_t PictureInfo::squares(std::int64_t side) const {
  return ((width + side - 1) / side) * ((height + side - 1) / side);
}

std::int64_t PictureInfo::likely_tokens() const { return std::min(squares(kTokenSide), kMostLikelyTokens); }

std::optional<PictureInfo> picture_info(std::string_view bytes) {
  PictureInfo info;
  if (bytes.starts_with("\x89PNG\r\n\x1a\n") && has_tag_at(bytes, 12, "IHDR") && bytes.size() >= 24) {
    info = {"png", big_endian_at(bytes, 16, 4), big_endian_at(bytes, 20, 4)};
  } else if (bytes.starts_with("\xff\xd8\xff")) {
    info = jpeg_info(bytes);
  } else if (bytes.starts_with("GIF87a") || bytes.starts_with("GIF89a")) {
    // A text may begin with these letters. In an image the descriptor of the screen has a zero byte, or one
    // follows soon.
    if (bytes.size() >= 13 && bytes.substr(0, 1'000).find('\0') != bytes.npos)
      info = {"gif", little_endian_at(bytes, 6, 2), little_endian_at(bytes, 8, 2)};
  } else if (bytes.starts_with("RIFF") && has_tag_at(bytes, 8, "WEBP")) {
    info = webp_info(bytes);
  }
  if (info.width == 0 || info.height == 0) return std::nullopt;
  return info;
}

std::optional<PictureInfo> picture_info_of_base64(std::string_view text) {
  // Previews and colour profiles may stand in front of a JPEG's size.
  for (const std::size_t characters : {std::size_t{2'048}, std::size_t{256} * 1024}) {
    const std::optional<std::string> start = from_base64(text.substr(0, characters));
    if (!start) break;
    if (auto info = picture_info(*start); info || !start->starts_with("\xff\xd8")) return info;
  }
  return std::nullopt;
}

Result<PictureInfo> check_picture(std::string_view bytes) {
  const std::optional<PictureInfo> info = picture_info(bytes);
  if (!info) return Error(Code::InvalidArgument, "it is no PNG, JPEG, GIF or WebP image");
  if (bytes.size() > kMaxPictureBytes)
    return Error(Code::InvalidArgument, "it has more than " + std::to_string(kMaxPictureBytes) + " bytes");
  if (std::max(info->width, info->height) > kMaxPictureSide) {
    return Error(Code::InvalidArgument, "it has " + std::to_string(info->width) + " x " +
                                            std::to_string(info->height) + " pixels, and a side may have " +
                                            std::to_string(kMaxPictureSide));
  }
  return *info;
}

}  // namespace ez
