#include "base/foreign_json.h"

#include <gtest/gtest.h>

namespace ez {
namespace {

TEST(ForeignJson, HalvesOfPairsBecomeTheReplacementCharacter) {
  const auto mended = [](std::string_view text) { return mended_json(text).value_or("as it was"); };
  EXPECT_EQ(mended(R"(["cut \ud83d"])"), R"(["cut \ufffd"])");
  EXPECT_EQ(mended(R"(["\ude00 late"])"), R"(["\ufffd late"])");
  EXPECT_EQ(mended(R"(["\ud83d\ud83d\ude00"])"), R"(["\ufffd\ud83d\ude00"])");
  EXPECT_EQ(mended(R"(["\uD83Dx"])"), R"(["\ufffdx"])");
  EXPECT_EQ(mended(R"(["\ud83d\n"])"), R"(["\ufffd\n"])");
  // What is whole, and what only looks like an escape, stays.
  for (const char* whole :
       {R"(["\ud83d\ude00"])", R"(["\\ud83d"])", R"(["é\u00e9"])", R"({"a":1.50 })", "", R"(["\u12)", "\\"}) {
    EXPECT_FALSE(mended_json(whole).has_value()) << whole;
  }
}

TEST(ForeignJson, BytesThatAreNoTextBecomeTheReplacementCharacter) {
  const auto text = [](std::string_view json) {
    const Result<Value> parsed = parse_foreign_json(json);
    return parsed.ok() ? parsed->as_list()[0].as_string() : parsed.error().to_string();
  };
  EXPECT_EQ(text("[\"a\xF0\x9F\x98\"]"),
            "a\xEF\xBF\xBD\xEF\xBF\xBD\xEF\xBF\xBD");  // an emoji without its end
  EXPECT_EQ(text("[\"\xFF"
                 "b\"]"),
            "\xEF\xBF\xBD"
            "b");
  EXPECT_EQ(text(R"(["x\ud83d"])"), "x\xEF\xBF\xBD");
  EXPECT_EQ(text(R"(["plain"])"), "plain");
}

TEST(ForeignJson, WhatIsWrongOtherwiseStaysWrong) {
  EXPECT_EQ(parse_foreign_json("{").error().code(), Code::JsonInvalid);
  EXPECT_EQ(parse_foreign_json(R"(["\ud83d")").error().code(), Code::JsonInvalid);
  EXPECT_EQ(parse_foreign_json("[1,2]", {1, 64, 9}).error().code(), Code::PayloadTooLarge);
  EXPECT_EQ(parse_json(R"(["\ud83d"])").error().code(), Code::JsonInvalid);
}

}  // namespace
}  // namespace ez
