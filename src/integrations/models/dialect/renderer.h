// What the dialects share for writing a request. Internal to models/dialect.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "models/dialect/codec.h"

namespace ez::models {

class RendererBase {
 public:
  // `same`: the request is of the upstream's dialect, and what only that dialect has stays.
  RendererBase(const ChatRequest& request, const UpstreamTraits& traits, Losses& losses, bool same)
      : request_(request), traits_(traits), losses_(losses), same_(same) {}

 protected:
  [[nodiscard]] bool from_anthropic() const { return request_.dialect == Dialect::kAnthropicMessages; }
  [[nodiscard]] bool is_forced(const Tool& tool) const;
  // The member of the request's extras, when it stays; otherwise null.
  [[nodiscard]] Value own_extra(std::string_view name) const;
  // A block of one dialect only. Nothing: it is refused.
  std::optional<Value> opaque(const Part& part);
  // Whether the tool at that place of the request is hosted. It is then added, dropped or refused.
  bool take_hosted_tool(std::size_t place, Value::List& tools);
  void drop_seed_and_penalties();
  // The level that the model takes; a lower one is reported.
  [[nodiscard]] std::string fitted_effort(const std::string& asked) const;

  // Of both OpenAI dialects.
  void add_user_name(Value& body);
  // The effort of the request's thinking; empty: there is none to ask for.
  [[nodiscard]] std::string reasoning_effort() const;
  // Name, description and strictness of the request's format.
  [[nodiscard]] Value schema_format() const;

  const ChatRequest& request_;
  const UpstreamTraits& traits_;
  Losses& losses_;
  const bool same_;
};

// "system", "user" or "assistant".
std::string_view role_word(Role role);
// Moves the instructions that stand among the turns to the end of `system`.
void move_instructions(std::vector<Message>& turns, std::vector<Part>& system);
// Messages of one side after another become one; what the other dialects want.
std::vector<Message> merged_turns(const std::vector<Message>& messages);

}  // namespace ez::models
