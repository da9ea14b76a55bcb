#include "checks/run/run_check.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "base/plain_output.h"
#include "base/re2_text.h"
#include "base/script_summary.h"
#include "base/sha256.h"
#include "checks/compare/diagnostics.h"
#include "checks/compare/suite_kinds.h"
#include "checks/plan/check_time.h"
#include "checks/plan/step_plan.h"
#include "checks/run/build_cache.h"
#include "checks/run/result_lookup.h"
#include "checks/run/skeleton_check.h"
#include "checks/run/test_watch.h"
#include "git/workspace/object_cache.h"
#include "orchestration/goal/check_sequence.h"
#include "sandbox/files.h"
#include "sandbox/timed_step.h"
#include "workplace/checkout/own_path.h"
#include "workplace/job/disk_watch.h"
#include "workplace/product/product_use.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxNamedPaths = 5;

std::string names_of(const std::vector<std::string>& paths) {
  std::string out;
  for (std::size_t i = 0; i < paths.size() && i < kMaxNamedPaths; ++i) out += (i == 0 ? "" : ", ") + paths[i];
  if (paths.size() > kMaxNamedPaths) out += " and " + std::to_string(paths.size() - kMaxNamedPaths) + " more";
  return out;
}

// Files cannot be taken from under a running product, so a check that fails after others gets a new one.
CheckRun run_sequence(const Job& job, std::string_view script,
                      const std::function<CheckRun(const Job&)>& visit) {
  namespace goals = orchestration::goals;
  protocol::WorkItem item = job.item;
  item.env.emplace_back(product_use_of(script).address ? goals::kSequenceFrom : goals::kSequenceTidies, "1");
  for (int from = 1;;) {
    CheckRun run = visit(job.of(item));
    const int failed = goals::check_to_resume_at(run.process.exit_code);
    if (failed <= from || !run.ran.ok() || run.process.stopped) return run;
    from = failed;
    item.env.back().second = std::to_string(from);
    job.log.note("check " + std::to_string(from) + " failed after others, and is repeated on a new product");
  }
}

// A report that came with the tree is not believed.
CheckRun run_with_reports(Workplace& place, const RunInPlace& check) {
  const std::string& tree = place.workspace().tree();
  const std::vector<MutationReport> brought = mutation_reports_in(tree, {});
  std::vector<std::string> reports;
  for (const std::string_view name : kCoverageReports) {
    if (!open_beneath(tree, std::string(name)).ok()) reports.emplace_back(name);
  }
  CheckRun run = check(place);
  run.mutation_reports = mutation_reports_in(tree, brought);
  for (const std::string& name : reports) {
    const auto file = open_beneath(tree, name);
    if (!file.ok()) continue;
    if (auto text = read_all(file->get(), kMaxCoverageBytes); text.ok()) run.coverage += *text + "\n";
  }
  if (const EnvironmentPlan* plan = place.plan(); plan != nullptr && plan->own) {
    const auto in_workspace = [&](std::string& text) {
      OwnPathFilter filter(plan->own->top);
      text = filter.feed(text);
      text += filter.flush();
    };
    in_workspace(run.coverage);
    for (MutationReport& report : run.mutation_reports) {
      if (report.text.ok()) in_workspace(*report.text);
    }
  }
  return run;
}

// Under this name the store has the key of a check that has passed in this run.
std::string name_of_pass(const Job& job, const Git& git, const std::string& commit, std::string_view script) {
  const auto tree = top_entries(git, commit);
  std::string name = run_key(job) + " " + (tree.ok() ? *tree : commit) + std::string(script);
  for (const auto& [variable, value] : job.item.env)
    name.append(1, '\0').append(variable).append("=").append(value);
  return name;
}

