#include "worker/goal/check_group.h"

#include <algorithm>
#include <map>
#include <thread>

#include "base/sha256.h"
#include "base/value_members.h"
#include "checks/compare/named_tests.h"
#include "checks/hunks/idle_slots.h"
#include "checks/plan/colleagues.h"
#include "checks/run/build_cache.h"
#include "orchestration/goal/check_sequence.h"
#include "sandbox/shell_script.h"
#include "worker/goal/roles.h"
#include "workplace/product/product_use.h"
#include "workplace/product/running_product.h"

namespace ez::agents {
namespace {

namespace goals = orchestration::goals;

constexpr std::int64_t kMaxCheckLanes = 8;
constexpr std::chrono::seconds kTimeForSpareChecks{45};
constexpr int kSharesOfTimeInCompany = 8;  // a check that hangs there leaves time for its run alone

using CheckPointers = std::vector<GroupedCheck*>;

bool is_as_expected(const GroupedCheck& check, const checks::CheckRun& run) {
  return check.asked.bool_or("must_fail", false) ? run.failed_with.has_value() : run.passed();
}

class CheckGroup {
 public:
  CheckGroup(const Job& job, const std::string& commit, const Value::List& asked, GroupLimits limits)
      : job_(job), commit_(commit), limits_(limits) {
    for (const Value& one : asked) checks_.push_back({one});
  }

  Result<std::vector<GroupedCheck>> run() {
    run_on_one_product(open_checks([](const GroupedCheck& check) {
      const ProductUse use = product_use_of(check.script());
      return check.asked.bool_or("shares", false) && member_at(check.asked, "test").is_null() &&
             (use.address || use.acceptance) && !use.live;
    }));
    const CheckPointers rest = open_checks([](const GroupedCheck&) { return true; });
    const bool crowded = in_lanes(rest, [this](GroupedCheck& check) { run_alone(check); }) > 1;
    for (GroupedCheck* check : rest) {
      if (!check->run) continue;
      const bool doubted = !check->run->passed() && !check->asked.bool_or("must_fail", false) &&
                           (crowded || check->asked.bool_or("held", false));
      if (doubted && check->run->ran.ok()) {
        job_.log.note("the check of " + check->id() + " failed, and is repeated alone");
        run_alone(*check);
      }
      EZ_TRY(check->run->ran);
    }
    return std::move(checks_);
  }

 private:
  CheckPointers open_checks(const std::function<bool(const GroupedCheck&)>& wanted) {
    CheckPointers open;
    for (GroupedCheck& check : checks_) {
      if (!check.run && wanted(check)) open.push_back(&check);
    }
    return open;
  }

  [[nodiscard]] bool has_time() const {
    return limits_.reserve.count() == 0 || job_.time_left().value_or(limits_.reserve) >= limits_.reserve;
  }

  // On the worker's idle slots. Returns the number of lanes.
  std::int64_t in_lanes(const CheckPointers& all, const std::function<void(GroupedCheck&)>& run_one) const {
    const protocol::WorkItem& item = job_.item;
    // Checks with a network or secrets may meet outside of their sandboxes.
    const bool sealed = !item.sandbox.network && item.sandbox.hosts.empty() && item.secrets.empty();
    checks::IdleSlots* const slots = sealed ? job_.host.slots : nullptr;
    const bool heavy =
        std::ranges::any_of(all, [](const GroupedCheck* one) { return one->asked.bool_or("heavy", false); });
    const std::int64_t by_cores =
        heavy ? std::max(2U, std::thread::hardware_concurrency() / 2) : kMaxCheckLanes;
    const auto lanes = std::min<std::int64_t>(
        {kMaxCheckLanes, by_cores, std::ssize(all), slots != nullptr ? slots->count() + 1 : 1});
    std::atomic<std::size_t> next = 0;
    const auto run_lane = [&](bool borrowed) {
      while (has_time() && (!borrowed || slots->count() >= 0)) {
        const std::size_t index = next++;
        if (index >= all.size()) break;
        if (!all[index]->asked.bool_or("spare", false) || std::chrono::steady_clock::now() < spare_until_)
          run_one(*all[index]);
      }
    };
    std::vector<std::jthread> others;
    for (std::int64_t i = 1; i < lanes; ++i) {
      others.emplace_back([&] {
        const checks::IdleSlots::Use use(*slots);
        run_lane(true);
      });
    }
    run_lane(false);
    return lanes;
  }

  void run_alone(GroupedCheck& check) const {
    Result<checks::CheckRun> ran =
        job_.cancel.cancelled()
            ? Error(Code::TaskCancelled, "cancelled during the checks")
            : run_on_commit(
                  job_, commit_, check.script(), limits_.timeout,
                  check.asked.bool_or("must_fail", false) ? checks::Reuse::kAny : checks::Reuse::kPassed);
    if (ran.ok()) {
      check.run = std::move(*ran);
    } else {
      check.run.emplace().ran = ran.error();
    }
  }

