// The commands of .NET.
#include "languages/commands.h"

namespace ez::languages::dotnet {

CommandRules command_rules() {
  using enum ToolRole;
  CommandRules out{"dotnet", "*.cs *.fs *.razor *.cshtml *.csproj *.props *.sln"};
  out.tools = {{kPublish, "dotnet nuget push"},
               {kTest, "dotnet test"},
               {kFormat, "dotnet (?:format.* --verify-no-changes|csharpier.* (?:--)?check)"},
               {kCompile, "dotnet build"},
               {kLeftOut, "dotnet (?:restore|tool|workload|publish|pack)"}};
  out.changes = {{R"( --no-(?:build|restore)| --collect[ :=](?:"[^"]*"|\S+))", ""}};
  return out;
}

}  // namespace ez::languages::dotnet
