#include "project/parts.h"
#include <algorithm>
#include "base/ascii.h"
#include "languages/text.h"
#include "project/ci_job_choice.h"
#include "project/hook_tools.h"
#include "project/project.h"

namespace ez::project {
namespace {

using languages::contains;
using languages::Ecosystem;
using languages::Evidence;
using languages::ToolRole;
using orchestration::ProjectPart;
using orchestration::StepKind;

constexpr std::size_t kMaxSurveyedFolders = 200;
constexpr std::size_t kMaxLearnedParts = 100;
constexpr std::size_t kMaxLearnedSteps = 50;   // of one part
constexpr std::size_t kMaxDeclaredTasks = 60;  // of one runner in one folder

StepKind step_kind_of(ToolRole role) {
  switch (role) {
    case ToolRole::kTest:
      return StepKind::kTest;
    case ToolRole::kTypes:
      return StepKind::kTypes;
    case ToolRole::kLint:
      return StepKind::kLint;
    case ToolRole::kFormat:
      return StepKind::kFormat;
    default:
      return StepKind::kBuild;
  }
}

// One ecosystem in one folder.
struct PartPlace {
  std::string folder;
  const Ecosystem* ecosystem;
  Project project{};
  std::vector<orchestration::PartStep> steps{};
  StepBlocks blocks{};
};

class PartLearner {
 public:
  PartLearner(const FileTree& tree, const std::vector<CiJob>& jobs)
      : tree_(tree), tracer_(tree_), checks_(checks_of_ci(tree_, jobs)), usual_(look_at_project(tree)) {}

  StepBlocks learn(orchestration::Environment& out) {
    const bool has_ci = std::ranges::any_of(
        checks_.taken, [](const TracedCall& one) { return one.role <= ToolRole::kFormat; });
    ci_has_tests_ = has_test("", nullptr);
    std::set<std::string> checked;
    for (const TracedCall& call : checks_.taken) checked.insert(call.folder);
    std::vector<std::string> folders, surplus;
    for (const std::string& folder : project_folders())
      (folders.size() <= kMaxPartFolders || is_usual_folder(folder) ? folders : surplus).push_back(folder);
    for (const std::string& folder : folders)
      std::ranges::move(projects_in(folder), std::back_inserter(places_));
    for (const std::string& folder : folders) {
      add_detected_tests(folder);
      const bool is_project = folder.empty() || std::ranges::count(places_, folder, &PartPlace::folder) > 0;
      // What the CI checks inside a container cannot be seen.
      const bool is_known =
          has_ci && (!checks_.uses_containers || folder.empty() || checked.contains(folder));
      if (is_project && (!is_known || !has_test("", nullptr))) add_declared_tasks(folder, is_known);
    }
    for (const std::string& folder : surplus) name_untested(folder);
    if (checks_.uses_containers) add_builds_of_images();
    if (!has_test("", nullptr)) {
      for (const PartPlace& place : places_) add_compilers(place);
    }
    for (const TracedCall& call : checks_.taken) {
      std::erase_if(checks_.not_run,
                    [&](const auto& one) { return !one.decides && one.command == command_from("", call); });
      add_step(call);
    }
    std::erase_if(places_, [&](const PartPlace& one) {
      return one.steps.empty() &&
             (is_covered_from_above(one) || (one.folder.empty() && has_test("", one.ecosystem)));
    });
    for (const HookTool& tool : remote_hook_tools(tree_)) add_hook(tool);
    std::ranges::stable_sort(places_, {}, &PartPlace::folder);
    out.parts.emplace();
    for (const PartPlace& place : places_)
      out.parts->push_back({name_of(place, *out.parts),
                            std::string(strip(place.folder, "/")),
                            paths_of(place),
                            {},
                            place.steps});
    checks_.tell_skipped_from_taken();
    out.not_run = checks_.not_run;
    StepBlocks blocks;
    for (const PartPlace& place : places_)
      blocks.insert(blocks.end(), place.blocks.begin(), place.blocks.end());
    return blocks;
  }

