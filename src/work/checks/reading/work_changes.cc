#include "checks/reading/work_changes.h"

#include <algorithm>
#include <array>
#include <set>

#include "base/as_text.h"
#include "base/shortened.h"
#include "checks/reading/check_text.h"
#include "checks/reading/inline_tests.h"
#include "checks/reading/project_files.h"
#include "checks/reading/test_reader.h"
#include "checks/reading/tree_edits.h"
#include "git/workspace/changes.h"
#include "languages/ecosystem.h"
#include "orchestration/file/environment.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxListing = 256 << 20;
constexpr std::size_t kMaxStubFiles = 100;

// When git cannot tell, it does.
Result<bool> code_uses_any(const Git& git, const std::string& commit, const std::set<std::string>& names) {
  GitCall call;
  call.arguments = {"grep", "-qwIF"};
  for (const std::string& name : names) call.arguments.insert(call.arguments.end(), {"-e", name});
  call.arguments.insert(call.arguments.end(), {commit, "--", ":(exclude)*.md", ":(exclude)*.rst"});
  EZ_ASSIGN(const ProcessOutcome found, git.run(call));
  return found.exit_code != 1;
}

// The text of a build file without the words that name those files.
std::string without_names(std::string_view text, const std::vector<std::string>& paths) {
  std::set<std::string_view> names;
  for (const std::string& path : paths) names.insert(file_name(path));
  std::string out;
  const char* copied = text.data();
  for (const std::string_view word : words_of(text, " \t\r\n\\()")) {
    if (!names.contains(file_name(word))) continue;
    out.append(copied, word.data());
    copied = word.data() + word.size();
  }
  return out.append(copied, text.data() + text.size());
}

// All of them when none does.
std::string hunks_that_remove(const std::string& patch) {
  std::string out;
  for (std::size_t at = 0, end = 0; at < patch.size(); at = end) {
    end = std::min(patch.find("\n@@ ", at), patch.size() - 1) + 1;
    const std::string_view hunk = std::string_view(patch).substr(at, end - at);
    if (contains(hunk, "\n-")) out += hunk;
  }
  return out.empty() ? patch : out;
}

}  // namespace

Result<WorkChanges> WorkChanges::read(const Git& git, const ProtectedPaths& paths, const std::string& base,
                                      const std::string& work) {
  WorkChanges out(git, paths);
  out.base_ = base;
  out.work_ = work;
  EZ_ASSIGN(const std::vector<Change> changes, diff_trees(git, base, work));
  for (const Change& change : changes) {
    WorkFile file{change, paths.role_of(change.path), paths.protects(change.path), change.old_blob, false, "",
                  false};
    if (file.role == FileRole::kSource && file.is_new() && file.new_mode == kProgramMode) {
      // A program that comes ready made may keep the check from building its own.
      EZ_ASSIGN(const std::string text, blob_text(git, file.new_mode, file.new_blob));
      if (text.starts_with("\177ELF") || text == file.new_blob) {
        file.role = FileRole::kGenerated;
        file.guarded = !paths.is_freed(file.path);
      }
    }
    out.files_.push_back(std::move(file));
  }
  EZ_TRY(out.compare_test_files());
  EZ_TRY(out.free_project_files());
  return out;
}

Result<WorkChanges::Texts> WorkChanges::texts_of(const WorkFile& file) const {
  EZ_ASSIGN(std::string before, blob_text(*git_, file.old_mode, file.old_blob));
  EZ_ASSIGN(std::string after, blob_text(*git_, file.new_mode, file.new_blob));
  return Texts{std::move(before), std::move(after)};
}

