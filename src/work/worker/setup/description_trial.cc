#include "worker/setup/description_trial.h"

#include <algorithm>
#include <set>

#include "base/name_list.h"
#include "checks/compare/diagnostics.h"
#include "checks/plan/colleagues.h"
#include "checks/plan/commit_files.h"
#include "checks/plan/step_plan.h"
#include "checks/run/clean_check.h"
#include "languages/syntax/syntax.h"
#include "project/description.h"
#include "prompts/prompts.h"
#include "sandbox/files.h"
#include "worker/setup/broken_code.h"
#include "worker/setup/proposal.h"
#include "workplace/environment/project_limits.h"
#include "workplace/environment/setup_trouble.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxBrokenFiles = 2'000;  // of one language of a part
constexpr std::size_t kMaxBrokenFileBytes = 256 * 1024;
constexpr std::size_t kPassesPerOldError = 5;
constexpr std::size_t kMaxTrialProblems = 6;
constexpr std::chrono::minutes kTrialStepTime{30};

bool names_file(const std::string& text, const std::string& path) {
  const std::string name = path.substr(path.rfind('/') + 1);
  return name.find('.') != std::string::npos && text.find(name) != std::string::npos;
}

// The sandbox does the copying: a service of the proposal runs there, and could lay links in the tree.
Result<bool> break_files(Workplace& place, const std::vector<std::string>& paths, Breakage how) {
  const std::string folder = place.ez_dir() + "/broken";
  bool any = false;
  for (std::size_t i = 0; i < paths.size(); i += paths.size() / kMaxBrokenFiles + 1) {
    const auto file = open_beneath(place.workspace().tree(), paths[i]);
    const auto text = file.ok() ? read_all(file->get(), kMaxBrokenFileBytes) : file.error();
    const std::string broken = text.ok() ? broken_text(paths[i], *text, how) : "";
    if (broken.empty()) continue;
    const std::string copy = folder + "/" + paths[i];
    EZ_TRY(make_folders(copy.substr(0, copy.rfind('/'))));
    EZ_TRY(write_file(copy, broken));
    any = true;
  }
  if (!any) return false;
  EZ_ASSIGN(const SandboxOutcome copied,
            place.run_shell(
                "/bin/cp -R /ez/broken/. /workspace", {}, [](std::string_view) {}, true, nullptr,
                [&](SandboxSpec& spec) { spec.mounts.push_back({folder, "/ez/broken", false}); }));
  EZ_TRY(end_of(copied.process, Code::EnvironmentFailed, "changing the sources failed").status);
  return true;
}

std::size_t passed_tests_of(const checks::CheckRun& run) {
  return run.tests ? run.tests->count(checks::TestOutcome::kPassed) : 0;
}

// Why that run on the untouched tree is no working suite; empty: it is one.
std::string fault_of_suite(const checks::CheckRun& run) {
  if (run.process.stopped) return "was stopped: " + run.process.stopped->message();
  if (run.hides_failure) return "ends with status 0 although tests fail";
  if (run.passed()) return run.shortfall.empty() ? "" : "ends with status 0, but " + run.shortfall;
  if (passed_tests_of(run) == 0) return "fails, and no test is seen to pass";
  const checks::TestList failed = run.tests->with(checks::TestOutcome::kFailed);
  if (run.tests->broken || run.tests->unfinished || failed.empty()) return "fails outside of its tests";
  if (std::ranges::max(failed, {}, &checks::TestResult::kind).kind > languages::FailureKind::kError)
    return "has tests that fail in their set-up or reach no server";
  // A few exceptions are old faults of the project; many are a sign that the environment lacks something.
  const auto errors =
      static_cast<std::size_t>(std::ranges::count_if(failed, &checks::TestResult::checked_nothing));
  return errors > std::max<std::size_t>(1, passed_tests_of(run) / kPassesPerOldError)
             ? "has many tests that end in an exception"
             : "";
}

class DescriptionTrier {
 public:
  DescriptionTrier(const Job& job, const orchestration::Environment& description)
      : job_(job), description_(description), parts_(described_parts(description)) {}

  Result<DescriptionTrial> run(const Git& git) {
    EZ_TRY(look_at(git));
    const Status tried = try_all();
    if (tried.ok()) return std::move(trial_);
    const auto left = job_.time_left();
    if (job_.cancel.cancelled() || (left && left->count() <= 0)) return tried.error();
    const Code code = tried.error().code();
    if (code == Code::SandboxUnavailable || code == Code::DiskFull || code == Code::WorkspaceBudget)
      return tried.error();
    trial_.problems.push_back(
        {"the environment cannot be built", SetupTrouble::for_setup_agent(tried.error())});
    return std::move(trial_);
  }

 private:
  using Part = orchestration::ProjectPart;
  struct Suite {
    std::string script;
    checks::CheckRun untouched;
  };

