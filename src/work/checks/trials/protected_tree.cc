#include "checks/trials/protected_tree.h"

#include <algorithm>
#include <filesystem>

#include "base/shortened.h"
#include "checks/compare/test_report.h"
#include "checks/plan/request_words.h"
#include "checks/reading/check_text.h"
#include "checks/reading/tree_edits.h"
#include "checks/run/skeleton_check.h"
#include "checks/trials/narrow_trials.h"
#include "checks/trials/own_change.h"
#include "git/workspace/changes.h"
#include "languages/syntax/syntax.h"
#include "languages/text.h"
#include "prompts/attached.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxProtectedText = 6 * 1024;

class ProtectedTree {
 public:
  ProtectedTree(TreeRuns& trees, EditedTests& edited, JudgedWork& out)
      : trees_(trees),
        place_(trees.place()),
        changes_(trees.changes()),
        edited_(edited),
        out_(out),
        is_reviewed_(trees.rules().review && trees.rules().review->probes) {}

  Status check(const std::set<std::string>& retired_files) {
    const auto is_guarded = [&](const WorkFile& file) {
      return file.guarded && !retired_files.contains(file.path) && !edited_.is_accepted(file) &&
             !edited_.is_left_to_judge(file) && !stays_as_changed(file);
    };
    EZ_ASSIGN(const bool is_due, can_decide(is_guarded));
    if (!is_due) return {};
    const bool renames = follows_renames();
    const auto without = [&](const WorkChanges::Filter& which) {
      return renames ? changes_.renamed_without(which) : changes_.without(which);
    };
    EZ_ASSIGN(std::string commit, without(is_guarded));
    if (commit == changes_.work()) return {};
    EZ_ASSIGN(CheckRun ran, run_protected(commit));
    if (trees_.is_lean()) {
      EZ_ASSIGN(const bool is_harmless, fails_in_no_test(ran, is_guarded));
      if (is_harmless) ran.process.exit_code = 0;
      out_.earlier_forms.harmless = harmless_edits(edited_, ran, changes_.paths(is_guarded));
    }
    if (ran.passed()) return {};
    if (ran.process.stopped) ran.text += "\n[ez] stopped: " + ran.process.stopped->message();
    EZ_ASSIGN(const WorkChanges::Filter needed, needed_files(ran));
    const auto is_withheld = [&](const WorkFile& file) { return is_guarded(file) && !needed(file); };
    const std::vector<std::string> withheld = changes_.paths(is_withheld);
    if (withheld.empty()) return {};
    if (withheld != changes_.paths(is_guarded)) {
      EZ_ASSIGN(commit, without(is_withheld));
      EZ_ASSIGN(ran, run_protected(commit));
      if (ran.passed()) return {};
    }
    if (only_lints_tests(ran, is_withheld)) return {};
    EZ_ASSIGN(const bool passes, passes_behind_linter(commit, ran, is_withheld));
    if (passes) return {};
    EZ_ASSIGN(const bool is_accepted, explain_protected(commit, ran, is_withheld));
    if (is_accepted) return {};
    const Finding flag =
        flag_at("protected_changed",
                "the check passes only with its changes to protected files: " + name_list(withheld) +
                    failure_text(ran),
                withheld.front(), changes_.first_changed_line(withheld.front()));
    const EditedTests::Edits causes = edited_.causes_of(ran, out_.work);
    EarlierForms& forms = out_.earlier_forms;
    if (trees_.is_own() && !edited_.all().empty()) EZ_TRY(trees_.run_before_for(ran));
    const bool has_before = !trees_.is_own() || trees_.knows_before();
    forms.failing = failing_earlier_forms(edited_, ran, has_before ? &trees_.before() : nullptr, out_.work);
    const bool withholds_only_tests = std::ranges::all_of(
        changes_.files(), [&](const WorkFile& file) { return !is_withheld(file) || holds_tests(file); });
    forms.only_tests_matter =
        !out_.needed_edits.empty() || (withholds_only_tests && (!causes.empty() || !forms.failing.empty()));
    const bool is_at_test = !causes.empty() && (!is_reviewed_ || !out_.needed_edits.empty());
    out_.flags.push_back(is_at_test ? edited_.at(flag, causes.front()->title) : flag);
    out_.details =
        "With these files as they were, the check prints:\n" + shortened(ran.text, kMaxProtectedText);
    return {};
  }