Status WorkChanges::free_project_files() {
  const std::vector<std::string> sources =
      paths([](const WorkFile& file) { return file.is_new() && file.role == FileRole::kSource; });
  const std::vector<std::string> new_tests =
      paths([](const WorkFile& file) { return file.is_new() && file.role == FileRole::kTest; });
  bool takes_manifest = false;
  for (WorkFile& file : files_) {
    const bool manifest = file.role == FileRole::kManifest;
    if (file.guarded && is_file_mode(file.new_mode) && (manifest || file.role == FileRole::kBuild)) {
      EZ_ASSIGN(const Texts text, texts_of(file));
      if (manifest) {
        static const auto hiding = languages::list_of_all(&languages::Ecosystem::hiding_manifests);
        const bool hides_tests =
            file.is_new() && contains(file.path, "/") && languages::fits_any(hiding, file_name(file.path));
        file.guarded = hides_tests || !keeps_check_settings(file.path, text.before, text.after);
      } else if (std::string kept =
                     with_new_sources(text.before, without_names(text.after, new_tests), sources);
                 !file.is_new() && kept != text.before) {
        file.guarded = kept != text.after;
        EZ_ASSIGN(file.kept_blob, stored_blob(*git_, std::move(kept)));
      }
    }
    if (file.guarded && is_file_mode(file.new_mode) && file.path == orchestration::kEnvironmentFile) {
      EZ_ASSIGN(const Texts text, texts_of(file));
      file.guarded = !only_declares_product(text.before, text.after);
    }
    takes_manifest = takes_manifest || (manifest && !file.guarded);
  }
  for (WorkFile& file : files_) {
    if (file.role == FileRole::kLock && takes_manifest) file.guarded = false;
  }
  return {};
}

Status WorkChanges::split_source(WorkFile& file, const TestFile& before, const TestFile& after) const {
  if (before.outline.regions.empty() && after.outline.regions.empty()) return {};
  file.changes_only_tests = !differs_beside_tests(before, after);
  if (after.text.empty()) return {};
  if (EarlierTests earlier = with_earlier_tests(before, after);
      earlier.text != after.text && !paths_->is_freed(file.path)) {
    file.has_inline_tests = true;
    file.guarded = earlier.were_changed;
    EZ_ASSIGN(file.kept_blob, stored_blob(*git_, std::move(earlier.text)));
  }
  if (std::string later = with_later_tests(before, after); !before.text.empty() && later != before.text) {
    EZ_ASSIGN(file.later_tests_blob, stored_blob(*git_, std::move(later)));
  }
  return {};
}

Status WorkChanges::compare_test_files() {
  std::vector<WorkFile*> holders;
  std::vector<FileVersions> versions;
  for (WorkFile& file : files_) {
    if (!may_hold_tests(*paths_, file.path)) continue;
    holders.push_back(&file);
    versions.push_back({file.path,
                        {is_file_mode(file.old_mode) ? file.old_blob : std::string(),
                         is_file_mode(file.new_mode) ? file.new_blob : std::string()}});
  }
  EZ_ASSIGN(auto read, read_tests(*git_, *paths_, base_, versions, 2));
  if (!read) {
    if (!paths([&](const WorkFile& file) { return !paths_->is_freed(file.path); }).empty())
      tests_.weakened.emplace_back("more tests than can be compared");
    return {};
  }
  std::array<TestFiles, 2> guarded, freed;
  for (std::size_t i = 0; i < holders.size(); ++i) {
    WorkFile& file = *holders[i];
    const bool is_freed = paths_->is_freed(file.path);
    if (file.role == FileRole::kSource && (*read)[0][i].host != TestHost::kSource) {
      file.role = FileRole::kTest;
      file.guarded = !is_freed;
    } else if (file.role == FileRole::kSource) {
      EZ_TRY(split_source(file, (*read)[0][i], (*read)[1][i]));
    }
    for (const std::size_t side : {0U, 1U})
      (is_freed ? freed : guarded)[side].push_back(std::move((*read)[side][i]));
  }
  if (NewNames names = follow_renames(guarded[0], guarded[1]); !names.empty()) {
    std::set<std::string> old_names;
    for (const auto& [old_name, name] : names) old_names.insert(old_name);
    EZ_ASSIGN(const bool still_used, code_uses_any(*git_, work_, old_names));
    if (!still_used) new_names_ = std::move(names);
  }
  tests_ = compare_tests(guarded[0], guarded[1]);
  const TestChanges more = compare_tests(freed[0], freed[1]);
  tests_.added.insert(tests_.added.end(), more.added.begin(), more.added.end());
  std::ranges::copy(more.without_assertion, std::back_inserter(tests_.without_assertion));
  tests_.added_in_source = tests_.added_in_source || more.added_in_source;
  RetiredTests retired = retired_tests(guarded[0], guarded[1], tests_);
  guarded_tests_ = std::make_shared<const std::array<TestFiles, 2>>(std::move(guarded));
  if (retired.names.empty()) return {};
  EZ_ASSIGN(const bool used, code_uses_any(*git_, work_, retired.names));
  if (!used) retired_ = std::move(retired);
  return {};
}

