// What an agent on a subscription uses, call by call. Codex and Gemini CLI print only a sum at their end, and
// Claude Code prints a call before its output is counted, so their session files are read as they grow.
#pragma once

#include <array>
#include <map>
#include <string>
#include <vector>

#include "runners/programs/cli_events.h"

namespace ez::agents {

class UsageTurns {
 public:
  // For one life of a program. What `folders` hold already is of earlier ones.
  UsageTurns(std::string events, std::string model, std::vector<std::string> folders);

  // A line that it printed.
  void line(std::string_view text);
  // What was used since the last call, as `turns` of POST /v1/usage.
  [[nodiscard]] Value::List take();
  // The input and the answer of the latest call, also of an earlier life; 0: there was none.
  [[nodiscard]] std::int64_t latest_tokens() const { return latest_tokens_; }
  [[nodiscard]] std::string_view provider() const;
  // That it was started with, and those that it has called.
  [[nodiscard]] const std::vector<std::string>& models() const { return models_; }
  // The same as take() after its end, with what its own sum has beyond the calls that were seen.
  [[nodiscard]] Value::List take_last(const std::optional<CliUsage>& sum);

 private:
  using Tokens = std::array<std::int64_t, 5>;  // input, cache read, cache write, of that for an hour, output
  // Each of Codex's subagents has a file, and may have a model of its own.
  struct SessionFile {
    std::int64_t offset = 0;
    std::string model;
  };

  void read_files();
  void read_file_from(int fd, SessionFile& file);
  void record(const Value& event, std::string& model);
  void codex_record(const Value& payload, std::string& model);
  // A call may be told several times, with growing counts.
  void add_call(std::string_view id, std::string_view model, const Tokens& tokens);
  void add_turn(std::string_view model, std::int64_t calls, const Tokens& tokens);

  const std::string events_;
  std::string model_;
  const std::vector<std::string> folders_;
  std::map<std::string, SessionFile> files_;  // by path
  std::map<std::size_t, Tokens> calls_;       // by the hash of their id
  Tokens seen_{};
  std::int64_t latest_tokens_ = 0;
  std::vector<std::string> models_;
  Value::List turns_;
  bool resumed_ = false;
  bool extra_usage_ = false;
  bool has_usage_records_ = false;
  bool knows_billing_ = false;  // Claude Code says that after its first answer
};

}  // namespace ez::agents
