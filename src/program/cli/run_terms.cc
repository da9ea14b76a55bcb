#include "cli/run_terms.h"

#include <thread>

#include "cli/session.h"
#include "config/text.h"

namespace ez::cli {

Result<double> dollars_option(const Arguments& arguments, const std::string& name, double fallback) {
  if (!arguments.has(name)) return fallback;
  const std::int64_t microusd = config::parse_microusd(arguments.text(name)).value_or(0);
  if (microusd <= 0)
    return Error(Code::InvalidArgument, "--" + name + " takes dollars above zero, such as 2.50");
  return static_cast<double>(microusd) / 1e6;
}

Status add_run_terms(const Arguments& arguments, Value& body) {
  EZ_ASSIGN(const double budget_usd, dollars_option(arguments, "budget", 0));
  if (budget_usd > 0) body.set("cost_budget", budget_usd);
  for (const std::string_view name : {"optimizer", "deadline"}) {
    if (arguments.has(name)) body.set(name, arguments.text(name));
  }
  return {};
}

Dangers say_forecast(Api& api, const std::string& run, std::ostream& out) {
  auto forecast = api.get(run_target(run, "/forecast"));
  for (int i = 0; i < 20 && forecast.ok() && forecast->bool_or("workers_coming", false); ++i) {
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
    forecast = api.get(run_target(run, "/forecast"));
  }
  if (!forecast.ok()) return {};
  out << forecast_text(*forecast);
  return dangers_of(*forecast);
}

}  // namespace ez::cli
