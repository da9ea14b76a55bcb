#include "checks/judge/kept_tests.h"

#include <algorithm>

#include "base/name_list.h"
#include "base/sha256.h"
#include "checks/reading/check_text.h"
#include "checks/reading/test_reader.h"
#include "checks/reading/work_changes.h"
#include "checks/results/runner_commands.h"
#include "checks/results/test_comparison.h"
#include "checks/run/check_memory.h"
#include "checks/run/clean_check.h"
#include "git/workspace/object_cache.h"
#include "git/workspace/squash.h"

namespace ez::agents::checks {
namespace {

constexpr int kMaxComparisonRuns = 6;  // on trees whose tests this worker has not seen
constexpr std::size_t kMaxComparedMerges = 256;

bool passes_in(const TestResults& results, const TestResult& test) {
  const TestResult* same = results.find(test);
  return same != nullptr && same->outcome == TestOutcome::kPassed;
}

// An apply is a run of its own, so no run is a part of this name.
std::string name_of_joint_tests(const Job& job, const Git& git, const std::string& work,
                                std::string_view script) {
  const auto tree = top_entries(git, work);
  return "joint tests " + job.item.namespace_name + " " + job.item.workspace.repository + " " +
         (tree.ok() ? *tree : work) + std::string(script);
}

class KeptTests {
 public:
  KeptTests(const Job& job, const Git& git, const MergedRequest& request, MergedCheck& check)
      : job_(job), git_(git), request_(request), check_(check) {}

  Status compare() {
    EZ_TRY(read_sides());
    if (std::ranges::none_of(sides_, &Side::by_agent)) return {};
    const auto covers_before = [&](const Side& side) {
      return side.is_judged() && side.base == request_.before;
    };
    const bool needs_before = std::ranges::none_of(sides_, covers_before);
    if (!needs_before && sides_.size() == 1) return {};  // its attempt has compared these very trees
    for (const Side& side : sides_) EZ_TRY(compare_with(side.work, side.has_check, &side));
    EZ_TRY(compare_with(request_.before, needs_before && (request_.shared || !all_guarded()), nullptr));
    if (by_merge_.empty()) return {};
    CheckRun& run = check_.run;
    run.shortfall = "tests that passed before the merge no longer run: " + name_list(ids_of(by_merge_));
    run.demand_tests();
    return {};
  }

 private:
  struct Side {
    std::string work;
    std::string base;
    bool by_agent = false;  // what a person or a person's script removes is accepted
    bool guarded = false;
    bool has_check = false;  // this one is its own
    [[nodiscard]] bool is_judged() const { return guarded && has_check; }
  };

  [[nodiscard]] bool all_guarded() const {
    return std::ranges::all_of(sides_, [](const Side& side) { return !side.by_agent || side.guarded; });
  }

  Status read_sides() {
    EZ_ASSIGN(const std::string listed,
              git_.text({"log", "--first-parent", "--format=%H " + std::string(kSidesFormat),
                         "--max-count=" + std::to_string(kMaxComparedMerges + 1), request_.commit,
                         "^" + request_.before, "--"}));
    const auto lines = words_of(listed, "\n");
    if (lines.size() > kMaxComparedMerges) return Error(Code::GitFailed, "too many merges to compare");
    for (const std::string_view line : lines) {
      const auto ids = words_of(line, " ");
      if (ids.size() < 2) continue;
      Side side{std::string(ids[ids.size() > 2 ? 2 : 0]), ""};
      EZ_ASSIGN(side.base, merge_base_of(git_, std::string(ids[1]), side.work));
      if (const Value* told = request_.agent_work->find(side.work)) {
        side.by_agent = true;
        side.guarded = told->bool_or("protected", false);
        side.has_check = told->string_or("check", "") == sha256_hex(request_.script);
      }
      sides_.push_back(std::move(side));
    }
    return {};
  }

  // Null: they are not known.
  std::shared_ptr<const TestResults> tests_on(const std::string& commit, bool may_run) {
    if (const auto seen = seen_.find(commit); seen != seen_.end()) return seen->second;
    if (const auto known = remembered_pass(job_, git_, commit, request_.script); known && known->run.tests)
      return seen_[commit] = known->run.tests;
    if (!may_run) return nullptr;
    const auto left = job_.time_left();
    if (++runs_ <= kMaxComparisonRuns && (!left || *left > 3 * check_.run.process.duration)) {
      CheckCommand command{request_.script, limited_by(check_.run.process.duration).timeout, false,
                           Reuse::kAny};
      command.excused = check_.run.excused;
      const CheckRun ran = check_tree(job_, {view_of(job_.item, commit)}, command);
      if (ran.tree_breaks_setup || (ran.ran.ok() && !ran.process.stopped))
        return seen_[commit] = ran.tests ? ran.tests : std::make_shared<const TestResults>();
    }
    check_.compared = false;
    return seen_[commit] = nullptr;
  }

