#include "protocol/tool_use.h"

#include <algorithm>
#include <map>

#include "base/ascii.h"
#include "base/split.h"

namespace ez::protocol {
namespace {

constexpr std::string_view kWorkspacePrefix = "/workspace/";

// Tools of the built-in agent, Claude Code, Codex and Gemini CLI. The names of others become words:
// "mcp__ez__add_requirement" is "Add requirement".
std::string verb_of_tool(std::string_view tool) {
  static const std::map<std::string_view, std::string_view> verbs{
      {"run_command", "Run"},       {"Bash", "Run"},         {"run", "Run"},
      {"run_shell_command", "Run"}, {"read_file", "Read"},   {"write_file", "Write"},
      {"edit_file", "Edit"},        {"apply_patch", "Edit"}, {"change", "Edit"},
      {"replace", "Edit"},          {"search", "Search"},    {"Grep", "Search"},
      {"list_files", "List"},       {"Glob", "List"},        {"list_directory", "List"}};
  const auto found = verbs.find(tool);
  if (found != verbs.end()) return std::string(found->second);
  const std::size_t server = tool.rfind("__");
  std::string words(tool.substr(server == std::string_view::npos ? 0 : server + 2));
  std::ranges::replace(words, '_', ' ');
  if (!words.empty() && words[0] >= 'a' && words[0] <= 'z')
    words[0] = static_cast<char>(words[0] - 'a' + 'A');
  return words;
}

// The log cuts long arguments off, so they cannot be parsed.
std::string string_in_cut_json(std::string_view json, const std::string& key) {
  const std::string start = "\"" + key + "\":\"";
  std::size_t at = json.find(start);
  if (at == std::string_view::npos) return "";
  std::string text;
  for (at += start.size(); at < json.size() && json[at] != '"'; ++at) {
    const bool escaped = json[at] == '\\' && at + 1 < json.size();
    const char c = json[escaped ? ++at : at];
    text += escaped && c == 'n' ? '\n' : escaped && (c == 't' || c == 'r') ? ' ' : c;
  }
  return text;
}

// Codex says: /bin/bash -lc 'make test'
std::string_view without_shell_call(std::string_view command) {
  std::string_view rest = command;
  if (!take_until(rest, ' ').ends_with("sh")) return command;
  const std::string_view option = take_until(rest, ' ');
  if (option != "-lc" && option != "-c") return command;
  if (rest.size() < 2 || (rest[0] != '\'' && rest[0] != '"')) return rest;
  return rest.substr(1, rest.size() - (rest.back() == rest[0] ? 2 : 1));
}

std::string subject_of_call(std::string_view input) {
  if (!input.starts_with('{') && !input.starts_with("[{")) return std::string(without_shell_call(input));
  for (const char* key : {"command", "pattern", "file_path", "path", "folder", "query", "url", "description",
                          "title", "text"}) {
    std::string text(strip(string_in_cut_json(input, key)));
    if (text.starts_with(kWorkspacePrefix)) text.erase(0, kWorkspacePrefix.size());
    const std::size_t end = text.find('\n');
    if (!text.empty()) return end == std::string::npos ? text : text.substr(0, end) + " …";
  }
  for (const std::string& line : split_ended(string_in_cut_json(input, "patch"), '\n')) {
    if (line.starts_with("+++ ")) return line.substr(line.starts_with("+++ b/") ? 6 : 4);
  }
  return "";
}

}  // namespace

ToolUse read_tool_use(std::string_view call) {
  const std::string_view tool = take_until(call, ' ');
  return {verb_of_tool(tool), subject_of_call(call)};
}

}  // namespace ez::protocol
