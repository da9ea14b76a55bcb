#include "project/project.h"
#include <algorithm>
#include <set>
#include "base/re2_text.h"
#include "languages/ecosystem.h"
#include "languages/text.h"
#include "orchestration/file/environment.h"

namespace ez::project {
namespace {

using languages::Ecosystem;
using languages::Evidence;

constexpr std::size_t kMaxLookedParts = 200;

struct Detected {
  Project project;
  const Ecosystem* ecosystem = nullptr;
};

Detected by_best_evidence(const FileTree& folder) {
  Detected best;
  for (const Ecosystem& ecosystem : languages::all_ecosystems()) {
    std::optional<Project> found = ecosystem.detect == nullptr ? std::nullopt : ecosystem.detect(folder);
    if (found && (best.ecosystem == nullptr || found->evidence > best.project.evidence))
      best = {std::move(*found), &ecosystem};
    if (best.project.evidence == Evidence::kTests) break;
  }
  return best;
}

// The rules of that target with their recipes; empty: it has none. `test := 1` and `test: A = 1` set
// variables.
std::string make_rules(std::string makefile, const std::string& target) {
  static const RE2 kContinuedOrDefined(R"((?ms)\\\r?\n|^define .*?^endef)", RE2::Latin1);
  RE2::GlobalReplace(&makefile, kContinuedOrDefined, " ");
  const std::string other = R"((?:[\w./%-]|\$\(\w+\))+)";
  const RE2 rule("(?m)^ *(?:" + other + "[ \t]+)*" + target + "(?:[ \t]+" + other + ")*[ \t]*" +
                     R"((:(?:[^=;#\n]|\$[({].*[)}])*(?:[;#].*)?$(?:\n\t.*)*))",
                 RE2::Latin1);
  std::string rules;
  re2::StringPiece rest = re2_text(makefile);
  for (std::string one; RE2::FindAndConsume(&rest, rule, &one);) rules += one;
  return rules;
}

// A Makefile with such a target says how this project wants to be tested, whatever it is written in.
void prefer_make(const FileTree& folder, Project& found) {
  static const RE2 kNeedsNetwork(languages::pattern_of_all(&Ecosystem::needs_network), RE2::Latin1);
  const std::string makefile = folder.text(folder.first("GNUmakefile makefile Makefile"));
  for (const std::string target : {"test", "check"}) {
    const std::string rules = make_rules(makefile, target);
    if (rules.empty() || (!found.test.empty() && RE2::PartialMatch(rules, kNeedsNetwork))) continue;
    if (!found.test.empty()) found.test.pop_back();
    if (!found.network) found.test.clear();  // only what installs packages stays
    found.test_name = found.verify = "make " + target;
    found.test.push_back(found.verify);
    found.passes_empty = true;
    found.only_builds = false;
    found.programs.insert(found.programs.begin(), "make");
    if (found.language.empty()) found.known_by = "Makefile";
    return;
  }
}

void fall_back_on_just(const FileTree& folder, Project& found) {
  const std::string file = folder.first("justfile Justfile .justfile");
  if (!found.check().empty() || !folder.says(file, R"(^@?test( *:([^=]|$)| \*))")) return;
  found.test = {found.test_name = found.verify = "just test"};
  found.programs = {"just"};
  found.passes_empty = true;
  if (found.language.empty()) found.known_by = file;
}

// The outermost subfolders with a manifest, without their slashes.
std::set<std::string> part_folders(const FileTree& tree, int depth) {
  static const auto manifests = languages::list_of_all(&Ecosystem::manifests);
  static const auto locks = languages::list_of_all(&Ecosystem::lock_files);
  std::set<std::string> folders;
  for (const std::string& path : tree.files()) {
    const std::string_view name = languages::file_name(path);
    if (name != path && std::ranges::count(path, '/') <= depth && languages::is_project_folder(path) &&
        std::ranges::count(manifests, name) + std::ranges::count(locks, name) > 0 &&
        folders.size() < kMaxLookedParts)
      folders.insert(path.substr(0, path.rfind('/')));
  }
  std::erase_if(folders, [&](const std::string& one) {
    return languages::contains(one, "/") && folders.contains(one.substr(0, one.find('/')));
  });
  return folders;
}

// The tests of the projects in its folders, such as backend/ and apps/web/.
Project of_parts(const FileTree& tree, int depth) {
  Project out;
  for (const std::string& name : part_folders(tree, depth)) {
    if (out.test.size() == kMaxPartFolders) break;
    const FileTree folder = tree.in(name + "/");
    auto [part, ecosystem] = by_best_evidence(folder);
    prefer_make(folder, part);
    fall_back_on_just(folder, part);
    // guess_setup() runs the `setup` of a part only for an ecosystem without an installer.
    const bool is_installed =
        part.setup.empty() || (ecosystem->installer == nullptr && part.evidence == Evidence::kTests);
    if (part.check().empty() || !is_installed) continue;
    out.test.push_back("(cd './" + name + "' && " + part.verify + ")");
    out.verify += (out.verify.empty() ? "" : " && ") + out.test.back();
    out.known_by += (out.known_by.empty() ? "" : ", ") + name + "/" + part.known_by;
    if (out.language.empty())
      out.language = part.language;
    else if (out.language != part.language)
      out.language = "several languages";
    for (const std::string& program : part.programs) {
      if (std::ranges::count(out.programs, program) == 0) out.programs.push_back(program);
    }
  }
  out.test_name = "the tests of each folder";
  return out;
}

// A workflow's own `setup` would take its place.
bool describes_environment(const FileTree& tree) {
  const std::string file(orchestration::kEnvironmentFile);
  if (!tree.has(file)) return false;
  const auto written = orchestration::parse_environment_file(tree.text(file));
  return !written.ok() || written->none || !(written->setup + written->image + written->devcontainer).empty();
}

}  // namespace

Project look_at_project(const FileTree& tree) {
  Project found = by_best_evidence(tree).project;
  const bool has_own_tests =
      found.evidence == Evidence::kTests ||
      (found.evidence == Evidence::kSources && !found.test.empty() && tree.has(found.known_by));
  if (!has_own_tests) {
    Project parts = of_parts(tree, found.tests_at_top ? 1 : kNearTop.depth);
    if (!parts.test.empty()) found = std::move(parts);
  }
  prefer_make(tree, found);
  fall_back_on_just(tree, found);
  if (describes_environment(tree)) found.setup.clear();
  return found;
}

Project look_at_project(const std::string& folder) { return look_at_project(folder_tree(folder)); }

std::vector<Project> plainer_checks(const FileTree& tree) {
  const auto [own, ecosystem] = by_best_evidence(tree);
  if (own.check().empty() || own.only_builds) return {};
  std::vector<Project> all{own};
  if (ecosystem->plainer_checks != nullptr)
    std::ranges::move(ecosystem->plainer_checks(tree, own), std::back_inserter(all));
  if (describes_environment(tree)) {
    for (Project& one : all) one.setup.clear();
  }
  return all;
}

}  // namespace ez::project
