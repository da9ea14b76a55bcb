// A person's local Maven repository. `target` is not used: Maven keeps the classes and resources of removed
// sources there.
#include <algorithm>
#include "base/re2_text.h"
#include "languages/installed/finished_work.h"
#include "languages/text.h"

namespace ez::languages {
namespace {

constexpr std::size_t kMaxMavenModules = 200;
constexpr const char* kInstalledVersions = "maven-metadata-local.xml";

// The folder in a repository of what that POM builds.
std::string maven_artifact_folder(std::string pom) {
  static const RE2 kOthers(R"((?s)<!--.*?-->|<parent>.*?</parent>|<dependencies>.*?</dependencies>)"
                           R"(|<build>.*?</build>|<reporting>.*?</reporting>)",
                           RE2::Latin1);
  const std::string inherited = captured(pom, R"((?s)<parent>.*?<groupId>\s*([\w.-]+))");
  RE2::GlobalReplace(&pom, kOthers, "");
  std::string group = captured(pom, R"(<groupId>\s*([\w.-]+))");
  if (group.empty()) group = inherited;
  std::ranges::replace(group, '.', '/');
  return group + "/" + captured(pom, R"(<artifactId>\s*(\w[\w.-]*))");
}

// The POMs of a project's modules, by their artifacts' folders.
using MavenModules = std::map<std::string, std::string>;

MavenModules maven_modules(const auto& files) {
  static const RE2 kModule(R"(<module>\s*([\w./-]+))");
  MavenModules out;
  std::vector<std::filesystem::path> modules(1);
  for (std::size_t i = 0; i < modules.size() && i < kMaxMavenModules; ++i) {
    const std::string pom = files.text((modules[i] / "pom.xml").lexically_normal().string());
    re2::StringPiece rest(pom);
    for (std::string name; RE2::FindAndConsume(&rest, kModule, &name);) modules.push_back(modules[i] / name);
    if (const std::string folder = maven_artifact_folder(pom); !folder.starts_with('/')) out[folder] = pom;
  }
  return out;
}

// Changes with each `mvn install` of another project that these POMs name.
std::string stamp_of_installed(const MavenModules& modules, const std::filesystem::path& repository) {
  static const RE2 kNamed(R"(<groupId>\s*([\w$][\w.{}-]*)\s*</groupId>\s*<artifactId>\s*(\w[\w.-]*))");
  std::set<std::filesystem::path> records;
  for (const auto& [folder, pom] : modules) {
    re2::StringPiece rest(pom);
    for (std::string group, name; RE2::FindAndConsume(&rest, kNamed, &group, &name);) {
      std::ranges::replace(group, '.', '/');
      if (group.starts_with('$')) group = folder.substr(0, folder.rfind('/'));
      if (!modules.contains(group + "/" + name))
        records.insert(repository / group / name / kInstalledVersions);
    }
  }
  return stamp_of_paths(Paths(records.begin(), records.end()));
}

// What `mvn install` has left of the project would stand in for a module of the checked tree.
FolderContents maven_contents(const MavenModules& modules, const std::filesystem::path& repository,
                              const FolderUse&) {
  static const RE2 kVersion(R"(<version>(\w[\w.+-]*)<)");
  FolderContents out = only_folders(repository);
  for (const auto& [folder, pom] : modules) {
    const std::string installed = text_of_file(repository / folder / kInstalledVersions);
    re2::StringPiece rest(installed);
    for (std::string version; RE2::FindAndConsume(&rest, kVersion, &version);)
      out.hidden.insert(folder + "/" + version);
  }
  return out;
}

// The version of the project itself decides no download, unless a dependency shares it.
std::string without_own_version(std::string pom) {
  if (has_match(pom, R"(<version>\s*\$\{project\.version)")) return pom;
  const std::string name(file_name(maven_artifact_folder(pom)));
  RE2::Replace(&pom, "(<artifactId>" + RE2::QuoteMeta(name) + R"(</artifactId>\s*<version>)[^<]*)", R"(\1)");
  return pom;
}

// Maven loads a plugin when it first runs it, so only an earlier run of these POMs shows that all is there.
bool has_maven_run(const WorkSearch& search) {
  if (has_match(search.commands, "mvn.* (-P|--activate-profiles)")) return false;  // may add plugins
  const bool packages = has_match(search.commands, R"(mvn.* (package|verify|install)\b)");
  auto edited = std::filesystem::file_time_type::min(), ran = edited;
  bool has_packaged = false;
  std::error_code failed;
  for (const std::string& pom : search.tree.files("pom.xml", "pom.xml")) {
    if (without_own_version(search.tree.text(pom)) != without_own_version(search.checkout.text(pom)))
      return false;
    const std::filesystem::path target = search.checkout.path(pom).parent_path() / "target";
    edited = std::max(edited, std::filesystem::last_write_time(search.checkout.path(pom), failed));
    has_packaged = has_packaged || is_present(target / "maven-archiver");
    for (const std::filesystem::path& report : entries_of_folder(target / "surefire-reports"))
      ran = std::max(ran, std::filesystem::last_write_time(report, failed));
  }
  return ran > edited && (has_packaged || !packages);
}

// Those that the commands call by a prefix, as in `checkstyle:check`.
bool has_maven_plugins(const WorkSearch& search, const std::filesystem::path& repository) {
  static const RE2 kGoal(R"( ([a-z][\w-]*):[a-z][\w-]*)");
  const std::string pom = search.tree.text("pom.xml");
  for (const std::string_view line : lines_of(search.commands)) {
    re2::StringPiece rest = re2_text(line.substr(std::min(line.size(), line.find("mvn"))));
    for (std::string prefix; RE2::FindAndConsume(&rest, kGoal, &prefix);) {
      std::string group =
          captured(pom, R"(<groupId>(\w[\w.-]*)</groupId>\s*<artifactId>)" + prefix + "-maven-plugin<");
      std::ranges::replace(group, '.', '/');
      if (!is_present(repository / group / (prefix + "-maven-plugin")) &&
          !is_present(repository / "org/apache/maven/plugins" / ("maven-" + prefix + "-plugin")))
        return false;
    }
  }
  return true;
}

}  // namespace

void find_maven_work(const WorkSearch& search, FinishedWork& out) {
  if (!search.tree.has("pom.xml")) return;
  const std::filesystem::path home = own_variable("HOME") + "/.m2", repository = home / "repository";
  MavenModules modules = maven_modules(search.tree);
  modules.merge(maven_modules(search.base()));  // the change may remove one that others still need
  modules.merge(maven_modules(search.checkout));
  if (!out.add({FolderKind::kDownloads, repository, "/home/ez/.m2/repository",
                std::bind_front(maven_contents, modules)}))
    return;
  const bool has_wrapper =
      out.add({FolderKind::kDownloads, home / "wrapper/dists", "/home/ez/.m2/wrapper/dists",
               [](const std::filesystem::path& source, const FolderUse&) { return only_folders(source); }});
  out.stamp += stamp_of_paths({repository, repository / "org/apache/maven/plugins"});
  out.stamp += stamp_of_installed(modules, repository);
  if ((!has_wrapper && contains(search.commands, "mvnw")) || !has_maven_run(search) ||
      !has_maven_plugins(search, repository))
    return;
  out.shortcuts.emplace(search.checkout.folder, [](Installer& installer) {
    if (installer.file != "pom.xml") return;
    installer.setup = installer.with_packages;
    installer.build.erase(0, installer.build.rfind('\n') + 1);  // the last line makes the `target` folders
    installer.title = "your downloaded packages";
  });
}

}  // namespace ez::languages
