#include "api/cost_report.h"

#include <algorithm>
#include <map>

#include "base/json.h"
#include "core/run_digest.h"

namespace ez::api {
namespace {

constexpr std::int64_t kCostDayS = 86'400;
constexpr std::int64_t kDefaultCostDays = 30;
constexpr std::size_t kMaxCostGroups = 200;  // people, or repositories

struct CostPeriod {
  std::string name_space;  // empty: all
  std::string zone_name;
  orchestration::TimeZone zone;
  std::int64_t from_ms = 0;
  std::int64_t before_ms = 0;

  [[nodiscard]] std::int64_t day_of(std::int64_t ms) const { return zone.to_wall(ms / 1000) / kCostDayS; }
  [[nodiscard]] std::int64_t start_ms(std::int64_t day) const {
    return std::max<std::int64_t>(0, zone.to_instant(day * kCostDayS) * 1000);
  }
  [[nodiscard]] bool counts(const core::Run& run) const {
    return run.cost_microusd > 0 && run.created_ms >= from_ms && run.created_ms < before_ms &&
           (name_space.empty() || run.workflow->namespace_name == name_space);
  }
};

Result<CostPeriod> read_cost_period(Context& context, const http::Query& query,
                                    const std::string& name_space) {
  CostPeriod period;
  if (name_space != "*") period.name_space = name_space;
  const std::string* zone_name = query.find("zone");
  period.zone_name = zone_name == nullptr ? "UTC" : *zone_name;
  const auto zone = context.services.engine.zones().find(period.zone_name);
  if (!zone.ok())
    return Error(Code::RequestInvalid, "zone: " + zone.error().message(),
                 "Give a name such as Europe/Berlin.");
  period.zone = *zone;
  const auto bound = [&](const std::string& name, std::int64_t fallback_day) -> Result<std::int64_t> {
    const std::string* text = query.find(name);
    if (text == nullptr) return period.start_ms(fallback_day);
    if (const auto ms = orchestration::parse_moment_ms(*text, period.zone)) return *ms;
    return Error(Code::RequestInvalid, name + ": is not a time",
                 "Give a day (2026-11-22) or a time (2026-11-22T16:48:00Z).");
  };
  EZ_ASSIGN(period.before_ms, bound("before", period.day_of(context.services.clock.now_ms()) + 1));
  EZ_ASSIGN(period.from_ms, bound("from", period.day_of(period.before_ms - 1) + 1 - kDefaultCostDays));
  if (period.from_ms >= period.before_ms)
    return Error(Code::RequestInvalid, "from: the period must begin before it ends",
                 "Give an earlier start.");
  return period;
}

struct CostGroup {
  std::int64_t runs = 0;
  std::int64_t microusd = 0;

  void add(const CostGroup& other) {
    runs += other.runs;
    microusd += std::min(other.microusd, INT64_MAX - microusd);
  }
  [[nodiscard]] Value view(const std::string& name) const {
    return Value::Map{
        {"name", name.empty() ? Value() : Value(name)}, {"runs", runs}, {"cost_microusd", microusd}};
  }
};

// The most expensive first; those beyond the limit share one line.
Value::List ranked_cost_groups(const std::map<std::string, CostGroup>& groups) {
  std::vector<std::pair<std::string, CostGroup>> ranked(groups.begin(), groups.end());
  std::ranges::sort(ranked, [](const auto& one, const auto& other) {
    return std::tie(other.second.microusd, one.first) < std::tie(one.second.microusd, other.first);
  });
  Value::List lines;
  CostGroup rest;
  for (const auto& [name, group] : ranked) {
    if (lines.size() < kMaxCostGroups) {
      lines.push_back(group.view(name));
    } else {
      rest.add(group);
    }
  }
  if (rest.runs > 0) lines.push_back(rest.view("(others)"));
  return lines;
}

class CostReport {
 public:
  explicit CostReport(const CostPeriod& period) : period_(period) {}

  // Sub-workflows count as runs of their own, so their cost is taken off their parent's.
  void add(std::int64_t created_ms, const std::string& person, std::int64_t microusd, const Value& digest) {
    const CostGroup run{1, microusd - digest.int_or("children_microusd", 0)};
    if (run.microusd <= 0) return;
    all_.add(run);
    days_[period_.day_of(created_ms)].add(run);
    people_[person].add(run);
    repositories_[std::string(digest.string_or("repository", ""))].add(run);
  }

  [[nodiscard]] Value view() const {
    Value::List days;
    for (const auto& [day, group] : days_)
      days.push_back(group.view(format_time(day * kCostDayS * 1000).substr(0, 10)));
    return Value::Map{{"from", orchestration::format_moment(period_.from_ms, period_.zone)},
                      {"before", orchestration::format_moment(period_.before_ms, period_.zone)},
                      {"zone", period_.zone_name},
                      {"runs", all_.runs},
                      {"cost_microusd", all_.microusd},
                      {"by_day", std::move(days)},
                      {"by_person", ranked_cost_groups(people_)},
                      {"by_repository", ranked_cost_groups(repositories_)}};
  }

 private:
  const CostPeriod& period_;
  CostGroup all_;
  std::map<std::int64_t, CostGroup> days_;
  std::map<std::string, CostGroup> people_, repositories_;
};

// In the order that runs move in, so that one which ends meanwhile is counted exactly once.
Result<Value> cost_report(Context& context, const CostPeriod& period,
                          const std::vector<Cow<core::Run>>& live) {
  CostReport report(period);
  std::set<RunId> counted;
  const auto add = [&](const Cow<core::Run>& run) {
    if (period.counts(*run) && counted.insert(run->id).second)
      report.add(run->created_ms, run->principal, run->cost_microusd, core::run_digest(*run));
  };
  std::ranges::for_each(live, add);
  std::ranges::for_each(context.services.engine.projector().recent(SIZE_MAX), add);
  storage::HistoryFilter filter;
  filter.namespace_name = period.name_space;
  filter.created_from_ms = period.from_ms;
  filter.created_before_ms = period.before_ms;
  EZ_TRY(context.services.history.each_with_cost(filter, [&](const storage::HistoryRow& row) {
    if (counted.contains(row.id)) return;
    const auto digest = parse_json(row.digest);
    report.add(row.created_ms, row.started_by, row.cost_microusd, digest.ok() ? *digest : Value());
  }));
  return report.view();
}

void report_cost_period(Context& context, const DeferredPtr& answer, const CostPeriod& period) {
  scan_live(
      context, RunId(), SIZE_MAX, [period](const core::Run& run) { return period.counts(run); },
      [&context, answer, period](std::vector<Cow<core::Run>> found) {
        transfer(context, answer, [&context, answer, period, live = std::move(found)] {
          answer->result(200, cost_report(context, period, live));
        });
      });
}

}  // namespace

Status report_costs(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "from", "before", "zone"}));
  // The time zone may have to be read from the disk.
  transfer(context, answer,
           [&context, answer, query = request.query, home = std::string(request.name_space())] {
             const auto period = read_cost_period(context, query, home);
             if (!period.ok()) return answer->problem(period.error());
             report_cost_period(context, answer, *period);
           });
  return {};
}

}  // namespace ez::api
