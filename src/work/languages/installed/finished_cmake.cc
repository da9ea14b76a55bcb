// A person's CMake build folders and ccache. A check gets the objects, but configures and links by itself:
// the person's options, test lists and programs may not be those of the checked tree.
#include <algorithm>
#include "base/re2_text.h"
#include "base/shell_word.h"
#include "languages/installed/finished_work.h"
#include "languages/text.h"

namespace ez::languages {
namespace {

constexpr std::size_t kMaxBuildCandidates = 200;
constexpr std::size_t kMaxCmakeFolders = 3;
constexpr int kMaxBuildNesting = 2;  // out/build/debug

// The folder stays absent until CMake configures it, so `mkdir build` works as in a fresh clone.
constexpr const char* kCmakeWrapper = R"sh(
ez_into=. ez_last= ez_preset=
for ez_word; do
  case $ez_last in -B) ez_into=$ez_word;; esac
  case $ez_word in
    -B?*) ez_into=${ez_word#-B}; ez_into=${ez_into#=};;
    --preset*) ez_preset=1;;
    -E | -P | --build | --install | --version) ez_into=/; break;;
  esac
  ez_last=$ez_word
done
ez_bring() {
  test "$ez_into$ez_preset" = .1 || test "$(realpath -m -- "$ez_into")" = "$(realpath -m "$2")" || return 0
  test -e "$2/CMakeCache.txt" || ! test -d "$1" || { mkdir -p "$2" && cp -Rpn --reflink=auto "$1/." "$2"; }
}
)sh";

FolderContents cmake_contents(const std::filesystem::path& build, const FolderUse& use) {
  static const RE2 kRules(R"((?:^|/)CMake(?:Lists\.txt|Presets\.json)$|\.cmake$)");
  static const RE2 kMadeAnew(
      R"((?:^|/)(?:Testing/|CMakeFiles/(?:\d+\.\d+[^/]*/|[^/]*\.(?:log|yaml)$)|\.env[^/]*$)"
      R"(|(?:CMakeCache\.txt|CTestTestfile\.cmake)$)|\.(?:gcda|profraw)$)");
  static const RE2 kResult(R"((?:^|/)(?:Makefile|build\.ninja)$|\.(?:a|so(?:\.\d+)*|log|xml|tap|info)$)");
  static const RE2 kOfCompiler(R"((?:^|/)(?:CMakeFiles/|\.ninja_))");
  FolderContents out;
  // Other rules may no longer generate a file that is still there.
  const bool has_other_rules = std::ranges::any_of(
      use.changed, [](const std::string& path) { return RE2::PartialMatch(path, kRules); });
  for (const std::string& file : files_below(build, "")) {
    if (RE2::PartialMatch(file, kMadeAnew)) continue;
    const bool is_kept =
        file.starts_with("_deps/") || RE2::PartialMatch(file, kOfCompiler) ||
        (!has_other_rules && !RE2::PartialMatch(file, kResult) && !is_program_file(build / file));
    if (!is_kept) continue;
    // It may have been compiled into any object.
    if (!file.starts_with("_deps/") && !file.ends_with(".o") && !file.ends_with(".o.d") &&
        !contains(file, "/compiler_depend.") && use.has_secret(build / file))
      return {};
    if (file.ends_with("/.git/config")) out.searched.push_back(file);
    out.copied.push_back(file);
  }
  if (is_present(build / "_deps"))
    out.written = {{"CMakeCache.txt", "FETCHCONTENT_UPDATES_DISCONNECTED:BOOL=ON\n"}};
  return out;
}

std::vector<std::string> cmake_folders(const WorkSearch& search) {
  std::vector<std::string> open, found;
  const auto look_into = [&](const std::string& prefix) {
    for (const std::filesystem::path& entry : entries_of_folder(search.checkout.path(prefix))) {
      const std::string name = prefix + entry.filename().string();
      if (open.size() < kMaxBuildCandidates && !is_listed(".git node_modules", name) &&
          search.has_own_folder(name))
        open.push_back(name);
    }
  };
  look_into("");
  for (std::size_t i = 0; i < open.size(); ++i) {
    const std::string name = open[i], cache = search.checkout.text(name + "/CMakeCache.txt");
    if (cache.empty() && std::ranges::count(name, '/') < kMaxBuildNesting) look_into(name + "/");
    // One that was moved here names the sources of another checkout.
    if (contains(cache, "\nCMAKE_CACHEFILE_DIR:INTERNAL=" + search.checkout.path(name).string() + "\n"))
      found.push_back(name);
  }
  // Each costs a copy.
  const auto is_named = [&](const std::string& name) { return contains(search.commands, file_name(name)); };
  if (std::ranges::any_of(found, is_named)) std::erase_if(found, std::not_fn(is_named));
  found.resize(std::min(found.size(), kMaxCmakeFolders));
  return found;
}

void add_ccache(FinishedWork& out) {
  const std::filesystem::path old = own_variable("HOME") + "/.ccache";
  const std::filesystem::path cache = folder_named_by(
      "CCACHE_DIR", is_present(old) ? old : folder_named_by("XDG_CACHE_HOME", ".cache") / "ccache");
  const auto contents = [](const std::filesystem::path& source, const FolderUse&) {
    FolderContents found = only_entries(source, "[0-9a-f]");
    found.written = {{"ccache.conf", "max_size = 0\n"}};  // its cleanup would walk the person's whole cache
    return found;
  };
  if (out.add({FolderKind::kSharedCache, cache, cache, contents, {{"CCACHE_DIR", cache}}}))
    out.needs_own_path = true;
}

}  // namespace

void find_cmake_work(const WorkSearch& search, FinishedWork& out) {
  const auto has_sources = [&](std::string_view ending) { return !search.tree.files("", ending).empty(); };
  if (!search.is_closed || std::ranges::none_of(words_of("CMakeLists.txt .c .cc .cpp", " "), has_sources))
    return;
  add_ccache(out);
  for (const std::string& name : cmake_folders(search)) {
    const std::string staged = "/ez/built/" + search.checkout.folder + name;
    FinishedFolder folder{FolderKind::kStagedBuild, search.checkout.path(name), staged, cmake_contents};
    folder.goes_by_times = out.needs_own_path = true;
    if (!out.add(std::move(folder))) return;
    out.wrappers.try_emplace("cmake", kCmakeWrapper).first->second +=
        "ez_bring " + pasteable_word(staged) + " " + pasteable_word(search.in_sandbox(name)) + "\n";
  }
}

}  // namespace ez::languages
