#include "worker/goal/test_trials.h"

#include <re2/re2.h>

#include <algorithm>

#include "base/ascii.h"
#include "base/name_list.h"
#include "checks/compare/named_tests.h"
#include "checks/reading/check_text.h"
#include "checks/reading/tree_edits.h"
#include "checks/run/clean_check.h"
#include "expression/expression.h"
#include "orchestration/goal/access.h"
#include "orchestration/goal/goal.h"
#include "orchestration/goal/waves.h"
#include "project/commit_tree.h"
#include "worker/goal/access_fixture.h"
#include "worker/goal/roles.h"
#include "workplace/environment/described.h"

namespace ez::agents {
namespace {

using WrittenTests = std::vector<WrittenTest*>;

constexpr std::size_t kMaxKindsOfTestFile = 8;  // each costs a run of the project's tests
constexpr std::size_t kMaxCheckTimesOfTrial = 4;
constexpr std::string_view kUnloadableText = ")]} this is no program\n";

std::string command_for(const WrittenTests& files) {
  std::vector<std::string> paths;
  for (const WrittenTest* file : files) paths.push_back(file->path);
  return orchestration::goals::with_test_files(files[0]->command, paths);
}

Value refused_test(const std::string& why) { return Value::Map{{"refused", why}}; }

// "tests/*.spec.js". A runner finds all files of one kind, or none.
std::string kind_of_test_file(std::string path) {
  static const RE2 kOwnName(R"((^|/)((?:[Tt]est_?)?)[^/.]*?((?:_?[Tt]ests?|_?[Ss]pec)?(?:\.[^/]*)?)$)");
  RE2::Replace(&path, kOwnName, R"(\1\2*\3)");
  return path;
}

bool lacks_only_imports(const WrittenTest& file, const checks::CheckRun& ran) {
  static const RE2 kOwnFault(R"(\b(?:Indentation|Tab)Error\b|SyntaxError: (?:invalid|[Uu]nexpected))");
  return !ran.passed() && checks::tells_of_build_failure(ran.text) &&
         !RE2::PartialMatch(ran.text, kOwnFault) &&
         checks::outline_of(file.path, file.text, checks::TestHost::kTestFile, false).problem.empty();
}

// Why a run in which no runner has listed the requirement's tests shows nothing; empty: it counts.
std::string fault_without_results(WrittenTest& file, const std::string& id, const checks::CheckRun& ran) {
  const bool is_declared = declares_test_of(file.path, file.text, id);
  if (lacks_only_imports(file, ran)) {
    file.loads = false;
    return is_declared ? "" : "no test in " + file.path + " has " + id + " in its name";
  }
  if (ran.did_not_build()) return file.path + " does not load, or its runner does not start";
  const bool is_unread = (!ran.tests || ran.tests->partial) && checks::names_requirement(file.text, id);
  const bool is_malformed =
      is_declared &&
      !checks::outline_of(file.path, file.text, checks::TestHost::kTestFile, false).problem.empty();
  std::string printed = ran.text;
  RE2::GlobalReplace(&printed, RE2::QuoteMeta(file.path), "");
  if (is_unread && !is_malformed && (ran.passed() || checks::names_requirement(printed, id))) return "";
  return "no test with " + id + " in its name was seen to run";
}

// A test that fails for several of its inputs is listed once for each, and may be listed once when it passes.
std::int64_t count_distinct(const checks::TestList& tests) {
  std::set<std::string> names;
  for (const checks::TestResult& test : tests)
    names.insert(test.name.substr(0, std::min(test.name.find(" ("), test.name.find(" ["))));
  return std::ssize(names);
}

Value verdict_on_tests(WrittenTest& file, const Value& asked, const checks::CheckRun& ran) {
  if (ran.process.stopped)
    return refused_test(file.path + " does not end: " + ran.process.stopped->message());
  const checks::TestResults own{checks::tests_of_requirement(ran, asked)};
  if (own.tests.empty()) {
    const std::string fault =
        fault_without_results(file, std::string(asked.string_or("requirement", "")), ran);
    if (!fault.empty()) return refused_test(fault);
  }
  if (const checks::TestList skipped = own.with(checks::TestOutcome::kSkipped); !skipped.empty())
    return refused_test("tests are skipped: " + name_list(checks::ids_of(skipped)));
  for (const checks::TestResult& test : own.tests) {
    if (checks::contains(test.message, "browserType.launch"))
      return refused_test("the browser does not start: " + test.message);
  }
  const bool passes = own.tests.empty() ? ran.passed() : own.count(checks::TestOutcome::kFailed) == 0;
  if (passes && !asked.bool_or("may_hold", false))
    return refused_test(
        "its tests pass before any work, so they cannot fail or the requirement holds already");
  return Value::Map{{"script", command_for({&file})},
                    {"passes", passes},
                    {"seen_to_fail", true},
                    {"tests", count_distinct(own.tests)}};
}

bool has_passing_requirement(const WrittenTest* file) {
  return std::ranges::any_of(file->verdicts.as_map(),
                             [](const auto& one) { return one.second.bool_or("passes", false); });
}

// Not all runners say which file a test is in.
bool is_named_elsewhere(const WrittenTests& files, const Value& asked) {
  const std::string_view id = asked.string_or("requirement", "");
  return std::ranges::any_of(files, [&](const WrittenTest* other) {
    return other->path != asked.string_or("path", "") &&
           (checks::names_requirement(other->path, id) ||
            (checks::names_requirement(other->text, id) && declares_test_of(other->path, other->text, id)));
  });
}

class TestTrials {
 public:
  TestTrials(const Workplace& place, const checks::WorkChanges& changes, const std::string& base)
      : place_(place), git_(*place.workspace().git()), changes_(changes), base_(base) {}

