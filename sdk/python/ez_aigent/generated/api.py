"""Made by scripts/reference from openapi.json and the catalogue of errors. Do not edit."""
from __future__ import annotations

from typing import Any, Literal, cast

from ..transport import Transport, segment
from . import types as T


class Api:
    def __init__(self, transport: Transport) -> None:
        self._transport = transport

    def get_health(self, *, repeatable: bool = False) -> T.GetHealthAnswer:
        """Whether the process answers."""
        return cast("T.GetHealthAnswer", self._transport.call("GET", "/healthz", query={}, repeatable=repeatable))

    def get_metrics(self, *, repeatable: bool = False) -> bytes:
        """Metrics for Prometheus."""
        return cast("bytes", self._transport.call("GET", "/metrics", query={}, raw=True, repeatable=repeatable))

    def get_openapi(self, *, repeatable: bool = False) -> T.GetOpenapiAnswer:
        """This document."""
        return cast("T.GetOpenapiAnswer", self._transport.call("GET", "/openapi.json", query={}, repeatable=repeatable))

    def get_readiness(self, *, repeatable: bool = False) -> T.GetReadinessAnswer:
        """Whether work is accepted."""
        return cast("T.GetReadinessAnswer", self._transport.call("GET", "/readyz", query={}, repeatable=repeatable))

    def list_accounts(self, *, repeatable: bool = False) -> T.ListAccountsAnswer:
        """List accounts."""
        return cast("T.ListAccountsAnswer", self._transport.call("GET", "/v1/accounts", query={}, repeatable=repeatable))

    def add_account(self, body: T.AddAccountBody, *, repeatable: bool = False) -> T.Account:
        """Add a person or a service."""
        return cast("T.Account", self._transport.call("POST", "/v1/accounts", body, query={}, repeatable=repeatable))

    def remove_account(self, name: str, *, repeatable: bool = False) -> T.RemoveAccountAnswer:
        """Remove an account."""
        return cast("T.RemoveAccountAnswer", self._transport.call("DELETE", f"/v1/accounts/{segment(name)}", query={}, repeatable=repeatable))

    def set_account(self, name: str, body: T.SetAccountBody | None = None, *, repeatable: bool = False) -> T.Account:
        """Set an account's roles, or disable it."""
        return cast("T.Account", self._transport.call("POST", f"/v1/accounts/{segment(name)}", body, query={}, repeatable=repeatable))

    def reset_account(self, name: str, *, repeatable: bool = False) -> T.Account:
        """Invite a person anew."""
        return cast("T.Account", self._transport.call("POST", f"/v1/accounts/{segment(name)}/reset", query={}, repeatable=repeatable))

    def sign_account_out(self, name: str, *, repeatable: bool = False) -> dict[str, Any]:
        """End a person's sessions."""
        return cast("dict[str, Any]", self._transport.call("POST", f"/v1/accounts/{segment(name)}/signout", query={}, repeatable=repeatable))

    def list_agents(self, *, type: str | None = None, limit: int | None = None, cursor: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.ListAgentsAnswer:
        """List agents."""
        return cast("T.ListAgentsAnswer", self._transport.call("GET", "/v1/agents", query={"type": type, "limit": limit, "cursor": cursor, "namespace": namespace}, repeatable=repeatable))

    def register_agent(self, body: T.RegisterAgentBody, *, namespace: str | None = None, repeatable: bool = False) -> T.RegisterAgentAnswer:
        """Register an agent."""
        return cast("T.RegisterAgentAnswer", self._transport.call("POST", "/v1/agents", body, query={"namespace": namespace}, repeatable=repeatable))

    def remove_agent(self, agent: str, *, reason: str | None = None, namespace: str | None = None, repeatable: bool = False) -> None:
        """Remove an agent."""
        return cast("None", self._transport.call("DELETE", f"/v1/agents/{segment(agent)}", query={"reason": reason, "namespace": namespace}, repeatable=repeatable))

    def get_agent(self, agent: str, *, namespace: str | None = None, repeatable: bool = False) -> T.Agent:
        """Show an agent."""
        return cast("T.Agent", self._transport.call("GET", f"/v1/agents/{segment(agent)}", query={"namespace": namespace}, repeatable=repeatable))

    def place_bid(self, agent: str, body: T.PlaceBidBody, *, namespace: str | None = None, repeatable: bool = False) -> None:
        """Bid for a task, or decline it."""
        return cast("None", self._transport.call("POST", f"/v1/agents/{segment(agent)}/bids", body, query={"namespace": namespace}, repeatable=repeatable))

    def heartbeat(self, agent: str, body: T.HeartbeatBody | None = None, *, namespace: str | None = None, repeatable: bool = False) -> T.HeartbeatAnswer:
        """Keep leases alive and learn what to stop."""
        return cast("T.HeartbeatAnswer", self._transport.call("POST", f"/v1/agents/{segment(agent)}/heartbeat", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_offers(self, agent: str, *, wait_ms: int | None = None, namespace: str | None = None, repeatable: bool = False) -> T.ListOffersAnswer:
        """List the tasks that an agent may bid for."""
        return cast("T.ListOffersAnswer", self._transport.call("GET", f"/v1/agents/{segment(agent)}/offers", query={"wait_ms": wait_ms, "namespace": namespace}, repeatable=repeatable))

    def list_alerts(self, *, namespace: str | None = None, repeatable: bool = False) -> T.ListAlertsAnswer:
        """Alerts and silences."""
        return cast("T.ListAlertsAnswer", self._transport.call("GET", "/v1/alerts", query={"namespace": namespace}, repeatable=repeatable))

    def get_answer_page(self, *, token: str, repeatable: bool = False) -> bytes:
        """The page behind the link of a notice."""
        return cast("bytes", self._transport.call("GET", "/v1/answer", query={"token": token}, raw=True, repeatable=repeatable))

    def answer_by_link(self, body: bytes, *, token: str, repeatable: bool = False) -> bytes:
        """Answer by the link of a notice."""
        return cast("bytes", self._transport.call("POST", "/v1/answer", body, query={"token": token}, raw=True, repeatable=repeatable))

    def apply_ready_jobs(self, body: T.ApplyReadyJobsBody, *, namespace: str | None = None, repeatable: bool = False) -> T.AppliedJobs:
        """Apply all ready jobs of your checkout."""
        return cast("T.AppliedJobs", self._transport.call("POST", "/v1/applies", body, query={"namespace": namespace}, repeatable=repeatable))

    def prepare_apply_step(self, body: T.PrepareApplyStepBody, *, namespace: str | None = None, repeatable: bool = False) -> T.PrepareApplyStepAnswer:
        """Prepare the next step of an apply."""
        return cast("T.PrepareApplyStepAnswer", self._transport.call("POST", "/v1/applies/steps", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_approvals(self, *, limit: int | None = None, cursor: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.ListApprovalsAnswer:
        """List what waits for a person."""
        return cast("T.ListApprovalsAnswer", self._transport.call("GET", "/v1/approvals", query={"limit": limit, "cursor": cursor, "namespace": namespace}, repeatable=repeatable))

    def get_artifact(self, sha256: str, *, name: str | None = None, download: bool | None = None, namespace: str | None = None, repeatable: bool = False) -> bytes:
        """Fetch an artifact."""
        return cast("bytes", self._transport.call("GET", f"/v1/artifacts/{segment(sha256)}", query={"name": name, "download": download, "namespace": namespace}, raw=True, repeatable=repeatable))

    def put_artifact(self, sha256: str, body: bytes, *, namespace: str | None = None, repeatable: bool = False) -> T.Stored:
        """Store an artifact."""
        return cast("T.Stored", self._transport.call("PUT", f"/v1/artifacts/{segment(sha256)}", body, query={"namespace": namespace}, repeatable=repeatable))

    def search_audit(self, *, principal: str | None = None, action: str | None = None, resource: str | None = None, address: str | None = None, request_id: str | None = None, decision: Literal['allow', 'deny'] | None = None, text: str | None = None, from_: str | None = None, to: str | None = None, after: int | None = None, limit: int | None = None, cursor: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.SearchAuditAnswer:
        """Search the audit record."""
        return cast("T.SearchAuditAnswer", self._transport.call("GET", "/v1/audit", query={"principal": principal, "action": action, "resource": resource, "address": address, "request_id": request_id, "decision": decision, "text": text, "from": from_, "to": to, "after": after, "limit": limit, "cursor": cursor, "namespace": namespace}, repeatable=repeatable))

    def export_audit(self, *, part: Literal['current', 'archive'] | None = None, namespace: str | None = None, repeatable: bool = False) -> bytes:
        """Export the audit record."""
        return cast("bytes", self._transport.call("GET", "/v1/audit/export", query={"part": part, "namespace": namespace}, raw=True, repeatable=repeatable))

    def report_audit(self, *, from_: str | None = None, to: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.ReportAuditAnswer:
        """Report on a period."""
        return cast("T.ReportAuditAnswer", self._transport.call("GET", "/v1/audit/report", query={"from": from_, "to": to, "namespace": namespace}, repeatable=repeatable))

    def verify_audit(self, *, checkpoint: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.VerifyAuditAnswer:
        """Verify the audit record."""
        return cast("T.VerifyAuditAnswer", self._transport.call("GET", "/v1/audit/verification", query={"checkpoint": checkpoint, "namespace": namespace}, repeatable=repeatable))

    def check_policy(self, body: T.CheckPolicyBody, *, from_: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.CheckPolicyAnswer:
        """Try a policy against recorded requests."""
        return cast("T.CheckPolicyAnswer", self._transport.call("POST", "/v1/auth/check", body, query={"from": from_, "namespace": namespace}, repeatable=repeatable))

    def reload_policy(self, *, namespace: str | None = None, repeatable: bool = False) -> T.ReloadPolicyAnswer:
        """Read the policy again."""
        return cast("T.ReloadPolicyAnswer", self._transport.call("POST", "/v1/auth/reload", query={"namespace": namespace}, repeatable=repeatable))

    def show_caller(self, *, namespace: str | None = None, repeatable: bool = False) -> T.ShowCallerAnswer:
        """Who is calling, and what they may."""
        return cast("T.ShowCallerAnswer", self._transport.call("GET", "/v1/auth/whoami", query={"namespace": namespace}, repeatable=repeatable))

    def explain_decision(self, body: T.ExplainDecisionBody, *, namespace: str | None = None, repeatable: bool = False) -> T.ExplainDecisionAnswer:
        """Explain a decision."""
        return cast("T.ExplainDecisionAnswer", self._transport.call("POST", "/v1/auth/why", body, query={"namespace": namespace}, repeatable=repeatable))

    def show_backups(self, *, namespace: str | None = None, repeatable: bool = False) -> T.Backups:
        """The backups of the server."""
        return cast("T.Backups", self._transport.call("GET", "/v1/backups", query={"namespace": namespace}, repeatable=repeatable))

    def start_backup(self, body: T.StartBackupBody, *, namespace: str | None = None, repeatable: bool = False) -> T.BackupJob:
        """Start a backup."""
        return cast("T.BackupJob", self._transport.call("POST", "/v1/backups", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_batches(self, *, namespace: str | None = None, repeatable: bool = False) -> T.ListBatchesAnswer:
        """List batches."""
        return cast("T.ListBatchesAnswer", self._transport.call("GET", "/v1/batches", query={"namespace": namespace}, repeatable=repeatable))

    def start_batch(self, body: T.StartBatchBody, *, namespace: str | None = None, repeatable: bool = False) -> T.Batch:
        """Do something to every live run that a filter matches."""
        return cast("T.Batch", self._transport.call("POST", "/v1/batches", body, query={"namespace": namespace}, repeatable=repeatable))

    def show_batch(self, batch: str, *, namespace: str | None = None, repeatable: bool = False) -> T.Batch:
        """Show a batch."""
        return cast("T.Batch", self._transport.call("GET", f"/v1/batches/{segment(batch)}", query={"namespace": namespace}, repeatable=repeatable))

    def show_cluster(self, *, namespace: str | None = None, repeatable: bool = False) -> T.Cluster:
        """The members of the cluster."""
        return cast("T.Cluster", self._transport.call("GET", "/v1/cluster", query={"namespace": namespace}, repeatable=repeatable))

    def remove_member(self, name: str, *, namespace: str | None = None, repeatable: bool = False) -> T.Cluster:
        """Forget a member that has stopped."""
        return cast("T.Cluster", self._transport.call("DELETE", f"/v1/cluster/members/{segment(name)}", query={"namespace": namespace}, repeatable=repeatable))

    def step_down(self, *, namespace: str | None = None, repeatable: bool = False) -> T.Cluster:
        """Let another member lead."""
        return cast("T.Cluster", self._transport.call("POST", "/v1/cluster/step-down", query={"namespace": namespace}, repeatable=repeatable))

    def get_costs(self, *, namespace: str | None = None, repeatable: bool = False) -> T.GetCostsAnswer:
        """What all runs of a namespace cost, by model and key."""
        return cast("T.GetCostsAnswer", self._transport.call("GET", "/v1/costs", query={"namespace": namespace}, repeatable=repeatable))

    def get_cost_report(self, *, from_: str | None = None, before: str | None = None, zone: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.GetCostReportAnswer:
        """What the runs of a period cost, by day, person and repository."""
        return cast("T.GetCostReportAnswer", self._transport.call("GET", "/v1/costs/report", query={"from": from_, "before": before, "zone": zone, "namespace": namespace}, repeatable=repeatable))

    def list_dead_letters(self, *, topic: str | None = None, group: str | None = None, reason: str | None = None, limit: int | None = None, cursor: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.ListDeadLettersAnswer:
        """List dead letters."""
        return cast("T.ListDeadLettersAnswer", self._transport.call("GET", "/v1/dead-letters", query={"topic": topic, "group": group, "reason": reason, "limit": limit, "cursor": cursor, "namespace": namespace}, repeatable=repeatable))

    def discard_dead_letters(self, body: T.DiscardDeadLettersBody, *, namespace: str | None = None, repeatable: bool = False) -> T.DiscardDeadLettersAnswer:
        """Discard dead letters."""
        return cast("T.DiscardDeadLettersAnswer", self._transport.call("POST", "/v1/dead-letters/discard", body, query={"namespace": namespace}, repeatable=repeatable))

    def redrive_dead_letters(self, body: T.RedriveDeadLettersBody, *, namespace: str | None = None, repeatable: bool = False) -> T.RedriveDeadLettersAnswer:
        """Give dead letters back to their group."""
        return cast("T.RedriveDeadLettersAnswer", self._transport.call("POST", "/v1/dead-letters/redrive", body, query={"namespace": namespace}, repeatable=repeatable))

    def get_dead_letter(self, number: str, *, namespace: str | None = None, repeatable: bool = False) -> T.DeadLetter:
        """Show a dead letter."""
        return cast("T.DeadLetter", self._transport.call("GET", f"/v1/dead-letters/{segment(number)}", query={"namespace": namespace}, repeatable=repeatable))

    def settle_deliveries(self, body: T.SettleDeliveriesBody, *, namespace: str | None = None, repeatable: bool = False) -> T.SettleDeliveriesAnswer:
        """Acknowledge, give back, bury or extend deliveries."""
        return cast("T.SettleDeliveriesAnswer", self._transport.call("POST", "/v1/deliveries/settle", body, query={"namespace": namespace}, repeatable=repeatable))

    def get_encryption(self, *, namespace: str | None = None, repeatable: bool = False) -> T.GetEncryptionAnswer:
        """Show the keys of encryption at rest."""
        return cast("T.GetEncryptionAnswer", self._transport.call("GET", "/v1/encryption", query={"namespace": namespace}, repeatable=repeatable))

    def rotate_data_key(self, *, namespace: str | None = None, repeatable: bool = False) -> T.RotateDataKeyAnswer:
        """Encrypt with a new key from now on."""
        return cast("T.RotateDataKeyAnswer", self._transport.call("POST", "/v1/encryption/rotate", query={"namespace": namespace}, repeatable=repeatable))

    def list_forges(self, *, namespace: str | None = None, repeatable: bool = False) -> T.ListForgesAnswer:
        """List the forges of a namespace."""
        return cast("T.ListForgesAnswer", self._transport.call("GET", "/v1/forges", query={"namespace": namespace}, repeatable=repeatable))

    def add_forge(self, body: T.AddForgeBody, *, namespace: str | None = None, repeatable: bool = False) -> T.ForgeReport:
        """Connect a forge, or replace its token."""
        return cast("T.ForgeReport", self._transport.call("POST", "/v1/forges", body, query={"namespace": namespace}, repeatable=repeatable))

    def check_forges(self, body: T.CheckForgesBody, *, namespace: str | None = None, repeatable: bool = False) -> T.ForgeReport:
        """Check the chain from an issue to a pull request."""
        return cast("T.ForgeReport", self._transport.call("POST", "/v1/forges/check", body, query={"namespace": namespace}, repeatable=repeatable))

    def create_forge_label(self, body: T.CreateForgeLabelBody, *, namespace: str | None = None, repeatable: bool = False) -> T.CreateForgeLabelAnswer:
        """Create a label in a repository."""
        return cast("T.CreateForgeLabelAnswer", self._transport.call("POST", "/v1/forges/labels", body, query={"namespace": namespace}, repeatable=repeatable))

    def look_up_pull_request(self, body: T.LookUpPullRequestBody, *, namespace: str | None = None, repeatable: bool = False) -> T.LookUpPullRequestAnswer:
        """Look up a pull request."""
        return cast("T.LookUpPullRequestAnswer", self._transport.call("POST", "/v1/forges/pull-request", body, query={"namespace": namespace}, repeatable=repeatable))

    def take_forge_trial_step(self, body: T.TakeForgeTrialStepBody, *, namespace: str | None = None, repeatable: bool = False) -> T.TakeForgeTrialStepAnswer:
        """Take a step of a trial in a scratch repository."""
        return cast("T.TakeForgeTrialStepAnswer", self._transport.call("POST", "/v1/forges/trials", body, query={"namespace": namespace}, repeatable=repeatable))

    def remove_forge(self, forge: str, *, namespace: str | None = None, repeatable: bool = False) -> T.RemoveForgeAnswer:
        """Disconnect a forge."""
        return cast("T.RemoveForgeAnswer", self._transport.call("POST", f"/v1/forges/{segment(forge)}/remove", query={"namespace": namespace}, repeatable=repeatable))

    def take_forge_webhook(self, forge: str, body: dict[str, Any], *, repeatable: bool = False) -> None:
        """Take a webhook of a forge."""
        return cast("None", self._transport.call("POST", f"/v1/forges/{segment(forge)}/webhook", body, query={}, repeatable=repeatable))

    def list_gateway_keys(self, *, namespace: str | None = None, repeatable: bool = False) -> T.ListGatewayKeysAnswer:
        """List keys of the model gateway."""
        return cast("T.ListGatewayKeysAnswer", self._transport.call("GET", "/v1/gateway-keys", query={"namespace": namespace}, repeatable=repeatable))

    def generate_gateway_key(self, body: T.GenerateGatewayKeyBody, *, namespace: str | None = None, repeatable: bool = False) -> T.GatewayKey:
        """Generate a key of the model gateway."""
        return cast("T.GatewayKey", self._transport.call("POST", "/v1/gateway-keys", body, query={"namespace": namespace}, repeatable=repeatable))

    def revoke_gateway_key(self, id: str, *, namespace: str | None = None, repeatable: bool = False) -> T.GatewayKey:
        """Revoke a key of the model gateway."""
        return cast("T.GatewayKey", self._transport.call("DELETE", f"/v1/gateway-keys/{segment(id)}", query={"namespace": namespace}, repeatable=repeatable))

    def start_goal(self, body: T.StartGoalBody, *, namespace: str | None = None, repeatable: bool = False) -> T.StartGoalAnswer:
        """Start a goal."""
        return cast("T.StartGoalAnswer", self._transport.call("POST", "/v1/goals", body, query={"namespace": namespace}, repeatable=repeatable))

    def get_fleet_health(self, *, namespace: str | None = None, repeatable: bool = False) -> T.GetFleetHealthAnswer:
        """Show what is unwell and what is done about it."""
        return cast("T.GetFleetHealthAnswer", self._transport.call("GET", "/v1/health", query={"namespace": namespace}, repeatable=repeatable))

    def report_worker_health(self, body: T.ReportWorkerHealthBody, *, namespace: str | None = None, repeatable: bool = False) -> T.ReportWorkerHealthAnswer:
        """Report how a worker's calls to MCP servers fare."""
        return cast("T.ReportWorkerHealthAnswer", self._transport.call("POST", "/v1/health", body, query={"namespace": namespace}, repeatable=repeatable))

    def import_run(self, body: T.ImportRunBody, *, namespace: str | None = None, repeatable: bool = False) -> T.ImportedRun:
        """Take over a run of another server."""
        return cast("T.ImportedRun", self._transport.call("POST", "/v1/imports", body, query={"namespace": namespace}, repeatable=repeatable))

    def import_log(self, body: T.ImportLogBody, *, namespace: str | None = None, repeatable: bool = False) -> T.ImportLogAnswer:
        """Take over what an attempt of an imported run printed."""
        return cast("T.ImportLogAnswer", self._transport.call("POST", "/v1/imports/logs", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_jobs(self, *, repository: str | None = None, run: str | None = None, status: Literal['open'] | None = None, limit: int | None = None, namespace: str | None = None, repeatable: bool = False) -> T.ListJobsAnswer:
        """List jobs with their status."""
        return cast("T.ListJobsAnswer", self._transport.call("GET", "/v1/jobs", query={"repository": repository, "run": run, "status": status, "limit": limit, "namespace": namespace}, repeatable=repeatable))

    def start_job(self, body: T.StartJobBody, *, namespace: str | None = None, repeatable: bool = False) -> T.StartedJob:
        """Start tasks or a goal without a workflow."""
        return cast("T.StartedJob", self._transport.call("POST", "/v1/jobs", body, query={"namespace": namespace}, repeatable=repeatable))

    def join_worker(self, body: T.JoinWorkerBody, *, repeatable: bool = False) -> T.JoinWorkerAnswer:
        """Join as a worker."""
        return cast("T.JoinWorkerAnswer", self._transport.call("POST", "/v1/join", body, query={}, repeatable=repeatable))

    def list_api_keys(self, *, repeatable: bool = False) -> T.ListApiKeysAnswer:
        """List API keys."""
        return cast("T.ListApiKeysAnswer", self._transport.call("GET", "/v1/keys", query={}, repeatable=repeatable))

    def create_api_key(self, body: T.CreateApiKeyBody, *, repeatable: bool = False) -> T.ApiKey:
        """Make an API key."""
        return cast("T.ApiKey", self._transport.call("POST", "/v1/keys", body, query={}, repeatable=repeatable))

    def revoke_api_key(self, id: str, *, repeatable: bool = False) -> T.RevokeApiKeyAnswer:
        """Revoke an API key."""
        return cast("T.RevokeApiKeyAnswer", self._transport.call("DELETE", f"/v1/keys/{segment(id)}", query={}, repeatable=repeatable))

    def rotate_api_key(self, id: str, body: T.RotateApiKeyBody | None = None, *, repeatable: bool = False) -> T.ApiKey:
        """Replace an API key."""
        return cast("T.ApiKey", self._transport.call("POST", f"/v1/keys/{segment(id)}/rotate", body, query={}, repeatable=repeatable))

    def list_knowledge(self, *, kind: Literal['lessons', 'tasks', 'repositories'] | None = None, repository: str | None = None, search: str | None = None, limit: int | None = None, cursor: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.ListKnowledgeAnswer:
        """List lessons, tasks or repositories."""
        return cast("T.ListKnowledgeAnswer", self._transport.call("GET", "/v1/knowledge", query={"kind": kind, "repository": repository, "search": search, "limit": limit, "cursor": cursor, "namespace": namespace}, repeatable=repeatable))

    def forget_knowledge(self, body: T.ForgetKnowledgeBody, *, namespace: str | None = None, repeatable: bool = False) -> T.ForgetKnowledgeAnswer:
        """Forget a lesson, a task or a repository."""
        return cast("T.ForgetKnowledgeAnswer", self._transport.call("POST", "/v1/knowledge/forget", body, query={"namespace": namespace}, repeatable=repeatable))

    def get_knowledge(self, *, id: str, namespace: str | None = None, repeatable: bool = False) -> T.KnowledgeNode:
        """Show a lesson or a task."""
        return cast("T.KnowledgeNode", self._transport.call("GET", "/v1/knowledge/item", query={"id": id, "namespace": namespace}, repeatable=repeatable))

    def add_lessons(self, body: T.AddLessonsBody, *, namespace: str | None = None, repeatable: bool = False) -> T.AddLessonsAnswer:
        """Add lessons."""
        return cast("T.AddLessonsAnswer", self._transport.call("POST", "/v1/knowledge/lessons", body, query={"namespace": namespace}, repeatable=repeatable))

    def edit_lesson(self, id: str, body: T.EditLessonBody, *, namespace: str | None = None, repeatable: bool = False) -> T.KnowledgeNode:
        """Edit a lesson."""
        return cast("T.KnowledgeNode", self._transport.call("POST", f"/v1/knowledge/lessons/{segment(id)}", body, query={"namespace": namespace}, repeatable=repeatable))

    def query_knowledge(self, body: T.QueryKnowledgeBody, *, namespace: str | None = None, repeatable: bool = False) -> T.QueryKnowledgeAnswer:
        """Query the knowledge graph."""
        return cast("T.QueryKnowledgeAnswer", self._transport.call("POST", "/v1/knowledge/query", body, query={"namespace": namespace}, repeatable=repeatable))

    def revoke_mcp_trust(self, *, repository: str, namespace: str | None = None, repeatable: bool = False) -> T.McpTrust:
        """Revoke the trust in a repository's .mcp.json."""
        return cast("T.McpTrust", self._transport.call("DELETE", "/v1/mcp-trust", query={"repository": repository, "namespace": namespace}, repeatable=repeatable))

    def list_mcp_trust(self, *, limit: int | None = None, cursor: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.ListMcpTrustAnswer:
        """List the repositories whose .mcp.json is trusted."""
        return cast("T.ListMcpTrustAnswer", self._transport.call("GET", "/v1/mcp-trust", query={"limit": limit, "cursor": cursor, "namespace": namespace}, repeatable=repeatable))

    def give_mcp_trust(self, body: T.GiveMcpTrustBody, *, namespace: str | None = None, repeatable: bool = False) -> T.McpTrust:
        """Trust the .mcp.json of a repository."""
        return cast("T.McpTrust", self._transport.call("POST", "/v1/mcp-trust", body, query={"namespace": namespace}, repeatable=repeatable))

    def show_own_account(self, *, repeatable: bool = False) -> T.ShowOwnAccountAnswer:
        """Show your account."""
        return cast("T.ShowOwnAccountAnswer", self._transport.call("GET", "/v1/me", query={}, repeatable=repeatable))

    def disconnect_client(self, id: str, *, repeatable: bool = False) -> dict[str, Any]:
        """Disconnect an MCP client."""
        return cast("dict[str, Any]", self._transport.call("DELETE", f"/v1/me/clients/{segment(id)}", query={}, repeatable=repeatable))

    def look_up_consent(self, body: T.LookUpConsentBody, *, repeatable: bool = False) -> T.LookUpConsentAnswer:
        """Check the authorization request of an MCP client."""
        return cast("T.LookUpConsentAnswer", self._transport.call("POST", "/v1/me/consent", body, query={}, repeatable=repeatable))

    def decide_consent(self, body: T.DecideConsentBody, *, repeatable: bool = False) -> T.DecideConsentAnswer:
        """Allow or deny an MCP client."""
        return cast("T.DecideConsentAnswer", self._transport.call("POST", "/v1/me/consent/decide", body, query={}, repeatable=repeatable))

    def step_up_by_code(self, body: T.StepUpByCodeBody, *, repeatable: bool = False) -> dict[str, Any]:
        """Show a code as a second factor."""
        return cast("dict[str, Any]", self._transport.call("POST", "/v1/me/mfa/code", body, query={}, repeatable=repeatable))

    def step_up_by_passkey(self, body: T.PasskeyAssertion, *, repeatable: bool = False) -> dict[str, Any]:
        """Show a passkey as a second factor."""
        return cast("dict[str, Any]", self._transport.call("POST", "/v1/me/mfa/passkey", body, query={}, repeatable=repeatable))

    def add_passkey(self, body: T.AddPasskeyBody, *, repeatable: bool = False) -> dict[str, Any]:
        """Add a passkey."""
        return cast("dict[str, Any]", self._transport.call("POST", "/v1/me/passkeys", body, query={}, repeatable=repeatable))

    def offer_passkey(self, *, repeatable: bool = False) -> T.OfferPasskeyAnswer:
        """Get a challenge for a new passkey."""
        return cast("T.OfferPasskeyAnswer", self._transport.call("POST", "/v1/me/passkeys/options", query={}, repeatable=repeatable))

    def remove_passkey(self, id: str, *, repeatable: bool = False) -> dict[str, Any]:
        """Remove a passkey."""
        return cast("dict[str, Any]", self._transport.call("DELETE", f"/v1/me/passkeys/{segment(id)}", query={}, repeatable=repeatable))

    def change_own_password(self, body: T.ChangeOwnPasswordBody, *, repeatable: bool = False) -> dict[str, Any]:
        """Change your password."""
        return cast("dict[str, Any]", self._transport.call("POST", "/v1/me/password", body, query={}, repeatable=repeatable))

    def end_own_session(self, id: str, *, repeatable: bool = False) -> dict[str, Any]:
        """End one of your sessions."""
        return cast("dict[str, Any]", self._transport.call("DELETE", f"/v1/me/sessions/{segment(id)}", query={}, repeatable=repeatable))

    def sign_self_out(self, body: T.SignSelfOutBody | None = None, *, repeatable: bool = False) -> dict[str, Any]:
        """Sign out, here or everywhere."""
        return cast("dict[str, Any]", self._transport.call("POST", "/v1/me/signout", body, query={}, repeatable=repeatable))

    def look_up_terminal(self, body: T.LookUpTerminalBody, *, repeatable: bool = False) -> T.LookUpTerminalAnswer:
        """Look up a waiting terminal by its code."""
        return cast("T.LookUpTerminalAnswer", self._transport.call("POST", "/v1/me/terminal", body, query={}, repeatable=repeatable))

    def decide_terminal(self, body: T.DecideTerminalBody, *, repeatable: bool = False) -> dict[str, Any]:
        """Confirm or deny a terminal."""
        return cast("dict[str, Any]", self._transport.call("POST", "/v1/me/terminal/decide", body, query={}, repeatable=repeatable))

    def remove_totp(self, *, repeatable: bool = False) -> dict[str, Any]:
        """Remove your authenticator app."""
        return cast("dict[str, Any]", self._transport.call("DELETE", "/v1/me/totp", query={}, repeatable=repeatable))

    def confirm_totp(self, body: T.ConfirmTotpBody, *, repeatable: bool = False) -> T.ConfirmTotpAnswer:
        """Set up an authenticator app."""
        return cast("T.ConfirmTotpAnswer", self._transport.call("POST", "/v1/me/totp", body, query={}, repeatable=repeatable))

    def offer_totp(self, *, repeatable: bool = False) -> T.OfferTotpAnswer:
        """Get a secret for an authenticator app."""
        return cast("T.OfferTotpAnswer", self._transport.call("POST", "/v1/me/totp/options", query={}, repeatable=repeatable))

    def sync_mirror(self, body: T.SyncMirrorBody, *, namespace: str | None = None, repeatable: bool = False) -> T.SyncMirrorAnswer:
        """Bring the leader's mirror and the cluster's copy of it in line."""
        return cast("T.SyncMirrorAnswer", self._transport.call("POST", "/v1/mirrors/sync", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_namespaces(self, *, limit: int | None = None, cursor: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.ListNamespacesAnswer:
        """List namespaces."""
        return cast("T.ListNamespacesAnswer", self._transport.call("GET", "/v1/namespaces", query={"limit": limit, "cursor": cursor, "namespace": namespace}, repeatable=repeatable))

    def get_namespace(self, name: str, *, namespace: str | None = None, repeatable: bool = False) -> T.Namespace:
        """Show a namespace."""
        return cast("T.Namespace", self._transport.call("GET", f"/v1/namespaces/{segment(name)}", query={"namespace": namespace}, repeatable=repeatable))

    def set_namespace(self, name: str, body: T.SetNamespaceBody, *, namespace: str | None = None, repeatable: bool = False) -> T.Namespace:
        """Set the share and the limit of a namespace."""
        return cast("T.Namespace", self._transport.call("POST", f"/v1/namespaces/{segment(name)}", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_outcomes(self, *, workflow: str | None = None, started_by: str | None = None, created_from: str | None = None, created_before: str | None = None, finished_from: str | None = None, finished_before: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.ListOutcomesAnswer:
        """What became of pull requests, by repository."""
        return cast("T.ListOutcomesAnswer", self._transport.call("GET", "/v1/outcomes", query={"workflow": workflow, "started_by": started_by, "created_from": created_from, "created_before": created_before, "finished_from": finished_from, "finished_before": finished_before, "namespace": namespace}, repeatable=repeatable))

    def pause(self, body: T.PauseBody, *, namespace: str | None = None, repeatable: bool = False) -> T.PauseAnswer:
        """Pause a workflow, an agent type or a namespace."""
        return cast("T.PauseAnswer", self._transport.call("POST", "/v1/pause", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_pauses(self, *, namespace: str | None = None, repeatable: bool = False) -> T.ListPausesAnswer:
        """List what is paused."""
        return cast("T.ListPausesAnswer", self._transport.call("GET", "/v1/pauses", query={"namespace": namespace}, repeatable=repeatable))

    def create_plan(self, body: T.CreatePlanBody, *, namespace: str | None = None, repeatable: bool = False) -> T.CreatePlanAnswer:
        """Plan a workflow from a description."""
        return cast("T.CreatePlanAnswer", self._transport.call("POST", "/v1/plans", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_pools(self, *, namespace: str | None = None, repeatable: bool = False) -> T.ListPoolsAnswer:
        """List pools of workers with their last decision."""
        return cast("T.ListPoolsAnswer", self._transport.call("GET", "/v1/pools", query={"namespace": namespace}, repeatable=repeatable))

    def report_pools(self, body: T.ReportPoolsBody, *, namespace: str | None = None, repeatable: bool = False) -> T.ReportPoolsAnswer:
        """Report pools and learn how large they should be."""
        return cast("T.ReportPoolsAnswer", self._transport.call("POST", "/v1/pools", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_previews(self, *, namespace: str | None = None, repeatable: bool = False) -> T.Previews:
        """List previews."""
        return cast("T.Previews", self._transport.call("GET", "/v1/previews", query={"namespace": namespace}, repeatable=repeatable))

    def show_prices(self, *, namespace: str | None = None, repeatable: bool = False) -> dict[str, Any]:
        """Show what models cost."""
        return cast("dict[str, Any]", self._transport.call("GET", "/v1/prices", query={"namespace": namespace}, repeatable=repeatable))

    def take_prices(self, body: T.TakePricesBody, *, entries: bool | None = None, older: bool | None = None, namespace: str | None = None, repeatable: bool = False) -> T.TakePricesAnswer:
        """Take a newer table of prices, or single ones."""
        return cast("T.TakePricesAnswer", self._transport.call("POST", "/v1/prices", body, query={"entries": entries, "older": older, "namespace": namespace}, repeatable=repeatable))

    def list_providers(self, *, namespace: str | None = None, repeatable: bool = False) -> T.ListProvidersAnswer:
        """List the accounts at vendors of models, with their limits."""
        return cast("T.ListProvidersAnswer", self._transport.call("GET", "/v1/providers", query={"namespace": namespace}, repeatable=repeatable))

    def check_models(self, body: T.CheckModelsBody, *, namespace: str | None = None, repeatable: bool = False) -> T.CheckModelsAnswer:
        """Compare models with their vendors' lists and prices."""
        return cast("T.CheckModelsAnswer", self._transport.call("POST", "/v1/providers/check", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_questions(self, *, limit: int | None = None, cursor: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.ListQuestionsAnswer:
        """List what agents ask."""
        return cast("T.ListQuestionsAnswer", self._transport.call("GET", "/v1/questions", query={"limit": limit, "cursor": cursor, "namespace": namespace}, repeatable=repeatable))

    def get_queue_backends(self, *, repeatable: bool = False) -> T.QueueBackends:
        """Brokers, routes and switches."""
        return cast("T.QueueBackends", self._transport.call("GET", "/v1/queue-backends", query={}, repeatable=repeatable))

    def get_queue_migration(self, *, repeatable: bool = False) -> T.QueueMigration:
        """Show the newest migration of queues."""
        return cast("T.QueueMigration", self._transport.call("GET", "/v1/queue-migration", query={}, repeatable=repeatable))

    def migrate_queues(self, body: T.MigrateQueuesBody, *, repeatable: bool = False) -> T.QueueMigration:
        """Move messages from one backend to another."""
        return cast("T.QueueMigration", self._transport.call("POST", "/v1/queue-migration", body, query={}, repeatable=repeatable))

    def give_up_queue_migration(self, body: dict[str, Any], *, repeatable: bool = False) -> T.QueueMigration:
        """Give up an unfinished migration of queues."""
        return cast("T.QueueMigration", self._transport.call("POST", "/v1/queue-migration/give-up", body, query={}, repeatable=repeatable))

    def list_queues(self, *, pattern: str | None = None, limit: int | None = None, cursor: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.ListQueuesAnswer:
        """List topics."""
        return cast("T.ListQueuesAnswer", self._transport.call("GET", "/v1/queues", query={"pattern": pattern, "limit": limit, "cursor": cursor, "namespace": namespace}, repeatable=repeatable))

    def get_queue(self, topic: str, *, namespace: str | None = None, repeatable: bool = False) -> T.Topic:
        """Show a topic."""
        return cast("T.Topic", self._transport.call("GET", f"/v1/queues/{segment(topic)}", query={"namespace": namespace}, repeatable=repeatable))

    def peek_messages(self, topic: str, *, limit: int | None = None, namespace: str | None = None, repeatable: bool = False) -> T.PeekMessagesAnswer:
        """Look at messages that wait."""
        return cast("T.PeekMessagesAnswer", self._transport.call("GET", f"/v1/queues/{segment(topic)}/messages", query={"limit": limit, "namespace": namespace}, repeatable=repeatable))

    def publish_messages(self, topic: str, body: T.PublishMessagesBody, *, namespace: str | None = None, repeatable: bool = False) -> T.PublishMessagesAnswer:
        """Publish messages."""
        return cast("T.PublishMessagesAnswer", self._transport.call("POST", f"/v1/queues/{segment(topic)}/messages", body, query={"namespace": namespace}, repeatable=repeatable))

    def pause_queue(self, topic: str, *, namespace: str | None = None, repeatable: bool = False) -> T.Topic:
        """Pause deliveries of a topic."""
        return cast("T.Topic", self._transport.call("POST", f"/v1/queues/{segment(topic)}/pause", query={"namespace": namespace}, repeatable=repeatable))

    def purge_queue(self, topic: str, body: T.PurgeQueueBody, *, namespace: str | None = None, repeatable: bool = False) -> T.PurgeQueueAnswer:
        """Remove all messages that wait."""
        return cast("T.PurgeQueueAnswer", self._transport.call("POST", f"/v1/queues/{segment(topic)}/purge", body, query={"namespace": namespace}, repeatable=repeatable))

    def resume_queue(self, topic: str, *, namespace: str | None = None, repeatable: bool = False) -> T.Topic:
        """Resume deliveries of a topic."""
        return cast("T.Topic", self._transport.call("POST", f"/v1/queues/{segment(topic)}/resume", query={"namespace": namespace}, repeatable=repeatable))

    def take_deliveries(self, topic: str, body: T.TakeDeliveriesBody | None = None, *, namespace: str | None = None, repeatable: bool = False) -> T.TakeDeliveriesAnswer:
        """Take deliveries."""
        return cast("T.TakeDeliveriesAnswer", self._transport.call("POST", f"/v1/queues/{segment(topic)}/take", body, query={"namespace": namespace}, repeatable=repeatable))

    def get_report(self, *, finished_from: str | None = None, finished_before: str | None = None, limit: int | None = None, namespace: str | None = None, repeatable: bool = False) -> T.GetReportAnswer:
        """Figures over finished runs."""
        return cast("T.GetReportAnswer", self._transport.call("GET", "/v1/report", query={"finished_from": finished_from, "finished_before": finished_before, "limit": limit, "namespace": namespace}, repeatable=repeatable))

    def resume(self, body: T.ResumeBody, *, namespace: str | None = None, repeatable: bool = False) -> T.ResumeAnswer:
        """Resume a workflow, an agent type or a namespace."""
        return cast("T.ResumeAnswer", self._transport.call("POST", "/v1/resume", body, query={"namespace": namespace}, repeatable=repeatable))

    def start_runs(self, body: T.StartRunsBody, *, namespace: str | None = None, repeatable: bool = False) -> T.StartRunsAnswer:
        """Start many runs."""
        return cast("T.StartRunsAnswer", self._transport.call("POST", "/v1/run-starts", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_runs(self, *, state: Literal['live', 'finished', 'running', 'review', 'paused', 'queued', 'succeeded', 'failed', 'cancelled'] | None = None, workflow: str | None = None, label: T.Labels | None = None, started_by: str | None = None, error: str | None = None, text: str | None = None, created_from: str | None = None, created_before: str | None = None, finished_from: str | None = None, finished_before: str | None = None, limit: int | None = None, cursor: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.ListRunsAnswer:
        """List runs."""
        return cast("T.ListRunsAnswer", self._transport.call("GET", "/v1/runs", query={"state": state, "workflow": workflow, "label": label, "started_by": started_by, "error": error, "text": text, "created_from": created_from, "created_before": created_before, "finished_from": finished_from, "finished_before": finished_before, "limit": limit, "cursor": cursor, "namespace": namespace}, repeatable=repeatable))

    def start_run(self, body: T.StartRunBody, *, namespace: str | None = None, repeatable: bool = False) -> T.Started:
        """Start a run."""
        return cast("T.Started", self._transport.call("POST", "/v1/runs", body, query={"namespace": namespace}, repeatable=repeatable))

    def get_run(self, run: str, *, tasks: bool | None = None, namespace: str | None = None, repeatable: bool = False) -> T.RunFull:
        """Show a run."""
        return cast("T.RunFull", self._transport.call("GET", f"/v1/runs/{segment(run)}", query={"tasks": tasks, "namespace": namespace}, repeatable=repeatable))

    def get_run_actions(self, run: str, *, namespace: str | None = None, repeatable: bool = False) -> T.Actions:
        """List what you may do with a run."""
        return cast("T.Actions", self._transport.call("GET", f"/v1/runs/{segment(run)}/actions", query={"namespace": namespace}, repeatable=repeatable))

    def apply_run(self, run: str, body: T.ApplyRunBody, *, namespace: str | None = None, repeatable: bool = False) -> T.AppliedJob:
        """Apply the work of a run to your checkout."""
        return cast("T.AppliedJob", self._transport.call("POST", f"/v1/runs/{segment(run)}/apply", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_artifacts(self, run: str, *, limit: int | None = None, cursor: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.ListArtifactsAnswer:
        """List the artifacts of a run."""
        return cast("T.ListArtifactsAnswer", self._transport.call("GET", f"/v1/runs/{segment(run)}/artifacts", query={"limit": limit, "cursor": cursor, "namespace": namespace}, repeatable=repeatable))

    def raise_budget(self, run: str, body: T.RaiseBudgetBody, *, namespace: str | None = None, repeatable: bool = False) -> T.Run:
        """Raise the budget of a run."""
        return cast("T.Run", self._transport.call("POST", f"/v1/runs/{segment(run)}/budget", body, query={"namespace": namespace}, repeatable=repeatable))

    def get_run_bundle(self, run: str, *, repository: str | None = None, namespace: str | None = None, repeatable: bool = False) -> bytes:
        """Get the commits of a run as a git bundle."""
        return cast("bytes", self._transport.call("GET", f"/v1/runs/{segment(run)}/bundle", query={"repository": repository, "namespace": namespace}, raw=True, repeatable=repeatable))

    def cancel_run(self, run: str, body: T.CancelRunBody | None = None, *, namespace: str | None = None, repeatable: bool = False) -> T.Run:
        """Cancel a run."""
        return cast("T.Run", self._transport.call("POST", f"/v1/runs/{segment(run)}/cancel", body, query={"namespace": namespace}, repeatable=repeatable))

    def show_changes(self, run: str, *, task: str | None = None, attempt: int | None = None, file: int | None = None, namespace: str | None = None, repeatable: bool = False) -> T.Changes:
        """What a run or a task changed in its repository."""
        return cast("T.Changes", self._transport.call("GET", f"/v1/runs/{segment(run)}/changes", query={"task": task, "attempt": attempt, "file": file, "namespace": namespace}, repeatable=repeatable))

    def list_checks(self, run: str, *, task: str | None = None, limit: int | None = None, cursor: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.ListChecksAnswer:
        """List the checks of a run's merged tasks."""
        return cast("T.ListChecksAnswer", self._transport.call("GET", f"/v1/runs/{segment(run)}/checks", query={"task": task, "limit": limit, "cursor": cursor, "namespace": namespace}, repeatable=repeatable))

    def list_comments(self, run: str, *, namespace: str | None = None, repeatable: bool = False) -> T.ReviewComments:
        """List the comments on a run's changes."""
        return cast("T.ReviewComments", self._transport.call("GET", f"/v1/runs/{segment(run)}/comments", query={"namespace": namespace}, repeatable=repeatable))

    def add_comment(self, run: str, body: T.AddCommentBody, *, namespace: str | None = None, repeatable: bool = False) -> T.ReviewComment:
        """Comment on a changed line."""
        return cast("T.ReviewComment", self._transport.call("POST", f"/v1/runs/{segment(run)}/comments", body, query={"namespace": namespace}, repeatable=repeatable))

    def delete_comment(self, run: str, comment: int, *, namespace: str | None = None, repeatable: bool = False) -> T.ReviewComments:
        """Delete a comment."""
        return cast("T.ReviewComments", self._transport.call("DELETE", f"/v1/runs/{segment(run)}/comments/{segment(comment)}", query={"namespace": namespace}, repeatable=repeatable))

    def get_run_costs(self, run: str, *, namespace: str | None = None, repeatable: bool = False) -> T.GetRunCostsAnswer:
        """What a run cost, by task, agent, model and key."""
        return cast("T.GetRunCostsAnswer", self._transport.call("GET", f"/v1/runs/{segment(run)}/costs", query={"namespace": namespace}, repeatable=repeatable))

    def discard_run(self, run: str, body: T.DiscardRunBody | None = None, *, namespace: str | None = None, repeatable: bool = False) -> T.DecidedWork:
        """Delete the branch of a finished run."""
        return cast("T.DecidedWork", self._transport.call("POST", f"/v1/runs/{segment(run)}/discard", body, query={"namespace": namespace}, repeatable=repeatable))

    def dismiss_finding(self, run: str, body: T.DismissFindingBody, *, namespace: str | None = None, repeatable: bool = False) -> T.DismissFindingAnswer:
        """Dismiss a finding of a review."""
        return cast("T.DismissFindingAnswer", self._transport.call("POST", f"/v1/runs/{segment(run)}/dismissals", body, query={"namespace": namespace}, repeatable=repeatable))

    def export_run(self, run: str, *, namespace: str | None = None, repeatable: bool = False) -> T.ExportedRun:
        """The whole record of a run."""
        return cast("T.ExportedRun", self._transport.call("GET", f"/v1/runs/{segment(run)}/export", query={"namespace": namespace}, repeatable=repeatable))

    def follow_up(self, run: str, body: T.FollowUpBody, *, namespace: str | None = None, repeatable: bool = False) -> T.FollowUpAnswer:
        """Continue a job with a message."""
        return cast("T.FollowUpAnswer", self._transport.call("POST", f"/v1/runs/{segment(run)}/follow-ups", body, query={"namespace": namespace}, repeatable=repeatable))

    def get_run_forecast(self, run: str, *, namespace: str | None = None, repeatable: bool = False) -> T.GetRunForecastAnswer:
        """What a run will cost and how long it will take."""
        return cast("T.GetRunForecastAnswer", self._transport.call("GET", f"/v1/runs/{segment(run)}/forecast", query={"namespace": namespace}, repeatable=repeatable))

    def get_goal(self, run: str, *, namespace: str | None = None, repeatable: bool = False) -> T.Goal:
        """Show a goal."""
        return cast("T.Goal", self._transport.call("GET", f"/v1/runs/{segment(run)}/goal", query={"namespace": namespace}, repeatable=repeatable))

    def change_goal(self, run: str, body: T.ChangeGoalBody, *, namespace: str | None = None, repeatable: bool = False) -> T.ChangeGoalAnswer:
        """Ask for a change of a goal."""
        return cast("T.ChangeGoalAnswer", self._transport.call("POST", f"/v1/runs/{segment(run)}/goal/changes", body, query={"namespace": namespace}, repeatable=repeatable))

    def edit_goal(self, run: str, body: T.EditGoalBody, *, namespace: str | None = None, repeatable: bool = False) -> T.EditGoalAnswer:
        """Edit the plan of a goal."""
        return cast("T.EditGoalAnswer", self._transport.call("POST", f"/v1/runs/{segment(run)}/goal/edits", body, query={"namespace": namespace}, repeatable=repeatable))

    def get_handover(self, run: str, *, namespace: str | None = None, repeatable: bool = False) -> T.GetHandoverAnswer:
        """Whether the work of a run has a product, and merges cleanly."""
        return cast("T.GetHandoverAnswer", self._transport.call("GET", f"/v1/runs/{segment(run)}/handover", query={"namespace": namespace}, repeatable=repeatable))

    def migrate_run(self, run: str, body: T.MigrateRunBody, *, namespace: str | None = None, repeatable: bool = False) -> T.MigrateRunAnswer:
        """Move a live run to another version of its workflow."""
        return cast("T.MigrateRunAnswer", self._transport.call("POST", f"/v1/runs/{segment(run)}/migrate", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_run_overlaps(self, run: str, *, namespace: str | None = None, repeatable: bool = False) -> T.ListRunOverlapsAnswer:
        """List running attempts that change the same files."""
        return cast("T.ListRunOverlapsAnswer", self._transport.call("GET", f"/v1/runs/{segment(run)}/overlaps", query={"namespace": namespace}, repeatable=repeatable))

    def pause_run(self, run: str, body: T.PauseRunBody | None = None, *, namespace: str | None = None, repeatable: bool = False) -> T.Run:
        """Pause a run."""
        return cast("T.Run", self._transport.call("POST", f"/v1/runs/{segment(run)}/pause", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_previews_of_run(self, run: str, *, namespace: str | None = None, repeatable: bool = False) -> T.Previews:
        """List the previews of a run."""
        return cast("T.Previews", self._transport.call("GET", f"/v1/runs/{segment(run)}/previews", query={"namespace": namespace}, repeatable=repeatable))

    def open_preview(self, run: str, body: T.OpenPreviewBody | None = None, *, namespace: str | None = None, repeatable: bool = False) -> T.Preview:
        """Open a preview of a run or a task, and get a ticket for it."""
        return cast("T.Preview", self._transport.call("POST", f"/v1/runs/{segment(run)}/previews", body, query={"namespace": namespace}, repeatable=repeatable))

    def stop_previews(self, run: str, body: T.StopPreviewsBody | None = None, *, namespace: str | None = None, repeatable: bool = False) -> T.Previews:
        """End the previews of a run."""
        return cast("T.Previews", self._transport.call("POST", f"/v1/runs/{segment(run)}/previews/stop", body, query={"namespace": namespace}, repeatable=repeatable))

    def get_run_proof(self, run: str, *, namespace: str | None = None, repeatable: bool = False) -> T.GetRunProofAnswer:
        """The signed proof of a finished run."""
        return cast("T.GetRunProofAnswer", self._transport.call("GET", f"/v1/runs/{segment(run)}/proof", query={"namespace": namespace}, repeatable=repeatable))

    def get_pull_requests(self, run: str, *, namespace: str | None = None, repeatable: bool = False) -> T.PullRequests:
        """The pull requests of a run."""
        return cast("T.PullRequests", self._transport.call("GET", f"/v1/runs/{segment(run)}/pull-requests", query={"namespace": namespace}, repeatable=repeatable))

    def open_pull_requests(self, run: str, body: T.OpenPullRequestsBody, *, namespace: str | None = None, repeatable: bool = False) -> T.PullRequests:
        """Open the pull requests of a finished run."""
        return cast("T.PullRequests", self._transport.call("POST", f"/v1/runs/{segment(run)}/pull-requests", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_queries(self, run: str, *, namespace: str | None = None, repeatable: bool = False) -> T.ListQueriesAnswer:
        """List the queries of a run."""
        return cast("T.ListQueriesAnswer", self._transport.call("GET", f"/v1/runs/{segment(run)}/queries", query={"namespace": namespace}, repeatable=repeatable))

    def ask_query(self, run: str, name: str, *, namespace: str | None = None, repeatable: bool = False) -> T.QueryAnswer:
        """Ask a query of a run."""
        return cast("T.QueryAnswer", self._transport.call("GET", f"/v1/runs/{segment(run)}/queries/{segment(name)}", query={"namespace": namespace}, repeatable=repeatable))

    def reply_to_job(self, run: str, body: T.ReplyToJobBody, *, namespace: str | None = None, repeatable: bool = False) -> T.ReplyToJobAnswer:
        """Send a message to the author of a job."""
        return cast("T.ReplyToJobAnswer", self._transport.call("POST", f"/v1/runs/{segment(run)}/reply", body, query={"namespace": namespace}, repeatable=repeatable))

    def resume_run(self, run: str, body: T.ResumeRunBody | None = None, *, namespace: str | None = None, repeatable: bool = False) -> T.Run:
        """Resume a paused run."""
        return cast("T.Run", self._transport.call("POST", f"/v1/runs/{segment(run)}/resume", body, query={"namespace": namespace}, repeatable=repeatable))

    def retry_run(self, run: str, body: T.RetryRunBody | None = None, *, namespace: str | None = None, repeatable: bool = False) -> T.RetryRunAnswer:
        """Retry the paused tasks of a live run, or take up a finished one."""
        return cast("T.RetryRunAnswer", self._transport.call("POST", f"/v1/runs/{segment(run)}/retry", body, query={"namespace": namespace}, repeatable=repeatable))

    def show_review(self, run: str, *, since: str | None = None, path: str | None = None, product: bool | None = None, markdown: bool | None = None, namespace: str | None = None, repeatable: bool = False) -> T.Review:
        """The findings and files of a run, for its review."""
        return cast("T.Review", self._transport.call("GET", f"/v1/runs/{segment(run)}/review", query={"since": since, "path": path, "product": product, "markdown": markdown, "namespace": namespace}, repeatable=repeatable))

    def mark_comments_sent(self, run: str, body: T.MarkCommentsSentBody, *, namespace: str | None = None, repeatable: bool = False) -> T.ReviewComments:
        """Mark comments as sent to their agent."""
        return cast("T.ReviewComments", self._transport.call("POST", f"/v1/runs/{segment(run)}/sent-comments", body, query={"namespace": namespace}, repeatable=repeatable))

    def send_signal(self, run: str, name: str, body: T.SendSignalBody | None = None, *, namespace: str | None = None, repeatable: bool = False) -> T.SignalSent:
        """Send a signal to a live run."""
        return cast("T.SignalSent", self._transport.call("POST", f"/v1/runs/{segment(run)}/signals/{segment(name)}", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_tasks(self, run: str, *, state: str | None = None, limit: int | None = None, cursor: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.ListTasksAnswer:
        """List the tasks of a run."""
        return cast("T.ListTasksAnswer", self._transport.call("GET", f"/v1/runs/{segment(run)}/tasks", query={"state": state, "limit": limit, "cursor": cursor, "namespace": namespace}, repeatable=repeatable))

    def get_task(self, run: str, task: str, *, namespace: str | None = None, repeatable: bool = False) -> T.Task:
        """Show a task."""
        return cast("T.Task", self._transport.call("GET", f"/v1/runs/{segment(run)}/tasks/{segment(task)}", query={"namespace": namespace}, repeatable=repeatable))

    def get_task_actions(self, run: str, task: str, *, namespace: str | None = None, repeatable: bool = False) -> T.Actions:
        """List what you may do with a task."""
        return cast("T.Actions", self._transport.call("GET", f"/v1/runs/{segment(run)}/tasks/{segment(task)}/actions", query={"namespace": namespace}, repeatable=repeatable))

    def answer_question(self, run: str, task: str, body: T.AnswerQuestionBody, *, namespace: str | None = None, repeatable: bool = False) -> T.AnswerQuestionAnswer:
        """Answer an agent's question."""
        return cast("T.AnswerQuestionAnswer", self._transport.call("POST", f"/v1/runs/{segment(run)}/tasks/{segment(task)}/answer", body, query={"namespace": namespace}, repeatable=repeatable))

    def approve_task(self, run: str, task: str, body: T.ApproveTaskBody | None = None, *, namespace: str | None = None, repeatable: bool = False) -> T.Task:
        """Approve a task."""
        return cast("T.Task", self._transport.call("POST", f"/v1/runs/{segment(run)}/tasks/{segment(task)}/approve", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_attempts(self, run: str, task: str, *, namespace: str | None = None, repeatable: bool = False) -> T.ListAttemptsAnswer:
        """List the attempts of a task."""
        return cast("T.ListAttemptsAnswer", self._transport.call("GET", f"/v1/runs/{segment(run)}/tasks/{segment(task)}/attempts", query={"namespace": namespace}, repeatable=repeatable))

    def get_log(self, run: str, task: str, attempt: int, *, offset: int | None = None, limit: int | None = None, namespace: str | None = None, repeatable: bool = False) -> bytes:
        """Read or follow the log of an attempt."""
        return cast("bytes", self._transport.call("GET", f"/v1/runs/{segment(run)}/tasks/{segment(task)}/attempts/{segment(attempt)}/logs", query={"offset": offset, "limit": limit, "namespace": namespace}, raw=True, repeatable=repeatable))

    def append_log(self, run: str, task: str, attempt: int, body: bytes, *, fence: int, offset: int, namespace: str | None = None, repeatable: bool = False) -> T.AppendLogAnswer:
        """Append to the log of an attempt."""
        return cast("T.AppendLogAnswer", self._transport.call("POST", f"/v1/runs/{segment(run)}/tasks/{segment(task)}/attempts/{segment(attempt)}/logs", body, query={"fence": fence, "offset": offset, "namespace": namespace}, repeatable=repeatable))

    def cancel_task(self, run: str, task: str, body: T.CancelTaskBody | None = None, *, namespace: str | None = None, repeatable: bool = False) -> T.Task:
        """Cancel a task."""
        return cast("T.Task", self._transport.call("POST", f"/v1/runs/{segment(run)}/tasks/{segment(task)}/cancel", body, query={"namespace": namespace}, repeatable=repeatable))

    def get_conversation(self, run: str, task: str, *, namespace: str | None = None, repeatable: bool = False) -> T.GetConversationAnswer:
        """Show what people and an agent said to each other."""
        return cast("T.GetConversationAnswer", self._transport.call("GET", f"/v1/runs/{segment(run)}/tasks/{segment(task)}/conversation", query={"namespace": namespace}, repeatable=repeatable))

    def reject_task(self, run: str, task: str, body: T.RejectTaskBody | None = None, *, namespace: str | None = None, repeatable: bool = False) -> T.Task:
        """Reject a task."""
        return cast("T.Task", self._transport.call("POST", f"/v1/runs/{segment(run)}/tasks/{segment(task)}/reject", body, query={"namespace": namespace}, repeatable=repeatable))

    def retry_task(self, run: str, task: str, body: T.RetryTaskBody | None = None, *, namespace: str | None = None, repeatable: bool = False) -> T.Task:
        """Retry a task."""
        return cast("T.Task", self._transport.call("POST", f"/v1/runs/{segment(run)}/tasks/{segment(task)}/retry", body, query={"namespace": namespace}, repeatable=repeatable))

    def tell_task(self, run: str, task: str, body: T.TellTaskBody, *, namespace: str | None = None, repeatable: bool = False) -> T.TellTaskAnswer:
        """Tell an agent something, or take over from it."""
        return cast("T.TellTaskAnswer", self._transport.call("POST", f"/v1/runs/{segment(run)}/tasks/{segment(task)}/tell", body, query={"namespace": namespace}, repeatable=repeatable))

    def why_task(self, run: str, task: str, *, namespace: str | None = None, repeatable: bool = False) -> T.Why:
        """Why a task waits, runs or ended."""
        return cast("T.Why", self._transport.call("GET", f"/v1/runs/{segment(run)}/tasks/{segment(task)}/why", query={"namespace": namespace}, repeatable=repeatable))

    def get_run_trace(self, run: str, *, namespace: str | None = None, repeatable: bool = False) -> T.GetRunTraceAnswer:
        """The trace of a run, with its critical path."""
        return cast("T.GetRunTraceAnswer", self._transport.call("GET", f"/v1/runs/{segment(run)}/trace", query={"namespace": namespace}, repeatable=repeatable))

    def undo_apply(self, run: str, body: T.UndoApplyBody | None = None, *, namespace: str | None = None, repeatable: bool = False) -> T.UndoApplyAnswer:
        """Take the apply of a job back."""
        return cast("T.UndoApplyAnswer", self._transport.call("POST", f"/v1/runs/{segment(run)}/undo", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_schedules(self, *, limit: int | None = None, cursor: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.ListSchedulesAnswer:
        """List schedules."""
        return cast("T.ListSchedulesAnswer", self._transport.call("GET", "/v1/schedules", query={"limit": limit, "cursor": cursor, "namespace": namespace}, repeatable=repeatable))

    def delete_schedule(self, name: str, *, namespace: str | None = None, repeatable: bool = False) -> T.DeleteScheduleAnswer:
        """Delete a schedule."""
        return cast("T.DeleteScheduleAnswer", self._transport.call("DELETE", f"/v1/schedules/{segment(name)}", query={"namespace": namespace}, repeatable=repeatable))

    def get_schedule(self, name: str, *, namespace: str | None = None, repeatable: bool = False) -> T.Schedule:
        """Show a schedule."""
        return cast("T.Schedule", self._transport.call("GET", f"/v1/schedules/{segment(name)}", query={"namespace": namespace}, repeatable=repeatable))

    def set_schedule(self, name: str, body: T.SetScheduleBody, *, namespace: str | None = None, repeatable: bool = False) -> T.Schedule:
        """Make or change a schedule."""
        return cast("T.Schedule", self._transport.call("POST", f"/v1/schedules/{segment(name)}", body, query={"namespace": namespace}, repeatable=repeatable))

    def backfill_schedule(self, name: str, body: T.BackfillScheduleBody, *, namespace: str | None = None, repeatable: bool = False) -> T.BackfillScheduleAnswer:
        """Start the runs of a schedule for a time that has passed."""
        return cast("T.BackfillScheduleAnswer", self._transport.call("POST", f"/v1/schedules/{segment(name)}/backfill", body, query={"namespace": namespace}, repeatable=repeatable))

    def pause_schedule(self, name: str, body: T.PauseScheduleBody, *, namespace: str | None = None, repeatable: bool = False) -> T.Schedule:
        """Pause a schedule."""
        return cast("T.Schedule", self._transport.call("POST", f"/v1/schedules/{segment(name)}/pause", body, query={"namespace": namespace}, repeatable=repeatable))

    def resume_schedule(self, name: str, body: T.ResumeScheduleBody, *, namespace: str | None = None, repeatable: bool = False) -> T.Schedule:
        """Resume a schedule."""
        return cast("T.Schedule", self._transport.call("POST", f"/v1/schedules/{segment(name)}/resume", body, query={"namespace": namespace}, repeatable=repeatable))

    def trigger_schedule(self, name: str, body: T.TriggerScheduleBody, *, namespace: str | None = None, repeatable: bool = False) -> T.Started:
        """Start a run of a schedule now."""
        return cast("T.Started", self._transport.call("POST", f"/v1/schedules/{segment(name)}/trigger", body, query={"namespace": namespace}, repeatable=repeatable))

    def get_scores(self, *, namespace: str | None = None, repeatable: bool = False) -> T.GetScoresAnswer:
        """What a namespace has learned about agents."""
        return cast("T.GetScoresAnswer", self._transport.call("GET", "/v1/scores", query={"namespace": namespace}, repeatable=repeatable))

    def set_starting_scores(self, body: T.SetStartingScoresBody, *, namespace: str | None = None, repeatable: bool = False) -> T.SetStartingScoresAnswer:
        """Set starting ratings from a comparison."""
        return cast("T.SetStartingScoresAnswer", self._transport.call("POST", "/v1/scores", body, query={"namespace": namespace}, repeatable=repeatable))

    def rekey_secrets(self, *, namespace: str | None = None, repeatable: bool = False) -> T.RekeySecretsAnswer:
        """Seal all secrets with a new key."""
        return cast("T.RekeySecretsAnswer", self._transport.call("POST", "/v1/secret-store/rekey", query={"namespace": namespace}, repeatable=repeatable))

    def list_secrets(self, *, limit: int | None = None, cursor: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.ListSecretsAnswer:
        """List secrets."""
        return cast("T.ListSecretsAnswer", self._transport.call("GET", "/v1/secrets", query={"limit": limit, "cursor": cursor, "namespace": namespace}, repeatable=repeatable))

    def remove_secret(self, name: str, *, namespace: str | None = None, repeatable: bool = False) -> T.Secret:
        """Remove a secret."""
        return cast("T.Secret", self._transport.call("DELETE", f"/v1/secrets/{segment(name)}", query={"namespace": namespace}, repeatable=repeatable))

    def get_secret(self, name: str, *, namespace: str | None = None, repeatable: bool = False) -> T.Secret:
        """Show a secret without its value."""
        return cast("T.Secret", self._transport.call("GET", f"/v1/secrets/{segment(name)}", query={"namespace": namespace}, repeatable=repeatable))

    def set_secret(self, name: str, body: T.SetSecretBody, *, namespace: str | None = None, repeatable: bool = False) -> T.Secret:
        """Set a secret."""
        return cast("T.Secret", self._transport.call("POST", f"/v1/secrets/{segment(name)}", body, query={"namespace": namespace}, repeatable=repeatable))

    def rotate_secret(self, name: str, body: T.RotateSecretBody, *, namespace: str | None = None, repeatable: bool = False) -> T.Secret:
        """Replace the value of a secret."""
        return cast("T.Secret", self._transport.call("POST", f"/v1/secrets/{segment(name)}/rotate", body, query={"namespace": namespace}, repeatable=repeatable))

    def search_server_log(self, *, search: str | None = None, run: str | None = None, limit: int | None = None, namespace: str | None = None, repeatable: bool = False) -> T.SearchServerLogAnswer:
        """Search the server's log."""
        return cast("T.SearchServerLogAnswer", self._transport.call("GET", "/v1/server-log", query={"search": search, "run": run, "limit": limit, "namespace": namespace}, repeatable=repeatable))

    def set_log_level(self, body: T.SetLogLevelBody, *, namespace: str | None = None, repeatable: bool = False) -> T.SetLogLevelAnswer:
        """Change the level of the server's log."""
        return cast("T.SetLogLevelAnswer", self._transport.call("POST", "/v1/server-log/level", body, query={"namespace": namespace}, repeatable=repeatable))

    def show_sign_in_ways(self, *, repeatable: bool = False) -> T.ShowSignInWaysAnswer:
        """List the ways to sign in."""
        return cast("T.ShowSignInWaysAnswer", self._transport.call("GET", "/v1/signin", query={}, repeatable=repeatable))

    def begin_for_device(self, body: T.BeginForDeviceBody, *, repeatable: bool = False) -> T.BeginForDeviceAnswer:
        """Get a code for a terminal."""
        return cast("T.BeginForDeviceAnswer", self._transport.call("POST", "/v1/signin/device", body, query={}, repeatable=repeatable))

    def finish_for_device(self, body: T.FinishForDeviceBody, *, repeatable: bool = False) -> T.SignIn:
        """Ask whether the person has agreed."""
        return cast("T.SignIn", self._transport.call("POST", "/v1/signin/device/finish", body, query={}, repeatable=repeatable))

    def sign_in_by_invitation(self, body: T.SignInByInvitationBody, *, repeatable: bool = False) -> T.SignIn:
        """Accept an invitation."""
        return cast("T.SignIn", self._transport.call("POST", "/v1/signin/invitation", body, query={}, repeatable=repeatable))

    def begin_at_provider(self, body: T.BeginAtProviderBody, *, repeatable: bool = False) -> T.BeginAtProviderAnswer:
        """Send a browser to a provider."""
        return cast("T.BeginAtProviderAnswer", self._transport.call("POST", "/v1/signin/oidc", body, query={}, repeatable=repeatable))

    def finish_at_provider(self, body: T.FinishAtProviderBody, *, repeatable: bool = False) -> T.SignIn:
        """Sign in with a provider's code."""
        return cast("T.SignIn", self._transport.call("POST", "/v1/signin/oidc/finish", body, query={}, repeatable=repeatable))

    def sign_in_by_passkey(self, body: T.PasskeyAssertion, *, repeatable: bool = False) -> T.SignIn:
        """Sign in with a passkey."""
        return cast("T.SignIn", self._transport.call("POST", "/v1/signin/passkey", body, query={}, repeatable=repeatable))

    def challenge_passkey(self, *, repeatable: bool = False) -> T.ChallengePasskeyAnswer:
        """Get a challenge for a passkey."""
        return cast("T.ChallengePasskeyAnswer", self._transport.call("POST", "/v1/signin/passkey/options", query={}, repeatable=repeatable))

    def sign_in_by_password(self, body: T.SignInByPasswordBody, *, repeatable: bool = False) -> T.SignIn:
        """Sign in with a password."""
        return cast("T.SignIn", self._transport.call("POST", "/v1/signin/password", body, query={}, repeatable=repeatable))

    def refresh_session(self, body: T.RefreshSessionBody, *, repeatable: bool = False) -> T.SignIn:
        """Renew the tokens of a session."""
        return cast("T.SignIn", self._transport.call("POST", "/v1/signin/refresh", body, query={}, repeatable=repeatable))

    def add_silence(self, body: T.AddSilenceBody, *, namespace: str | None = None, repeatable: bool = False) -> T.AddSilenceAnswer:
        """Silence alerts for a time."""
        return cast("T.AddSilenceAnswer", self._transport.call("POST", "/v1/silences", body, query={"namespace": namespace}, repeatable=repeatable))

    def remove_silence(self, silence: int, *, namespace: str | None = None, repeatable: bool = False) -> T.RemoveSilenceAnswer:
        """End a silence."""
        return cast("T.RemoveSilenceAnswer", self._transport.call("DELETE", f"/v1/silences/{segment(silence)}", query={"namespace": namespace}, repeatable=repeatable))

    def list_spending_limits(self, *, namespace: str | None = None, repeatable: bool = False) -> T.ListSpendingLimitsAnswer:
        """List spending limits."""
        return cast("T.ListSpendingLimitsAnswer", self._transport.call("GET", "/v1/spending-limits", query={"namespace": namespace}, repeatable=repeatable))

    def set_spending_limit(self, body: T.SetSpendingLimitBody, *, namespace: str | None = None, repeatable: bool = False) -> T.SetSpendingLimitAnswer:
        """Set or remove a spending limit."""
        return cast("T.SetSpendingLimitAnswer", self._transport.call("POST", "/v1/spending-limits", body, query={"namespace": namespace}, repeatable=repeatable))

    def get_status(self, *, repeatable: bool = False) -> T.Status:
        """The server's state in figures."""
        return cast("T.Status", self._transport.call("GET", "/v1/status", query={}, repeatable=repeatable))

    def get_tls(self, *, namespace: str | None = None, repeatable: bool = False) -> T.GetTlsAnswer:
        """Show the authority and its workers."""
        return cast("T.GetTlsAnswer", self._transport.call("GET", "/v1/tls", query={"namespace": namespace}, repeatable=repeatable))

    def renew_worker(self, body: T.RenewWorkerBody, *, namespace: str | None = None, repeatable: bool = False) -> T.RenewWorkerAnswer:
        """Renew the certificate of a worker."""
        return cast("T.RenewWorkerAnswer", self._transport.call("POST", "/v1/tls/renew", body, query={"namespace": namespace}, repeatable=repeatable))

    def invite_worker(self, body: T.InviteWorkerBody, *, namespace: str | None = None, repeatable: bool = False) -> T.InviteWorkerAnswer:
        """Invite a worker."""
        return cast("T.InviteWorkerAnswer", self._transport.call("POST", "/v1/tls/workers", body, query={"namespace": namespace}, repeatable=repeatable))

    def revoke_worker(self, name: str, *, namespace: str | None = None, repeatable: bool = False) -> T.RevokeWorkerAnswer:
        """Revoke a worker."""
        return cast("T.RevokeWorkerAnswer", self._transport.call("DELETE", f"/v1/tls/workers/{segment(name)}", query={"namespace": namespace}, repeatable=repeatable))

    def transit_decrypt(self, name: str, body: T.TransitDecryptBody, *, namespace: str | None = None, repeatable: bool = False) -> T.TransitDecryptAnswer:
        """Decrypt with a key of Vault."""
        return cast("T.TransitDecryptAnswer", self._transport.call("POST", f"/v1/transit/{segment(name)}/decrypt", body, query={"namespace": namespace}, repeatable=repeatable))

    def transit_encrypt(self, name: str, body: T.TransitEncryptBody, *, namespace: str | None = None, repeatable: bool = False) -> T.TransitEncryptAnswer:
        """Encrypt with a key of Vault."""
        return cast("T.TransitEncryptAnswer", self._transport.call("POST", f"/v1/transit/{segment(name)}/encrypt", body, query={"namespace": namespace}, repeatable=repeatable))

    def transit_rewrap(self, name: str, body: T.TransitRewrapBody, *, namespace: str | None = None, repeatable: bool = False) -> T.TransitRewrapAnswer:
        """Rewrap with a key of Vault."""
        return cast("T.TransitRewrapAnswer", self._transport.call("POST", f"/v1/transit/{segment(name)}/rewrap", body, query={"namespace": namespace}, repeatable=repeatable))

    def transit_sign(self, name: str, body: T.TransitSignBody, *, namespace: str | None = None, repeatable: bool = False) -> T.TransitSignAnswer:
        """Sign with a key of Vault."""
        return cast("T.TransitSignAnswer", self._transport.call("POST", f"/v1/transit/{segment(name)}/sign", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_triggers(self, *, namespace: str | None = None, repeatable: bool = False) -> T.ListTriggersAnswer:
        """List triggers."""
        return cast("T.ListTriggersAnswer", self._transport.call("GET", "/v1/triggers", query={"namespace": namespace}, repeatable=repeatable))

    def get_trigger(self, name: str, *, namespace: str | None = None, repeatable: bool = False) -> T.Trigger:
        """Show a trigger."""
        return cast("T.Trigger", self._transport.call("GET", f"/v1/triggers/{segment(name)}", query={"namespace": namespace}, repeatable=repeatable))

    def set_trigger(self, name: str, body: T.SetTriggerBody, *, namespace: str | None = None, repeatable: bool = False) -> T.Trigger:
        """Make or replace a trigger."""
        return cast("T.Trigger", self._transport.call("POST", f"/v1/triggers/{segment(name)}", body, query={"namespace": namespace}, repeatable=repeatable))

    def remove_trigger(self, name: str, *, namespace: str | None = None, repeatable: bool = False) -> T.RemoveTriggerAnswer:
        """Remove a trigger."""
        return cast("T.RemoveTriggerAnswer", self._transport.call("POST", f"/v1/triggers/{segment(name)}/remove", query={"namespace": namespace}, repeatable=repeatable))

    def list_voters(self, *, namespace: str | None = None, repeatable: bool = False) -> T.ListVotersAnswer:
        """List voters with their weights."""
        return cast("T.ListVotersAnswer", self._transport.call("GET", "/v1/voters", query={"namespace": namespace}, repeatable=repeatable))

    def list_waiting(self, *, limit: int | None = None, cursor: str | None = None, repeatable: bool = False) -> T.ListWaitingAnswer:
        """List what waits for you, in all namespaces."""
        return cast("T.ListWaitingAnswer", self._transport.call("GET", "/v1/waiting", query={"limit": limit, "cursor": cursor}, repeatable=repeatable))

    def work(self, body: T.WorkBody, *, namespace: str | None = None, repeatable: bool = False) -> T.WorkAnswer:
        """Report results and take work."""
        return cast("T.WorkAnswer", self._transport.call("POST", "/v1/work", body, query={"namespace": namespace}, repeatable=repeatable))

    def report_attempt_changes(self, body: T.ReportAttemptChangesBody, *, namespace: str | None = None, repeatable: bool = False) -> T.ReportAttemptChangesAnswer:
        """Say what an attempt has changed so far."""
        return cast("T.ReportAttemptChangesAnswer", self._transport.call("POST", "/v1/work/changes", body, query={"namespace": namespace}, repeatable=repeatable))

    def fetch_messages(self, body: T.FetchMessagesBody, *, namespace: str | None = None, repeatable: bool = False) -> T.FetchMessagesAnswer:
        """Fetch messages for a working agent."""
        return cast("T.FetchMessagesAnswer", self._transport.call("POST", "/v1/work/conversation", body, query={"namespace": namespace}, repeatable=repeatable))

    def get_secret_fingerprints(self, *, namespace: str | None = None, repeatable: bool = False) -> T.GetSecretFingerprintsAnswer:
        """Get the fingerprints of secrets."""
        return cast("T.GetSecretFingerprintsAnswer", self._transport.call("GET", "/v1/work/fingerprints", query={"namespace": namespace}, repeatable=repeatable))

    def get_task_intents(self, body: T.GetTaskIntentsBody, *, namespace: str | None = None, repeatable: bool = False) -> T.GetTaskIntentsAnswer:
        """Get what other tasks of the run were asked for."""
        return cast("T.GetTaskIntentsAnswer", self._transport.call("POST", "/v1/work/intents", body, query={"namespace": namespace}, repeatable=repeatable))

    def get_attempt_knowledge(self, body: T.GetAttemptKnowledgeBody, *, namespace: str | None = None, repeatable: bool = False) -> T.GetAttemptKnowledgeAnswer:
        """Get what helps an attempt."""
        return cast("T.GetAttemptKnowledgeAnswer", self._transport.call("POST", "/v1/work/knowledge", body, query={"namespace": namespace}, repeatable=repeatable))

    def add_worker_log(self, body: T.AddWorkerLogBody, *, namespace: str | None = None, repeatable: bool = False) -> T.AddWorkerLogAnswer:
        """Add a worker's own lines to the server's log."""
        return cast("T.AddWorkerLogAnswer", self._transport.call("POST", "/v1/work/log", body, query={"namespace": namespace}, repeatable=repeatable))

    def report_outage(self, body: T.OutageReport, *, namespace: str | None = None, repeatable: bool = False) -> T.ReportOutageAnswer:
        """Wait for trouble outside the work."""
        return cast("T.ReportOutageAnswer", self._transport.call("POST", "/v1/work/outage", body, query={"namespace": namespace}, repeatable=repeatable))

    def claim_preview(self, *, namespace: str | None = None, repeatable: bool = False) -> None:
        """Claim the preview of a lease."""
        return cast("None", self._transport.call("POST", "/v1/work/preview", query={"namespace": namespace}, repeatable=repeatable))

    def report_progress(self, body: T.ReportProgressBody, *, namespace: str | None = None, repeatable: bool = False) -> dict[str, Any]:
        """Report what the author of a job is doing."""
        return cast("dict[str, Any]", self._transport.call("POST", "/v1/work/progress", body, query={"namespace": namespace}, repeatable=repeatable))

    def locate_repository(self, *, namespace: str | None = None, repeatable: bool = False) -> T.RepositoryState:
        """Find the repository of a lease."""
        return cast("T.RepositoryState", self._transport.call("GET", "/v1/work/repository", query={"namespace": namespace}, repeatable=repeatable))

    def receive_pack(self, body: bytes, *, namespace: str | None = None, repeatable: bool = False) -> bytes:
        """Push by git's protocol."""
        return cast("bytes", self._transport.call("POST", "/v1/work/repository/git-receive-pack", body, query={"namespace": namespace}, raw=True, repeatable=repeatable))

    def upload_pack(self, body: bytes, *, modules: int | None = None, namespace: str | None = None, repeatable: bool = False) -> bytes:
        """Fetch by git's protocol."""
        return cast("bytes", self._transport.call("POST", "/v1/work/repository/git-upload-pack", body, query={"modules": modules, "namespace": namespace}, raw=True, repeatable=repeatable))

    def find_incoming_commits(self, *, namespace: str | None = None, repeatable: bool = False) -> T.FindIncomingCommitsAnswer:
        """Find the commits of people that a goal lacks."""
        return cast("T.FindIncomingCommitsAnswer", self._transport.call("POST", "/v1/work/repository/incoming", query={"namespace": namespace}, repeatable=repeatable))

    def get_large_file(self, sha256: str, *, namespace: str | None = None, repeatable: bool = False) -> bytes:
        """Get a large file."""
        return cast("bytes", self._transport.call("GET", f"/v1/work/repository/lfs/{segment(sha256)}", query={"namespace": namespace}, raw=True, repeatable=repeatable))

    def put_large_file(self, sha256: str, body: bytes, *, namespace: str | None = None, repeatable: bool = False) -> None:
        """Store a large file."""
        return cast("None", self._transport.call("PUT", f"/v1/work/repository/lfs/{segment(sha256)}", body, query={"namespace": namespace}, repeatable=repeatable))

    def land_repository_merge(self, body: T.LandRepositoryMergeBody, *, namespace: str | None = None, repeatable: bool = False) -> T.LandRepositoryMergeAnswer:
        """Move the run's branch to a merge that has passed its check."""
        return cast("T.LandRepositoryMergeAnswer", self._transport.call("POST", "/v1/work/repository/merge", body, query={"namespace": namespace}, repeatable=repeatable))

    def receive_objects(self, body: bytes, *, namespace: str | None = None, repeatable: bool = False) -> dict[str, Any]:
        """Store the commit of a draft."""
        return cast("dict[str, Any]", self._transport.call("POST", "/v1/work/repository/objects", body, query={"namespace": namespace}, repeatable=repeatable))

    def show_repository_parts(self, *, namespace: str | None = None, repeatable: bool = False) -> None:
        """Bring a merge into each repository of its run."""
        return cast("None", self._transport.call("POST", "/v1/work/repository/parts", query={"namespace": namespace}, repeatable=repeatable))

    def list_repository_refs(self, *, tags: int | None = None, namespace: str | None = None, repeatable: bool = False) -> T.RepositoryState:
        """List the commits that a lease needs."""
        return cast("T.RepositoryState", self._transport.call("GET", "/v1/work/repository/refs", query={"tags": tags, "namespace": namespace}, repeatable=repeatable))

    def get_attempt_secrets(self, body: T.GetAttemptSecretsBody, *, namespace: str | None = None, repeatable: bool = False) -> T.GetAttemptSecretsAnswer:
        """Get the secrets of an attempt."""
        return cast("T.GetAttemptSecretsAnswer", self._transport.call("POST", "/v1/work/secrets", body, query={"namespace": namespace}, repeatable=repeatable))

    def get_attempt_voters(self, body: T.GetAttemptVotersBody, *, namespace: str | None = None, repeatable: bool = False) -> T.GetAttemptVotersAnswer:
        """Get the weights for the vote of an attempt."""
        return cast("T.GetAttemptVotersAnswer", self._transport.call("POST", "/v1/work/voters", body, query={"namespace": namespace}, repeatable=repeatable))

    def list_workflows(self, *, limit: int | None = None, cursor: str | None = None, namespace: str | None = None, repeatable: bool = False) -> T.ListWorkflowsAnswer:
        """List workflows."""
        return cast("T.ListWorkflowsAnswer", self._transport.call("GET", "/v1/workflows", query={"limit": limit, "cursor": cursor, "namespace": namespace}, repeatable=repeatable))

    def register_workflow(self, body: T.RegisterWorkflowBody, *, namespace: str | None = None, repeatable: bool = False) -> T.Registered:
        """Register a workflow."""
        return cast("T.Registered", self._transport.call("POST", "/v1/workflows", body, query={"namespace": namespace}, repeatable=repeatable))

    def resolve_workflow(self, body: T.ResolveWorkflowBody, *, namespace: str | None = None, repeatable: bool = False) -> T.ResolveWorkflowAnswer:
        """Find the version to start."""
        return cast("T.ResolveWorkflowAnswer", self._transport.call("POST", "/v1/workflows/resolve", body, query={"namespace": namespace}, repeatable=repeatable))

    def validate_workflow(self, body: T.ValidateWorkflowBody, *, namespace: str | None = None, repeatable: bool = False) -> T.ValidateWorkflowAnswer:
        """Check a workflow without registering it."""
        return cast("T.ValidateWorkflowAnswer", self._transport.call("POST", "/v1/workflows/validate", body, query={"namespace": namespace}, repeatable=repeatable))

    def get_workflow(self, name: str, *, version: int | None = None, namespace: str | None = None, repeatable: bool = False) -> T.WorkflowFull:
        """Show a workflow."""
        return cast("T.WorkflowFull", self._transport.call("GET", f"/v1/workflows/{segment(name)}", query={"version": version, "namespace": namespace}, repeatable=repeatable))
