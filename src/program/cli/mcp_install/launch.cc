#include "cli/mcp_install/launch.h"

#include <re2/re2.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "base/display_text.h"
#include "base/environment_text.h"
#include "base/foreign_json.h"
#include "base/input_file.h"
#include "base/own_program.h"
#include "cli/run_terms.h"
#include "cli/saved_text.h"
#include "cli/session.h"
#include "models/config/ready_made.h"
#include "orchestration/agent_types/agent_types.h"
#include "personal/setup.h"
#include "sandbox/process.h"

namespace ez::cli::mcp_install {
namespace {

// Besides keys, what a server that is started on demand reads.
constexpr const char* kServerVariables[] = {
    "EZ_TOKEN",      "EZ_TOOLS",       "EZ_INTERNAL_HOSTS", "HTTPS_PROXY", "https_proxy",
    "HTTP_PROXY",    "http_proxy",     "NO_PROXY",          "no_proxy",    "SSL_CERT_FILE",
    "SSH_AUTH_SOCK", "XDG_CACHE_HOME", "XDG_RUNTIME_DIR",   "JAVA_HOME",   "EZ_SANDBOX"};

// The name on PATH is preferred: it is often a link that outlives upgrades.
Result<std::string> lasting_program_path() {
  std::string on_path = agents::find_program("ez", environment_text("PATH"));
#ifdef EZ_PORTABLE
  if (!on_path.starts_with('/'))
    return Error(Code::InvalidArgument, "ez is not on PATH", "Add its folder to PATH and try again.");
  return on_path;
#else
  EZ_ASSIGN(std::string own, own_program());
  std::error_code failed;
  return on_path.starts_with('/') && std::filesystem::equivalent(on_path, own, failed) ? on_path : own;
#endif
}

// The NAME of each `env: NAME` in models.yaml.
std::vector<std::string> configured_key_names(const std::string& data) {
  static const RE2 pattern(R"(env["']?\s*:\s*["']?([A-Za-z_]\w*))");
  const auto file = read_input_file(data + "/models.yaml", kMaxSettingsFileBytes);
  const std::string text = file.ok() ? as_text(*file) : "";
  re2::StringPiece rest(text);
  std::vector<std::string> names;
  for (std::string name; RE2::FindAndConsume(&rest, pattern, &name);) names.push_back(name);
  return names;
}

std::vector<std::string> forwarded_variables(const Host& host, const std::string& data) {
  std::vector<std::string> keys = configured_key_names(data);
  for (const std::string& name : models::ready_made_key_names()) keys.push_back(name);
  std::set<std::string> names;
  // Keys may be set later. ${env:NAME} has no default, so there a name that is not set is left out.
  if (host.forwarding != Forwarding::kEditorStyle) names.insert(keys.begin(), keys.end());
  const auto add_if_set = [&](const std::string& name) {
    if (!environment_text(name).empty()) names.insert(name);
  };
  std::ranges::for_each(models::key_variables(keys), add_if_set);
  std::ranges::for_each(kServerVariables, add_if_set);
  for (const std::string& name : personal::variables_in_use(environment_text)) {
    if (name != "HOME" && name != personal::kSwitchVariable) names.insert(name);
  }
  const orchestration::AgentTypes built_in = orchestration::builtin_agent_types();
  for (const orchestration::AgentType& type : built_in.types) {
    for (const std::string& source : type.cli.sign_in) {
      if (source.starts_with('$')) add_if_set(source.substr(1));
    }
  }
  return {names.begin(), names.end()};
}

Status check_launch_word(const Host& host, const std::string& word) {
  const bool is_expanded = host.syntax == Syntax::kJson && word.find('$') != std::string::npos;
  if (!is_expanded && printable(word) == word && !mended_json(word)) return {};
  return Error(Code::InvalidArgument, host.title + " would not pass this on as it is: " + printable(word),
               "Use a name in UTF-8 without '$' and control characters.");
}

}  // namespace

std::vector<std::string> Launch::arguments(std::vector<std::string> present) const {
  if (present.empty()) present = {"mcp", "serve"};
  for (const auto& option : options) {
    std::erase_if(present, [&](const std::string& word) { return word.starts_with(option.first + "="); });
    const auto found = std::find(present.begin(), present.end() - 1, option.first);
    if (found == present.end() - 1) {
      present.insert(present.end(), {option.first, option.second});
    } else {
      found[1] = option.second;
    }
  }
  return present;
}

Result<Launch> launch_for(const Host& host, const Arguments& arguments) {
  EZ_TRY(dollars_option(arguments, "budget", 0));
  Launch launch;
  EZ_ASSIGN(launch.command, lasting_program_path());
  const auto pin = [&](const std::string& option, const std::string& fallback) {
    const std::string value = arguments.text(option, fallback);
    if (value.empty()) return;
    launch.options.emplace_back("--" + option, option.ends_with("-file") ? absolute_path(value) : value);
  };
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  if (arguments.has("data") || data != environment_text("HOME") + "/.local/state/ez")
    launch.options.emplace_back("--data", data);
  pin("server", environment_text("EZ_SERVER"));
  pin("namespace", environment_text("EZ_NAMESPACE"));
  pin("ca-file", environment_text("EZ_CA_FILE"));
  pin("token-file", "");
  pin("budget", "");
  pin("agent", "");
  EZ_TRY(check_launch_word(host, launch.command));
  for (const auto& option : launch.options) EZ_TRY(check_launch_word(host, option.second));
  if (host.forwarding != Forwarding::kInherited) launch.variables = forwarded_variables(host, data);
  return launch;
}

}  // namespace ez::cli::mcp_install
