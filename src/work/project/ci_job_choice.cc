#include "project/ci_job_choice.h"
#include <algorithm>
#include <span>
#include "base/re2_text.h"
#include "base/script_summary.h"
#include "languages/text.h"
#include "project/ci_job_script.h"
#include "project/needs/servers.h"
#include "project/needs/settings.h"
#include "project/project.h"

namespace ez::project {
namespace {

using languages::ToolRole;
using BlockUse = CiBlock::Use;
using CheckMarks = std::set<std::string>;

constexpr std::size_t kMaxStepBytes = 12 * 1024;  // a description holds 16 KiB, with the variables

struct ReadJob {
  const CiJob* job;
  std::vector<CiBlock> blocks;
  int demands = 0;

  [[nodiscard]] bool has(BlockUse use) const { return std::ranges::count(blocks, use, &CiBlock::use) > 0; }
  [[nodiscard]] bool omits_tests() const {
    return std::ranges::any_of(blocks, [](const CiBlock& one) {
      return std::ranges::any_of(one.omissions, &CiBlock::Omission::tests);
    });
  }
};

// How much it asks of a machine beyond the usual toolchain.
int demands_of(const ReadJob& read) {
  static const RE2 kSpecial(
      R"((?i)nightly|\bbeta\b|miri|valgrind|sanitiz|[atm]san\b|ubsan|-m32|--target[ =]\w+-|qemu|mingw)"
      R"(|toolchain_file|(?:gcc|\+\+|clang)-\d|clang|cov(?:erage)?\b|tarpaulin|GOARCH|no-default-features)");
  std::string text;
  const auto add = [&](const CiVariables& variables) {
    for (const auto& [name, value] : variables) text += name + "=" + value + "\n";
  };
  add(read.job->env);
  for (const CiAction& action : read.job->actions) {
    if (!action.name.ends_with("toolchain")) continue;
    text += action.version + "\n";
    add(action.with);
  }
  for (const CiBlock& block : read.blocks) {
    if (block.use == BlockUse::kNothing || block.use == BlockUse::kInspects) continue;
    text += block.text + "\n";
    add(block.source->env);
  }
  int count = read.omits_tests() || std::ranges::any_of(read.blocks, &CiBlock::publishes) ? 1 : 0;
  for (const CiService& service : read.job->services) count += server_kind_named(service.image).empty();
  for (re2::StringPiece rest(text); RE2::FindAndConsume(&rest, kSpecial);) ++count;
  return count;
}

bool only_provides(const CiAction& action) {
  static const RE2 kProvides(
      "^(?:actions|docker|github|gradle|pre-commit|step-security|actions-rs)/|setup|install|toolchain|cache|"
      "checkout|/get-|apt|upload|download|artifact|cov|goveralls|report|publish|release|deploy|pages|badge|"
      "comment|summary|results|annotat|matcher|submission|slack|cancel|filter|poetry|compose|msvc|"
      "^ossf/scorecard-action");
  return action.has_command || RE2::PartialMatch(action.name, kProvides) ||
         !server_kind_named(action.name).empty();
}

// Its tests compile the whole project.
bool is_compiled(const TracedCall& call) {
  return languages::is_listed("cpp rust go java dotnet repository", call.ecosystem->commands.name);
}

class JobChooser {
 public:
  JobChooser(const languages::FileTree& tree, const std::vector<CiJob>& jobs) : tree_(tree), tracer_(tree) {
    const auto scans = [](const CiAction& one) { return one.name == "github/codeql-action/init"; };
    for (const CiJob& job : jobs) {
      ReadJob& read = jobs_.emplace_back(ReadJob{&job, blocks_of(tree, tracer_, job)});
      read.demands = demands_of(read);
    }
    // A job with a scanner builds for a report, unless no other job has tests.
    const auto is_scan = [&](const ReadJob& one) { return std::ranges::any_of(one.job->actions, scans); };
    const bool others_test = std::ranges::any_of(
        jobs_, [&](const ReadJob& one) { return !is_scan(one) && one.has(BlockUse::kTests); });
    std::erase_if(jobs_, [&](const ReadJob& one) {
      return is_scan(one) && (others_test || !one.has(BlockUse::kTests));
    });
    if (std::ranges::none_of(jobs_, [](const auto& one) { return one.has(BlockUse::kTests); })) {
      for (ReadJob& job : jobs_) take_own_programs_for_tests(job);
    }
    std::ranges::stable_sort(
        jobs_, {}, [](const ReadJob& one) { return std::pair(!one.has(BlockUse::kTests), one.demands); });
  }