 private:
  static bool holds_tests(const WorkFile& file) {
    return file.role == FileRole::kTest || file.has_inline_tests;
  }

  // A person's earlier lock file would cost an installation, and is needed only by an earlier manifest.
  [[nodiscard]] bool stays_as_changed(const WorkFile& file) const {
    const auto is_manifest = [](const WorkFile& one) {
      return one.guarded && one.role == FileRole::kManifest;
    };
    return trees_.is_own() &&
           (is_pipeline_file(file.path) ||
            (file.role == FileRole::kLock && std::ranges::none_of(changes_.files(), is_manifest)));
  }

  [[nodiscard]] Result<bool> can_decide(const WorkChanges::Filter& reverted) const {
    if (!trees_.is_own()) return true;
    for (const WorkFile& file : changes_.files()) {
      if (!reverted(file)) continue;
      EZ_ASSIGN(const bool affects,
                may_affect_earlier_tests(*place_.workspace().git(), changes_, edited_, file));
      if (affects) return true;
    }
    return false;
  }

  // An author gets the whole output with the flag.
  [[nodiscard]] std::string failure_text(const CheckRun& earlier) const {
    const std::string said =
        last_words_of(earlier.first_failure.empty() ? earlier.text : earlier.first_failure);
    return said.empty() || !place_.item().is<protocol::ReviewTask>() ? "" : "; without them: " + said;
  }

  // Whether a runner has listed a passed test of that file.
  [[nodiscard]] Result<bool> has_passed_test(const CheckRun& earlier, const WorkFile& file) const {
    const Git& git = *place_.workspace().git();
    EZ_ASSIGN(const std::string text, file.is_new() ? blob_text(git, file.new_mode, file.new_blob)
                                                    : blob_text(git, file.old_mode, file.old_blob));
    const TestOutline outline = outline_of(file.path, text, TestHost::kTestFile, false);
    if (std::ranges::count(outline.cases, TestKind::kCase, &TestCase::kind) == 0) return false;
    return std::ranges::any_of((file.is_new() ? out_.work : earlier).tests->tests,
                               [&](const TestResult& test) {
                                 return test.outcome == TestOutcome::kPassed &&
                                        may_share_file(file.path, test) && names_test(text, test);
                               });
  }

  // All earlier tests pass, and the command objects to something else in them, such as their coverage.
  Result<bool> fails_in_no_test(const CheckRun& earlier, const WorkChanges::Filter& reverted) {
    const auto is_accounted_for = [](const CheckRun& suite) {
      return suite.passed() || suite.left_out || suite.lists_all_tests();
    };
    if (!earlier.failed_with || !earlier.first_failure.empty() || !earlier.lists_all_tests() ||
        !out_.work.lists_all_tests() || earlier.did_not_build() ||
        !std::ranges::all_of(earlier.suites, is_accounted_for))
      return false;
    // Of coverage.py, pytest-cov, Jest, Vitest, nyc, c8, SimpleCov and JaCoCo.
    constexpr std::string_view kMissedLimit =
        "(?i)coverage.*(?:fail-under|not reached|threshold|below the expected|not been met)";
    if (!trees_.is_own() && !languages::has_match(earlier.text, kMissedLimit)) return false;
    // The failure may have kept a later runner from starting.
    std::set<std::string_view> reached;
    for (const TestResult& test : earlier.tests->tests) reached.insert(test.suite);
    const auto was_reached = [&](const TestResult& test) {
      return reached.contains(test.suite) || is_among_titles(changes_.tests().added, test);
    };
    if (!std::ranges::all_of(earlier.only.empty() ? out_.work.tests->tests : earlier.only, was_reached))
      return false;
    bool has_tests = false;
    for (const WorkFile& file : changes_.files()) {
      if (!reverted(file) || !holds_tests(file) || (file.is_new() && !languages::is_program(file.path)))
        continue;
      EZ_ASSIGN(has_tests, has_passed_test(earlier, file));
      if (!has_tests) break;
    }
    if (!has_tests) return false;
    // A changed setting may have lowered the limit.
    EZ_ASSIGN(const std::string commit,
              changes_.without([&](const WorkFile& file) { return reverted(file) && !holds_tests(file); }));
    EZ_ASSIGN(const CheckRun with_earlier_settings, run_unless_work(commit));
    return with_earlier_settings.passed();
  }

