#include "orchestration/file/decode_selection.h"

#include <algorithm>

#include "config/agent_name.h"
#include "config/text.h"
#include "orchestration/file/check_rules.h"

namespace ez::orchestration {

bool is_agent_choice(std::string_view text) {
  const std::string_view type = text.substr(0, text.find('/'));
  return config::is_name(type) && type != "exec" && type != "merge" && type != kAutoType &&
         text.size() <= 200 && !text.ends_with('/') &&
         config::effort_problem(config::agent_name(text)).empty() &&
         std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c <= '~'; });
}

void read_agent_type(Decoder& decoder, const Fields& agent, AgentNeed& out) {
  constexpr std::size_t kMaxChoices = 32;
  constexpr const char* kHint = "Write types, or type/model: `type: [deepseek, claude/claude-sonnet-5-5]`.";
  const auto type = agent.get("type");
  if (!type) return;
  out.choices.clear();
  if (decoder.tree.kind(*type) != SourceTree::Kind::kList) return agent.read_name("type", out.type);
  out.type = kAutoType;
  if (decoder.tree.size(*type) == 0) decoder.error(*type, "`type` lists no agent", kHint);
  for (const NodeId node : agent.read_list("type", kMaxChoices, "type: [deepseek, claude]")) {
    const std::string_view text = decoder.tree.text(node);
    if (!decoder.tree.is_scalar(node) || !is_agent_choice(text))
      decoder.error(node, "an agent to choose cannot be " + in_quotes(text), kHint);
    out.choices.emplace_back(text);
  }
}

void read_selection(Decoder& decoder, const Fields& fields, Task& task) {
  fields.read_uint("race", task.race, 1, kMaxRacers);
  const auto worth = fields.get("worth");
  if (!worth) return;
  task.worth_microusd =
      decoder.tree.is_scalar(*worth) ? config::parse_microusd(decoder.tree.text(*worth)).value_or(0) : 0;
  if (task.worth_microusd <= 0)
    decoder.error(*worth, "`worth` must be an amount of dollars above zero",
                  "Write for example `worth: 20`.");
}

void settle_selection(Decoder& decoder, const Fields& fields, const Workflow& workflow, Task& task) {
  if (!fields.get("prompt")) {
    constexpr std::string_view kKeys[] = {"worth", "race"};
    refuse_keys(decoder, fields, kKeys, "has no `prompt`");
    task.agent.choices.clear();
    task.worth_microusd = 0;
    task.race = 0;
    return;
  }
  if (task.automatic && !task.agent.model.empty()) {
    decoder.error(fields.get("agent").value_or(fields.node()), "an agent that is chosen has no `model`",
                  "Name its type, or narrow the choice: `models: [claude-*]`.");
  }
  const auto race = fields.get("race");
  if (!race || task.race < 2) return;
  if (!task.automatic && !(workflow.optimizer && task.agent.model.empty())) {
    decoder.error(*race, "`race` needs agents to choose from",
                  "Write `agent: {type: auto}`, or a list of types.");
  } else if (!task.verify || task.workspace != WorkspaceMode::kWrite) {
    decoder.error(*race, "`race` needs a check that tells who has won",
                  "Give the task a `verify` and a workspace to write.");
  } else if (!check_rules_of(task.checks).candidates.empty()) {
    decoder.error(*race, "a task has either `race` or `candidates`",
                  "`race` takes the first result, `candidates` the best.");
  }
}

}  // namespace ez::orchestration