  ChosenChecks choose() {
    for (const ReadJob& job : jobs_) consider(job);
    for (const ReadJob& job : jobs_) {
      for (const CiBlock& block : job.blocks) add_guesses(block);
    }
    for (const ReadJob& job : jobs_) name_withheld_tests(*job.job);
    if (tracer_.is_exhausted() || std::ranges::any_of(jobs_, &CiJob::is_unread, &ReadJob::job))
      out_.not_run.push_back({"the rest of the CI", "it is too large to read", true});
    return std::move(out_);
  }

 private:
  // Where no runner is known, the tests are what follows a compiler, or else the project's own scripts.
  void take_own_programs_for_tests(ReadJob& job) const {
    bool has_compiled = false;
    for (CiBlock& block : job.blocks) {
      for (TracedCall& call : block.calls) {
        if (call.role == ToolRole::kCompile && is_compiled(call)) has_compiled = true;
        if (call.role != ToolRole::kUnknown || call.in_background || block.use != BlockUse::kUnknown)
          continue;
        if (has_compiled ? !languages::has_match(call.command, R"(\A\S*/)")
                         : !call.is_own || !look_at_project(tree_).check().empty())
          continue;
        call.role = ToolRole::kTest;
        call.identities = {std::string(languages::file_name(call.command))};
        block.use = BlockUse::kTests;
      }
    }
  }

  // What it checks, whatever the options. Each shard is a check of its own.
  [[nodiscard]] CheckMarks subjects_of(const CiBlock& block) const {
    static const RE2 kShare(
        R"( ((?:--(?:shard|shard-id|partition|test-group|tests|projects)|-pl|-Dtest)[ =]\S+)"
        R"(|--group[ =]\d+))");
    CheckMarks subjects;
    for (const TracedCall& call : block.calls) {
      if (block.use == BlockUse::kTests && call.role != ToolRole::kTest) continue;
      const bool is_in_build = call.ecosystem->commands.name == "cpp" ||
                               (call.ecosystem == any_ecosystem() && tree_.has("CMakeLists.txt"));
      if (call.role == ToolRole::kTest && is_in_build) {
        subjects.insert("the tests of the build");
      } else if (call.role == ToolRole::kTest && call.identities.empty()) {
        subjects.insert(call.folder + call.command);
      } else {
        subjects.insert(call.identities.begin(), call.identities.end());
      }
    }
    re2::StringPiece rest(block.text);
    for (std::string share; RE2::FindAndConsume(&rest, kShare, &share);) subjects.insert(share);
    if (subjects.empty() || (block.use != BlockUse::kTests && has_role(block.calls, ToolRole::kUnknown)))
      subjects.insert(block.folder + block.text);
    return subjects;
  }

  // Equal for blocks that can only give the same result here.
  static std::string form_of(const ReadJob& job, const CiBlock& block) {
    static const RE2 kOfBuild(R"(CC|CXX|GOOS|GOARCH|TOXENV|\w*FLAGS|CARGO_(?:BUILD_TARGET|PROFILE_\w+))");
    const bool inspects = block.use == BlockUse::kInspects;
    std::string form = block.folder + "\n" + block.text;
    for (const CiVariables* variables : {&job.job->env, &block.source->env}) {
      for (const auto& [name, value] : *variables) {
        if (RE2::FullMatch(name, kOfBuild) || (!inspects && is_project_variable(name, value)))
          form += "\n" + name + "=" + value;
      }
    }
    for (const CiBlock& earlier : std::span(job.blocks.data(), &block)) {
      if (!inspects && earlier.use == BlockUse::kPrepares) form += "\n" + earlier.text;
    }
    return form;
  }