 private:
  [[nodiscard]] std::set<std::string> project_folders() const {
    std::set<std::string_view> names;
    for (const auto list : {&Ecosystem::manifests, &Ecosystem::lock_files})
      std::ranges::copy(languages::list_of_all(list), std::inserter(names, names.end()));
    std::set<std::string> folders{""};
    for (const std::string& path : files_) {
      if (!names.contains(languages::file_name(path)) || std::ranges::count(path, '/') > kNearTop.depth ||
          !languages::is_project_folder(path))
        continue;
      const std::string folder = path.substr(0, path.rfind('/') + 1);
      if (folders.size() < kMaxSurveyedFolders &&
          std::ranges::any_of(languages::all_ecosystems(),
                              [&](const Ecosystem& one) { return stands_alone(folder, one); }))
        folders.insert(folder);
    }
    return folders;
  }

  [[nodiscard]] bool is_nested(const std::string& folder, const Ecosystem& ecosystem) const {
    return !folder.empty() &&
           languages::folder_with(tree_, languages::folder_after(folder, ".."), ecosystem.manifests);
  }

  // The members of a workspace belong to the project around them.
  [[nodiscard]] bool stands_alone(const std::string& folder, const Ecosystem& ecosystem) const {
    const FileTree files = tree_.in(folder);
    return folder.empty() || files.has_any(ecosystem.lock_files) ||
           files.has_any(ecosystem.hiding_manifests) || is_usual_folder(folder) ||
           (files.has_any(ecosystem.manifests) && !is_nested(folder, ecosystem));
  }

  [[nodiscard]] bool is_usual_folder(const std::string& folder) const {
    return contains(usual_.verify, "(cd './" + std::string(strip(folder, "/")) + "' ");
  }

  [[nodiscard]] bool is_usual(const PartPlace& place) const {
    return place.folder.empty() ? place.project.known_by == usual_.known_by
                                : contains(usual_.known_by, place.folder + place.project.known_by);
  }

  [[nodiscard]] std::vector<PartPlace> projects_in(const std::string& folder) const {
    std::vector<PartPlace> found;
    const FileTree files = tree_.in(folder);
    for (const Ecosystem& ecosystem : languages::all_ecosystems()) {
      const auto project = ecosystem.detect != nullptr && stands_alone(folder, ecosystem)
                               ? ecosystem.detect(files)
                               : std::nullopt;
      if (!project) continue;
      const PartPlace place{folder, &ecosystem, *project};
      if (files.has(project->known_by) || project->tests_at_top ||
          (is_usual(place) && !usual_.check().empty()))
        found.push_back(place);
    }
    return found;
  }

  // For a folder beyond the limit, whose tests would have run otherwise.
  void name_untested(const std::string& folder) {
    const bool would_be_usual = !ci_has_tests_ && usual_.test.size() == kMaxPartFolders;
    for (const PartPlace& place : projects_in(folder)) {
      if (place.project.check().empty() || has_test(folder, place.ecosystem) || is_covered_from_above(place))
        continue;
      if (would_be_usual || is_worth_testing(place))
        checks_.skip({ToolRole::kTest, place.ecosystem, folder, place.project.check()},
                     "the repository has too many projects", true);
    }
  }

  // In that folder or below it. Null: of any ecosystem.
  [[nodiscard]] bool has_test(const std::string& folder, const Ecosystem* ecosystem) const {
    return std::ranges::any_of(checks_.taken, [&](const TracedCall& one) {
      if (one.role != ToolRole::kTest || !one.folder.starts_with(folder)) return false;
      return ecosystem == nullptr || one.ecosystem == ecosystem ||
             (one.ecosystem == any_ecosystem() && one.folder == folder);
    });
  }

