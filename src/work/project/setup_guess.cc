#include "project/setup_guess.h"
#include <algorithm>
#include <set>
#include "languages/ecosystem.h"
#include "languages/text.h"

namespace ez::project {
namespace {

using languages::Ecosystem;
using languages::Installer;
using languages::is_listed;
using languages::is_side_folder;
using languages::list_of_all;

constexpr std::size_t kMaxGuessFolders = 8;  // projects below the top that are installed
constexpr std::size_t kMaxPassedOver = 10;   // that are named
constexpr std::size_t kMaxLookedFolders = 40;

template <typename List>
bool is_among(const List& list, std::string_view name) {
  return std::find(std::begin(list), std::end(list), name) != std::end(list);
}

class Guesser {
 public:
  explicit Guesser(const GuessSources& sources) : from_(sources), tree_(sources.tree) {}

  Guess guess() {
    std::set<std::string> folders = {""};  // each ends with a slash, and comes before those in it
    const auto without_installer = list_of_all(&Ecosystem::without_installer);
    std::vector<std::string> unknown;
    for (const std::string& path : tree_.files()) {
      const std::string folder = path.substr(0, path.rfind('/') + 1);
      const std::string name = path.substr(folder.size());
      if (is_among(without_installer, name) && !is_side_folder(folder)) unknown.push_back(path);
      if (is_among(locks_, name) || is_outermost_manifest(folder, name)) folders.insert(folder);
    }
    for (const std::string& folder : folders) look_into(folder);
    for (const std::string& path : unknown) {
      if (!is_among(out_.key, path)) pass_over(path, "ez knows no installer for it");
    }
    write_scripts();
    write_renewal();
    if (passed_over_ > kMaxPassedOver)
      out_.notes.push_back(std::to_string(passed_over_ - kMaxPassedOver) + " more files are passed over");
    return std::move(out_);
  }

 private:
  // Members of a workspace and modules of a build are installed with the project around them.
  [[nodiscard]] bool is_inside_project(std::string folder, const Ecosystem& ecosystem) const {
    while (!folder.empty()) {
      folder.pop_back();
      folder.erase(folder.rfind('/') + 1);
      if (tree_.in(folder).has_any(ecosystem.manifests)) return true;
    }
    return false;
  }

  // As the check of a project with parts does (project.h).
  [[nodiscard]] bool is_entered(const std::string& folder) const {
    return !folder.empty() &&
           languages::contains(from_.commands, "(cd './" + folder.substr(0, folder.size() - 1) + "' && ");
  }

  [[nodiscard]] bool is_outermost_manifest(const std::string& folder, std::string_view name) const {
    if (!is_among(manifests_, name) || is_side_folder(folder)) return false;
    return std::ranges::any_of(languages::all_ecosystems(), [&](const Ecosystem& one) {
      return is_listed(one.manifests, name) &&
             (one.installer == nullptr ? is_entered(folder) : !is_inside_project(folder, one));
    });
  }

  void pass_over(const std::string& path, const std::string& why) {
    if (++passed_over_ <= kMaxPassedOver)
      out_.notes.push_back(path + " is not installed: " + why + "; a `setup` can install it");
  }

  void pass_over_folder(const std::string& folder, const std::string& why) {
    const auto name = [&](std::string_view file) {
      const std::string path = folder + std::string(file);
      const bool passed = tree_.has(path) && !is_among(out_.key, path);
      if (passed) pass_over(path, why);
      return passed;
    };
    if (std::ranges::count_if(locks_, name) > 0) return;
    for (const std::string_view file : manifests_) {
      if (is_outermost_manifest(folder, file)) name(file);
    }
  }

  [[nodiscard]] std::optional<Installer> installer_of(const Ecosystem& ecosystem,
                                                      const std::string& folder) const {
    const FileTree files = tree_.in(folder);
    if (ecosystem.installer != nullptr)
      return ecosystem.installer({files, from_.has_program, from_.commands, at_top_.contains(&ecosystem)});
    const auto part =
        ecosystem.detect != nullptr && is_entered(folder) ? ecosystem.detect(files) : std::nullopt;
    if (!part || part->setup.empty() || part->evidence != languages::Evidence::kTests) return std::nullopt;
    Installer out{part->known_by, true, part->manager, part->registry, part->setup.back()};
    for (const std::string& line : part->setup) out.setup += (out.setup.empty() ? "" : " && ") + line;
    out.key = {files.first(ecosystem.without_installer)};
    std::erase(out.key, "");
    return out;
  }

