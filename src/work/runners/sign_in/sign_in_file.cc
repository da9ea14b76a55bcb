#include "runners/sign_in/sign_in_file.h"

#include <fcntl.h>

#include <algorithm>
#include <cerrno>

#include "base/ascii.h"
#include "base/base64.h"
#include "base/json.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kLeastToken = 20;  // shorter values may well stand in honest work
constexpr std::size_t kMaxTokensOfFile = 100;
// In place of OpenAI's address for renewals: a task's Codex sends nothing, and names this in its error.
constexpr const char* kNoRenewalUrl = "ez:renews-the-sign-in";

Value without_sign_in_member(const Value& map, std::string_view name) {
  Value::Map members = map.as_map();
  std::erase_if(members, [&](const auto& member) { return member.first == name; });
  return members;
}

std::int64_t jwt_expiry_ms(std::string_view token) {
  token.remove_prefix(token.find('.') + 1);
  const auto claims = parse_json(from_base64url(token.substr(0, token.find('.'))).value_or(""));
  return claims.ok() ? std::clamp<std::int64_t>(claims->int_or("exp", 0), 0, INT64_MAX / 1'000) * 1'000 : 0;
}

SignInState read_claude_sign_in(const Value& sign_in) {
  return {to_json(Value(Value::Map{{"claudeAiOauth", without_sign_in_member(sign_in, "refreshToken")}})),
          std::string(sign_in.string_or("accessToken", "")), sign_in.int_or("expiresAt", 0)};
}

SignInState read_codex_sign_in(const Value& sign_in) {
  Value shown = without_sign_in_member(sign_in, "OPENAI_API_KEY");
  const Value* found = sign_in.find("tokens");
  if (found == nullptr || !found->is_map()) return {to_json(shown), "", 0};
  Value tokens = *found;
  tokens.set("refresh_token", "");  // Codex requires the member
  shown.set("tokens", tokens);
  const std::string access(tokens.string_or("access_token", ""));
  return {to_json(shown), access, jwt_expiry_ms(access)};
}

SignInState read_gemini_sign_in(const Value& sign_in) {
  return {to_json(sign_in), std::string(sign_in.string_or("access_token", "")), 0};
}

bool is_token_member(std::string_view name, std::string_view value) {
  return !value.empty() &&
         (lower(name).ends_with("token") || name == "agent_identity" || name == "agent_private_key");
}

// In a file of unknown format: anything but sentences, addresses, paths and times.
bool may_be_token(std::string_view, std::string_view value) {
  return value.size() >= kLeastToken && value.find_first_of(" @") == std::string_view::npos &&
         value.find("://") == std::string_view::npos &&
         value.find_first_not_of("0123456789-+:.TZ") != std::string_view::npos &&
         !(value.starts_with('/') && value.find('.') != std::string_view::npos);
}

void collect_tokens(std::string_view name, const Value& value, decltype(&may_be_token) is_token,
                    std::vector<std::string>& out) {
  if (out.size() >= kMaxTokensOfFile) return;
  if (value.is_string()) {
    if (is_token(name, value.as_string())) out.push_back(value.as_string());
  } else if (value.is_map()) {
    for (const auto& [key, inner] : value.as_map()) collect_tokens(key, inner, is_token, out);
  } else if (value.is_list()) {
    for (const Value& inner : value.as_list()) collect_tokens(name, inner, is_token, out);
  }
}

}  // namespace