  [[nodiscard]] bool is_covered_from_above(const PartPlace& place) const {
    return std::ranges::any_of(checks_.taken, [&](const TracedCall& one) {
      if (one.role != ToolRole::kTest || !place.folder.starts_with(one.folder)) return false;
      if (one.ecosystem == any_ecosystem()) return true;
      if (one.ecosystem != place.ecosystem) return false;
      const Ecosystem& kind = *place.ecosystem;
      const FileTree own = tree_.in(place.folder);
      const bool is_separate = is_nested(place.folder, kind)
                                   ? own.has_any(kind.lock_files) || own.has_any(kind.hiding_manifests)
                                   : tree_.in(one.folder).has_any(kind.lock_files);
      return !is_separate || !own.has_any(kind.manifests) ||
             std::ranges::any_of(one.identities, [&](const std::string& identity) {
               return contains(identity, place.folder);
             });
    });
  }

  // A suite that neither the CI nor the detection of the whole project chose may lack its toolchain.
  [[nodiscard]] bool is_worth_testing(const PartPlace& place) const {
    if (place.project.check().empty()) return false;
    const bool is_in_ci = !ci_has_tests_ || checks_.uses_containers || checks_.used.contains(place.ecosystem);
    if (is_usual(place))
      return place.folder.empty() ||
             (is_in_ci &&
              !(ci_has_tests_ && is_nested(place.folder, *place.ecosystem) && has_test("", place.ecosystem)));
    if (place.project.evidence != Evidence::kTests && !place.project.tests_at_top) return false;
    if (place.ecosystem->installer == nullptr && (place.folder.empty() || place.project.setup.empty()))
      return false;
    if (is_nested(place.folder, *place.ecosystem) &&
        (ci_has_tests_ || tree_.in(place.folder).has_any(place.ecosystem->hiding_manifests)))
      return contains(tree_.text("go.work"), "./" + std::string(strip(place.folder, "/")));
    return is_in_ci && std::ranges::any_of(files_, [&](const std::string& path) {
             return path.starts_with(place.folder) && (contains(path, "test") || contains(path, "spec"));
           });
  }

  // The command stays as it is, unless a piece of it cannot run or it tests several parts.
  void add_test(const std::string& command, const std::string& folder, const Ecosystem* ecosystem) {
    const TracedCalls calls = tracer_.trace(command, folder, {});
    std::set<std::pair<std::string, const Ecosystem*>> tested;
    bool runs = true;
    for (const TracedCall& call : calls) {
      if (call.role == ToolRole::kTest) tested.emplace(call.folder, call.ecosystem);
      runs = runs && call.role != ToolRole::kPublish &&
             (is_check(call.role) || call.role >= ToolRole::kSubset) &&
             !(call.role == ToolRole::kLeftOut &&
               languages::has_match(call.command, languages::pattern_of_all(&Ecosystem::needs_network)));
    }
    const bool is_elsewhere = ecosystem == any_ecosystem() && !tested.empty() &&
                              (tested.size() > 1 || tested.begin()->first != folder);
    if (!runs || is_elsewhere) return checks_.add(calls);
    TracedCall whole{ToolRole::kTest,
                     ecosystem == any_ecosystem() && !tested.empty() ? tested.begin()->second : ecosystem,
                     folder, command};
    for (const TracedCall& call : calls)
      whole.identities.insert(call.identities.begin(), call.identities.end());

    checks_.taken.push_back(whole);
  }

  void add_detected_tests(const std::string& folder) {
    if (!has_test(folder, nullptr) && (folder.empty() || (is_usual_folder(folder) && !ci_has_tests_))) {
      const std::string command = (folder.empty() ? usual_ : look_at_project(tree_.in(folder))).check();
      if (command.starts_with("make ") || command.starts_with("just "))
        add_test(command, folder, any_ecosystem());
    }
    for (const PartPlace& place : places_) {
      if (place.folder == folder && !has_test(folder, place.ecosystem) && !is_covered_from_above(place) &&
          is_worth_testing(place))
        add_test(place.project.verify, folder, place.ecosystem);
    }
  }

