#include "languages/shell/script.h"

#include <gtest/gtest.h>

namespace ez::languages::shell {
namespace {

// Words end with a comma; a command with a semicolon if it is direct, and else with a slash.
std::string listed_commands(std::string_view script) {
  std::string out;
  for (const Command& command : commands_in(script)) {
    if (command.program().empty()) continue;
    for (const Word& word : command.words) out += word.text + ",";
    out += command.direct ? ";" : "/";
  }
  return out;
}

TEST(ShellScript, CommandsAreThoseThatAShellRuns) {
  for (const auto& [script, commands] : std::vector<std::pair<const char*, const char*>>{
           {"A=1 a 'b c'\"d\\\"\" e\\ f \\\n g # h", "a,b cd\",e f,g,;"},
           {"a 2>&1 && b >f c; d &", "a,;b,c,/d,/"},
           {"{ a; } >f; if b; then c; fi; f() { d; }", "a,/b,/c,;d,/"},
           {"a <<E && b\nc\nE\nd", "a,/b,;d,;"},
           {"a ${{ inputs.b }} $(c)", "a,${{ inputs.b }},$(c),;"},
           {"exec >f; a", "exec,/a,/"},
           // The grammar alone joins these lines.
           {"a | b | c # why\nif d; then e >f; fi", "a,/b,/c,/d,/e,/"},
           {"a\n\\b", "a,;b,;"},
           {"a ==\nb", "a,==,;b,;"}})
    EXPECT_EQ(listed_commands(script), commands) << script;
}

TEST(ShellScript, WhatIsInvalidOrMisreadIsNotParsed) {
  for (const char* script : {"a 'b", "if a", "fi", "a &&", "! { a; }", "a <<E; b\nc\nE\nd"})
    EXPECT_FALSE(parse_script(script)) << script;
}

}  // namespace
}  // namespace ez::languages::shell
