#include "base/sse.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

namespace ez {
namespace {

std::vector<std::string> read_events(std::string_view text, std::size_t piece) {
  std::vector<std::string> out;
  SseReader reader;
  while (!text.empty()) {
    const auto read = reader.feed(text.substr(0, piece), [&](const SseEvent& event) {
      out.push_back(std::string(event.id) + "/" + std::string(event.name()) + "/" + std::string(event.data));
      return true;
    });
    EXPECT_TRUE(read.ok() && *read);
    text.remove_prefix(std::min(piece, text.size()));
  }
  return out;
}

TEST(Sse, WhatIsWrittenReadsBackForAnyCut) {
  std::string text = ": a comment\n\n";
  append_sse(text, {"1", "task", "{\"a\":1}"});
  append_sse(text, {"2", "", "two\nlines\r\nand\rmore"});
  append_sse(text, {"", "empty", ""});
  append_sse(text, {"3\n\ndata: evil", "x\r\nid: 9", "d"});
  const std::vector<std::string> wanted = {"1/task/{\"a\":1}", "2/message/two\nlines\nand\nmore", "2/empty/",
                                           "3data: evil/xid: 9/d"};
  for (std::size_t piece = 1; piece <= text.size(); ++piece)
    EXPECT_EQ(read_events(text, piece), wanted) << piece;
}

TEST(Sse, ReadsAsTheStandardSays) {
  EXPECT_EQ(read_events("\xef\xbb\xbf"
                        "data: a\r\n\r\ndata:b\rdata: c\r\rdata\n\n",
                        1),
            (std::vector<std::string>{"/message/a", "/message/b\nc", "/message/"}));
  EXPECT_EQ(read_events("id: 1\n\nevent: x\n\ndata: y\n\ndata: unfinished\n", 3),
            (std::vector<std::string>{"1/message/y"}));
  EXPECT_EQ(read_events("unknown: z\nid\ndata: y\n\n", 100), (std::vector<std::string>{"/message/y"}));
}

TEST(Sse, KnowsWhereToGoOnAndWhen) {
  SseReader reader(100, Code::ProviderAnswerInvalid);
  const auto all = [](const SseEvent&) { return true; };
  EXPECT_TRUE(*reader.feed("retry: 500\nid: e7\ndata: \n\nretry: soon\nid: e8\n\n", all));
  EXPECT_EQ(reader.retry(), std::chrono::milliseconds(500));
  EXPECT_EQ(reader.last_id(), "e8");
  // An event that never ends has no say in where to go on.
  EXPECT_TRUE(*reader.feed("id: e9\ndata: x\n", all));
  EXPECT_EQ(reader.last_id(), "e8");
  EXPECT_TRUE(reader.partial());
  reader.restart();
  EXPECT_FALSE(reader.partial());
  EXPECT_TRUE(*reader.feed("\n", all));
  EXPECT_EQ(reader.last_id(), "e8");
  EXPECT_FALSE(*reader.feed("data: last\n\ndata: never\n\n", [](const SseEvent&) { return false; }));
  EXPECT_EQ(reader.feed("data: " + std::string(200, 'x'), all).error().code(), Code::ProviderAnswerInvalid);
}

}  // namespace
}  // namespace ez
