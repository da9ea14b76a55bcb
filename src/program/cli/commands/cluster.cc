// cluster status, step-down, remove, recover: the servers that share one log.
#include <thread>

#include "base/json.h"
#include "base/output_file.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/text.h"
#include "security/crypto/private_file.h"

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
  for (const Value& member : list_at(view, "members")) {
    auto& row = rows.emplace_back();
    for (const char* field : {"name", "role", "url", "version"})
      row.push_back(printable(member.string_or(field, "")));
    row.push_back(std::to_string(member.int_or("semantics", 0)));
    const std::int64_t applied = member.int_or("applied", 0);  // 0: it has not reported
    row.push_back(applied == 0 ? "-" : std::to_string(applied));
    if (const std::string_view trouble = member.string_or("trouble", ""); !trouble.empty())
      notes += "warning: " + row.front() + ": " + printable(trouble) + "\n";
  }
  for (const Value& warning : list_at(view, "warnings")) {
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

// A member that stops for a loss leaves this file, and reads it at its next start.
Result<int> cluster_recover(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  const std::string path = data + "/store-loss.json";
  if (security::is_absent(path)) {
    return Error(
        Code::WrongState, "no member on " + data + " has stopped for a loss in its store",
        "Without on_loss=stop members go on by themselves, and `ez cluster status` says what was lost.");
  }
  EZ_ASSIGN(const std::string text, security::read_private_file(path));
  auto loss = parse_json(text);
  if (!loss.ok() || !loss->is_map())
    return Error(Code::IoFailed, path + " is damaged", "Start the member, which writes it again.");
  loss->set("accepted", true);
  EZ_ASSIGN(const auto file, OutputFile::create(path));
  EZ_TRY(file->write(to_json(*loss) + "\n"));
  EZ_TRY(file->finish());
  if (arguments.has("json")) {
    session.out << to_json(*loss) << "\n";
  } else {
    session.out << "Accepted: " << printable(loss->string_or("summary", ""))
                << ".\nStart this member, then the others. `ez cluster status` will name the lost runs.\n";
  }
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
      {"cluster recover",
       "Accept that the store has lost commits, on a member that stopped for it",
       "  ez cluster recover --data /var/lib/ez\n",
       {{"--data", "DIR", "data directory (EZ_DATA; else ~/.local/state/ez)"}, {"--json", "", "as JSON"}},
       {},
       false,
       cluster_recover},
  };
}

}  // namespace ez::cli
