#include "languages/ecosystem.h"
#include <algorithm>
#include "languages/text.h"

namespace ez::languages {
namespace {

Ecosystem tools_of_any_language() {
  Ecosystem out;
  out.products = {{ProductKind::kProcfile, procfile_product}};
  out.commands = tasks::command_rules();
  out.needs_network = " install|docker";
  out.authority_variables = "SSL_CERT_FILE CURL_CA_BUNDLE GIT_SSL_CAINFO";
  out.caches = ".git";
  out.generated_files = ".cache/";
  out.test_settings = ".gitattributes";
  out.linter_settings = ".pre-commit-config.yaml";
  out.build_files = "Makefile makefile GNUmakefile *.mk BUILD.bazel [Jj]ustfile Taskfile.y*ml";
  out.test_files =
      "test/ tests/ /spec/ e2e/ testdata/ test.* tests.* test_*.* test-*.* *_test.* *_tests.* *_unittest.* "
      "*-test.* *.test.* *.spec.* *Test.* *Tests.*";
  out.command_files = "Makefile makefile GNUmakefile [Jj]ustfile [Tt]askfile.y*ml";
  out.read_in_checks = {
      {"make", "Makefile makefile GNUmakefile"}, {"just", "justfile .env"}, {"dotenv .env", ".env"}};
  out.read_in_git_hooks = {{"pre-commit prek", ".pre-commit-config.y*ml prek.toml"},
                           {"lefthook", "lefthook*.* .lefthook*.* .lefthook*/*"},
                           {"make", "GNUmakefile Makefile makefile"},
                           {"just", "justfile Justfile .justfile"}};
  out.report_folders = "build|(?:test-)?reports|test-results(?:/[^/]+)?";
  out.test_commands = "make test";
  out.lacks_tests = "no tests found|No rule to make target .test";
  out.runs_no_tests = R"(\s--?(?:list|bench|fuzz)\b|test[^;&\n]*\|\| *(?:true|:))";
  out.build_failures = R"(\bSyntaxError\b|[Ss]yntax error|\w:\d+(?::\d+)?: (?:fatal )?error: )";
  out.assertion_types = "Assert";
  out.programs = "mailpit localstripe just";
  out.proxies = "mise snap";
  return out;
}

}  // namespace

const std::vector<Ecosystem>& all_ecosystems() {
  static const std::vector<Ecosystem> all = [] {
    std::vector<Ecosystem> list;
#define EZ_LANGUAGE(name) std::ranges::move(name::ecosystems(), std::back_inserter(list));
#include "languages/list.def"
#undef EZ_LANGUAGE
    list.push_back(tools_of_any_language());
    return list;
  }();
  return all;
}

bool keeps_settings(const ManifestChange& change) {
  return std::ranges::all_of(all_ecosystems(), [&](const Ecosystem& one) {
    return one.keeps_settings == nullptr || !fits_any(words_of(one.protected_manifests, " "), change.name) ||
           one.keeps_settings(change);
  });
}

std::vector<std::string_view> list_of_all(std::string_view Ecosystem::*member) {
  std::vector<std::string_view> all;
  for (const Ecosystem& one : all_ecosystems())
    std::ranges::copy(words_of(one.*member, " "), std::back_inserter(all));
  return all;
}

std::string pattern_of_all(std::string_view Ecosystem::*member) {
  std::string all;
  for (const Ecosystem& one : all_ecosystems()) {
    if (!(one.*member).empty()) all.append(all.empty() ? "" : "|").append(one.*member);
  }
  return all;
}

std::string_view cut_at_any(std::string_view text, std::string_view Ecosystem::*member) {
  for (const Ecosystem& one : all_ecosystems()) {
    if (!(one.*member).empty()) text = text.substr(0, text.find(one.*member));
  }
  return text;
}

}  // namespace ez::languages