  [[nodiscard]] bool is_new(const CiBlock& block) const {
    return !std::ranges::includes(subjects_, subjects_of(block));
  }

  // For a job without tests. One that compiles again, with another toolchain, is only named.
  [[nodiscard]] bool is_worth_running(const ReadJob& job) const {
    if (job.omits_tests()) return false;
    bool has_news = false;
    for (const CiBlock& block : job.blocks) {
      if (block.publishes) return false;
      if (block.use < BlockUse::kBuilds) continue;
      const auto compiles = [](const TracedCall& one) {
        return (one.role == ToolRole::kBuild || one.role == ToolRole::kCompile) && is_compiled(one);
      };
      if (has_compiled_ && job.demands > 0 && !job.has(BlockUse::kInspects) &&
          std::ranges::any_of(block.calls, compiles))
        return false;
      has_news = has_news || is_new(block);
    }
    return has_news && reads_project(job);
  }

  static bool reads_project(const ReadJob& job) {
    const auto checks_out = [](const CiAction& one) { return one.name.ends_with("/checkout"); };
    const auto is_of_project = [](const CiBlock& one) {
      return std::ranges::any_of(one.calls, [](const TracedCall& call) {
        return is_check(call.role) || (call.is_own && call.role == ToolRole::kUnknown);
      });
    };
    return job.job->file == ".gitlab-ci.yml" || std::ranges::any_of(job.job->actions, checks_out) ||
           std::ranges::any_of(job.blocks, is_of_project);
  }

  void consider(const ReadJob& job) {
    const bool tests = job.has(BlockUse::kTests);
    const bool is_chosen =
        !tests ? is_worth_running(job) : std::ranges::any_of(job.blocks, [&](const auto& one) {
          return one.use == BlockUse::kTests && is_new(one);
        });
    const bool publishes = std::ranges::any_of(job.blocks, &CiBlock::publishes);
    out_.has_tests = out_.has_tests || tests;
    prepared_.clear();
    if (is_chosen && tests) take_preparation(job);
    for (const CiBlock& block : job.blocks) {
      for (const TracedCall& call : block.calls) out_.used.insert(call.ecosystem);
      for (const CiBlock::Omission& one : block.omissions) {
        out_.uses_containers = out_.uses_containers || one.reason == need_of(ToolRole::kNeedsDocker);
        if (publishes && !is_chosen && !one.tests) continue;
        const bool hides_tests = !out_.has_tests && !languages::contains(one.command, " build");
        name(*job.job, block, one.command, one.reason,
             one.decides &&
                 (is_chosen || one.tests || hides_tests || !block.guesses.empty() || reads_project(job)));
      }
      if (block.use < BlockUse::kBuilds) continue;
      const bool has_run = forms_.contains(form_of(job, block));
      if (block.use == BlockUse::kInspects ? !has_run && (is_chosen || is_new(block)) : is_chosen) {
        take(job, block);
      } else if (!has_run && (tests || (!publishes && !job.omits_tests() && reads_project(job)))) {
        name(*job.job, block, block.text, "another job or matrix row runs in place of " + job.job->name,
             true);
      } else if (!has_run && publishes && block.use == BlockUse::kBuilds) {
        name(*job.job, block, block.text, "its job publishes", false);
      }
    }
    for (const CiAction& action : job.job->actions) {
      const bool is_workflow = languages::contains(action.name, "/workflows/");
      // An action can check the project out by itself.
      const bool may_read = reads_project(job) || !out_.has_tests || !job.job->services.empty() ||
                            languages::contains(action.name, "/actions/");
      const bool may_check = is_workflow ? !only_provides({std::string(languages::file_name(action.name))})
                                         : !only_provides(action) && (is_chosen || (!publishes && may_read));
      if (is_workflow || may_check)
        out_.skip({ToolRole::kUnknown, any_ecosystem(), "", action.name}, "its code is in another repository",
                  may_check || !out_.has_tests);
    }
  }

