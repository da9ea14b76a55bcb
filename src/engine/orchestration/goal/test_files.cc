#include "orchestration/goal/test_files.h"

#include <algorithm>
#include <set>

#include "base/ascii.h"
#include "base/name_list.h"
#include "base/split.h"
#include "orchestration/goal/access.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/plan_edit.h"
#include "orchestration/goal/plan_steps.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxTestPathBytes = 300;
constexpr std::size_t kMaxTestFiles = 5'000;
constexpr std::size_t kMaxPendingTestBytes = 2 * 1024 * 1024;
constexpr std::size_t kMaxTestVersions = 16;
constexpr std::size_t kMaxBlobNameBytes = 64;
constexpr std::string_view kLandingScript = ": ez adds the tests";

bool waits_for_file(const Requirement& requirement, const std::string& path) {
  return requirement.test_pending && requirement.test == path;
}

// The task that lands it, or the last copy of that task.
Index lander_of(const Goal& goal, const TestFile& file) {
  Index index = file.lander;
  while (index != kNone && !goal.steps[index].replaced_by.empty() && goal.steps[index].replaced_by[0] > index)
    index = goal.steps[index].replaced_by[0];
  return index;
}

bool needs_no_work(const Goal& goal, const TestFile& file) {
  if (!file.pending || is_fixture(goal, file) ||
      std::ranges::count(goal.tests.retired, file.path, &RetiredTest::path) != 0)
    return false;
  const auto is_lander = [&](Index owner) { return only_lands_tests(goal.steps[owner]); };
  for (Index i = 0; i < goal.requirements.size(); ++i) {
    const Requirement& one = goal.requirements[i];
    if (!waits_for_file(one, file.path)) continue;
    if (!one.accepted || !one.probe.bool_or("held_before", false) ||
        !std::ranges::all_of(open_owners(goal, i), is_lander))
      return false;
  }
  return true;
}

bool brings_file(const Goal& goal, const Step& step, const TestFile& file) {
  const auto is_in_it = [&](Index index) { return waits_for_file(goal.requirements[index], file.path); };
  const Index lander = lander_of(goal, file);
  return std::ranges::any_of(step.requirements, is_in_it) ||
         (lander != kNone && &goal.steps[lander] == &step);
}

// The steps whose files the task is sure to have had. Unless Goal::wide, writers work one after the other.
std::set<Index> writers_before(const Goal& goal, const Step& task) {
  std::set<Index> before;
  for (const Index needed : needs_of(goal, task)) {
    before.insert(needed);
    before.insert(goal.steps[needed].dependencies.begin(), goal.steps[needed].dependencies.end());
  }
  bool reached = false;
  for (auto i = static_cast<Index>(goal.steps.size()); i-- > 0;) {
    if (goal.steps[i].role != Role::kTests) continue;
    if (goal.wide) {
      if (before.contains(i))
        before.insert(goal.steps[i].dependencies.begin(), goal.steps[i].dependencies.end());
      continue;
    }
    reached = reached || (before.contains(i) && goal.steps[i].outcome == Outcome::kDone);
    if (reached) before.insert(i);
  }
  return before;
}

bool is_blob_name(std::string_view name) {
  return name.size() <= kMaxBlobNameBytes && is_lower_alphanumeric_or(std::string(name) + "0", "");
}

}  // namespace

bool can_be_test_path(std::string_view path) {
  const auto is_wrong = [](const std::string& part) {
    return part.empty() || part == "." || part == ".." || lower(part) == ".git" || strip(part) != part;
  };
  return !path.empty() && path.size() <= kMaxTestPathBytes && !path.starts_with('-') &&
         !path.starts_with(".ez/") && std::ranges::none_of(path, [](unsigned char c) { return c < ' '; }) &&
         std::ranges::none_of(split_between(path, '/'), is_wrong);
}

std::string test_file_beside(const std::string& sibling, std::string name) {
  const std::size_t start = sibling.rfind('/') + 1, dot = std::min(sibling.find('.', start), sibling.size());
  const std::string stem = sibling.substr(start, dot - start);
  const bool is_capital = !stem.empty() && lower(stem[0]) != stem[0];
  if (!is_capital) name = lower(name);
  if (lower(stem).starts_with("test")) name.insert(0, stem.substr(0, stem.find_first_not_of("_-", 4)));
  for (const std::string_view mark : {"_test", "-test", "_spec", "-spec", "Test", "Tests", "Spec", "IT"}) {
    if (stem.ends_with(mark)) name += mark;
  }
  return sibling.substr(0, start) + name + sibling.substr(dot);
}

const TestFile* find_test_file(const Goal& goal, std::string_view path) {
  const auto found = std::ranges::find(goal.tests.files, path, &TestFile::path);
  return found == goal.tests.files.end() ? nullptr : &*found;
}

bool is_fixture(const Goal& goal, const TestFile& file) {
  if (file.path == kAccessFixture) return true;
  return !file.has_tests && std::ranges::count(goal.requirements, file.path, &Requirement::test) == 0;
}

Status can_keep_test_files(const Goal& goal, const Value::List& files) {
  std::size_t bytes = 0;
  std::set<std::string_view> paths;
  for (const Value& file : files) {
    const std::string_view mode = file.string_or("mode", "");
    if (!can_be_test_path(file.string_or("path", "")) || !is_blob_name(file.string_or("blob", "")) ||
        !is_blob_name(file.string_or("base", "")) || (!mode.empty() && mode != "100644" && mode != "100755"))
      return Error(Code::CheckRefused,
                   "the test file " + excerpt(file.string_or("path", "")) + " cannot be kept");
    paths.insert(file.string_or("path", ""));
    bytes += file.string_or("text", "").size();
  }
  for (const TestFile& file : goal.tests.files)
    bytes += paths.insert(file.path).second ? file.text.size() : 0;
  if (paths.size() <= kMaxTestFiles && bytes <= kMaxPendingTestBytes) return {};
  return Error(Code::CheckRefused,
               "a goal has at most 5,000 test files, and 2 MiB of them that are not merged");
}

