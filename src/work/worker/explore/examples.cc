#include "worker/explore/examples.h"

#include <algorithm>
#include <ranges>

#include "base/shortened.h"
#include "base/value_members.h"
#include "checks/compare/named_tests.h"
#include "checks/reading/assertion_search.h"
#include "checks/reading/tree_edits.h"
#include "checks/reading/work_changes.h"
#include "checks/run/clean_check.h"
#include "orchestration/goal/waves.h"
#include "worker/explore/hidden_tests.h"
#include "worker/goal/roles.h"
#include "worker/goal/test_trials.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxEditedTestDiff = 512 * 1024;
constexpr std::size_t kMaxExampleFailure = 1'000;

Result<checks::WorkChanges> changes_since_parent(const Git& git, const checks::ProtectedPaths& paths,
                                                 const std::string& first, const std::string& last) {
  EZ_ASSIGN(const std::string parent, git.text({"rev-parse", first + "^"}));
  return checks::WorkChanges::read(git, paths, parent, last);
}

// The files are those of the merges, and the edits what is left of them on `head`.
Status find_edited_tests(const Git& git, const std::string& head, JudgedFile& judged) {
  const std::vector<std::string> merges = texts_at(judged.asked, "merges");
  const checks::ProtectedPaths paths({}, "", "");
  std::map<std::string, std::string> first_merges;  // by path
  for (const std::string& merge : merges) {
    EZ_ASSIGN(const checks::WorkChanges changes, changes_since_parent(git, paths, merge, merge));
    for (const checks::WorkFile& file : changes.files()) {
      if (file.role == checks::FileRole::kTest && !file.is_new() && file.path != judged.path)
        first_merges.emplace(file.path, merge);
    }
  }
  for (const std::string& merge : first_merges.empty() ? std::vector<std::string>() : merges) {
    EZ_ASSIGN(const checks::WorkChanges changes, changes_since_parent(git, paths, merge, head));
    const std::vector<checks::TestEdit> edits = changes.test_edits();
    for (const checks::WorkFile& file : changes.files()) {
      if (const auto first = first_merges.find(file.path);
          first == first_merges.end() || first->second != merge)
        continue;
      EditedTestFile edited{file.path, {}, ""};
      for (const auto* titles : {&changes.tests().deleted, &changes.tests().weakened}) {
        std::ranges::copy_if(*titles, std::back_inserter(edited.changed), [&](const std::string& title) {
          return title.substr(0, title.find("::")) == file.path;
        });
      }
      EZ_ASSIGN(const std::string before, checks::blob_text(git, file.old_mode, file.old_blob));
      const bool only_gains_tests = edited.changed.empty() && declares_tests(file.path, before) &&
                                    !changes.tests().changed_files.contains(file.path) &&
                                    std::ranges::count(edits, file.path, &checks::TestEdit::old_file) == 0;
      if (only_gains_tests) continue;
      // The author's new tests stay hidden, unless an added line may switch an earlier one off.
      const auto may_add_to_earlier = [&](const checks::TestEdit& edit) {
        return edit.old_file == file.path && edit.adds_statements;
      };
      const bool shows_only_losses =
          declares_tests(file.path, before) && std::ranges::none_of(edits, may_add_to_earlier);
      EZ_ASSIGN(edited.diff,
                changes.diff([&](const checks::WorkFile& one) { return one.path == file.path; },
                             kMaxEditedTestDiff, [&](const checks::WorkFile&) { return shows_only_losses; }));
      EZ_ASSIGN(const std::string after, checks::blob_text(git, file.new_mode, file.new_blob));
      edited.diff =
          without_new_tests(edited.diff, file.path, before, after, texts_at(judged.asked, "requirements"));
      judged.edits.push_back(std::move(edited));
    }
  }
  return {};
}

