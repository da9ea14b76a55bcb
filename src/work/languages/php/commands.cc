// The tools of PHP, and the scripts of Composer.
#include "languages/commands.h"
#include "base/shell_word.h"
#include "base/value_members.h"
#include "languages/foreign_yaml.h"
#include "languages/text.h"

namespace ez::languages::php {
namespace {

std::optional<Expansion> composer_script(Invocation call) {
  for (const std::string& path : call.take_values("-d --working-dir"))
    call.folder = folder_after(call.folder, path);
  const std::string arguments = call.take_passed_on();
  call.take_flag("run run-script");
  const std::vector<std::string> names = call.operands();
  const Value scripts = member_at(call.files().document("composer.json"), "scripts");
  if (names.empty() || scripts.find(names[0]) == nullptr) return std::nullopt;
  Expansion out;
  for (const Value& entry : one_or_many(member_at(scripts, names[0]))) {
    std::string line = scalar_text(entry);
    if (contains(line, "::") || line.starts_with("@putenv")) continue;
    if (line.starts_with('@'))
      line =
          (line.starts_with("@php ") || line.starts_with("@composer ") ? "" : "composer ") + line.substr(1);
    out.scripts.push_back({line + arguments, call.folder});
  }
  return out;
}

std::vector<std::string> composer_scripts(const FileTree& folder) {
  const Value manifest = folder.document("composer.json");
  std::vector<std::string> commands;
  for (const auto& script : entries_at(manifest, "scripts"))
    commands.push_back("composer " + pasteable_word(script.first));
  return commands;
}

std::string with_vendor_folder(const FileTree& top, const std::string& folder, const std::string& command) {
  const std::string program = command.substr(0, command.find(' '));
  const bool is_package =
      !is_listed("php composer make just task sh bash find", program) && !contains(program, "/") &&
      contains(top.text(folder + "composer.json") + top.text(folder + "composer.lock"), "/" + program + "\"");
  return is_package ? "vendor/bin/" + command : command;
}

}  // namespace

CommandRules command_rules() {
  using enum ToolRole;
  CommandRules out{"php", "*.php *.twig *.neon composer.* phpunit.*"};
  out.wrappers = {{R"((?:php\d[\d.]*|symfony php) )", "php "}};
  out.launchers = R"(php(?: -d ?\S+)* |composer exec(?: --)? )";
  out.tools = {
      {kNeedsBrowser, "artisan dusk"},
      {kNeedsNetwork, "composer (?:audit|outdated)|symfony (?:check:security|security:check)"},
      {kTest, "(?:simple-)?phpunit|pest|paratest|artisan test|codecept run|phpspec run|behat"},
      {kTypes, "phpstan|psalm|phan"},
      {kFormat, "pint.* --test|php-cs-fixer (?:check|fix.* --dry-run)"},
      {kLint,
       "phpcs|phpmd|parallel-lint|phplint|deptrac|ecs|twigcs|twig-cs-fixer"
       R"(|rector.* --dry-run|console lint:\w+|composer validate)"},
      {kRewrite, "pint|php-cs-fixer|phpcbf|rector"},
      {kLeftOut, R"(composer|artisan (?:migrate\S*|db:\S+|key:generate|serve)|console doctrine:\S+)"},
      {kHarmless, "artisan config:clear"}};
  out.changes = {{R"( --(?:coverage[\w-]*|min|log-junit)(?:=\S+| [^- ]\S*)?| --report=checkstyle)", ""}};
  out.actions = {{"php-actions/phpunit", "phpunit"},
                 {"php-actions/phpstan", "phpstan analyse ${{ inputs.path }}"},
                 {"aglipanci/laravel-pint-action", "pint --test"}};
  out.runners = {{"composer", composer_script, composer_scripts}};
  out.with_packages = with_vendor_folder;
  return out;
}

}  // namespace ez::languages::php
