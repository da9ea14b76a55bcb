// What the client has in place of the parts that cmake/EzClient.cmake leaves out: each says NEEDS_LINUX.
#include "cli/commands/commands.h"
#include "cli/commands/compare_history.h"
#include "cli/commands/forge.h"
#include "cli/commands/mcp_install.h"
#include "cli/do_review.h"
#include "cli/embedded_server.h"
#include "cli/run_checks.h"
#include "cli/run_display.h"

namespace ez::cli {
namespace {

Command on_linux(std::string_view path) { return {path, "Only on Linux", "", {}, {}}; }

}  // namespace

Command up_command() { return on_linux("up"); }
Command down_command() { return on_linux("down"); }
Command agent_command() { return on_linux("agent"); }
Command operator_command() { return on_linux("operator"); }
Command doctor_command() { return on_linux("doctor"); }
Command upgrade_command() { return on_linux("upgrade"); }
Command recover_command() { return on_linux("recover"); }
Command downgrade_command() { return on_linux("downgrade"); }
Command do_command() { return on_linux("do"); }
Command forge_watch_command() { return on_linux("forge watch"); }
Command tracker_watch_command() { return on_linux("tracker watch"); }
Command goal_start_command() { return on_linux("goal start"); }
Command apply_command() { return on_linux("apply"); }
Command diff_command() { return on_linux("diff"); }
Command discard_command() { return on_linux("discard"); }
Command undo_command() { return on_linux("undo"); }
Command jobs_command() { return on_linux("jobs"); }
Command new_command() { return on_linux("new"); }
Command test_command() { return on_linux("test"); }
Command validate_command() { return on_linux("validate"); }
Command rollback_command() { return on_linux("rollback"); }
Command flaky_command() { return on_linux("flaky"); }
Command clean_command() { return on_linux("clean"); }
Command env_list_command() { return on_linux("env list"); }
Command env_show_command() { return on_linux("env show"); }
Command env_rm_command() { return on_linux("env rm"); }
Command env_rebuild_command() { return on_linux("env rebuild"); }
Command env_setup_command() { return on_linux("env setup"); }
Command env_allow_command() { return on_linux("env allow"); }
Command env_deny_command() { return on_linux("env deny"); }
Command env_skip_command() { return on_linux("env skip"); }
Command env_try_command() { return on_linux("env try"); }
Command hook_run_command() { return on_linux("hook run"); }
Command mcp_login_command() { return on_linux("mcp login"); }
Command mcp_list_command() { return on_linux("mcp list"); }
Command mcp_logout_command() { return on_linux("mcp logout"); }
Command prices_list_command() { return on_linux("prices list"); }
Command prices_set_command() { return on_linux("prices set"); }
Command prices_update_command() { return on_linux("prices update"); }
Command queue_bench_command() { return on_linux("queue bench"); }
Command bench_api_command() { return on_linux("bench api"); }
Command bench_flow_command() { return on_linux("bench flow"); }
Command bench_gateway_command() { return on_linux("bench gateway"); }
Command bench_scaling_command() { return on_linux("bench scaling"); }
Command bench_workspace_command() { return on_linux("bench workspace"); }
Command bench_environment_command() { return on_linux("bench environment"); }

Result<StartedServer> start_server(const std::string&, const std::vector<std::string>&,
                                   const std::vector<std::string>&) {
  return needs_linux("no server is named, and starting one");
}

void end_own_server(const StartedServer&, Api*, const EndOfServer&) {}

std::vector<OptionSpec> run_check_options() { return {}; }

Result<int> check_run(Session&, const Arguments&, const std::string&, RunCheck) {
  return needs_linux("repeating checks");
}

Result<int> validate_listed(Session&, const Arguments&, const Value&, const Value::List&) {
  return needs_linux("repeating checks");
}

Result<int> compare_on_history(Session&, const Arguments&) { return needs_linux("--history"); }

Result<int> review_change(Session&, const Arguments&, const SumUpReview&) {
  return needs_linux("reviewing a change that is no run");
}

Result<std::string> try_in_own_files(Session&, Arguments, const std::string&) {
  return needs_linux("applying work");
}

std::string_view sbom_text() { return {}; }

}  // namespace ez::cli
