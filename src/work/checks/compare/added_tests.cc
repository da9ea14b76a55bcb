#include "checks/compare/added_tests.h"

#include <map>
#include <set>
#include "base/ascii.h"
#include "checks/reading/check_text.h"
#include "checks/reading/word_set.h"
#include "checks/results/test_comparison.h"
#include "languages/text.h"

namespace ez::agents::checks {

namespace {

constexpr std::size_t kMaxMissingTests = 50;  // each costs a search of all new results

// "path::Group.name" may be listed as "Group.name" or as "name".
std::vector<std::string_view> names_of_title(std::string_view title) {
  title.remove_prefix(title.find("::") + 2);
  std::vector<std::string_view> names{bare_test_name(title)};
  if (const std::size_t dot = names[0].rfind('.'); dot != std::string_view::npos)
    names.push_back(names[0].substr(dot + 1));
  return names;
}

std::string_view path_of_title(std::string_view title) { return title.substr(0, title.find("::")); }

// What escapes and the runners' spellings leave alone.
std::string letters_of_name(std::string_view name) {
  std::string letters = lower(name);
  std::erase_if(letters, [](char byte) { return byte == '_' || !is_word_byte(byte); });
  return letters;
}

bool names_file_of(std::string_view title, const TestResult& test) {
  return has_whole_word(test.id(), file_stem(path_of_title(title)));
}

bool may_stand_for(const std::string& title, const TestResult& test) {
  if (names_file_of(title, test)) return true;
  const bool is_computed = title.find_first_of("%${+\\`", title.find("::")) != std::string::npos;
  return may_share_file(title, test) &&
         (is_computed || contains(letters_of_name(test.id()), letters_of_name(names_of_title(title).back())));
}

// The new results that no title accounts for, by id, since two suites may run one test.
std::map<std::string, const TestResult*> untitled_results(const std::set<std::string_view>& titled,
                                                          const TestList& base, const TestList& tip) {
  std::map<std::string, const TestResult*> results;
  for (const TestResult& test : tip) {
    if (!titled.contains(bare_test_name(test.name))) results.emplace(test.id(), &test);
  }
  std::multiset<std::string_view> moved;
  for (const TestResult& test : base) {
    if (results.erase(test.id()) == 0) moved.insert(test.name);
  }
  std::erase_if(results, [&](const auto& one) { return !moved.extract(one.second->name).empty(); });
  return results;
}

}  // namespace

bool may_share_file(std::string_view title, const TestResult& test) {
  return names_file_of(title, test) || !contains(file_name(test.suite), ".") || contains(test.suite, " ");
}

bool all_have_own_results(const std::vector<std::string>& added, const TestList& tip,
                          const SearchBase& search) {
  std::multimap<std::string_view, const TestResult*> results;
  for (const TestResult& test : tip) {
    // Some runners put the names of its groups in front.
    for (std::string_view name = bare_test_name(test.name);; name.remove_prefix(name.find(' ') + 1)) {
      results.emplace(name, &test);
      if (!contains(name, " ")) break;
    }
  }
  const auto listed_name = [&](const std::string& title) {
    const std::vector<std::string_view> names = names_of_title(title);
    return results.contains(names.front()) ? names.front() : names.back();
  };
  // "Group.name" stands in no source as one word.
  const auto written_name = [&](const std::string& title) {
    return std::string(contains(listed_name(title), " ") ? listed_name(title) : names_of_title(title).back());
  };
  std::set<std::string> names;
  for (const std::string& title : added) names.insert(written_name(title));
  if (names.contains("")) return false;
  Result<FilesByName> earlier = search(names);
  if (!earlier.ok()) return false;
  bool any_ran = false;
  for (const std::string& title : added) {
    std::set<std::string>& namesakes = (*earlier)[written_name(title)];
    const auto is_its_result = [&](const auto& one) {
      const auto is_there = [&](const std::string& path) { return names_file_of(path, *one.second); };
      return namesakes.empty()
                 ? may_share_file(title, *one.second)
                 : names_file_of(title, *one.second) && std::ranges::none_of(namesakes, is_there);
    };
    const auto [begin, end] = results.equal_range(listed_name(title));
    const auto found = std::find_if(begin, end, is_its_result);
    if (found == end) return false;
    any_ran = any_ran || found->second->outcome != TestOutcome::kSkipped;
    namesakes.emplace(path_of_title(title));
  }
  return any_ran;
}

std::vector<std::string> tests_without_result(std::vector<std::string> added, const CheckRun& base,
                                              const TestList& tip) {
  std::map<std::string_view, std::size_t> appeared;
  bool all_are_skipped = true;
  for (const TestResult& test : tip) {
    if (base.tests && base.tests->find(test) != nullptr) continue;
    ++appeared[bare_test_name(test.name)];
    if (test.outcome != TestOutcome::kSkipped) all_are_skipped = false;
  }
  if (!appeared.empty() && all_are_skipped) return added;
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
  if (knows_base) {
    auto untitled = untitled_results(titled, base.tests ? base.tests->tests : TestList(), tip);
    std::vector<std::string> missing;
    for (auto title = added.begin(); title != added.end() && missing.size() < kMaxMissingTests; ++title) {
      const auto found =
          std::ranges::find_if(untitled, [&](const auto& one) { return may_stand_for(*title, *one.second); });
      if (found == untitled.end()) {
        missing.push_back(std::move(*title));
      } else {
        untitled.erase(found);
      }
    }
    return missing;
  }
  std::string ids;
  for (const TestResult& test : tip) ids += test.id() + "\n";
  std::erase_if(added, [&](const std::string& title) {
    const std::string_view name = names_of_title(title).back();
    return !titled.contains(name) && has_whole_word(ids, name);
  });
  return added;
}

}  // namespace ez::agents::checks
