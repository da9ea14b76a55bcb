// A person's downloaded crates and `target` folder. Cargo knows a dependency by its version and its path
// below CARGO_HOME, and the project's own crates by the times of their files.
#include <algorithm>
#include "base/re2_text.h"
#include "languages/installed/finished_work.h"
#include "languages/rust/parts.h"
#include "languages/text.h"

namespace ez::languages {
namespace {

std::set<std::string> crates_without_source(const std::string& lock) {
  static const RE2 kPackage(R"re((?m)^name = "([^"]+)"\r?\nversion = "[^"]*"\r?\n(source)?)re");
  std::set<std::string> names;
  re2::StringPiece rest(lock);
  for (std::string name, source; RE2::FindAndConsume(&rest, kPackage, &name, &source);) {
    if (source.empty()) names.insert(name);
  }
  return names;
}

// One run of the compiler or of a build script. Its outputs are in build/PACKAGE/HASH. Older versions of
// Cargo spread them over several folders, with the hash in their names.
struct CargoUnit {
  std::vector<std::string> paths;
  std::vector<std::string> logs;  // of a build script
  bool is_own = false;
  std::filesystem::file_time_type built = {};
};

// False: it is no folder of units.
bool add_units_of_package(const std::filesystem::path& profile, const std::string& package, bool is_own,
                          std::vector<CargoUnit>& units, FolderContents& out) {
  static const RE2 kHash("[0-9a-f]{16}");
  std::error_code failed;
  const std::string folder = "build/" + package + "/";
  if (!std::filesystem::is_directory(std::filesystem::symlink_status(profile / "build" / package, failed)))
    return false;
  for (const std::string& hash : names_in_folder(profile / folder)) {
    const std::string path = folder + hash;
    if (!RE2::FullMatch(hash, kHash)) {
      out.hidden.insert(path);
      continue;
    }
    units.push_back(
        {{path},
         {path + "/run/stdout", path + "/run/stderr"},
         is_own,
         std::filesystem::last_write_time(profile / path / "fingerprint/invoked.timestamp", failed)});
  }
  return true;
}

std::vector<CargoUnit> cargo_units(const std::filesystem::path& profile, const std::set<std::string>& own,
                                   FolderContents& out) {
  static const RE2 kHashed(R"((.*)-([0-9a-f]{16})(?:\..*)?)");
  std::vector<CargoUnit> units;
  std::map<std::string, CargoUnit> by_hash;
  for (const std::string folder : {".fingerprint", "build", "deps", "examples"}) {
    for (const std::string& name : names_in_folder(profile / folder)) {
      std::string crate, hash;
      if (!RE2::FullMatch(name, kHashed, &crate, &hash)) {
        if (folder != "build" || !add_units_of_package(profile, name, own.contains(name), units, out))
          out.hidden.insert(folder + "/" + name);
        continue;
      }
      CargoUnit& unit = by_hash[hash];
      unit.paths.push_back(folder + "/" + name);
      if (folder == "build") unit.logs = {"build/" + name + "/output", "build/" + name + "/stderr"};
      if (folder != ".fingerprint" || !own.contains(crate)) continue;
      std::error_code failed;
      unit.is_own = true;
      unit.built = std::filesystem::last_write_time(profile / folder / name / "invoked.timestamp", failed);
    }
  }
  for (auto& entry : by_hash) units.push_back(std::move(entry.second));
  std::ranges::sort(units, std::greater(), &CargoUnit::built);
  return units;
}

// The programs at its top are hidden: Cargo links them there again when a command builds them.
FolderContents cargo_profile_contents(const std::set<std::string>& own, const std::filesystem::path& profile,
                                      const FolderUse& use) {
  FolderContents out = only_entries(profile, R"(\.fingerprint|build|deps|examples|incremental)");
  for (const CargoUnit& unit : cargo_units(profile, own, out)) {
    std::vector<std::string> files = unit.is_own ? std::vector<std::string>() : unit.logs;
    for (const std::string& path : unit.paths) {
      if (unit.is_own) std::ranges::move(files_below(profile, path), std::back_inserter(files));
    }
    // Its records name each variable that was compiled in, with the value.
    const auto has_secret = [&](const std::string& file) { return use.has_secret(profile / file); };
    if ((unit.is_own && !use.has_times) || std::ranges::any_of(files, has_secret)) {
      out.hidden.insert(unit.paths.begin(), unit.paths.end());
      out.hidden.insert("incremental");
    } else if (unit.is_own) {
      std::ranges::move(files, std::back_inserter(out.copied));
    }
  }
  return out;
}

// Other projects' crates of private registries, and their git dependencies.
void hide_foreign_crates(const std::filesystem::path& source, const std::string& locks,
                         FolderContents& found) {
  static const RE2 kCrate(R"((.+?)-\d+\.\d+\.\d+.*)");
  for (const std::string kind : {"cache/", "src/"}) {
    for (const std::string& registry : names_in_folder(source / kind)) {
      if (registry.starts_with("index.crates.io-")) continue;
      for (const std::string& file : names_in_folder(source / kind / registry)) {
        if (std::string name;
            RE2::FullMatch(file, kCrate, &name) && !locks.contains("name = \"" + name + "\""))
          found.hidden.insert((std::filesystem::path(kind) / registry / file).string());
      }
    }
  }
  for (const std::string kind : {"db/", "checkouts/"}) {
    for (const std::string& clone : names_in_folder(source / kind)) {
      if (!has_match(locks, R"re((?i)"git\+[^"]*/)re" + RE2::QuoteMeta(clone.substr(0, clone.rfind('-'))) +
                                "[.?#/]"))
        found.hidden.insert(kind + clone);
    }
  }
}

bool add_cargo_downloads(const std::string& locks, FinishedWork& out) {
  const std::filesystem::path home = rust::cargo_home();
  const auto contents = [locks](const std::filesystem::path& source, const FolderUse&) {
    FolderContents found = only_entries(source, "cache|index|src|db|checkouts");
    hide_foreign_crates(source, locks, found);
    for (const std::string& clone : names_in_folder(source / "db"))
      found.searched.insert(found.searched.end(), {"db/" + clone + "/FETCH_HEAD", "db/" + clone + "/config"});
    return found;
  };
  const NamedTexts settings{{"config.toml", "/home/ez/.cargo/config.toml"},
                            {"credentials.toml", "/home/ez/.cargo/credentials.toml"},
                            {"git", "/home/ez/.cargo/git"}};
  FinishedFolder registry{FolderKind::kDownloads, home / "registry", home / "registry", contents,
                          {{"CARGO_HOME", home}}, settings};
  if (!out.add(std::move(registry))) return false;
  out.add({FolderKind::kDownloads, home / "git", "/home/ez/.cargo/git", contents});
  return true;
}

// True: that of `cargo test` is among them.
bool add_cargo_profiles(const WorkSearch& search, const std::string& lock, FinishedWork& out) {
  const std::set<std::string> own = crates_without_source(lock);
  if (own.empty() || !search.has_own_folder("target") || search.removes("target") ||
      has_match(search.commands, R"(\bcargo (\+\S+ )?clean\b)"))
    return false;
  bool has_debug = false;
  for (const std::filesystem::path& entry : entries_of_folder(search.checkout.path("target"))) {
    const std::string name = "target/" + entry.filename().string();
    for (const std::string& profile : {name, name + "/debug", name + "/release"}) {
      const bool has_units = search.has_own_folder(profile + "/build") &&
                             is_present(search.checkout.path(profile + "/.cargo-lock"));
      if (!has_units && !search.has_own_folder(profile + "/.fingerprint")) continue;
      FinishedFolder folder{FolderKind::kBuild, search.checkout.path(profile), search.in_sandbox(profile),
                            std::bind_front(cargo_profile_contents, own)};
      folder.goes_by_times = out.needs_own_path = true;
      if (out.add(std::move(folder)) && profile.ends_with("/debug")) has_debug = true;
    }
  }
  return has_debug;
}

}  // namespace

void find_cargo_work(const WorkSearch& search, FinishedWork& out) {
  if (!search.tree.has("Cargo.toml")) return;
  const std::string lock = search.checkout.text("Cargo.lock");
  std::string locks = lock;
  for (const std::string& file : search.top.files("Cargo.lock", "Cargo.lock")) locks += search.top.text(file);
  const bool has_crates = add_cargo_downloads(locks, out), is_built = add_cargo_profiles(search, lock, out);
  // Without the ignored lock file, Cargo would choose other versions than those that are built.
  if (is_built && !search.tree.has("Cargo.lock"))
    out.generated.emplace_back(search.checkout.folder + "Cargo.lock", lock);
  const bool asks_for_more = has_match(search.commands, R"(features\b|--workspace|--all\b| -[Fp] )");
  out.shortcuts.emplace(search.checkout.folder, [has_crates, is_built, asks_for_more](Installer& installer) {
    if (installer.program != "cargo") return;
    if (has_crates) installer.setup = "mkdir -p ~/.cargo/git && " + installer.setup;
    if (!has_crates && !is_built) return;
    const std::string probe = std::string("cargo tree --offline") + (installer.locked ? " --locked" : "");
    // Without a network, the commands may still do with the crates that are there.
    if (asks_for_more) installer.setup += " || " + probe + " > /dev/null";
    install_unless(probe + (asks_for_more ? " --workspace --all-features" : ""), !is_built, installer);
  });
}

}  // namespace ez::languages
