#include "environments/guess.h"

#include <algorithm>
#include <map>
#include <set>

#include "environments/installers.h"

namespace ez::environments {
namespace {

constexpr std::size_t kMaxPassedOver = 10;  // that are named
constexpr std::size_t kMaxLookedFolders = 40;

constexpr std::string_view kLockFiles[] = {
    "pnpm-lock.yaml", "yarn.lock",   "package-lock.json", "npm-shrinkwrap.json", "bun.lock", "bun.lockb",
    "uv.lock",        "poetry.lock", "requirements.txt",  "Cargo.lock",          "go.sum"};
struct Manifest {
  std::string_view language;
  std::string_view file;
};
constexpr Manifest kManifests[] = {{"JavaScript", "package.json"},
                                   {"Python", "pyproject.toml"},
                                   {"Python", "setup.py"},
                                   {"Rust", "Cargo.toml"},
                                   {"Go", "go.mod"},
                                   {"Java", "pom.xml"},
                                   {"Java", "build.gradle"},
                                   {"Java", "build.gradle.kts"},
                                   {"Java", "settings.gradle"},
                                   {"Java", "settings.gradle.kts"}};
// More files that decide what is installed.
constexpr std::string_view kSettingsFiles[] = {
    ".npmrc",          ".yarnrc.yml",          "pnpm-workspace.yaml",
    ".python-version", "requirements-dev.txt", "gradle.lockfile"};
constexpr std::string_view kWithoutInstaller[] = {"Pipfile.lock",  "pdm.lock",      "environment.yml",
                                                  "Gemfile.lock",  "composer.lock", "mix.lock",
                                                  "conanfile.txt", "vcpkg.json",    "deno.lock"};
// Projects in these are not what the repository's own tests need.
constexpr std::string_view kSideFolders[] = {
    "bench",    "benches",      "benchmark",   "benchmarks", "demo",      "demos",
    "doc",      "docs",         "example",     "examples",   "external",  "fixtures",
    "fuzz",     "node_modules", "sample",      "samples",    "templates", "test",
    "testdata", "tests",        "third_party", "vendor",     "website",   "playground"};

template <typename List>
bool is_among(const List& list, std::string_view name) {
  return std::find(std::begin(list), std::end(list), name) != std::end(list);
}

// `folder` ends with a slash.
bool is_side_folder(std::string_view folder) {
  for (std::size_t end = folder.find('/'); end != std::string_view::npos; end = folder.find('/')) {
    if (folder[0] == '.' || is_among(kSideFolders, folder.substr(0, end))) return true;
    folder.remove_prefix(end + 1);
  }
  return false;
}

class Guesser {
 public:
  explicit Guesser(const GuessSources& sources)
      : from_(sources), files_(sources.files.begin(), sources.files.end()) {}

  Guess guess() {
    std::set<std::string> folders = {""};  // each ends with a slash, and comes before those in it
    for (const std::string& path : files_) {
      const std::string folder = path.substr(0, path.rfind('/') + 1);
      const std::string name = path.substr(folder.size());
      if (is_among(kWithoutInstaller, name) && !is_side_folder(folder))
        pass_over(path, "ez knows no installer for it");
      if (is_among(kLockFiles, name) || is_outermost_manifest(folder, name)) folders.insert(folder);
    }
    for (const std::string& folder : folders) look_into(folder);
    write_scripts();
    if (passed_over_ > kMaxPassedOver)
      out_.notes.push_back(std::to_string(passed_over_ - kMaxPassedOver) + " more files are passed over");
    return std::move(out_);
  }

 private:
  // Members of a workspace and modules of a build are installed with the project around them.
  [[nodiscard]] bool is_inside_project(std::string folder, std::string_view language) const {
    while (!folder.empty()) {
      folder.pop_back();
      folder.erase(folder.rfind('/') + 1);
      const auto is_here = [&](const Manifest& one) {
        return one.language == language && files_.contains(folder + std::string(one.file));
      };
      if (std::ranges::any_of(kManifests, is_here)) return true;
    }
    return false;
  }

  [[nodiscard]] bool is_outermost_manifest(const std::string& folder, std::string_view name) const {
    return std::ranges::any_of(kManifests, [&](const Manifest& one) {
      return one.file == name && !is_side_folder(folder) && !is_inside_project(folder, one.language);
    });
  }

  void pass_over(const std::string& path, const std::string& why) {
    if (++passed_over_ <= kMaxPassedOver)
      out_.notes.push_back(path + " is not installed: " + why + "; a `setup` can install it");
  }

  void pass_over_folder(const std::string& folder, const std::string& why) {
    const auto name = [&](std::string_view file) {
      const std::string path = folder + std::string(file);
      const bool passed = files_.contains(path) && !is_among(out_.key, path);
      if (passed) pass_over(path, why);
      return passed;
    };
    if (std::ranges::count_if(kLockFiles, name) > 0) return;
    for (const Manifest& one : kManifests) {
      if (is_outermost_manifest(folder, one.file)) name(one.file);
    }
  }

