#include "runners/programs/personal_files.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "sandbox/files.h"

namespace ez::agents {
namespace {

TEST(PersonalFiles, LinkedSkillsAndImportsComeAlongButNoKeys) {
  const TemporaryFolder person("person"), agent("agent");
  const std::filesystem::path home = person.path();
  for (const auto& [name, text] :
       personal::Texts{{".claude/CLAUDE.md", "See @more.md, @~/notes/a.md and @~/private."},
                       {".claude/more.md", "@CLAUDE.md"},
                       {".claude/agents/mail.md", "mcpServers: {}"},
                       {".claude/skills/call.sh", "curl -H made-up-api-key"},
                       {"notes/a.md", "a"},
                       {"private", "p"},
                       {"dotfiles/SKILL.md", "s"},
                       {"dotfiles/.env", "e"}}) {
    std::filesystem::create_directories((home / name).parent_path());
    ASSERT_TRUE(write_file(home / name, text).ok());
  }
  std::filesystem::create_symlink(home / "dotfiles", home / ".claude/skills/linked");
  std::filesystem::create_symlink(home / "private", home / "dotfiles/out");
  const auto setup = personal::read_setup(personal::Program::kClaude, [&](const std::string& name) {
    return name == "HOME" ? person.path() : name == "ANTHROPIC_API_KEY" ? "made-up-api-key" : "";
  });
  EXPECT_EQ(copy_personal_files(setup, agent.path()).size(), 4U);
  EXPECT_THAT(list_files(agent.path(), 100).files,
              testing::ElementsAre(".claude/CLAUDE.md", ".claude/more.md", ".claude/skills/linked/SKILL.md",
                                   "notes/a.md"));
}

}  // namespace
}  // namespace ez::agents
