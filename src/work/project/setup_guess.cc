#include "project/setup_guess.h"
#include <algorithm>
#include <map>
#include <set>
#include "languages/ecosystem.h"
#include "languages/text.h"
#include "project/ci/jobs.h"
#include "project/hook_tools.h"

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
constexpr std::size_t kMaxCalledScripts = 10;  // of one part

std::string with_end_slash(const std::string& folder) { return folder.empty() ? "" : folder + "/"; }

// Its commands, then the shell scripts and the recipes of make and just that they name.
std::string steps_with_scripts(const FileTree& tree, const orchestration::ProjectPart& part) {
  const FileTree folder = tree.in(with_end_slash(part.folder));
  std::vector<std::string> texts(1);
  for (const orchestration::PartStep& step : part.steps) texts[0] += step.command + "\n";
  const bool has_recipes = languages::has_match(texts[0], R"(\b(make|just) )");
  const std::string recipes =
      has_recipes ? folder.text("Makefile") + "\n" + folder.text(folder.first("justfile Justfile")) : "";
  std::string all;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    const std::string text = texts[i];
    all += text + "\n";
    for (std::string_view word : languages::words_of(text, " \t\r\n;&|()\"'")) {
      if (word.starts_with("./")) word.remove_prefix(2);
      if (texts.size() > kMaxCalledScripts || !languages::is_plain_path(word)) continue;
      std::string called;
      if (word.ends_with(".sh") || !languages::contains(word, ".")) called = folder.text(word);
      if (called.empty() && languages::contains(recipes, std::string(word) + ":"))
        called = languages::captured(recipes, "^" + std::string(word) + R"(:(.*(?:\n[ \t].*)*))");
      if (!called.empty() && !std::ranges::contains(texts, called)) texts.push_back(std::move(called));
    }
  }
  return all;
}

class Guesser {
 public:
  explicit Guesser(const GuessSources& sources)
      : from_(sources), tree_(sources.tree), commands_(sources.commands) {
    for (const orchestration::ProjectPart& part : sources.parts) {
      steps_[with_end_slash(part.folder)] += steps_with_scripts(tree_, part);
      for (const orchestration::PartStep& step : part.steps) commands_ += "\n" + step.command;
    }
    if (const std::string hooks = steps_.empty() ? "" : local_hook_entries(tree_); !hooks.empty())
      steps_[""] += hooks;
  }

  Guess guess() {
    std::set<std::string> folders = {""};  // each ends with a slash, and comes before those in it
    const auto without_installer = list_of_all(&Ecosystem::without_installer);
    std::vector<std::string> unknown;
    for (const std::string& path : tree_.files()) {
      const std::string folder = path.substr(0, path.rfind('/') + 1);
      const std::string name = path.substr(folder.size());
      if (std::ranges::contains(without_installer, name) && !is_side_folder(folder)) unknown.push_back(path);
      if (std::ranges::contains(locks_, name) || is_outermost_manifest(folder, name)) folders.insert(folder);
    }
    for (const auto& part : steps_) folders.insert(part.first);
    for (const std::string& folder : folders) look_into(folder);
    drop_unused_installers();
    for (const Ecosystem& ecosystem : languages::all_ecosystems()) add_tools(ecosystem);
    for (const std::string& path : unknown) {
      if (!std::ranges::contains(out_.key, path)) pass_over(path, "ez knows no installer for it");
    }
    write_scripts();
    write_renewal();
    add_hook_tools();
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
    if (steps_.contains(folder)) return true;
    return !folder.empty() &&
           languages::contains(from_.commands, "(cd './" + folder.substr(0, folder.size() - 1) + "' && ");
  }

