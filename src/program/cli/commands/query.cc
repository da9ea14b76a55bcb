// ez query: what a workflow shows of its run under a name.
#include "base/json.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/latest_run.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

Result<int> list_queries(Session& session, Api& api, const std::string& run, bool json) {
  EZ_ASSIGN(const Value view, api.get(run_target(run, "/queries")));
  if (json) {
    session.out << to_json(view) << "\n";
    return kExitOk;
  }
  std::vector<std::vector<std::string>> rows{{"QUERY", "EXPRESSION"}};
  for (const Value& item : list_at(view, "items")) {
    rows.push_back(
        {printable(item.string_or("name", "")), clipped(printable(item.string_or("expression", "")), 100)});
  }
  if (rows.size() == 1) {
    session.out << "The workflow of " << run << " has no queries.\n";
  } else {
    session.out << table_text(rows);
  }
  return kExitOk;
}

Result<int> run_query(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  const std::string id = arguments.text("RUN");
  if (!arguments.has("NAME")) return list_queries(session, *api, id, arguments.has("json"));
  EZ_ASSIGN(const Value view, api->get(run_target(id, "/queries/" + encode(arguments.text("NAME")))));
  if (arguments.has("json")) return session.print_json(view);
  const Value* value = view.find("value");
  const bool text = value != nullptr && value->is_string();
  session.out << (text ? printable(value->as_string()) : value == nullptr ? "null" : to_json(*value)) << "\n";
  return kExitOk;
}

}  // namespace

Command query_command() {
  return {"query",
          "Ask for a value that a workflow shows of its run, or list them",
          "  ez query r12\n  ez query r12 progress\n",
          {{"--json", "", "the answer as JSON, with the state of the run"}},
          {kRunOrLatest, {"NAME", "a name under `queries` in the workflow", false}},
          true,
          on_latest_run<run_query>,
          WhenIdle::kRead};
}

}  // namespace ez::cli