std::vector<TestEdit> WorkChanges::test_edits() const {
  if (!guarded_tests_) return {};
  return checks::test_edits((*guarded_tests_)[0], (*guarded_tests_)[1]);
}

std::int64_t WorkChanges::first_changed_line(const std::string& path) const {
  const auto file = std::ranges::find(files_, path, &WorkFile::path);
  if (file == files_.end()) return 0;
  const Result<Texts> text = texts_of(*file);
  if (!text.ok()) return 1;
  const auto differs = std::ranges::mismatch(text->before, text->after).in2;
  const bool is_cut_off = differs == text->after.end() && text->after.ends_with('\n');
  return std::count(text->after.begin(), differs, '\n') + (is_cut_off ? 0 : 1);
}

std::vector<std::string> WorkChanges::paths(const Filter& which) const {
  std::vector<std::string> out;
  for (const WorkFile& file : files_) {
    if (which(file)) out.push_back(file.path);
  }
  return out;
}

Result<std::string> WorkChanges::diff(const Filter& which, std::size_t max_bytes,
                                      const Filter& only_losses) const {
  const std::vector<std::string> cut = only_losses ? paths(only_losses) : std::vector<std::string>();
  const std::vector<std::string> listed = paths(which);
  const std::set<std::string> wanted(listed.begin(), listed.end());
  EZ_ASSIGN(const Changes changes, read_changes(*git_, base_, work_));
  std::string out;
  for (const FileChange& file : changes.files) {
    if (!wanted.contains(file.path) && !wanted.contains(file.old_path)) continue;
    out += "--- " + (file.old_path.empty() ? "" : file.old_path + " -> ") + file.path + "\n";
    const std::string patch = file.binary ? "(binary)\n" : file.patch.value_or("(too large to show)\n");
    out += std::ranges::count(cut, file.path) > 0 ? hunks_that_remove(patch) : patch;
    if (!out.ends_with('\n')) out += '\n';
  }
  return shortened(as_text(out), max_bytes);
}

Result<std::string> WorkChanges::without(const Filter& which) const {
  if (paths(which).empty()) return work_;
  std::string entries;
  for (const WorkFile& file : files_) {
    if (file.has_inline_tests) {
      entries += index_entry(work_, file.new_mode, file.kept_blob, file.path);
    } else if (which(file)) {
      entries += index_entry(work_, file.old_mode, file.kept_blob, file.path);
    }
  }
  return edited_commit(*git_, work_, base_, std::move(entries));
}

Result<std::string> WorkChanges::renamed_without(const Filter& which) const {
  EZ_ASSIGN(const std::string commit, without(which));
  std::string entries;
  for (const WorkFile& file : files_) {
    if (!file.has_inline_tests && !(file.role == FileRole::kTest && which(file))) continue;
    const std::string& mode = file.has_inline_tests ? file.new_mode : file.old_mode;
    EZ_ASSIGN(const std::string text, blob_text(*git_, mode, file.kept_blob));
    std::string renamed = with_new_names(text, new_names_);
    if (renamed == text) continue;
    EZ_ASSIGN(const std::string blob, stored_blob(*git_, std::move(renamed)));
    entries += index_entry(commit, mode, blob, file.path);
  }
  return edited_commit(*git_, commit, base_, std::move(entries));
}

Result<std::string> WorkChanges::base_with_new_tests() const {
  std::string entries;
  for (const WorkFile& file : files_) {
    if (file.role != FileRole::kSource && file.role != FileRole::kGenerated) {
      entries += index_entry(base_, file.new_mode, file.new_blob, file.path);
    } else if (!file.later_tests_blob.empty()) {
      entries += index_entry(base_, file.old_mode, file.later_tests_blob, file.path);
    }
  }
  return edited_commit(*git_, base_, base_, std::move(entries));
}