  // For each kind of check that is still missing, the task with the shortest name that does nothing else.
  void add_declared_tasks(const std::string& folder, bool only_tests) {
    std::vector<std::string> tasks;
    for (const Ecosystem& ecosystem : languages::all_ecosystems()) {
      for (const languages::TaskRunner& runner : ecosystem.commands.runners) {
        if (runner.declared == nullptr) continue;
        const std::vector<std::string> own = runner.declared(tree_.in(folder));
        std::copy_n(own.begin(), std::min(own.size(), kMaxDeclaredTasks), std::back_inserter(tasks));
      }
    }
    std::ranges::stable_sort(tasks, {}, [](const std::string& task) { return task.size(); });
    for (const std::string& task : tasks) {
      TracedCalls calls = tracer_.trace(task, folder, {});
      if (std::ranges::count(calls, ToolRole::kPublish, &TracedCall::role) > 0) continue;
      std::erase_if(calls, [&](const TracedCall& call) {
        if (call.role == ToolRole::kGenerate) return false;
        if (call.role > ToolRole::kFormat || call.bound) return true;
        if (call.role == ToolRole::kTest)
          return ci_has_tests_ || has_test(folder, call.ecosystem) ||
                 (!usual_.check().empty() && call.folder != folder) ||
                 is_covered_from_above({folder, call.ecosystem});
        return only_tests || std::ranges::any_of(checks_.taken, [&](const TracedCall& one) {
                 return one.role == call.role && one.ecosystem == call.ecosystem && one.folder == call.folder;
               });
      });
      checks_.add(calls);
    }
  }

  // Without tests, only its type check and its build can show that a change breaks a project.
  void add_compilers(const PartPlace& place) {
    const auto compilers = place.ecosystem->commands.compilers;
    if (compilers == nullptr) return;
    for (const std::string& command : compilers(tree_.in(place.folder))) {
      TracedCalls calls = tracer_.trace(command, place.folder, {});
      if (std::ranges::count(calls, ToolRole::kPublish, &TracedCall::role) > 0) continue;
      std::erase_if(calls, [&](const TracedCall& call) {
        return std::ranges::any_of(checks_.taken, [&](const TracedCall& one) {
          return one.role == call.role && one.folder == call.folder;
        });
      });
      checks_.add(calls);
    }
  }

  // A folder that nothing tests or compiles gets the tasks with which its Dockerfile does the latter.
  void add_builds_of_images() {
    const auto compiles = [](const TracedCall& one) {
      return is_check(one.role) && one.role != ToolRole::kLint && one.role != ToolRole::kFormat;
    };
    std::size_t read = 0;
    for (const std::string& path : files_) {
      if (languages::file_name(path) != "Dockerfile" || !languages::is_project_folder(path) ||
          ++read > kMaxPartFolders)
        continue;
      const std::string folder = path.substr(0, path.rfind('/') + 1), text = tree_.text(path);
      std::string script;
      for (const std::string_view line : languages::lines_of(text)) {
        if (line.starts_with("RUN ") && !line.ends_with('\\'))
          script.append(line.substr(line.find(' '))) += '\n';
      }
      TracedCalls calls = tracer_.trace(script, folder, {});
      std::erase_if(calls, [&](const TracedCall& call) {
        if (call.role == ToolRole::kGenerate) return false;
        return !compiles(call) || call.role == ToolRole::kTest || !call.is_own ||
               std::ranges::any_of(checks_.taken, [&](const TracedCall& one) {
                 return compiles(one) && one.ecosystem == call.ecosystem &&
                        (call.folder.starts_with(one.folder) || one.folder.starts_with(call.folder));
               });
      });
      checks_.add(calls);
    }
  }

  // A formatter joins any part at the top: a part of its own would take files away from the tests that cover
  // them.
  void add_hook(const HookTool& tool) {
    for (const TracedCall& call : checks_.taken) {
      for (const std::string& identity : call.identities) {
        if (identity.starts_with(std::to_string(static_cast<int>(tool.role))) &&
            contains(identity, " " + tool.name + " "))
          return;
      }
    }
    ToolLine line{.tool = tool.name};
    const Ecosystem* ecosystem = identify_tool(line).ecosystem;
    const Ecosystem* owner = nullptr;
    for (const PartPlace& place : places_) {
      if (place.folder.empty() &&
          (place.ecosystem == ecosystem ||
           (owner == nullptr && !place.steps.empty() && tool.role == ToolRole::kFormat)))
        owner = place.ecosystem;
    }
    add_step({tool.role, owner == nullptr ? ecosystem : owner, "", tool.command});
  }

