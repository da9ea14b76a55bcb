#include "runners/llm/replay.h"

#include "runners/llm/transcript.h"

namespace ez::agents {
namespace {

ModelReply reply_of_line(const Value& line) {
  ModelReply reply;
  reply.model = line.string_or("model", "");
  reply.stop_reason = line.string_or("stop_reason", "");
  reply.lowered_limit = line.int_or("lowered_limit", 0);
  if (const Value* content = line.find("content"); content != nullptr && content->is_list())
    reply.content = content->as_list();
  std::erase_if(reply.content, [](const Value& block) { return !block.is_map(); });
  if (const Value* usage = line.find("usage")) {
    reply.usage = {usage->int_or("input_tokens", 0), usage->int_or("cache_creation_input_tokens", 0),
                   usage->int_or("cache_read_input_tokens", 0), usage->int_or("output_tokens", 0)};
  }
  if (const Value* bad = line.find("bad_inputs"); bad != nullptr && bad->is_map()) {
    for (const auto& each : bad->as_map()) reply.bad_inputs[each.first] = bad->string_or(each.first, "");
  }
  return reply;
}

Value::List pictures_of_line(const Value& line) {
  const Value* given = line.find("pictures");
  Value::List blocks = given != nullptr && given->is_list() ? given->as_list() : Value::List();
  std::erase_if(blocks, [](const Value& block) { return !block.is_map(); });
  return blocks;
}

// False: the loop does not expect that.
bool replay_line(ReplayedLoop& replayed, std::string_view type, const Value& line) {
  Loop& loop = *replayed.loop;
  if (type == "reply") {
    if (loop.next() != Loop::Next::kAsk) return false;
    loop.replied(reply_of_line(line));
  } else if (type == "refused") {
    const CodeInfo* known = find_code(line.string_or("code", ""));
    if (known == nullptr || loop.next() != Loop::Next::kAsk) return false;
    if (known->code != Code::TaskCancelled && known->code != Code::CommandTimeout)
      loop.refused(Error(known->code, std::string(line.string_or("message", ""))));
  } else if (type == "tool") {
    if (loop.next() != Loop::Next::kTools) return false;
    replayed.answers.push_back(
        {std::string(line.string_or("text", "")), line.bool_or("is_error", false), std::nullopt});
    replayed.answers.back().pictures = pictures_of_line(line);
    if (replayed.answers.size() == loop.calls().size()) loop.answered(std::exchange(replayed.answers, {}));
  } else if (type == "told") {
    if (!loop.can_hear()) return false;
    loop.hear(std::string(line.string_or("text", "")));
  } else if (type == "shown") {
    if (loop.next() == Loop::Next::kTools) return false;
    loop.show(pictures_of_line(line));
  } else if (type == "waited") {
    loop.return_to_first_model();
  } else if (type == "follow_up") {
    replayed.attempt = 0;  // so that the loop is renewed
  } else if (type == "renewed") {
    replayed.attempt = line.int_or("attempt", 0);
    loop.renew();
  }
  (void)loop.take_notes();
  return type != "cut";
}

}  // namespace

ReplayedLoop replay_loop(const std::string& transcript, const LoopSettings& settings, const Value& tools) {
  ReplayedLoop replayed;
  read_transcript(transcript, [&](std::string_view type, const Value& line) {
    if (type == "start") {
      replayed = {std::make_unique<Loop>(settings, std::string(line.string_or("system", "")),
                                         std::string(line.string_or("prompt", "")), tools),
                  {},
                  line.int_or("attempt", 0)};
    } else if (replayed.loop && !replay_line(replayed, type, line)) {
      replayed = {};
    }
  });
  return replayed;
}

Value reply_line(const ModelReply& reply) {
  Value line(Value::Map{{"model", reply.model},
                        {"content", reply.content},
                        {"stop_reason", reply.stop_reason},
                        {"usage", to_value(reply.usage)}});
  if (!reply.bad_inputs.empty())
    line.set("bad_inputs", Value::Map(reply.bad_inputs.begin(), reply.bad_inputs.end()));
  if (reply.lowered_limit > 0) line.set("lowered_limit", reply.lowered_limit);
  return line;
}

}  // namespace ez::agents
