// Elixir with Mix.
#include "languages/ecosystem.h"

namespace ez::languages::elixir {
namespace {

std::optional<Project> detect_elixir(const FileTree& folder) {
  if (!folder.has("mix.exs")) return std::nullopt;
  Project out = tested_by("Elixir", "mix.exs", "mix", {"mix deps.get", "mix test"});
  if (folder.files("", "_test.exs").empty()) out.evidence = Evidence::kSources;
  return installed_from("hex", out);
}

}  // namespace

std::vector<Ecosystem> ecosystems() {
  Ecosystem out;
  out.commands = command_rules();
  out.manifests = "mix.exs";
  out.detect = detect_elixir;
  out.registry = "hex";
  out.dependency_lists = {{R"(mix\.exs)", "", R"(\{:(\w+),\s*(?:(?:git|github|path): )?"([^"]*))"}};
  out.without_installer = "mix.lock";
  return {out};
}

}  // namespace ez::languages::elixir
