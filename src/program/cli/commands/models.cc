// models: the accounts at vendors of models, their limits and when those end; and what may be called.
#include "base/clock.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kReasonWidth = 90;

// "12:40:00 (in 5m00s)"; with the day when it is another one.
std::string moment_text(std::string_view time) {
  const std::int64_t at_ms = parse_time(time), now_ms = system_clock().now_ms();
  if (at_ms == 0) return "";
  const std::string day(time.substr(0, 10));
  const std::string clock = format_time(now_ms).starts_with(day) ? "" : day + " ";
  return clock + clock_text(at_ms) + (at_ms > now_ms ? " (in " + duration_text(at_ms - now_ms) + ")" : "");
}

std::string state_text(const Value& view) {
  const std::string_view until = view.string_or("rests_until", "");
  return until.empty() ? "" : "rests until " + moment_text(until);
}

// "3 of 50 requests until 12:40:00; …": what the vendor said last.
std::string limits_text(const Value* limits) {
  std::string out;
  if (limits == nullptr || !limits->is_map()) return out;
  for (const auto& [name, limit] : limits->as_map()) {
    const Value* left = limit.find("remaining");
    if (left == nullptr || !left->is_int()) continue;
    if (!out.empty()) out += "; ";
    out += std::to_string(left->as_int());
    if (const Value* most = limit.find("limit"); most != nullptr && most->is_int())
      out += " of " + std::to_string(most->as_int());
    std::string what = name;
    for (char& c : what) c = c == '_' ? ' ' : c;
    out += " " + what;
    const std::string_view resets = limit.string_or("resets_at", "");
    if (!resets.empty()) out += " until " + clock_text(parse_time(resets));
  }
  return out;
}

void add_key(const Value& provider, const Value& key, std::vector<std::vector<std::string>>& rows) {
  std::string state = state_text(key);
  if (state.empty() && provider.bool_or("paused", false)) state = "paused: the provider kept failing";
  if (state.empty()) state = key.bool_or("available", true) ? "ready" : "paused: it kept failing";
  rows.push_back({printable(key.string_or("key", "")), "", std::to_string(key.int_or("calls", 0)), state,
                  clipped(printable(key.string_or("reason", "")), kReasonWidth)});
  for (const Value& model : list_at(key, "models")) {
    std::string more = printable(model.string_or("reason", ""));
    if (more.empty()) more = limits_text(model.find("limits"));
    const std::string rests = state_text(model);
    if (more.empty() && rests.empty()) continue;
    rows.push_back({"", printable(model.string_or("model", "")), "", rests, clipped(more, kReasonWidth)});
  }
}

Result<int> run_models(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  if (arguments.has("list")) {
    EZ_ASSIGN(const Value view, api->get("/v1/models"));
    if (arguments.has("json")) return session.print_json(view);
    const Value::List& listed = list_at(view, "data");
    for (const Value& model : listed) session.out << printable(model.string_or("id", "")) << "\n";
    if (listed.empty())
      session.err << "No model has a name here: give a provider a key, or name its models in models.yaml.\n";
    return kExitOk;
  }
  EZ_ASSIGN(const Value view, api->get("/v1/providers"));
  if (arguments.has("json")) return session.print_json(view);
  std::vector<std::vector<std::string>> rows{{"ACCOUNT", "MODEL", "CALLS", "STATE", "LIMITS"}};
  for (const Value& provider : list_at(view, "items")) {
    for (const Value& key : list_at(provider, "keys")) add_key(provider, key, rows);
  }
  if (rows.size() == 1) {
    session.out << "No provider has a key here. Set one in the environment of `ez up`, for example "
                   "ANTHROPIC_API_KEY, or name providers in models.yaml.\n";
    return kExitOk;
  }
  session.out << table_text(rows);
  return kExitOk;
}

}  // namespace

Command models_command() {
  return {"models",
          "Show the accounts at vendors of models, their limits and when those end",
          "  ez models\n  ez models --list     the names that may be called\n",
          {{"--list", "", "the models that may be called, one a line"}, {"--json", "", "as JSON"}},
          {},
          true,
          run_models};
}

}  // namespace ez::cli