void log_reuse(const Job& job, const CheckCommand& command, const StoredResult& known) {
  const CheckRun& run = known.run;
  if (command.logged && !command.results.empty() && !run.text.empty())
    job.log.append(run.text + (run.text.ends_with('\n') ? "" : "\n"));
  job.log.note(std::string("verdict reused: the check ") + (run.passed() ? "passed" : "failed") +
               " on the same tree for " + known.origin.name + ", in " +
               std::to_string(run.process.duration.count()) + " ms");
}

CheckRun run_check_once(Workplace& place, const CheckCommand& command, std::size_t step = 0) {
  CheckRun run;
  run.step = step;
  Sha256 digest;
  PlainOutput plain;
  const auto keep_end = [&run](std::size_t slack) {
    if (run.text.size() > kMaxCheckText + slack) run.text.erase(0, run.text.size() - kMaxCheckText);
  };
  const auto show = [&](std::string_view bytes) {
    if (command.logged && !bytes.empty()) place.log().append(bytes);
    digest.update(bytes);
    run.text.append(plain.feed(bytes));
    keep_end(kMaxCheckText);
  };
  const auto end_output = [&](std::string_view last) {
    show(last);
    run.text = place.job().secrets.masked(run.text + plain.flush());
    keep_end(0);
    run.output_sha256 = digest.finish_hex();
    if (const WorkspaceGround* ground = place.workspace().ground()) run.environment = ground->key();
  };
  if (const std::string failure = place.migrate_for_check(); !failure.empty()) {
    end_output(failure + "\n");
    run.failed_with = run.process.exit_code = 1;
    return run;
  }
  const bool has_own_limit = command.timeout.count() > 0;
  TestWatch watch(place, command.script, command.only, command.excused, command.watched);
  auto outcome = place.run_shell(
      watch.script(), has_own_limit ? command.timeout : check_timeout(place),
      [&](std::string_view bytes) { show(watch.read(bytes)); }, true, nullptr,
      [&](SandboxSpec& spec) { watch.show_in(spec); });
  end_output(watch.end_output());
  if (!outcome.ok()) {
    run.ran = outcome.error();
    return run;
  }
  run.process = std::move(outcome->process);
  if (auto& stopped = run.process.stopped;
      stopped && stopped->code() == Code::CommandTimeout && !has_own_limit) {
    stopped = Error(
        Code::CommandTimeout,
        "the check was stopped by `limits.check_timeout` of .ez/environment.yaml: " + stopped->message());
  }
  if (run.process.stopped) return run;
  TestWatch::Seen seen = watch.finish(step);
  run.tests = std::move(seen.tests);
  run.report_notes = std::move(seen.notes);
  run.coverage = std::move(seen.coverage);
  run.shortfall = std::move(seen.shortfall);
  run.excused = command.excused;
  // A runner's status was dropped, so its report has to account for it.
  if (!command.excused.empty() && !seen.only_excused && run.process.exit_code == 0) run.process.exit_code = 1;
  run.hides_failure = run.process.succeeded() && run.tests && command.excused.empty() &&
                      (run.tests->broken || run.tests->count(TestOutcome::kFailed) > 0);
  if (run.process.exit_code != 0 || run.hides_failure) run.failed_with = run.process.exit_code;
  run.name_failures();
  for (const std::string& note : run.report_notes) {
    if (command.logged) place.log().note(note);
  }
  return run;
}

// For lack of a program, a plugin or the network, by what runners and build tools print.
bool could_not_start(const CheckRun& run) {
  static const RE2 kLacks(
      "error: unrecognized arguments: |Could not find (?:the )?compiler|is not a full path|Could NOT find |"
      "unable to find a build program|Does not match the generator|could not be resolved|requires cgo|"
      "only accepted on the nightly|target may not be installed|npx canceled|: No such file or directory");
  return run.failed_with && run.failures().empty() &&
         (!obstacle_in(run.text, run.process.exit_code).empty() || could_not_install(run) ||
          RE2::PartialMatch(run.text, kLacks));
}

