// Leaving out of a request what its upstream refuses (traits.h), and telling whether a conversation can pass
// as it is. The one place where traits take something away; the renderers only say what is left.
#include <algorithm>

#include "models/dialect/codec.h"
#include "models/dialect/images.h"

namespace ez::models {
namespace {

constexpr std::int64_t kLeastBudget = 1'024;  // of thinking, in Messages
constexpr std::int64_t kUsualBudget = 8'192;

class Fitting {
 public:
  Fitting(ChatSettings& settings, Dialect upstream, const UpstreamTraits& traits, Losses& losses)
      : settings_(settings),
        upstream_(upstream),
        traits_(traits),
        losses_(losses),
        same_(settings.dialect == upstream) {}

  std::vector<std::string_view> fit() {
    fit_sampling();
    fit_choice();
    if (upstream_ == Dialect::kAnthropicMessages) {
      if (same_) fit_thinking();
    } else {
      fit_effort();
    }
    return std::move(changed_);
  }

 private:
  void lose(std::string_view name) {
    losses_.drop(std::string(name));
    changed_.push_back(name);
  }

  void fit_sampling() {
    const auto fit_one = [&](auto& value, std::string_view name) {
      if (traits_.sampling || !value.has_value()) return;
      value.reset();
      lose(name);
    };
    fit_one(settings_.temperature, "temperature");
    fit_one(settings_.top_p, "top_p");
    fit_one(settings_.top_k, "top_k");
    if (traits_.stop_sequences || settings_.stop.empty()) return;
    settings_.stop.clear();
    lose(settings_.dialect == Dialect::kAnthropicMessages ? "stop_sequences" : "stop");
  }

  void fit_choice() {
    if (!settings_.tool_choice || settings_.tool_choice->kind < ToolChoiceKind::kRequired) return;
    // With thinking turned on, no model of Anthropic's can be forced.
    const bool thinks = same_ && upstream_ == Dialect::kAnthropicMessages && settings_.thinking &&
                        settings_.thinking->enabled;
    if (traits_.forced_tools && !thinks) return;
    const bool hosted = std::any_of(settings_.tools.begin(), settings_.tools.end(), [&](const Tool& tool) {
      return tool.kind == ToolKind::kHosted && tool.name == settings_.tool_choice->name;
    });
    if (hosted) return;  // it is refused, or passes
    settings_.tool_choice.reset();
    lose("tool_choice");
  }

  void fit_effort() {
    const std::string_view member =
        settings_.dialect == Dialect::kOpenAiResponses ? "reasoning" : "reasoning_effort";
    std::optional<Thinking>& thinking = settings_.thinking;
    if (thinking && !traits_.reasoning_effort) {
      const bool asked = thinking->enabled || !thinking->effort.empty();
      thinking.reset();
      if (asked) lose(settings_.dialect == Dialect::kAnthropicMessages ? "thinking" : member);
    }
    // It refuses tools in Chat unless it is told not to reason.
    if (upstream_ != Dialect::kOpenAiChat || traits_.chat_tools || settings_.tools.empty()) return;
    if (thinking && thinking->effort == "none") return;
    const bool asked = thinking.has_value();
    thinking.emplace();
    thinking->effort = "none";
    changed_.push_back(member);
    if (asked) losses_.drop(std::string(member));
  }

  // Messages to Messages: `thinking` and `output_config` stand in the extras as they came.
  void fit_thinking() {
    Value& extras = settings_.extras;
    const Value* thinking = extras.find("thinking");
    const std::string_view type = thinking == nullptr ? "" : thinking->string_or("type", "");
    if (type == "enabled" && !traits_.budget_thinking) {
      replace("thinking", Value::Map{{"type", "adaptive"}});
      losses_.drop("thinking.budget_tokens");
    } else if (type == "adaptive" && !traits_.adaptive_thinking) {
      const std::int64_t most = settings_.max_tokens.value_or(traits_.default_max_tokens) - 1;
      const Value enabled = Value::Map{{"type", "enabled"}, {"budget_tokens", std::min(kUsualBudget, most)}};
      replace("thinking", most >= kLeastBudget ? enabled : Value());
      losses_.drop("adaptive thinking");
    } else if (type == "disabled" && !traits_.disabled_thinking) {
      replace("thinking", Value());
      losses_.drop("thinking");
    }
    const Value* config = extras.find("output_config");
    if (traits_.output_effort || config == nullptr || config->find("effort") == nullptr) return;
    Value rest;
    for (const auto& [key, value] : config->as_map()) {
      if (key != "effort") rest.set(key, value);
    }
    replace("output_config", std::move(rest));
    losses_.drop("output_config.effort");
  }

