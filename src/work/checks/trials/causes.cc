#include "checks/trials/causes.h"

#include <algorithm>
#include <map>

#include "base/display_text.h"
#include "base/name_list.h"
#include "checks/trials/like_flags.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxQuotedAssertion = 120;

struct TestFlagWords {
  std::string_view kind;
  std::string_view of_one;
  std::string_view of_several;
};
constexpr TestFlagWords kTestFlagWords[] = {{"tests_removed", " is deleted", " tests are deleted: "},
                                            {"tests_skipped", " is now skipped", " tests are now skipped: "},
                                            {"tests_vanished", " no longer runs", " tests no longer run: "},
                                            {"expectation_changed", " has lost or changed an assertion",
                                             " tests have lost or changed an assertion: "}};

const TestFlagWords* words_for_flag(const Finding& flag) {
  const auto* found = std::ranges::find(kTestFlagWords, flag.kind, &TestFlagWords::kind);
  return found == std::end(kTestFlagWords) || flag.tests.empty() ? nullptr : found;
}

// Equal for the flags of one cause.
std::string cause_of_flag(const Finding& flag) {
  const bool only_removes = !flag.lines.starts_with('+') && flag.lines.find("\n+") == std::string::npos;
  if (flag.kind == "tests_skipped" || flag.kind == "tests_vanished" || (only_removes && !flag.lines.empty()))
    return flag.kind + " in " + flag.place().file;
  const std::string shape = shape_of_edit(flag);
  return shape.empty() ? flag.kind + " of " + flag.test() : shape;
}

Finding finding_of_cause(const std::vector<Finding>& members) {
  const TestFlagWords* words = words_for_flag(members.front());
  const std::string count = std::to_string(members.size());
  if (words == nullptr) {
    const std::string lead = members.size() == 1 ? "" : count + " tests are changed alike; ";
    return one_finding_of(members, lead + members.front().text);
  }
  std::vector<std::string> tests;
  for (const Finding& member : members) tests.push_back(member.test());
  return one_finding_of(members, members.size() == 1
                                     ? tests.front() + std::string(words->of_one)
                                     : count + std::string(words->of_several) + name_list(tests));
}

}  // namespace

Finding one_finding_of(const std::vector<Finding>& members, std::string text) {
  Finding one = members.front();
  one.text = std::move(text);
  one.parts.clear();
  for (std::size_t i = 1; i < members.size(); ++i) one.lines += members[i].lines;
  if (members.size() > verdict::kMaxFindingPlaces) {
    one.tests.clear();
    return one;
  }
  for (std::size_t i = 1; i < members.size(); ++i) {
    const verdict::Location place = members[i].place();
    const auto is_same = [&](const verdict::Location& other) {
      return other.file == place.file && other.line == place.line;
    };
    if (!place.file.empty() && std::ranges::none_of(one.locations, is_same)) one.locations.push_back(place);
    if (!members[i].tests.empty()) one.tests.push_back(members[i].test());
  }
  return one;
}

std::vector<Finding> flags_by_cause(const JudgedWork& judged) {
  const EarlierForms& forms = judged.earlier_forms;
  std::vector<Finding> of_tests, others;
  std::set<std::string> named;
  if (std::ranges::count(judged.flags, "protected_changed", &Finding::kind) > 0) {
    for (const Finding& form : forms.failing) {
      if (!judged.settled.contains(form.test()) && named.insert(form.test()).second) of_tests.push_back(form);
    }
    std::ranges::stable_partition(of_tests,
                                  [](const Finding& one) { return one.kind == "protected_changed"; });
  }
  for (const Finding& flag : judged.flags) {
    if (words_for_flag(flag) == nullptr) {
      others.push_back(flag);
      continue;
    }
    for (const Finding& part : flag.parts.empty() ? std::vector{flag} : flag.parts) {
      // A skip is named as such, whatever the test would say.
      if (named.insert(part.test()).second) {
        of_tests.push_back(part);
      } else if (part.kind == "tests_skipped") {
        *std::ranges::find(of_tests, part.test(), &Finding::test) = part;
      }
    }
  }
  if (forms.only_tests_matter && !of_tests.empty())
    std::erase_if(others, [](const Finding& flag) { return flag.kind == "protected_changed"; });
  std::vector<std::vector<Finding>> groups;
  std::map<std::string, std::size_t> places;
  for (Finding& flag : of_tests) {
    const auto [at, is_new] = places.try_emplace(cause_of_flag(flag), groups.size());
    (is_new ? groups.emplace_back() : groups[at->second]).push_back(std::move(flag));
  }
  std::vector<Finding> out;
  for (const std::vector<Finding>& members : groups) {
    Finding& one = out.emplace_back(finding_of_cause(members));
    const auto lost = forms.lost_assertions.find(members.front().test());
    if (one.kind == "expectation_changed" && lost != forms.lost_assertions.end())
      one.text += (members.size() == 1 ? ": " : "; the first had ") +
                  clipped(printable(lost->second), kMaxQuotedAssertion);
  }
  out.insert(out.end(), others.begin(), others.end());
  return out;
}

}  // namespace ez::agents::checks