  void look_into(const std::string& folder) {
    if (is_side_folder(folder))
      return pass_over_folder(folder, "its folder is taken for no part of the project");
    if (!languages::is_project_folder(folder))
      return pass_over_folder(folder, "its folder has an unusual name");
    if (below_top_ >= kMaxGuessFolders || ++looked_ > kMaxLookedFolders)
      return pass_over_folder(folder, "the repository has too many projects");
    const std::size_t before = chosen_.size();
    for (const Ecosystem& ecosystem : languages::all_ecosystems()) {
      std::optional<Installer> found = installer_of(ecosystem, folder);
      if (!found) continue;
      Installer& one = *found;
      if (!one.locked && is_inside_project(folder, ecosystem)) continue;
      if (is_among(out_.key, folder + one.file)) continue;  // a list of the project around it
      if (!from_.has_program(one.program)) {
        out_.notes.push_back(
            folder + one.file + " asks for " + one.program +
            ", which is not on the PATH of tasks; install it, or name its folder with --show");
        continue;
      }
      if (folder.empty()) at_top_.insert(&ecosystem);
      add_key(folder + one.file);
      for (const std::string& file : one.key) add_key(folder + file);
      chosen_.emplace_back(folder, std::move(one));
    }
    if (chosen_.size() == before) return;
    if (!folder.empty()) ++below_top_;
    for (const std::string_view name : manifests_) add_key(folder + std::string(name));
    for (const std::string_view name : list_of_all(&Ecosystem::install_settings))
      add_key(folder + std::string(name));
  }

  void add_key(const std::string& path) {
    if (tree_.has(path) && !is_among(out_.key, path)) out_.key.push_back(path);
  }

  void write_scripts() {
    for (const auto& [folder, one] : chosen_) {
      const std::string enter = "(cd './" + folder + "' && ";
      const std::string setup = folder.empty() ? one.setup : enter + one.setup + ")";
      // One project that cannot be installed does not cost the others their packages.
      const bool needed = (folder.empty() && one.locked) || (chosen_.size() == 1 && !from_.failure_stops);
      out_.setup += needed ? setup + " || exit\n" : languages::or_pass_over(setup, folder + one.file) + "\n";
      if (!one.build.empty()) out_.build += folder.empty() ? one.build : enter + "{\n" + one.build + "\n})";
      if (!one.build.empty()) out_.build += "\n";
      out_.title += (out_.title.empty() ? "" : "; ") + one.title + (folder.empty() ? "" : " in " + folder);
      out_.build_leaves_programs = out_.build_leaves_programs || one.leaves_programs;
      for (const std::string_view entry : languages::words_of(one.network, ", ")) {
        if (!is_among(out_.network, entry)) out_.network.emplace_back(entry);
      }
      out_.offline.insert(out_.offline.end(), one.offline.begin(), one.offline.end());
    }
  }

  void write_renewal() {
    languages::Renewal all;
    for (const auto& [folder, one] : chosen_) {
      if (one.renewal.command.empty()) return;
      all.command += "(cd './" + folder + "' && " + one.renewal.command + ") || exit\n";
      for (const std::string& name : one.renewal.folders) all.folders.push_back(folder + name);
      for (const auto& [name, part] : one.renewal.manifests) all.manifests.emplace_back(folder + name, part);
    }
    out_.renewal = std::move(all);
  }

  const GuessSources& from_;
  const FileTree& tree_;
  const std::vector<std::string_view> manifests_ = list_of_all(&Ecosystem::manifests);
  const std::vector<std::string_view> locks_ = list_of_all(&Ecosystem::lock_files);
  std::vector<std::pair<std::string, Installer>> chosen_;
  std::size_t looked_ = 0;
  std::size_t below_top_ = 0;
  std::size_t passed_over_ = 0;
  std::set<const Ecosystem*> at_top_;  // that have an installer there
  Guess out_;
};

}  // namespace

Guess guess_setup(const GuessSources& sources) { return Guesser(sources).guess(); }

std::vector<std::string> usual_registries(const FileTree& tree) {
  std::vector<std::string> all, own;
  for (const Ecosystem& one : languages::all_ecosystems()) {
    if (one.registry.empty()) continue;
    all.emplace_back(one.registry);
    if (tree.has_any(one.manifests) || (one.detect != nullptr && one.detect(tree)))
      own.emplace_back(one.registry);
  }
  return own.empty() ? all : own;
}

std::vector<std::string> guess_names() {
  std::vector<std::string> names;
  for (const auto list : {&Ecosystem::lock_files, &Ecosystem::install_settings, &Ecosystem::manifests}) {
    for (const std::string_view name : list_of_all(list)) names.emplace_back(name);
  }
  return names;
}

}  // namespace ez::project
