#include "base/json_text.h"

#include <gtest/gtest.h>

#include "base/random.h"

namespace ez {
namespace {

TEST(JsonText, PiecesGetTheirSeparators) {
  std::string out = "data: ";
  JsonText json(out);
  json.begin('{').key("a").number(INT64_MIN).key("b").begin('[').number(UINT64_MAX).boolean(true);
  json.raw("{}").begin('[').end(']').text("").end(']').key(std::string_view("c\"")).value(0.5).end('}');
  EXPECT_EQ(out, R"(data: {"a":-9223372036854775808,"b":[18446744073709551615,true,{},[],""],"c\"":0.5})");
}

TEST(JsonText, EveryByteAtEveryPlaceOfAShortText) {
  for (std::size_t size = 1; size <= 18; ++size) {
    for (std::size_t place = 0; place < size; ++place) {
      for (int byte = 0; byte < 256; ++byte) {
        std::string text = std::string("abcdefghijklmnopqr").substr(0, size);
        text[place] = static_cast<char>(byte);
        std::string out;
        JsonText(out).begin('[').text(text).end(']');
        ASSERT_EQ(out, to_json(Value::List{text})) << size << " " << place << " " << byte;
      }
    }
  }
}

TEST(JsonText, LongDocumentsAreThoseOfAValue) {
  SeededRandom random(1);
  const auto some_text = [&] {
    std::string text(random.below(2) == 0 ? random.below(12) : random.below(300), 'x');
    if (!text.empty() && random.below(8) == 0) text[random.below(text.size())] = '\n';
    return text;
  };
  for (int round = 0; round < 200; ++round) {
    Value document = Value::Map{};
    for (std::uint64_t members = random.below(60); members > 0; --members)
      document.set(some_text(), Value::List{some_text(), static_cast<std::int64_t>(random.next()), Value()});
    const std::string long_piece = to_json(Value(some_text()));
    std::string out;
    JsonText(out).begin('[').value(document).raw(long_piece).end(']');
    ASSERT_EQ(out, "[" + to_json(document) + "," + long_piece + "]");
  }
}

}  // namespace
}  // namespace ez
