#include "runners/instructions/tool_settings.h"

#include <algorithm>

#include "base/name_list.h"
#include "config/mcp_file.h"
#include "runners/instructions/repository_files.h"

namespace ez::agents {
namespace {

struct ToolSettingKind {
  std::string what;
  std::vector<std::string> globs;
  std::vector<std::string> keys;  // a file counts if it has one of these; empty: always
  std::string advice;
};

const std::vector<ToolSettingKind>& tool_setting_kinds() {
  static const std::vector<ToolSettingKind> kinds{
      {"MCP servers",
       {".*/mcp.json", ".kiro/settings/mcp.json", "*/.mcp.json", ".gemini/settings.json",
        ".qwen/settings.json", ".zed/settings.json", ".codex/config.toml", "opencode.json", "opencode.jsonc"},
       {"\"mcpServers\"", "\"servers\"", "\"context_servers\"", "mcp_servers", "\"mcp\":"},
       "Put them into the top-level .mcp.json, or under `mcp:` of the task"},
      {"hooks and permissions",
       {".claude/settings.json", ".gemini/settings.json", ".*/hooks.json", ".github/hooks/*.json"},
       {"\"hooks\"", "\"deny\""},
       "Enforce them with `verify` and `sandbox` of the task"},
      {"lists of instruction files",
       {".aider.conf.yml", "opencode.json", "opencode.jsonc", ".gemini/settings.json"},
       {"read:", "\"instructions\"", "\"fileName\"", "\"contextFileName\""},
       "List those files under `instructions.add`"},
      {"ignore rules",
       {".aiderignore", ".aiignore", ".clineignore", ".codeiumignore", ".cursorignore", ".geminiignore"},
       {},
       "Agents can read every committed file; keep secrets out of the repository"},
      {"commands and subagents",
       {".*/commands/**/*.md", ".*/commands/**/*.toml", ".*/agents/**/*.md", ".*/agents/*.toml",
        ".github/prompts/*.md", ".github/chatmodes/*.md", ".windsurf/workflows/*.md"},
       {},
       "List those that a task needs under `instructions.add`"}};
  return kinds;
}

bool is_setting_of(const ToolSettingKind& kind, const std::string& path) {
  return std::ranges::any_of(kind.globs,
                             [&](const std::string& glob) { return is_among_paths({"/" + glob}, path); });
}

// Many repositories keep the same servers in a file for each editor.
bool repeats_mcp_file(const std::string& tree, const std::string& text) {
  const auto other = config::parse_mcp_file(text);
  if (!other.ok() || !other->unusable.empty()) return false;
  const auto file = read_instruction_file(tree, config::kMcpFileName);
  const auto top = config::parse_mcp_file(file.ok() ? file->body : "");
  return top.ok() && std::ranges::includes(top->names(), other->names());
}

bool holds_setting(const ToolSettingKind& kind, const std::string& tree, const std::string& path) {
  if (kind.keys.empty()) return true;
  const auto file = read_instruction_file(tree, path);
  if (!file.ok()) return true;
  if (kind.what == "MCP servers" && repeats_mcp_file(tree, file->body)) return false;
  return std::ranges::any_of(
      kind.keys, [&](const std::string& key) { return file->body.find(key) != std::string::npos; });
}

}  // namespace

std::vector<std::string> tool_settings_globs() {
  std::vector<std::string> all;
  for (const ToolSettingKind& kind : tool_setting_kinds())
    all.insert(all.end(), kind.globs.begin(), kind.globs.end());
  return all;
}

bool is_tool_setting(const std::string& path) {
  return std::ranges::any_of(tool_setting_kinds(),
                             [&](const ToolSettingKind& kind) { return is_setting_of(kind, path); });
}

bool is_own_tool_file(const std::vector<std::string>& reads, const std::string& path) {
  const auto of_tool = [&](const std::string& folder, std::string_view name) {
    return (path.starts_with(folder) || path.ends_with(name)) && is_among_paths(reads, std::string(name)) &&
           std::ranges::any_of(reads,
                               [&](const std::string& pattern) { return pattern.starts_with("/" + folder); });
  };
  return of_tool(".claude", "CLAUDE.md") || of_tool(".gemini", "GEMINI.md");
}

void note_tool_settings(Workplace& place, const std::vector<std::string>& paths) {
  for (const ToolSettingKind& kind : tool_setting_kinds()) {
    std::vector<std::string> names;
    for (const std::string& path : paths) {
      if (names.size() > kMaxListedNames) break;
      if (!is_setting_of(kind, path) || !holds_setting(kind, place.workspace().tree(), path)) continue;
      const std::string name = kind.keys.empty() ? path.substr(0, path.find('/', path.find('/') + 1)) : path;
      if (std::ranges::count(names, name) == 0) names.push_back(name);
    }
    if (!names.empty())
      place.note_not_given("the " + kind.what + " in " + name_list(names) + ". " + kind.advice);
  }
}

}  // namespace ez::agents
