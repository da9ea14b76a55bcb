#include "checks/test_calls.h"

#include <algorithm>
#include <map>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "checks/reading/check_text.h"
#include "checks/reading/test_outline.h"
#include "checks/results/test_comparison.h"
#include "git/workspace/git_diff.h"

namespace ez::agents::checks {

Result<std::set<std::string>> calls_of_tests(const Git& git, const std::string& commit,
                                             const TestList& tests) {
  constexpr std::size_t kMaxOpenedFiles = 100;
  static const RE2 kCall(R"(\b([A-Za-z_]\w{2,})\s*\()");
  GitCall search;
  search.arguments = {"grep", "-lzIFw"};
  for (const TestResult& test : tests)
    search.arguments.insert(search.arguments.end(), {"-e", std::string(bare_test_name(test.name))});
  search.arguments.insert(search.arguments.end(), {commit, "--"});
  EZ_ASSIGN(const ProcessOutcome found, git.run(search));
  std::vector<std::string> paths = split_zero(found.out);
  for (std::string& path : paths) path.erase(0, commit.size() + 1);
  std::erase_if(paths, [](const std::string& path) { return !is_program(language_of(path)); });

  std::map<std::string, TestList> by_file;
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
