// How the work of a task is judged.
#include <algorithm>
#include <array>
#include <string>

#include "config/text.h"
#include "orchestration/file/check_rules.h"
#include "orchestration/file/decode_selection.h"
#include "orchestration/file/decoder.h"
#include "orchestration/file/scenarios.h"
#include "orchestration/file/schema.h"

namespace ez::orchestration {
namespace {

constexpr std::array<std::string_view, 7> kCheckKeys{"protect", "proof",      "check",       "review",
                                                     "accept",  "candidates", "old_failures"};
constexpr std::size_t kMaxCheckWordBytes = 255;
// Of `check: write` without a `verify`: who writes the test also writes how it is run.
constexpr std::string_view kWrittenVerify = R"(sh ".ez/checks/$EZ_RUN-$EZ_TASK.sh")";

class CheckReader {
 public:
  CheckReader(Decoder& decoder, const Fields& fields, CheckRules& rules)
      : decoder_(decoder), tree_(decoder.tree), fields_(fields), rules_(rules) {}

  void read() {
    static constexpr std::array<std::string_view, 3> kProofs{"green", "red-green", "strong"};
    if (const auto word = fields_.read_word("proof", kProofs)) {
      rules_.red_green = *word >= 1;
      rules_.strong = *word == 2;
    }
    if (const auto node = fields_.get("protect")) read_protect(*node);
    if (const auto node = fields_.get("check")) read_writing(*node);
    if (const auto node = fields_.get("review")) read_review(*node);
    if (const auto node = fields_.get("accept")) read_accept(*node);
    if (const auto node = fields_.get("candidates")) read_candidates(*node);
    static constexpr std::array<std::string_view, 3> kOld{"unrelated", "accept", "refuse"};
    if (const auto word = fields_.read_word("old_failures", kOld))
      rules_.old_failures = static_cast<OldFailures>(*word);
  }

 private:
  [[nodiscard]] bool says(NodeId node, std::string_view word) const {
    return tree_.is_scalar(node) && tree_.text(node) == word;
  }

  std::string agent_type(NodeId node) {
    const bool is_agent = config::is_name(tree_.text(node)) || is_agent_choice(tree_.text(node));
    if (!tree_.is_scalar(node) || !is_agent || says(node, "exec")) {
      decoder_.error(node, "an agent cannot be " + in_quotes(tree_.text(node)),
                     "Write an agent type other than exec, for example `gpt`.");
    }
    return std::string(tree_.text(node));
  }

  std::vector<std::string> texts(const Fields& map, std::string_view key, std::size_t most,
                                 const std::string& example) {
    std::vector<std::string> out;
    for (const NodeId node : map.read_list(key, most, example)) {
      const std::string_view text = tree_.text(node);
      if (!tree_.is_scalar(node) || text.empty() || text.size() > kMaxCheckWordBytes) {
        decoder_.error(node, "an item of " + in_quotes(key) + " must be a text of 1 to 255 bytes",
                       "Write `" + example + "`.");
      } else if (text.find("${{") != std::string_view::npos) {
        decoder_.error(node, in_quotes(key) + " takes no expressions", "Write `" + example + "`.");
      }
      out.emplace_back(text);
    }
    return out;
  }

  void read_protect(NodeId node) {
    rules_.protect = !says(node, "none");
    rules_.patterns.clear();
    if (says(node, "none") || says(node, "default")) return;
    rules_.patterns = texts(fields_, "protect", kMaxProtectPatterns, "protect: [golden/, '!tests/legacy/']");
  }

  void read_writing(NodeId node) {
    if (says(node, "given")) return rules_.write.reset();
    TestWriting& write = rules_.write.emplace();
    if (says(node, "write")) return;
    if (tree_.kind(node) != SourceTree::Kind::kMap) {
      return decoder_.error(node, "`check` must be `write`, `given` or a map",
                            "Write `check: write` to have a test written first. A script is `verify`.");
    }
    const Fields map(decoder_, node, "`check`", schema_keys("check"));
    if (const auto agent = map.get("agent")) write.agent = agent_type(*agent);
    map.read_bool("approve", write.approve);
  }

  void read_review(NodeId node) {
    if (says(node, "none")) return rules_.review.reset();
    if (tree_.kind(node) != SourceTree::Kind::kMap) {
      return decoder_.error(node, "`review` must be a map or `none`",
                            "Write `review: {agents: [gpt], focus: [security]}`, or `review: {}`.");
    }
    const Fields map(decoder_, node, "`review`", schema_keys("review"));
    ReviewRules& review = rules_.review.emplace();
    for (const NodeId agent : map.read_list("agents", kMaxReviewers, "agents: [gpt, gemini]"))
      review.agents.push_back(agent_type(agent));
    review.focus = texts(map, "focus", kMaxReviewFocus, "focus: [security, error handling]");
    map.read_uint("rounds", review.rounds, 1, kMaxReviewRounds);
    map.read_bool("probes", review.probes);
    if (review.probes && review.agents.size() > 1)
      decoder_.error(*map.get("agents"), "a review with `probes` has one reviewer", "Name one agent type.");
  }

