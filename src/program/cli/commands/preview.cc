// preview, preview list, preview stop: the product of a run, running.
#include <thread>

#include "base/ascii.h"
#include "base/ids.h"
#include "base/split.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/latest_run.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::chrono::milliseconds kPreviewLook{25};
constexpr int kQuietPreviewLooks = 80;  // after so many, the person is told, and it looks less often

Result<std::string> previews_target(const Arguments& arguments) {
  const std::string run = arguments.text("RUN");
  if (!parse_run_id(run))
    return Error(Code::InvalidArgument, "'" + printable(run) + "' is no run", "A run is named like r12.");
  return run_target(run, "/previews");
}

std::string preview_field(const Value& preview, std::string_view name) {
  return printable(preview.string_or(name, "-"));
}

// A message is one line, so the product's output follows the hint.
Error preview_error(const Value& error) {
  const CodeInfo* known = find_code(error.string_or("code", ""));
  const CodeInfo& code = known != nullptr ? *known : info(Code::CommandFailed);
  const auto lines = split_between<std::string_view>(strip(error.string_or("message", "")), '\n');
  constexpr std::string_view kBeforeOutput = " Its output ends with:";
  std::string_view message = lines.empty() ? "" : lines.front();
  std::string hint(code.code == Code::ProductFailed ? "Correct the product, or `product:` of its environment."
                                                    : code.hint);
  if (message.ends_with(kBeforeOutput)) {
    message.remove_suffix(kBeforeOutput.size());
    hint += kBeforeOutput;
  }
  for (std::size_t i = 1; i < lines.size(); ++i) hint.append("\n    ").append(lines[i]);
  return Error(code.code, std::string(message), hint);
}

// Until the product answers.
Status await_preview(Session& session, Api& api, const std::string& target, Value preview) {
  const std::string name = preview_field(preview, "name");
  std::string said;
  for (int looks = 0; preview_field(preview, "state") != "running"; ++looks) {
    const std::string state = preview_field(preview, "state"),
                      own_run = preview_field(preview, "preview_run");
    if (const Value* error = preview.find("error"); state == "failed" && error != nullptr)
      return preview_error(*error);
    if (state == "stopped") {
      return Error(Code::WrongState, "the preview was stopped before the product answered",
                   "Tasks may need the worker's slots. Try again, or give the worker more.");
    }
    if (looks >= kQuietPreviewLooks && std::exchange(said, state) != state) {
      session.err << (state == "waiting" ? "Waiting for a free worker of the type exec.\n"
                                         : "Installing what is missing and starting the product; `ez logs " +
                                               own_run + " product` shows how.\n");
    }
    std::this_thread::sleep_for(kPreviewLook * (looks < kQuietPreviewLooks ? 1 : 10));
    EZ_ASSIGN(const Value answer, api.get(target));
    preview.set("state", "stopped");
    for (const Value& now : list_at(answer, "items")) {
      if (now.string_or("name", "") == name) preview = now;
    }
  }
  return {};
}

Result<int> open_run_preview(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::string target, previews_target(arguments));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  const bool waits = !arguments.has("no-wait");
  const Value body = Value::Map{{"task", arguments.text("TASK")}, {"start", waits}};
  EZ_ASSIGN(Value preview, api->post(target, body));
  if (waits && preview_field(preview, "state") != "running") {
    EZ_TRY(await_preview(session, *api, target, preview));
    EZ_ASSIGN(preview, api->post(target, body));  // the first ticket may be old by now
  }
  session.keep_started();
  if (arguments.has("json")) return session.print_json(preview);
  session.out << preview_field(preview, "ticket_url") << "\n";
  session.err << "This address lets one browser in, within 10 minutes. `ez preview stop "
              << preview_field(preview, "run") << "` ends the preview.\n";
  return kExitOk;
}

Result<int> list_run_previews(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value answer, api->get("/v1/previews"));
  const Value::List& previews = list_at(answer, "items");
  if (arguments.has("json")) return session.print_items(previews);
  if (previews.empty()) {
    session.out << "No preview is open.\n";
    return kExitOk;
  }
  std::vector<std::vector<std::string>> rows{{"RUN", "TASK", "COMMIT", "STATE", "LOG", "ADDRESS"}};
  for (const Value& one : previews) {
    rows.push_back({preview_field(one, "run"), preview_field(one, "task"),
                    preview_field(one, "commit").substr(0, 12), preview_field(one, "state"),
                    preview_field(one, "preview_run"), preview_field(one, "url")});
  }
  session.out << table_text(rows);
  return kExitOk;
}

Result<int> stop_run_previews(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::string target, previews_target(arguments));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value answer, api->post(target + "/stop", Value::Map{{"task", arguments.text("TASK")}}));
  const Value::List& stopped = list_at(answer, "items");
  if (arguments.has("json")) return session.print_items(stopped);
  for (const Value& one : stopped) session.out << "stopped " << preview_field(one, "url") << "\n";
  if (stopped.empty()) session.out << "No such preview is open.\n";
  return kExitOk;
}

}  // namespace

std::vector<Command> preview_commands() {
  const OptionSpec json{"--json", "", "as JSON"};
  const OperandSpec run{"RUN", "for example r12", true};
  return {{"preview start",
           "Start the product of a run or a task, and print an address for the browser",
           "  ez preview r12\n  ez preview r12 signup      # the work of one task\n",
           {{"--no-wait", "", "only print the address; the first request starts the product"}, json},
           {kRunOrLatest, {"TASK", "whose work is shown; without it, all that the run has merged", false}},
           true,
           on_latest_run<open_run_preview>,
           WhenIdle::kStart},
          {"preview list",
           "List the previews that are open",
           "  ez preview list\n",
           {json},
           {},
           true,
           list_run_previews},
          {"preview stop",
           "End the previews of a run",
           "  ez preview stop r12\n",
           {json},
           {run, {"TASK", "only that of this task", false}},
           true,
           stop_run_previews}};
}

}  // namespace ez::cli
