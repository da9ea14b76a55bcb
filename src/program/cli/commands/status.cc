// status and alerts: how the server does, what it warns of, and silences.
#include "base/json.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/run_filter.h"
#include "cli/text.h"
#include "config/text.h"

namespace ez::cli {
namespace {

void print_alert_table(std::ostream& out, const Value& view) {
  std::vector<std::vector<std::string>> rows{{"ALERT", "STATE", "SINCE", "WHAT"}};
  for (const Value& alert : list_at(view, "alerts")) {
    rows.emplace_back();
    for (const char* key : {"name", "state", "since", "summary"})
      rows.back().push_back(printable(alert.string_or(key, "")));
  }
  out << (rows.size() > 1 ? table_text(rows) : "No alerts.\n");
}

void print_server_status(std::ostream& out, const Value& status) {
  const auto count = [&](std::string_view group, std::string_view key) {
    const Value* figures = status.find(group);
    return figures != nullptr ? figures->int_or(key, 0) : 0;
  };
  out << "ez " << printable(status.string_or("version", "")) << ", up "
      << duration_text(status.int_or("uptime_ms", 0)) << ", "
      << (status.bool_or("ready", false) ? "ready"
                                         : "NOT READY: " + printable(status.string_or("problem", "")))
      << "\nRuns: " << count("runs", "live")
      << " live (`ez ps` lists them). Tasks: " << count("tasks", "leased") << " running, "
      << count("tasks", "ready") << " ready. Agents: " << count("agents", "registered") << ".\n";
  if (status.find("telemetry") == nullptr) return;
  std::vector<std::vector<std::string>> rows{{"TELEMETRY", "TYPE", "SENT", "DROPPED", "QUEUED", "STATE"}};
  for (const Value& backend : list_at(status, "telemetry")) {
    const bool sends = backend.find("sent") != nullptr;
    rows.push_back({printable(backend.string_or("name", "")), printable(backend.string_or("type", "")),
                    sends ? std::to_string(backend.int_or("sent", 0)) : "-",
                    std::to_string(backend.int_or("dropped", 0)),
                    sends ? size_text(static_cast<std::uint64_t>(backend.int_or("queued_bytes", 0))) : "-",
                    printable(backend.string_or("problem", "ok"))});
  }
  out << "\n" << table_text(rows) << "\n";
  print_alert_table(out, status);
}

Result<int> show_server_status(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value status, api->get("/v1/status"));
  if (arguments.has("json")) {
    session.out << to_json(status) << "\n";
  } else {
    print_server_status(session.out, status);
  }
  return status.bool_or("ready", false) ? kExitOk : kExitNegative;
}

Status change_silences(Api& api, const Arguments& arguments) {
  if (arguments.has("silence")) {
    EZ_ASSIGN(Value labels, read_labels(arguments.all("label")));
    labels.set("alertname", arguments.text("silence"));
    const std::int64_t seconds = config::parse_duration_ms(arguments.text("for", "1h")).value_or(0) / 1000;
    if (seconds <= 0) return Error(Code::InvalidArgument, "--for: must be a duration, for example 30m or 2d");
    EZ_TRY(api.post(
        "/v1/silences",
        Value::Map{{"labels", labels}, {"duration_s", seconds}, {"comment", arguments.text("comment")}}));
  } else if (arguments.has("label") || arguments.has("for") || arguments.has("comment")) {
    return Error(Code::InvalidArgument, "--label, --for and --comment belong to --silence");
  }
  if (!arguments.has("unsilence")) return {};
  EZ_ASSIGN(const Value ended, api.remove("/v1/silences/" + encode(arguments.text("unsilence"))));
  if (ended.bool_or("removed", false)) return {};
  return Error(Code::InvalidArgument, "there is no silence " + arguments.text("unsilence"),
               "`ez alerts` lists them.");
}

Result<int> show_alerts(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_TRY(change_silences(*api, arguments));
  EZ_ASSIGN(const Value view, api->get("/v1/alerts"));
  if (arguments.has("json")) return session.print_json(view);
  print_alert_table(session.out, view);
  std::vector<std::vector<std::string>> rows{{"SILENCE", "OF", "UNTIL", "BY", "COMMENT"}};
  for (const Value& silence : list_at(view, "silences")) {
    const Value* labels = silence.find("labels");
    rows.push_back(
        {std::to_string(silence.int_or("id", 0)), labels != nullptr ? printable(to_json(*labels)) : ""});
    for (const char* key : {"until", "by", "comment"})
      rows.back().push_back(printable(silence.string_or(key, "")));
  }
  if (rows.size() > 1) session.out << "\n" << table_text(rows);
  return kExitOk;
}

}  // namespace

Command status_command() {
  return {"status",
          "Show the status of the server and its telemetry",
          "  ez status\n",
          {{"--json", "", "as JSON"}},
          {},
          true,
          show_server_status};
}

Command alerts_command() {
  return {"alerts",
          "List what the server warns of, or silence it",
          "  ez alerts\n  ez alerts --silence EzRunsFailing --label workflow=nightly --for 2d\n",
          {{"--silence", "ALERT", "tell nobody of that alert"},
           {"--label", "NAME=VALUE", "silence it only where it has that label", true},
           {"--for", "DURATION", "for how long (1h)"},
           {"--comment", "TEXT", "why, for the record"},
           {"--unsilence", "N", "end that silence"},
           {"--json", "", "as JSON"}},
          {},
          true,
          show_alerts};
}

}  // namespace ez::cli