  // Whatever goes wrong here leaves checks without a result, and they then run alone.
  void run_on_one_product(const CheckPointers& sharing) const {
    if (sharing.size() < 2 || names_live_product(job_.item) || has_machine_ports(job_.item.sandbox)) return;
    protocol::WorkItem item = checks::side_item(job_.item);
    std::string scripts;  // they decide what is installed
    for (const GroupedCheck* check : sharing) scripts += check->script();
    item.verify = scripts;
    (void)visit_tree(job_.of(item), {workspace_of(item, commit_)}, [&](Workplace& place) -> Status {
      checks::bring_build_cache(place, scripts);
      if (!place.migrate_for_check().empty()) return {};
      const Result<RunningProduct*> product = place.start_product();
      if (product.ok() && *product != nullptr) run_in_company(place, **product, sharing);
      return {};
    });
  }

  // Side by side, then the others one at a time: a check may count records, and a browser is heavy.
  void run_in_company(Workplace& place, const RunningProduct& product, const CheckPointers& sharing) const {
    job_.log.note(std::to_string(sharing.size()) + " checks share one start of the product");
    const auto keep = [&product](GroupedCheck& check, checks::CheckRun ran) {
      check.shared = is_as_expected(check, ran) && !product.ended();
      if (check.shared) check.run = std::move(ran);
    };
    CheckPointers together = sharing;
    std::erase_if(together, [](const GroupedCheck* check) {
      return check->asked.bool_or("must_fail", false) || product_use_of(check->script()).acceptance;
    });
    in_lanes(together, [&](GroupedCheck& check) { keep(check, run_beside_others(place, check.script())); });
    for (GroupedCheck* check : sharing) {
      if (check->run || product.ended() || !has_time()) continue;
      keep(*check, checks::run_check(place, {check->script(), time_in_company(), false}));
    }
  }

  [[nodiscard]] std::chrono::milliseconds time_in_company() const {
    const auto left = job_.time_left();
    if (!left) return kRequirementCheckTime;
    return std::clamp<std::chrono::milliseconds>(*left / kSharesOfTimeInCompany, std::chrono::seconds(1),
                                                 kRequirementCheckTime);
  }

  // A Workplace runs one command at a time.
  [[nodiscard]] checks::CheckRun run_beside_others(const Workplace& place, const std::string& script) const {
    SandboxSpec spec = place.sandbox_spec();
    set_script(spec, script, true);
    spec.timeout = time_in_company();
    Sha256 printed;
    const auto outcome = job_.secrets.run(
        job_.host.sandbox, std::move(spec), [&](std::string_view bytes) { printed.update(bytes); },
        job_.cancel);
    checks::CheckRun ran;
    if (outcome.ok()) ran.process = outcome->process;
    if (!outcome.ok()) ran.ran = outcome.error();
    ran.output_sha256 = printed.finish_hex();
    return ran;
  }

  const Job& job_;
  const std::string& commit_;
  const GroupLimits limits_;
  const std::chrono::steady_clock::time_point spare_until_ =
      std::chrono::steady_clock::now() + kTimeForSpareChecks;
  std::vector<GroupedCheck> checks_;
};

// Makes one run serve both, on the stricter terms.
void join_equal_check(Value& first, const Value& other) {
  std::vector<goals::NamedCheck> both = goals::checks_in_sequence(first.string_or("script", ""));
  std::ranges::copy(goals::checks_in_sequence(other.string_or("script", "")), std::back_inserter(both));
  if (!both.empty()) first.set("script", goals::check_sequence(goals::distinct_checks(both)));
  if (first.bool_or("must_fail", false) != other.bool_or("must_fail", false)) first.set("shares", false);
  for (const char* name : {"shares", "must_fail", "spare"})
    first.set(name, first.bool_or(name, false) && other.bool_or(name, false));
  if (other.bool_or("held", false)) first.set("held", true);
}

}  // namespace

Result<std::vector<GroupedCheck>> run_check_group(const Job& job, const std::string& commit,
                                                  const Value::List& asked, GroupLimits limits) {
  // Each run copies its item, which would have the scripts of all.
  protocol::WorkItem item = job.item;
  item.goal = {};
  item.merge.verify = {};
  item.merge.checks.clear();
  const Job slim = job.of(item);
  Value::List distinct;
  std::map<std::string, std::size_t> by_script;
  std::vector<std::size_t> places;
  std::vector<GroupedCheck> all;
  for (const Value& one : asked) {
    GroupedCheck& check = all.emplace_back(GroupedCheck{one});
    const auto [known, is_new] =
        by_script.emplace(goals::without_check_label(check.script()), distinct.size());
    places.push_back(known->second);
    check.repeats = !is_new;
    if (is_new) {
      distinct.push_back(one);
    } else {
      join_equal_check(distinct[known->second], one);
    }
  }
  EZ_ASSIGN(const std::vector<GroupedCheck> ran, CheckGroup(slim, commit, distinct, limits).run());
  for (std::size_t i = 0; i < all.size(); ++i) {
    all[i].run = ran[places[i]].run;
    all[i].shared = ran[places[i]].shared;
    if (!all[i].run || !all[i].run->passed()) continue;
    checks::demand_named_tests(*all[i].run, member_at(all[i].asked, "test"));
    if (!all[i].run->passed()) all[i].repeats = false;
  }
  return all;
}

}  // namespace ez::agents