  Status look_at(const Git& git) {
    EZ_ASSIGN(files_, checks::paths_in_commit(git, job_.item.workspace.base));
    EZ_ASSIGN(plan_, checks::plan_steps(job_.item, git));
    // Without git hooks that the description does not name.
    std::erase_if(plan_.steps, [](const checks::ProjectStep& step) { return step.part.name.empty(); });
    const checks::ProtectedPaths roles({}, "", "");
    for (const std::string& path : files_) {
      if (!protocol::is_safe_path(path) || !languages::is_program(path) || path.starts_with('.')) continue;
      const checks::FileRole role = roles.role_of(path);
      if (role == checks::FileRole::kSource) sources_.push_back(path);
      if (role == checks::FileRole::kTest) test_file_ = path;
    }
    return {};
  }

  Status try_all() {
    EZ_TRY(in_checkout([this](Workplace& place) {
      trial_.builds = true;
      if (place.plan() != nullptr) trial_.guessed_setup = place.plan()->title;
      return try_product(place);
    }));
    std::set<std::string> untested(sources_.begin(), sources_.end());
    for (const Part& part : parts_) {
      if (trial_.problems.size() >= kMaxTrialProblems) break;
      EZ_TRY(try_tests(part, untested));
    }
    if (!plan_.steps.empty())
      EZ_TRY(in_checkout([this](Workplace& place) { return try_other_steps(place); }));
    if (plan_.steps.empty() && job_.item.verify.empty())
      trial_.problems.push_back({"no part has a step"});
    else if (!test_file_.empty() && job_.item.verify.empty() && description_.not_run.empty())
      trial_.problems.push_back({"no part has a `test`, although there is " + test_file_});
    if (!untested.empty()) trial_.gaps.push_back("no tests were shown to cover " + places_of(untested));
    return {};
  }

  // Files at the top, and the first two levels of folders.
  template <typename Paths>
  static std::string places_of(const Paths& paths) {
    std::set<std::string> places;
    for (const std::string& path : paths) {
      const std::size_t first = path.find('/');
      const std::size_t dot = path.rfind('.');
      const std::size_t end = std::min(path.find('/', first + 1), path.rfind('/'));
      places.insert(first == path.npos || dot == path.npos ? path
                                                           : path.substr(0, end) + "/*" + path.substr(dot));
    }
    return name_list({places.begin(), places.end()});
  }

  // Each look has its own files and services, so that no run fails for what an earlier one has left.
  Status in_checkout(const std::function<Status(Workplace&)>& look) const {
    VisitRequest visit{view_of(job_.item, job_.item.workspace.base)};
    visit.is_check = true;
    visit.quiet = true;
    EZ_TRY(provide_environment(job_, {visit.tree, true}, visit.environment.emplace()));
    if (!visit.environment->failure.empty())
      return Error(Code::EnvironmentFailed, visit.environment->failure);
    return visit_tree(job_, std::move(visit), look).status;
  }

  [[nodiscard]] static std::string tests_of(Part part) {
    orchestration::Environment alone;
    alone.parts.emplace().push_back(std::move(part));
    return project::test_script(alone);
  }

  [[nodiscard]] std::chrono::milliseconds step_time() const {
    const std::chrono::milliseconds given(description_.limits.check_timeout_ms);
    return given.count() > 0 ? given : kTrialStepTime;
  }

  Status try_product(Workplace& place) {
    if (!description_.product) return {};
    job_.log.note("checking that the product starts");
    const auto started = place.start_product();
    if (started.ok()) {
      trial_.shown.emplace_back("the product starts");
      return {};
    }
    if (started.error().code() != Code::ProductFailed) return started.error();
    trial_.problems.push_back({"the product does not start", started.error().message()});
    return {};
  }

  // A tool that has started and objects says to which file; one that is missing or offline does not.
  Status try_other_steps(Workplace& place) {
    const checks::PrintedPaths paths(files_);
    for (const checks::ProjectStep& step : plan_.steps) {
      const std::string& title = step.name;
      job_.log.note("checking " + title);
      const checks::CheckRun ran = checks::run_check(place, {step.script, step_time()});
      EZ_TRY(ran.ran);
      if (ran.process.succeeded()) {
        trial_.shown.push_back(title + " passes");
      } else if (ran.process.stopped) {
        trial_.problems.push_back({title + " was stopped: " + ran.process.stopped->message(), ran.text});
      } else if (checks::obstacle_in(ran.text, ran.process.exit_code).empty() &&
                 step.kind != orchestration::StepKind::kBuild &&
                 !checks::read_diagnostics(ran.text, paths, step.part.folder).found.empty()) {
        trial_.gaps.push_back(title + " fails on the untouched tree");
      } else {
        trial_.problems.push_back(
            {title + " does not work here: it ends with status " + std::to_string(ran.process.exit_code),
             ran.text});
      }
    }
    return {};
  }

