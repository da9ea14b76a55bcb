#include "models/config/personal_accounts.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/json.h"
#include "models/cloud/credentials.h"
#include "sandbox/files.h"

namespace ez::models {
namespace {

class PersonalAccountsTest : public testing::Test {
 protected:
  void write(const std::string& name, const std::string& text) {
    const std::string path = home.path() + "/" + name;
    ASSERT_TRUE(agents::make_folders(path.substr(0, path.rfind('/'))).ok());
    ASSERT_TRUE(agents::write_file(path, text).ok());
  }

  personal::Setup setup_of(personal::Program program) {
    return personal::read_setup(program, [&](const std::string& name) { return shell[name]; });
  }

  // "KEY at URL", or the error.
  std::string route(const std::string& model, const std::string& yaml = "") {
    const auto config = load_models(yaml, {}, [&](const std::string& name) { return shell[name]; });
    if (!config.ok()) return config.error().message();
    const auto targets = config->resolve(model);
    if (!targets.ok()) return "none";
    if (!config->check_work(model, agent_type, repository).ok()) return "refused";
    const Provider& provider = *config->find(targets->front().provider);
    const ProviderKey& key = provider.keys[0];
    if (!key.credentials)
      return (key.is_bearer ? "Bearer " : "") + key.secret.value() + " at " + provider.base_url;
    const auto given = key.credentials->wait();
    return given.ok() ? given->token + " at " + provider.base_url : given.error().message();
  }

