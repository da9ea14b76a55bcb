// Any bytes as what a command-line agent prints, in each form: no reader fails, and no count is negative.
#include <unistd.h>

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

#include "base/check.h"
#include "runners/programs/cli_events.h"

namespace {

using namespace ez::agents;

struct NoPort : LogPort {
  ez::Result<std::uint64_t> size() override { return std::uint64_t{0}; }
  ez::Status append(std::uint64_t, std::string_view) override { return {}; }
};

std::unique_ptr<LogSpool> nameless_spool() {
  static NoPort port;
  const auto path = std::filesystem::temp_directory_path() / ("ez-fuzz-" + std::to_string(::getpid()));
  auto spool = LogSpool::open(path, port);
  EZ_CHECK(spool.ok(), "the log cannot be opened");
  std::filesystem::remove(path);
  return std::move(*spool);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  static const auto kSpool = nameless_spool();
  AttemptLog log(*kSpool, 100);
  Transcript transcript("/dev/null");
  for (const char* form : {"text", "claude-code", "codex", "gemini-cli"}) {
    const auto events = cli_events(form, log, transcript);
    LineCutter cutter({"secret"}, [&](std::string_view line, bool cut) {
      EZ_CHECK(line.find("secret") == std::string_view::npos, "a secret is left");
      events->line(line, cut);
    });
    cutter.feed(text.substr(0, size / 2));
    cutter.feed(text.substr(size / 2));
    cutter.end();
    events->end();
    const CliUsage used = events->report().usage.value_or(CliUsage{});
    EZ_CHECK(used.input_tokens >= 0 && used.all_input() >= 0 && used.output_tokens >= 0 &&
                 used.cost_microusd.value_or(0) >= 0,
             "a negative usage");
  }
  return 0;
}