  // A check cannot do without new files where it asks for them by name, or where the project gets its first
  // tests. Only what the agent had no hand in is believed: the script, and what it printed before the work.
  Result<WorkChanges::Filter> needed_files(const CheckRun& earlier) {
    if (!trees_.is_own()) EZ_TRY(trees_.run_before());
    EZ_ASSIGN(const bool had_tests, changes_.base_has_tests());
    const bool first_tests = !had_tests && !changes_.tests().added.empty();
    const std::string said = place_.item().verify + "\n" + (trees_.is_own() ? earlier : trees_.before()).text;
    const std::vector<std::string> named = changes_.paths([&](const WorkFile& file) {
      if (!file.is_new() || file.role != FileRole::kTest) return false;
      std::string module = file.path.substr(0, file.path.rfind('.'));
      std::replace(module.begin(), module.end(), '/', '.');
      const std::vector<std::string_view> words = words_of(place_.item().verify, " \t\n\"';");
      return contains(said, file.path) || std::count(words.begin(), words.end(), module) > 0;
    });
    EZ_ASSIGN(const std::set<std::string> extended, extended_ci_files());
    return WorkChanges::Filter([first_tests, asks = !named.empty(), extended](const WorkFile& file) {
      if (extended.contains(file.path)) return true;
      if (!file.is_new() || file.role == FileRole::kGenerated) return false;
      return first_tests || (asks && file.role == FileRole::kTest);
    });
  }

  // A requirement may ask for a job in the CI. No check runs such a file, so lines that are only added to it
  // matter to none but the tests that another agent wrote to read them.
  [[nodiscard]] Result<std::set<std::string>> extended_ci_files() const {
    std::set<std::string> paths;
    if (!place_.item().goal->probed) return paths;
    EZ_ASSIGN(const Changes lines, read_changes(*place_.workspace().git(), changes_.base(), changes_.work()));
    for (const FileChange& file : lines.files) {
      if (is_pipeline_file(file.path) && file.removed == 0) paths.insert(file.path);
    }
    return paths;
  }

  // The earlier test files are there for their tests. If all of these pass, a linter has objected to their
  // text.
  [[nodiscard]] bool only_lints_tests(const CheckRun& earlier, const WorkChanges::Filter& withheld) const {
    if (!earlier.lists_all_tests() || !out_.work.lists_all_tests() || earlier.process.stopped ||
        earlier.tests->count(TestOutcome::kFailed) > 0 ||
        earlier.tests->count(TestOutcome::kPassed) < out_.work.tests->count(TestOutcome::kPassed))
      return false;
    return std::ranges::all_of(changes_.files(), [&](const WorkFile& file) {
      if (!withheld(file)) return true;
      const std::string stem = std::filesystem::path(file.path).stem();
      const auto has_run = [&](const TestResult& test) {
        return test.outcome == TestOutcome::kPassed && contains(test.id(), stem);
      };
      return file.role == FileRole::kTest && !file.is_new() && languages::is_program(file.path) &&
             std::ranges::any_of(earlier.tests->tests, has_run);
    });
  }

