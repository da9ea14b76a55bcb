// A person's module cache and build cache. Both are addressed by content, and by the paths of the sources.
#include <ctime>
#include "languages/go/parts.h"
#include "languages/installed/finished_work.h"

namespace ez::languages {
namespace {

FolderContents go_module_contents(const std::filesystem::path& cache, const FolderUse&) {
  FolderContents out = only_folders(cache);
  out.hidden.insert("cache/vcs");  // clones, with their remotes and histories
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
  const bool has_modules =
      is_present(modules / "cache/download") &&
      out.add({FolderKind::kDownloads, modules, modules, go_module_contents, {{"GOMODCACHE", modules}}});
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
