#include "sandbox/tool_chains.h"

#include <sys/stat.h>

#include <algorithm>
#include <set>

#include "base/tree_file.h"
#include "languages/ecosystem.h"
#include "languages/text.h"
#include "sandbox/files.h"
#include "sandbox/process.h"
#include "sandbox/tool_files.h"
#include "sandbox/tool_script.h"
#include "sandbox/tool_system.h"
#include "sandbox/tool_versions.h"

namespace ez::agents {
namespace {

using ChainPath = std::filesystem::path;

constexpr std::chrono::seconds kToolViewLife{5};
constexpr std::size_t kMaxToolViews = 32;
constexpr std::size_t kMaxVersionFileBytes = 64 * 1024;
constexpr std::size_t kMaxInterpreters = 6;    // among which one program chooses
constexpr std::size_t kMaxPackagedTools = 40;  // of pipx and `uv tool`
constexpr std::size_t kMaxStartedNames = 40;   // that the chosen scripts look for on PATH
constexpr std::string_view kVersionManagers = "asdf mise pyenv rbenv nodenv goenv jenv fnm volta direnv";
constexpr std::string_view kCompilerCaches = "ccache sccache distcc";

bool is_system_folder(const ChainPath& folder) {
  return folder == "/usr/bin" || folder == "/bin" || folder == "/usr/local/bin";
}

bool is_in_virtual_environment(const ChainPath& folder) {
  return !real_path_of(folder.parent_path() / "pyvenv.cfg").empty();
}

// A wrapper that looks into the home folder would find that of the task. show_tool_files() corrects that for
// the path of a program, but a version manager also has its settings there.
bool needs_home(const ChainPath& program) {
  if (!interpreter_of_script(program).ends_with("sh")) return false;
  const auto starts_from_home = [](const std::string& line) {
    return line.contains("exec ") &&
           (line.contains("$HOME") || line.contains("${HOME") || line.contains(" ~/"));
  };
  if (std::ranges::none_of(words_between(head_of_file(program), "\n"), starts_from_home)) return false;
  const auto is_manager = [](const ChainPath& file) {
    return is_manager_proxy(file) || languages::is_listed(kVersionManagers, file.filename().string());
  };
  if (std::ranges::any_of(targets_of_script(program).files, is_manager)) return true;
  ToolView trial;
  show_tool_files(program, trial);
  return !trial.scripts.contains(real_path_of(program));
}

// A link with a compiler's name, as in /usr/lib/ccache. It starts the next program of that name on PATH.
bool is_cache_before_compiler(const ChainPath& file) {
  const std::string name = real_path_of(file).filename();
  return name != file.filename() && languages::is_listed(kCompilerCaches, name);
}

ChainPath first_program(const std::vector<ChainPath>& folders, const std::string& name) {
  for (const ChainPath& folder : folders) {
    ChainPath file = folder / name;
    if (!is_program_file(file) || is_cache_before_compiler(file)) continue;
    if (folder == "/snap/bin") file = "/snap/" + name + "/current/bin/" + name;
    // An active virtual environment gives its interpreter; packages are those that the project declares.
    if ((name.starts_with("python") || name == "pip" || name == "pip3") &&
        is_in_virtual_environment(folder)) {
      file = real_path_of(file);
      if (is_in_virtual_environment(file.parent_path())) continue;
    }
    if (is_program_file(file) && !is_manager_proxy(file) && (is_system_folder(folder) || !needs_home(file)))
      return file;
  }
  return {};
}

std::vector<ChainPath> folders_to_search(bool use_path) {
  std::vector<ChainPath> folders = use_path ? folders_of_path() : std::vector<ChainPath>();
  for (const std::string& folder : words_between(kSystemPath, ":")) folders.emplace_back(folder);
  return folders;
}

bool reads_own_path(const ChainPath& program) {
  if (!interpreter_of_script(program).ends_with("sh")) return false;
  const std::string text = head_of_file(program);
  std::error_code failed;
  return text.size() != std::filesystem::file_size(program, failed) || text.contains("$0") ||
         text.contains("${0") || text.contains("BASH_SOURCE");
}

// Makes `name` in kLaunchers. No link will do for a shell script that looks for its files beside $0.
std::string add_launcher(const std::string& name, const ChainPath& program, const std::string& prelude,
                         const ChainPath& interpreter, ToolView& view) {
  const ChainPath real = real_path_of(program);
  std::string path = std::string(kLaunchers) + "/" + name;
  if (prelude.empty() && interpreter.empty() && !reads_own_path(real)) {
    view.links[path] = real;
  } else {
    view.scripts[path] = "#!/bin/sh\n" + prelude + "exec " +
                         (interpreter.empty() ? "" : quoted_for_launcher(interpreter) + " ") +
                         quoted_for_launcher(started_path_of(program)) + " \"$@\"\n";
  }
  return path;
}

class ToolSearch {
 public:
  ToolSearch(bool use_path, const std::string& shown_path, const std::vector<std::string>& named)
      : use_path_(use_path), shown_path_(shown_path), named_(named), folders_(folders_to_search(use_path)) {}

