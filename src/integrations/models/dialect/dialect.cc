#include "models/dialect/dialect.h"

#include <algorithm>
#include <array>

#include "base/check.h"
#include "base/foreign_json.h"
#include "models/dialect/codec.h"
#include "models/dialect/images.h"
#include "models/dialect/responses/tool_namespaces.h"

namespace ez::models {

namespace {

Error wrong_answer(const Error& error) {
  return {Code::ProviderAnswerInvalid, "the provider's answer: " + error.message()};
}

}  // namespace

Result<ChatRequest> parse_request(Dialect dialect, std::string_view body) {
  EZ_ASSIGN(const Value value, parse_foreign_json(body, kBodyLimits));
  ReadContext context{Code::RequestInvalid, std::nullopt};
  ChatRequest out;
  out.dialect = dialect;
  switch (dialect) {
    case Dialect::kAnthropicMessages:
      parse_anthropic_request(context, value, out);
      break;
    case Dialect::kOpenAiChat:
      parse_chat_request(context, value, out);
      break;
    case Dialect::kOpenAiResponses:
      parse_responses_request(context, value, out);
      break;
    case Dialect::kGemini:
      parse_gemini_request(context, value, out);
      break;
  }
  if (context.error.has_value()) return *context.error;
  return out;
}

namespace {

Value render(Dialect upstream, const ChatRequest& request, std::string_view model,
             const UpstreamTraits& traits, Losses& losses) {
  switch (upstream) {
    case Dialect::kAnthropicMessages:
      return render_anthropic_request(request, model, traits, losses);
    case Dialect::kOpenAiChat:
      return render_chat_request(request, model, traits, losses);
    case Dialect::kOpenAiResponses:
      return render_responses_request(request, model, traits, losses);
    case Dialect::kGemini:
      break;
  }
  EZ_CHECK(false, "no provider is asked in Gemini's own dialect");
  return {};
}

// A member that says nothing to servers which have no word for it.
bool says_nothing(std::string_view member) { return member == "stream_options"; }

}  // namespace

Result<Rendered> render_request(Dialect upstream, const ChatRequest& request, std::string_view model,
                                const UpstreamTraits& traits) {
  Losses losses;
  ChatRequest fitted = request;
  if (request.dialect == Dialect::kOpenAiResponses && upstream != request.dialect)
    flatten_tool_namespaces(fitted);
  static_cast<void>(fit_settings(fitted, upstream, traits, losses));
  if (!traits.images && has_images(fitted)) {
    replace_images(fitted);
    losses.drop("images");
  }
  const Value whole = render(upstream, fitted, model, traits, losses);
  if (losses.refused().has_value()) return *losses.refused();
  if (upstream != Dialect::kOpenAiChat || traits.members.empty()) {
    return Rendered{to_json(whole), losses.take()};
  }
  Value body;
  for (const auto& [key, value] : whole.as_map()) {
    if (takes_member(traits, key)) {
      body.set(key, value);
    } else if (!says_nothing(key)) {
      losses.drop(key);
    }
  }
  return Rendered{to_json(body), losses.take()};
}

Result<ChatAnswer> parse_answer(Dialect upstream, std::string_view body) {
  const Result<Value> value = parse_foreign_json(body, kBodyLimits);
  if (!value.ok()) return wrong_answer(value.error());
  ReadContext context{Code::ProviderAnswerInvalid, std::nullopt};
  ChatAnswer out;
  out.dialect = upstream;
  switch (upstream) {
    case Dialect::kAnthropicMessages:
      parse_anthropic_answer(context, *value, out);
      break;
    case Dialect::kOpenAiChat:
      parse_chat_answer(context, *value, out);
      break;
    case Dialect::kOpenAiResponses:
      parse_responses_answer(context, *value, out);
      break;
    case Dialect::kGemini:
      EZ_CHECK(false, "no provider answers in Gemini's own dialect");
  }
  if (context.error.has_value()) return wrong_answer(*context.error);
  return out;
}

std::string render_answer(Dialect client, const ChatAnswer& answer, const Echo& echo, std::string_view seed,
                          std::int64_t now_s) {
  switch (client) {
    case Dialect::kAnthropicMessages:
      return to_json(render_anthropic_answer(answer, echo, seed));
    case Dialect::kOpenAiChat:
      return to_json(render_chat_answer(answer, echo, seed, now_s));
    case Dialect::kGemini:
      return to_json(render_gemini_answer(answer, echo, seed));
    case Dialect::kOpenAiResponses:
      break;
  }
  return to_json(render_responses_answer(answer, echo, seed, now_s));
}

namespace {

// One tool as an answer of the Responses dialect repeats it.
Value echoed_tool(const Tool& tool) {
  if (tool.kind == ToolKind::kHosted) return tool.raw;
  const bool custom = tool.kind == ToolKind::kCustom;
  Value out = Value::Map{
      {"type", custom ? "custom" : "function"}, {"name", tool.name}, {"description", tool.description}};
  if (!custom) {
    out.set("parameters", tool.schema);
    out.set("strict", tool.strict.value_or(true));
  }
  add_extras(out, tool.extras);
  return out;
}

Value echoed_choice(const ChatRequest& request) {
  const ToolChoice choice = request.tool_choice.value_or(ToolChoice{});
  if (choice.kind != ToolChoiceKind::kNamed) return openai_choice_word(choice.kind);
  return Value::Map{{"type", "function"}, {"name", choice.name}};
}

Value echoed_format(const ChatRequest& request) {
  const ResponseFormat format = request.format.value_or(ResponseFormat{});
  if (format.kind != FormatKind::kJsonSchema)
    return Value::Map{{"type", format.kind == FormatKind::kText ? "text" : "json_object"}};
  return Value::Map{{"type", "json_schema"},
                    {"name", format.name},
                    {"schema", format.schema},
                    {"strict", format.strict.value_or(false)}};
}

}  // namespace

Echo echo_of(const ChatRequest& request) {
  Echo echo;
  echo.model = request.model;
  echo.stream_usage = request.stream_usage;
  for (const Tool& tool : request.tools) {
    if (tool.kind == ToolKind::kCustom) echo.custom_tools.push_back(tool.name);
  }
  if (request.dialect != Dialect::kOpenAiResponses) return echo;
  Value& out = echo.response;
  std::string instructions;
  for (const Part& part : request.system) instructions += part.text;
  out.set("instructions", instructions.empty() ? Value() : Value(instructions));
  Value::List tools;
  for (const Tool& tool : request.tools) tools.push_back(echoed_tool(tool));
  out.set("tools", Value(std::move(tools)));
  out.set("tool_choice", echoed_choice(request));
  out.set("parallel_tool_calls", request.parallel_tools.value_or(true));
  out.set("temperature", request.temperature ? Value(*request.temperature) : Value(1.0));
  out.set("top_p", request.top_p ? Value(*request.top_p) : Value(1.0));
  out.set("max_output_tokens", request.max_tokens ? Value(*request.max_tokens) : Value());
  out.set("text", Value::Map{{"format", echoed_format(request)}});
  const Thinking thinking = request.thinking.value_or(Thinking{});
  out.set("reasoning", Value::Map{{"effort", thinking.effort.empty() ? Value() : Value(thinking.effort)},
                                  {"summary", thinking.summary.empty() ? Value() : Value(thinking.summary)}});
  out.set("previous_response_id", Value());
  out.set("store", false);
  out.set("truncation", "disabled");
  const Value* metadata = request.extras.find("metadata");
  out.set("metadata", metadata != nullptr ? *metadata : Value(Value::Map{}));
  return echo;
}

Result<Rendered> pass_request(Dialect dialect, std::string_view body, const ChatRequest& request,
                              std::string_view model, const UpstreamTraits& traits) {
  if (!messages_fit(request, traits)) return render_request(dialect, request, model, traits);
  std::vector<std::pair<std::string_view, std::string>> edits;
  const auto edit = [&](std::string_view member, std::string value) {
    const bool known =
        std::any_of(edits.begin(), edits.end(), [&](const auto& each) { return each.first == member; });
    if (!known) edits.emplace_back(member, std::move(value));
  };
  std::string name;
  append_json_string(name, model);
  edit("model", std::move(name));
  if (dialect == Dialect::kOpenAiChat && request.stream && traits.stream_usage && !request.stream_usage) {
    const Value* given = request.extras.find("stream_options");
    Value options = given == nullptr ? Value() : *given;
    options.set("include_usage", true);
    edit("stream_options", to_json(options));
  }
  Losses losses, known;
  ChatRequest head;  // without the conversation
  static_cast<ChatSettings&>(head) = request;
  const std::vector<std::string_view> changed = fit_settings(head, dialect, traits, losses);
  if (!changed.empty()) {
    const Value written = render(dialect, head, model, traits, known);
    for (const std::string_view member : changed) {
      const Value* value = written.find(member);
      edit(member, value == nullptr ? std::string() : to_json(*value));
    }
  }
  std::vector<std::string> names;
  if (dialect == Dialect::kOpenAiChat) {
    if (request.max_tokens && !(request.older_limit ? traits.max_tokens : traits.max_completion_tokens)) {
      edit(request.older_limit ? "max_tokens" : "max_completion_tokens", {});
      edit(request.older_limit ? "max_completion_tokens" : "max_tokens", std::to_string(*request.max_tokens));
    }
    if (!traits.members.empty()) {
      EZ_ASSIGN(names, member_names(body));
    }
    for (const std::string& member : names) {
      if (takes_member(traits, member)) continue;
      edit(member, {});
      if (!says_nothing(member)) losses.drop(member);
    }
  }
  EZ_ASSIGN(std::string edited, edit_object(body, edits));
  return Rendered{std::move(edited), losses.take()};
}

}  // namespace ez::models
