// Node.js of nvm, fnm, nodenv and Volta, and the package managers of Corepack.
#include "base/json.h"
#include "base/shell_word.h"
#include "base/value_members.h"
#include "languages/javascript/parts.h"

namespace ez::languages::javascript {
namespace {

constexpr int kMaxAliasSteps = 4;

std::filesystem::path nvm_folder() { return folder_named_by("NVM_DIR", ".nvm"); }
std::filesystem::path volta_folder() { return folder_named_by("VOLTA_HOME", ".volta") / "tools"; }

Paths node_stores() {
  const std::filesystem::path home = own_variable("HOME");
  return {nvm_folder() / "versions/node", home / ".config/nvm/versions/node", home / ".nodenv/versions",
          folder_named_by("FNM_DIR", user_data_folder() / "fnm") / "node-versions",
          volta_folder() / "image/node"};
}

std::vector<DefaultVersion> behind_volta(const std::filesystem::path& folder) {
  if (!is_present(folder / "volta-shim")) return {};
  const Value platform = parsed_or_null(head_of_file(volta_folder() / "user/platform.json"));
  return {{volta_folder() / "image/yarn", std::string(platform.string_or("yarn", ""))},
          {volta_folder() / "image/pnpm", std::string(platform.string_or("pnpm", ""))},
          {volta_folder() / "image/node", std::string(member_at(platform, "node").string_or("runtime", ""))}};
}

// "lts/*" leads to "lts/jod", and that to a version.
std::string behind_nvm_alias(std::string version) {
  for (int step = 0; step < kMaxAliasSteps && version.find("..") == std::string::npos; ++step) {
    const auto lines = lines_without_comments(head_of_file(nvm_folder().string() + "/alias/" + version));
    if (lines.empty()) break;
    version = lines[0];
  }
  return version == "node" ? "latest" : version;
}

// Corepack writes to its cache, so the task has one of its own that begins with links to the person's.
ToolPrelude corepack_prelude(const std::filesystem::path& program, std::string_view /*interpreter*/) {
  if (program.parent_path().parent_path().filename() != "corepack") return {};
  const std::string cache =
      folder_named_by("COREPACK_HOME", folder_named_by("XDG_CACHE_HOME", ".cache") / "node/corepack");
  if (!cache.starts_with('/') || !is_present(cache + "/v1")) return {};
  const std::string script = "from=" + pasteable_word(cache) + R"sh( to=$HOME/.cache/node/corepack
[ -e "$to/v1" ] || {
  for one in "$from"/v1/*/*; do
    name=${one#"$from"/}; mkdir -p "$to/${name%/*}"; ln -s "$one" "$to/$name"
  done
  cp "$from/lastKnownGood.json" "$to/"
} 2> /dev/null
)sh";
  return {script, {cache + "/v1", cache + "/lastKnownGood.json"}};
}

}  // namespace

void add_toolchain(Ecosystem& out) {
  out.programs = "node npm npx corepack pnpm pnpx yarn bun bunx playwright-mcp";
  out.tools = {{"node", "node nodejs", "--version", 1, ".nvmrc .node-version", node_stores},
               {"bun", "bun", "--version", 1},
               {"pnpm", "pnpm", "", 1, "", [] { return Paths{volta_folder() / "image/pnpm"}; }},
               {"yarn", "yarn", "", 1, "", [] { return Paths{volta_folder() / "image/yarn"}; }}};
  ManagedTool& node = out.tools.front();
  node.resolve_alias = behind_nvm_alias;
  node.ci_action = "actions/setup-node";
  node.ci_input = "node-version";
  node.range_file = "package.json";
  node.range_setting = "engines.node";
  node.conda_package = "nodejs";
  // Without etc/npmrc.
  out.installations = {{"lib/node_modules/npm", "bin lib include"}, {"include/node", "bin lib include"}};
  out.libraries = {{"node", "include/node"}};
  out.proxies = "volta-shim";
  out.behind_proxies = behind_volta;
  out.prelude = corepack_prelude;
}

}  // namespace ez::languages::javascript