  ToolView run(const std::vector<VersionWish>& wishes) {
    if (use_path_) choose_programs({});
    for (const VersionWish& wish : wishes) follow(wish);
    if (!use_path_) return std::move(view_);
    if (!asked_.empty()) choose_programs(asked_);
    choose_started_programs();
    for (const auto& [name, program] : view_.programs) show_tool_files(program, view_);
    make_path();
    show_files_behind_folder("/usr/local/bin", false, view_);
    show_files_behind_folder("/usr/bin", true, view_);
    for (const auto& tool : managed_tools()) {
      if (!tool.home_variable.empty()) set_home(std::string(tool.program), std::string(tool.home_variable));
    }
    for (const auto& [name, program] : view_.programs) make_reachable(name, program);
    const auto is_launcher = [](const auto& entry) { return entry.first.starts_with(kLaunchers); };
    if (std::ranges::any_of(view_.scripts, is_launcher) || std::ranges::any_of(view_.links, is_launcher))
      view_.path = std::string(kLaunchers) + ":" + view_.path;
    return std::move(view_);
  }

 private:
  [[nodiscard]] bool is_replaced(const ChainPath& folder) const {
    return std::ranges::count(replaced_, folder) > 0;
  }

  [[nodiscard]] std::vector<std::string> names_to_find() const {
    static const auto known = languages::list_of_all(&languages::Ecosystem::programs);
    static const auto packaged = languages::list_of_all(&languages::Ecosystem::packaged_programs);
    std::vector<std::string> names(known.begin(), known.end());
    names.insert(names.end(), named_.begin(), named_.end());
    const std::size_t most = names.size() + kMaxPackagedTools;
    for (const ChainPath& folder : folders_) {
      if (folder == "/usr/bin" || folder == "/bin" || folder.filename() == "sbin") continue;
      for (const ChainPath& entry : entries_of_folder(folder)) {
        std::error_code no_link;
        const std::string target = std::filesystem::read_symlink(entry, no_link);
        const auto has = [&](std::string_view part) { return target.find(part) != std::string::npos; };
        if (names.size() < most && std::ranges::any_of(packaged, has)) names.push_back(entry.filename());
      }
    }
    return names;
  }

  void choose_programs(const std::map<std::string, std::string>& fixed) {
    view_.programs = fixed;
    for (const std::string& name : names_to_find()) {
      const ChainPath found = first_program(folders_, name);
      const bool is_bound = std::ranges::any_of(
          managed_tools(), [&](const auto& tool) { return languages::is_listed(tool.bound, name); });
      if (found.empty() || (is_bound && is_replaced(found.parent_path()))) continue;
      const std::string shown = find_program(name, shown_path_);
      if (shown.empty() || real_path_of(shown) == real_path_of(found)) view_.programs.emplace(name, found);
    }
  }

  // Those that the chosen scripts look for on PATH: `exec gcc-16 "$@"`, `#!/usr/bin/env lua`.
  void choose_started_programs() {
    std::vector<ChainPath> open;
    for (const auto& [name, program] : view_.programs) open.emplace_back(program);
    std::set<ChainPath> seen;
    const std::size_t most = view_.programs.size() + kMaxStartedNames;
    while (!open.empty() && seen.size() < 4 * most) {
      const ChainPath program = std::move(open.back());
      open.pop_back();
      if (!seen.insert(program).second) continue;
      const ScriptTargets targets = targets_of_script(started_path_of(program));
      open.insert(open.end(), targets.files.begin(), targets.files.end());
      for (const std::string& name : targets.names) {
        if (view_.programs.contains(name) || view_.programs.size() == most) continue;
        const ChainPath found = first_program(folders_, name);
        if (found.empty() || found.parent_path() == "/usr/bin" || found.parent_path() == "/bin" ||
            !find_program(name, shown_path_).empty())
          continue;
        view_.programs.emplace(name, found);
        open.push_back(found);
      }
    }
  }