// In one workspace, each whatever the others have said. One may need what earlier ones of its part have
// built. The guesses for those that could not start are numbered after them.
CheckRun run_suites(Workplace& place, const CheckCommand& command, const std::vector<ProjectStep>& suites) {
  const std::size_t count = suites.size();
  const auto is_named = [&](std::size_t step) {
    return command.only.empty() ? command.suite == step
                                : std::ranges::count(command.only, step, &TestResult::step) > 0;
  };
  const bool is_whole = command.only.empty() && !command.suite;
  CheckRun all;
  for (std::size_t step = 0; step < 2 * count; ++step) {
    std::optional<ProjectStep> suite = suites[step % count];
    bool is_wanted = is_named(step) || (is_whole && step < count), prepares = false;
    for (std::size_t later = step + 1; later < 2 * count && !is_wanted && !prepares; ++later) {
      const ProjectStep& named = suites[later % count];
      // A command that is no plain runner may read what a runner has left, such as its coverage.
      prepares = later % count > step && is_named(later) && named.part.name == suite->part.name &&
                 (may_prepare(*suite) || (command.only.empty() && may_prepare(named)));
    }
    if (step >= count) {
      is_wanted = is_wanted || (is_whole && could_not_start(all.suites[step - count]));
      suite = is_wanted ? plan_guess(place.item(), *place.workspace().git(), *suite) : std::nullopt;
      if (!suite || std::ranges::count(all.suites, suite->script, &CheckRun::script) > 0) continue;
    }
    if (!is_wanted && !prepares) continue;
    CheckCommand own = command;
    own.script = suite->script;
    for (TestList* tests : {&own.only, &own.excused}) {
      std::erase_if(*tests, [&](const TestResult& test) { return test.step != step; });
    }
    if (command.logged && count + step > 1) place.log().note("checking test: " + suite->name);
    CheckRun ran = run_check_once(place, own, step);
    ran.name = suite->name;
    ran.script = suite->script;
    const bool is_over = !ran.ran.ok() || ran.process.stopped;
    if (is_wanted || is_over) all.suites.push_back(std::move(ran));
    if (is_over) break;
  }
  if (all.suites.empty() && count == 1) return run_check_once(place, command);
  if (count == 1 && all.suites.back().step == 0) {
    all.suites[0].name = all.suites[0].script = "";
    return std::move(all.suites[0]);
  }
  for (CheckRun& ran : all.suites) {
    all.environment = ran.environment;
    all.coverage += std::exchange(ran.coverage, "");
  }
  all.add_up_suites();
  return all;
}

}  // namespace

CheckRun run_check(Workplace& place, const CheckCommand& command) {
  if (is_skeleton_check(command.script)) return run_skeleton_check(place, command);
  const Git* git = place.workspace().git();
  const std::vector<ProjectStep> suites =
      git == nullptr ? std::vector<ProjectStep>() : plan_suites(place.item(), *git, command.script);
  CheckRun run;
  const Status status = retry_on_full_disk(place.job(), [&] {
    run = !suites.empty() ? run_suites(place, command, suites) : run_check_once(place, command);
    return run.verdict();
  });
  if (status.ok() || status.error().code() == run.verdict().error().code()) return run;
  CheckRun no_verdict;
  no_verdict.ran = status;
  return no_verdict;
}

