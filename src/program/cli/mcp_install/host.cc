#include "cli/mcp_install/host.h"

#include <filesystem>

#include "base/display_text.h"
#include "base/environment_text.h"
#include "security/crypto/private_file.h"

namespace ez::cli::mcp_install {
namespace {

std::string folder_from(const std::string& variable, const std::string& fallback) {
  const std::string given = environment_text(variable);
  return given.empty() ? fallback : absolute_path(given);
}

Host claude_host(const std::string& home) {
  Host host;
  host.title = "Claude Code";
  host.folder = folder_from("CLAUDE_CONFIG_DIR", home + "/.claude");
  host.settings = host.folder + "/.config.json";  // of early versions; it still wins where it exists
  if (security::is_absent(host.settings))
    host.settings = folder_from("CLAUDE_CONFIG_DIR", home) + "/.claude.json";
  return host;
}

Host codex_host(const std::string& home) {
  Host host;
  host.title = "Codex";
  host.folder = folder_from("CODEX_HOME", home + "/.codex");
  host.settings = host.folder + "/config.toml";
  host.syntax = Syntax::kToml;
  host.servers_key = "mcp_servers";
  host.forwarding = Forwarding::kByName;
  host.wants_type = false;
  host.timeout_key = "tool_timeout_sec";
  return host;
}

Host gemini_host(const std::string& home) {
  Host host;
  host.title = "Gemini CLI";
  host.folder = folder_from("GEMINI_CLI_HOME", home) + "/.gemini";
  host.settings = host.folder + "/settings.json";
  host.forwarding = Forwarding::kShellStyle;
  host.wants_type = false;
  return host;
}

Host cursor_host(const std::string& home) {
  Host host;
  host.title = "Cursor";
  host.folder = home + "/.cursor";
  host.settings = host.folder + "/mcp.json";
  host.forwarding = Forwarding::kEditorStyle;
  return host;
}

// VS Code reads two files. That of its profile is deprecated, and is used only by those who have it already.
Host vscode_host(const std::string& home) {
  Host portable;
  portable.title = "VS Code";
  portable.folder = folder_from("COPILOT_HOME", home + "/.copilot");
  Host profile = portable;
  portable.settings = portable.folder + "/mcp-config.json";
  portable.forwarding = Forwarding::kShellStyle;
  portable.wants_tool_list = true;
#ifdef __APPLE__
  profile.settings = home + "/Library/Application Support/Code/User/mcp.json";
#else
  profile.settings = folder_from("XDG_CONFIG_HOME", home + "/.config") + "/Code/User/mcp.json";
#endif
  profile.servers_key = "servers";
  profile.forwarding = Forwarding::kEditorStyle;
  if (!security::is_absent(portable.receipt())) return portable;
  return security::is_absent(profile.settings) && security::is_absent(profile.receipt()) ? portable : profile;
}

}  // namespace

std::string Host::receipt() const {
  const std::string stem = std::filesystem::path(settings).stem().string();
  return folder + "/.ez-undo-" + stem.substr(stem.starts_with('.') ? 1 : 0);
}

Result<Host> find_host(std::string_view name) {
  const std::string home = folder_from("HOME", "");
  if (home.empty()) return Error(Code::InvalidArgument, "HOME is not set", "Set it to your home directory.");
  if (name == "claude" || name == "claude-code") return claude_host(home);
  if (name == "codex") return codex_host(home);
  if (name == "gemini" || name == "gemini-cli") return gemini_host(home);
  if (name == "cursor") return cursor_host(home);
  if (name == "vscode" || name == "code") return vscode_host(home);
  return Error(
      Code::InvalidArgument, "ez does not know the settings of " + clipped(printable(name), 60),
      "Name " + std::string(kHostNames) + ". In any other program, add `ez mcp serve` as a stdio server.");
}

std::string absolute_path(const std::string& path) {
  std::error_code failed;
  std::string out = std::filesystem::absolute(path, failed).string();
  while (out.size() > 1 && out.back() == '/') out.pop_back();
  return failed ? path : out;
}

}  // namespace ez::cli::mcp_install
