#include "orchestration/file/conversation_rules.h"

#include "config/network_list.h"
#include "orchestration/file/agent_network.h"
#include "orchestration/file/decoder.h"
#include "orchestration/file/schema.h"

namespace ez::orchestration {
namespace {

constexpr std::uint32_t kMostQuestionsOrRestarts = 100;
constexpr std::size_t kMaxInstructionPaths = 50;
constexpr std::size_t kMaxInstructionPathBytes = 500;
constexpr std::size_t kMaxInstructionText = 16 * 1024;

void read_conversation_rules(const Fields& fields, Value& out) {
  for (const std::string_view key : {"questions", "restarts"}) {
    std::uint32_t count = 0;
    fields.read_uint(key, count, 0, kMostQuestionsOrRestarts);
    if (fields.get(key)) out.set(key, std::int64_t{count});
  }
  for (const std::string_view key : {"wait", "stuck_after"}) {
    std::int64_t ms = 0;
    fields.read_duration(key, ms, 1'000, key == "wait");
    if (fields.get(key)) out.set(std::string(key) + "_ms", ms);
  }
  for (const std::string_view key : {"resume", "ask_for_hosts"}) {
    bool is_on = false;
    fields.read_bool(key, is_on);
    if (fields.get(key)) out.set(key, is_on);
  }
}

void read_agent_network(Decoder& decoder, const Fields& fields, Value& out) {
  if (!fields.get("agent_network")) return;
  const std::string example = "agent_network: [registries, example.org]";
  Value::List entries;
  for (const NodeId node : fields.read_list("agent_network", config::kMaxNetworkEntries, example)) {
    const std::string_view entry = decoder.tree.is_scalar(node) ? decoder.tree.text(node) : "";
    if (const std::string problem = agent_network_problem(entry); !problem.empty())
      decoder.error(node, "`agent_network` cannot hold " + in_quotes(entry) + ": " + problem,
                    "Write `" + example + "`.");
    entries.emplace_back(entry);
  }
  out.set("network", std::move(entries));
}

void read_instructions(Decoder& decoder, const Fields& fields, Value& out) {
  for (const std::string_view key : {"add", "omit"}) {
    Value::List paths;
    for (const NodeId node : fields.read_list(key, kMaxInstructionPaths, std::string(key) + ": [STYLE.md]")) {
      const std::string path(decoder.tree.is_scalar(node) ? decoder.tree.text(node) : "");
      if (path.empty() || path.size() > kMaxInstructionPathBytes || (key == "add" && path[0] == '/') ||
          ("/" + path + "/").find("/../") != std::string::npos)
        decoder.error(node, "this must be a path within the repository", "For example `docs/STYLE.md`.");
      paths.emplace_back(path);
    }
    if (fields.get(key)) out.set(key, std::move(paths));
  }
  std::string words;
  fields.read_text("text", words, kMaxInstructionText);
  if (fields.get("text")) out.set("text", std::move(words));
}

}  // namespace

ConversationRules conversation_rules_of(const Value& given) {
  ConversationRules rules;
  rules.questions = given.int_or("questions", rules.questions);
  rules.wait_ms = given.int_or("wait_ms", rules.wait_ms);
  rules.attended = given.find("wait_ms") != nullptr;
  rules.stuck_after_ms = given.int_or("stuck_after_ms", rules.stuck_after_ms);
  rules.restarts = given.int_or("restarts", rules.restarts);
  rules.resume = given.bool_or("resume", rules.resume);
  return rules;
}

void read_conversation(Decoder& decoder, const Fields& fields, Task& task) {
  if (const auto rules =
          submap(decoder, fields, "conversation", schema_keys("conversation"), "conversation: {wait: 8h}"))
    read_conversation_rules(*rules, task.conversation);
  if (const auto named = submap(decoder, fields, "instructions", schema_keys("instructions"),
                                "instructions: {add: [STYLE.md]}"))
    read_instructions(decoder, *named, task.instructions);
  read_agent_network(decoder, fields, task.conversation);
  if (task.id.empty() || fields.get("prompt")) return;  // `defaults` have no id
  const Value defaults = task.conversation;
  task.conversation = task.instructions = {};
  if (fields.get("run")) copy_agent_network(defaults, task.conversation);  // for its setup
  for (const std::string_view key : {"conversation", "instructions", "agent_network"}) {
    if (const auto node = fields.key(key))
      decoder.error(*node, in_quotes(key) + " is for tasks with a `prompt`", "Remove it.");
  }
}

}  // namespace ez::orchestration