  void follow(const VersionWish& wish) {
    const auto chosen = view_.programs.find(wish.program);
    const ChainPath usual = chosen != view_.programs.end()
                                ? chosen->second
                                : find_program(wish.program, std::string(kSystemPath) + ":" + shown_path_);
    VersionChoice choice =
        wish.chosen.empty() ? choose_version(wish, usual) : VersionChoice{wish.chosen, true};
    if (!use_path_ && choice.program != usual) choice = {usual, false};
    const std::string asks = wish.file + " asks for " + wish.program + " " + wish.version;
    if (choice.program.empty()) return view_.unmet.push_back(asks + ", and no version of it is installed");
    const std::string version = version_of_program(choice.program);
    const std::string used = (version.empty() ? "" : version + " at ") + choice.program.string() + " is used";
    if (choice.fits) view_.honoured.push_back(asks + ": " + used);
    if (!choice.fits)
      view_.unmet.push_back(asks + (version.empty() ? "; " : ", which is not installed; ") + used);
    if (real_path_of(choice.program) == real_path_of(usual)) return;
    if (!managed_folder_of(real_path_of(usual.parent_path())).empty())
      replaced_.push_back(usual.parent_path());
    if (choice.program.filename() != "python") asked_[wish.program] = choice.program;  // not Python 2
    if (wish.program == "python3") asked_["python"] = choice.program;
    const ChainPath top = managed_folder_of(real_path_of(choice.program));
    if (!top.empty()) folders_.insert(folders_.begin(), choice.program.parent_path());
  }

  // The folders of whole installations, on the side of the system's on which the person has them.
  void make_path() {
    std::vector<std::string> before;
    std::vector<std::string> after;
    bool past_system = false;
    const auto add = [&](const ChainPath& folder) {
      const std::string real = real_path_of(folder);
      if (view_holds(view_, real) && !is_system_folder(real) && !is_in_virtual_environment(real) &&
          real.find(':') == std::string::npos &&
          std::ranges::count(before, real) + std::ranges::count(after, real) == 0)
        (past_system ? after : before).push_back(real);
    };
    for (const ChainPath& folder : folders_) {
      past_system = past_system || folder == "/usr/bin" || folder == "/bin";
      const auto is_in_it = [&](const auto& one) { return ChainPath(one.second).parent_path() == folder; };
      if (!is_replaced(folder) && std::ranges::any_of(view_.programs, is_in_it)) add(folder);
    }
    for (const auto& program : view_.programs) {
      std::vector<ChainPath> interpreters = interpreters_of(program.first);
      interpreters.resize(std::min(interpreters.size(), kMaxInterpreters));
      for (const ChainPath& interpreter : interpreters) {
        show_tool_files(interpreter, view_);
        add(interpreter.parent_path());
      }
    }
    view_.path.clear();
    for (const std::string& folder : before) view_.path += folder + ":";
    view_.path += kSystemPath;
    for (const std::string& folder : after) view_.path += ":" + folder;
  }

  void set_home(const std::string& name, const std::string& variable) {
    const std::string home = own_variable(variable.c_str());
    const ChainPath program = real_path_of(asked_.contains(name) ? asked_[name] : home + "/bin/" + name);
    if (program.empty() || (!asked_.contains(name) && home.empty())) return;
    show_tool_files(program, view_);
    view_.variables.emplace_back(variable, program.parent_path().parent_path());
    view_.stamp += program.string() + "\n";
  }

  void make_reachable(const std::string& name, const ChainPath& program) {
    const ChainPath real = real_path_of(program);
    const ChainPath by_path = find_program(name, view_.path);
    const std::string prelude = prelude_of_tool(program, view_);
    const bool of_system = is_system_folder(program.parent_path());
    const bool is_found = real_path_of(by_path) == real ||
                          (of_system && !asked_.contains(name) && is_system_folder(by_path.parent_path()) &&
                           !is_manager_proxy(by_path));
    if (!is_found || !prelude.empty()) add_launcher(name, program, prelude, {}, view_);
    struct stat info{};
    if ((!is_found || !real.string().starts_with("/usr/") || !of_system) &&
        ::stat(real.c_str(), &info) == 0) {
      view_.stamp += name + " " + real.string() + " " + std::to_string(info.st_size) + " " +
                     std::to_string(info.st_mtime) + "\n";
    }
  }

