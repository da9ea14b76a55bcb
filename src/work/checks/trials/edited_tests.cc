#include "checks/trials/edited_tests.h"

#include <algorithm>
#include <charconv>

#include "base/value_members.h"
#include "checks/reading/check_text.h"
#include "checks/results/test_comparison.h"
#include "checks/run/clean_check.h"
#include "checks/trials/owners_tests.h"

namespace ez::agents::checks {
namespace {

bool is_reported_in(const TestResult& test, const std::string& path) {
  return has_whole_word(test.suite, file_stem(path));
}

}  // namespace

EditedTests::EditedTests(const Workplace& place, const WorkChanges& changes)
    : verify_(place.item().verify),
      is_of_job_(place.item().job.is_change()),
      git_(*place.workspace().git()),
      paths_(protected_paths_of(place.item())),
      changes_(changes),
      edits_(changes.test_edits()) {
  for (const TestEdit& edit : edits_) {
    by_title_[edit.title].push_back(&edit);
    if (edit.kind == TestEdit::Kind::kCase) by_name_.emplace(bare_test_name(edit.name), &edit);
  }
  if (!edits_.empty()) find_own_edits(list_at(place.item().checks, "request_work"));
  const std::string merged(member_at(place.item().conversation, "follow_up").string_or("parent", ""));
  if (!is_object_id(merged)) return;
  // Where that work cannot be read, nothing counts as accepted.
  const Result<std::string> start = git_.text({"merge-base", changes.base(), merged});
  if (!start.ok() || *start == merged) return;
  Result<WorkChanges> read = WorkChanges::read(git_, paths_, *start, merged);
  if (!read.ok()) return;
  accepted_.emplace(std::move(*read));
  for (const TestEdit& edit : accepted_->test_edits()) accepted_bodies_[edit.title].push_back(edit.body);
  for (const WorkFile& file : accepted_->files()) accepted_files_[file.path] = file.new_mode + file.new_blob;
}

// Where that work cannot be read, its tests stay protected.
void EditedTests::find_own_edits(const Value::List& request_work) {
  std::set<std::string> added;
  std::set<std::pair<std::string, std::string>> versions;  // path and blob of files that nobody else wrote to
  for (const Value& work : request_work) {
    const std::string base(work.string_or("base", "")), commit(work.string_or("commit", ""));
    if (!is_object_id(base) || !is_object_id(commit)) continue;
    const Result<WorkChanges> read = WorkChanges::read(git_, paths_, base, commit);
    if (!read.ok()) continue;
    added.insert(read->tests().added.begin(), read->tests().added.end());
    // A new file may have taken earlier tests in.
    const bool only_adds =
        read->tests().moved_into.empty() && std::ranges::none_of(read->files(), [&](const WorkFile& file) {
          return file.guarded && !file.is_new() && !versions.contains({file.path, file.old_blob});
        });
    for (const WorkFile& file : read->files()) {
      if (only_adds && file.role == FileRole::kTest && file.guarded)
        versions.emplace(file.path, file.new_blob);
    }
  }
  const auto is_own = [&](const TestEdit* edit) {
    const auto file = std::ranges::find(changes_.files(), edit->old_file, &WorkFile::path);
    const bool in_own_file =
        file != changes_.files().end() && versions.contains({file->path, file->old_blob});
    // A script that `verify` names is the check itself.
    if (edit->kind == TestEdit::Kind::kScript && contains(verify_, file_name(edit->old_file))) return false;
    return (in_own_file || (added.contains(edit->title) && !edit->has_namesake)) &&
           (is_of_job_ || edit->body.empty());
  };
  for (const auto& [title, edits] : by_title_) {
    if (!request_work.empty() && std::ranges::all_of(edits, is_own)) own_.insert(title);
  }
}

Status EditedTests::leave_to_judge(const CheckRun& before) {
  std::set<std::string> red_files;
  for (const TestResult& test : before.failures()) {
    if (const TestEdit* edit = edit_of(test, *before.tests)) red_files.insert(edit->old_file);
  }
  for (const WorkFile& file : changes_.files()) {
    if (file.role != FileRole::kTest || red_files.contains(file.path)) continue;
    EZ_ASSIGN(const bool is_owners, edits_owners_tests(git_, paths_, changes_.base(), file, edits_));
    if (!is_owners) judged_files_.insert(file.path);
  }
  for (const TestEdit& edit : edits_) {
    if (judged_files_.contains(edit.old_file)) own_.insert(edit.title);
  }
  for (const auto* titles : {&changes_.tests().deleted, &changes_.tests().weakened}) {
    for (const std::string& title : *titles) {
      if (judged_files_.contains(title.substr(0, title.find("::")))) own_.insert(title);
    }
  }
  return {};
}

bool EditedTests::note_if_own(const std::string& title) {
  if (own_.contains(title)) noted_own_.insert(title);
  return own_.contains(title);
}

EditedTests::Edits EditedTests::titled(const std::string& title) const {
  const auto found = by_title_.find(title);
  return found == by_title_.end() ? Edits() : found->second;
}

const TestEdit* EditedTests::edit_of(const TestResult& test, const TestResults& results) const {
  const std::string_view bare = bare_test_name(test.name);
  // Some runners put the names of its groups in front, and some sources that of its suite.
  const std::string whole = test.suite + "." + std::string(bare);
  for (std::string_view name = whole;; name.remove_prefix(name.find_first_of(". ") + 1)) {
    for (auto [at, end] = by_name_.equal_range(name); at != end; ++at) {
      const std::string& path = at->second->old_file;
      const auto fits_better = [&](const TestResult& other) {
        return contains(other.name, name) && is_reported_in(other, path);
      };
      if (is_reported_in(test, path) || std::ranges::none_of(results.tests, fits_better)) return at->second;
    }
    if (name.find_first_of(". ") == name.npos) return nullptr;
  }
}

Finding EditedTests::at(Finding finding, const std::string& title) const {
  const Edits edits = titled(title);
  const std::string file = edits.empty() ? title.substr(0, title.find("::")) : edits.front()->file;
  finding.locations = {edits.empty() ? verdict::Location{file, changes_.first_changed_line(file)}
                                     : verdict::Location{file, edits.front()->line, edits.front()->end_line}};
  finding.tests = {title};
  for (const TestEdit* edit : edits) finding.lines += edit->lines;
  return finding;
}

Finding EditedTests::at_unedited(Finding finding, const TestResult& test) const {
  finding.tests = {test.id()};
  GitCall search;
  search.arguments = {"grep", "-nzwIF", "-e", std::string(bare_test_name(test.name)), changes_.work(), "--"};
  const Result<ProcessOutcome> found = git_.run(search);
  if (!found.ok()) return finding;
  std::vector<verdict::Location> places;
  for (const std::string_view line : lines_of(found->out)) {
    const auto fields = words_of(line, std::string_view("\0", 1));  // "commit:path", number, text
    if (fields.size() < 3) continue;
    verdict::Location placed;
    placed.file = fields[0].substr(fields[0].find(':') + 1);
    std::from_chars(fields[1].data(), fields[1].data() + fields[1].size(), placed.line);
    if (paths_.role_of(placed.file) != FileRole::kTest) continue;
    if (is_reported_in(test, placed.file)) {
      places = {placed};
      break;
    }
    places.push_back(std::move(placed));
  }
  if (!places.empty() && places.front().file == places.back().file) finding.locations = {places.front()};
  return finding;
}

bool EditedTests::is_accepted(const std::string& title) const {
  const auto bodies = accepted_bodies_.find(title);
  return bodies != accepted_bodies_.end() &&
         std::ranges::equal(titled(title), bodies->second, {}, &TestEdit::body);
}

bool EditedTests::note_if_accepted(const std::string& title) {
  if (is_accepted(title)) noted_.insert(title);
  return noted_.contains(title);
}

bool EditedTests::is_accepted(const WorkFile& file) const {
  const auto found = accepted_files_.find(file.path);
  return found != accepted_files_.end() && found->second == file.new_mode + file.new_blob;
}

EditedTests::Edits EditedTests::causes_of(const CheckRun& earlier, const CheckRun& work) const {
  std::set<const TestEdit*> causes;
  for (const TestResult& test : earlier.tests ? earlier.tests->with(TestOutcome::kFailed) : TestList()) {
    if (lists_test(work.old_failures, test) || lists_test(work.flaky, test)) continue;
    if (const TestEdit* edit = edit_of(test, *earlier.tests)) {
      causes.insert(edit);
    } else if (work.tests && work.tests->find(test) != nullptr) {
      return {};
    }
  }
  const auto was_tried = [&](const TestResult& test) {
    return earlier.tests->find(test) != nullptr || is_among_titles(changes_.tests().added, test);
  };
  const bool names_all =
      !causes.empty() && earlier.lists_all_tests() && work.lists_all_tests() &&
      std::ranges::none_of(causes, &TestEdit::has_namesake) &&
      std::ranges::all_of(earlier.only.empty() ? work.tests->tests : earlier.only, was_tried);
  if (names_all) return {causes.begin(), causes.end()};
  // Any edit may be the cause. New code around the tests could make one pass that was not seen to fail.
  std::set<std::string> unclear;
  for (const TestEdit& edit : edits_) {
    if (edit.kind == TestEdit::Kind::kHelper && edit.adds_statements && !is_accepted(edit.title))
      unclear.insert(edit.old_file);
  }
  Edits possible;
  for (const TestEdit& edit : edits_) {
    if (edit.kind != TestEdit::Kind::kHelper && !unclear.contains(edit.old_file)) possible.push_back(&edit);
  }
  return possible;
}

std::set<std::string> EditedTests::open_to_review(const CheckRun& before, const CheckRun& work) const {
  std::set<std::string> green, red;
  bool turned_green = !before.passed();
  const TestResults none;
  const TestResults& results = before.tests ? *before.tests : none;
  for (const TestResult& test : results.tests) {
    const bool failed = test.outcome == TestOutcome::kFailed;
    turned_green = turned_green || (failed && !lists_test(work.old_failures, test));
    if (const TestEdit* edit = edit_of(test, results)) (failed ? red : green).insert(edit->title);
  }
  std::set<std::string> open, losing_files;
  for (const TestEdit& edit : edits_) {
    const bool is_gone = edit.body.empty();
    if (edit.kind == TestEdit::Kind::kCase && is_gone) losing_files.insert(edit.old_file);
    // Helpers may leave with their tests. A script that `verify` names is the check itself.
    const bool is_test =
        edit.kind == TestEdit::Kind::kHelper
            ? is_gone && edit.name.empty() && losing_files.contains(edit.old_file)
            : edit.kind != TestEdit::Kind::kScript || !contains(verify_, file_name(edit.old_file));
    if (is_test && !red.contains(edit.title) && (!turned_green || green.contains(edit.title)))
      open.insert(edit.title);
  }
  return open;
}

}  // namespace ez::agents::checks
