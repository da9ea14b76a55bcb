// Reads what linters, formatters and compilers print, and compares it between two trees regardless of line
// numbers, counts, times and order. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace ez::agents::checks {

// The tracked files, as tools name them.
class PrintedPaths {
 public:
  // `renamed`: the later path by the earlier one.
  explicit PrintedPaths(const std::vector<std::string>& paths,
                        std::map<std::string, std::string> renamed = {});
  // The later path of the file that a tool in `folder` means; empty: none.
  [[nodiscard]] std::string resolve(std::string_view word, const std::string& folder) const;

 private:
  std::multimap<std::string, std::string, std::less<>> by_name_;
  std::map<std::string, std::string> renamed_;
};

struct Diagnostic {
  std::string file;
  std::string key;   // the same wherever in the file it is
  std::string text;  // as printed
  bool of_whole_file = false;
  std::size_t line = 0;  // 0: it names none
  std::string source{};  // that line without its indentation, where the caller has read it
};

struct Diagnostics {
  std::vector<Diagnostic> found;
  std::set<std::string> other_lines;  // normalised like keys
  bool is_complete = false;           // the output shows that the tool went on after its first error
};

[[nodiscard]] Diagnostics read_diagnostics(std::string_view output, const PrintedPaths& paths,
                                           const std::string& folder);

struct DiagnosticChange {
  std::vector<Diagnostic> added;  // with their old twins, since it is not known which is which
  bool is_certain = false;        // nothing else is new
};

// Of a step that fails on both trees. `changed`: the files in which they differ. What has moved to another
// file with its line of source is not new.
[[nodiscard]] DiagnosticChange compare_diagnostics(const Diagnostics& before, const Diagnostics& after,
                                                   const std::set<std::string>& changed);

inline constexpr std::string_view kNeedsNetwork = "it needs the network";
// What the machine lacks for a step that failed so; empty: nothing.
[[nodiscard]] std::string obstacle_in(std::string_view output, int status);

}  // namespace ez::agents::checks
