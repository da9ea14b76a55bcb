#include "base/picture.h"

#include <gtest/gtest.h>

#include <string>

#include "base/base64.h"

namespace ez {
namespace {

using std::string_literals::operator""s;

std::string described(const std::optional<PictureInfo>& info) {
  if (!info) return "none";
  return std::string(info->extension) + " " + std::to_string(info->width) + "x" +
         std::to_string(info->height);
}

// The beginnings of images of 1280 x 720 pixels. The JPEG has a fill byte and a table before its frame.
std::vector<std::pair<std::string, std::string>> picture_heads() {
  return {{"png", "\x89PNG\r\n\x1a\n\0\0\0\rIHDR\0\0\x05\0\0\0\x02\xd0"s},
          {"gif", "GIF89a\0\x05\xd0\x02\x80\0\0"s},
          {"jpeg", "\xff\xd8\xff\xc4\0\x04..\xff\xff\xc2\0\x11\x08\x02\xd0\x05\0"s},
          {"webp", "RIFF....WEBPVP8 .......\x9d\x01\x2a\0\x45\xd0\x02"s},
          {"webp", "RIFF....WEBPVP8L..../\xff\xc4\xb3\x10"s},
          {"webp", "RIFF....WEBPVP8X........\xff\x04\0\xcf\x02\0"s}};
}

TEST(Picture, IsKnownByItsBeginningAndByNothingShorter) {
  for (const auto& [extension, head] : picture_heads()) {
    EXPECT_EQ(described(picture_info(head)), extension + " 1280x720");
    EXPECT_EQ(described(picture_info_of_base64(to_base64(head + std::string(9'000, 'x')))),
              extension + " 1280x720");
    for (std::size_t size = 0; size < head.size(); ++size)
      EXPECT_EQ(described(picture_info(head.substr(0, size))), "none") << extension << " " << size;
  }
  EXPECT_EQ(described(picture_info("GIF89a is a format of images.")), "none");
  EXPECT_EQ(described(picture_info("RIFF....WAVEfmt ................")), "none");
  EXPECT_EQ(described(picture_info_of_base64("no base64")), "none");
}

TEST(Picture, TheSizeOfAJpegMayStandBehindItsPreview) {
  const std::string jpeg =
      "\xff\xd8\xff\xe1\xff\xff"s + std::string(65'533, '\xff') + "\xff\xc0\0\x11\x08\0\x02\0\x03"s;
  EXPECT_EQ(described(picture_info_of_base64(to_base64(jpeg))), "jpeg 3x2");
}

TEST(Picture, IsBoundedAndCountedByItsPixels) {
  const std::string head = picture_heads()[0].second;
  EXPECT_EQ(check_picture(head)->likely_tokens(), 46 * 26);
  EXPECT_FALSE(check_picture(head + std::string(kMaxPictureBytes, 'x')).ok());
  const std::string vast = head.substr(0, 16) + std::string(8, '\xff');
  EXPECT_FALSE(check_picture(vast).ok());
  EXPECT_EQ(picture_info(vast)->likely_tokens(), 4'784);
}

}  // namespace
}  // namespace ez
