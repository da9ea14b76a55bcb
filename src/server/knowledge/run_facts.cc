#include "knowledge/run_facts.h"

#include <algorithm>

#include "base/json.h"
#include "base/value_members.h"
#include "core/blame.h"
#include "core/follow_up_seed.h"
#include "core/selection.h"
#include "core/selection.pb.h"
#include "core/variables.h"
#include "knowledge/text.h"
#include "prompts/attached.h"

namespace ez::knowledge {
namespace {

constexpr std::size_t kMaxReportedItems = 64;
constexpr std::size_t kMaxNotedLessons = 3;
constexpr std::size_t kMaxReportedLine = 400;

std::string reported_line(std::string_view text, std::size_t max_bytes = kMaxReportedLine) {
  return single_line(without_secrets(text), max_bytes);
}

Value report_of(const core::Task& task, std::uint32_t attempt) {
  const auto found = task.get().knowledge.find(attempt);
  return found == task.get().knowledge.end() ? Value() : parsed_or_null(found->second);
}

// For attempts that reported nothing.
std::string assigned_agent(const core::Run& run, const core::Task& task, std::uint32_t attempt) {
  if (const auto& selection = task.get().selection) {
    for (const core::pb::Choice& choice : selection->choices()) {
      if (choice.attempt() == attempt && choice.agents_size() > 0) return choice.agents(0).agent();
    }
  }
  // An agent that a person named at a retry does not answer for the attempts before it.
  const auto& records = task.get().attempts;
  const bool before_retry =
      std::any_of(records.begin(), records.end(), [&](const core::AttemptRecord& record) {
        return record.number == attempt && record.started_ms < task.scheduled_ms;
      });
  const orchestration::AgentNeed need =
      before_retry ? run.definition_of(task).agent : core::agent_need(run, task);
  return need.model.empty() ? need.type : need.type + "/" + need.model;
}

AttemptFacts attempt_facts(const core::Run& run, const core::Task& task, std::uint32_t number) {
  const Value report = report_of(task, number);
  AttemptFacts facts;
  facts.number = number;
  facts.agent = reported_line(report.string_or("agent", ""));
  if (facts.agent.empty()) facts.agent = assigned_agent(run, task, number);
  facts.reason = reported_line(report.string_or("findings", ""));
  constexpr std::string_view kLessonPrefix = "lesson ";
  for (const std::string& given : texts_at(report, "given", kMaxReportedItems)) {
    if (given.starts_with(kLessonPrefix))
      facts.given.push_back(reported_line(given.substr(kLessonPrefix.size())));
  }
  for (const std::string& noted : texts_at(report, "lessons", kMaxNotedLessons)) {
    if (std::string text = reported_line(noted, kMaxLessonBytes); !text.empty())
      facts.noted.push_back(std::move(text));
  }
  return facts;
}

// Those that have ended. One that was put off, or that a person had done again, has a report alone.
std::vector<AttemptFacts> ended_attempts(const core::Run& run, const core::Task& task) {
  std::map<std::uint32_t, AttemptFacts> by_number;
  for (const auto& reported : task.get().knowledge) {
    if (reported.first == task.attempt && !core::is_terminal(task.state)) continue;
    AttemptFacts& facts = by_number[reported.first] = attempt_facts(run, task, reported.first);
    facts.at_ms = run.created_ms;
  }
  for (const core::AttemptRecord& record : task.get().attempts) {
    AttemptFacts& facts = by_number[record.number] = attempt_facts(run, task, record.number);
    facts.at_ms = record.finished_ms;
    if (!core::is_fault_of_agent(record.error.code) || record.error.code == "AGENT_ASKED") continue;
    facts.outcome = AttemptFacts::kRefused;
    facts.code = record.error.code;
    facts.reason = reported_line(record.error.message) + (facts.reason.empty() ? "" : ". " + facts.reason);
  }
  if (task.state == core::TaskState::kSucceeded) {
    AttemptFacts& facts = by_number[task.attempt] = attempt_facts(run, task, task.attempt);
    facts.at_ms = task.finished_ms;
    facts.outcome = AttemptFacts::kSolved;
  } else if (const core::TaskError& error = task.get().error;
             error.code == "REJECTED" && !task.get().branch.empty() && by_number.contains(task.attempt) &&
             by_number[task.attempt].outcome == AttemptFacts::kUndecided) {
    AttemptFacts& facts = by_number[task.attempt];
    facts.at_ms = task.finished_ms;
    facts.outcome = AttemptFacts::kRefused;
    facts.code = error.code;
    facts.reason = reported_line(error.message);
  }
  std::vector<AttemptFacts> all;
  for (auto& [number, facts] : by_number) all.push_back(std::move(facts));
  return all;
}

void add_solution(const core::Run& run, std::uint32_t index, TaskFacts& facts) {
  const core::Task& task = run.tasks[index];
  // Of work that a person approved on its branch, the merge alone is known. A goal squashes its work.
  facts.commit = task.get().commit.empty() || run.goal ? task.get().head : task.get().commit;
  facts.check_protected = parsed_or_null(task.get().evidence).bool_or("protected", false);
  if (run.costs) {
    core::CostKey first;
    first.task = index;
    for (auto line = run.costs->lower_bound(first); line != run.costs->end() && line->first.task == index;
         ++line)
      facts.cost_microusd += line->second.microusd;
  }
  const Value report = report_of(task, task.attempt);
  for (const Value& listed : list_at(report, "files")) {
    FileFacts file{reported_line(listed.string_or("path", "")), listed.int_or("added", 0),
                   listed.int_or("removed", 0)};
    for (const std::string& symbol : texts_at(listed, "symbols", kMaxReportedItems))
      file.symbols.push_back(reported_line(symbol));
    if (!file.path.empty() && facts.files.size() < kMaxReportedItems) facts.files.push_back(std::move(file));
  }
}

}  // namespace

std::optional<TaskFacts> facts_of(const core::Run& run, std::uint32_t index) {
  if (index >= run.tasks.size()) return std::nullopt;
  const core::Task& task = run.tasks[index];
  const orchestration::Task& definition = run.definition_of(task);
  if (task.attempt == 0 || task.seeded || !uses_knowledge(definition) || core::is_given_up(run, task))
    return std::nullopt;
  const auto rendered = [&](const std::optional<Template>& text) {
    if (!text) return std::string();
    const Result<std::string> made = core::render(run, &task, *text, Template::Quoting::kPlain);
    return made.ok() ? *made : std::string();
  };
  TaskFacts facts;
  facts.name_space = run.workflow->namespace_name;
  facts.repository = repository_name(run.repository);
  facts.workflow = run.definition().name;
  facts.run = to_text(run.id);
  facts.key = run.key_of(task);
  const std::string text = definition.prompt ? prompts::without_attachments(rendered(definition.prompt))
                                             : definition.name + "\n" + rendered(definition.run);
  facts.text = clean_text(without_secrets(text), kMaxTaskTextBytes);
  facts.check = reported_line(rendered(definition.verify));
  facts.state = core::is_terminal(task.state) ? core::to_text(task.state) : "open";
  facts.run_created_ms = run.created_ms;
  facts.at_ms = std::max(run.created_ms, core::is_terminal(task.state) ? task.finished_ms : task.started_ms);
  facts.attempts = ended_attempts(run, task);
  if (task.state == core::TaskState::kSucceeded) add_solution(run, index, facts);
  return facts;
}

}  // namespace ez::knowledge
