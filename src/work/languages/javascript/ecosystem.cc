// JavaScript and TypeScript: Node.js with npm, pnpm, Yarn or Bun, and Deno.
#include <algorithm>
#include "base/re2_text.h"
#include "base/split.h"
#include "base/value_members.h"
#include "languages/javascript/parts.h"
#include "languages/text.h"

namespace ez::languages::javascript {
namespace {

// Bun's runner needs no script.
bool has_bun_tests(const FileTree& folder) {
  static const RE2 kTest(R"([._](test|spec)\.[cm]?[jt]sx?$)");
  constexpr std::size_t kMaxReadTests = 20;
  const bool uses_bun = folder.has_any("bun.lock bun.lockb bunfig.toml");
  if (!uses_bun && !folder.says("package.json", R"("(@types/bun|bun-types|bun@))")) return false;
  const bool has_other =
      folder.says("package.json", R"x("(vitest|jest|mocha|@playwright/test|workspaces)")x");
  std::size_t read = 0;
  return std::ranges::any_of(folder.files(), [&](const std::string& path) {
    return RE2::PartialMatch(path, kTest) && ++read <= kMaxReadTests &&
           ((uses_bun && !has_other) || folder.says(path, "bun:test"));
  });
}

std::optional<Project> detect_node(const FileTree& folder) {
  if (!folder.has("package.json")) return std::nullopt;
  Project out;
  out.language = folder.has("tsconfig.json") ? "TypeScript" : "JavaScript";
  out.known_by = "package.json";
  out.manager = folder.has("pnpm-lock.yaml")                        ? "pnpm"
                : folder.has("yarn.lock")                           ? "yarn"
                : folder.has("bun.lock") || folder.has("bun.lockb") ? "bun"
                                                                    : "npm";
  out.programs = {out.manager};
  if (out.manager != "bun") out.programs.emplace_back("node");
  const Value file = folder.document("package.json");
  const std::string test(member_at(file, "scripts").string_or("test", ""));
  const bool has_script = !test.empty() && !contains(test, "no test specified");
  if (!has_script && !has_bun_tests(folder)) return out;
  if (!has_script) out.programs = {"bun"};
  const auto any = [&](const char* name) {
    const Value* packages = file.find(name);
    return packages != nullptr && packages->is_map() && !packages->as_map().empty();
  };
  if (any("dependencies") || any("devDependencies")) {
    out.network = true;
    out.test.push_back(out.manager == "npm"
                           ? folder.has("package-lock.json") ? "npm ci" : "npm install --no-package-lock"
                       : out.manager == "yarn" ? "yarn install --frozen-lockfile"
                                               : out.manager + " install --frozen-lockfile");
  }
  out.test_name = out.verify = !has_script            ? "bun test"
                               : out.manager == "bun" ? "bun run test"
                                                      : out.manager + " test";
  out.test.push_back(out.test_name);
  out.passes_empty = true;
  out.evidence = Evidence::kTests;
  return out;
}

std::vector<Project> plainer_node_checks(const FileTree& folder, const Project& usual) {
  const Value file = folder.document("package.json");
  const auto lists = [&](const char* list, const std::string& name) {
    return member_at(file, list).find(name) != nullptr;
  };
  std::vector<Project> checks;
  for (const char* script : {"tests-only", "test-only", "test:only", "test:unit", "test-unit", "unit"}) {
    if (checks.empty() && lists("scripts", script))
      checks.emplace_back(usual).verify = usual.manager + " run " + script;
  }
  if (checks.empty() && (lists("scripts", "pretest") || lists("scripts", "posttest")))
    checks.emplace_back(usual).verify = "npm test --ignore-scripts";
  for (const std::string runner : {"vitest run", "jest", "mocha", "ava"}) {
    if (lists("devDependencies", runner.substr(0, runner.find(' '))))
      checks.emplace_back(usual).verify = "npx --no-install " + runner;
  }
  return checks;
}

bool keeps_node_settings(const ManifestChange& change) {
  return keeps_scripts_and(
      change,
      "jest mocha ava tap c8 nyc babel eslintConfig eslintIgnore prettier config workspaces "
      "lint-staged stylelint standard xo");
}

constexpr std::string_view kNpmLock =
    "npm install --package-lock-only --ignore-scripts --no-audit --fetch-retries=0";

// Only where installing does nothing with the project but run `prepare`, and that leaves the packages alone.
Renewal node_renewal(const FileTree& files, const std::string& program) {
  const Value manifest = files.document("package.json");
  const std::string packages = settings_text(
      manifest,
      "dependencies devDependencies optionalDependencies peerDependencies peerDependenciesMeta "
      "dependenciesMeta overrides resolutions pnpm packageManager engines devEngines os cpu libc config "
      "scripts.prepare");
  if ((program != "npm" && program != "pnpm") || files.has_any("pnpm-workspace.yaml binding.gyp patches/") ||
      has_match(packages, R"("(?:file:|link:|\.{0,2}/))") ||
      files.says("package.json", R"x("(?:workspaces|prepublish|(?:pre|post|pnpm:devPre)?install)"\s*:)x"))
    return {};
  return {program + " run --if-present prepare", {"node_modules"}, {{"package.json", packages}}};
}

// Those that an installation runs after the packages are there.
std::string own_install_scripts(const FileTree& files, const std::string& program) {
  std::vector<std::string> folders = workspace_folders(files), commands;
  std::ranges::rotate(folders, folders.begin() + 1);
  for (const std::string& folder : folders) {
    const Value scripts = member_at(files.document(folder + "package.json"), "scripts");
    for (const std::string name : {"install", "postinstall", "prepublish", "prepare"}) {
      const bool is_run = name.ends_with("install") || !files.has(".yarnrc.yml");
      if (is_run && scripts.find(name) != nullptr &&
          (name != "postinstall" || scripts.find("install") == nullptr))
        commands.push_back("(cd './" + folder + "' && " + program + " run " + name + ")");
    }
  }
  return join_texts(commands, " &&\n");
}

std::optional<Project> detect_deno(const FileTree& folder) {
  if (!folder.has_any("deno.json deno.jsonc")) return std::nullopt;
  return tested_by("JavaScript", "deno.json", "deno", {"deno test"});
}

Ecosystem deno() {
  Ecosystem out;
  out.detect = detect_deno;
  out.without_installer = "deno.lock";
  out.programs = "deno";
  out.tools = {{"deno", "deno", "--version", 1}};
  return out;
}

}  // namespace

std::optional<Installer> javascript_installer(const InstallPlace& place) {
  const FileTree& files = place.files;
  const auto by = [&](const std::string& file, const std::string& program, const std::string& command) {
    Installer out{file, file != "package.json", program, "npm"};
    out.setup = command;
    if (program == "bun")
      out.build = without_cache(place, R"(bun (install|i|ci)\b)", "~/.bun/install/cache/*@*");
    if (program == "yarn") out.build = without_cache(place, "yarn( install| -| *&|$)", "~/.cache/yarn");
    out.renewal = node_renewal(files, program);
    out.with_packages = own_install_scripts(files, program);
    if (program == "pnpm") out.offline = {{"pnpm_config_verify_deps_before_run", "false"}};
    out.title = command.substr(0, command.find(" -"));
    return out;
  };
  if (files.has("pnpm-lock.yaml")) return by("pnpm-lock.yaml", "pnpm", "pnpm install --frozen-lockfile");
  if (files.has("yarn.lock")) {
    return by("yarn.lock", "yarn",
              files.has(".yarnrc.yml") ? "yarn install --immutable" : "yarn install --frozen-lockfile");
  }
  if (const std::string lock = files.first("package-lock.json npm-shrinkwrap.json"); !lock.empty())
    return by(lock, "npm", "npm ci --no-audit --no-fund");
  if (const std::string lock = files.first("bun.lock bun.lockb"); !lock.empty())
    return by(lock, "bun", "bun install --frozen-lockfile");
  if (!files.has("package.json")) return std::nullopt;
  const Value manifest = files.document("package.json");
  if (manifest.is_null()) return std::nullopt;
  const auto lists = [&](const char* name) {
    const Value* list = manifest.find(name);
    return list != nullptr && (list->is_list() || (list->is_map() && !list->as_map().empty()));
  };
  if (files.has("pnpm-workspace.yaml")) return by("package.json", "pnpm", "pnpm install --no-lockfile");
  if (!lists("dependencies") && !lists("devDependencies") && !lists("workspaces")) return std::nullopt;
  if (std::string(manifest.string_or("packageManager", "")).starts_with("pnpm@") && place.has_program("pnpm"))
    return by("package.json", "pnpm", "pnpm install --no-lockfile");
  return by("package.json", "npm", "npm install --no-package-lock --no-audit --no-fund");
}

std::vector<Ecosystem> ecosystems() {
  Ecosystem out;
  out.commands = command_rules();
  out.manifests = "package.json";
  out.detect = detect_node;
  out.registry = "npm";
  out.dependency_lists = {{R"(package\.json)", "dependencies|(?:dev|optional|peer)Dependencies"}};
  out.package_folders = "node_modules/ .pnpm-store/";
  out.plainer_checks = plainer_node_checks;

  out.installer = javascript_installer;
  out.lock_files = "pnpm-lock.yaml yarn.lock package-lock.json npm-shrinkwrap.json bun.lock bun.lockb";
  out.install_settings = ".npmrc .yarnrc.yml pnpm-workspace.yaml";
  out.needs_network = "npm ci";
  out.lock_tools = {{"package-lock.json", kNpmLock},
                    {"npm-shrinkwrap.json", kNpmLock},
                    {"pnpm-lock.yaml", "pnpm install --lockfile-only --no-frozen-lockfile --ignore-scripts"}};
  out.few_retries = {{"npm_config_fetch_retries", "1"}, {"npm_config_fetch_timeout", "30000"}};
  out.authority_variables = "NODE_EXTRA_CA_CERTS";
  out.installed = out.caches = "node_modules";

  out.generated_files = "node_modules/ .eslintcache";
  out.test_settings =
      "jest.config.* jest.setup.* vitest.config.* vitest.setup.* playwright.config.* karma.conf.* .mocharc* "
      ".nycrc* .c8rc* __mocks__/ .npmrc .yarnrc*";
  out.linter_settings =
      ".eslintrc* .eslintignore eslint.config.* biome.json* .prettierrc* .prettierignore tsconfig*.json";
  out.protected_manifests = out.command_files = "package.json";
  out.protected_locks = "package-lock.json npm-shrinkwrap.json yarn.lock pnpm-lock.yaml bun.lock*";
  out.test_files = "__tests__/";
  out.redirects_package = R"("\s*:\s*"(?:file:|link:|npm:|\.{0,2}/))";
  out.keeps_settings = keeps_node_settings;
  out.read_in_checks = {{"npm pnpm yarn", "package.json .npmrc"},
                        {"jest", "jest.config.js jest.config.ts jest.config.mjs"},
                        {"vitest", "vitest.config.js vitest.config.ts vitest.config.mjs"}};
  out.read_in_git_hooks = {
      {"husky-run", ".huskyrc* husky.config.*"},
      {"npm npx pnpm yarn bun bunx lint-staged", "package.json .npmrc .yarnrc* .pnpmfile.cjs node_modules/*"},
      {"lint-staged", ".lintstagedrc* lint-staged.config.*"},
      {"commitlint", ".commitlintrc* commitlint.config.*"},
      {"eslint", ".eslintrc* eslint.config.*"},
      {"prettier", ".prettierrc* prettier.config.*"}};
  add_installed(out);
  add_registries(out);
  add_products(out);
  out.test_commands = "(?:npm|pnpm|yarn|bun|deno)(?: run)? test|jest|vitest|node --test";
  out.lacks_tests = "no test files found|Missing script: .?test";
  out.lacks_name = "is not a (?:function|constructor)";
  add_runners(out);
  add_toolchain(out);
  return {out, deno()};
}

}  // namespace ez::languages::javascript
