// Follows a script through task runners and other scripts to the tools that it finally runs. Runs nothing.
//
// Bounds: 12 levels, and 20,000 commands and 2 MiB of scripts for each tracer. Threads: one.
#pragma once

#include <algorithm>
#include <map>
#include <set>
#include "languages/shell/script.h"
#include "project/ci/tools.h"

namespace ez::project {

struct CiCommand;

// A tool, or a task whose tools are of one kind and run in a sandbox as they are.
struct TracedCall {
  languages::ToolRole role;
  const languages::Ecosystem* ecosystem;
  std::string folder;                  // empty, or with a slash at its end
  std::string command;                 // a guess at how it runs alone in that folder
  std::set<std::string> identities{};  // of its checks (tool_identity)
  std::set<std::string> tools{};       // likewise, with all their options
  bool changed = false;                // it is better run as `command` than by its caller
  bool bound = false;                  // it cannot run without its caller
  bool is_own = false;                 // a task, script or package of the repository
  bool has_secret = false;
  bool rewrites = false;  // it also formats the sources
  bool in_background = false;
  std::size_t origin = 0;            // where the command that leads to it begins in the traced script
  const CiCommand* block = nullptr;  // of a step: where the CI has it
};
using TracedCalls = std::vector<TracedCall>;

[[nodiscard]] inline bool has_role(const TracedCalls& calls, languages::ToolRole role) {
  return std::ranges::count(calls, role, &TracedCall::role) > 0;
}

// A command as it is written, with its variables filled in.
struct TracedLine {
  std::string text;
  std::string folder;
  std::string exported;  // "A=b "
  std::size_t depth;     // the lines that it calls follow it, and are deeper
  std::size_t origin = 0;
};

class CommandTracer {
 public:
  explicit CommandTracer(languages::FileTree tree) : tree_(std::move(tree)) {}

  // `variables` is a map of texts.
  [[nodiscard]] TracedCalls trace(const std::string& script, const std::string& folder,
                                  const Value& variables);
  // All that the last trace() came across.
  [[nodiscard]] const std::vector<TracedLine>& lines() const { return lines_; }
  // A bound was reached, so calls may be missing.
  [[nodiscard]] bool is_exhausted() const;

 private:
  struct Shell {
    std::string folder;
    Value variables;
    std::map<std::string, std::string> exported{};  // each with its assignment as it was written
    std::set<std::string> functions{};              // their commands count where they are defined
    std::string previous_folder{};
    bool bound = false;
  };

  void read_script(const std::string& script, Shell shell, TracedCalls& out);
  void read_block(const languages::shell::Block& block, Shell& shell, TracedCalls& out);
  void read_pipeline(const languages::shell::Pipeline& pipeline, Shell& shell, TracedCalls& out);
  void read_compound(const languages::shell::Command& command, Shell& shell, TracedCalls& out);
  void read_line(const std::string& text, const std::string& input, const Shell& shell, TracedCalls& out);
  bool changes_shell(const std::string& text, Shell& shell) const;
  static void assign(const std::string& word, bool exports, Shell& shell);
  [[nodiscard]] std::optional<languages::Expansion> script_file(const ToolLine& line, Shell& shell) const;
  [[nodiscard]] std::string runnable(const TracedCall& call, const ToolLine& line, const Shell& shell) const;

  languages::FileTree tree_;
  std::vector<std::string> open_;  // the tasks that are being followed
  std::vector<TracedLine> lines_;
  // Jobs and the rows of a matrix repeat their steps.
  std::map<std::string, std::pair<TracedCalls, std::vector<TracedLine>>> traced_;
  std::string_view script_;  // of the current trace()
  std::size_t origin_ = 0;
  std::size_t commands_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace ez::project