  const bool use_path_;
  const std::string& shown_path_;
  const std::vector<std::string>& named_;
  std::vector<ChainPath> folders_;
  std::map<std::string, std::string> asked_;  // the programs that version files have changed
  std::vector<ChainPath> replaced_;           // the folders that those came from before
  ToolView view_;
};

}  // namespace

ToolChains::ToolChains(bool use_path, std::string shown_path)
    : use_path_(use_path && own_variable("EZ_TOOLS") != "system"), shown_path_(std::move(shown_path)) {}

std::shared_ptr<const ToolView> ToolChains::view(const TreeReader& tree, const ToolRequest& more) const {
  std::vector<VersionWish> wishes = more.versions;
  std::ranges::copy_if(version_wishes(tree), std::back_inserter(wishes), [&](const VersionWish& wish) {
    return std::ranges::count(more.versions, wish.program, &VersionWish::program) == 0;
  });
  std::string key;
  for (const VersionWish& wish : wishes)
    key += wish.file + " " + wish.program + " " + wish.version + " " + wish.chosen + "\n";
  for (const std::string& program : more.programs) key += program + "\n";
  const std::lock_guard lock(mutex_);
  if (const auto now = std::chrono::steady_clock::now();
      now >= views_until_ || views_.size() >= kMaxToolViews) {
    views_.clear();
    views_until_ = now + kToolViewLife;
  }
  std::shared_ptr<const ToolView>& known = views_[key];
  if (!known)
    known = std::make_shared<const ToolView>(ToolSearch(use_path_, shown_path_, more.programs).run(wishes));
  return known;
}

std::string ToolChains::add_program(const std::string& name, ToolView& view) const {
  if (!use_path_ || name.find('/') != std::string::npos) return "";
  const std::vector<ChainPath> folders = folders_to_search(true);
  const ChainPath program = first_program(folders, name);
  if (program.empty()) return "";
  show_tool_files(program, view);
  // The node that the person starts it with, whichever the tree asks for.
  ChainPath node;
  if (interpreter_of_script(program) == "node") node = real_path_of(first_program(folders, "node"));
  if (!node.empty()) show_tool_files(node, view);
  const std::string prelude = prelude_of_tool(program, view);
  if (node.empty() && prelude.empty() && is_system_folder(program.parent_path())) return program;
  return add_launcher("of-agent/" + name, program, prelude, node, view);  // which is not on PATH
}

std::string ToolChains::find(const std::string& name, const TreeReader& tree) const {
  const std::shared_ptr<const ToolView> tools = view(tree);
  const auto known = tools->programs.find(name);
  return known != tools->programs.end() ? known->second
                                        : first_program(folders_to_search(use_path_), name).string();
}

std::string ToolChains::describe(const std::string& name, const TreeReader& tree) const {
  const std::string file = find(name, tree);
  if (file.empty()) return "";
  std::string asked = file;
  for (const auto& tool : managed_tools()) {
    if (languages::is_listed(tool.same_version, name)) asked = find(std::string(tool.program), tree);
  }
  const std::string version = version_of_program(asked);
  return name + (version.empty() ? "" : " " + version) + " (" + file + ")";
}

TreeReader folder_reader(std::string folder) {
  return [top = std::move(folder)](const std::string& name) -> std::optional<std::string> {
    std::error_code failed;
    if (!std::filesystem::is_regular_file(top + "/" + name, failed) || !resolve_in_tree(top, name).ok())
      return std::nullopt;
    auto text = read_file(top + "/" + name, kMaxVersionFileBytes);
    return text.ok() ? std::optional(std::move(*text)) : std::nullopt;
  };
}

Status check_tools_setting() {
  const std::string value = own_variable("EZ_TOOLS");
  if (value.empty() || value == "path" || value == "system") return {};
  return Error(
      Code::InvalidArgument, "EZ_TOOLS is neither `path` nor `system`",
      "With `path`, tasks get the tool chains on PATH; with `system`, only those in /usr and of --show.");
}

}  // namespace ez::agents
