#include "models/dialect/renderer.h"

namespace ez::models {

bool RendererBase::is_forced(const Tool& tool) const {
  const std::optional<ToolChoice>& choice = request_.tool_choice;
  return choice && choice->kind == ToolChoiceKind::kNamed && choice->name == tool.name;
}

Value RendererBase::own_extra(std::string_view name) const {
  const Value* extra = same_ ? request_.extras.find(name) : nullptr;
  return extra == nullptr ? Value() : *extra;
}

std::optional<Value> RendererBase::opaque(const Part& part) {
  if (same_) return part.raw;
  losses_.refuse("a part of type \"" + part.name + "\"");
  return std::nullopt;
}

bool RendererBase::take_hosted_tool(std::size_t place, Value::List& tools) {
  const Tool& tool = request_.tools[place];
  if (tool.kind != ToolKind::kHosted) return false;
  if (same_) {
    tools.push_back(tool.raw);
  } else if (is_forced(tool)) {
    losses_.refuse("the forced tool \"" + tool.name + "\"");
  } else {
    losses_.drop("tools[" + std::to_string(place) + "] (" + tool.name + ")");
  }
  return true;
}

void RendererBase::drop_seed_and_penalties() {
  if (request_.seed) losses_.drop("seed");
  if (request_.frequency_penalty) losses_.drop("frequency_penalty");
  if (request_.presence_penalty) losses_.drop("presence_penalty");
}

void RendererBase::add_user_name(Value& body) {
  if (request_.user.empty()) return;
  if (from_anthropic()) return losses_.drop("user");  // names of a vendor's users are not told to another
  body.set("user", request_.user);
}

std::string RendererBase::fitted_effort(const std::string& asked) const {
  std::string effort = same_ ? asked : nearest_effort(traits_, asked);
  if (effort != asked) losses_.drop("effort above " + effort);
  return effort;
}

std::string RendererBase::reasoning_effort() const {
  if (!request_.thinking) return {};
  const Thinking& thinking = *request_.thinking;
  if (!thinking.effort.empty() || !thinking.enabled) return fitted_effort(thinking.effort);
  // Anthropic counts tokens, OpenAI has words.
  const std::int64_t budget = thinking.budget_tokens;
  return budget > 0 && budget < 4'096 ? "low" : budget >= 16'384 ? "high" : "medium";
}

Value RendererBase::schema_format() const {
  const ResponseFormat& format = *request_.format;
  Value out = Value::Map{{"name", format.name.empty() ? std::string("answer") : format.name}};
  if (!format.description.empty()) out.set("description", format.description);
  // Anthropic has only the strict form.
  if (format.strict || from_anthropic()) out.set("strict", format.strict.value_or(true));
  return out;
}

std::string_view role_word(Role role) {
  return role == Role::kAssistant ? "assistant" : role == Role::kSystem ? "system" : "user";
}

void move_instructions(std::vector<Message>& turns, std::vector<Part>& system) {
  std::erase_if(turns, [&](const Message& message) {
    if (message.role != Role::kSystem) return false;
    system.insert(system.end(), message.parts.begin(), message.parts.end());
    return true;
  });
}

std::vector<Message> merged_turns(const std::vector<Message>& messages) {
  std::vector<Message> out;
  for (const Message& message : messages) {
    if (!out.empty() && out.back().role == message.role) {
      out.back().parts.insert(out.back().parts.end(), message.parts.begin(), message.parts.end());
    } else {
      out.push_back(message);
    }
  }
  return out;
}

}  // namespace ez::models
