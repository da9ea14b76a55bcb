#include "base/json_view.h"

#include <gtest/gtest.h>

#include <random>

namespace ez {
namespace {

// What the view shows, built anew from its parts.
Value rebuilt(JsonView view) {
  switch (view.kind()) {
    case Value::Kind::kBool:
      return view.as_bool();
    case Value::Kind::kInt:
      return view.as_int();
    case Value::Kind::kString:
      return view.as_string();
    case Value::Kind::kList: {
      Value::List list;
      view.for_each_element([&](JsonView each) { list.push_back(rebuilt(each)); });
      EXPECT_EQ(list.size(), view.size());
      return list;
    }
    case Value::Kind::kMap: {
      Value::Map map;
      view.for_each_member([&](JsonView name, JsonView each) {
        map.emplace_back(name.as_string(), rebuilt(each));
        if (const auto plain = name.plain_string()) {
          const auto found = view.find(*plain);
          EXPECT_TRUE(found && found->json() == each.json()) << view.json();
        }
      });
      EXPECT_EQ(map.size(), view.size());
      return map;
    }
    default:
      return view.value();
  }
}

// Both take the text and see the same, or both refuse it for the same reason.
void expect_as_parsed(const std::string& text, const JsonLimits& limits = {}) {
  const auto parsed = parse_json(text, limits);
  const auto document = JsonDocument::read(text, limits);
  ASSERT_EQ(parsed.ok(), document.ok()) << text;
  if (!parsed.ok()) {
    EXPECT_EQ(parsed.error().to_string(), document.error().to_string());
    return;
  }
  EXPECT_EQ(to_json(rebuilt(document->root())), to_json(*parsed)) << text;
  EXPECT_EQ(to_json(document->root().value()), to_json(*parsed)) << text;
}

TEST(JsonViews, ShowWhatIsParsed) {
  for (const char* text : {"",
                           " ",
                           "1",
                           "-0",
                           "01",
                           "-",
                           "1.",
                           "1.50",
                           "1e400",
                           "1e-999",
                           "123456789012345678",
                           "9223372036854775807",
                           "9223372036854775808",
                           "99999999999999999999",
                           "tru",
                           "true",
                           " null ",
                           "\"",
                           "\"a\\",
                           "\"\\u00e4\\ud83d\\ude00\\/\"",
                           "\"\\ud83d\"",
                           "\"\\u12g4\"",
                           "\"\t\"",
                           "\"\xc3\"",
                           "\"ä\"",
                           "[1,]",
                           "[1 2]",
                           "[[],{}, [ ] ]",
                           "{\"a\":1,}",
                           "{\"a\" 1}",
                           "{a:1}",
                           "{\"a\":1,\"b\":{\"a\":2}}",
                           "{\"a\":1,\"\\u0061\":2}",
                           "{\"a\":1,\"b\":2,\"a\":3}",
                           "{\"\":0}",
                           "{\"a\\nb\":[1,\"x\\ty\"]}",
                           "1 1",
                           "[1e15,1e15,1e15]",
                           "\xEF\xBB\xBF{}"}) {
    expect_as_parsed(text);
  }
  std::string many = "{";
  for (int i = 0; i < 200; ++i) many += "\"m" + std::to_string(i) + "\":" + std::to_string(i) + ",";
  expect_as_parsed(many + "\"z\":1}");
  expect_as_parsed(many + "\"m7\":1}");
  expect_as_parsed(std::string(64, '[') + std::string(64, ']'));
  expect_as_parsed(std::string(65, '[') + std::string(65, ']'));
  expect_as_parsed("[1,2,3]", {100, 64, 3});
  expect_as_parsed("[1,2,3]", {5, 64, 100});
  expect_as_parsed("[1e9,1e9]", {9, 64, 100});  // its canonical form is longer than the limit
}

TEST(JsonViews, AgreeWithTheParserOnDamagedTexts) {
  const std::string whole =
      R"({"agent":"a1","want":4,"results":[{"run":"r1","fence":41,"output":{"a":[1,2.5,null,true]},)"
      R"("error":{"message":"über\n\"x\""}}],"wait_ms":-0})";
  std::minstd_rand random(7);
  const std::string_view pieces = "{}[]\",:\\u0019-+.eE tfnä\x01";
  for (int i = 0; i < 4'000; ++i) {
    std::string text = whole;
    for (std::size_t changes = 1 + random() % 3; changes > 0; --changes) {
      const std::size_t at = random() % text.size();
      const char piece = pieces[random() % pieces.size()];
      if (random() % 3 == 0) {
        text.erase(at, 1 + random() % 5);
      } else if (random() % 2 == 0) {
        text.insert(at, 1, piece);
      } else {
        text[at] = piece;
      }
    }
    expect_as_parsed(text);
    if (::testing::Test::HasFailure()) return;
  }
}

TEST(JsonViews, FindInAnyOrder) {
  const auto document = JsonDocument::read(R"({"a":1,"b":{"c":2},"d":3})");
  ASSERT_TRUE(document.ok());
  std::uint32_t near = 0;
  for (const char* key : {"d", "a", "d", "b", "a"}) EXPECT_TRUE(document->root().find(key, near)) << key;
  EXPECT_FALSE(document->root().find("c", near));
  EXPECT_FALSE(document->root().find("b")->find("c")->find("x"));
}

}  // namespace
}  // namespace ez
