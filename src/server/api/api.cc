#include "api/api.h"

#include "api/actions.h"
#include "api/applies.h"
#include "api/applies_runner.h"
#include "api/author_reports.h"
#include "api/backups.h"
#include "api/context.h"
#include "api/follow_ups.h"
#include "api/forge_setup.h"
#include "api/job_list.h"
#include "api/job_replies.h"
#include "api/knowledge.h"
#include "api/mcp_calls.h"
#include "api/mcp_trust.h"
#include "api/monitoring.h"
#include "api/queue_consumers.h"
#include "api/repositories.h"
#include "api/review.h"
#include "api/review_comments.h"
#include "api/revocations.h"
#include "api/secrets.h"
#include "api/selection.h"
#include "api/traces.h"

namespace ez::api {

Api::Api(Services services) : context_(std::make_unique<Context>(std::move(services))) {
  if (context_->services.identity != nullptr)
    context_->revocations = std::make_shared<Revocations>(context_->services);
  collect_metrics(*context_);
  collect_queue_metrics(*context_);
}

void Api::start() {
  if (context_->revocations) context_->revocations->start();
}

void Api::resume_applies() { context_->applies->resume(); }

void Api::stop_applies() {
  if (context_->applies) context_->applies->stop();
}

void Api::stop() {
  stop_applies();
  if (context_->mcp_calls) context_->mcp_calls->stop();
  observe(nullptr);
  if (context_->revocations) context_->revocations->stop();
}

Api::~Api() {
  stop();
  context_->timers.stop();
  context_->renders.stop();
  context_->transfers.stop();
  context_->model_calls.stop();
  context_->plans.reset();
  context_->password_checks.reset();
  context_->provider_calls.reset();
  context_->oauth_calls.reset();
  if (context_->queue_consumers) context_->queue_consumers->stop();
}

void Api::add_routes(Router& router) {
  Context& context = *context_;
  const std::size_t first_route = router.routes().size();
  add_status_routes(router, context);
  add_tls_routes(router, context);
  add_backup_routes(router, context);
  add_cluster_routes(router, context);
  add_encryption_routes(router, context);
  add_workflow_routes(router, context);
  add_run_routes(router, context);
  add_check_routes(router, context);
  add_proof_routes(router, context);
  add_change_routes(router, context);
  add_review_comment_routes(router, context);
  add_preview_routes(router, context);
  add_batch_routes(router, context);
  add_export_routes(router, context);
  add_budget_routes(router, context);
  add_spending_limit_routes(router, context);
  add_usage_report_routes(router, context);
  add_outage_routes(router, context);
  add_cost_routes(router, context);
  add_selection_routes(router, context);
  add_model_routes(router, context);
  add_plan_routes(router, context);
  add_provider_routes(router, context);
  add_signal_routes(router, context);
  add_conversation_routes(router, context);
  add_query_routes(router, context);
  add_task_routes(router, context);
  add_approval_routes(router, context);
  add_authorization_routes(router, context);
  add_audit_routes(router, context);
  add_event_routes(router, context);
  add_run_feed_routes(router, context);
  add_run_start_routes(router, context);
  add_log_routes(router, context);
  add_trace_routes(router, context);
  add_monitoring_routes(router, context);
  add_namespace_routes(router, context);
  add_migrate_routes(router, context);
  add_goal_routes(router, context);
  add_job_routes(router, context);
  add_job_list_routes(router, context);
  add_follow_up_routes(router, context);
  add_job_reply_routes(router, context);
  add_author_report_routes(router, context);
  add_schedule_routes(router, context);
  add_pause_routes(router, context);
  add_why_routes(router, context);
  add_auction_routes(router, context);
  add_collaboration_routes(router, context);
  add_identity_routes(router, context);
  add_agent_routes(router, context);
  add_health_routes(router, context);
  add_work_routes(router, context);
  add_secret_routes(router, context);
  add_repository_routes(router, context);
  add_mcp_trust_routes(router, context);
  add_knowledge_routes(router, context);
  add_gateway_key_routes(router, context);
  add_artifact_routes(router, context);
  add_queue_routes(router, context);
  add_forge_routes(router, context);
  add_forge_setup_routes(router, context);
  add_answer_link_routes(router, context);
  add_trigger_routes(router, context);
  add_apply_routes(router, context);
  add_review_routes(router, context);
  add_action_routes(router, context);
  add_waiting_routes(router, context);
  add_openapi_routes(router, context, first_route);
  add_shell_routes(router, context);
  context.http_metrics = std::make_unique<HttpMetrics>(context.services.metrics, router);
}

std::function<void(const Access&)> Api::on_access() {
  return [metrics = context_->http_metrics.get()](const Access& access) { metrics->observe(access); };
}

Result<std::set<RunId>> Api::runs_of_open_jobs() const { return api::runs_of_open_jobs(*context_); }

bool Api::has_followers() const { return context_->followers > 0; }

void Api::observe(const Server* server) {
  std::lock_guard lock(context_->server_mutex);
  context_->server = server;
}

}  // namespace ez::api
