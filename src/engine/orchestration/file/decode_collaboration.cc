#include "orchestration/file/decode_collaboration.h"

#include "orchestration/collaboration/vote.h"
#include "orchestration/file/check_rules.h"
#include "orchestration/file/schema.h"

namespace ez::orchestration {
namespace {

constexpr std::int64_t kUsualAuctionMs = 10'000;
constexpr std::uint32_t kUsualPenaltyPermille = 100;

bool has_several_authors(const Task& task) {
  const CheckRules rules = check_rules_of(task.checks);
  return rules.write || !rules.candidates.empty() || task.race > 1;
}

void read_auction(Decoder& decoder, const Fields& fields, Task& task) {
  constexpr std::string_view kWays[] = {"auction"};
  if (!fields.get("assign")) return refuse_keys(decoder, fields, kWays, "has no `assign: auction`");
  if (!fields.read_word("assign", kWays)) return;
  const NodeId key = *fields.key("assign");
  if (!fields.get("prompt")) return decoder.error(key, "`assign` is for tasks with a `prompt`", "Remove it.");
  if (fields.get("quorum") || fields.get("accept") || has_several_authors(task) ||
      check_rules_of(task.checks).review) {
    return decoder.error(key, "the winner of an auction works alone",
                         "Remove `quorum`, `race`, `candidates`, `review`, `accept` and `check`, or make "
                         "another task of them.");
  }
  if (!task.automatic) task.agent.choices = {std::exchange(task.agent.type, std::string(kAutoType))};
  task.automatic = true;
  task.auction_ms = kUsualAuctionMs;
  task.penalty_permille = kUsualPenaltyPermille;
  const auto node = fields.get("auction");
  if (!node) return;
  if (decoder.tree.kind(*node) != SourceTree::Kind::kMap)
    return decoder.error(*node, "`auction` must be a map", "Write `auction: {window: 30s, penalty: 0.5}`.");
  const Fields terms(decoder, *node, "`auction`", schema_keys("task.auction"));
  terms.read_duration("window", task.auction_ms, 1, false);
  terms.read_permille("penalty", task.penalty_permille, 0, 1'000);
}

std::vector<std::string> read_voters(Decoder& decoder, const Fields& quorum, const Task& task) {
  std::vector<std::string> voters;
  const auto given = quorum.get("agents");
  if (!given || decoder.tree.kind(*given) != SourceTree::Kind::kList) {
    std::uint32_t seats = 3;
    quorum.read_uint("agents", seats, 2, vote::kMaxVoters);
    const std::vector<std::string>& listed = task.agent.choices;
    for (std::uint32_t i = 0; i < seats; ++i)
      voters.push_back(listed.empty() ? "" : listed[i % listed.size()]);
    return voters;
  }
  constexpr const char* kHint = "Write types, or type/model: `agents: [claude, gpt, gemini]`.";
  if (decoder.tree.size(*given) < 2) decoder.error(*given, "a vote needs two agents at least", kHint);
  for (const NodeId node : quorum.read_list("agents", vote::kMaxVoters, "agents: [claude, gpt, gemini]")) {
    voters.emplace_back(decoder.tree.text(node));
    if (!decoder.tree.is_scalar(node) || !is_agent_choice(voters.back()))
      decoder.error(node, "a voter cannot be " + in_quotes(voters.back()), kHint);
  }
  return voters;
}

void check_quorum(Decoder& decoder, NodeId node, const vote::Quorum& quorum, const Task& task) {
  const bool judged = quorum.by == vote::By::kJudge;
  if (quorum.by == vote::By::kVerify && !task.verify)
    decoder.error(node, "a vote `by: verify` needs a check", "Give the task a `verify`.");
  if (quorum.by != vote::By::kOutput && !quorum.compare.empty())
    decoder.error(node, "`compare` is for a vote `by: output`", "Remove it.");
  if (!judged && has_several_authors(task))
    decoder.error(node, "each voter does the task alone",
                  "Remove `race`, `candidates` and `check`, or vote `by: judge`.");
  if (task.run && judged && quorum.agents[0].empty())
    decoder.error(node, "the judges of a script have to be named", "Write `agents: [claude, gpt, gemini]`.");
  if (task.run && !judged && !quorum.agents[0].empty())
    decoder.error(node, "these voters need a `prompt`",
                  "Write a number, `agents: 3`, to run the script so often.");
}

void read_quorum(Decoder& decoder, NodeId node, Task& task) {
  if (decoder.tree.kind(node) != SourceTree::Kind::kMap)
    return decoder.error(node, "`quorum` must be a map",
                         "Write `quorum: {agents: 5, agree: 3, by: output}`.");
  const Fields map(decoder, node, "`quorum`", schema_keys("task.quorum"));
  vote::Quorum quorum;
  quorum.agents = read_voters(decoder, map, task);
  const auto seats = static_cast<std::uint32_t>(quorum.agents.size());
  if (seats < 2) return;
  quorum.agree = seats / 2 + 1;
  map.read_uint("agree", quorum.agree, seats / 2 + 1, seats);
  if (const auto word = map.read_word("by", vote::kByWords)) quorum.by = static_cast<vote::By>(*word);
  map.read_duration("timeout", quorum.timeout_ms, 1, false);
  for (const NodeId key : map.read_list("compare", vote::kMaxComparedKeys, "compare: [verdict]")) {
    if (!decoder.tree.is_scalar(key))
      decoder.error(key, "`compare` lists keys of the output", "Write `compare: [verdict]`.");
    quorum.compare.emplace_back(decoder.tree.text(key));
  }
  check_quorum(decoder, node, quorum, task);
  task.quorum = vote::quorum_value(quorum);
}

}  // namespace

void read_overlap(const Fields& fields, Task& task) {
  constexpr std::string_view kWords[] = {"off", "tell", "order"};
  if (const auto word = fields.read_word("overlap", kWords)) task.overlap = kWords[*word];
}

void settle_collaboration(Decoder& decoder, const Fields& fields, Task& task) {
  if (task.workspace != WorkspaceMode::kWrite) {
    constexpr std::string_view kOverlapKey[] = {"overlap"};
    refuse_keys(decoder, fields, kOverlapKey, "has no workspace to write");
    task.overlap.clear();
  }
  read_auction(decoder, fields, task);
  const auto quorum = fields.get("quorum");
  if (!quorum) return;
  if (!fields.get("prompt") && !fields.get("run"))
    return decoder.error(*quorum, "`quorum` is for tasks with a `prompt` or `run`", "Remove it.");
  if (!fields.get("prompt")) task.agent.choices.clear();  // of `defaults`
  read_quorum(decoder, *quorum, task);
}

}  // namespace ez::orchestration
