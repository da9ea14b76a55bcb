// Ruby with Bundler.
#include "languages/ecosystem.h"

namespace ez::languages::ruby {
namespace {

std::optional<Project> detect_ruby(const FileTree& folder) {
  if (!folder.has("Gemfile")) return std::nullopt;
  Project out = tested_by("Ruby", "Gemfile", "bundle",
                          {"bundle config set --global path \"$HOME/gems\"", "bundle install --quiet",
                           folder.has("spec/") ? "bundle exec rspec" : "bundle exec rake test"});
  const bool has_tests = !folder.in("spec/").files("", ".rb").empty() ||
                         !folder.in("test/").files("", ".rb").empty() ||
                         folder.says("Rakefile", R"(TestTask|\btask\W+test\b)");
  if (!has_tests) out.evidence = folder.has("Rakefile") ? Evidence::kSources : Evidence::kTools;
  return installed_from("rubygems", out);
}

std::optional<ProductGuess> rails_product(const FileTree& folder) {
  if (!folder.has("config.ru") || !folder.says("config/application.rb", "Rails::Application"))
    return std::nullopt;
  // A server that was killed leaves its number behind, which the next sandbox gives out again.
  return ProductGuess{"rm -f tmp/pids/server.pid && bundle exec rails server --port $PORT",
                      "config/application.rb",
                      folder.has("config/database.yml") ? "bundle exec rails db:prepare" : ""};
}

}  // namespace

std::vector<Ecosystem> ecosystems() {
  Ecosystem out;
  out.commands = command_rules();
  out.manifests = out.protected_manifests = "Gemfile";
  out.detect = detect_ruby;
  out.registry = "rubygems";
  out.dependency_lists = {
      {R"(Gemfile|.*\.gemspec)", "",
       R"(^\s*(?:gem|\w+\.add_\w*dependency)[ (]+["']([\w.-]+)["'](?:, *["']([^"']*))?)"}};
  out.products = {{ProductKind::kFramework, rails_product}};
  out.without_installer = out.protected_locks = "Gemfile.lock";

  out.test_settings = ".rspec";
  out.linter_settings = ".rubocop.yml";
  out.build_files = out.command_files = "Rakefile";
  out.test_files = "*_spec.rb";
  out.read_in_git_hooks = {{"bundle rake", "Gemfile Rakefile"},
                           {"overcommit", ".overcommit.yml .git-hooks/*"}};
  out.test_commands = "rspec";
  out.found_no_tests = "^0 (examples|runs),";

  out.programs = "ruby bundle rake";
  out.tools = {{"ruby", "ruby", "--version", 2, ".ruby-version",
                [] { return Paths{folder_named_by("RBENV_ROOT", ".rbenv") / "versions"}; }}};
  out.installations = {{"lib/ruby", "bin lib include"}};
  out.libraries = {{"ruby", "lib/ruby lib/libruby*"}};
  return {out};
}

}  // namespace ez::languages::ruby
