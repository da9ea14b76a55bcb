#include "runners/instructions/steering_files.h"

#include <algorithm>
#include <deque>
#include <filesystem>
#include <map>
#include <set>

#include "base/ascii.h"
#include "base/split.h"
#include "checks/reading/tree_edits.h"
#include "git/workspace/git_diff.h"
#include "languages/syntax/syntax.h"
#include "runners/instructions/repository_files.h"
#include "runners/instructions/tool_settings.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxSteeringListing = 256 << 20;
constexpr std::size_t kMaxFollowedSteeringFiles = 500;
constexpr std::string_view kSteeringLinkMode = "120000";

constexpr std::string_view kInstructionGlobs[] = {"**/AGENTS.md",
                                                  "**/AGENTS.override.md",
                                                  "**/CLAUDE.md",
                                                  "**/GEMINI.md",
                                                  "**/QWEN.md",
                                                  "AGENT.md",
                                                  "CLAUDE.local.md",
                                                  "CONVENTIONS.md",
                                                  "WARP.md",
                                                  ".cursorrules",
                                                  ".windsurfrules",
                                                  ".clinerules",
                                                  ".roorules",
                                                  ".rules",
                                                  ".goosehints",
                                                  ".junie/guidelines.md",
                                                  ".github/copilot-instructions.md",
                                                  ".github/instructions/**/*.md",
                                                  ".kiro/steering/*.md",
                                                  "**/.*/rules/**/*.md",
                                                  "**/.*/rules/**/*.mdc",
                                                  "**/.*/skills/**/SKILL.md"};

// As in .gitignore. Some programs take their settings from a .env.
constexpr std::string_view kToolFolders =
    ".agents .aider* .amp .augment .claude .cline* .codex .continue .copilot .crush* .cursor* .factory "
    ".gemini "
    ".goose* .junie .kiro .opencode .qwen .roo* .windsurf* .mcp.json CLAUDE.local.md AGENT.md CRUSH.md "
    "crush.json opencode.json opencode.jsonc /.env /.github/agents /.github/hooks /.github/skills";

struct SteeringEntry {
  std::string mode;
  std::string blob;
};

class SteeringFiles {
 public:
  SteeringFiles(const Git& git, std::vector<std::string> reads) : git_(git), patterns_(std::move(reads)) {
    for (const std::string_view glob : kInstructionGlobs) patterns_.push_back("/" + std::string(glob));
    for (const std::string& glob : tool_settings_globs()) patterns_.push_back("/" + glob);
    for (const std::string_view name : languages::words_of(kToolFolders, " ")) patterns_.emplace_back(name);
  }

  Status follow(const std::string& base) {
    GitCall call;
    call.arguments = {"ls-tree", "-r", "-z", base};
    call.max_output_bytes = kMaxSteeringListing;
    EZ_ASSIGN(const std::string listing, git_.text(call));
    for (std::string_view line : split_ended<std::string_view>(listing, '\0')) {  // MODE TYPE ID\tPATH
      const std::string mode(take_until(line, ' '));
      if (take_until(line, ' ') != "blob") continue;
      const std::string blob(take_until(line, '\t'));
      const std::string& path = tree_.emplace(line, SteeringEntry{mode, blob}).first->first;
      const bool may_steer = path.starts_with('.') || languages::contains(path, "/.") ||
                             path.ends_with(".md") || !languages::contains(path, "/");
      if (may_steer && is_among_paths(patterns_, path)) name(path);
    }
    for (std::size_t read = 0; !open_.empty() && read < kMaxFollowedSteeringFiles; ++read) {
      EZ_TRY(read_names(open_.front()));
      open_.pop_front();
    }
    return {};
  }

  [[nodiscard]] bool has(const std::string& path) const {
    return named_.contains(path) || is_among_paths(patterns_, path);
  }

 private:
  // A name counts also where the base lacks the file, since the change may add it.
  void name(const std::string& path) {
    if (named_.insert(path).second && tree_.contains(path)) open_.push_back(path);
  }

  Status read_names(const std::string& path) {
    const SteeringEntry& entry = tree_.at(path);
    const bool is_link = entry.mode == kSteeringLinkMode;
    if (!is_link && languages::is_program(path)) return {};
    EZ_ASSIGN(const std::string text, checks::blob_text(git_, std::string(kRegularMode), entry.blob));
    const auto beside = [&](std::string_view word) {
      return std::string(
          strip((std::filesystem::path(path).parent_path() / word).lexically_normal().string(), "/"));
    };
    if (is_link) {
      const std::string target = beside(text);
      name(target);
      for (auto at = tree_.lower_bound(target + "/");
           at != tree_.end() && at->first.starts_with(target + "/"); ++at)
        name(at->first);
      if (target != ".") patterns_.push_back("/" + target + "/");
      return {};
    }
    // A file that prose merely mentions is not loaded, and neither is one that an imported manifest names.
    const bool is_setting = !languages::is_prose(path) && is_tool_setting(path);
    for (std::string_view word : languages::words_of(text, " \t\r\n\"'`,[]\\")) {
      if (word.starts_with('@')) {
        word = word.substr(1, word.find_last_not_of(".:;)!?"));
      } else if (!is_setting) {
        continue;
      }
      if (word.starts_with('$')) take_until(word, '/');
      while (word.starts_with('/')) word.remove_prefix(1);
      name(beside(word));
      name(std::filesystem::path(word).lexically_normal().string());
      if (is_setting && word.ends_with("*.md")) patterns_.push_back("/" + std::string(word));
    }
    return {};
  }

  const Git& git_;
  std::vector<std::string> patterns_;
  std::map<std::string, SteeringEntry> tree_;
  std::set<std::string> named_;
  std::deque<std::string> open_;
};

}  // namespace

std::span<const std::string_view> instruction_globs() { return kInstructionGlobs; }

Result<JudgedTree> with_steering_of(const Git& git, const std::string& base, const std::string& commit,
                                    std::vector<std::string> reads) {
  EZ_ASSIGN(const std::vector<Change> changes, diff_trees(git, base, commit));
  SteeringFiles steering(git, std::move(reads));
  EZ_TRY(steering.follow(base));
  JudgedTree out;
  std::string removed, put_back;  // a file may give way to a folder of its name
  for (const Change& file : changes) {
    if (!steering.has(file.path)) continue;
    out.restored.push_back(file.path);
    (file.old_mode.empty() ? removed : put_back) +=
        checks::index_entry(commit, file.old_mode, file.old_blob, file.path);
  }
  EZ_ASSIGN(out.commit, checks::edited_commit(git, commit, commit, removed + put_back));
  return out;
}

}  // namespace ez::agents