void keep_test_files(Goal& goal, Index writer, const Value::List& files) {
  for (const Value& given : files) {
    const auto known = std::ranges::find(goal.tests.files, given.string_or("path", ""), &TestFile::path);
    TestFile& file = known == goal.tests.files.end() ? goal.tests.files.emplace_back() : *known;
    file.path = given.string_or("path", "");
    file.text = given.string_or("text", "");
    file.mode = given.string_or("mode", "");
    file.has_tests =
        !is_fixture(goal, file) || std::ranges::count(goal.tests.retired, file.path, &RetiredTest::path) != 0;
    file.pending = true;
    file.writer = writer;
    file.lander = kNone;
    const std::string base(given.string_or("base", "")), blob(given.string_or("blob", ""));
    if (!base.empty() && std::ranges::count(file.versions, base) == 0) file.versions.push_back(base);
    std::erase(file.versions, blob);
    if (!blob.empty()) file.versions.push_back(blob);
    while (file.versions.size() > kMaxTestVersions) file.versions.erase(file.versions.begin());
  }
}

std::vector<const TestFile*> test_files_for(const Goal& goal, const Step& step) {
  const bool writes = step.role == Role::kTests;
  std::vector<const TestFile*> tests, fixtures;
  for (const TestFile& file : goal.tests.files) {
    if (!file.pending) continue;
    const Index lander = lander_of(goal, file);
    // The version on the branch may stand in the way of any task.
    const bool is_landing =
        lander != kNone && goal.steps[lander].outcome == Outcome::kOpen && needs_no_work(goal, file);
    if (is_fixture(goal, file) && !brings_file(goal, step, file)) {
      fixtures.push_back(&file);
    } else if (is_landing || brings_file(goal, step, file) ||
               (writes && std::ranges::count(goal.tests.retired, file.path, &RetiredTest::path) != 0)) {
      tests.push_back(&file);
    }
  }
  if (writes || !tests.empty()) tests.insert(tests.end(), fixtures.begin(), fixtures.end());
  return tests;
}

void land_test_files(Goal& goal, Index task) {
  const Step& step = goal.steps[task];
  const auto is_brought = [&](const TestFile& file) { return file.pending && brings_file(goal, step, file); };
  if (std::ranges::none_of(goal.tests.files, is_brought)) return;
  const std::set<Index> writers = writers_before(goal, step);
  std::set<std::string_view> landed;
  for (TestFile& file : goal.tests.files) {
    if (!writers.contains(file.writer) || (!is_brought(file) && !is_fixture(goal, file))) continue;
    file.pending = false;
    file.text.clear();
    landed.insert(file.path);
  }
  for (Requirement& one : goal.requirements) {
    const bool is_own = std::ranges::count(step.checks, one.check_step) != 0;
    if (!one.test_pending || !one.accepted || (!is_own && !landed.contains(one.test))) continue;
    one.test_pending = false;
    one.awaits_verdict = true;
    one.outdated_steps = std::ssize(goal.steps);
  }
}

void land_passing_tests(Goal& goal) { land_test_file(goal, ""); }

void land_test_file(Goal& goal, std::string_view path) {
  Step step;
  std::vector<std::string> paths;
  std::set<Index> writers;
  for (TestFile& file : goal.tests.files) {
    const Index earlier = lander_of(goal, file);
    if ((earlier != kNone && goal.steps[earlier].outcome != Outcome::kDropped) ||
        (file.path != path && !needs_no_work(goal, file)))
      continue;
    file.lander = static_cast<Index>(goal.steps.size());
    paths.push_back(file.path);
    if (file.writer != kNone) writers.insert(file.writer);
    for (Index i = 0; i < goal.requirements.size(); ++i) {
      if (file.path != path && waits_for_file(goal.requirements[i], file.path))
        step.requirements.push_back(i);
    }
  }
  if (paths.empty()) return;
  step.id = "land-tests";
  step.title = excerpt("Update " + name_list(paths));
  step.run = kLandingScript;
  if (step.requirements.empty()) step.verify = "true";  // the merge runs the project's tests
  step.dependencies.assign(writers.begin(), writers.end());
  add_work(goal, std::move(step), kNone, "");
}

bool only_lands_tests(const Step& step) { return step.run == kLandingScript; }

Status can_own_test(const Goal& goal, const std::string& path, const std::vector<Index>& owners) {
  const auto is_in_it = [&](Index index) { return goal.requirements[index].test == path; };
  for (Index i = 0; i < goal.steps.size() && !path.empty(); ++i) {
    const Step& other = goal.steps[i];
    if (other.role != Role::kWork || other.outcome != Outcome::kOpen || other.repairs ||
        only_lands_tests(other) || std::ranges::count(owners, i) != 0 ||
        std::ranges::none_of(other.requirements, is_in_it))
      continue;
    return refused_edit(path + " has tests of task " + other.id +
                        ", and two tasks cannot share a test file; rewrite_check with `test` gives a "
                        "requirement another file");
  }
  return {};
}

}  // namespace ez::orchestration::goals