  void name_withheld_tests(const CiJob& job) {
    const CiJob whole{.file = job.file, .name = job.name, .commands = job.withheld};
    for (const CiBlock& block : blocks_of(tree_, tracer_, whole)) {
      if (block.use == BlockUse::kTests && is_new(block))
        name(job, block, block.text, "its job has a deployment environment", true);
      for (const CiBlock::Omission& one : block.omissions) {
        if (one.tests) name(job, block, one.command, one.reason, true);
      }
    }
  }

  void name(const CiJob& job, const CiBlock& block, const std::string& command, const std::string& reason,
            bool decides) {
    out_.skip({ToolRole::kUnknown, any_ecosystem(), block.folder, script_summary(command)}, reason, decides,
              job.name);
  }

  // Migrations and agents need these files too, so they are written in every workspace.
  void take_preparation(const ReadJob& job) {
    for (const CiBlock& block : job.blocks) {
      if (block.use == BlockUse::kNothing || block.use == BlockUse::kInspects) continue;
      // One that passes variables on runs again before the tests, so it must do nothing else.
      static const RE2 kOnlyVariables(R"((?:echo [^\n]*GITHUB_\w+\W*)+)");
      if (!block.only_writes || (block.passes_on && !RE2::FullMatch(block.text, kOnlyVariables))) return;
      const std::string script = "(\n" + JobScript{tree_, *job.job, ""}.of({&block}) + "\n)\n";
      if (languages::contains(script, "${") || out_.preparation.size() + script.size() > kMaxStepBytes)
        return;
      if (!languages::contains(out_.preparation, script)) out_.preparation += script;
      if (!block.passes_on) everywhere_.insert(&block);
    }
  }

  // Its kind and its part.
  [[nodiscard]] TracedCall step_for(const CiBlock& block) const {
    TracedCall step{ToolRole::kBuild, any_ecosystem(), block.folder, ""};
    while (!step.folder.empty() && !tree_.has(step.folder))
      step.folder = step.folder == "../" ? "" : languages::folder_after(step.folder, "..");
    const auto main = std::ranges::min_element(block.calls, {}, &TracedCall::role);
    if (main == block.calls.end() || !is_check(main->role)) return step;
    step.role = main->role;
    step.ecosystem = main->ecosystem;
    for (const TracedCall& call : block.calls) {
      step.identities.insert(call.identities.begin(), call.identities.end());
      const bool is_elsewhere = call.folder != step.folder && tree_.has(call.folder) &&
                                !languages::folder_with(tree_, step.folder, call.ecosystem->manifests);
      if (call.role == main->role && (call.ecosystem != main->ecosystem || is_elsewhere))
        step.ecosystem = any_ecosystem();
    }
    return step;
  }

  // Steps other than tests have a workspace of their own, where they repeat what they may depend on.
  static bool is_needed_by(const CiBlock& earlier, const TracedCall& step, bool follows_check) {
    if (earlier.passes_on || earlier.use == BlockUse::kPrepares) return earlier.use < BlockUse::kTests;
    if (step.role == ToolRole::kFormat || earlier.use > BlockUse::kUnknown) return false;
    if (earlier.use == BlockUse::kUnknown) return !follows_check;
    return step.role >= ToolRole::kBuild || has_role(earlier.calls, ToolRole::kCompile);
  }