// Its author has had the judge's own file, and may have taken something out of it.
Status find_edited_examples(const Git& git, const std::string& head, JudgedFile& judged) {
  if (judged.text.empty() || list_at(judged.asked, "merges").empty() ||
      !git.text({"cat-file", "-e", head + ":" + judged.path}).ok())
    return {};
  EZ_ASSIGN(const std::string blob, checks::stored_blob(git, judged.text));
  EZ_ASSIGN(const std::string given,
            checks::edited_commit(git, head, head,
                                  checks::index_entry(head, std::string(kRegularMode), blob, judged.path)));
  const checks::ProtectedPaths paths({}, "", "");
  EZ_ASSIGN(const checks::WorkChanges changes, checks::WorkChanges::read(git, paths, given, head));
  if (changes.tests().deleted.empty() && changes.tests().weakened.empty() && changes.tests().skipped.empty())
    return {};
  EZ_ASSIGN(std::string diff, changes.diff([](const checks::WorkFile&) { return true; }, kMaxEditedTestDiff));
  judged.edits.push_back({judged.path, {}, std::move(diff)});
  return {};
}

std::vector<std::string> stray_failures(const checks::CheckRun& ran, const std::vector<std::string>& ids) {
  std::vector<std::string> strays;
  for (const checks::TestResult& test : ran.failures()) {
    if (std::ranges::none_of(ids,
                             [&](const std::string& id) { return checks::names_requirement(test.id(), id); }))
      strays.push_back(shortened(test.id() + ": " + test.message, kMaxExampleFailure));
  }
  return strays;
}

// A pass shows nothing where no example of the requirement has an assertion.
void drop_passes_without_assertion(JudgedFile& file) {
  const checks::TestFile read(file.path, file.text, checks::TestHost::kTestFile, false);
  const checks::AssertionSearch search(read);
  file.unasserted.clear();
  for (const std::string& id : file.requirements()) {
    auto examples = read.outline.cases | std::views::filter([&](const checks::TestCase& test) {
                      return checks::names_requirement(test.name, id);
                    });
    const auto is_idle = [&](const checks::TestCase& test) { return search.has_no_assertion(test); };
    if (!file.passes(id) || examples.empty() || !std::ranges::all_of(examples, is_idle)) continue;
    file.results.erase(id);
    file.unasserted.push_back(id);
  }
}

void read_example_results(const checks::CheckRun& ran, JudgedFile& file) {
  file.results.clear();
  file.printed = ran.process.stopped ? ran.text + ran.process.stopped->message() : ran.text;
  file.tried = file.text;
  for (const std::string& id : file.requirements()) {
    const Value asked = Value::Map{{"requirement", id}, {"path", file.path}};
    std::string failures;
    for (const checks::TestResult& test : checks::tests_of_requirement(ran, asked)) {
      if (test.outcome == checks::TestOutcome::kFailed) failures += test.name + ": " + test.message + "\n";
    }
    if (!failures.empty() || checks::do_tests_pass(ran, asked) == true) {
      file.results[id] = shortened(failures, kMaxExampleFailure);
    } else if ((!ran.tests || ran.tests->partial) && !ran.did_not_build() && !ran.process.stopped &&
               checks::names_requirement(file.text, id)) {
      // Where no runner lists its tests, the file passes or fails as a whole.
      file.results[id] = ran.passed() ? "" : "its file fails: " + shortened(ran.text, kMaxExampleFailure);
    }
  }
}

Result<checks::CheckRun> run_example_files(const Job& job, const Git& git, const std::string& commit,
                                           const std::vector<JudgedFile*>& files, const std::string& note) {
  std::string entries;
  std::vector<std::string> paths;
  for (const JudgedFile* file : files) {
    EZ_ASSIGN(const std::string blob, checks::stored_blob(git, file->text));
    entries += checks::index_entry(commit, std::string(kRegularMode), blob, file->path);
    paths.push_back(file->path);
  }
  EZ_ASSIGN(const std::string edited, checks::edited_commit(git, commit, commit, std::move(entries)));
  const std::string command = orchestration::goals::with_test_files(job.item.goal->test_file, paths);
  job.log.note(note + command);
  return run_on_commit(job, edited, command, kRequirementCheckTime);
}