const SignInVendor* sign_in_vendor(std::string_view entry) {
  static const std::vector<SignInVendor> vendors{
      {.entry = ".claude/.credentials.json",
       .program = personal::Program::kClaude,
       .login = "claude auth login",
       .token_variable = "CLAUDE_CODE_OAUTH_TOKEN",
       .new_token = "claude setup-token",
       .member = "claudeAiOauth",
       .read = read_claude_sign_in,
       .renewal = {"-p", "--tools=", "--strict-mcp-config", "--no-session-persistence", "--model=haiku",
                   "--setting-sources=", R"(--settings={"disableAllHooks":true})",
                   "--system-prompt=Answer in one word.", "Say OK."},
       .task_variables = {},
       .refusals = {"Failed to authenticate", "API Error: 401", "run /login"},
       .idle_option = "--disallowedTools=mcp__ez_start_"},
      {.entry = ".codex/auth.json",
       .program = personal::Program::kCodex,
       .login = "codex login",
       .member = "",
       .read = read_codex_sign_in,
       .renewal = {"exec", "--ephemeral", "--ignore-user-config", "--skip-git-repo-check",
                   "--sandbox=read-only", "-cfeatures.apps=false", "-cfeatures.hooks=false",
                   "-cfeatures.plugins=false", "-cfeatures.shell_tool=false", "-cweb_search=disabled",
                   "-canalytics.enabled=false", "Say OK."},
       .task_variables = {{"CODEX_REFRESH_TOKEN_URL_OVERRIDE", kNoRenewalUrl}},
       .refusals = {kNoRenewalUrl, "401", "sign in again"},
       .idle_option = "--config=mcp_oauth_callback_url=ez:start-"},
      {.entry = ".gemini/oauth_creds.json",
       .program = personal::Program::kGemini,
       .login = "gemini",
       .member = "",
       .read = read_gemini_sign_in,
       .renewal = {},
       .task_variables = {},
       .refusals = {"invalid_grant", "UNAUTHENTICATED", "invalid authentication credentials",
                    "Manual authorization is required"},
       .idle_option = "--allowed-mcp-server-names=ez-start-"}};
  const auto found = std::ranges::find(vendors, entry, &SignInVendor::entry);
  return found == vendors.end() ? nullptr : &*found;
}

std::vector<std::string> sign_in_tokens(const SignInVendor* vendor, std::string_view text) {
  std::vector<std::string> tokens;
  const auto json = parse_json(text);
  collect_tokens("", json.ok() ? *json : Value(strip(text)),
                 vendor != nullptr ? is_token_member : may_be_token, tokens);
  std::erase_if(tokens, [](const std::string& token) { return token.size() < kLeastToken; });
  return tokens;
}

SignInFile SignInFile::at(const std::string& entry, const std::string& home) {
  const SignInVendor* known = sign_in_vendor(entry);
  if (known == nullptr) return {entry, home + "/" + entry, known};
  return {entry, personal::folder_of(known->program, home) + entry.substr(entry.rfind('/')), known};
}

Result<SignInState> SignInFile::read() const {
  const UniqueFd file(::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  const bool is_absent = !file.valid() && errno == ENOENT;
  const auto text = read_all(file.get(), kMaxSignInFile);
  if (!text.ok()) {
    const std::string why = is_absent ? "there is no " + path : path + " cannot be read";
    return vendor == nullptr ? Error(Code::SignInMissing, why) : unusable(why);
  }
  if (vendor == nullptr) return SignInState{*text, "", 0};
  const auto json = parse_json(*text);
  if (!json.ok()) return unusable(path + " is damaged");
  const Value* sign_in = vendor->member.empty() ? &*json : json->find(vendor->member);
  if (sign_in != nullptr && sign_in->is_map()) {
    std::vector<std::string> tokens;
    collect_tokens("", *sign_in, is_token_member, tokens);
    if (!tokens.empty()) return vendor->read(*sign_in);
  }
  return unusable(path + " holds no sign-in");
}

Error SignInFile::unusable(const std::string& why) const {
  const std::string variable = personal::folder_variable(vendor->program);
  const std::string moved = environment_text(variable);
  return Error(Code::SignInMissing, "nobody is signed in to " + personal::name_of(vendor->program) + ": " +
                                        why + ". Sign in with `" + std::string(vendor->login) + "`" +
                                        (moved.empty() ? "" : " and " + variable + "=" + moved));
}

}  // namespace ez::agents
