#include "checks/compare/added_tests.h"

#include <map>
#include <set>
#include "checks/reading/check_text.h"
#include "checks/results/test_comparison.h"

namespace ez::agents::checks {

namespace {

// "path::Group.name" may be listed as "Group.name" or as "name".
std::vector<std::string_view> names_of_title(std::string_view title) {
  title.remove_prefix(title.find("::") + 2);
  std::vector<std::string_view> names{bare_test_name(title)};
  if (const std::size_t dot = names[0].rfind('.'); dot != std::string_view::npos)
    names.push_back(names[0].substr(dot + 1));
  return names;
}

}  // namespace

std::vector<std::string> tests_without_result(std::vector<std::string> added, const CheckRun& base,
                                              const TestList& tip) {
  std::set<std::string> seen;  // by id alone, since two suites may run one test
  if (base.tests) {
    for (const TestResult& test : base.tests->tests) seen.insert(test.id());
  }
  std::map<std::string_view, std::size_t> appeared;
  for (const TestResult& test : tip) {
    if (seen.insert(test.id()).second) ++appeared[bare_test_name(test.name)];
  }
  std::set<std::string_view> titled;
  std::erase_if(added, [&](const std::string& title) {
    for (const std::string_view name : names_of_title(title)) {
      const auto found = appeared.find(name);
      if (found == appeared.end() || found->second == 0) continue;
      --found->second;
      titled.insert(found->first);
      return true;
    }
    return false;
  });
  // What a suite lists now, after it did not load, is not new.
  const auto is_listed = [](const CheckRun& run) { return run.passed() || run.lists_all_tests(); };
  const bool knows_base = is_listed(base) && std::ranges::all_of(base.suites, is_listed);
  std::size_t untitled = 0;
  for (const auto& [name, count] : appeared) untitled += titled.contains(name) ? 0 : count;
  if (knows_base && untitled >= added.size()) added.clear();
  if (knows_base) return added;
  std::string ids;
  for (const TestResult& test : tip) ids += test.id() + "\n";
  std::erase_if(added, [&](const std::string& title) {
    const std::string_view name = names_of_title(title).back();
    return !titled.contains(name) && has_whole_word(ids, name);
  });
  return added;
}

}  // namespace ez::agents::checks
