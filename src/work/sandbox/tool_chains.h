// The tool chains on the PATH of this process, as sandboxes get them (ADR 165).
//
// Nothing is searched before the first question, and an answer is kept for a few seconds, so a tool that is
// installed or updated is found without a restart. No version manager is run. Thread-safe.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"

namespace ez::agents {

inline constexpr std::string_view kSystemPath = "/usr/local/bin:/usr/bin:/bin";
inline constexpr std::string_view kLaunchers = "/ez/tools";  // in a sandbox

// What a sandbox needs to run some tools.
struct ToolView {
  std::vector<std::string> shown;              // folders and files, read-only and at the same path
  std::map<std::string, std::string> links;    // by their paths: where they lead
  std::map<std::string, std::string> scripts;  // by their paths, in kLaunchers
  std::string path{kSystemPath};
  std::vector<std::pair<std::string, std::string>> variables;
  std::map<std::string, std::string> programs;  // by their names: the files that were chosen
  std::string stamp;                            // changes when a tool outside the system's folders does
  std::vector<std::string> honoured, unmet;     // a sentence for each version that the tree asks for
};

// The text of a file at the top of a tree; nullopt: there is none.
using TreeReader = std::function<std::optional<std::string>(const std::string& name)>;

struct VersionWish {
  std::string program;  // that stands for the tool: "node", "python3", "rustc"
  std::string version;  // as the file has it: "22", "3.12.1", "nightly"
  std::string file;
  std::string chosen = "";  // the path of the very program; empty: any of that version
};

// Beyond what the files of a tree ask for.
struct ToolRequest {
  std::vector<VersionWish> versions;  // in place of theirs
  std::vector<std::string> programs;  // any of PATH
};

class ToolChains {
 public:
  // `shown_path`: folders of --show, separated by colons, whose programs no other version replaces.
  // With `use_path` false, or EZ_TOOLS=system, there are only the programs of the system.
  explicit ToolChains(bool use_path = true, std::string shown_path = "");

  // For work on that tree, with the versions that its files ask for. `tree` may be empty.
  [[nodiscard]] std::shared_ptr<const ToolView> view(const TreeReader& tree = {},
                                                     const ToolRequest& more = {}) const;
  // Adds any program of PATH to `view`, and returns its path in the sandbox. Empty: it is not installed.
  [[nodiscard]] std::string add_program(const std::string& name, ToolView& view) const;
  // The file that runs under that name, in tasks on that tree. Empty: it is not installed.
  [[nodiscard]] std::string find(const std::string& name, const TreeReader& tree = {}) const;
  // For people: "go 1.22.1 (/usr/local/go/bin/go)". Empty: it is not installed.
  [[nodiscard]] std::string describe(const std::string& name, const TreeReader& tree = {}) const;

 private:
  const bool use_path_;
  const std::string shown_path_;
  mutable std::mutex mutex_;
  mutable std::map<std::string, std::shared_ptr<const ToolView>> views_;  // by what their trees ask for
  mutable std::chrono::steady_clock::time_point views_until_;
};

// Reads from that folder, and follows no link.
[[nodiscard]] TreeReader folder_reader(std::string folder);

// INVALID_ARGUMENT when EZ_TOOLS has an unknown value.
[[nodiscard]] Status check_tools_setting();

}  // namespace ez::agents
