#include "checks/trials/protected_tree.h"

#include <algorithm>
#include <filesystem>

#include "base/shortened.h"
#include "checks/plan/request_words.h"
#include "checks/reading/check_text.h"
#include "checks/run/skeleton_check.h"
#include "checks/trials/narrow_trials.h"
#include "git/workspace/changes.h"
#include "languages/syntax/syntax.h"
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
      return file.guarded && !retired_files.contains(file.path) && !edited_.is_accepted(file);
    };
    const bool renames = follows_renames();
    const auto without = [&](const WorkChanges::Filter& which) {
      return renames ? changes_.renamed_without(which) : changes_.without(which);
    };
    EZ_ASSIGN(std::string commit, without(is_guarded));
    if (commit == changes_.work()) return {};
    EZ_ASSIGN(CheckRun ran, run_protected(commit));
    if (trees_.is_lean())
      out_.earlier_forms.harmless = harmless_edits(edited_, ran, changes_.paths(is_guarded));
    if (ran.passed()) return {};
    if (ran.process.stopped) ran.text += "\n[ez] stopped: " + ran.process.stopped->message();
    EZ_ASSIGN(const WorkChanges::Filter needed, needed_files());
    const auto is_withheld = [&](const WorkFile& file) { return is_guarded(file) && !needed(file); };
    const std::vector<std::string> withheld = changes_.paths(is_withheld);
    if (withheld.empty()) return {};
    if (withheld != changes_.paths(is_guarded)) {
      EZ_ASSIGN(commit, without(is_withheld));
      EZ_ASSIGN(ran, run_protected(commit));
      if (ran.passed()) return {};
    }
    if (only_lints_tests(ran, is_withheld)) return {};
    EZ_ASSIGN(const bool is_accepted, explain_protected(commit, ran, is_withheld));
    if (is_accepted) return {};
    const Finding flag =
        flag_at("protected_changed",
                "the check passes only with its changes to protected files: " + name_list(withheld),
                withheld.front(), changes_.first_changed_line(withheld.front()));
    const EditedTests::Edits causes = edited_.causes_of(ran, out_.work);
    EarlierForms& forms = out_.earlier_forms;
    forms.failing = failing_earlier_forms(edited_, ran, trees_.before(), out_.work);
    const bool withholds_only_tests = std::ranges::all_of(changes_.files(), [&](const WorkFile& file) {
      return !is_withheld(file) || file.role == FileRole::kTest || file.has_inline_tests;
    });
    forms.only_tests_matter =
        !out_.needed_edits.empty() || (withholds_only_tests && (!causes.empty() || !forms.failing.empty()));
    const bool is_at_test = !causes.empty() && (!is_reviewed_ || !out_.needed_edits.empty());
    out_.flags.push_back(is_at_test ? edited_.at(flag, causes.front()->title) : flag);
    out_.details =
        "With these files as they were, the check prints:\n" + shortened(ran.text, kMaxProtectedText);
    return {};
  }

 private:
  // A check cannot do without new files where it asks for them by name, or where the project gets its first
  // tests. Only what the agent had no hand in is believed: the script, and what it printed before the work.
  Result<WorkChanges::Filter> needed_files() {
    EZ_TRY(trees_.run_before());
    EZ_ASSIGN(const bool had_tests, changes_.base_has_tests());
    const bool first_tests = !had_tests && !changes_.tests().added.empty();
    const std::string said = place_.item().verify + "\n" + trees_.before().text;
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
      const bool is_pipeline = file.path.starts_with(".github/workflows/") || file.path == ".gitlab-ci.yml";
      if (is_pipeline && file.removed == 0 && (file.path.ends_with(".yml") || file.path.ends_with(".yaml")))
        paths.insert(file.path);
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
    return failed_without_environment(run_earlier_tests(trees_, commit));
  }

  // Whether the earlier tests run with the new names of the code.
  bool follows_renames() {
    const NewNames& names = changes_.new_names();
    if (names.empty() || with_new_names(place_.item().verify, names) != place_.item().verify) return false;
    const bool is_worded = asks_for_renames(prompts::without_attachments(place_.item().prompt), names);
    const bool is_accepted =
        edited_.accepted() && std::ranges::includes(edited_.accepted()->new_names(), names);
    const std::vector<std::string> files = changes_.paths([](const WorkFile& file) {
      return file.guarded && (file.role == FileRole::kTest || file.has_inline_tests);
    });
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
    EZ_ASSIGN(const std::string tree,
              changes_.onto(commit, [&](const WorkFile& file) { return files.contains(file.path); }));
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
