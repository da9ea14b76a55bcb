#include "sandbox/tool_files.h"

#include <sys/stat.h>

#include <algorithm>
#include <set>

#include "base/ascii.h"
#include "base/formatted.h"
#include "languages/ecosystem.h"
#include "sandbox/tool_binary.h"
#include "sandbox/tool_installation.h"
#include "sandbox/tool_script.h"
#include "sandbox/tool_versions.h"

namespace ez::agents {
namespace {

using ToolPath = std::filesystem::path;

constexpr std::size_t kMaxFollowedPrograms = 64;
constexpr int kMaxLinkSteps = 40;  // as in Linux
constexpr int kMaxWrapperLibraries = 100;

// Where a sandbox has that path, if it lies in another name of an installation.
ToolPath behind_other_name(const ToolPath& path, const ToolView& view) {
  for (const auto& [link, target] : view.links) {
    if (link != path && lies_below(path.native(), link))
      return real_path_of(link).native() + path.native().substr(link.size());
  }
  return path;
}

void add_tool_path(const ToolPath& named, ToolView& view) {
  const ToolPath path = behind_other_name(named, view);
  if (view_holds(view, path) || !languages::is_present(path)) return;
  std::erase_if(view.shown, [&](const std::string& one) { return lies_below(one, path.native()); });
  std::erase_if(view.links, [&](const auto& link) { return lies_below(link.first, path.native()); });
  view.shown.push_back(path);
}

// It stays a link, since tox and others store the real path of a program and compare it later. The link is
// relative, so that bubblewrap can mount through it.
void add_other_name(const ToolPath& name, ToolView& view) {
  const auto lies_in_it = [&](std::string_view path) { return lies_below(path, name.native()); };
  std::vector<std::string> moved;
  std::ranges::copy_if(view.shown, std::back_inserter(moved), lies_in_it);
  std::erase_if(view.shown, lies_in_it);
  std::erase_if(view.links, [&](const auto& link) { return lies_in_it(link.first); });
  view.links[name] = real_path_of(name).lexically_relative(name.parent_path());
  for (const std::string& path : moved) add_tool_path(path, view);
}

// Whether a sandbox has the machine's own entry at that path, so that a link there is a link there too.
bool has_entry_of_machine(const ToolView& view, const ToolPath& path) {
  return view_holds(view, path.parent_path()) || path.parent_path() == "/etc/alternatives";
}

// Where a sandbox continues after the first link that it has on that path. Empty: there is none.
ToolPath after_first_link(const ToolPath& path, const ToolView& view) {
  ToolPath start;
  for (const ToolPath& part : path) {
    start /= part;
    if (!has_entry_of_machine(view, start)) continue;
    std::error_code no_link;
    const ToolPath target = std::filesystem::read_symlink(start, no_link);
    if (no_link) continue;
    const std::string rest = path.native().substr(start.native().size());
    return ToolPath((start.parent_path() / target).native() + rest).lexically_normal();
  }
  return {};
}

// Makes `path` lead to `real`, which is shown.
void show_way(ToolPath path, const ToolPath& real, ToolView& view) {
  for (int i = 0; i < kMaxLinkSteps && !path.empty() && path != real; ++i) {
    path = behind_other_name(path, view);
    const ToolPath top = path.parent_path().parent_path(), real_top = real_path_of(top);
    if (!view_holds(view, path) && path.parent_path().filename() == "bin" &&
        (lies_below(real.native(), real_top.native()) || languages::is_present(top / "pyvenv.cfg"))) {
      const std::vector<ToolPath> parts = parts_of_installation(top);
      if (!parts.empty() && top != real_top && !view_holds(view, top)) add_other_name(top, view);
      for (const ToolPath& part : parts) add_tool_path(part, view);
      path = behind_other_name(path, view);
    }
    if (!view_holds(view, path) && !lies_below(path.native(), "/etc/alternatives")) {
      view.links[path] = real;
      return;
    }
    path = after_first_link(path, view);
  }
}

// The shared libraries in the folders that a wrapper gives its program, and nothing else of those.
void show_libraries_of_wrapper(const ScriptTargets& targets, ToolView& view) {
  int count = 0;
  for (const ToolPath& folder : targets.library_folders) {
    if (view_holds(view, folder.lexically_normal())) continue;
    for (const ToolPath& file : entries_of_folder(folder)) {
      if (file.filename().string().contains(".so") && ++count <= kMaxWrapperLibraries && is_elf_file(file))
        add_tool_path(file.lexically_normal(), view);
    }
  }
}

// A task has a home folder of its own. So a wrapper that finds its program by $HOME is covered by a copy,
// which names the person's home folder in the paths of that installation, and in no others.
void pin_home_in_wrapper(const ToolPath& wrapper, const ScriptTargets& targets, ToolView& view) {
  const std::string home = own_variable("HOME");
  const auto is_plain = [](char c) {
    return is_letter_or_digit(c) || std::string_view("/._-+@").contains(c);
  };
  const auto leads_to_target = [&](const std::string& path) {
    return std::ranges::any_of(targets.files,
                               [&](const ToolPath& one) { return lies_below(one.native(), path); });
  };
  if (home.empty() || !std::ranges::all_of(home, is_plain) || !leads_to_target(home)) return;
  const std::string original = head_of_file(wrapper);
  std::error_code failed;
  if (original.size() != std::filesystem::file_size(wrapper, failed)) return;
  std::string text = original;
  for (const std::string_view form : {"$HOME", "${HOME}", "~"}) {
    for (std::size_t at = text.find(form); at != std::string::npos; at = text.find(form, at + 1)) {
      std::string_view rest = std::string_view(text).substr(at + form.size());
      if (rest.starts_with('"')) rest.remove_prefix(1);
      const std::string below(rest.begin(), std::ranges::find_if_not(rest, is_plain));
      const std::string path = home + below.substr(0, below.find_last_not_of('/') + 1);
      if (below.starts_with('/') && path != home && (leads_to_target(path) || view_holds(view, path)))
        text.replace(at, form.size(), home);
    }
  }
  if (text != original) view.scripts[wrapper] = std::move(text);
}

void add_to_stamp(const ToolPath& real, ToolView& view) {
  struct stat info{};
  if (::stat(real.c_str(), &info) != 0) return;
  const std::string line = formatted("{} {} {}\n", real.string(), info.st_size, info.st_mtime);
  if (!view.stamp.contains(line)) view.stamp += line;
}

// Makes it work by that very path. `seen`: the paths that were followed for the same tool.
void show_by_its_path(const ToolPath& program, ToolView& view, std::set<ToolPath>& seen) {
  const ToolPath real = real_path_of(program);
  if (real.empty() || seen.size() == kMaxFollowedPrograms || !seen.insert(program).second) return;
  if (!view_holds(view, real)) {
    for (const ToolPath& part : installation_of(real)) add_tool_path(part, view);
    add_tool_path(real, view);
  }
  if (!lies_below(real.native(), "/usr")) add_to_stamp(real, view);
  show_way(program, real, view);
  const auto is_held = [&](const ToolPath& path) { return view_holds(view, path); };
  if (is_elf_file(real)) {
    for (const ToolPath& library : libraries_of_binary(real, is_held)) add_tool_path(library, view);
    return;
  }
  const ScriptTargets targets = targets_of_script(program);
  for (const ToolPath& next : targets.files) show_by_its_path(next, view, seen);
  show_libraries_of_wrapper(targets, view);
  if (interpreter_of_script(real).ends_with("sh")) pin_home_in_wrapper(real, targets, view);
}

ToolPath in_real_folder(const ToolPath& program) {
  return real_path_of(program.parent_path()) / program.filename();
}

}  // namespace

bool view_holds(const ToolView& view, const ToolPath& path) {
  const auto holds = [&](std::string_view folder) { return lies_below(path.native(), folder); };
  return holds("/usr") || holds("/bin") || holds("/sbin") || holds("/lib") || holds("/lib64") ||
         std::ranges::any_of(view.shown, holds);
}

std::string quoted_for_launcher(const std::string& word) {
  std::string out = "'";
  for (const char c : word) out += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return out + "'";
}

ToolPath started_path_of(const ToolPath& program) {
  ToolPath real = real_path_of(program);
  if (real.filename() == program.filename() || !interpreter_of_script(real).ends_with("sh")) return real;
  const std::string text = head_of_file(real);
  return text.contains("basename") || text.contains("${0##") ? in_real_folder(program) : real;
}

void show_tool_files(const ToolPath& program, ToolView& view) {
  std::set<ToolPath> seen;
  show_by_its_path(real_path_of(program), view, seen);
  const ToolPath on_path = in_real_folder(program);
  show_by_its_path(view_holds(view, on_path) ? on_path : started_path_of(program), view, seen);
}

std::string prelude_of_tool(const ToolPath& program, ToolView& view) {
  const ToolPath real = real_path_of(program);
  const std::string interpreter = interpreter_of_script(real);
  std::string script;
  for (const languages::Ecosystem& ecosystem : languages::all_ecosystems()) {
    if (ecosystem.prelude == nullptr) continue;
    const languages::ToolPrelude prelude = ecosystem.prelude(real, interpreter);
    for (const ToolPath& path : prelude.shown) add_tool_path(path, view);
    script += prelude.script;
  }
  return script;
}

}  // namespace ez::agents