  void take(const ReadJob& job, const CiBlock& block) {
    subjects_.merge(subjects_of(block));
    forms_.insert(form_of(job, block));
    const std::span<const CiBlock> before(job.blocks.data(), &block);
    const auto rest = std::span(job.blocks).subspan(before.size());
    const auto has_later = [&](BlockUse use) { return std::ranges::count(rest, use, &CiBlock::use) > 0; };
    const bool is_used =
        (has_later(BlockUse::kTests) || has_later(BlockUse::kUnknown)) && is_tested(job, block);
    const bool is_suite = job.has(BlockUse::kTests) && block.use != BlockUse::kInspects &&
                          (block.use != BlockUse::kBuilds || is_used);
    has_compiled_ = has_compiled_ || is_suite || block.use == BlockUse::kBuilds;
    const bool waits = block.serves || std::ranges::any_of(before, &CiBlock::serves);
    if (is_suite && (block.use == BlockUse::kBuilds ||
                     (block.use == BlockUse::kUnknown && waits && has_later(BlockUse::kTests))))
      return;  // the next suite begins with it
    // An unknown command joins the part of the next tests, or of the last ones, and so keeps its turn.
    const CiBlock* owner = &block;
    for (const CiBlock& one : job.blocks) {
      if (!is_suite || one.use != BlockUse::kTests) continue;
      owner = &one;
      if (owner >= &block) break;
    }
    TracedCall step = step_for(*owner);
    // The suites of a part run in their order, and so do all builds.
    std::set<const CiBlock*> alone;
    auto& done = is_suite                        ? prepared_[{step.folder, step.ecosystem}]
                 : step.role >= ToolRole::kBuild ? prepared_[{}]
                                                 : alone;
    std::vector<const CiBlock*> blocks;
    bool follows_check = false, shares = block.passes_on;
    for (const CiBlock& one : before) {
      follows_check = follows_check || one.use > BlockUse::kUnknown;
      shares = shares || one.passes_on;
      if (one.use == BlockUse::kNothing || everywhere_.contains(&one)) continue;
      const bool is_needed = !is_suite ? is_needed_by(one, step, follows_check)
                                       : one.use <= BlockUse::kUnknown ||
                                             (one.use == BlockUse::kInspects && leaves_something(one));
      if (is_needed && (done.insert(&one).second || one.serves)) blocks.push_back(&one);
    }
    done.insert(&block);
    blocks.push_back(&block);
    step.command = JobScript{tree_, *job.job, step.folder, shares}.of(blocks);
    step.block = block.source;
    if (step.command.size() > kMaxStepBytes) return name(*job.job, block, block.text, "is too long", true);
    out_.take(std::move(step));
  }

  // Otherwise a build is the only check of its part, as for the pages that a server's tests read.
  [[nodiscard]] bool is_tested(const ReadJob& job, const CiBlock& build) const {
    const TracedCall own = step_for(build);
    return is_compiled(own) || std::ranges::any_of(job.blocks, [&](const CiBlock& one) {
             return one.use == BlockUse::kTests && step_for(one).ecosystem == own.ecosystem;
           });
  }

  static bool leaves_something(const CiBlock& block) {
    return block.passes_on || has_role(block.calls, ToolRole::kCompile) ||
           has_role(block.calls, ToolRole::kBuild) || has_role(block.calls, ToolRole::kGenerate);
  }

  void add_guesses(const CiBlock& block) {
    for (TracedCall call : block.guesses) {
      if (std::ranges::includes(subjects_, call.identities)) continue;
      subjects_.insert(call.identities.begin(), call.identities.end());
      out_.used.insert(call.ecosystem);
      call.block = block.source;
      for (orchestration::SkippedStep& skipped : out_.not_run) {
        if (languages::contains(skipped.command, block.omissions.back().command) &&
            !skipped.reason.ends_with(kGuessRuns))
          skipped.reason += kGuessRuns;
      }
      out_.take(std::move(call));
    }
  }

  const languages::FileTree& tree_;
  CommandTracer tracer_;
  std::vector<ReadJob> jobs_;
  CheckMarks subjects_, forms_;  // of the blocks that run
  bool has_compiled_ = false;
  std::set<const CiBlock*> everywhere_;
  // The blocks of the current job that have run before, for each part.
  std::map<std::pair<std::string, const languages::Ecosystem*>, std::set<const CiBlock*>> prepared_;
  ChosenChecks out_;
};

}  // namespace

ChosenChecks checks_of_ci(const languages::FileTree& tree, const std::vector<CiJob>& jobs) {
  return JobChooser(tree, jobs).choose();
}

}  // namespace ez::project
