// Claude Code, and others that print its form: one JSON object a line. `result` ends a turn; it may say
// `success` and is_error at once, and there may be several, when work in the background wakes the agent
// again: the last one counts, and its cost is that of the whole session.
#include <algorithm>
#include <cmath>

#include "base/json.h"
#include "runners/programs/cli_events.h"

namespace ez::agents {
namespace {

// Dollars as a number of either kind; nothing when it is absent or absurd.
std::optional<std::int64_t> microusd_of(const Value* map, std::string_view key) {
  const Value* found = map == nullptr || !map->is_map() ? nullptr : map->find(key);
  if (found == nullptr || !(found->is_double() || found->is_int())) return std::nullopt;
  const double dollars = found->is_int() ? static_cast<double>(found->as_int()) : found->as_double();
  if (!(dollars >= 0) || dollars > 1e6) return std::nullopt;
  return std::llround(dollars * 1e6);
}

class ClaudeEvents final : public JsonCliEvents {
 public:
  using JsonCliEvents::JsonCliEvents;

 private:
  void event(std::string_view type, const Value& event) override {
    if (type == "assistant") {
      report_.ended = false;
      last_error_ = event.string_or("error", "");
      blocks(event, true);
    } else if (type == "user") {
      blocks(event, false);
    } else if (type == "result") {
      result(event);
    } else if (type == "rate_limit_event") {
      const Value* info = map_of(&event, "rate_limit_info");
      const bool refused = info != nullptr && info->string_or("status", "") == "rejected" &&
                           !info->bool_or("isUsingOverage", false);
      report_.limited_until_ms = refused ? std::max<std::int64_t>(1, count_of(info, "resetsAt") * 1'000) : 0;
    } else if (type == "system") {
      const std::string_view subtype = event.string_or("subtype", "");
      if (subtype == "init") {
        const std::string version(event.string_or("claude_code_version", ""));
        log_.note((version.empty() ? "the agent" : "Claude Code " + version) + " with " +
                  std::string(event.string_or("model", "?")) + ", session " +
                  std::string(event.string_or("session_id", "?")));
      } else if (subtype == "api_retry") {
        log_.note("a call of the model is tried again: " + std::string(event.string_or("error", "")));
      } else if (subtype == "compact_boundary") {
        log_.note("the conversation was compacted");
      }
    }
  }

  void blocks(const Value& event, bool assistant) {
    const Value* content = list_of(map_of(&event, "message"), "content");
    if (content == nullptr) return;
    for (const Value& block : content->as_list()) {
      if (!block.is_map()) continue;
      const std::string_view kind = block.string_or("type", "");
      if (assistant && kind == "text") {
        show(block.string_or("text", ""));
      } else if (assistant && kind == "tool_use") {
        report_.question =
            block.string_or("name", "") == "AskUserQuestion" ? question_of(map_of(&block, "input")) : "";
        show_call(block.string_or("name", "?"), block.find("input"));
      } else if (kind == "tool_result") {
        const Value* given = block.find("content");
        count_result(given == nullptr ? "" : to_json(*given));
        if (block.bool_or("is_error", false)) {
          log_.note("  that failed: " + std::string(block.string_or("content", "")));
        } else if (report_.results == report_.calls) {
          log_.note("  done");
        }
      }
    }
  }

  static std::string question_of(const Value* input) {
    const Value* questions = list_of(input, "questions");
    std::string text;
    for (const Value& question : questions == nullptr ? Value::List() : questions->as_list()) {
      if (!question.is_map()) continue;
      text += (text.empty() ? "" : "\n") + std::string(question.string_or("question", ""));
      const Value* options = list_of(&question, "options");
      for (const Value& option : options == nullptr ? Value::List() : options->as_list()) {
        if (option.is_map()) text += "\n- " + std::string(option.string_or("label", ""));
      }
    }
    return text;
  }

  [[nodiscard]] OutageCause outage_of(const Value& result) const {
    if (last_error_ == "billing_error") return OutageCause::kCredit;
    if (last_error_ == "rate_limit" || last_error_ == "server_error") return OutageCause::kProvider;
    return outage_of_status(result.int_or("api_error_status", 0));
  }

  void result(const Value& event) {
    report_.ended = true;
    const std::string_view subtype = event.string_or("subtype", "");
    report_.failed = event.bool_or("is_error", false) || subtype != "success";
    report_.reason = report_.failed ? std::string(subtype) : "";
    report_.outage = report_.failed ? outage_of(event) : OutageCause::kNone;
    say(event.string_or("result", ""));
    if (report_.failed && report_.text.empty()) {
      const Value* errors = list_of(&event, "errors");
      if (errors != nullptr && !errors->as_list().empty() && errors->as_list()[0].is_string())
        say(errors->as_list()[0].as_string());
    }
    CliUsage usage;
    // By model it has everything that the session used; `usage` only the last turn's main conversation.
    const Value* models = map_of(&event, "modelUsage");
    if (models != nullptr && !models->as_map().empty()) {
      for (const auto& [model, figures] : models->as_map()) {
        usage.input_tokens += count_of(&figures, "inputTokens");
        usage.cache_read_tokens += count_of(&figures, "cacheReadInputTokens");
        usage.cache_write_tokens += count_of(&figures, "cacheCreationInputTokens");
        usage.output_tokens += count_of(&figures, "outputTokens");
      }
    } else {
      const Value* figures = map_of(&event, "usage");
      usage.input_tokens = count_of(figures, "input_tokens");
      usage.cache_read_tokens = count_of(figures, "cache_read_input_tokens");
      usage.cache_write_tokens = count_of(figures, "cache_creation_input_tokens");
      usage.output_tokens = count_of(figures, "output_tokens");
      // Qwen Code has the same form, but counts what came from the cache as input too, and says so by a
      // total.
      const std::int64_t total = count_of(figures, "total_tokens");
      if (total > 0 && total == usage.input_tokens + usage.output_tokens)
        usage.input_tokens = std::max<std::int64_t>(0, usage.input_tokens - usage.cache_read_tokens);
    }
    usage.cost_microusd = microusd_of(&event, "total_cost_usd");
    report_.usage = usage;
  }

  std::string last_error_;  // the class of a failed call, which the last assistant message names
};

}  // namespace

std::unique_ptr<CliEvents> claude_events(AttemptLog& log, Transcript& transcript) {
  return std::make_unique<ClaudeEvents>(log, transcript);
}

}  // namespace ez::agents
