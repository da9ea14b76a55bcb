#include "sandbox/tool_files.h"

#include <algorithm>

#include "languages/ecosystem.h"
#include "sandbox/tool_versions.h"

namespace ez::agents {
namespace {

using InstalledPath = std::filesystem::path;

constexpr int kMaxToolDepth = 4;  // of programs that start programs
constexpr int kMaxLinkSteps = 8;
constexpr int kMaxWrapperLibraries = 100;

bool lies_below(const InstalledPath& path, const InstalledPath& folder) {
  return std::mismatch(folder.begin(), folder.end(), path.begin(), path.end()).first == folder.end();
}

std::vector<InstalledPath> marks_below(const InstalledPath& top, std::string_view mark) {
  const InstalledPath path = top / mark;
  if (!mark.ends_with('*'))
    return real_path_of(path).empty() ? std::vector<InstalledPath>() : std::vector{path};
  const std::string start = path.string().substr(0, path.string().size() - 1);
  std::vector<InstalledPath> found = entries_of_folder(path.parent_path());
  std::erase_if(found, [&](const InstalledPath& one) { return !one.string().starts_with(start); });
  return found;
}

// A prefix under which anything may be installed, or kept.
bool is_shared_prefix(const InstalledPath& folder) {
  const InstalledPath real = real_path_of(folder);
  const InstalledPath home = real_path_of(own_variable("HOME"));
  return !real.parent_path().has_relative_path() || folder.filename() == ".local" ||
         (!home.empty() && (lies_below(home, real) || real == real_path_of(home / ".local")));
}

void add_tool_path(const InstalledPath& path, ToolView& view) {
  if (real_path_of(path).empty() || view_holds(view, path)) return;
  std::erase_if(view.shown, [&](const std::string& one) { return lies_below(one, path); });
  std::erase_if(view.links, [&](const auto& link) { return lies_below(link.first, path); });
  view.shown.push_back(path);
}

// False: `top` is no installation.
bool show_installation(const InstalledPath& top, ToolView& view) {
  if (is_shared_prefix(top)) return false;
  bool known = false;
  for (const auto& kind : languages::list_of_all(&languages::Ecosystem::installations)) {
    if (marks_below(top, kind.mark).empty()) continue;
    known = true;
    for (const std::string& part : words_between(kind.parts, " ")) add_tool_path(top / part, view);
    if (kind.mark == "pyvenv.cfg") break;
  }
  return known;
}

// Of an interpreter or compiler that was installed with a prefix such as ~/.local.
void show_libraries_in_prefix(const InstalledPath& top, const std::string& name, ToolView& view) {
  for (const auto& [program, marks] : languages::list_of_all(&languages::Ecosystem::libraries)) {
    if (!name.starts_with(program)) continue;
    for (const std::string& mark : words_between(marks, " ")) {
      for (const InstalledPath& path : marks_below(top, mark)) add_tool_path(path, view);
    }
  }
}

// npm nests what a global package needs in that package; other installers put it beside the package.
InstalledPath node_packages_of(const InstalledPath& file) {
  InstalledPath folder;
  for (auto part = file.begin(); part != file.end(); ++part) {
    const bool is_global = folder.filename() == "lib";
    folder /= *part;
    if (*part == ".pnpm") return folder;
    if (*part != "node_modules") continue;
    while (is_global && ++part != file.end()) {
      folder /= *part;
      if (!part->string().starts_with('@')) break;
    }
    return folder;
  }
  return {};
}

void show_own_files(const InstalledPath& real, ToolView& view) {
  if (lies_below(real, "/usr")) return;
  if (lies_below(real, "/nix/store")) return add_tool_path("/nix/store", view);
  if (const std::size_t at = real.string().find("/Cellar/"); at != std::string::npos) {  // Homebrew
    for (const char* part : {"/Cellar", "/opt", "/lib"})
      add_tool_path(real.string().substr(0, at) + part, view);
  }
  const InstalledPath folder = real.parent_path();
  const InstalledPath top = folder.filename() == "bin" ? folder.parent_path() : folder;
  if (const InstalledPath packages = node_packages_of(real); !packages.empty()) {
    add_tool_path(packages, view);
  } else if (!show_installation(top, view)) {
    const std::string package = R"("name": ")" + real.stem().string() + '"';  // as Yarn's installer leaves it
    const bool is_package = head_of_file(top / "package.json").find(package) != std::string::npos;
    if (!managed_folder_of(real).empty() || (is_package && !is_shared_prefix(top))) {
      for (const InstalledPath& part : entries_of_folder(top)) {
        const std::string name = part.filename();
        if (name[0] != '.' && name != "etc" && name != "conf" && !name.ends_with(".conf") &&
            !name.starts_with("credentials") && name != "init.d" && !name.ends_with(".properties"))
          add_tool_path(part, view);
      }
    }
    show_libraries_in_prefix(top, real.filename(), view);
  }
  add_tool_path(real, view);
}

// The programs that a script hands over to: its interpreter, and what `exec` names in the wrappers of pip,
// pnpm and people.
std::vector<InstalledPath> programs_behind_script(const InstalledPath& real) {
  std::vector<InstalledPath> programs;
  const std::string text = head_of_file(real);
  if (!text.starts_with("#!")) return programs;
  const bool is_shell = interpreter_of_script(real).ends_with("sh");
  for (const std::string& line : words_between(text, "\n")) {
    std::vector<std::string> words = words_between(line, " \t\"'#!");
    std::erase_if(words, [](const std::string& word) { return word.find('=') < word.find('/'); });
    if (words.empty() || !(line.starts_with("#!") || (is_shell && words[0] == "exec"))) continue;
    for (std::string word : words) {
      if (word.starts_with("$basedir/")) word.replace(0, word.find('/'), real.parent_path().string());
      if (word[0] == '/' && (is_program_file(word) || !node_packages_of(word).empty()))
        programs.push_back(InstalledPath(word).lexically_normal());
    }
  }
  return programs;
}

// The shared libraries in the folders that a wrapper gives its program, and nothing else of those.
void show_libraries_of_wrapper(const InstalledPath& real, ToolView& view) {
  constexpr std::string_view kSetting = "LD_LIBRARY_PATH=";
  const std::string text = head_of_file(real);
  const std::size_t at = text.find(kSetting);
  if (!text.starts_with("#!") || at == std::string::npos) return;
  int count = 0;
  for (const std::string& folder :
       words_between(text.substr(at, text.find_first_of(" \n", at) - at), "=:\"'")) {
    if (folder[0] != '/') continue;
    for (const InstalledPath& file : entries_of_folder(folder)) {
      if (file.filename().string().find(".so") != std::string::npos && ++count <= kMaxWrapperLibraries &&
          head_of_file(file).starts_with("\177ELF"))
        add_tool_path(file.lexically_normal(), view);
    }
  }
}

// Makes it work by that very path, through all the links on the way.
void show_by_its_path(const InstalledPath& program, ToolView& view, int depth) {
  const InstalledPath real = real_path_of(program);
  if (real.empty() || depth > kMaxToolDepth) return;
  show_own_files(real, view);
  InstalledPath step = program;
  for (int i = 0; i < kMaxLinkSteps && step != real; ++i) {
    const InstalledPath top = step.parent_path().parent_path();
    // A virtual environment, or another name of an installation.
    if (!view_holds(view, step) && step.parent_path().filename() == "bin" &&
        (lies_below(real, real_path_of(top)) || !marks_below(top, "pyvenv.cfg").empty()))
      show_installation(top, view);
    if (!view_holds(view, step) && !lies_below(step, "/etc/alternatives")) {
      view.links[step] = real;
      break;
    }
    std::error_code no_link;
    const InstalledPath target = std::filesystem::read_symlink(step, no_link);
    if (no_link) break;
    step = (step.parent_path() / target).lexically_normal();
  }
  if (lies_below(real, "/usr") && !lies_below(real, "/usr/local")) return;
  show_libraries_of_wrapper(real, view);
  for (const InstalledPath& next : programs_behind_script(real)) show_by_its_path(next, view, depth + 1);
}

}  // namespace