  void add_step(const TracedCall& call) {
    const std::string names =
        std::string(call.ecosystem->manifests) + " " + std::string(call.ecosystem->lock_files);
    const std::string folder = call.ecosystem == any_ecosystem() && is_usual_folder(call.folder)
                                   ? call.folder
                                   : languages::folder_with(tree_, call.folder, names).value_or("");
    auto place = std::ranges::find_if(places_, [&](const PartPlace& one) {
      return one.folder == folder && one.ecosystem == call.ecosystem;
    });
    if (place == places_.end() ? places_.size() >= kMaxLearnedParts : place->steps.size() >= kMaxLearnedSteps)
      return checks_.skip(call, "the project has too many steps", true);
    if (place == places_.end()) place = places_.insert(place, {folder, call.ecosystem});
    place->steps.push_back({step_kind_of(call.role), command_from(folder, call)});
    place->blocks.push_back(call.block);
  }

  // None, which means all, unless its folder has the sources of another ecosystem.
  [[nodiscard]] std::vector<std::string> paths_of(const PartPlace& place) const {
    const bool tests = std::ranges::count(place.steps, StepKind::kTest, &orchestration::PartStep::kind) > 0;
    if (tests &&
        (place.ecosystem == any_ecosystem() || (place.ecosystem->manifests.empty() && places_.size() == 1)))
      return {};
    std::set<std::string_view> foreign;
    for (const Ecosystem& other : languages::all_ecosystems()) {
      const std::string_view sources = other.commands.sources;
      if (&other != place.ecosystem && !other.manifests.empty() && !sources.empty())
        foreign.insert(sources.substr(1, sources.find(' ') - 1));
    }
    const bool is_mixed = place.ecosystem->manifests.empty() ||
                          std::ranges::any_of(places_,
                                              [&](const PartPlace& one) {
                                                return one.ecosystem != place.ecosystem &&
                                                       !one.ecosystem->manifests.empty() &&
                                                       one.folder.starts_with(place.folder);
                                              }) ||
                          std::ranges::any_of(files_, [&](std::string_view path) {
                            return path.starts_with(place.folder) &&
                                   foreign.contains(path.substr(std::min(path.rfind('.'), path.size()))) &&
                                   !languages::is_side_folder(path);
                          });
    const auto sources = languages::words_of(is_mixed ? place.ecosystem->commands.sources : "", " ");
    return {sources.begin(), sources.end()};
  }

  static std::string name_of(const PartPlace& place, const std::vector<ProjectPart>& earlier) {
    constexpr std::size_t kMaxName = 40;
    std::string base = lower(place.folder.empty() ? place.ecosystem->commands.name
                                                  : languages::file_name(strip(place.folder, "/")))
                           .substr(0, kMaxName);
    std::ranges::replace_if(base, [](char c) { return !is_letter_or_digit(c); }, '-');
    if (base.empty() || !is_letter(base[0])) base.insert(0, "part");
    std::string name = base;
    for (int number = 2; std::ranges::count(earlier, name, &ProjectPart::name) > 0; ++number)
      name = base + "-" + std::to_string(number);
    return name;
  }

  const FileTree tree_;
  const std::vector<std::string> files_ = tree_.files();
  CommandTracer tracer_;
  ChosenChecks checks_;
  const Project usual_;
  std::vector<PartPlace> places_;
  bool ci_has_tests_ = false;
};

}  // namespace

StepBlocks learn_parts(const FileTree& tree, const std::vector<CiJob>& jobs,
                       orchestration::Environment& environment) {
  return PartLearner(tree, jobs).learn(environment);
}

}  // namespace ez::project
