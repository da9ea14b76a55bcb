#include "workplace/job/secret_mask.h"

#include <gtest/gtest.h>

#include "base/base64.h"
#include "base/json.h"
#include "base/random.h"
#include "workplace/job/secret_forms.h"

namespace ez::agents {
namespace {

std::string masked_in_pieces(const SecretMask& mask, std::string_view text, std::size_t piece) {
  MaskedStream stream(mask);
  std::string out;
  for (std::size_t at = 0; at < text.size(); at += piece) out += stream.feed(text.substr(at, piece));
  return out + stream.finish();
}

std::string wrapped_at(const std::string& text, std::size_t width, const std::string& line_end) {
  std::string out;
  for (std::size_t at = 0; at < text.size(); at += width) out += text.substr(at, width) + line_end;
  return out;
}

std::string masked_by_search(const std::vector<std::string>& values, const std::string& text) {
  std::string out;
  std::size_t covered = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const bool inside = at < covered;
    for (const std::string& value : values) {
      if (text.compare(at, value.size(), value) == 0) covered = std::max(covered, at + value.size());
    }
    if (!inside) out += at < covered ? std::string(kMasked) : text.substr(at, 1);
  }
  return out;
}

TEST(SecretMask, AgreesWithAPlainSearchHoweverTheStreamIsCut) {
  SeededRandom random(7);
  const auto word = [&random](std::size_t length) {
    std::string text;
    while (text.size() < length) text += random.chance(2, 3) ? 'a' : 'b';
    return text;
  };
  for (int round = 0; round < 300; ++round) {
    const std::vector<std::string> values{word(6), word(7), word(10)};
    const std::string text = word(100) + values[2] + word(100);
    ASSERT_EQ(masked_in_pieces(SecretMask(values), text, 1 + random.below(12)),
              masked_by_search(values, text))
        << text;
  }
}

TEST(SecretMask, FindsWhatEncodersMakeOfAValue) {
  const SecretMask mask({"p w/\"é'&"});
  for (const char* form : {"p%20w%2F%22%C3%A9%27%26", "p+w%2f%22%c3%a9%27%26", "p%20w/%22%C3%A9%27%26",
                           R"(p w/\"é'&)", "p w/\\\"\\u00e9'&", "p w\\/\\\"\\u00e9'&", "p w/\\\"é'\\u0026",
                           R"(p w/\\\"é'&)", R"(p w/"é'\''&)", "7020772f22c3a92726"})
    EXPECT_EQ(mask.text("<" + std::string(form) + ">"), "<[redacted]>") << form;
}

TEST(SecretMask, FindsBase64AtAnyPlaceOfWrappedLines) {
  const std::string value = "0123456789-a-token-of-some-length-~~~???";
  const SecretMask mask({value});
  for (std::size_t before = 0; before < 120; ++before) {
    for (const std::string line_end : {"\n", "\r\n"}) {
      const std::string digits = to_base64(std::string(before, '.') + value + "and more");
      const std::string out = masked_in_pieces(mask, wrapped_at(digits, 76, line_end), 1 + before % 9);
      ASSERT_EQ(replace_all(out, line_end, ""), mask.text(digits));
      ASSERT_LE(replace_all(mask.text(digits), kMasked, "").size(), digits.size() - value.size() * 4 / 3 + 1);
      const std::string near_miss =
          wrapped_at(to_base64(std::string(before, '.') + value.substr(0, 30)), 76, line_end);
      ASSERT_EQ(masked_in_pieces(mask, near_miss, 1 + before % 9), near_miss);
    }
  }
}

TEST(SecretMask, HoldsBackOnlyWhatMayBecomeASecret) {
  const SecretMask mask({"green-secret"});
  MaskedStream stream(mask);
  EXPECT_EQ(stream.feed("waiting\n"), "waiting\n");
  EXPECT_EQ(stream.feed("all green"), "all ");
  EXPECT_EQ(stream.finish(), "green");
  EXPECT_FALSE(stream.found());
}

TEST(SecretMask, FindsLongLinesAloneAndLeavesShortValues) {
  const SecretMask mask({"-----BEGIN SOMETHING-----\nthe first line of its body\n}\n", "5432", ""});
  EXPECT_EQ(mask.text("2: the first line of its body\n"), "2: [redacted]\n");
  EXPECT_EQ(mask.text("-----BEGIN SOMETHING----- } 5432"), "-----BEGIN SOMETHING----- } 5432");
}

TEST(SecretMask, KeepsJsonValid) {
  const auto given = parse_json(R"({"12345678":[12345678,"x12345678",7,null]})");
  EXPECT_EQ(to_json(SecretMask({"12345678"}).value(*given)),
            R"({"[redacted]":["[redacted]","x[redacted]",7,null]})");
}

}  // namespace
}  // namespace ez::agents
