// ez select: the policy that chooses agents, on a table of outcomes; and such a table of one's own history.
#include <cmath>
#include <map>
#include <set>

#include "base/ascii.h"
#include "base/input_file.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/run_terms.h"
#include "cli/saved_text.h"
#include "cli/selection_text.h"
#include "cli/text.h"
#include "cli/workflow_file.h"
#include "orchestration/selection/replay.h"

namespace ez::cli {
namespace {

namespace selection = orchestration::selection;

constexpr std::uint64_t kMaxOutcomesBytes = 64 << 20;

// By its name, or by a beginning that no other has.
Result<std::size_t> agent_in_table(const selection::Outcomes& table, std::string_view name) {
  std::vector<std::size_t> found;
  std::string all;
  for (std::size_t i = 0; i < table.agents.size(); ++i) {
    if (table.agents[i] == name) return i;
    if (table.agents[i].starts_with(name)) found.push_back(i);
    all += (i == 0 ? "" : ", ") + table.agents[i];
  }
  if (found.size() == 1) return found[0];
  return Error(
      Code::InvalidArgument,
      (found.empty() ? "no agent of the table begins with " : "several agents begin with ") + printable(name),
      "It has " + clipped(printable(all), 2'000) + ".");
}

Status read_replayed_agents(const Arguments& arguments, const selection::Outcomes& table,
                            selection::ReplayOptions& options) {
  std::set<std::size_t> agents;
  for (const std::string& name : arguments.list("agents")) {
    EZ_ASSIGN(const std::size_t agent, agent_in_table(table, strip(name)));
    agents.insert(agent);
  }
  if (arguments.has("cold") || arguments.has("ratings"))
    options.first_scores.assign(table.agents.size(), selection::first_score(selection::kUnknownSolves, 0, 0));
  if (arguments.has("ratings")) {
    EZ_ASSIGN(const std::string text,
              read_input_file(arguments.text("ratings"), kMaxOutcomesBytes, Code::PayloadTooLarge));
    const auto scores = selection::parse_first_scores(as_text(text));
    if (!scores.ok()) return scores.error().in(arguments.text("ratings"));
    for (const auto& [name, score] : *scores) {
      EZ_ASSIGN(const std::size_t agent, agent_in_table(table, name));
      options.first_scores[agent] = score;
      if (!arguments.has("agents")) agents.insert(agent);
    }
  }
  for (std::size_t i = 0; i < table.agents.size(); ++i) {
    if (agents.empty() || agents.contains(i)) options.agents.push_back(i);
  }
  return {};
}

Result<selection::ReplayOptions> replay_options(const Arguments& arguments,
                                                const selection::Outcomes& table) {
  selection::ReplayOptions options;
  const std::map<std::string, selection::Trust> checks{{"perfect", selection::kPerfectCheck},
                                                       {"red", selection::kRedCheck},
                                                       {"green", selection::kGreenCheck},
                                                       {"author", selection::kAuthorsCheck}};
  const auto check = checks.find(arguments.text("check", "perfect"));
  if (check == checks.end()) return Error(Code::InvalidArgument, "--check is perfect, red, green or author");
  options.check = check->second;
  EZ_ASSIGN(options.worth_usd, dollars_option(arguments, "worth", options.worth_usd));
  EZ_ASSIGN(options.budget_usd, dollars_option(arguments, "budget", options.budget_usd));
  const auto all = static_cast<std::int64_t>(table.tasks.size());
  EZ_ASSIGN(options.tasks, arguments.number("tasks", all, 1, all));
  EZ_ASSIGN(options.seed, arguments.number("seed", 1, 0, INT64_MAX));
  EZ_ASSIGN(options.orders, arguments.number("orders", 20, 1, 1'000));
  EZ_TRY(read_replayed_agents(arguments, table, options));
  return options;
}

Result<int> run_select_replay(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::string text,
            read_input_file(arguments.text("FILE"), kMaxOutcomesBytes, Code::PayloadTooLarge));
  const auto table = selection::parse_outcomes(as_text(text));
  if (!table.ok()) return table.error().in(arguments.text("FILE"));
  EZ_ASSIGN(const selection::ReplayOptions options, replay_options(arguments, *table));
  Value::List policies;
  std::vector<std::vector<std::string>> rows{{"POLICY", "RIGHT", "WRONG", "USD A TASK", "VALUE"}};
  const auto add = [&](const std::string& name, const selection::ReplayFigures& of) {
    const double value = options.worth_usd * (of.right_percent - of.wrong_percent) / 100 - of.cost_usd;
    const auto rounded = [](double number) { return std::round(number * 1e6) / 1e6; };
    policies.emplace_back(Value::Map{{"name", name},
                                     {"right_percent", rounded(of.right_percent)},
                                     {"wrong_percent", rounded(of.wrong_percent)},
                                     {"cost_usd", rounded(of.cost_usd)},
                                     {"value_usd", rounded(value)}});
    rows.push_back({printable(name), decimal_text(of.right_percent, 2) + "%",
                    decimal_text(of.wrong_percent, 2) + "%", decimal_text(of.cost_usd, 3),
                    decimal_text(value, 2)});
  };
  add("policy", selection::replay_policy(*table, options));
  for (const std::size_t agent : options.agents)
    add(table->agents[agent], selection::replay_agent(*table, options, agent));
  const std::string_view start = arguments.has("ratings") ? "the given ratings"
                                 : arguments.has("cold")  ? "nothing"
                                                          : "the other half of the tasks";
  if (arguments.has("json"))
    return session.print_json(Value::Map{{"policies", std::move(policies)}, {"starts_from", start}});
  session.out << table_text(rows) << options.tasks << " tasks in " << options.orders
              << " orders; the policy starts from " << start << ".\n";
  return kExitOk;
}

// The first verdict on each agent that worked at it alone.
void export_outcomes(const std::string& name, const Value& past, std::ostream& out) {
  std::set<std::string_view> seen;
  for (const Value& choice : list_at(past, "choices")) {
    const Value::List& agents = list_at(choice, "agents");
    if (agents.empty() || (agents.size() > 1 && agents[1].bool_or("chosen", false))) continue;
    const std::string_view agent = agents[0].string_or("agent", "");
    const std::string_view outcome = agents[0].string_or("outcome", "");
    if ((outcome != "accepted" && outcome != "refused") || !seen.insert(agent).second) continue;
    const double cost_usd = static_cast<double>(choice.int_or("spent_microusd", 0)) / 1e6;
    out << selection::outcome_line(name, printable(agent), {outcome == "accepted", cost_usd});
  }
}

Result<int> run_select_export(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::int64_t most, arguments.number("runs", 1'000, 1, 100'000));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value::List runs, list_all(*api, "/v1/runs", static_cast<std::size_t>(most)));
  session.out << selection::kOutcomesHead;
  for (const Value& listed : runs) {
    const std::string id(listed.string_or("id", ""));
    EZ_ASSIGN(const Value run, api->get(run_target(id)));
    for (const Value& task : list_at(run, "tasks")) {
      const Value* past = task.find("selection");
      if (past != nullptr && past->string_or("check", "") != "none")
        export_outcomes(id + "/" + std::string(task.string_or("id", "")), *past, session.out);
    }
  }
  return kExitOk;
}

}  // namespace

std::vector<Command> select_commands() {
  return {
      {"select replay",
       "Play the choice of agents on a table of outcomes, beside each single agent",
       "  ez select replay outcomes.csv --check red --worth 20\n"
       "  ez select replay outcomes.csv --budget 5 --tasks 50 --json\n",
       {{"--check", "KIND",
         "perfect (default); red or green on the untouched tree; author: the agent's own tests"},
        {"--worth", "USD", "of a right result (default 5)"},
        {"--agents", "NAMES", "only these, with commas between; the beginning of a name is enough", true},
        {"--budget", "USD", "for all tasks together"},
        {"--tasks", "N", "only the first N of each order"},
        {"--seed", "N", "of the first order (default 1)"},
        {"--orders", "N", "how many orders of the tasks are played (default 20)"},
        {"--ratings", "FILE", "start from these: CSV with agent, solves (0 to 1), input_price_usd"},
        {"--cold", "", "start from nothing, instead of from the other half of the tasks"},
        {"--json", "", "as JSON"}},
       {{"FILE", "CSV with the columns instance_id, agent, resolved (0 or 1), cost_usd"}},
       false,
       run_select_replay},
      {"select export",
       "Print what chosen agents passed and cost, as a table for `ez select replay`",
       "  ez select export --runs 200\n",
       {{"--runs", "N", "of the newest N runs (default 1000)"}},
       {},
       true,
       run_select_export,
       WhenIdle::kRead},
  };
}

}  // namespace ez::cli
