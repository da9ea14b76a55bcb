#include "cli/comparison.h"

#include <algorithm>
#include <thread>

#include "cli/selection_text.h"
#include "cli/session.h"
#include "cli/text.h"
#include "cli/workflow_file.h"
#include "orchestration/selection/intervals.h"

namespace ez::cli {

Status check_compared_agents(const std::vector<std::string>& agents) {
  if (agents.empty() || agents.size() > kMaxComparedAgents)
    return Error(Code::InvalidArgument,
                 "--agents names 1 to " + std::to_string(kMaxComparedAgents) + " agents");
  for (const std::string& agent : agents) {
    if (agent != orchestration::kAutoType && !orchestration::is_agent_choice(agent))
      return Error(Code::InvalidArgument, "an agent is a type, type/model or auto, not " + printable(agent));
    if (std::count(agents.begin(), agents.end(), agent) > 1)
      return Error(Code::InvalidArgument, agent + " is named twice");
  }
  return {};
}

Status await_compared_agents(Api& api, std::vector<std::string> missing) {
  std::erase(missing, orchestration::kAutoType);
  for (int i = 0; i < 25; ++i) {
    EZ_ASSIGN(const Value::List workers, list_all(api, "/v1/agents", 20'000));
    for (const Value& worker : workers) {
      std::erase_if(missing, [&](const std::string& agent) {
        return agent.substr(0, agent.find('/')) == worker.string_or("type", "");
      });
    }
    if (missing.empty()) return {};
    std::this_thread::sleep_for(kComparePause);
  }
  return Error(Code::AgentNotFound, "no worker serves " + missing[0], "`ez agents` shows who works here.");
}

ComparisonReport comparison_report(const AgentSamples& samples, bool hidden_tests) {
  namespace selection = orchestration::selection;
  Value::List views;
  std::vector<std::vector<std::string>> rows{{"AGENT", "SOLVED", "PERCENT", "USD A TASK", "SECONDS"}};
  if (hidden_tests) rows[0].insert(rows[0].end(), {"WRONG OF ACCEPTED", "PERCENT"});
  for (const auto& [agent, sample] : samples) {
    const std::size_t count = sample.costs_usd.size();
    views.emplace_back(Value::Map{{"agent", agent},
                                  {"tasks", static_cast<std::int64_t>(count)},
                                  {"solved", static_cast<std::int64_t>(sample.solved)},
                                  {"not_counted", sample.undecided},
                                  {"runs", sample.runs}});
    rows.push_back({agent, std::to_string(sample.solved) + "/" + std::to_string(count)});
    const auto add = [&](std::string_view key, const selection::SampleMean& of, double unit, int decimals) {
      Value view(Value::Map{{"mean", of.mean * unit}, {"low", nullptr}, {"high", nullptr}});
      std::string text = decimal_text(of.mean * unit, decimals);
      if (of.interval) {
        view.set("low", of.interval->low * unit);
        view.set("high", of.interval->high * unit);
        text += " (" + decimal_text(of.interval->low * unit, decimals) + " to " +
                decimal_text(of.interval->high * unit, decimals) + ")";
      }
      views.back().set(key, std::move(view));
      rows.back().push_back(std::move(text));
    };
    if (count > 0) {
      add("solved_percent", selection::share_of(sample.solved, count), 100, 0);
      add("cost_usd", selection::mean_of(sample.costs_usd), 1, 3);
      add("seconds", selection::mean_of(sample.seconds), 1, 1);
    }
    if (hidden_tests) {
      views.back().set("accepted", static_cast<std::int64_t>(sample.accepted));
      views.back().set("accepted_wrong", static_cast<std::int64_t>(sample.accepted_wrong));
    }
    if (sample.accepted > 0) {
      rows.back().push_back(std::to_string(sample.accepted_wrong) + "/" + std::to_string(sample.accepted));
      add("accepted_wrong_percent", selection::share_of(sample.accepted_wrong, sample.accepted), 100, 0);
    }
    rows.back().resize(rows[0].size(), "-");
  }
  return {Value::Map{{"agents", std::move(views)}},
          table_text(rows) +
              "In brackets: 95 % intervals. Where they overlap much, it takes more tasks to tell.\n"};
}

}  // namespace ez::cli
