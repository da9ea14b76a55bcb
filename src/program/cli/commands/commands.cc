#include "cli/commands/commands.h"

#include "cli/commands/backup.h"
#include "cli/commands/forge.h"
#include "cli/commands/mcp_install.h"

#include "cli/command_line.h"

namespace ez::cli {
namespace {

std::vector<Command> list_all_commands() {
  const std::vector<Command> families[] = {
      {do_command(),     init_command(),      examples_command(),  new_command(),    run_command(),
       follow_command(), top_command(),       open_command(),      ps_command(),     show_command(),
       why_command(),    logs_command(),      trace_command(),     status_command(), alerts_command(),
       graph_command(),  approvals_command(), questions_command(), answer_command(), tell_command(),
       attach_command(), approve_command(),   reject_command()},
      {jobs_command(), review_command(), apply_command(), diff_command(), discard_command(), undo_command()},
      goal_commands(),
      auth_commands(),
      audit_commands(),
      {cancel_command(), pause_command(), resume_command(), retry_command(), budget_command(),
       limit_command(), cost_command(), models_command(), compare_command()},
      select_commands(),
      {prices_list_command(),
       prices_set_command(),
       prices_update_command(),
       signal_command(),
       query_command(),
       batch_command(),
       artifacts_command(),
       workflow_validate_command(),
       workflow_explain_command(),
       workflow_fields_command(),
       workflow_register_command(),
       workflow_list_command(),
       validate_command(),
       proof_command(),
       report_command(),
       flaky_command(),
       test_command(),
       rollback_command(),
       fetch_command(),
       clean_command(),
       env_list_command(),
       env_show_command(),
       env_rm_command(),
       env_rebuild_command(),
       env_try_command(),
       env_setup_command(),
       env_allow_command(),
       env_deny_command(),
       env_skip_command(),
       export_command(),
       import_command(),
       mcp_serve_command(),
       mcp_login_command(),
       mcp_list_command(),
       mcp_logout_command(),
       login_command(),
       logout_command()},
      mcp_trust_commands(),
      mcp_install_commands(),
      preview_commands(),
      account_commands(),
      key_commands(),
      namespace_commands(),
      {migrate_command()},
      knowledge_commands(),
      secrets_commands(),
      gateway_key_commands(),
      {secrets_keygen_command(),   schedule_set_command(),      schedule_list_command(),
       schedule_show_command(),    schedule_pause_command(),    schedule_resume_command(),
       schedule_trigger_command(), schedule_backfill_command(), schedule_delete_command(),
       queue_list_command(),       queue_publish_command(),     queue_peek_command(),
       queue_take_command(),       queue_tail_command(),        queue_pause_command(),
       queue_resume_command(),     queue_purge_command(),       queue_backends_command(),
       queue_migrate_command(),    queue_bench_command(),       pr_command(),
       import_actions_command()},
      trigger_commands(),
      forge_commands(),
      dlq_commands(),
      tls_commands(),
      backup_commands(),
      cluster_commands(),
      encryption_commands(),
      {up_command(), down_command(), agent_command(), agents_command(), health_command(), operator_command(),
       doctor_command(), upgrade_command(), downgrade_command(), recover_command(), bench_api_command(),
       bench_flow_command(), bench_gateway_command(), bench_scaling_command(), bench_workspace_command(),
       bench_environment_command(), completion_command(), version_command()},
  };
  std::vector<Command> all;
  for (const std::vector<Command>& family : families) all.insert(all.end(), family.begin(), family.end());
  return all;
}

}  // namespace

const std::vector<Command>& all_commands() {
  static const std::vector<Command> commands = list_all_commands();
  return commands;
}

}  // namespace ez::cli
