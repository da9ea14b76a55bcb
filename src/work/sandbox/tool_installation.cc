#include "sandbox/tool_installation.h"

#include <algorithm>

#include "languages/ecosystem.h"
#include "languages/text.h"
#include "sandbox/tool_binary.h"
#include "sandbox/tool_versions.h"

namespace ez::agents {
namespace {

using InstalledPath = std::filesystem::path;
using languages::is_present;
using languages::Paths;

// Without etc and var, where a prefix has its settings and data.
constexpr std::string_view kPartsOfPrefix = "bin lib lib64 libexec include share";
constexpr std::string_view kSignsOfProject = ".git .hg .jj .svn Makefile CMakeLists.txt meson.build";

Paths marks_below(const InstalledPath& top, std::string_view mark) {
  const InstalledPath path = top / mark;
  if (!mark.ends_with('*')) return is_present(path) ? Paths{path} : Paths();
  const std::string start = path.string().substr(0, path.string().size() - 1);
  Paths found = entries_of_folder(path.parent_path());
  std::erase_if(found, [&](const InstalledPath& one) { return !one.string().starts_with(start); });
  return found;
}

void add_marks_below(const InstalledPath& top, std::string_view marks, Paths& out) {
  for (const std::string& mark : words_between(marks, " "))
    std::ranges::move(marks_below(top, mark), std::back_inserter(out));
}

// A prefix under which anything may be installed, or kept.
bool is_shared_prefix(const InstalledPath& folder) {
  const InstalledPath real = real_path_of(folder);
  const InstalledPath home = real_path_of(own_variable("HOME"));
  return !real.parent_path().has_relative_path() || folder.filename() == ".local" ||
         (!home.empty() &&
          (lies_below(home.native(), real.native()) || real == real_path_of(home / ".local")));
}

// A part of an installation may be a link to anywhere.
bool leads_to_personal_folder(const InstalledPath& part) {
  std::error_code failed;
  if (!std::filesystem::is_symlink(part, failed) || !std::filesystem::is_directory(part, failed))
    return false;
  const InstalledPath real = real_path_of(part);
  return !lies_below(real.native(), real_path_of(part.parent_path()).native()) &&
         (is_shared_prefix(real) || is_shared_prefix(real.parent_path()));
}

Paths without_personal_folders(Paths parts) {
  std::erase_if(parts,
                [](const InstalledPath& one) { return !is_present(one) || leads_to_personal_folder(one); });
  return parts;
}

bool is_project_folder(const InstalledPath& top) {
  const auto has_any = [&](std::string_view names) {
    return std::ranges::any_of(words_between(names, " "),
                               [&](const auto& one) { return is_present(top / one); });
  };
  return has_any(kSignsOfProject) ||
         std::ranges::any_of(languages::all_ecosystems(), has_any, &languages::Ecosystem::manifests);
}

// "swig" and "swig-4.3" are named after swig, and "swigger" is not.
bool is_named_after(const InstalledPath& folder, const std::string& program) {
  const std::string name = folder.filename();
  return name.starts_with(program) &&
         (name.size() == program.size() || std::string_view("-_.0123456789").contains(name[program.size()]));
}

// Of a tool of no known kind: a prefix that has its name, or else what has its name in another prefix.
void add_parts_by_name(const InstalledPath& top, const std::string& name, Paths& out) {
  if (is_project_folder(top)) return;
  const bool is_shared = is_shared_prefix(top);
  const bool is_version = top.filename().string().find_first_not_of("v0123456789.") == std::string::npos;
  if (!is_shared && is_named_after(is_version ? top.parent_path() : top, name))
    return add_marks_below(top, kPartsOfPrefix, out);
  // In ~/.local/share, programs keep the person's data.
  for (const std::string& part : words_between(is_shared ? "lib libexec" : "lib libexec share", " ")) {
    for (const InstalledPath& entry : entries_of_folder(top / part)) {
      std::error_code failed;
      if (is_named_after(entry, name) && std::filesystem::is_directory(entry, failed)) out.push_back(entry);
    }
  }
}

// Of an interpreter or compiler that was installed with a prefix such as ~/.local.
void add_libraries_in_prefix(const InstalledPath& top, const std::string& name, Paths& out) {
  for (const auto& [program, marks] : languages::list_of_all(&languages::Ecosystem::libraries)) {
    if (name.starts_with(program)) add_marks_below(top, marks, out);
  }
}

// Of a folder that a version manager or an installer has made for one tool.
void add_all_but_settings(const InstalledPath& top, Paths& out) {
  for (const InstalledPath& part : entries_of_folder(top)) {
    const std::string name = part.filename();
    if (name[0] != '.' && name != "etc" && name != "conf" && !name.ends_with(".conf") &&
        !name.starts_with("credentials") && name != "init.d" && !name.ends_with(".properties"))
      out.push_back(part);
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

Paths parts_around(const InstalledPath& program) {
  if (const InstalledPath packages = node_packages_of(program); !packages.empty()) return {packages};
  const InstalledPath folder = program.parent_path();
  const bool is_in_prefix = folder.filename() == "bin";
  const InstalledPath top = is_in_prefix ? folder.parent_path() : folder;
  // A checkout may have folders with any names, so they prove nothing for a script in it.
  const bool is_script_of_checkout =
      is_present(top / ".git") && !is_present(top / "pyvenv.cfg") && !is_elf_file(program);
  Paths parts = is_script_of_checkout ? Paths() : parts_of_installation(top);
  if (!parts.empty()) return parts;
  const std::string package =
      R"("name": ")" + program.stem().string() + '"';  // as Yarn's installer leaves it
  const bool is_package = head_of_file(top / "package.json").contains(package) && !is_shared_prefix(top);
  if (is_package || !managed_folder_of(program).empty()) {
    add_all_but_settings(top, parts);
  } else if (is_in_prefix) {
    add_parts_by_name(top, program.filename(), parts);
  }
  if (!is_script_of_checkout) add_libraries_in_prefix(top, program.filename(), parts);
  return without_personal_folders(std::move(parts));
}

}  // namespace

bool lies_below(std::string_view path, std::string_view folder) {
  if (folder.empty()) return false;
  while (folder.ends_with('/')) folder.remove_suffix(1);
  return path.starts_with(folder) && (path.size() == folder.size() || path[folder.size()] == '/');
}

Paths parts_of_installation(const InstalledPath& top) {
  Paths parts;
  if (is_shared_prefix(top)) return parts;
  for (const auto& kind : languages::list_of_all(&languages::Ecosystem::installations)) {
    if (marks_below(top, kind.mark).empty()) continue;
    if (kind.mark == "pyvenv.cfg") parts.clear();
    add_marks_below(top, kind.parts, parts);
    if (kind.mark == "pyvenv.cfg") return without_personal_folders(std::move(parts));
  }
  if (parts.empty()) return parts;
  // GCC has the assembler, the linker and the libraries of each target in a folder with the target's name.
  for (const InstalledPath& target : entries_of_folder(top / "lib/gcc")) {
    if (target.filename().string().contains('-')) parts.push_back(top / target.filename());
  }
  return without_personal_folders(std::move(parts));
}

Paths installation_of(const InstalledPath& program) {
  if (lies_below(program.native(), "/nix/store")) return {"/nix/store"};
  Paths parts;
  if (const std::size_t at = program.native().find("/Cellar/"); at != std::string::npos)  // Homebrew
    add_marks_below(program.native().substr(0, at), "Cellar opt lib", parts);
  std::ranges::move(parts_around(program), std::back_inserter(parts));
  return parts;
}

}  // namespace ez::agents