CheckRun check_tree(const Job& job, VisitRequest tree, const CheckCommand& command, const RunInPlace& check) {
  CheckRun run;
  if (!tree.environment)
    run.ran = provide_environment(job, {tree.tree, tree.certain}, tree.environment.emplace());
  if (run.ran.ok() && !tree.tree.git) {
    Result<Git> git = Git::open(tree.tree.repository);
    if (git.ok()) tree.tree.git = std::move(*git);
    if (!git.ok()) run.ran = git.error();
  }
  const EnvironmentResponse& environment = *tree.environment;
  run.tree_breaks_setup = environment.tree_breaks_setup;
  if (!run.ran.ok()) return run;
  const bool provisional = environment.plan && environment.plan->fit != EnvironmentFit::kHolds;
  const protocol::WorkItem item = without_job_variables(job.item);
  ResultLookup lookup(job.of(item),
                      {*tree.tree.git, tree.tree.commit, environment.ground ? &*environment.ground : nullptr,
                       environment.plan.get(), !environment.failure.empty()},
                      command);
  const Git git = *tree.tree.git;
  const std::string commit = tree.tree.commit;
  if (command.only.empty()) {
    lookup.repeat_failures([&](const TestList& failed) {
      return check_tree(
          job, {.tree = tree.tree, .certain = tree.certain, .quiet = true},
          {.script = command.script, .timeout = command.timeout, .logged = false, .only = failed});
    });
  }
  if (const StoredResult* known = lookup.known()) {
    run = known->run;
    lookup.report_reuse();
    if (!tree.quiet) log_reuse(job, command, *known);
  } else {
    const RunInPlace plain = [&](Workplace& place) { return run_check(place, command); };
    const auto run_in_new_place = [&](const Job& visitor) {
      CheckRun ran;
      // A second visit gets its environment anew.
      VisitRequest request{tree.tree, tree.certain, std::exchange(tree.environment, std::nullopt),
                           tree.mounts, tree.quiet};
      request.is_check = true;
      VisitResponse visit = visit_tree(visitor, std::move(request), [&](Workplace& place) {
        bring_build_cache(place, command.script);
        ran =
            lookup.run(place, [&](Workplace& here) { return run_with_reports(here, check ? check : plain); });
        return ran.ran;
      });
      ran.ran = visit.status;
      ran.environment = std::move(visit.environment);
      if (visit.exit_code) ran.failed_with = visit.exit_code;
      return ran;
    };
    run = orchestration::goals::is_check_sequence(command.script)
              ? run_sequence(job.of(item), command.script, run_in_new_place)
              : run_in_new_place(job.of(item));
    if (std::ranges::any_of(run.suites, [](const CheckRun& one) { return one.name.ends_with(kGuessMark); }))
      lookup.narrow(ResultScope::kRun, "it has a guess, which depends on the base");
    lookup.keep(run);
  }
  run.provisional = provisional;
  run.only = command.only;
  if (command.only.empty() && !command.suite && run.passed() && run.tests && !lookup.key().empty())
    std::ignore = job.host.memory->results.keep(name_of_pass(job, git, commit, command.script), lookup.key());
  return run;
}

std::optional<StoredResult> remembered_pass(const Job& job, const Git& git, const std::string& commit,
                                            std::string_view script) {
  if (job.host.memory == nullptr) return std::nullopt;
  const ResultStore& store = job.host.memory->results;
  auto stored = decode_result(store.find(store.find(name_of_pass(job, git, commit, script))));
  return stored && stored->run.passed() ? std::move(stored) : std::nullopt;
}

CheckRun run_check_beside(Workplace& place, const CheckCommand& command,
                          const std::vector<std::string>& brought) {
  if (!brought.empty()) place.log().note("left by an earlier check of this run: " + names_of(brought));
  TimedStep step("verify");
  CheckRun run = run_check(place, command);
  run.clean = brought.empty();
  (void)step.ends_with(run.verdict());
  return run;
}

CheckRun run_check_with_outputs(Workplace& place, const CheckCommand& command,
                                const std::vector<std::string>& brought, bool& repeated) {
  CheckRun run = run_check_beside(place, command, brought);
  if (run.failed_with && !brought.empty()) {
    repeated = true;
    place.log().note(kWithoutOutputsNote);
    place.job().host.workspaces.put_ignored_back(place.workspace());
    if (CheckRun clean = run_check(place, command); !clean.failed_with) run = std::move(clean);
  }
  return run;
}

std::string check_name(std::string_view script) {
  return std::string(script.substr(0, std::min<std::size_t>(script.find('\n'), 200)));
}

}  // namespace ez::agents::checks
