#include "core/spending.h"

#include <algorithm>

#include "base/clock.h"
#include "config/text.h"
#include "config/usual_budget.h"
#include "core/budget.h"

namespace ez::core {
namespace {

constexpr std::size_t kMaxClientsOfPerson = 64;
constexpr std::string_view kSchedules = "schedules@";
constexpr std::string_view kIssues = "issues@";

bool covers_client(const Spender& who, const std::string& client) {
  return who.client.empty() || who.client == client || (who.client == kAnySpender && !client.empty());
}

void add_spent(std::int64_t& sum, std::int64_t microusd) {
  sum += std::min(microusd, config::kMaxMoneyMicrousd - sum);
}

SpentByHour spent_since(const State& state, const Spender& who, std::int64_t since_ms) {
  SpentByHour hours;
  const auto& spent = state.spending.spent;
  for (auto at = spent.lower_bound({who.person, ""}); at != spent.end() && at->first.person == who.person;
       ++at) {
    if (!covers_client(who, at->first.client)) continue;
    for (auto hour = at->second->upper_bound(since_ms); hour != at->second->end(); ++hour)
      add_spent(hours[hour->first], hour->second);
  }
  return hours;
}

// A person's own limit replaces that for everybody. Limits of clients all hold, since people set their own.
std::vector<LimitUse> spending_limits_of(const State& state, const Run& run) {
  std::vector<LimitUse> uses;
  if (!run.unattended.empty()) {
    const Spender group{run.unattended, ""};
    const auto set = state.spending.limits.find(group);
    uses.push_back(limit_use(
        state, group, set == state.spending.limits.end() ? kUsualDailyTotal : set->second, state.now_ms));
  }
  if (state.spending.limits.empty()) return uses;
  const std::size_t of_group = uses.size();
  const auto add = [&](const std::string& person, const std::string& client) {
    if (const auto found = state.spending.limits.find({person, client}); found != state.spending.limits.end())
      uses.push_back(limit_use(state, {run.principal, client}, found->second, state.now_ms));
  };
  add(run.principal, "");
  if (uses.size() == of_group) add(kAnySpender, "");
  if (run.client.empty()) return uses;
  for (const std::string& person : {run.principal, std::string(kAnySpender)}) {
    add(person, run.client);
    add(person, kAnySpender);
  }
  return uses;
}

std::string limit_use_text(const LimitUse& use) {
  const std::string& client = use.who.client;
  const std::string text = client.empty()          ? ""
                           : client == kAnySpender ? "the MCP clients of "
                                                   : "the MCP client " + client + " of ";
  return text + use.who.person + " may spend " + dollars(use.limit.microusd) + " in " +
         std::to_string(use.limit.period_ms / kSpendingHourMs) + " h, and " + dollars(use.spent_microusd) +
         " is spent";
}

std::string limit_reached_text(const State& state, const LimitUse& use, std::int64_t need) {
  std::string text = limit_use_text(use);
  if (need > 1) text += "; the next call may cost " + dollars(need);
  std::int64_t left = use.limit.microusd - use.spent_microusd;
  for (const auto& [end_ms, microusd] : spent_since(state, use.who, state.now_ms - use.limit.period_ms)) {
    left += microusd;
    if (left >= need) return text + "; there is room again at " + format_time(end_ms + use.limit.period_ms);
  }
  return text;
}

// Clients name themselves, so those beyond a bound share one account.
SpentByHour& spending_account(Spending& spending, Spender who, std::int64_t oldest_ms) {
  if (!spending.spent.contains(who)) {
    std::erase_if(spending.spent,
                  [&](const auto& one) { return one.second->upper_bound(oldest_ms) == one.second->end(); });
    const auto known = static_cast<std::size_t>(std::ranges::count_if(
        spending.spent, [&](const auto& one) { return one.first.person == who.person; }));
    if (known >= kMaxClientsOfPerson && !who.client.empty() && !spending.limits.contains(who) &&
        !spending.limits.contains({kAnySpender, who.client}))
      who.client = kAnySpender;
  }
  Cow<SpentByHour>& hours = spending.spent[who];
  if (!hours) hours = Cow<SpentByHour>(SpentByHour());
  return hours.write();
}

}  // namespace

bool is_unattended(std::string_view person) {
  return person.starts_with(kSchedules) || person.starts_with(kIssues);
}

void set_usual_limits(Run& run) {
  if (run.budget_microusd == 0) run.cap_microusd = config::kUsualBudgetMicrousd;
  if (run.from_issue || !run.schedule.empty())
    run.unattended = std::string(run.from_issue ? kIssues : kSchedules) + run.workflow->namespace_name;
}

const Run* capped_run(const State& state, const Run& run) {
  const Run* at = &run;
  while (at != nullptr && at->budget_microusd == 0 && at->lineage) at = state.find_run(at->lineage->parent);
  return at != nullptr && at->cap_microusd != 0 ? at : nullptr;
}

void note_spending(Context& context, const Run& run, std::int64_t microusd) {
  if (context.semantics < kSpendingSemantics || microusd <= 0) return;
  const std::int64_t oldest_ms = context.now_ms - kMaxSpendingPeriodMs;
  const auto count = [&](Spender who) {
    SpentByHour& hours = spending_account(context.state.spending, std::move(who), oldest_ms);
    hours.erase(hours.begin(), hours.upper_bound(oldest_ms));
    add_spent(hours[(context.now_ms / kSpendingHourMs + 1) * kSpendingHourMs], microusd);
  };
  count({run.principal, run.client});
  if (!run.unattended.empty()) count({run.unattended, ""});
  if (const Run* capped = capped_run(context.state, run)) {
    if (Run* live = context.state.write_run(capped->id)) add_spent(live->capped_microusd, microusd);
  }
}

LimitUse limit_use(const State& state, Spender who, SpendingLimit limit, std::int64_t now_ms) {
  LimitUse use{std::move(who), limit};
  for (const auto& [end_ms, microusd] : spent_since(state, use.who, now_ms - limit.period_ms))
    add_spent(use.spent_microusd, microusd);
  for (const auto& [id, fence] : state.open_allowances) {
    const Run* run = state.find_run(id);
    if (run != nullptr && (run->unattended == use.who.person ||
                           (run->principal == use.who.person && covers_client(use.who, run->client))))
      add_spent(use.open_microusd, state.leases.at(fence).calls_microusd());
  }
  return use;
}

std::optional<std::int64_t> spending_room(const State& state, const Run& run) {
  std::optional<std::int64_t> room;
  if (const Run* capped = capped_run(state, run)) {
    room = capped->cap_microusd - capped->capped_microusd;
    const auto& open = state.open_allowances;
    const bool is_alone = capped->counts[static_cast<int>(TaskState::kChild)] == 0;
    for (auto at = open.lower_bound({capped->id, Fence{}});
         at != open.end() && (!is_alone || at->first == capped->id); ++at) {
      const Run* other = state.find_run(at->first);
      if (other != nullptr && capped_run(state, *other) == capped)
        *room -= state.leases.at(at->second).calls_microusd();
    }
  }
  for (const LimitUse& use : spending_limits_of(state, run))
    room = std::min(room.value_or(INT64_MAX), use.limit.microusd - use.spent_microusd - use.open_microusd);
  return room;
}

Status check_spending(const State& state, const Run& run, std::int64_t need) {
  for (const LimitUse& use : spending_limits_of(state, run)) {
    if (need > use.limit.microusd - use.spent_microusd)
      return Error(Code::SpendingLimitReached, limit_reached_text(state, use, need),
                   "Wait, or have a person raise the limit: `ez limit` shows it.");
  }
  const Run* capped = capped_run(state, run);
  if (capped == nullptr || need <= capped->cap_microusd - capped->capped_microusd) return {};
  return Error(Code::BudgetExceeded, budget_end_text(*capped, capped->cap_microusd,
                                                     capped->cap_microusd - capped->capped_microusd, need));
}

std::string budget_end_text(const Run& run, std::int64_t budget, std::int64_t left, std::int64_t need) {
  const std::string name = "the budget of " + to_text(run.id) + ", " + dollars(budget) + ", ";
  const auto cents = [](std::int64_t microusd) { return dollars(microusd / 10'000 * 10'000); };
  return name +
         (need <= 1 || left <= 0
              ? "is used up"
              : "has " + cents(left) + " left, and the next call may cost " + cents(need + 9'999)) +
         (run.subscription_microusd == 0 ? "" : "; a subscription counts at list price");
}

Error nearest_limit_error(const State& state, const Run& run) {
  const auto room = [](const LimitUse& use) { return use.limit.microusd - use.spent_microusd; };
  const LimitUse nearest = std::ranges::min(spending_limits_of(state, run), {}, room);
  return Error(Code::SpendingLimitReached, limit_use_text(nearest) + ", which leaves too little to go on");
}

}  // namespace ez::core
