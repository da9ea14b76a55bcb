// Any bytes as a shell script: the words of its commands lie in it, and judging it ends.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/check.h"
#include "languages/shell/empty_check.h"
#include "languages/shell/ignored_failure.h"
#include "languages/shell/script.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace ez::languages::shell;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (const Command& command : commands_in(text)) {
    for (const Word& word : command.words) {
      EZ_CHECK(word.source.begin() >= text.begin() && word.source.end() <= text.end(),
               "a word outside of the script");
    }
  }
  (void)cannot_fail(text);
  (void)ignored_failure(text);
  (void)expects_failure(text);
  return 0;
}
