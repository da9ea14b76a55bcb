// How test runners are asked for their results, and how what they print is read. Pure.
#pragma once

#include <map>
#include <memory>
#include "languages/test_results.h"

namespace ez::languages {

inline constexpr std::size_t kMaxSelectionBytes = 16 * 1024;  // of the names of tests in one command

// How the events of a runner are shown. People get text where the script did not ask for events.
enum class RunnerEvents { kAsTheyAre, kAsText, kAsVerboseText };

// One command of a check, whose output nothing but ez reads.
struct RunnerCommand {
  std::string_view script;
  std::string_view line;                // a part of `script`: the command without the variables before it
  std::vector<std::string_view> words;  // parts of `line`, at least one
  const TestList& only;                 // the tests that are enough; empty: all
  bool goes_on = false;                 // failed tests are not to end the script
  std::string coverage_file{};          // where it is to write which lines have run; empty: nowhere

  [[nodiscard]] bool starts(std::string_view program, std::string_view subcommand) const {
    return words.size() > 1 && words[0] == program && words[1] == subcommand;
  }
};

// What is added to such a command. The texts begin with a blank.
struct RunnerOptions {
  std::size_t after_word = 0;
  std::string options{};
  std::string at_end{};
  std::string_view statuses_of_failures{};  // the script goes on after these exit statuses: "1,2"
  RunnerEvents events = RunnerEvents::kAsTheyAre;
};

// A variable by which runners load the files of NAME/hooks, which a sandbox has in /ez/hooks.
struct RunnerHook {
  std::string_view variable{};  // empty: there is no hook
  char separator = ' ';
  std::string_view value{};
  std::string_view wanted_by{};     // a pattern of commands
  std::string_view prevented_by{};  // likewise; commands that name the variable may depend on its being unset
};

// What the readers of one output have found.
struct RunnerOutput {
  TestCollector listed;
  RunnerEvents events = RunnerEvents::kAsTheyAre;
  // Summaries that count unless the hook of that name has reported.
  std::map<std::string, TestCollector> unless_hooked{};
  // What a runner has counted of tests that it lists in report files.
  std::size_t filed_tests = 0;
  std::size_t filed_failures = 0;
  // While no test is listed: a runner has built some part and found none in it; a filter has left some out.
  bool built = false;
  bool filtered = false;
};

// Reads one format. It gets every line, and ignores those of other formats.
class ResultLines {
 public:
  explicit ResultLines(RunnerOutput& output) : output_(output), out_(output.listed) {}
  virtual ~ResultLines() = default;

  // True: the line is an event, for which `shown` gets the text for people. No other reader sees it.
  virtual bool read_event(std::string_view /*line*/, std::string& /*shown*/) { return false; }
  // Without its end and its colours.
  virtual void read(std::string_view line) = 0;
  virtual void end(std::string& /*shown*/) {}

 protected:
  static void extend_message(std::string& message, std::string_view line) {
    if (message.size() < kMaxRawMessage) message.append(line.substr(0, kMaxRawMessage)).append("\n");
  }

  RunnerOutput& output_;
  TestCollector& out_;
};

template <typename Reader>
[[nodiscard]] std::unique_ptr<ResultLines> make_lines(RunnerOutput& output) {
  return std::make_unique<Reader>(output);
}

}  // namespace ez::languages
