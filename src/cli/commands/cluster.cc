// cluster status, cluster step-down, cluster remove: the servers that share one log.
#include <thread>

#include "base/json.h"
#include "cli/commands/commands.h"
#include "cli/text.h"
#include "cli/view_items.h"

namespace ez::cli {
namespace {

constexpr std::chrono::seconds kSuccessorPatience{60};
constexpr std::chrono::milliseconds kSuccessorLook{100};

bool lacks_leader(const Value& view) {
  return view.bool_or("enabled", false) && view.string_or("leader", "").empty();
}

std::string cluster_text(const Value& view) {
  if (!view.bool_or("enabled", false))
    return "This server is no member of a cluster; `ez up --cluster URL` is.\n";
  std::vector<std::vector<std::string>> rows{
      {"MEMBER", "ROLE", "ADDRESS", "VERSION", "SEMANTICS", "APPLIED"}};
  std::string notes = lacks_leader(view) ? "No member leads.\n" : "";
  for (const Value& member : view_items(view, "members")) {
    auto& row = rows.emplace_back();
    for (const char* field : {"name", "role", "url", "version"})
      row.push_back(printable(member.string_or(field, "")));
    for (const char* field : {"semantics", "applied"}) row.push_back(std::to_string(member.int_or(field, 0)));
    if (const std::string_view trouble = member.string_or("trouble", ""); !trouble.empty())
      notes += "warning: " + row.front() + ": " + printable(trouble) + "\n";
  }
  for (const Value& warning : view_items(view, "warnings")) {
    if (warning.is_string()) notes += "warning: " + printable(warning.as_string()) + "\n";
  }
  return "cluster " + printable(view.string_or("id", "")) + "  epoch " +
         std::to_string(view.int_or("epoch", 0)) + "  semantics " +
         std::to_string(view.int_or("semantics", 0)) + "\nlog     " + printable(view.string_or("store", "")) +
         "\nblobs   " + printable(view.string_or("blobs", "")) + "\n\n" + table_text(rows) + notes;
}

Result<int> cluster_status(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value view, api->get("/v1/cluster"));
  session.out << (arguments.has("json") ? to_json(view) + "\n" : cluster_text(view));
  return lacks_leader(view) ? kExitNegative : kExitOk;
}

Result<int> cluster_step_down(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value before, api->post("/v1/cluster/step-down", Value::Map{}));
  const auto give_up = std::chrono::steady_clock::now() + kSuccessorPatience;
  while (std::chrono::steady_clock::now() < give_up) {
    std::this_thread::sleep_for(kSuccessorLook);
    const auto now = api->get("/v1/cluster");
    if (!now.ok() && !now.error().retry()) return now.error();
    if (!now.ok() || lacks_leader(*now) || now->int_or("epoch", 0) == before.int_or("epoch", 0)) continue;
    session.out << (arguments.has("json") ? to_json(*now)
                                          : printable(now->string_or("leader", "")) + " leads now.")
                << "\n";
    return kExitOk;
  }
  return Error(Code::NotLeader, "no member has taken over within a minute", "Read the members' logs.");
}

Result<int> cluster_remove(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  const std::string name = arguments.text("NAME");
  EZ_TRY(api->remove("/v1/cluster/members/" + encode(name)));
  session.out << (arguments.has("json") ? to_json(Value::Map{{"name", name}}) : name + " is removed.")
              << "\n";
  return kExitOk;
}

}  // namespace

std::vector<Command> cluster_commands() {
  return {
      {"cluster status",
       "List the members of the cluster, and who leads",
       "  ez cluster status\n",
       {{"--json", "", "as JSON"}},
       {},
       true,
       cluster_status},
      {"cluster step-down",
       "Let another member lead, and wait until it does",
       "  ez cluster step-down\n",
       {{"--json", "", "as JSON"}},
       {},
       true,
       cluster_step_down},
      {"cluster remove",
       "Forget a member that has stopped for good",
       "  ez cluster remove ez-3\n",
       {{"--json", "", "as JSON"}},
       {{"NAME", "the member"}},
       true,
       cluster_remove},
  };
}

}  // namespace ez::cli