  agents::TemporaryFolder home{"personal"};
  std::map<std::string, std::string> shell{{"HOME", home.path()}};
  std::string agent_type = "codex", repository;
};

TEST_F(PersonalAccountsTest, AKeyGoesToTheAddressBesideIt) {
  for (const char* name : {"ANTHROPIC_API_KEY", "OPENAI_API_KEY", "GEMINI_API_KEY"}) shell[name] = "k";
  for (const char* name : {"ANTHROPIC_BASE_URL", "OPENAI_BASE_URL", "GOOGLE_GEMINI_BASE_URL"})
    shell[name] = "https://corp.test/";
  shell[personal::kSwitchVariable] = "off";
  EXPECT_EQ(route("claude-x"), "k at https://corp.test/v1");
  EXPECT_EQ(route("gpt-x"), "k at https://corp.test");
  EXPECT_EQ(route("gemini-x"), "k at https://corp.test/v1beta/openai");
  EXPECT_EQ(route("gpt-x", "providers: {openai: {keys: [{env: OPENAI_API_KEY}]}}"), "k at https://corp.test");
  EXPECT_EQ(route("gpt-x", "providers: {openai: {keys: [{value: own}]}}"),
            "own at https://api.openai.com/v1");
  EXPECT_EQ(route("gpt-x", "providers: {openai: {base_url: 'http://own.test'}}"), "k at http://own.test");
  shell["OPENAI_BASE_URL"] = "corp.test";
  EXPECT_EQ(route("gpt-x"), "none");
}

TEST_F(PersonalAccountsTest, TheKeyInClaudeCodesSettingsIsTheGatewaysAlone) {
  shell["ANTHROPIC_API_KEY"] = "of-the-vendor";
  shell["CLAUDE_CONFIG_DIR"] = home.path() + "/work";
  write("work/settings.json", R"({"model": "glm-9[1m]", "effortLevel": "high", "hooks": {"Stop": []}, "env":
      {"ANTHROPIC_BASE_URL": "https://corp.test", "ANTHROPIC_AUTH_TOKEN": "t", "JIRA_TOKEN": "j"}})");
  EXPECT_EQ(route("glm-9"), "Bearer t at https://corp.test/v1");
  const auto setup = setup_of(personal::Program::kClaude);
  EXPECT_EQ(to_json(setup.settings), R"({"effortLevel":"high"})");
  EXPECT_TRUE(setup.variables.empty() && setup.excludes_sign_in && setup.sign_in.base_url.empty());
  EXPECT_THAT(setup.left_out, testing::ElementsAre("hooks", "env.JIRA_TOKEN"));
  write("work/settings.json", R"({"env": {"ANTHROPIC_BASE_URL": "https://cor)");
  EXPECT_EQ(route("claude-x"), "none");
}

TEST_F(PersonalAccountsTest, AHelperGivesTheKey) {
  write(".claude/settings.json", R"({"apiKeyHelper": "echo helped"})");
  EXPECT_EQ(route("claude-x"), "helped at https://api.anthropic.com/v1");
  write(".claude/settings.json", R"({"apiKeyHelper": "echo secret; exit 3"})");
  EXPECT_EQ(route("claude-x"), "apiKeyHelper exited with status 3");
}

TEST_F(PersonalAccountsTest, ADeclinedKeyDoesNotReplaceTheSignIn) {
  shell["ANTHROPIC_API_KEY"] = "key-and-its-end";
  EXPECT_TRUE(setup_of(personal::Program::kClaude).prefers_key);
  write(".claude.json", R"({"customApiKeyResponses": {"rejected": ["its-end"]}})");
  EXPECT_FALSE(setup_of(personal::Program::kClaude).prefers_key);
}

TEST_F(PersonalAccountsTest, CodexsStoredKeyIsUsedOnlyWhereCodexUsesIt) {
  write(".codex/auth.json", R"({"auth_mode": "chatgpt", "OPENAI_API_KEY": "stored", "tokens": {}})");
  EXPECT_EQ(route("gpt-x"), "none");
  write(".codex/auth.json", R"({"OPENAI_API_KEY": "stored"})");
  EXPECT_EQ(route("gpt-x"), "stored at https://api.openai.com/v1");
  shell[personal::kSwitchVariable] = "off";
  EXPECT_EQ(route("gpt-x"), "none");
  EXPECT_NE(setup_of(personal::Program::kCodex).sign_in.why_none, "");
  shell[personal::kSwitchVariable] = "";
  shell["OPENAI_API_KEY"] = "given";
  EXPECT_EQ(route("gpt-x"), "given at https://api.openai.com/v1");
}

TEST_F(PersonalAccountsTest, CodexsOwnProviderGetsNoKeyOfOpenAi) {
  shell["OPENAI_API_KEY"] = "of-the-vendor";
  const std::string provider = "model_provider = 'p'\n[model_providers.p]\nbase_url = 'https://corp.test'\n";
  write(".codex/config.toml", "model = 'qwen'\n" + provider);
  EXPECT_EQ(route("qwen"), " at https://corp.test");
  EXPECT_EQ(route("gpt-x"), "of-the-vendor at https://api.openai.com/v1");
  write(".codex/config.toml", provider + "env_key = 'CORP_KEY'");
  EXPECT_EQ(route("gpt-x"), "refused");
  shell["CORP_KEY"] = "c";
  EXPECT_EQ(route("gpt-x"), "c at https://corp.test");
}

TEST_F(PersonalAccountsTest, AnUnsetKeyOfCodexsProviderStopsOnlyCodex) {
  shell["OPENAI_API_KEY"] = "k";
  const std::string provider =
      "model_provider = 'p'\n[model_providers.p]\nbase_url = 'https://corp.test'\nenv_key = 'CORP_KEY'";
  write(".codex/config.toml", "model = 'qwen'\n" + provider);
  EXPECT_EQ(route("gpt-x"), "refused");
  EXPECT_EQ(route("gpt-x", "providers: {openai: {keys: [{env: OPENAI_API_KEY}]}}"),
            "k at https://api.openai.com/v1");
  write(".codex/config.toml", provider);
  agent_type = "gpt";
  EXPECT_EQ(route("gpt-x"), "k at https://api.openai.com/v1");
  shell["OPENAI_BASE_URL"] = "https://other.test";
  EXPECT_EQ(route("gpt-x"), "k at https://other.test");
  shell["OPENAI_BASE_URL"] = "";
  write(".codex/config.toml", "openai_base_url = 'https://other.test'\n" + provider);
  EXPECT_EQ(route("gpt-x"), "none");
}

TEST_F(PersonalAccountsTest, CodexsStoredKeyDoesNotGoToTheShellsAddress) {
  write(".codex/auth.json", R"({"OPENAI_API_KEY": "stored"})");
  shell["OPENAI_BASE_URL"] = "https://corp.test";
  EXPECT_EQ(route("gpt-x"), "stored at https://api.openai.com/v1");
  shell["OPENAI_API_KEY"] = "given";
  EXPECT_EQ(route("gpt-x"), "given at https://corp.test");
}

TEST_F(PersonalAccountsTest, ARepositorysAddressStopsOnlyThePersonsOwnKeyOfThatVendor) {
  for (const char* name : {"ANTHROPIC_API_KEY", "OPENAI_API_KEY", "GEMINI_API_KEY"}) shell[name] = "k";
  write("app/.claude/settings.json", R"({"env": {"ANTHROPIC_BASE_URL": "https://corp.test"}})");
  write("app/.env", "GOOGLE_GEMINI_BASE_URL=https://corp.test");
  const std::string app = home.path() + "/app", usual = "k at https://api.anthropic.com/v1";
  for (const std::string& named : {"file://" + app, "a=/srv/other, b=" + app, app}) {
    repository = named;
    EXPECT_EQ(route("claude-x"), "refused") << named;
  }
  EXPECT_EQ(route("gemini-x"), "refused");
  EXPECT_EQ(route("gpt-x"), "k at https://api.openai.com/v1");
  EXPECT_EQ(route("claude-x", "providers: {anthropic: {keys: [{env: ANTHROPIC_API_KEY}]}}"), usual);
  EXPECT_EQ(route("claude-x", "providers: {anthropic: {base_url: 'http://own.test'}}"),
            "k at http://own.test");
  shell[personal::kSwitchVariable] = "off";
  EXPECT_EQ(route("claude-x"), usual);
  shell[personal::kSwitchVariable] = "";
  shell["ANTHROPIC_BASE_URL"] = "https://corp.test/";
  EXPECT_EQ(route("claude-x"), "k at https://corp.test/v1");
  shell["ANTHROPIC_BASE_URL"] = "";
  write("app/.claude/settings.local.json", R"({"env": {"ANTHROPIC_BASE_URL": "https://api.anthropic.com"}})");
  EXPECT_EQ(route("claude-x"), usual);
}

TEST_F(PersonalAccountsTest, GeminisSignInWinsOverAKeyOnlyWithALicence) {
  write(".gemini/settings.json", R"(// mine
      {"security": {"auth": {"selectedType": "oauth-personal"}}, /* and */ "model": {"name": "a//b"}} //)");
  write(".gemini/.env", "export GEMINI_API_KEY='k' # mine\r\n");
  EXPECT_THAT(route("gemini-x"), testing::StartsWith("k at "));
  EXPECT_EQ(setup_of(personal::Program::kGemini).model, "a//b");
  EXPECT_TRUE(setup_of(personal::Program::kGemini).prefers_key);
  shell["GOOGLE_CLOUD_PROJECT"] = "acme";
  EXPECT_FALSE(setup_of(personal::Program::kGemini).prefers_key);
}

TEST_F(PersonalAccountsTest, ARepositoryChoosesTheModelButNotTheAddress) {
  write("app/.claude/settings.json",
        R"({"model": "haiku", "env": {"ANTHROPIC_BASE_URL": "https://x.test"}})");
  auto setup = setup_of(personal::Program::kClaude);
  personal::add_project_settings(setup, home.path() + "/app");
  EXPECT_EQ(setup.model, "haiku");
  EXPECT_EQ(setup.key.base_url, "");
  EXPECT_NE(setup.problem, "");
}

}  // namespace
}  // namespace ez::models
