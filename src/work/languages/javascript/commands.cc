// The tools of Node.js, Bun and Deno.
#include "languages/commands.h"
#include "base/value_members.h"
#include "languages/javascript/scripts.h"
#include "languages/text.h"

namespace ez::languages::javascript {
namespace {

std::string with_node_packages(const FileTree& top, const std::string& folder, const std::string& command) {
  const std::string program = command.substr(0, command.find(' '));
  if (is_listed("node npm npx pnpm yarn bun bunx deno make just task sh bash find git", program) ||
      contains(program, "/") || !folder_with(top, folder, "package.json"))
    return command;
  const std::string manager = package_manager(top, folder);
  if (manager == "npm") return "npx --no-install " + command;
  return manager + (manager == "pnpm" ? " exec " : " run ") + command;
}

std::vector<std::string> node_compilers(const FileTree& folder) {
  std::vector<std::string> commands;
  // With references, tsc alone would check no file.
  if (folder.has("tsconfig.json") && folder.says("package.json", R"("typescript"\s*:)") &&
      !folder.says("tsconfig.json", R"("references"\s*:)"))
    commands.emplace_back("tsc --noEmit");
  if (member_at(folder.document("package.json"), "scripts").find("build") != nullptr)
    commands.push_back(package_manager(folder, "") + " run build");
  return commands;
}

}  // namespace

CommandRules command_rules() {
  using enum ToolRole;
  CommandRules out{
      "javascript",
      "*.js *.ts *.jsx *.tsx *.[cm][jt]s *.vue *.svelte *.astro *.css *.scss *.json pnpm-*.yaml yarn.lock"};
  out.launchers =
      R"((?:npx|bunx|bun x|npm exec)(?: -\S+)* |\S*node_modules/\.bin/)"
      R"(|node(?: -\S+)* \S*node_modules/\S*/|(?:dotenv|dotenvx run)(?: \S+)*? -- )"
      R"(|(?:dotenv(?: -[ef] \S+)*(?: run)?|env-cmd(?: -f \S+)?) |(?:nyc|c8)(?: (?:--exclude|--include)"
      R"(|--reporter|-r|-x) \S+| -\S+)* )";
  out.tools = {{kPublish,
                "(?:npm|pnpm|yarn|bun|lerna|changeset|jsr|deno|vsce|pkg-pr-new)(?: npm"
                R"(| -\S+)* publish|semantic-release|release-it|np|vercel|netlify|gh-pages|chromatic)"
                R"(|eas|(?:wrangler|firebase|serverless|sls|sst|cdk|convex)(?: \w+)? (?:deploy)"
                "|publish)"},
               {kNeedsBrowser,
                "playwright test|cypress run|karma|ng (?:test|e2e)|ember (?:test|exam)|testem|wdio"
                "|nightwatch|testcafe|test-storybook|web-test-runner|wtr|lhci"
                R"(|start-server-and-test|start-test|vitest.* --(?:browser\S*|project[ =](?:browser)"
                "|storybook))"},
               {kNeedsNetwork,
                "(?:npm|pnpm|yarn|bun)(?: npm)? (?:audit|outdated|dedupe)|audit-ci|(?:pnpm"
                "|yarn) dlx"},
               {kLeftOut, R"((?:npm|pnpm|yarn|bun)(?: (?:--prefix|--dir|--cwd|-C) \S+| -\S+)*)"
                          R"( (?:ci|i|rm|install|add|update|config|cache|store)"
                          R"(|link|rebuild|version|pack|workspaces focus)|yarn(?: -\S+)*$|corepack|ni|husky)"
                          R"(|commitlint|lint-staged|(?:playwright|cypress) \S+|vitest (?:bench|watch|dev))"
                          R"(|vitest.* --(?:ui|merge-reports\S*)|(?:jest|vitest).* (?:-u|--update\w*))"
                          "|prisma (?:migrate|db)|drizzle-kit|(?:next|nuxt|vite|astro) (?:dev|start|preview)"
                          "|nodemon|tsc.* -w"},
               {kTest,
                "jest|vitest|mocha|_mocha|ava|tap|tape|uvu|jasmine|qunit|borp|(?:node"
                "|tsx)(?: .*)? --test|(?:bun|deno|vp|react-scripts|craco|react-app-rewired|hardhat"
                "|node ace) test|vue-cli-service test:unit"},
               {kTypes,
                "(?:tsc|tsgo).* --no[eE]mit|vue-tsc|svelte-check|(?:astro|deno) check"
                "|nux[it] typecheck|flow(?: check|$)|tsd|glint|node (?:--check|-c)"},
               {kCompile,
                "tsc|tsgo|tsup|tsdown|unbuild|zshy|rollup|babel|swc|microbundle|bunchee|pkgroll"
                "|svelte-package"},
               {kFormat,
                "(?:prettier|oxfmt).* (?:--check|-c|-l|--list-different)|dprint check"
                "|deno fmt.* --check"},
               {kRewrite, "prettier|oxfmt|(?:dprint|deno) fmt|biome format.* --(?:write|fix)"},
               {kFormat, "biome format"},
               {kLint,
                "eslint|oxlint|tslint|jshint|standard|semistandard|xo|stylelint|knip|depcheck"
                "|depcruise|madge|sherif|publint|cspell|markdownlint(?:-cli2?)?"
                "|ember-template-lint|(?:biome|@biomejs/biome|ultracite|vp) (?:check|ci|lint)"
                "|(?:next|ng|expo|deno|vue-cli-service|syncpack) lint|manypkg check|prisma validate"},
               {kGenerate,
                "(?:prisma|zenstack|tsr) generate|(?:svelte-kit|astro) sync|(?:nux[it]"
                "|wxt) prepare|(?:next|react-router) typegen|graphql-codegen|relay-compiler"
                "|(?:lingui|paraglide-js) compile|panda codegen|wrangler types"},
               {kBuild,
                "(?:next|nux[it]|vite|astro|nest|ng|remix|react-router|react-scripts|craco"
                "|vue-cli-service|parcel|rsbuild|bun|ember|vitepress) build|remix vite:build|webpack|rspack"
                "|esbuild"},
               // The targets that the plugins of Nx define.
               {kTest, "nx (?:.*[ :=])?test"},
               {kLint, "nx (?:.*[ :=])?lint"},
               {kTypes, "nx (?:.*[ :=])?typecheck"},
               {kNeedsBrowser, "nx (?:.*[ :=])?e2e(?:-ci)?"},
               {kHarmless, "rimraf|shx|del-cli|mkdirp|report|(?:node|npm|pnpm|yarn) -v|npm(?: -\\S+)* ls"}};
  out.changes = {{"(?: --(?:fix|write|apply|unsafe))+( |$)", R"(\1)"},
                 {R"( --(?:changed|onlyChanged|changedSince)(?:[ =][^- ]\S*)?( |$))", R"(\1)"},
                 {" --reporter[ =]blob", ""}};
  out.actions = {{"cypress-io/github-action", "npx cypress run"},
                 {"reviewdog/action-eslint", "npx eslint ${{ inputs.eslint_flags || '.' }}"},
                 {"borales/actions-yarn", "yarn ${{ inputs.cmd }}"}};
  out.needs = {
      {R"(\bnx affected| --(?:affected|since|changed|onlyChanged|changedSince)\b|--filter\S* ?\S*\[)",
       "needs the branches of the CI"}};
  out.runners = script_runners();
  out.compilers = node_compilers;
  out.with_packages = with_node_packages;
  return out;
}

}  // namespace ez::languages::javascript
