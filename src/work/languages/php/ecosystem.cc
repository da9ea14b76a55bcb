// PHP with Composer and PHPUnit.
#include "languages/ecosystem.h"

namespace ez::languages::php {
namespace {

std::optional<Project> detect_php(const FileTree& folder) {
  if (!folder.has("composer.json")) return std::nullopt;
  Project out =
      tested_by("PHP", "composer.json", "composer", {"composer install --quiet", "vendor/bin/phpunit"});
  if (!folder.has_any("phpunit.xml phpunit.xml.dist phpunit.dist.xml")) out.evidence = Evidence::kSources;
  return installed_from("packagist, github", out);
}

}  // namespace

std::vector<Ecosystem> ecosystems() {
  Ecosystem out;
  out.manifests = out.protected_manifests = "composer.json";
  out.detect = detect_php;
  out.without_installer = out.protected_locks = "composer.lock";
  out.test_settings = "phpunit.xml*";
  out.keeps_settings = [](const ManifestChange& change) { return keeps_scripts_and(change, "config"); };
  out.read_in_git_hooks = {{"composer", "composer.json"}};
  out.report_lookalikes = "<phpunit";
  out.found_no_tests = "^No tests executed";
  return {out};
}

}  // namespace ez::languages::php
