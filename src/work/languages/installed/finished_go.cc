// A person's module cache and build cache. Both are addressed by content, and by the paths of the sources.
#include <fnmatch.h>

#include <algorithm>
#include <ctime>
#include "base/split.h"
#include "languages/go/parts.h"
#include "languages/installed/finished_work.h"

namespace ez::languages {
namespace {

// As Go names folders: a capital letter is "!" and the small one.
std::string module_of_folder(std::string_view folder) {
  std::string module;
  for (std::size_t i = 0; i < folder.size() && folder[i] != '@'; ++i)
    module +=
        folder[i] == '!' && i + 1 < folder.size() ? static_cast<char>(folder[++i] - 'a' + 'A') : folder[i];
  return module;
}

// Go takes a private module only if the checksum database is turned off for it.
bool is_private_module(const std::string& module, const std::vector<std::string>& patterns) {
  return std::ranges::any_of(patterns, [&](const std::string& pattern) {
    return ::fnmatch(pattern.c_str(), module.c_str(), FNM_PATHNAME | FNM_LEADING_DIR) == 0;
  });
}

// `named`: the text of the project's go.mod and go.sum.
FolderContents go_module_contents(const std::string& named, const std::filesystem::path& cache,
                                  const FolderUse&) {
  FolderContents out = only_folders(cache);
  out.hidden.insert("cache/vcs");  // clones, with their remotes and histories
  std::vector<std::string> patterns =
      split_ended(go::go_setting("GOPRIVATE") + "," + go::go_setting("GONOSUMDB"), ',');
  std::erase(patterns, "");
  if (go::go_setting("GOSUMDB") == "off") patterns = {"*"};
  if (patterns.empty()) return out;
  for (const std::string top : {"", "cache/download/"}) {
    for (std::vector<std::string> open{""}; !open.empty();) {
      const std::string folder = std::move(open.back());
      open.pop_back();
      for (const std::string& name : names_in_folder(cache / (top + folder))) {
        const std::string path = folder + name;
        if (path == "cache" || path == "sumdb") continue;
        std::string module = module_of_folder(path);
        if (module.ends_with('/')) module.pop_back();  // of "@v"
        if (!name.contains('@')) {
          open.push_back(path + "/");
        } else if (is_private_module(module, patterns) && module != "golang.org/toolchain" &&
                   !named.contains(module + " ") && !named.contains(module + "@")) {
          out.hidden.insert(top + path);
        }
      }
    }
  }
  return out;
}

FolderContents go_build_contents(const std::filesystem::path& cache, const FolderUse&) {
  FolderContents out = only_entries(cache, "[0-9a-f]{2}");
  // Go does not see what a test's child processes read, so every stored test result counts as expired.
  out.written = {{"testexpire.txt", "9000000000000000000\n"},
                 {"trim.txt", std::to_string(std::time(nullptr))}};
  return out;
}

}  // namespace

void find_go_work(const WorkSearch& search, FinishedWork& out) {
  if (!search.tree.has_any("go.mod go.work")) return;
  const std::filesystem::path modules = go::module_cache();
  std::filesystem::path built = go::go_setting("GOCACHE");
  if (built.empty()) built = folder_named_by("XDG_CACHE_HOME", ".cache") / "go-build";
  std::string named = search.commands;
  for (const char* name : {"go.mod", "go.sum", "go.work.sum"}) {
    for (const std::string& file : search.top.files(name, name)) named += "\n" + search.top.text(file);
  }
  const bool has_modules =
      is_present(modules / "cache/download") && out.add({FolderKind::kDownloads,
                                                         modules,
                                                         modules,
                                                         std::bind_front(go_module_contents, named),
                                                         {{"GOMODCACHE", modules}}});
  const bool is_built =
      search.is_closed && is_present(built / "ff") &&
      out.add({FolderKind::kSharedCache, built, built, go_build_contents, {{"GOCACHE", built}}});
  out.needs_own_path = out.needs_own_path || is_built;
  out.shortcuts.emplace(search.checkout.folder, [has_modules, is_built](Installer& installer) {
    if (installer.program != "go") return;
    if (is_built) installer.build.clear();
    if (has_modules && installer.locked)
      install_unless("GOPROXY=off go list -buildvcs=false -deps -test ./...", !is_built, installer);
  });
}

}  // namespace ez::languages