  // In `lint && test`, the earlier test files may never get to run. They do once no command ends the check.
  Result<bool> passes_behind_linter(const std::string& commit, const CheckRun& earlier,
                                    const WorkChanges::Filter& withheld) {
    const auto may_weaken = [](const TestEdit& edit) {
      return edit.body.empty() || edit.loses_assertion ||
             (edit.kind != TestEdit::Kind::kCase && !edit.lost_assertion.empty());
    };
    protocol::WorkItem item = place_.item();
    if (!trees_.is_lean() || !trees_.has_time() || !earlier.failed_with || earlier.lists_all_tests() ||
        !earlier.failures().empty() || !only_lints_tests(out_.work, withheld) ||
        std::ranges::any_of(edited_.all(), may_weaken) ||
        !languages::has_match(item.verify, R"((?:&&|;|\n)\s*\S)"))
      return false;
    std::string script = "set +e\n" + item.verify;
    for (std::size_t at = 0; (at = script.find("&&", at)) != script.npos;) script.replace(at, 2, ";");
    item.verify = std::move(script);
    place_.log().note("checking the earlier tests behind the command that has failed");
    EZ_ASSIGN(const CheckRun ran,
              failed_without_environment(
                  run_clean_check(place_.job().of(item), commit, limited_by(out_.work.process.duration))));
    if (!only_lints_tests(ran, withheld)) return false;
    out_.earlier_forms.harmless = harmless_edits(edited_, ran, changes_.paths(withheld));
    return true;
  }

  static CheckRun failed_run(std::string text) {
    CheckRun failed;
    failed.process.exit_code = 1;
    failed.text = std::move(text);
    return failed;
  }

  // Without its protected files the work may not even be installed; that is a flag like a failed check.
  static Result<CheckRun> failed_without_environment(Result<CheckRun> ran) {
    if (!lacks_environment(ran)) return ran;
    return failed_run(ran.error().message());
  }

  Result<CheckRun> run_protected(const std::string& commit) {
    return failed_without_environment(run_earlier_tests(trees_, edited_, commit));
  }

  // Whether the earlier tests run with the new names of the code.
  bool follows_renames() {
    const NewNames& names = changes_.new_names();
    if (names.empty() || with_new_names(place_.item().verify, names) != place_.item().verify) return false;
    const bool is_worded = asks_for_renames(prompts::without_attachments(place_.item().prompt), names);
    const bool is_accepted =
        edited_.accepted() && std::ranges::includes(edited_.accepted()->new_names(), names);
    const std::vector<std::string> files =
        changes_.paths([](const WorkFile& file) { return file.guarded && holds_tests(file); });
    const bool is_open = is_reviewed_ && !is_accepted && has_check(place_.item()) && !files.empty();
    if (!is_worded && !is_accepted && !is_open) return false;
    std::vector<std::string> pairs;
    for (const auto& [was, now] : names) pairs.push_back(std::string(was).append(" to ").append(now));
    const std::string text = "it renamed code, in the tests too: " + name_list(pairs);
    if (is_open) {
      Finding part = flag_at("code_renamed", text, files.front(), changes_.first_changed_line(files.front()));
      for (const auto& [was, now] : names)
        part.lines.append("-").append(was).append("\n+").append(now) += '\n';
      (is_worded ? out_.excused_by_words : out_.flags).push_back(finding_of_parts(text, {part}));
    }
    if (is_worded || is_accepted) out_.remarks.push_back({"code_renamed", text, {}});
    return true;
  }

  // The run of the check on `commit`, which is a protected tree, with some of the work's tests.
  Result<CheckRun> run_with_edits(const std::string& commit, const EditedTests::Edits& edits) {
    std::set<std::string> files;
    for (const TestEdit* edit : edits) files.insert(edit->old_file);
    EZ_ASSIGN(const std::string tree, changes_.onto(commit, [&](const WorkFile& file) {
      return files.contains(file.path) || (trees_.is_own() && holds_tests(file));
    }));
    return run_unless_work(tree);
  }

