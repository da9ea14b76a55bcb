// C# with the .NET SDK.
#include "languages/ecosystem.h"
#include <algorithm>
#include "languages/text.h"

namespace ez::languages::dotnet {
namespace {

std::optional<Project> detect_dotnet(const FileTree& folder) {
  std::vector<std::string> files = folder.files("", ".csproj");
  std::ranges::move(folder.files("", ".sln"), std::back_inserter(files));
  if (files.empty()) return std::nullopt;
  Project out = tested_by("C#", ".csproj", "dotnet", {"dotnet test"});
  if (std::ranges::all_of(files, [](const std::string& file) { return contains(file, "/"); }))
    out.evidence = Evidence::kSources;
  return out;
}

}  // namespace

std::vector<Ecosystem> ecosystems() {
  Ecosystem out;
  out.commands = command_rules();
  out.detect = detect_dotnet;
  out.registry = "nuget";
  out.dependency_lists = {{R"(.*\.(?:[cf]sproj|props))", "",
                           R"x(<Package(?:Reference|Version)\s+Include="([^"]+)"(?:\s+Version="([^"]*))?)x"}};
  out.build_failures = R"(\berror CS\d+)";
  out.programs = "dotnet";
  out.installations = {{"host/fxr", "dotnet host sdk sdk-manifests shared packs templates"}};
  out.test_commands = "dotnet test";
  return {out};
}

}  // namespace ez::languages::dotnet