  [[nodiscard]] bool is_outermost_manifest(const std::string& folder, std::string_view name) const {
    if (!std::ranges::contains(manifests_, name) || is_side_folder(folder)) return false;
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
      const bool passed = tree_.has(path) && !std::ranges::contains(out_.key, path);
      if (passed) pass_over(path, why);
      return passed;
    };
    if (std::ranges::count_if(locks_, name) > 0) return;
    for (const std::string_view file : manifests_) {
      if (is_outermost_manifest(folder, file)) name(file);
    }
  }

  // Of the commands in `folder` or below it, and those at the top that name it.
  [[nodiscard]] std::vector<std::string> ci_scripts(const std::string& folder) const {
    if (!jobs_) jobs_ = read_ci(tree_);
    std::vector<std::string> scripts;
    for (const CiJob& job : *jobs_) {
      std::string script;
      bool is_here = false;
      for (const CiCommand& command : job.commands) {
        const bool is_inside = with_end_slash(command.folder).starts_with(folder);
        if (!is_inside && !command.folder.empty()) continue;
        is_here =
            is_here || is_inside || languages::contains(command.script, folder.substr(0, folder.size() - 1));
        script += command.script + "\n";
      }
      if (is_here) scripts.push_back(std::move(script));
    }
    return scripts;
  }

  [[nodiscard]] languages::InstallPlace place_at(const std::string& folder) const {
    languages::InstallPlace place{tree_.in(folder), from_.has_program, commands_};
    place.ci_jobs = [this, folder] { return ci_scripts(folder); };
    return place;
  }

  // For the steps of parts that lie in no project of this ecosystem.
  void add_tools(const Ecosystem& ecosystem) {
    languages::InstallPlace place = place_at("");
    place.only_tools = true;
    for (const auto& part : steps_) {
      const auto is_around = [&](const std::string& folder) { return part.first.starts_with(folder); };
      if (std::ranges::none_of(projects_[&ecosystem], is_around)) place.steps += part.second;
    }
    if (place.steps.empty() || ecosystem.installer == nullptr) return;
    std::optional<Installer> found = ecosystem.installer(place);
    if (!found || !from_.has_program(found->program)) return;
    found->file =
        jobs_ && !jobs_->empty() ? jobs_->front().file : tree_.first(orchestration::kEnvironmentFile);
    if (found->file.empty()) found->file = kHookSettingsFile;
    if (out_.key.empty()) add_key(found->file);
    if (!out_.key.empty()) chosen_.emplace_back("", std::move(*found));
  }

  // A part with packages of its own, below a top that has no workspace to install them.
  [[nodiscard]] bool stands_alone(const std::string& folder, const Ecosystem& ecosystem) const {
    return steps_.contains(folder) && !ecosystem.package_folders.empty() &&
           tree_.has_any(ecosystem.manifests) &&
           !languages::contains(tree_.text(tree_.first(ecosystem.manifests)), "workspace") &&
           tree_.files("", "workspace.yaml").empty();
  }

  [[nodiscard]] std::optional<Installer> installer_of(const Ecosystem& ecosystem,
                                                      const std::string& folder) const {
    const FileTree files = tree_.in(folder);
    if (ecosystem.installer != nullptr) {
      languages::InstallPlace place = place_at(folder);
      place.has_packages = folder.empty() && from_.has_packages && from_.has_packages(ecosystem, folder);
      place.installed_at_top = at_top_.contains(&ecosystem);
      for (const auto& [part, steps] : steps_) {
        if (part.starts_with(folder)) place.steps += steps;
      }
      return ecosystem.installer(place);
    }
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
    const bool is_part = steps_.contains(folder) && languages::is_plain_path(folder);
    if (!is_part && is_side_folder(folder))
      return pass_over_folder(folder, "its folder is taken for no part of the project");
    if (!is_part && !languages::is_project_folder(folder))
      return pass_over_folder(folder, "its folder has an unusual name");
    if (!is_part && (below_top_ >= kMaxGuessFolders || ++looked_ > kMaxLookedFolders))
      return pass_over_folder(folder, "the repository has too many projects");
    const std::size_t before = chosen_.size();
    for (const Ecosystem& ecosystem : languages::all_ecosystems()) {
      std::optional<Installer> found = installer_of(ecosystem, folder);
      if (!found) continue;
      Installer& one = *found;
      if (!one.locked && is_inside_project(folder, ecosystem) && !stands_alone(folder, ecosystem)) continue;
      if (std::ranges::contains(out_.key, folder + one.file)) continue;  // a list of the project around it
      projects_[&ecosystem].push_back(folder);
      const Lent lent = from_.borrow ? from_.borrow(ecosystem, folder, one) : Lent::kNothing;
      if (lent == Lent::kNothing && from_.shorten) from_.shorten(folder, one);
      if (lent != Lent::kNothing) one.renewal = {};
      has_borrowed_ = has_borrowed_ || lent != Lent::kNothing;
      if (lent == Lent::kNothing && !is_started(ecosystem)) unused_.insert(folder + one.file);
      if (lent == Lent::kAll) {
        one.setup = one.with_packages.empty() ? "true" : one.with_packages;
        one.title = "your installed packages";
        one.build.clear();
      }
      if (languages::contains(one.setup, one.program) || lent != Lent::kAll) {
        if (!provide_program(folder, one)) continue;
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

  [[nodiscard]] bool is_started(const Ecosystem& ecosystem) const {
    std::string all = commands_;
    for (const auto& part : steps_) all += "\n" + part.second;
    return ecosystem.checkout.find == nullptr ||
           std::ranges::any_of(languages::words_of(all, " \t\r\n;&|()\"'/"), [&](std::string_view word) {
             return is_listed(ecosystem.programs, word) || is_listed(ecosystem.installed, word);
           });
  }

  // A checkout that works without them shows that the steps do not need them.
  void drop_unused_installers() {
    if (!has_borrowed_) return;
    std::erase_if(chosen_, [this](const auto& one) {
      const std::string path = one.first + one.second.file;
      if (unused_.contains(path)) pass_over(path, "no step uses it");
      return unused_.contains(path);
    });
  }

  bool provide_program(const std::string& folder, const Installer& one) {
    if (from_.has_program(one.program)) return true;
    if (from_.can_install && from_.can_install(one.program)) {
      if (!std::ranges::contains(out_.programs, one.program)) out_.programs.push_back(one.program);
      return true;
    }
    out_.notes.push_back(folder + one.file + " asks for " + one.program +
                         ", which is not on the PATH of tasks; install it, or name its folder with --show");
    if (out_.lack.empty()) out_.lack = out_.notes.back();
    return false;
  }

  void add_key(const std::string& path) {
    if (tree_.has(path) && !std::ranges::contains(out_.key, path)) out_.key.push_back(path);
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
        if (!std::ranges::contains(out_.network, entry)) out_.network.emplace_back(entry);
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

  void add_hook_tools() {
    for (const HookTool& tool : remote_hook_tools(tree_)) {
      const std::string line = languages::or_pass_over(tool.install, "the hook " + tool.name) + "\n";
      if (!languages::contains(commands_, tool.program) || languages::contains(out_.setup, line)) continue;
      add_key(kHookSettingsFile);
      out_.setup += line;
      if (!out_.renewal.command.empty()) out_.renewal.command += line;
      out_.title += (out_.title.empty() ? "the hook " : "; the hook ") + tool.name;
      if (!std::ranges::contains(out_.network, tool.registry)) out_.network.push_back(tool.registry);
    }
  }

  const GuessSources& from_;
  const FileTree& tree_;
  std::string commands_;
  std::map<std::string, std::string> steps_;                       // by the folder of their part
  mutable std::optional<std::vector<CiJob>> jobs_;                 // read when an installer first asks
  std::map<const Ecosystem*, std::vector<std::string>> projects_;  // their folders
  const std::vector<std::string_view> manifests_ = list_of_all(&Ecosystem::manifests);
  const std::vector<std::string_view> locks_ = list_of_all(&Ecosystem::lock_files);
  std::vector<std::pair<std::string, Installer>> chosen_;
  std::size_t looked_ = 0;
  std::size_t below_top_ = 0;
  std::size_t passed_over_ = 0;
  std::set<const Ecosystem*> at_top_;  // that have an installer there
  bool has_borrowed_ = false;
  std::set<std::string> unused_;  // the files of installers whose programs no step starts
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
