#include "checks/reading/protected_paths.h"

#include <fnmatch.h>
#include <re2/re2.h>

#include <algorithm>

#include "base/path_glob.h"
#include "base/re2_text.h"
#include "checks/reading/check_text.h"
#include "languages/ecosystem.h"
#include "languages/syntax/syntax.h"

namespace ez::agents::checks {
namespace {

constexpr std::string_view kSnapshotPatterns =
    "__snapshots__/ __image_snapshots__/ __file_snapshots__/ *-snapshots/ *.snap *.snap.* *.snapshot "
    "*.ambr *.approved.* *.verified.* *.golden *.golden.* *.expected *.stderr *.stdout";
// Projects also have sources with these names.
constexpr std::string_view kTestDataPatterns =
    "snapshots/ _snapshots/ golden/ goldens/ expected/ test-data/ test_data/ __fixtures__/ expected.* "
    "expected[_-]* *[._-]expected.* golden.* golden_* *_golden.*";

std::string patterns_of_all(std::string_view languages::Ecosystem::*member) {
  std::string all;
  for (const std::string_view pattern : languages::list_of_all(member)) {
    if (!languages::is_listed(all, pattern)) all.append(all.empty() ? "" : " ").append(pattern);
  }
  return all;
}

bool matches_any(std::string_view patterns, std::string_view path) {
  if (patterns == kTestDataPatterns && languages::is_program(path)) return false;
  return std::ranges::any_of(words_of(patterns, " "),
                             [&](std::string_view pattern) { return matches_path(pattern, path); });
}

FileRole conventional_role(std::string_view path) {
  for (const Convention& convention : conventions()) {
    if (matches_any(convention.patterns, path)) return convention.role;
  }
  return FileRole::kSource;
}

}  // namespace

std::span<const Convention> conventions() {
  using languages::Ecosystem;
  static const std::vector<Convention> all = {
      {FileRole::kGenerated, "caches and installed tools", patterns_of_all(&Ecosystem::generated_files)},
      {FileRole::kSetting, "CI files",
       "/.github/workflows/ /.github/actions/ .gitlab-ci.yml /.circleci/ /.forgejo/ /.buildkite/ Jenkinsfile "
       "azure-pipelines.yml .travis.yml /.ez/ /.devcontainer/"},
      {FileRole::kSetting, "settings of test tools", patterns_of_all(&Ecosystem::test_settings)},
      {FileRole::kSetting, "settings of linters", patterns_of_all(&Ecosystem::linter_settings)},
      {FileRole::kBuild, "build files, but for the names of new sources",
       patterns_of_all(&Ecosystem::build_files)},
      {FileRole::kManifest, "manifests, but for their dependencies",
       patterns_of_all(&Ecosystem::protected_manifests)},
      {FileRole::kLock, "lock files, unless a manifest changes with them",
       patterns_of_all(&Ecosystem::protected_locks)},
      {FileRole::kTest, "tests", patterns_of_all(&Ecosystem::test_files)},
      {FileRole::kTest, "snapshots", std::string(kSnapshotPatterns)},
      {FileRole::kTest, "golden files and test data, but for programs", std::string(kTestDataPatterns)}};
  return all;
}

bool is_snapshot(std::string_view path) { return matches_any(kSnapshotPatterns, path); }

bool is_test_data(std::string_view path) {
  return matches_path("testdata/", path) || matches_any(kTestDataPatterns, path);
}

bool is_pipeline_file(std::string_view path) {
  return path == ".gitlab-ci.yml" ||
         (path.starts_with(".github/workflows/") && (path.ends_with(".yml") || path.ends_with(".yaml")));
}

bool matches_path(std::string_view pattern, std::string_view path) {
  const bool folders_only = pattern.ends_with('/');
  if (folders_only) pattern.remove_suffix(1);
  const bool from_top = contains(pattern, "/");
  if (pattern.starts_with("./")) pattern.remove_prefix(1);
  if (pattern.starts_with('/')) pattern.remove_prefix(1);
  // Hundreds of patterns are tried on each path, and their first plain text rules out nearly all.
  const std::string_view plain = pattern.substr(std::min(pattern.find_first_not_of('*'), pattern.size()));
  if (!from_top && !contains(path, plain.substr(0, plain.find_first_of("*?[\\")))) return false;
  const std::string glob(pattern);
  for (std::size_t at = 0; at < path.size();) {
    const std::size_t end = std::min(path.find('/', at), path.size());
    if (end == path.size() && folders_only) break;
    if (from_top ? matches_glob(glob, path.substr(0, end))
                 : ::fnmatch(glob.c_str(), std::string(path.substr(at, end - at)).c_str(), 0) == 0)
      return true;
    at = end + 1;
  }
  return false;
}

std::vector<std::string> patterns_of_verify(std::string_view verify, std::string_view search_path) {
  // Any other file that a check names is what it looks at.
  static const RE2 kScript(R"((?:[\w.-]+/)*(?:[\w-]+[_-]|run)?(?:checks?|tests?|verify|lint|ci))"
                           R"((?:[_-][\w-]+)?(?:\.(?:sh|bash|py|[cm]?js|rb|pl))?)");
  const bool makes = contains(verify, "make ");  // a file `test` would make that target up to date
  std::vector<std::string> patterns;
  for (std::string_view word : words_of(verify, " \t\r\n;&|()<>\"'")) {
    for (const languages::Ecosystem& one : languages::all_ecosystems()) {
      if (one.stand_ins != nullptr) std::ranges::move(one.stand_ins(word), std::back_inserter(patterns));
    }
    if ((makes || word.find_first_of("./") != std::string_view::npos) &&
        RE2::FullMatch(re2_text(word), kScript)) {
      if (word.starts_with("./")) word.remove_prefix(2);
      patterns.push_back("/" + std::string(word));
    }
  }
  constexpr std::string_view kTree = "/workspace/";
  for (std::string_view folder : words_of(search_path, ":")) {
    if (folder.starts_with(kTree)) folder.remove_prefix(kTree.size());
    if (folder.starts_with("./")) folder.remove_prefix(2);
    if (folder.ends_with('/')) folder.remove_suffix(1);
    if (!folder.empty() && !folder.starts_with('/')) patterns.push_back("/" + std::string(folder) + "/");
  }
  return patterns;
}

ProtectedPaths::ProtectedPaths(const orchestration::CheckRules& rules, std::string_view verify,
                               std::string_view search_path)
    : protect_(rules.protect),
      doctests_(contains(verify, "doctest")),
      patterns_(rules.patterns),
      of_verify_(patterns_of_verify(verify, search_path)) {}

std::string_view ProtectedPaths::own_pattern(std::string_view path) const {
  std::string_view found;
  for (const std::string_view pattern : patterns_) {
    if (matches_path(pattern.substr(pattern.starts_with('!') ? 1 : 0), path)) found = pattern;
  }
  return found;
}

FileRole ProtectedPaths::role_of(std::string_view path) const {
  const FileRole role = conventional_role(path);
  if (role == FileRole::kTest || role == FileRole::kGenerated) return role;
  // What the task names itself is protected whole, also a manifest.
  if (const std::string_view own = own_pattern(path); !own.empty() && !own.starts_with('!'))
    return FileRole::kSetting;
  const bool of_verify = std::any_of(of_verify_.begin(), of_verify_.end(),
                                     [&](const std::string& pattern) { return matches_path(pattern, path); });
  return of_verify ? FileRole::kSetting : role;
}

bool ProtectedPaths::protects(std::string_view path) const {
  return !is_freed(path) && role_of(path) != FileRole::kSource;
}

bool ProtectedPaths::is_check_script(std::string_view path) const {
  return languages::is_program(path) && std::ranges::count(of_verify_, "/" + std::string(path)) > 0;
}

bool ProtectedPaths::is_freed(std::string_view path) const {
  return !protect_ || own_pattern(path).starts_with('!');
}

}  // namespace ez::agents::checks
