#include "base/plain_output.h"

#include <gtest/gtest.h>

namespace ez {
namespace {

TEST(PlainOutput, KeepsWhatATerminalShowsWhereverTheOutputIsCut) {
  const std::pair<std::string_view, std::string_view> cases[] = {
      {"\033[1;31mFAIL\033(B\033[m\tü\r\n\nend", "FAIL\tü\n\nend"},
      {"10%\r50%\r\033[Kdone\r\r\n", "done\n"},
      {"\033[?25lwait\033[1Gok\a\033[?25h\n", "ok\n"},
      {"load ⠋\b⠙\bok", "load ok"},
      {"\033]8;;file:///a\033\\a.py\033]8;;\a:3", "a.py:3"},
      {"top\na 1\nb 1\n\033[2Aa 2\r\033[2Bend", "top\na 2\nb 1\nend"},
      {"top\na\nb\n\033[2F\033[Jend\n", "top\nend\n"},
      {"error\n\033[2J\033[Hagain", "error\nagain"},
      {"\033[31m\033[Kmatch\r\033[m\033[K\n", "match\n"},
      {"a\033]never ended\nerror\033[", "a\nerror"},
      {"\033[99999999999999999999999A\b\033[9Bx", "x"}};
  for (const auto& [printed, shown] : cases) {
    for (std::size_t cut = 0; cut <= printed.size(); ++cut) {
      PlainOutput output;
      std::string text = output.feed(printed.substr(0, cut));
      text += output.feed(printed.substr(cut));
      EXPECT_EQ(text + output.flush(), shown);
    }
  }
}

TEST(PlainOutput, HoldsLittleBackAndLosesNoPlainText) {
  for (const std::string& text : {std::string(100'000, 'x'), std::string(100'000, '\n')}) {
    EXPECT_GT(PlainOutput().feed(text).size(), 80'000U);
    EXPECT_EQ(plain_output(text), text);
  }
}

}  // namespace
}  // namespace ez