bool view_holds(const ToolView& view, const InstalledPath& path) {
  const auto holds = [&](const InstalledPath& folder) { return lies_below(path, folder); };
  return holds("/usr") || holds("/bin") || holds("/sbin") || holds("/lib") || holds("/lib64") ||
         std::ranges::any_of(view.shown, holds);
}

std::string interpreter_of_script(const InstalledPath& program) {
  const std::string text = head_of_file(program);
  if (!text.starts_with("#!")) return "";
  for (const InstalledPath word : words_between(text.substr(0, text.find('\n')), " \t#!")) {
    if (word.filename() != "env" && !word.string().starts_with('-')) return word.filename();
  }
  return "";
}

std::string quoted_for_launcher(const std::string& word) {
  std::string out = "'";
  for (const char c : word) out += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return out + "'";
}

void show_tool_files(const InstalledPath& program, ToolView& view) {
  const InstalledPath in_real_folder = real_path_of(program.parent_path()) / program.filename();
  show_by_its_path(real_path_of(program), view, 0);
  if (view_holds(view, in_real_folder)) show_by_its_path(in_real_folder, view, 0);
}

std::string prelude_of_tool(const InstalledPath& program, ToolView& view) {
  const InstalledPath real = real_path_of(program);
  const std::string interpreter = interpreter_of_script(real);
  std::string script;
  for (const languages::Ecosystem& ecosystem : languages::all_ecosystems()) {
    if (ecosystem.prelude == nullptr) continue;
    const languages::ToolPrelude prelude = ecosystem.prelude(real, interpreter);
    for (const InstalledPath& path : prelude.shown) add_tool_path(path, view);
    script += prelude.script;
  }
  return script;
}

}  // namespace ez::agents