// An example that has failed with the work, and passes unchanged, has shown that it can fail.
std::vector<std::string> new_passes(const JudgedFile& file) {
  std::vector<std::string> ids = texts_at(file.asked, "missing");
  if (file.text != file.asked.string_or("text", "")) ids.append_range(texts_at(file.asked, "failing"));
  std::erase_if(ids, [&](const std::string& id) { return !file.passes(id); });
  return ids;
}

// Where their requirements were first asked for, but with the starter. Empty: it is not known.
std::string commit_before_work(const Git& git, const std::vector<JudgedFile*>& files) {
  GitCall oldest;
  oldest.arguments = {"merge-base", "--octopus"};
  for (const JudgedFile* file : files) oldest.arguments.append_range(texts_at(file->asked, "bases"));
  const std::string base = git.text(oldest).value_or("");
  const std::string skeleton(files.front()->asked.string_or("skeleton", ""));
  const bool is_later = !skeleton.empty() && !git.is_ancestor(skeleton, base).value_or(false);
  return is_later ? skeleton : base;
}

Status find_unproven(const Job& job, const Git& git, std::vector<JudgedFile*> files) {
  std::erase_if(files, [](const JudgedFile* file) { return new_passes(*file).empty(); });
  const std::string before = files.empty() ? "" : commit_before_work(git, files);
  if (before.empty()) return {};
  EZ_ASSIGN(const checks::CheckRun ran,
            run_example_files(job, git, before, files, "the examples run without the work: "));
  for (JudgedFile* file : files) {
    JudgedFile earlier = *file;
    read_example_results(ran, earlier);
    std::ranges::copy_if(new_passes(*file), std::back_inserter(file->unproven),
                         [&](const std::string& id) { return earlier.passes(id); });
  }
  return {};
}

}  // namespace

std::vector<std::string> JudgedFile::requirements() const { return texts_at(asked, "requirements"); }

Result<std::vector<JudgedFile>> judged_files(const Job& job) {
  EZ_ASSIGN(const Git git, Git::open(job.item.workspace.repository));
  std::vector<JudgedFile> files;
  for (const Value& asked : job.item.goal->judge.value_or(protocol::GoalJudge()).files) {
    files.push_back(
        {asked, std::string(asked.string_or("path", "")), std::string(asked.string_or("text", ""))});
    EZ_TRY(find_edited_tests(git, job.item.goal->commit, files.back()));
    EZ_TRY(find_edited_examples(git, job.item.goal->commit, files.back()));
  }
  return files;
}

Status run_examples(const Job& job, std::vector<JudgedFile>& files) {
  EZ_ASSIGN(const Git git, Git::open(job.item.workspace.repository));
  std::vector<JudgedFile*> due;
  std::vector<std::string> ids;
  for (JudgedFile& file : files) {
    if (file.text.empty()) file.results.clear();
    if (file.text.empty() || file.requirements().empty() ||
        (file.text == file.tried && !file.results.empty() && file.strays.empty()))
      continue;
    due.push_back(&file);
    ids.append_range(file.requirements());
    ids.append_range(texts_at(file.asked, "retired"));
  }
  if (due.empty()) return {};
  EZ_ASSIGN(const checks::CheckRun ran,
            run_example_files(job, git, job.item.goal->commit, due, "the examples run: "));
  job.log.append(ran.text);
  for (JudgedFile* file : due) {
    read_example_results(ran, *file);
    drop_passes_without_assertion(*file);
    file->strays = stray_failures(ran, ids);
    file->unproven.clear();
  }
  return find_unproven(job, git, std::move(due));
}

}  // namespace ez::agents
