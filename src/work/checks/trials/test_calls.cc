#include "checks/trials/test_calls.h"

#include <algorithm>
#include <map>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "checks/reading/check_text.h"
#include "checks/reading/test_outline.h"
#include "checks/results/test_comparison.h"
#include "checks/trials/concerned_tests.h"
#include "git/workspace/git_diff.h"
#include "languages/syntax/syntax.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxOpenedFiles = 100;
constexpr std::size_t kMaxDependentFiles = 500;

// By which other files use it. Empty: they need none.
std::string_view import_name(std::string_view path) {
  const std::string_view stem = file_stem(path);
  const std::string_view folder = path.substr(0, path.size() - file_name(path).size());
  if (stem == "conftest" || path.ends_with("lib.rs") || path.ends_with("main.rs")) return {};
  if (stem == "__init__" || stem == "index" || stem == "mod" || path.ends_with(".go"))
    return file_name(strip(folder, "/"));
  return languages::is_program(path) ? stem : file_name(path);
}

using TestsByFile = std::map<std::string, TestList>;

Result<TestsByFile> files_of_tests(const Git& git, const std::string& commit, const TestList& tests) {
  std::set<std::string_view> names;
  for (const TestResult& test : tests) names.insert(bare_test_name(test.name));
  EZ_ASSIGN(const std::vector<std::string> paths, programs_with_words(git, commit, names));
  TestsByFile by_file;
  for (const TestResult& test : tests) {
    const auto is_home = [&](const std::string& path) {
      return has_whole_word(test.suite, file_stem(path)) && contains_ignoring_case(path, "test");
    };
    const bool has_home = std::ranges::any_of(paths, is_home);
    for (const std::string& path : paths) {
      if ((!has_home || is_home(path)) && (by_file.size() < kMaxOpenedFiles || by_file.contains(path)))
        by_file[path].push_back(test);
    }
  }
  return by_file;
}

// Go names tests by their package, and Rust by their module.
bool is_test_in_file(const TestResult& test, const std::string& path) {
  const std::string_view name = import_name(path);
  if (path.ends_with(".go") || path.ends_with(".rs")) return name.empty() || has_whole_word(test.id(), name);
  return is_suite_of(test.suite, path);
}

}  // namespace

Result<std::vector<std::string>> programs_with_words(const Git& git, const std::string& commit,
                                                     const std::set<std::string_view>& words) {
  GitCall search;
  search.arguments = {"grep", "-lzIFw"};
  for (const std::string_view word : words)
    search.arguments.insert(search.arguments.end(), {"-e", std::string(word)});
  search.arguments.insert(search.arguments.end(), {commit, "--"});
  EZ_ASSIGN(const ProcessOutcome found, git.run(search));
  std::vector<std::string> paths = split_zero(found.out);
  for (std::string& path : paths) path.erase(0, commit.size() + 1);
  std::erase_if(paths, [](const std::string& path) { return !languages::is_program(path); });
  return paths;
}

Result<bool> may_depend_on(const Git& git, const std::string& commit, const TestList& tests,
                           std::vector<std::string> paths) {
  if (paths.empty()) return false;
  EZ_ASSIGN(const TestsByFile homes, files_of_tests(git, commit, tests));
  for (const TestResult& test : tests) {
    if (std::ranges::none_of(homes, [&](const auto& home) { return lists_test(home.second, test); }))
      return true;
  }
  std::set<std::string> seen(paths.begin(), paths.end());
  while (!paths.empty()) {
    std::set<std::string_view> names;
    for (const std::string& path : paths) {
      const std::string_view name = import_name(path);
      const auto is_same_module = [&](const auto& home) { return import_name(home.first) == name; };
      if (name.empty() || seen.size() > kMaxDependentFiles || std::ranges::any_of(homes, is_same_module))
        return true;
      names.insert(name);
    }
    EZ_ASSIGN(paths, programs_with_words(git, commit, names));
    std::erase_if(paths, [&](const std::string& path) { return !seen.insert(path).second; });
  }
  return false;
}

Result<TestList> tests_near(const Git& git, const std::string& commit, const TestList& tests,
                            std::vector<std::string> paths) {
  TestList near, rest = tests;
  std::set<std::string> seen(paths.begin(), paths.end());
  for (int distance = 0; !paths.empty(); ++distance) {
    if (seen.size() > kMaxDependentFiles) return distance > 1 && !near.empty() ? near : tests;
    const auto found = std::ranges::stable_partition(rest, [&](const TestResult& test) {
      return std::ranges::none_of(paths,
                                  [&](const std::string& path) { return is_test_in_file(test, path); });
    });
    if (distance > 1 && !near.empty() && 4 * (near.size() + found.size()) > tests.size()) break;
    near.insert(near.end(), found.begin(), found.end());
    rest.erase(found.begin(), found.end());
    std::set<std::string_view> names;
    for (const std::string& path : paths) names.insert(import_name(path));
    names.erase("");
    if (names.empty()) break;
    EZ_ASSIGN(paths, programs_with_words(git, commit, names));
    std::erase_if(paths, [&](const std::string& path) { return !seen.insert(path).second; });
  }
  return near;
}

Result<std::set<std::string>> calls_of_tests(const Git& git, const std::string& commit,
                                             const TestList& tests) {
  static const RE2 kCall(R"(\b([A-Za-z_]\w{2,})\s*\()");
  EZ_ASSIGN(const TestsByFile by_file, files_of_tests(git, commit, tests));
  std::set<std::string> calls;
  for (const auto& [path, wanted] : by_file) {
    const Result<std::string> text =
        git.text({"cat-file", "blob", std::string(commit).append(":").append(path)});
    if (!text.ok()) continue;
    const TestOutline outline = outline_of(path, *text, TestHost::kTestFile, false);
    for (const TestCase& one : outline.cases) {
      if (one.kind != TestKind::kCase ||
          std::ranges::none_of(wanted, [&](const TestResult& test) { return names_test(one.name, test); }))
        continue;
      re2::StringPiece rest = re2_text(std::string_view(*text).substr(std::min(one.span.begin, text->size()),
                                                                      one.span.end - one.span.begin));
      for (std::string name; RE2::FindAndConsume(&rest, kCall, &name);) calls.insert(name);
    }
  }
  return calls;
}

std::string definition_pattern(const std::string& name) {
  return R"(((def|fn|function|class|func( \([^)]*\))?|(public|static)[^=(]*) |exports\.|export const ))" +
         name + " ?[(<:={]";
}

}  // namespace ez::agents::checks