  Status try_tests(const Part& part, std::set<std::string>& untested) {
    const std::size_t problems = trial_.problems.size();
    Suite suite{tests_of(part), {}};
    if (suite.script.empty()) return {};
    job_.log.note("checking the tests of " + part.name + ": " + checks::check_name(suite.script));
    EZ_TRY(in_checkout([&](Workplace& place) {
      suite.untouched = checks::run_check(place, {suite.script, step_time()});
      return suite.untouched.ran;
    }));
    const checks::CheckRun& ran = suite.untouched;
    if (const std::string fault = fault_of_suite(ran); !fault.empty()) {
      trial_.problems.push_back({part.name + ": its `test` " + fault, ran.text});
      return {};
    }
    const std::vector<std::string> own = sources_of_part(part, parts_, sources_);
    // A part of nothing but tests is about the others' code.
    for (std::vector<std::string>& paths : own.empty() ? std::vector(1, sources_) : main_languages(own)) {
      if (!own.empty()) {
        for (const std::string& path : paths) untested.erase(path);
      }
      // A broken manage.py fails whether or not there are tests.
      const auto is_runner = [&](const std::string& path) { return names_file(suite.script, path); };
      if (!std::ranges::all_of(paths, is_runner)) std::erase_if(paths, is_runner);
      EZ_TRY(try_broken(part, suite, paths));
    }
    if (trial_.problems.size() > problems) return {};
    const std::size_t passed = passed_tests_of(ran);
    trial_.shown.push_back(part.name + ": its tests run (" +
                           (passed == 0 ? "not counted" : std::to_string(passed) + " passed") +
                           "), and fail when its code is broken");
    if (!ran.passed()) {
      if (std::ranges::count(part.steps, orchestration::StepKind::kTest, &orchestration::PartStep::kind) > 1)
        trial_.gaps.push_back(part.name + ": test commands after the one that fails were not tried");
      trial_.gaps.push_back(part.name + ": these fail on the untouched tree: " +
                            name_list(checks::ids_of(ran.tests->with(checks::TestOutcome::kFailed))));
    }
    return {};
  }

  Status try_broken(const Part& part, const Suite& suite, const std::vector<std::string>& paths) {
    const std::string code = paths.empty() ? "its code" : places_of(paths);
    job_.log.note("checking that they fail with broken code: " + code);
    const auto refuse = [&](const std::string& why, const std::string& advice) {
      trial_.problems.push_back({part.name + ": its `test` " + why, advice});
      return Status();
    };
    const bool is_counted = passed_tests_of(suite.untouched) > 0;
    EZ_ASSIGN(const std::optional<bool> returns, notices(suite, paths, Breakage::kFunctions));
    if (returns.value_or(false)) {
      if (is_counted) return {};
      EZ_ASSIGN(const std::optional<bool> blanks, notices(suite, paths, Breakage::kHarmless));
      return blanks.value_or(false)
                 ? refuse("reports no tests, and fails when only empty lines or dead code are added", "")
                 : Status();
    }
    EZ_ASSIGN(const std::optional<bool> errors, notices(suite, paths, Breakage::kSyntaxError));
    if (!errors.value_or(false))
      return refuse("does not fail with syntax errors in " + code, prompts::text("setup/unnoticed"));
    // A compiler would notice as much.
    if (!is_counted)
      return refuse("reports no tests, and notices only syntax errors", prompts::text("setup/uncounted"));
    trial_.gaps.push_back(part.name + ": its tests were seen to notice only syntax errors in " + code);
    return {};
  }

  // Nullopt: none of the files can be changed in that way.
  Result<std::optional<bool>> notices(const Suite& suite, const std::vector<std::string>& paths,
                                      Breakage how) const {
    std::optional<bool> noticed;
    EZ_TRY(in_checkout([&](Workplace& place) -> Status {
      EZ_ASSIGN(const bool changed, break_files(place, paths, how));
      if (!changed) return {};
      const auto time = checks::limited_by(suite.untouched.process.duration).timeout;
      const checks::CheckRun ran = checks::run_check(place, {suite.script, time, false});
      noticed =
          !ran.process.stopped && ran.process.exit_code != 0 && checks::fails_beyond(ran, suite.untouched);
      return ran.ran;
    }));
    return noticed;
  }

  const Job& job_;
  const orchestration::Environment& description_;
  const std::vector<Part>& parts_;
  checks::StepPlan plan_;
  std::vector<std::string> files_;
  std::vector<std::string> sources_;  // the programs among them that are no tests
  std::string test_file_;             // any one
  DescriptionTrial trial_;
};

}  // namespace

protocol::WorkItem trial_item(const protocol::WorkItem& item, const std::string& commit) {
  protocol::WorkItem trial = checks::side_item(item);
  trial.workspace.base = commit;
  trial.environment = Value::Map{{"from", "repository"}};
  trial.sandbox = {};
  trial.env.clear();
  trial.conversation = {};
  return trial;
}

Result<DescriptionTrial> try_description(const Job& job, const Git& git,
                                         const orchestration::Environment& description) {
  // What is installed depends on the commands that will run.
  protocol::WorkItem item = job.item;
  item.verify = project::test_script(description);
  for (const std::string& note : apply_project_limits(description, item.sandbox)) job.log.note(note);
  const Job checking = job.of(item);
  return DescriptionTrier(checking, description).run(git);
}

}  // namespace ez::agents