  InstallPlace place_of(const std::string& folder) {
    InstallPlace place;
    place.files.has = [this, folder](const std::string& name) { return files_.contains(folder + name); };
    place.files.text = [this, folder](const std::string& name) -> std::string {
      const std::string path = folder + name;
      if (!files_.contains(path)) return "";
      if (!texts_.contains(path)) texts_[path] = from_.text(path);
      return texts_[path];
    };
    place.has_program = from_.has_program;
    place.commands = from_.commands;
    // The virtual environment at the top is the active one; folders share it unless the top has its own.
    place.owns_venv = folder.empty() || python_at_top_;
    place.venv = place.owns_venv ? ".venv" : "/workspace/.venv";
    place.has_python_tests = std::ranges::any_of(files_, [&](const std::string& path) {
      return path.starts_with(folder) && path.ends_with(".py") &&
             (path.compare(path.rfind('/') + 1, 5, "test_") == 0 || path.ends_with("_test.py"));
    });
    return place;
  }

  void look_into(const std::string& folder) {
    if (is_side_folder(folder))
      return pass_over_folder(folder, "its folder is taken for no part of the project");
    if (!is_project_folder(folder)) return pass_over_folder(folder, "its folder has an unusual name");
    if (below_top_ >= kMaxGuessFolders || ++looked_ > kMaxLookedFolders)
      return pass_over_folder(folder, "the repository has too many projects");
    const std::size_t before = chosen_.size();
    for (Installer& one : installers_of(place_of(folder))) {
      if (!one.locked && is_inside_project(folder, one.language)) continue;
      if (is_among(out_.key, folder + one.file)) continue;  // a list of the project around it
      if (!from_.has_program(one.program)) {
        out_.notes.push_back(
            folder + one.file + " asks for " + one.program +
            ", which is not on the PATH of tasks; install it, or name its folder with --show");
        continue;
      }
      python_at_top_ = python_at_top_ || (folder.empty() && one.language == "Python");
      add_key(folder + one.file);
      for (const std::string& file : one.key) add_key(folder + file);
      chosen_.emplace_back(folder, std::move(one));
    }
    if (chosen_.size() == before) return;
    if (!folder.empty()) ++below_top_;
    for (const Manifest& one : kManifests) add_key(folder + std::string(one.file));
    for (const std::string_view name : kSettingsFiles) add_key(folder + std::string(name));
  }

  void add_key(const std::string& path) {
    if (files_.contains(path) && !is_among(out_.key, path)) out_.key.push_back(path);
  }

  void write_scripts() {
    for (const auto& [folder, one] : chosen_) {
      const std::string enter = "(cd './" + folder + "' && ";
      const std::string setup = folder.empty() ? one.setup : enter + one.setup + ")";
      // One project that cannot be installed does not cost the others their packages.
      const bool needed = (folder.empty() && one.locked) || (chosen_.size() == 1 && !from_.failure_stops);
      out_.setup += needed ? setup + " || exit\n" : or_pass_over(setup, folder + one.file) + "\n";
      if (!one.build.empty()) out_.build += folder.empty() ? one.build : enter + "{\n" + one.build + "\n})";
      if (!one.build.empty()) out_.build += "\n";
      out_.title += (out_.title.empty() ? "" : "; ") + one.title + (folder.empty() ? "" : " in " + folder);
      out_.build_leaves_programs = out_.build_leaves_programs || one.leaves_programs;
      if (!is_among(out_.network, one.network)) out_.network.emplace_back(one.network);
      out_.offline.insert(out_.offline.end(), one.offline.begin(), one.offline.end());
    }
  }

  const GuessSources& from_;
  const std::set<std::string> files_;
  std::map<std::string, std::string> texts_;
  std::vector<std::pair<std::string, Installer>> chosen_;
  std::size_t looked_ = 0;
  std::size_t below_top_ = 0;
  std::size_t passed_over_ = 0;
  bool python_at_top_ = false;
  Guess out_;
};

}  // namespace

Guess guess(const GuessSources& sources) { return Guesser(sources).guess(); }

bool is_project_folder(std::string_view folder) {
  return !is_side_folder(folder) &&
         std::ranges::none_of(folder, [](unsigned char c) { return c == '\'' || c == '\\' || c < ' '; });
}

std::vector<std::string> guess_names() {
  std::vector<std::string> names(std::begin(kLockFiles), std::end(kLockFiles));
  names.insert(names.end(), std::begin(kSettingsFiles), std::end(kSettingsFiles));
  for (const Manifest& one : kManifests) names.emplace_back(one.file);
  return names;
}

}  // namespace ez::environments