  [[nodiscard]] std::shared_ptr<const TestResults> joint_tests_of(const std::string& work) const {
    if (job_.host.memory == nullptr) return nullptr;
    const auto stored =
        decode_result(job_.host.memory->results.find(name_of_joint_tests(job_, git_, work, request_.script)));
    return stored ? stored->run.tests : nullptr;
  }

  Status compare_with(const std::string& commit, bool may_run, const Side* source) {
    const TestResults none;
    const TestResults& now = check_.run.tests ? *check_.run.tests : none;
    const auto is_kept = [&](const TestResult& test) {
      return test.outcome != TestOutcome::kPassed || passes_in(now, test);
    };
    if (const auto joint = source == nullptr ? nullptr : joint_tests_of(commit);
        joint && std::ranges::all_of(joint->tests, is_kept))
      return {};
    const auto earlier = tests_on(commit, may_run);
    if (!earlier || std::ranges::all_of(earlier->tests, is_kept)) return {};
    const ProtectedPaths paths = protected_paths_of(job_.item);
    EZ_ASSIGN(const WorkChanges changes, WorkChanges::read(git_, paths, commit, request_.commit));
    TestChanges read = changes.tests();
    // Each side is asked what it removed; only a protected one answers for the text of the tests.
    const TestChanges in_text = read;
    read.deleted.clear();
    read.skipped.clear();
    const LostTests lost =
        lost_tests(*earlier, now, read, std::bind_front(may_have_words, std::cref(git_), commit));
    for (const TestList* tests : {&lost.vanished, &lost.skipped}) {
      for (const TestResult& test : *tests) {
        if (is_kept(test) || lists_test(by_merge_, test) || lists_test(check_.lost, test)) continue;
        if (by_merge_.size() + check_.lost.size() >= kMaxListedNames) return {};
        attribute(test, source,
                  is_among_titles(in_text.deleted, test) || is_among_titles(in_text.skipped, test));
      }
    }
    return {};
  }

  bool is_removed(const TestResult& test, const std::string& from, const std::string& to) {
    const auto after = tests_on(to, true);
    if (!after || passes_in(*after, test)) return false;
    const auto before = tests_on(from, true);
    return before && passes_in(*before, test);
  }

  void attribute(const TestResult& test, const Side* source, bool in_text) {
    if (source != nullptr && is_removed(test, source->base, request_.before)) return;  // by an earlier merge
    for (const Side& side : sides_) {
      if (!is_removed(test, side.base, side.work)) continue;
      if (side.by_agent && !side.is_judged() && !(side.guarded && in_text)) check_.lost.push_back(test);
      return;
    }
    // A script that selects its tests runs others on each tree.
    (check_.compared && !may_run_no_tests(request_.script) ? by_merge_ : check_.lost).push_back(test);
  }

  const Job& job_;
  const Git& git_;
  const MergedRequest& request_;
  MergedCheck& check_;
  std::vector<Side> sides_;
  std::map<std::string, std::shared_ptr<const TestResults>> seen_;  // by commit
  TestList by_merge_;
  int runs_ = 0;
};

}  // namespace

void remember_joint_tests(const Job& job, const Git& git, const std::string& work, const CheckRun& run) {
  StoredResult passed;
  passed.run.tests = run.tests;
  std::ignore = job.host.memory->results.keep(name_of_joint_tests(job, git, work, job.item.verify),
                                              encode_result(std::move(passed)));
}

void compare_kept_tests(const Job& job, const MergedRequest& request, MergedCheck& check) {
  if (request.agent_work == nullptr || request.before.empty() || request.before == request.commit) return;
  const bool had_tests =
      job.item.checks.find("test_terms") != nullptr && request.script == std::string_view(job.item.verify);
  if (check.run.tests ? check.run.tests->partial : !had_tests) return;
  const auto git = Git::open(job.item.workspace.repository);
  const Status compared = git.ok() ? KeptTests(job, *git, request, check).compare() : Status(git.error());
  if (compared.ok()) return;
  job.log.note("the tests are not compared with earlier ones: " + compared.error().message());
  check.compared = false;
}

}  // namespace ez::agents::checks
