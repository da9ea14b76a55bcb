#include "base/read_double.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/random.h"

namespace ez {
namespace {

TEST(ReadDouble, TheCLibraryReadsWhatTheStandardOneDoes) {
  std::vector<std::string> texts{"",   "1e999", "-1e999", "1e-999",    "0x10",
                                 " 1", "+1",    "inf",    "-infinity", "1.7976931348623157e308"};
  SeededRandom random(1);
  const std::string letters = "0123456789011..--+eEx ";
  while (texts.size() < 20'000) {
    std::string& text = texts.emplace_back();
    for (std::uint64_t left = 1 + random.next() % 8; left > 0; --left)
      text += letters[random.next() % letters.size()];
  }
  for (const std::string& text : texts) {
    double wanted = 7, read = 7;
    const auto standard = std::from_chars(text.data(), text.data() + text.size(), wanted);
    const auto own = read_double_by_strtod(text.data(), text.data() + text.size(), read);
    ASSERT_EQ(own.ec, standard.ec) << text;
    ASSERT_EQ(own.ptr - text.data(), standard.ptr - text.data()) << text;
    ASSERT_EQ(read, wanted) << text;
  }
}

}  // namespace
}  // namespace ez