  // Null: the member goes.
  void replace(std::string_view name, Value value) {
    Value rest;
    for (const auto& [key, old] : settings_.extras.as_map()) {
      if (key != name) rest.set(key, old);
    }
    if (!value.is_null()) rest.set(name, std::move(value));
    settings_.extras = std::move(rest);
    changed_.push_back(name);
  }

  ChatSettings& settings_;
  const Dialect upstream_;
  const UpstreamTraits& traits_;
  Losses& losses_;
  const bool same_;
  std::vector<std::string_view> changed_;
};

bool seal_fits(Dialect dialect, const Part& part) {
  switch (unseal(part.signature).seal) {
    case Seal::kNone:
      return true;
    case Seal::kAnthropic:
    case Seal::kAnthropicRedacted:
      return dialect == Dialect::kAnthropicMessages;
    case Seal::kOpenAi:
      return dialect == Dialect::kOpenAiResponses && part.raw.is_map();
    case Seal::kChat:
    case Seal::kChatCall:
      return dialect == Dialect::kOpenAiChat;
  }
  return false;
}

bool loses_members(const Part& part, const UpstreamTraits& traits) {
  return sealed_members(part.signature) != taken_members(part.signature, traits);
}

// Of the Chat dialect: what a message has that its server would refuse, or lacks that it wants.
bool chat_message_fits(const Message& message, const UpstreamTraits& traits) {
  bool thinks = false, first_call = true;
  for (const Part& part : message.parts) {
    switch (part.kind) {
      case PartKind::kThinking:
        thinks = thinks || !part.text.empty();
        if (traits.closed || loses_members(part, traits)) return false;
        break;
      case PartKind::kToolCall:
        if (loses_members(part, traits)) return false;
        if (traits.signed_calls && first_call && part.signature.empty()) return false;
        if (traits.short_tool_ids && short_tool_id(part.id) != part.id) return false;
        first_call = false;
        break;
      case PartKind::kToolResult:
        if (traits.short_tool_ids && short_tool_id(part.id) != part.id) return false;
        break;
      case PartKind::kRefusal:
        if (traits.closed) return false;
        break;
      default:
        break;
    }
    if (traits.closed && !part.extras.is_null()) return false;
  }
  if (traits.closed && !message.extras.is_null()) return false;
  return message.role != Role::kAssistant || !traits.reasoning_content || thinks;
}

bool is_result(const Message& message) {
  return !message.parts.empty() && message.parts.front().kind == PartKind::kToolResult;
}

}  // namespace

std::vector<std::string_view> fit_settings(ChatSettings& settings, Dialect upstream,
                                           const UpstreamTraits& traits, Losses& losses) {
  return Fitting(settings, upstream, traits, losses).fit();
}

bool messages_fit(const ChatRequest& request, const UpstreamTraits& traits) {
  if (!traits.images && has_images(request)) return false;
  if (request.dialect == Dialect::kOpenAiResponses && moves_instructions(request, traits)) return false;
  const Message* last = nullptr;
  for (const Message& message : request.messages) {
    for (const Part& part : message.parts) {
      if (!seal_fits(request.dialect, part)) return false;
    }
    if (request.dialect != Dialect::kOpenAiChat) continue;
    if (!chat_message_fits(message, traits)) return false;
    if (message.role == Role::kSystem && !traits.late_system) return false;
    const bool speaks = message.role == Role::kUser && !is_result(message);
    if (!traits.user_after_tool && speaks && last != nullptr && is_result(*last)) return false;
    last = &message;
  }
  if (!traits.closed) return true;
  return std::all_of(request.system.begin(), request.system.end(),
                     [](const Part& part) { return part.extras.is_null(); }) &&
         std::all_of(request.tools.begin(), request.tools.end(), [](const Tool& tool) {
           return tool.kind == ToolKind::kFunction && tool.extras.is_null();
         });
}

Dialect dialect_for(const ChatRequest& request, const std::vector<Dialect>& spoken,
                    const UpstreamTraits& traits) {
  const auto speaks = [&](Dialect dialect) {
    return std::find(spoken.begin(), spoken.end(), dialect) != spoken.end();
  };
  const bool unreasoned = request.thinking && request.thinking->effort == "none";
  const bool chat = traits.chat && (traits.chat_tools || request.tools.empty() || unreasoned);
  const bool responses = speaks(Dialect::kOpenAiResponses) && request.answers == 1;
  if (speaks(request.dialect) && (request.dialect != Dialect::kOpenAiChat || chat || !responses))
    return request.dialect;
  if (responses && (!chat || traits.sealed_reasoning)) return Dialect::kOpenAiResponses;
  return spoken.front();
}

}  // namespace ez::models
