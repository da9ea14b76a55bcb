// PHP with Composer, and PHPUnit or Pest.
#include <algorithm>
#include "languages/php/parts.h"
#include "languages/text.h"

namespace ez::languages::php {
namespace {

// Names without a slash are those of PHP itself and of its extensions.
bool requires_packages(const Value& manifest) {
  const auto has_packages = [&](std::string_view key) {
    const Value required = setting_at(manifest, key);
    return required.is_map() &&
           std::ranges::any_of(required.as_map(), [](const auto& one) { return contains(one.first, "/"); });
  };
  return has_packages("require") || has_packages("require-dev");
}

std::string runner_of(const Value& manifest) {
  if (!requires_packages(manifest)) return "phpunit";
  const Value config = setting_at(manifest, "config");
  const std::string usual = std::string(config.string_or("vendor-dir", "vendor")) + "/bin";
  const std::string folder(config.string_or("bin-dir", usual));
  return (is_plain_path(folder) ? folder : "vendor/bin") +
         (has_setting(manifest, "require-dev.pestphp/pest") ? "/pest" : "/phpunit");
}

std::optional<Project> detect_php(const FileTree& folder) {
  const std::string settings = folder.first("phpunit.xml phpunit.dist.xml phpunit.xml.dist");
  if (!folder.has("composer.json") && settings.empty()) return std::nullopt;
  const std::string runner = runner_of(folder.document("composer.json"));
  const bool by_folder = settings.empty() && !folder.in("tests/").files("", "Test.php").empty();
  Project out = tested_by("PHP", settings, "phpunit", {by_folder ? runner + " tests" : runner});
  out.manager.clear();
  out.network = folder.has("composer.json");
  out.passes_empty = true;
  if (runner != "phpunit") out.programs = {"composer"};
  if (settings.empty() && !by_folder) out.evidence = Evidence::kSources;
  if (out.network) {
    out.known_by = "composer.json";
    out.manager = "composer";
    out.test.insert(out.test.begin(), "composer install --quiet");
  }
  return out;
}

// Composer also writes the loader of the project's own classes.
std::optional<Installer> composer_installer(const InstallPlace& place) {
  const Value manifest = place.files.document("composer.json");
  if (!requires_packages(manifest) && !has_setting(manifest, "autoload") &&
      !has_setting(manifest, "autoload-dev"))
    return std::nullopt;
  const bool locked = place.files.has("composer.lock");
  Installer out{locked ? "composer.lock" : "composer.json", locked, "composer", "packagist, github",
                "composer install"};
  out.setup = "composer install --no-interaction --no-progress";
  if (!locked) out.setup += " && rm -f composer.lock";
  return out;
}

}  // namespace

std::vector<Ecosystem> ecosystems() {
  Ecosystem out;
  out.commands = command_rules();
  out.manifests = out.protected_manifests = "composer.json";
  out.detect = detect_php;
  out.registry = "packagist";
  out.dependency_lists = {{R"(composer\.json)", "require|require-dev"}};

  out.installer = composer_installer;
  out.lock_files = out.protected_locks = "composer.lock";
  out.needs_network = "composer (?:update|require)";
  out.installed = "vendor/autoload.php";
  out.caches = ".phpunit.cache";

  out.generated_files = ".phpunit.cache/ .phpunit.result.cache";
  out.test_settings = "phpunit.xml* phpunit.dist.xml";
  out.linter_settings = "phpstan*.neon* psalm*.xml* phpcs.xml* .phpcs.xml* .php-cs-fixer*.php pint.json";
  out.keeps_settings = [](const ManifestChange& change) {
    return keeps_scripts_and(change, "config repositories replace");
  };
  out.read_in_checks = out.read_in_git_hooks = {{"composer", "composer.json"}};

  add_runners(out);
  add_toolchain(out);
  return {out};
}

}  // namespace ez::languages::php
