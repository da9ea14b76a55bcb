#include "runners/sign_in/hand_over.h"

#include <unistd.h>

#include <filesystem>

#include "base/formatted.h"
#include "base/json.h"
#include "base/split.h"
#include "sandbox/exec_relay/places.h"
#include "sandbox/files.h"
#include "sandbox/sandbox_image.h"

namespace ez::agents {
namespace {

namespace fs = std::filesystem;

std::string own_file(const AgentFolders& folders, std::string_view inside) {
  return folders.own + std::string(inside.substr(exec_relay::kOwnFolder.size()));
}

Status offer_once(const AgentFolders& folders, const std::string& text) {
  if (std::ssize(text) > exec_relay::kMaxOnceBytes)
    return Error(Code::SignInMissing,
                 formatted("the sign-in has more than {} bytes", exec_relay::kMaxOnceBytes));
  return write_file(own_file(folders, exec_relay::kReadOnceFile), text, 0600);
}

Status put_link(const std::string& target, const std::string& path) {
  EZ_TRY(remove_tree(path));
  if (::symlink(target.c_str(), path.c_str()) == 0) return {};
  return system_error(Code::IoFailed, Code::DiskFull, "a link in the agent's home", errno);
}

Status hand_to_claude(const SignInState& state, const AgentFolders& folders, SandboxSpec& spec) {
  spec.environment.emplace_back("CLAUDE_CODE_OAUTH_TOKEN_FILE_DESCRIPTOR",
                                std::to_string(exec_relay::kOnceDescriptor));
  spec.environment.emplace_back("CLAUDE_CODE_PROVIDER_MANAGED_BY_HOST", "1");  // no setting moves its address
  const Value file = parsed_or_null(state.for_tasks);
  if (const Value* plan = file.is_map() ? file.find("claudeAiOauth") : nullptr) {
    spec.environment.emplace_back("CLAUDE_CODE_SUBSCRIPTION_TYPE", plan->string_or("subscriptionType", ""));
    spec.environment.emplace_back("CLAUDE_CODE_RATE_LIMIT_TIER", plan->string_or("rateLimitTier", ""));
    std::vector<std::string> scopes;
    if (const Value* listed = plan->find("scopes"); listed != nullptr && listed->is_list()) {
      for (const Value& scope : listed->as_list()) {
        if (scope.is_string()) scopes.push_back(scope.as_string());
      }
    }
    spec.environment.emplace_back("CLAUDE_CODE_OAUTH_SCOPES", join_texts(scopes, " "));
  }
  return offer_once(folders, state.access_token);
}

// Codex reads its instructions while the sign-in is still there, and follows links.
Status check_instructions(const std::string& folder) {
  for (const std::string name : {"AGENTS.md", "AGENTS.override.md"}) {
    std::error_code failed;
    if (!fs::is_symlink(fs::path(folder) / name, failed)) continue;
    const std::string real = fs::canonical(fs::path(folder) / name, failed);
    if (!is_in_folder(real, fs::canonical(folder, failed).string())) {
      return Error(Code::EnvironmentFailed,
                   name + " is a link that leaves its folder, so it could lead to the sign-in of Codex");
    }
  }
  return {};
}

Status hand_to_codex(const SignInState& state, const AgentFolders& folders) {
  EZ_TRY(check_instructions(folders.tree));
  EZ_TRY(check_instructions(folders.home + "/.codex"));
  EZ_TRY(make_folders(folders.home + "/.codex"));
  EZ_TRY(put_link(exec_relay::kStartFile, folders.home + "/.codex/auth.json"));
  return write_file(own_file(folders, exec_relay::kStartFile), state.for_tasks, 0600);
}

// It stores each renewed token in its home. So that is the program's own folder, with links to the rest.
Status hand_to_gemini(const SignInState& state, const AgentFolders& folders, SandboxSpec& spec) {
  EZ_TRY(make_folders(folders.own + "/.gemini"));
  for (const std::string entry : {".agents", ".gemini/settings.json", ".gemini/tmp", ".gemini/GEMINI.md",
                                  ".gemini/skills", ".gemini/agents", ".gemini/commands"})
    EZ_TRY(put_link("/home/ez/" + entry, folders.own + "/" + entry));
  spec.environment.insert(
      spec.environment.end(),
      {{"GEMINI_CLI_HOME", std::string(exec_relay::kOwnFolder)},
       {"GOOGLE_APPLICATION_CREDENTIALS", formatted("/proc/self/fd/{}", exec_relay::kOnceDescriptor)},
       {"GEMINI_CLI_NO_RELAUNCH", "true"},
       {"GEMINI_SANDBOX", "false"}});
  return offer_once(folders, state.for_tasks);
}

}  // namespace

Status hand_over(personal::Program program, const SignInState& state, const AgentFolders& folders,
                 SandboxSpec& spec) {
  EZ_TRY(remove_tree(folders.own));  // its file tools can write there
  EZ_TRY(make_folders(folders.own));
  if (program == personal::Program::kClaude) return hand_to_claude(state, folders, spec);
  if (program == personal::Program::kCodex) return hand_to_codex(state, folders);
  return hand_to_gemini(state, folders, spec);
}

void withdraw_sign_in(const AgentFolders& folders) {
  for (const char* file : {exec_relay::kStartFile, exec_relay::kReadOnceFile})
    ::unlink(own_file(folders, file).c_str());
}

}  // namespace ez::agents
