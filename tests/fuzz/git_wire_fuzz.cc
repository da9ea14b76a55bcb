// Any bytes in git's framing: it does not matter where an answer is cut, and the commands of a push read
// back.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/check.h"
#include "git/remote/git_wire.h"

namespace {

using namespace ez::agents;

std::optional<std::string> pack_of(std::string_view text, std::size_t piece) {
  FetchAnswer answer;
  std::string pack;
  for (std::size_t at = 0; at < text.size(); at += piece) {
    const auto taken = answer.take(text.substr(at, piece));
    if (!taken.ok()) return std::nullopt;
    pack += *taken;
  }
  return pack;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  EZ_CHECK(pack_of(text, 1 + size % 7) == pack_of(text, size), "an answer in pieces reads differently");
  (void)read_push_report(text);
  std::size_t length = 0;
  if (const auto updates = read_push_commands(text, &length); updates.ok()) {
    EZ_CHECK(length <= size, "the pack begins after the end");
    const auto again = read_push_commands(push_commands(*updates));
    EZ_CHECK(again.ok() && *again == *updates, "commands read back differently");
  }
  return 0;
}
