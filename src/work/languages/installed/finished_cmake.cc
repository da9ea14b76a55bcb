// A person's CMake build folders and ccache. A check gets the objects, but configures and links by itself:
// the person's options, test lists and programs may not be those of the checked tree.
#include <algorithm>
#include "base/re2_text.h"
#include "base/sha256.h"
#include "base/shell_word.h"
#include "base/split.h"
#include "languages/installed/finished_work.h"
#include "languages/text.h"

namespace ez::languages {
namespace {

constexpr std::size_t kMaxBuildCandidates = 200;
constexpr std::size_t kMaxCmakeFolders = 3;
constexpr std::size_t kMaxTimedSources = 200;
constexpr int kMaxBuildNesting = 2;  // out/build/debug

// The folder stays absent until CMake configures it, so `mkdir build` works as in a fresh clone.
// A source that CMake generates again with the same bytes gets its old time, which keeps its objects valid.
// If one is missing, a custom command may write it without saying so, and so their outputs ("-") are removed.
constexpr const char* kCmakeWrapper = R"sh(
ez_into=. ez_last= ez_preset= ez_times= ez_lacks=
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
  test ! -e "$2/CMakeCache.txt" && test -f "$1/.ez-times" || return 0
  mkdir -p "$2" && cp -Rpn --reflink=auto "$1/." "$2" && rm "$2/.ez-times"
  ez_times="$ez_times$(while read -r ez_sum ez_time ez_file; do
    printf '\n%s' "$ez_sum $ez_time $2/$ez_file"
  done < "$1/.ez-times")"
}
ez_set_times() {
  printf '%s\n' "$ez_times" | while read -r ez_sum ez_time ez_file; do
    if test "$ez_sum" = -; then test -z "$ez_lacks" || rm -f "$ez_file"
    elif test ! -f "$ez_file"; then ez_lacks=$ez_lacks$ez_sum
    elif test "$(sha256sum < "$ez_file")" = "$ez_sum  -"; then touch -d "@$ez_time" "$ez_file"
    fi
  done
}
trap ez_set_times EXIT
)sh";

// A line of .ez-times. The time is read last, so it is never older than the bytes.
std::string digest_and_time(const std::filesystem::path& build, const std::string& file) {
  const std::string digest = sha256_hex(text_of_file(build / file));
  std::error_code failed;
  const auto written = std::filesystem::last_write_time(build / file, failed);
  if (failed) return "";
  constexpr std::int64_t kSecond = 1'000'000'000;
  const auto time = static_cast<std::int64_t>(std::chrono::file_clock::to_sys(written).time_since_epoch() /
                                              std::chrono::nanoseconds(1));
  return digest + " " + std::to_string(time / kSecond) + "." +
         std::to_string(kSecond + time % kSecond).substr(1) + " " + file + "\n";
}

// What custom commands declare as their outputs. Empty if the change touches a rule or one of their inputs.
std::set<std::string> unaffected_outputs(const std::filesystem::path& build,
                                         const std::vector<std::string>& files, const FolderUse& use) {
  static const RE2 kRules(R"((?:^|/)CMake(?:Lists\.txt|Presets\.json)$|\.cmake$)");
  static const RE2 kCommand(R"(\n\n((?:build ([^:\n]+): CUSTOM_COMMAND|([^\s:#]+):).*(?:\n.+)*))",
                            RE2::Latin1);
  std::set<std::string> outputs;
  std::string commands;
  for (const std::string& file : files) {
    if (file != "build.ninja" && !file.ends_with("/build.make")) continue;
    const std::string text = text_of_file(build / file);
    re2::StringPiece rest(text);
    for (std::string whole, of_ninja, of_make;
         RE2::FindAndConsume(&rest, kCommand, &whole, &of_ninja, &of_make);) {
      const std::size_t before = outputs.size();
      for (const std::string_view output : words_of(of_make.empty() ? of_ninja : of_make, " ")) {
        // An empty file is a stamp for other products.
        if (std::error_code failed; !contains(output, "CMakeFiles/") && !is_program_file(build / output) &&
                                    !output.ends_with(".a") &&
                                    std::filesystem::file_size(build / output, failed) > 0 && !failed)
          outputs.emplace(output);
      }
      if (outputs.size() > before) commands += whole;
    }
  }
  const auto is_input = [&](const std::string& path) {
    return RE2::PartialMatch(path, kRules) || contains(commands, file_name(path));
  };
  if (std::ranges::any_of(use.changed, is_input)) outputs.clear();
  return outputs;
}

// No other generated file is lent, since the checked tree may no longer make it.
FolderContents cmake_contents(const std::filesystem::path& build, const FolderUse& use) {
  static const RE2 kMadeAnew(
      R"((?:^|/)(?:Testing/|CMakeFiles/(?:\d+\.\d+[^/]*/|[^/]*\.(?:log|yaml)$)|\.env[^/]*$)"
      R"(|(?:CMakeCache\.txt|CTestTestfile\.cmake)$)|\.(?:gcda|profraw)$)");
  static const RE2 kResult(R"((?:^|/)(?:Makefile|build\.ninja)$|\.(?:a|so(?:\.\d+)*|log|xml|tap|info)$)");
  static const RE2 kOfCompiler(R"((?:^|/)(?:CMakeFiles/|\.ninja_))");
  static const RE2 kSource(R"(.*\.(?:[chi](?:pp|xx)?|cc|hh|inc|inl|def))");
  FolderContents out;
  std::vector<std::string> times;
  std::string of_commands;
  const std::vector<std::string> files = files_below(build, "");
  const std::set<std::string> outputs = unaffected_outputs(build, files, use);
  for (const std::string& file : files) {
    if (RE2::PartialMatch(file, kMadeAnew)) continue;
    // ExternalProject would take its "-complete" for products that are not there.
    const bool is_kept =
        file.starts_with("_deps/") || (RE2::PartialMatch(file, kOfCompiler) && !file.ends_with("-complete"));
    if (!is_kept && (RE2::PartialMatch(file, kResult) || is_program_file(build / file))) continue;
    // It may have been compiled into any object.
    if (!file.starts_with("_deps/") && !file.ends_with(".o") && !file.ends_with(".o.d") &&
        !contains(file, "/compiler_depend.") && use.has_secret(build / file))
      return {};
    if (file.ends_with("/.git/config")) out.searched.push_back(file);
    if (!is_kept && outputs.contains(file)) of_commands += "- - " + file + "\n";
    if (is_kept || outputs.contains(file))
      out.copied.push_back(file);
    else if (times.size() < kMaxTimedSources && RE2::FullMatch(file, kSource))
      times.push_back(digest_and_time(build, file));
  }
  if (is_present(build / "_deps"))
    out.written = {{"CMakeCache.txt", "FETCHCONTENT_UPDATES_DISCONNECTED:BOOL=ON\n"}};
  out.written.emplace_back(".ez-times", join_texts(times, "") + of_commands);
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