  Status try_together(const WrittenTests& files) const {
    EZ_ASSIGN(const std::string commit, tree_with(files));
    if (files[0]->path == orchestration::goals::kAccessFixture)
      return try_access_fixture(place_, commit, *files[0]);
    EZ_ASSIGN(const checks::CheckRun ran, run(commit, command_for(files), files.size()));
    WrittenTests passing;
    for (WrittenTest* file : files) {
      const auto is_listed = [&](const Value& asked) {
        return !checks::tests_of_requirement(ran, asked).empty() && !is_named_elsewhere(files, asked);
      };
      if (files.size() > 1 && !ran.process.stopped && !std::ranges::all_of(file->asked, is_listed)) {
        EZ_TRY(try_together({file}));
        continue;
      }
      for (const Value& asked : file->asked)
        file->verdicts.set(std::string(asked.string_or("requirement", "")),
                           verdict_on_tests(*file, asked, ran));
      if (files.size() == 1) file->printed = ran.text;
      if (has_passing_requirement(file)) passing.push_back(file);
    }
    return passing.empty() ? Status() : try_without_product(passing, commit);
  }

  // A command that does not mind when such a file is broken does not run it.
  Status try_project_command(const WrittenTests& alike) const {
    EZ_ASSIGN(const std::string whole, tree_with({alike[0]}));
    EZ_ASSIGN(const project::FileTree tree, project::commit_tree(git_, whole));
    const std::string command = tests_of_tree(place_.item(), tree);
    if (command.empty()) {
      place_.log().note("no test command of the project was found, so only ez is known to run " +
                        alike[0]->path);
      return {};
    }
    EZ_ASSIGN(const std::string blob, checks::stored_blob(git_, std::string(kUnloadableText)));
    const std::string entry = checks::index_entry(base_, std::string(kRegularMode), blob, alike[0]->path);
    EZ_ASSIGN(const std::string broken, checks::edited_commit(git_, base_, base_, entry));
    EZ_ASSIGN(const checks::CheckRun ran, run(broken, command));
    if (!ran.passed()) return {};
    for (WrittenTest* file : alike)
      file->refuse("the project's test command `" + checks::check_name(command) + "` does not run " +
                   file->path +
                   "; its settings have to find that file, or the requirement needs another `test`");
    return {};
  }

 private:
  [[nodiscard]] Result<std::string> tree_with(const WrittenTests& files) const {
    return changes_.onto(base_, [&](const checks::WorkFile& one) {
      return std::ranges::count(files, one.path, &WrittenTest::path) != 0;
    });
  }