  void read_accept(NodeId node) {
    const std::string example = "accept: [A visitor signs up and sees an empty board]";
    std::vector<NodeId> nodes;
    if (tree_.kind(node) == SourceTree::Kind::kMap) {
      const Fields map(decoder_, node, "`accept`", schema_keys("accept"));
      if (const auto agent = map.get("agent")) rules_.accept_agent = agent_type(*agent);
      for (const NodeId one : map.read_list("scenarios", kMaxScenarios, example)) nodes.push_back(one);
    } else {
      for (const NodeId one : fields_.read_list("accept", kMaxScenarios, example)) nodes.push_back(one);
    }
    for (const NodeId one : nodes) {
      const std::string scenario = tree_.is_scalar(one) ? plain_scenario(tree_.text(one)) : "";
      if (scenario.empty() || scenario.size() > kMaxScenarioBytes) {
        decoder_.error(one, "a scenario must be a text of 1 to 1,000 bytes",
                       "Write `" + example + "`, with quotes around a text that has a colon.");
      } else if (scenario.find("${{") != std::string::npos) {
        decoder_.error(one, "`accept` takes no expressions", "Write `" + example + "`.");
      } else if (std::ranges::count(rules_.scenarios, scenario) == 0) {
        rules_.scenarios.push_back(scenario);
      }
    }
  }

  void read_candidates(NodeId node) {
    rules_.candidates.clear();
    if (tree_.kind(node) == SourceTree::Kind::kList) {
      for (const NodeId agent :
           fields_.read_list("candidates", kMaxTaskCandidates, "candidates: [claude, gpt]"))
        rules_.candidates.push_back(agent_type(agent));
      return;
    }
    std::uint32_t count = 1;
    fields_.read_uint("candidates", count, 1, kMaxTaskCandidates);
    if (count > 1) rules_.candidates.resize(count);
  }

  Decoder& decoder_;
  const SourceTree& tree_;
  const Fields& fields_;
  CheckRules& rules_;
};

}  // namespace

void read_checks(Decoder& decoder, const Fields& fields, Task& task) {
  bool any = false;
  for (const std::string_view key : kCheckKeys) any = any || fields.get(key);
  if (!any) return;
  CheckRules rules = check_rules_of(task.checks);
  CheckReader(decoder, fields, rules).read();
  task.checks = check_rules_value(rules);
}

void settle_checks(Decoder& decoder, const Fields& fields, Task& task) {
  const bool writes = task.workspace == WorkspaceMode::kWrite;
  const bool has_prompt = fields.get("prompt").has_value();
  if (!writes || !has_prompt) task.checks = {};  // `defaults` speak of what agents change
  const std::size_t mistakes = decoder.diagnostics.size();
  read_checks(decoder, fields, task);
  if (task.checks.is_null() || decoder.diagnostics.size() != mistakes) return;
  const CheckRules rules = check_rules_of(task.checks);
  if (rules.write && !task.verify) task.verify = *Template::parse(kWrittenVerify);
  for (const std::string_view key : kCheckKeys) {
    if (!fields.get(key)) continue;
    if (!writes) {
      return decoder.error(
          *fields.key(key),
          in_quotes(key) + " judges what a task changed, but this task has no workspace to write",
          "Remove it, or set `workspace: write` (with a top-level `repository`).");
    }
    if (!has_prompt && (key == "check" || key == "candidates"))
      return decoder.error(*fields.key(key), in_quotes(key) + " is for tasks with a `prompt`", "Remove it.");
  }
  if (!rules.scenarios.empty()) {
    const auto whole =
        Template::parse(with_replay(task.verify ? task.verify->source() : "", rules.scenarios));
    if (whole.ok()) task.verify = *whole;
  }
  if (task.verify || fields.get("verify")) return;
  // The planned tasks of a goal have the checks.
  const bool lacks_check_to_review = rules.review && !Fields(decoder, decoder.tree.root()).get("goal");
  if (rules.red_green || lacks_check_to_review || !rules.candidates.empty() ||
      (rules.protect && fields.get("protect"))) {
    decoder.error(fields.node(),
                  "`protect`, `proof`, `review` and `candidates` need a check, and the task has none",
                  "Give it a `verify`, or `check: write`.");
  }
}

}  // namespace ez::orchestration