  Result<CheckRun> run_unless_work(const std::string& commit) {
    EZ_ASSIGN(const std::vector<Change> rest, diff_trees(*place_.workspace().git(), commit, changes_.work()));
    if (rest.empty()) return out_.work;
    if (!trees_.has_time()) return failed_run("");
    CheckOptions options = trees_.is_lean() ? limited_by(out_.work.process.duration) : CheckOptions();
    options.reuse = Reuse::kAny;
    return failed_without_environment(trees_.run_settled("edited_tests", commit, options));
  }

  // The edits to tests with which the protected tree `commit` passes. Empty: it needs other changes.
  Result<EditedTests::Edits> edits_needed_by(const std::string& commit, CheckRun ran) {
    EditedTests::Edits edits;
    for (const TestEdit& edit : edited_.all()) {
      if (edit.kind == TestEdit::Kind::kData) edits.push_back(&edit);
    }
    // Only a reviewer, who could settle these edits, needs proof that a person's change requires no others.
    if (trees_.is_own() && !trees_.has_reviewer()) {
      if (!ran.first_failure.empty())
        std::ranges::copy(edited_.causes_of(ran, out_.work), std::back_inserter(edits));
      return edits;
    }
    // A snapshot is the expectation of a test whose text stays the same.
    if (!edits.empty()) {
      EZ_ASSIGN(ran, run_with_edits(commit, edits));
      if (ran.passed()) return edits;
    }
    const EditedTests::Edits causes = edited_.causes_of(ran, out_.work);
    if (causes.empty()) return causes;
    edits.insert(edits.end(), causes.begin(), causes.end());
    EZ_ASSIGN(ran, run_with_edits(commit, edits));
    return ran.passed() ? edits : EditedTests::Edits();
  }

  // Whether the failure of the protected tree is due only to what an earlier round has had accepted.
  Result<bool> explain_protected(const std::string& commit, const CheckRun& ran,
                                 const WorkChanges::Filter& withheld) {
    if (!is_reviewed_ && !edited_.accepted() && !edited_.may_rewrite_own()) return false;
    EZ_ASSIGN(const EditedTests::Edits edits, edits_needed_by(commit, ran));
    for (const TestEdit* edit : edits) {
      if (edited_.may_rewrite_own() && edited_.note_if_own(edit->title)) continue;
      if (!edited_.note_if_accepted(edit->title)) out_.needed_edits.insert(edit->title);
    }
    if (!edits.empty() || !edited_.accepted()) return !edits.empty() && out_.needed_edits.empty();
    const std::vector<std::string> paths = changes_.paths(withheld);
    EZ_ASSIGN(const std::string as_accepted, edited_.accepted()->onto(commit, [&](const WorkFile& file) {
      return file.role != FileRole::kSource && std::ranges::count(paths, file.path) > 0;
    }));
    if (as_accepted == commit) return false;
    EZ_ASSIGN(const CheckRun again, run_unless_work(as_accepted));
    return again.passed();
  }

  TreeRuns& trees_;
  const Workplace& place_;
  const WorkChanges& changes_;
  EditedTests& edited_;
  JudgedWork& out_;
  const bool is_reviewed_;
};

}  // namespace

Status try_protected_tree(TreeRuns& trees, EditedTests& edited, const std::set<std::string>& retired_files,
                          JudgedWork& out) {
  if (is_skeleton_check(trees.place().item().verify)) {
    // It is asked to write the settings of tests and linters, and only earlier tests could suffer from that.
    EZ_ASSIGN(const bool had_tests, trees.changes().base_has_tests());
    if (!had_tests) return {};
  }
  return ProtectedTree(trees, edited, out).check(retired_files);
}

}  // namespace ez::agents::checks