  [[nodiscard]] Result<checks::CheckRun> run(const std::string& commit, const std::string& command,
                                             std::size_t files = 1) const {
    place_.log().note("the new tests are tried: " + checks::check_name(command));
    std::string word;
    append_shell_word(word, command);
    EZ_ASSIGN(
        checks::CheckRun ran,
        run_on_commit(place_.job(), commit, orchestration::goals::check_script("the command", word),
                      kRequirementCheckTime * static_cast<int>(std::min(files, kMaxCheckTimesOfTrial))));
    place_.log().append(ran.text);
    return ran;
  }

  Status try_without_product(const WrittenTests& files, const std::string& commit) const {
    const checks::ProtectedPaths paths = checks::protected_paths_of(place_.item());
    EZ_ASSIGN(const std::string listed, git_.text({"ls-tree", "-r", "-z", "--name-only", commit}));
    std::string entries;
    for (const std::string& path : split_zero(listed)) {
      using enum checks::FileRole;
      const checks::FileRole role = paths.role_of(path);
      // Hidden files, such as .npmrc, belong to the setup.
      if (role != kTest && role != kManifest && role != kLock && !path.starts_with('.') &&
          std::ranges::count(files, path, &WrittenTest::path) == 0)
        entries += checks::index_entry(commit, "", "", path);
    }
    EZ_ASSIGN(const std::string bare, checks::edited_commit(git_, commit, commit, std::move(entries)));
    const auto tried = run(bare, command_for(files), files.size());
    // A setup may build the product, and no test passes without it.
    if (!tried.ok()) return tried.error().code() == Code::EnvironmentFailed ? Status() : tried.error();
    const checks::CheckRun& ran = *tried;
    for (WrittenTest* file : files) {
      for (const Value& asked : file->asked) {
        const checks::TestResults own{checks::tests_of_requirement(ran, asked)};
        if (own.tests.empty() ? ran.passed() : own.count(checks::TestOutcome::kFailed) == 0)
          file->verdicts.set(
              std::string(asked.string_or("requirement", "")),
              refused_test("its tests cannot fail: they pass even without the project's files"));
      }
    }
    return {};
  }

  const Workplace& place_;
  const Git& git_;
  const checks::WorkChanges& changes_;
  const std::string& base_;
};

}  // namespace

bool WrittenTest::is_refused() const {
  return std::ranges::any_of(verdicts.as_map(),
                             [](const auto& one) { return one.second.find("refused") != nullptr; });
}

void WrittenTest::refuse(const std::string& why) {
  printed.clear();
  for (const Value& one : asked)
    verdicts.set(std::string(one.string_or("requirement", "")), refused_test(why));
}

Status try_written_tests(const Workplace& place, const checks::WorkChanges& changes, const std::string& base,
                         std::vector<WrittenTest>& files) {
  const TestTrials trials(place, changes, base);
  std::map<std::string, WrittenTests> by_kind;
  for (WrittenTest& file : files) {
    if (file.verdicts.is_null() && file.path != orchestration::goals::kAccessFixture)
      by_kind[kind_of_test_file(file.path)].push_back(&file);
  }
  std::size_t probes = 0;
  for (const auto& [kind, alike] : by_kind) {
    if (++probes <= kMaxKindsOfTestFile) EZ_TRY(trials.try_project_command(alike));
  }
  return try_known_tests(place, changes, base, files);
}

Status try_known_tests(const Workplace& place, const checks::WorkChanges& changes, const std::string& base,
                       std::vector<WrittenTest>& files) {
  const TestTrials trials(place, changes, base);
  std::map<std::string, WrittenTests> by_command;
  for (WrittenTest& file : files) {
    if (file.verdicts.is_null()) by_command[file.command].push_back(&file);
  }
  for (const auto& [command, together] : by_command) EZ_TRY(trials.try_together(together));
  return {};
}

bool declares_tests(const std::string& path, const std::string& text) {
  const checks::TestOutline outline = checks::outline_of(path, text, checks::TestHost::kTestFile, false);
  return std::ranges::count(outline.cases, checks::TestKind::kCase, &checks::TestCase::kind) != 0;
}

bool declares_test_of(const std::string& path, const std::string& text, std::string_view id) {
  const checks::TestOutline outline = checks::outline_of(path, text, checks::TestHost::kTestFile, false);
  return std::ranges::any_of(outline.cases, [&](const checks::TestCase& test) {
    return test.kind == checks::TestKind::kCase && checks::names_requirement(test.name, id);
  });
}

}  // namespace ez::agents