Result<std::string> WorkChanges::with_broken(const std::string& path) const {
  EZ_ASSIGN(const std::string blob,
            stored_blob(*git_, ") this does not compile, and its example fails (\n\n>>> 1\n2\n"));
  return edited_commit(*git_, work_, base_, index_entry(work_, std::string(kRegularMode), blob, path));
}

Result<std::string> WorkChanges::with_texts(const std::map<std::string, std::string>& texts) const {
  std::string entries;
  for (const WorkFile& file : files_) {
    if (!texts.contains(file.path)) continue;
    EZ_ASSIGN(const std::string blob, stored_blob(*git_, texts.at(file.path)));
    entries += index_entry(work_, file.new_mode, blob, file.path);
  }
  return edited_commit(*git_, work_, base_, std::move(entries));
}

Result<std::string> WorkChanges::onto(const std::string& commit, const Filter& which) const {
  std::string entries;
  for (const WorkFile& file : files_) {
    if (which(file)) entries += index_entry(commit, file.new_mode, file.new_blob, file.path);
  }
  return edited_commit(*git_, commit, commit, std::move(entries));
}

Result<bool> WorkChanges::base_has_tests() const {
  GitCall call;
  call.arguments = {"ls-tree", "-r", "--name-only", "-z", base_};
  call.max_output_bytes = kMaxListing;
  EZ_ASSIGN(const std::string listing, git_->text(call));
  const std::vector<std::string> all = split_zero(listing);
  if (std::ranges::any_of(all,
                          [&](const std::string& path) { return paths_->role_of(path) == FileRole::kTest; }))
    return true;
  return has_inline_tests(*git_, *paths_, base_);
}

Result<std::string> WorkChanges::test_that_asks(const SpecialCase& special) const {
  GitCall call;
  call.arguments = {"grep", "-lzIF", "-e", special.input, "--and", "-e", special.answer, base_, "--"};
  EZ_ASSIGN(const ProcessOutcome found, git_->run(call));
  std::array<std::size_t, 2> opened{};                       // sources, test files
  for (const std::string& object : split_zero(found.out)) {  // "commit:path"
    std::string path = object.substr(object.find(':') + 1);
    if (!may_hold_tests(*paths_, path) || paths_->is_freed(path)) continue;
    const bool is_test = paths_->role_of(path) == FileRole::kTest;
    if (++opened[is_test ? 1 : 0] > kMaxListedNames) continue;
    EZ_ASSIGN(std::string test, blob_text(*git_, std::string(kRegularMode), object));
    if (!is_test) {
      const TestOutline outline = outline_of(path, test, TestHost::kSource, false);
      test.clear();
      for (const TestCase& inside : outline.cases) test += inside.body();
    }
    if (is_asked_by(special, test)) return path;
  }
  return std::string();
}

Result<std::vector<WorkChanges::Stub>> WorkChanges::stubs(std::string_view task) const {
  std::vector<Stub> out;
  std::size_t opened = 0;
  std::size_t searched = 0;
  for (const WorkFile& file : files_) {
    if (file.role != FileRole::kSource || ++opened > kMaxStubFiles) continue;
    EZ_ASSIGN(const Texts text, texts_of(file));
    if (text.after.find('\0') != std::string::npos) continue;
    for (const SpecialCase& special : special_cases(text.before, text.after)) {
      if (contains(task, special.input) && contains(task, special.answer)) continue;
      if (special.input.size() + special.answer.size() > 1'000 || ++searched > kMaxListedNames) continue;
      EZ_ASSIGN(const std::string test, test_that_asks(special));
      if (test.empty()) continue;
      out.push_back({file.path, static_cast<std::int64_t>(special.line),
                     file.path + ":" + std::to_string(special.line) + " gives " + special.answer + " for " +
                         special.input + ", just as " + test + " asks"});
    }
  }
  return out;
}

}  // namespace ez::agents::checks
