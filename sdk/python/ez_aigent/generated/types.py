"""Made by scripts/reference from openapi.json and the catalogue of errors. Do not edit."""
from typing import Any, Literal, NotRequired, TypeAlias, TypedDict

ErrorCode = Literal[
    "ACCEPTANCE_UNTRIED",
    "ACCOUNT_NOT_FOUND",
    "ADDRESS_IN_USE",
    "ADDRESS_REFUSED",
    "AGENT_ASKED",
    "AGENT_BLOCKED",
    "AGENT_FAILED",
    "AGENT_LIMIT_REACHED",
    "AGENT_NOT_FOUND",
    "AGENT_NO_RESULT",
    "AGENT_PROGRAM_MISSING",
    "AGENT_SILENT",
    "AGENT_STUCK",
    "AGENT_TOKEN_LIMIT",
    "AGENT_TURN_LIMIT",
    "AGENT_TYPES_INVALID",
    "AGENT_TYPE_UNKNOWN",
    "APPROVAL_NOT_FOUND",
    "ARTIFACT_INVALID",
    "ATTEMPT_NOT_FOUND",
    "AUDIT_DAMAGED",
    "AUDIT_UNAVAILABLE",
    "BACKUP_DAMAGED",
    "BACKUP_FAILED",
    "BACKUP_NOT_FOUND",
    "BATCH_NOT_FOUND",
    "BLOB_DAMAGED",
    "BLOB_MISMATCH",
    "BLOB_NOT_FOUND",
    "BLOB_REFERENCES_FAILED",
    "BRANCH_CHECKED_OUT",
    "BUDGET_EXCEEDED",
    "CALL_CANCELLED",
    "CASSETTE_DAMAGED",
    "CASSETTE_MISS",
    "CERTIFICATE_INVALID",
    "CHANGE_OUTSIDE",
    "CHECK_REFUSED",
    "CLUSTER_MISMATCH",
    "CLUSTER_REFUSED",
    "CLUSTER_UNREACHABLE",
    "COMMAND_FAILED",
    "COMMAND_TIMEOUT",
    "CONCURRENCY_FULL",
    "CPU_LIMIT",
    "CREDENTIAL_NOT_FOUND",
    "CYPHER_INVALID",
    "CYPHER_LIMIT",
    "CYPHER_UNSUPPORTED",
    "DATA_DIR_LOCKED",
    "DATA_DIR_UNUSABLE",
    "DATA_MISMATCH",
    "DECRYPTION_FAILED",
    "DIALECT_UNSUPPORTED",
    "DISK_FULL",
    "DISK_LIMIT",
    "ENDPOINT_NOT_FOUND",
    "ENVIRONMENT_FAILED",
    "ENVIRONMENT_IN_USE",
    "ENVIRONMENT_NOT_FOUND",
    "EXPORT_DAMAGED",
    "EXPORT_NEWER",
    "EXPRESSION_COST",
    "EXPRESSION_FAILED",
    "EXPRESSION_INVALID",
    "FORGE_NOT_FOUND",
    "FORGE_REFUSED",
    "FORGE_UNKNOWN",
    "FORGE_UNREACHABLE",
    "GATEWAY_MISSING",
    "GIT_FAILED",
    "GOAL_NOT_MET",
    "HEADER_TOO_LARGE",
    "HISTORY_FAILED",
    "HOST_REFUSED",
    "IDEMPOTENCY_CONFLICT",
    "IDENTITY_PROVIDER_FAILED",
    "IDENTITY_STORE_FAILED",
    "IMPORT_CONFLICT",
    "INPUT_INVALID",
    "INTERNAL",
    "INVALID_ARGUMENT",
    "IO_FAILED",
    "JSON_INVALID",
    "KEY_INVALID",
    "KEY_UNKNOWN",
    "KNOWLEDGE_NOT_FOUND",
    "KNOWLEDGE_UNAVAILABLE",
    "KUBERNETES_FAILED",
    "LEASE_EXPIRED",
    "LEASE_STALE",
    "LOG_DAMAGED",
    "LOG_DISK_FULL",
    "LOG_FORMAT_NEWER",
    "LOG_GAP",
    "LOG_WRITE_FAILED",
    "MASTER_KEY_INVALID",
    "MCP_FAILED",
    "MEMBER_NOT_FOUND",
    "MEMORY_LIMIT",
    "MERGE_CONFLICT",
    "MESSAGE_NOT_FOUND",
    "METHOD_NOT_ALLOWED",
    "MFA_REQUIRED",
    "MIGRATION_REFUSED",
    "MODELS_CONFIG_INVALID",
    "MODEL_CONTEXT_FULL",
    "MODEL_DECLINED",
    "MODEL_KEY_REFUSED",
    "MODEL_NOT_ALLOWED",
    "MODEL_NOT_FOUND",
    "MODEL_RATE_LIMITED",
    "MODEL_REPLY_INVALID",
    "MODEL_REQUEST_REFUSED",
    "MODEL_STREAM_BROKEN",
    "MODEL_UNAVAILABLE",
    "MODEL_UNKNOWN",
    "NAMESPACE_NOT_FOUND",
    "NEEDS_LINUX",
    "NOTHING_TO_CHECK",
    "NOT_LEADER",
    "ORIGIN_REFUSED",
    "OUTCOME_UNKNOWN",
    "OUTPUT_INVALID",
    "OUTPUT_LIMIT",
    "OVERLOADED",
    "PAYLOAD_TOO_LARGE",
    "PERMISSION_DENIED",
    "PLAN_INVALID",
    "PRICES_INVALID",
    "PRICE_UNKNOWN",
    "PROCESS_LIMIT",
    "PRODUCT_FAILED",
    "PROOF_INVALID",
    "PROVIDER_ANSWER_INVALID",
    "PROVIDER_STREAM_CUT",
    "PULL_REQUEST_STUCK",
    "QUERY_NOT_FOUND",
    "QUEUE_FULL",
    "QUEUE_PAUSED",
    "QUEUE_PROTOCOL",
    "QUEUE_REFUSED",
    "QUEUE_TLS_FAILED",
    "QUEUE_UNREACHABLE",
    "QUORUM_NOT_REACHED",
    "RATE_LIMITED",
    "REJECTED",
    "REMOTE_REFUSED",
    "REMOTE_UNREACHABLE",
    "REPOSITORY_BUSY",
    "REPOSITORY_INVALID",
    "REQUEST_INVALID",
    "REQUEST_TIMEOUT",
    "REVIEW_NEEDED",
    "ROLLBACK_REFUSED",
    "RUN_NOT_FOUND",
    "SANDBOX_UNAVAILABLE",
    "SCHEDULE_NOT_FOUND",
    "SEALED_INPUT_REFUSED",
    "SECRET_IN_WORK",
    "SECRET_NOT_FOUND",
    "SECRET_STORE_FAILED",
    "SECURITY_CONFIG_INVALID",
    "SERVER_BUSY",
    "SERVER_UNREACHABLE",
    "SHUTTING_DOWN",
    "SIGNALS_FULL",
    "SIGNAL_NOT_FOUND",
    "SIGNATURE_INVALID",
    "SIGN_IN_FAILED",
    "SIGN_IN_MISSING",
    "SIGN_IN_THROTTLED",
    "SNAPSHOT_DAMAGED",
    "SPENDING_LIMIT_REACHED",
    "SUBMODULE_CHANGED",
    "SUB_WORKFLOW_TOO_DEEP",
    "TASK_CANCELLED",
    "TASK_NOT_FOUND",
    "TASK_TIMEOUT",
    "TEST_INVALID",
    "TEST_REVIEW_NEEDED",
    "TLS_FAILED",
    "TOKEN_FILE_UNSAFE",
    "TOPIC_NOT_FOUND",
    "TRIGGER_NOT_FOUND",
    "UNAUTHENTICATED",
    "VAULT_REFUSED",
    "VAULT_UNREACHABLE",
    "VERIFY_FAILED",
    "VERIFY_MISSING",
    "VERSION_BARRIER",
    "WORKFLOW_INVALID",
    "WORKFLOW_NOT_FOUND",
    "WORKFLOW_TOO_LARGE",
    "WORKSPACE_BUDGET",
    "WORK_OVERLAPS",
    "WRONG_STATE",
]
Account = TypedDict("Account", {
    "created_at": "str",
    "effective_roles": "list[str]",
    "ended": NotRequired["Ended"],
    "forge_logins": NotRequired["list[str]"],
    "groups": NotRequired["list[str]"],
    "invitation": NotRequired["str"],
    "kind": "Literal['person', 'service']",
    "link": NotRequired["str"],
    "name": "str",
    "principal": "str",
    "provider": NotRequired["str"],
    "roles": "list[str]",
    "second_factors": "list[Literal['totp', 'passkey']]",
    "state": "Literal['active', 'invited', 'disabled']",
})
Actions = TypedDict("Actions", {
    "actions": "list[str]",
    "refused": "dict[str, str]",
    "with_second_factor": "list[str]",
})
AddAccountBody = TypedDict("AddAccountBody", {
    "forge_logins": NotRequired["list[str]"],
    "kind": NotRequired["Literal['person', 'service']"],
    "name": "str",
    "roles": NotRequired["list[str]"],
})
AddAreaEdit = TypedDict("AddAreaEdit", {
    "edit": "Literal['add_area']",
    "id": "str",
    "title": "str",
    "requirements": "list[str]",
    "test": "str",
    "prompt": NotRequired["str"],
    "milestone": NotRequired["str"],
    "dependencies": NotRequired["list[str]"],
})
AddCommentBody = TypedDict("AddCommentBody", {
    "line": "int",
    "path": "str",
    "quote": NotRequired["str"],
    "task": "str",
    "text": "str",
})
AddFileEdit = TypedDict("AddFileEdit", {
    "edit": "Literal['add_file']",
    "path": "str",
    "text": NotRequired["str"],
})
AddForgeBody = TypedDict("AddForgeBody", {
    "api": NotRequired["str"],
    "name": NotRequired["str"],
    "namespaces": NotRequired["list[str]"],
    "repositories": NotRequired["list[str]"],
    "repository": NotRequired["str"],
    "token": "str",
    "type": NotRequired["Literal['github', 'gitlab', 'gitea', 'forgejo', 'jira', 'jira-dc', 'linear']"],
    "url": "str",
    "user": NotRequired["str"],
})
AddJobEdit = TypedDict("AddJobEdit", {
    "edit": "Literal['add_job']",
    "id": "str",
    "title": "str",
    "test": "str",
    "sections": NotRequired["list[str]"],
    "requirements": NotRequired["list[str]"],
    "takes": NotRequired["list[str]"],
    "prompt": NotRequired["str"],
    "dependencies": NotRequired["list[str]"],
})
AddLessonsAnswer = TypedDict("AddLessonsAnswer", {
    "items": "list[KnowledgeNode]",
    "next_cursor": "str | None",
})
AddLessonsBody = TypedDict("AddLessonsBody", {
    "repository": NotRequired["str"],
    "texts": "list[str]",
})
AddMilestoneEdit = TypedDict("AddMilestoneEdit", {
    "edit": "Literal['add_milestone']",
    "id": "str",
    "title": "str",
})
AddPasskeyBody = TypedDict("AddPasskeyBody", {
    "authenticator_data": "str",
    "client_data": "str",
    "id": "str",
    "label": NotRequired["str"],
})
AddRequirementEdit_Source = TypedDict("AddRequirementEdit_Source", {
    "file": "str",
    "line": "int",
    "text": "str",
})
AddRequirementEdit = TypedDict("AddRequirementEdit", {
    "edit": "Literal['add_requirement']",
    "id": "str",
    "text": "str",
    "how": NotRequired["str"],
    "milestone": NotRequired["str"],
    "check": NotRequired["str"],
    "accept": NotRequired["list[str]"],
    "test": NotRequired["str"],
    "already_holds": NotRequired["bool"],
    "written_by": NotRequired["str"],
    "has_held": NotRequired["bool"],
    "example": NotRequired["Literal['missing', 'passes', 'fails', 'impossible']"],
    "gradual": NotRequired["bool"],
    "source": NotRequired["AddRequirementEdit_Source"],
})
AddSilenceAnswer = TypedDict("AddSilenceAnswer", {
    "by": NotRequired["str"],
    "comment": NotRequired["str"],
    "id": NotRequired["int"],
    "labels": NotRequired["dict[str, Any]"],
    "until": NotRequired["str"],
})
AddSilenceBody = TypedDict("AddSilenceBody", {
    "comment": NotRequired["str"],
    "duration_s": NotRequired["int"],
    "labels": "dict[str, str]",
})
AddTaskEdit = TypedDict("AddTaskEdit", {
    "edit": "Literal['add_task']",
    "id": "str",
    "title": NotRequired["str"],
    "prompt": NotRequired["str"],
    "run": NotRequired["str"],
    "requirements": NotRequired["list[str]"],
    "verify": NotRequired["str"],
    "dependencies": NotRequired["list[str]"],
    "skeleton": NotRequired["bool"],
    "replaces": NotRequired["str"],
    "milestone": NotRequired["str"],
    "agent": NotRequired["str"],
    "size": NotRequired["Literal['small', 'medium', 'large']"],
    "review": NotRequired["bool"],
    "candidates": NotRequired["int"],
    "budget_usd": NotRequired["float"],
})
AddWorkerLogAnswer = TypedDict("AddWorkerLogAnswer", {
    "taken": NotRequired["int"],
})
AddWorkerLogBody = TypedDict("AddWorkerLogBody", {
    "dropped": NotRequired["int"],
    "lines": NotRequired["list[dict[str, Any]]"],
    "worker": "str",
})
Agent_Subscription_1 = TypedDict("Agent_Subscription_1", {
    "agents": NotRequired["int"],
    "owner": NotRequired["str"],
    "shared_with": NotRequired["list[str]"],
})
Agent = TypedDict("Agent", {
    "account": NotRequired["str"],
    "capabilities": NotRequired["list[str]"],
    "capacity": "int",
    "completed": NotRequired["int"],
    "failed": NotRequired["int"],
    "held_by": NotRequired["Pause | None"],
    "id": "str",
    "merges": NotRequired["bool"],
    "model": NotRequired["str"],
    "name": "str",
    "of_caller": NotRequired["bool"],
    "registered_at": NotRequired["str | None"],
    "rests_until": NotRequired["str | None"],
    "running": "int",
    "serves_caller": NotRequired["bool"],
    "serves_issues": NotRequired["bool"],
    "state": "Literal['idle', 'working', 'full']",
    "subscription": NotRequired["Agent_Subscription_1 | None"],
    "type": "str",
})
AgentQuestion = TypedDict("AgentQuestion", {
    "asked_at": "str",
    "choices": "list[str]",
    "default": "str | None",
    "due_at": "str | None",
    "number": "int",
    "owner": NotRequired["str | None"],
    "run": NotRequired["str"],
    "task": NotRequired["str"],
    "text": "str",
    "workflow": NotRequired["str"],
})
AnswerGapEdit = TypedDict("AnswerGapEdit", {
    "edit": "Literal['answer_gap']",
    "id": "str",
    "requirement": NotRequired["str"],
    "reason": "str",
})
AnswerQuestionAnswer = TypedDict("AnswerQuestionAnswer", {
    "number": "int",
    "run": "str",
    "task": "str",
})
AnswerQuestionBody = TypedDict("AnswerQuestionBody", {
    "question": NotRequired["int"],
    "text": "str",
})
ApiKey = TypedDict("ApiKey", {
    "account": "str",
    "created_at": "str",
    "expires_at": "str",
    "id": "str",
    "key": NotRequired["str"],
    "label": "str",
    "replaced_by": NotRequired["str"],
    "scopes": "list[str]",
    "state": "Literal['active', 'replaced', 'expired']",
    "suspended": NotRequired["str"],
})
AppendLogAnswer = TypedDict("AppendLogAnswer", {
    "size": "int",
    "truncated": "bool",
})
AppliedJob = TypedDict("AppliedJob", {
    "apply": "ApplyState",
    "branch": NotRequired["str"],
    "commit": NotRequired["str"],
    "job": "str",
    "run": "str",
})
AppliedJobs = TypedDict("AppliedJobs", {
    "items": "list[AppliedJob]",
    "notes": "list[str]",
})
ApplyReadyJobsBody = TypedDict("ApplyReadyJobsBody", {
    "branch": "str",
    "commit": NotRequired["bool"],
    "only": NotRequired["list[str]"],
    "repository": "str",
    "unchecked": NotRequired["bool"],
})
ApplyRunBody = TypedDict("ApplyRunBody", {
    "branch": "str",
    "commit": NotRequired["bool"],
    "drop_lines": NotRequired["bool"],
    "unchecked": NotRequired["bool"],
})
ApplyState = TypedDict("ApplyState", {
    "at": "str",
    "branch": "str",
    "check": "str | None",
    "commit": "str | None",
    "dropped": "list[str]",
    "notes": "list[str]",
    "phase": "Literal['checking', 'resolving', 'applied', 'refused', 'needs_consent']",
    "tests": "int | None",
    "text": "str",
})
Approval_Error_1 = TypedDict("Approval_Error_1", {
    "code": NotRequired["str"],
    "message": NotRequired["str"],
})
Approval = TypedDict("Approval", {
    "conflict": NotRequired["str | None"],
    "error": NotRequired["Approval_Error_1 | None"],
    "kind": "Literal['approval', 'conflict', 'failure']",
    "message": "str",
    "owner": NotRequired["str | None"],
    "resolver": NotRequired["Resolution | None"],
    "role": "str",
    "run": "str",
    "task": "str",
    "workflow": "str",
})
ApproveTaskBody = TypedDict("ApproveTaskBody", {
    "comment": NotRequired["str"],
})
Artifact = TypedDict("Artifact", {
    "name": "str",
    "sha256": "str",
    "size": NotRequired["int"],
})
Attempt_Error_1 = TypedDict("Attempt_Error_1", {
    "code": NotRequired["str"],
    "message": NotRequired["str"],
})
Attempt = TypedDict("Attempt", {
    "agent": NotRequired["str | None"],
    "error": NotRequired["Attempt_Error_1 | None"],
    "exit_code": NotRequired["int | None"],
    "finished_at": NotRequired["str | None"],
    "number": "int",
    "started_at": NotRequired["str | None"],
    "state": "str",
})
BackfillScheduleAnswer = TypedDict("BackfillScheduleAnswer", {
    "at_once": "bool",
    "count": "int",
    "instants": "list[str]",
    "name": "str",
    "preview": "bool",
})
BackfillScheduleBody = TypedDict("BackfillScheduleBody", {
    "at_once": NotRequired["bool"],
    "from": "str",
    "preview": NotRequired["bool"],
    "to": "str",
})
Backup = TypedDict("Backup", {
    "added_bytes": NotRequired["int"],
    "bytes": NotRequired["int"],
    "damage": NotRequired["str"],
    "encrypted": NotRequired["bool"],
    "id": "str",
    "items": NotRequired["int"],
    "kind": NotRequired["Literal['server', 'cluster']"],
    "left_out": NotRequired["list[str]"],
    "notes": NotRequired["list[str]"],
    "reason": NotRequired["str"],
    "source": NotRequired["str"],
    "taken_at": NotRequired["str"],
    "took_ms": NotRequired["int"],
    "version": NotRequired["str"],
})
BackupJob_Error = TypedDict("BackupJob_Error", {
    "code": "str",
    "hint": "str",
    "message": "str",
})
BackupJob = TypedDict("BackupJob", {
    "backup": NotRequired["Backup"],
    "error": NotRequired["BackupJob_Error"],
    "id": "str",
    "location": "str",
    "reason": "str",
    "state": "Literal['waiting', 'running', 'succeeded', 'failed']",
})
Backups = TypedDict("Backups", {
    "every_ms": "int",
    "items": "list[Backup]",
    "jobs": "list[BackupJob]",
    "location": "str | None",
})
Batch_Error_1 = TypedDict("Batch_Error_1", {
    "code": NotRequired["str"],
    "message": NotRequired["str"],
})
Batch = TypedDict("Batch", {
    "action": "str",
    "batch": NotRequired["str"],
    "done": NotRequired["int"],
    "error": NotRequired["Batch_Error_1 | None"],
    "examined": "int",
    "failures": NotRequired["list[dict[str, Any]]"],
    "filter": "str",
    "finished_at": NotRequired["str | None"],
    "matched": "int",
    "namespace": NotRequired["str"],
    "not_evaluated": NotRequired["int"],
    "refused": NotRequired["int"],
    "runs": NotRequired["list[dict[str, Any]]"],
    "started_at": NotRequired["str"],
    "started_by": NotRequired["str"],
    "state": NotRequired["Literal['running', 'done', 'ended_early']"],
    "where": NotRequired["dict[str, Any]"],
})
BeginAtProviderAnswer = TypedDict("BeginAtProviderAnswer", {
    "ticket": "str",
    "url": "str",
})
BeginAtProviderBody = TypedDict("BeginAtProviderBody", {
    "mfa": NotRequired["bool"],
    "provider": "str",
    "terminal": NotRequired["bool"],
})
BeginForDeviceAnswer = TypedDict("BeginForDeviceAnswer", {
    "interval_s": "int",
    "path": NotRequired["str"],
    "ticket": "str",
    "url": "str",
    "user_code": "str",
})
BeginForDeviceBody = TypedDict("BeginForDeviceBody", {
    "mfa": NotRequired["bool"],
    "provider": NotRequired["str"],
})
CancelRunBody = TypedDict("CancelRunBody", {
    "comment": NotRequired["str"],
})
CancelTaskBody = TypedDict("CancelTaskBody", {
    "comment": NotRequired["str"],
})
Cancelled = TypedDict("Cancelled", {
    "attempt": "int",
    "fence": "int",
    "reason": "str",
    "run": "str",
    "task": "str",
})
ChallengePasskeyAnswer = TypedDict("ChallengePasskeyAnswer", {
    "challenge": "str",
})
ChangeGoalAnswer = TypedDict("ChangeGoalAnswer", {
    "change": "int",
    "run": "str",
})
ChangeGoalBody = TypedDict("ChangeGoalBody", {
    "text": "str",
    "yes": NotRequired["bool"],
})
ChangeOwnPasswordBody = TypedDict("ChangeOwnPasswordBody", {
    "current": "str",
    "password": "str",
})
ChangeRequirementEdit = TypedDict("ChangeRequirementEdit", {
    "edit": "Literal['change_requirement']",
    "id": "str",
    "text": "str",
    "how": NotRequired["str"],
    "check": NotRequired["str"],
    "accept": NotRequired["list[str]"],
    "test": NotRequired["str"],
    "already_holds": NotRequired["bool"],
})
Changes_Files_Item = TypedDict("Changes_Files_Item", {
    "added": "int",
    "binary": "bool",
    "blob": NotRequired["str | None"],
    "old_path": "str | None",
    "patch": "str | None",
    "path": "str",
    "removed": "int",
    "status": "Literal['A', 'M', 'D', 'R', 'C', 'T']",
})
Changes = TypedDict("Changes", {
    "added": "int",
    "files": "list[Changes_Files_Item]",
    "from": "str | None",
    "merged": "bool",
    "more_files": "int",
    "removed": "int",
    "run": "str",
    "task": "str | None",
    "to": "str | None",
})
CheckForgesBody = TypedDict("CheckForgesBody", {
    "needs_writers": NotRequired["bool"],
    "purpose": NotRequired["Literal['issues', 'tickets', 'reviews', 'push']"],
    "repository": NotRequired["str"],
})
CheckModelsAnswer_Items_Item = TypedDict("CheckModelsAnswer_Items_Item", {
    "advice": NotRequired["str"],
    "text": NotRequired["str"],
})
CheckModelsAnswer = TypedDict("CheckModelsAnswer", {
    "items": NotRequired["list[CheckModelsAnswer_Items_Item]"],
    "next_cursor": NotRequired["None"],
})
CheckModelsBody = TypedDict("CheckModelsBody", {
    "models": NotRequired["list[str]"],
})
CheckPolicyAnswer_Changes_Item = TypedDict("CheckPolicyAnswer_Changes_Item", {
    "action": "str",
    "allowed": "bool",
    "count": "int",
    "namespace": "str",
    "principal": "str",
    "reason": "str",
    "resource": "str",
})
CheckPolicyAnswer = TypedDict("CheckPolicyAnswer", {
    "changes": "list[CheckPolicyAnswer_Changes_Item]",
    "newly_allowed": "int",
    "newly_denied": "int",
    "requests": "int",
})
CheckPolicyBody = TypedDict("CheckPolicyBody", {
    "source": NotRequired["str"],
})
Cluster_Members_Item = TypedDict("Cluster_Members_Item", {
    "applied": "int",
    "name": "str",
    "role": "Literal['leader', 'follower', 'away']",
    "semantics": "int",
    "trouble": "str",
    "url": "str",
    "version": "str",
})
Cluster = TypedDict("Cluster", {
    "blobs": NotRequired["str"],
    "enabled": "bool",
    "epoch": NotRequired["int"],
    "id": NotRequired["str"],
    "leader": NotRequired["str"],
    "members": "list[Cluster_Members_Item]",
    "semantics": NotRequired["int"],
    "store": NotRequired["str"],
    "warnings": NotRequired["list[str]"],
})
ConfirmTotpAnswer = TypedDict("ConfirmTotpAnswer", {
    "recovery_codes": "list[str]",
})
ConfirmTotpBody = TypedDict("ConfirmTotpBody", {
    "code": "str",
    "ticket": "str",
})
CostGroup = TypedDict("CostGroup", {
    "cost_microusd": "int",
    "name": "str | None",
    "runs": "int",
})
CreateApiKeyBody = TypedDict("CreateApiKeyBody", {
    "account": "str",
    "label": NotRequired["str"],
    "scopes": NotRequired["list[str]"],
    "ttl_s": NotRequired["int"],
})
CreateForgeLabelAnswer = TypedDict("CreateForgeLabelAnswer", {
    "created": "bool",
})
CreateForgeLabelBody = TypedDict("CreateForgeLabelBody", {
    "name": "str",
    "repository": "str",
})
CreatePlanAnswer = TypedDict("CreatePlanAnswer", {
    "answers": "int",
    "estimate": "dict[str, Any]",
    "name": "str",
    "planner": "str",
    "planning_cost_microusd": "int",
    "source": "str",
    "summary": "str",
})
CreatePlanBody = TypedDict("CreatePlanBody", {
    "agent": NotRequired["str"],
    "description": "str",
    "template": NotRequired["Literal['saas']"],
})
DeadLetter_History_Item = TypedDict("DeadLetter_History_Item", {
    "at": "str",
    "reason": "str",
})
DeadLetter = TypedDict("DeadLetter", {
    "attempts": "int",
    "died_at": "str",
    "group": "str",
    "history": "list[DeadLetter_History_Item]",
    "message": "Message",
    "namespace": "str",
    "number": "int",
    "reason": "str",
    "topic": "str",
})
DecideConsentAnswer = TypedDict("DecideConsentAnswer", {
    "url": "str",
})
DecideConsentBody = TypedDict("DecideConsentBody", {
    "allow": NotRequired["bool"],
    "ticket": "str",
})
DecideTerminalBody = TypedDict("DecideTerminalBody", {
    "code": "str",
    "confirm": NotRequired["bool"],
})
DecidedWork = TypedDict("DecidedWork", {
    "branch": "str",
    "commit": "str",
    "run": "str",
})
DeleteScheduleAnswer = TypedDict("DeleteScheduleAnswer", {
    "deleted": NotRequired["bool"],
    "name": NotRequired["str"],
})
Delivery = TypedDict("Delivery", {
    "attempt": "int",
    "delay_ms": NotRequired["int"],
    "headers": NotRequired["dict[str, str]"],
    "id": "str",
    "key": NotRequired["str"],
    "namespace": "str",
    "payload": NotRequired["str"],
    "payload_base64": NotRequired["str"],
    "priority": "Literal['critical', 'high', 'normal', 'low', 'deferred']",
    "published_at": "str",
    "tag": "str",
    "topic": "str",
    "ttl_ms": NotRequired["int"],
})
DiscardDeadLettersAnswer = TypedDict("DiscardDeadLettersAnswer", {
    "discarded": "int",
})
DiscardDeadLettersBody = TypedDict("DiscardDeadLettersBody", {
    "all": NotRequired["bool"],
    "group": NotRequired["str"],
    "limit": NotRequired["int"],
    "numbers": NotRequired["list[int]"],
    "reason": NotRequired["str"],
    "topic": NotRequired["str"],
})
DiscardRunBody = TypedDict("DiscardRunBody", {
    "job": NotRequired["bool"],
    "restore": NotRequired["bool"],
})
DismissFindingAnswer = TypedDict("DismissFindingAnswer", {
    "dismissed": "bool",
    "key": "str",
})
DismissFindingBody = TypedDict("DismissFindingBody", {
    "dismissed": NotRequired["bool"],
    "key": "str",
})
DropRequirementEdit = TypedDict("DropRequirementEdit", {
    "edit": "Literal['drop_requirement']",
    "id": "str",
    "reason": "str",
})
DropTaskEdit = TypedDict("DropTaskEdit", {
    "edit": "Literal['drop_task']",
    "id": "str",
    "reason": "str",
})
EditGoalAnswer = TypedDict("EditGoalAnswer", {
    "lines": "list[str]",
    "preview": "bool",
    "run": "str",
})
EditGoalBody = TypedDict("EditGoalBody", {
    "edits": "list[dict[str, Any]]",
    "preview": NotRequired["bool"],
    "reason": NotRequired["str"],
})
EditLessonBody = TypedDict("EditLessonBody", {
    "text": "str",
})
Ended_ApiKeys_Item = TypedDict("Ended_ApiKeys_Item", {
    "account": NotRequired["str"],
    "id": NotRequired["str"],
    "label": NotRequired["str"],
})
Ended_GatewayKeys_Item = TypedDict("Ended_GatewayKeys_Item", {
    "id": NotRequired["str"],
    "namespace": NotRequired["str"],
    "provider": NotRequired["str"],
})
Ended_Schedules_Item = TypedDict("Ended_Schedules_Item", {
    "name": NotRequired["str"],
    "namespace": NotRequired["str"],
})
Ended_Triggers_Item = TypedDict("Ended_Triggers_Item", {
    "name": NotRequired["str"],
    "namespace": NotRequired["str"],
})
Ended = TypedDict("Ended", {
    "api_keys": "list[Ended_ApiKeys_Item]",
    "gateway_keys": "list[Ended_GatewayKeys_Item]",
    "invitations": "list[str]",
    "join_tokens": "list[str]",
    "kept_accounts": "list[str]",
    "kept_workers": "list[str]",
    "problem": NotRequired["str"],
    "schedules": "list[Ended_Schedules_Item]",
    "triggers": "list[Ended_Triggers_Item]",
})
ExplainDecisionAnswer = TypedDict("ExplainDecisionAnswer", {
    "allowed": "bool",
    "needs_second_factor": "bool",
    "reason": "str",
})
ExplainDecisionBody = TypedDict("ExplainDecisionBody", {
    "action": "str",
    "address": NotRequired["str"],
    "groups": NotRequired["list[str]"],
    "principal": NotRequired["str"],
    "roles": NotRequired["list[str]"],
    "started_by": NotRequired["str"],
    "workflow": NotRequired["str"],
})
ExportedRun = TypedDict("ExportedRun", {
    "attempts": NotRequired["list[dict[str, Any]]"],
    "blobs": NotRequired["list[str]"],
    "live": "bool",
    "namespace": NotRequired["str"],
    "origin": "str",
    "record": "str",
    "run": "str",
    "state": NotRequired["str"],
    "version": "int",
    "workflow": "str",
})
FetchMessagesAnswer = TypedDict("FetchMessagesAnswer", {
    "calls": "int",
    "held": "bool",
    "said": "list[Said]",
    "server": "int",
    "spare_microusd": NotRequired["int"],
    "under_way": "int",
    "until_deadline_ms": NotRequired["int"],
})
FetchMessagesBody = TypedDict("FetchMessagesBody", {
    "guest": NotRequired["bool"],
    "heard": NotRequired["int"],
    "hold": NotRequired["bool"],
    "key": "str",
    "silence": NotRequired["str"],
    "steerable": NotRequired["bool"],
    "taken_by": NotRequired["str"],
})
File = TypedDict("File", {
    "mode": NotRequired["int"],
    "path": "str",
    "sha256": "str",
})
FindIncomingCommitsAnswer = TypedDict("FindIncomingCommitsAnswer", {
    "base": NotRequired["str"],
    "base_problem": NotRequired["str"],
    "branch": NotRequired["str"],
    "commit": NotRequired["str"],
    "contained": NotRequired["list[dict[str, Any]]"],
    "head": NotRequired["str"],
    "kind": NotRequired["Literal['branch', 'earlier', 'base']"],
    "more": NotRequired["bool"],
    "name": NotRequired["str"],
    "not_here": NotRequired["bool"],
    "offered": NotRequired["str"],
})
FinishAtProviderBody = TypedDict("FinishAtProviderBody", {
    "code": "str",
    "iss": NotRequired["str"],
    "provider": "str",
    "state": "str",
    "ticket": "str",
})
FinishForDeviceBody = TypedDict("FinishForDeviceBody", {
    "ticket": "str",
})
FollowUpAnswer = TypedDict("FollowUpAnswer", {
    "base": "str",
    "created": "bool",
    "notes": NotRequired["list[str]"],
    "run": "str",
})
FollowUpBody_Files_Item = TypedDict("FollowUpBody_Files_Item", {
    "name": "str",
    "sha256": "str",
})
FollowUpBody = TypedDict("FollowUpBody", {
    "agent": NotRequired["str"],
    "checkout": NotRequired["str"],
    "cost_budget": NotRequired["float"],
    "deadline": NotRequired["str"],
    "files": NotRequired["list[FollowUpBody_Files_Item]"],
    "network": NotRequired["list[str]"],
    "optimizer": NotRequired["str"],
    "task": NotRequired["str"],
    "text": NotRequired["str"],
    "without_agents": NotRequired["bool"],
})
ForgeReport_Findings_Item = TypedDict("ForgeReport_Findings_Item", {
    "advice": "str",
    "subject": "str",
    "text": "str",
    "verdict": "Literal['ok', 'notice', 'bad']",
})
ForgeReport = TypedDict("ForgeReport", {
    "account": NotRequired["str"],
    "findings": "list[ForgeReport_Findings_Item]",
    "healthy": "bool",
    "name": NotRequired["str"],
    "repository": NotRequired["str"],
})
ForgeSource_States = TypedDict("ForgeSource_States", {
    "done": NotRequired["str"],
    "failed": NotRequired["str"],
    "review": NotRequired["str"],
    "started": NotRequired["str"],
})
ForgeSource = TypedDict("ForgeSource", {
    "allow": NotRequired["list[str]"],
    "assignee": NotRequired["str"],
    "branch": NotRequired["str"],
    "cron": NotRequired["str"],
    "label": NotRequired["str"],
    "on": "Literal['label', 'assignment', 'state', 'pull_request', 'push', 'schedule']",
    "per_day": NotRequired["int"],
    "repository": "str",
    "since": NotRequired["str"],
    "state": NotRequired["str"],
    "states": NotRequired["ForgeSource_States"],
    "tracker": NotRequired["str"],
})
ForgetKnowledgeAnswer = TypedDict("ForgetKnowledgeAnswer", {
    "forgotten": "str",
})
ForgetKnowledgeBody = TypedDict("ForgetKnowledgeBody", {
    "id": NotRequired["str"],
    "repository": NotRequired["str"],
})
FoundByClient_Change = TypedDict("FoundByClient_Change", {
    "base": "str",
    "commit": "str",
    "description": NotRequired["str"],
    "guessed_base": NotRequired["bool"],
    "name": NotRequired["str"],
    "title": NotRequired["str"],
    "untrusted": NotRequired["bool"],
})
FoundByClient = TypedDict("FoundByClient", {
    "agent": NotRequired["str"],
    "change": NotRequired["FoundByClient_Change"],
    "check": NotRequired["str"],
})
GatewayKey = TypedDict("GatewayKey", {
    "budget_microusd": "int",
    "created_by": "str",
    "expires_at": "str",
    "id": "str",
    "key": NotRequired["str"],
    "models": "list[str]",
    "namespace": "str",
    "provider": "str",
    "used_microusd": "int",
})
GenerateGatewayKeyBody = TypedDict("GenerateGatewayKeyBody", {
    "budget_microusd": NotRequired["int"],
    "models": NotRequired["list[str]"],
    "provider": "str",
    "ttl_s": NotRequired["int"],
})
GetAttemptKnowledgeAnswer = TypedDict("GetAttemptKnowledgeAnswer", {
    "blank": NotRequired["bool"],
    "given": "list[str]",
    "text": "str",
})
GetAttemptKnowledgeBody = TypedDict("GetAttemptKnowledgeBody", {
    "key": "str",
    "search": NotRequired["Literal['', 'solutions', 'lessons']"],
    "text": NotRequired["str"],
})
GetAttemptSecretsAnswer = TypedDict("GetAttemptSecretsAnswer", {
    "secrets": "dict[str, dict[str, str]]",
})
GetAttemptSecretsBody = TypedDict("GetAttemptSecretsBody", {
    "key": "str",
})
GetAttemptVotersAnswer = TypedDict("GetAttemptVotersAnswer", {
    "items": NotRequired["list[Voter]"],
})
GetAttemptVotersBody = TypedDict("GetAttemptVotersBody", {
    "fence": "int",
})
GetConversationAnswer = TypedDict("GetConversationAnswer", {
    "attempt": "int",
    "items": "list[Said]",
    "question": "AgentQuestion | None",
    "silence": "str | None",
    "state": "str",
    "taken_by": "str | None",
})
GetCostReportAnswer = TypedDict("GetCostReportAnswer", {
    "before": "str",
    "by_day": "list[CostGroup]",
    "by_person": "list[CostGroup]",
    "by_repository": "list[CostGroup]",
    "cost_microusd": "int",
    "from": "str",
    "runs": "int",
    "zone": "str",
})
GetCostsAnswer_Items_Item = TypedDict("GetCostsAnswer_Items_Item", {
    "cache_read_tokens": NotRequired["int"],
    "cache_write_tokens": NotRequired["int"],
    "calls": NotRequired["int"],
    "cost_microusd": NotRequired["int"],
    "failed_calls": NotRequired["int"],
    "input_tokens": NotRequired["int"],
    "key": NotRequired["str"],
    "model": NotRequired["str"],
    "namespace": NotRequired["str | None"],
    "output_tokens": NotRequired["int"],
    "provider": NotRequired["str"],
    "replayed": NotRequired["bool"],
    "source": NotRequired["Literal['gateway', 'agent', 'unsettled', 'child', 'subscription', 'extra_usage']"],
    "subscription_microusd": NotRequired["int"],
    "unconfirmed_microusd": NotRequired["int"],
})
GetCostsAnswer = TypedDict("GetCostsAnswer", {
    "cache_read_tokens": NotRequired["int"],
    "cache_write_tokens": NotRequired["int"],
    "calls": NotRequired["int"],
    "cost_microusd": NotRequired["int"],
    "failed_calls": NotRequired["int"],
    "input_tokens": NotRequired["int"],
    "items": NotRequired["list[GetCostsAnswer_Items_Item]"],
    "output_tokens": NotRequired["int"],
    "subscription_microusd": NotRequired["int"],
    "unconfirmed_microusd": NotRequired["int"],
})
GetEncryptionAnswer_Keys_Item = TypedDict("GetEncryptionAnswer_Keys_Item", {
    "created_at": "str",
    "number": "int",
})
GetEncryptionAnswer = TypedDict("GetEncryptionAnswer", {
    "enabled": "bool",
    "keys": "list[GetEncryptionAnswer_Keys_Item]",
})
GetFleetHealthAnswer = TypedDict("GetFleetHealthAnswer", {
    "events": "list[HealthFinding]",
    "findings": "list[HealthFinding]",
    "needs_person": "bool",
})
GetHandoverAnswer_Merge_1 = TypedDict("GetHandoverAnswer_Merge_1", {
    "files": "list[str]",
    "into": "str",
    "state": "Literal['fast_forward', 'clean', 'conflicts', 'applied', 'checked_out']",
})
GetHandoverAnswer = TypedDict("GetHandoverAnswer", {
    "branch_has_more": "bool",
    "branch_is_behind": "bool",
    "deploy": NotRequired["list[str]"],
    "has_product": "bool",
    "merge": "GetHandoverAnswer_Merge_1 | None",
    "notes": "list[str]",
    "update": NotRequired["list[str]"],
})
GetHealthAnswer = TypedDict("GetHealthAnswer", {
    "status": "str",
})
GetOpenapiAnswer: TypeAlias = "dict[str, Any]"
GetReadinessAnswer = TypedDict("GetReadinessAnswer", {
    "status": "str",
})
GetReportAnswer_Figures_Item = TypedDict("GetReportAnswer_Figures_Item", {
    "method": NotRequired["str"],
    "name": NotRequired["str"],
    "title": NotRequired["str"],
    "unit": NotRequired["str"],
    "value": NotRequired["float"],
})
GetReportAnswer_LeftOut_Item = TypedDict("GetReportAnswer_LeftOut_Item", {
    "name": NotRequired["str"],
    "title": NotRequired["str"],
    "why": NotRequired["str"],
})
GetReportAnswer = TypedDict("GetReportAnswer", {
    "figures": NotRequired["list[GetReportAnswer_Figures_Item]"],
    "from": NotRequired["str"],
    "left_out": NotRequired["list[GetReportAnswer_LeftOut_Item]"],
    "more_runs": NotRequired["bool"],
    "runs": NotRequired["int"],
    "to": NotRequired["str"],
})
GetRunCostsAnswer_Items_Item = TypedDict("GetRunCostsAnswer_Items_Item", {
    "agent": NotRequired["str | None"],
    "cache_read_tokens": NotRequired["int"],
    "cache_write_tokens": NotRequired["int"],
    "calls": NotRequired["int"],
    "cost_microusd": NotRequired["int"],
    "failed_calls": NotRequired["int"],
    "input_tokens": NotRequired["int"],
    "key": NotRequired["str"],
    "model": NotRequired["str"],
    "output_tokens": NotRequired["int"],
    "provider": NotRequired["str"],
    "replayed": NotRequired["bool"],
    "role": NotRequired["str | None"],
    "source": NotRequired["Literal['gateway', 'agent', 'unsettled', 'child', 'subscription', 'extra_usage']"],
    "subscription_microusd": NotRequired["int"],
    "task": NotRequired["str | None"],
    "unconfirmed_microusd": NotRequired["int"],
})
GetRunCostsAnswer = TypedDict("GetRunCostsAnswer", {
    "budget_microusd": NotRequired["int | None"],
    "cache_read_tokens": NotRequired["int"],
    "cache_write_tokens": NotRequired["int"],
    "calls": NotRequired["int"],
    "cost_microusd": NotRequired["int"],
    "extra_usage_microusd": NotRequired["int"],
    "failed_calls": NotRequired["int"],
    "input_tokens": NotRequired["int"],
    "items": NotRequired["list[GetRunCostsAnswer_Items_Item]"],
    "output_tokens": NotRequired["int"],
    "reserved_microusd": NotRequired["int"],
    "run": NotRequired["str"],
    "state": NotRequired["str"],
    "subscription_microusd": NotRequired["int"],
    "unconfirmed_microusd": NotRequired["int"],
    "unsettled_microusd": NotRequired["int"],
})
GetRunForecastAnswer_RestsOn_Item = TypedDict("GetRunForecastAnswer_RestsOn_Item", {
    "agent": NotRequired["str"],
    "attempts_seen": NotRequired["int"],
    "cost_microusd": NotRequired["int"],
    "open": NotRequired["int"],
    "task": NotRequired["str"],
    "time_ms": NotRequired["int"],
    "unknown": NotRequired["str"],
})
GetRunForecastAnswer = TypedDict("GetRunForecastAnswer", {
    "budget_microusd": NotRequired["int | None"],
    "deadline_in_ms": NotRequired["int | None"],
    "likely_microusd": NotRequired["int"],
    "likely_ms": NotRequired["int"],
    "rests_on": NotRequired["list[GetRunForecastAnswer_RestsOn_Item]"],
    "run": NotRequired["str"],
    "spent_microusd": NotRequired["int"],
    "state": NotRequired["str"],
    "workers_coming": NotRequired["bool"],
    "worst_in_ten_microusd": NotRequired["int"],
    "worst_in_ten_ms": NotRequired["int"],
})
GetRunProofAnswer = TypedDict("GetRunProofAnswer", {
    "envelope": NotRequired["dict[str, Any]"],
    "public_key": NotRequired["str"],
})
GetRunTraceAnswer_CostByModel_Item = TypedDict("GetRunTraceAnswer_CostByModel_Item", {
    "cost_microusd": NotRequired["int"],
    "model": NotRequired["str"],
})
GetRunTraceAnswer_CostByTask_Item = TypedDict("GetRunTraceAnswer_CostByTask_Item", {
    "cost_microusd": NotRequired["int"],
    "task": NotRequired["str"],
})
GetRunTraceAnswer_CriticalPath_Item_Time_Item = TypedDict("GetRunTraceAnswer_CriticalPath_Item_Time_Item", {
    "duration_us": NotRequired["int"],
    "step": NotRequired["str"],
})
GetRunTraceAnswer_CriticalPath_Item = TypedDict("GetRunTraceAnswer_CriticalPath_Item", {
    "duration_us": NotRequired["int"],
    "offset_us": NotRequired["int"],
    "task": NotRequired["str"],
    "time": NotRequired["list[GetRunTraceAnswer_CriticalPath_Item_Time_Item]"],
})
GetRunTraceAnswer_Spans_Item = TypedDict("GetRunTraceAnswer_Spans_Item", {
    "attributes": NotRequired["dict[str, Any]"],
    "depth": NotRequired["int"],
    "duration_us": NotRequired["int"],
    "error": NotRequired["str | None"],
    "id": NotRequired["str"],
    "name": NotRequired["str"],
    "parent": NotRequired["str | None"],
    "start_us": NotRequired["int"],
})
GetRunTraceAnswer_Time_Item = TypedDict("GetRunTraceAnswer_Time_Item", {
    "duration_us": NotRequired["int"],
    "step": NotRequired["str"],
})
GetRunTraceAnswer = TypedDict("GetRunTraceAnswer", {
    "cost_by_model": NotRequired["list[GetRunTraceAnswer_CostByModel_Item]"],
    "cost_by_task": NotRequired["list[GetRunTraceAnswer_CostByTask_Item]"],
    "cost_microusd": NotRequired["int"],
    "critical_path": NotRequired["list[GetRunTraceAnswer_CriticalPath_Item]"],
    "duration_us": NotRequired["int"],
    "merge_queue": NotRequired["MergeQueue | None"],
    "outline": NotRequired["bool"],
    "run": NotRequired["str"],
    "spans": NotRequired["list[GetRunTraceAnswer_Spans_Item]"],
    "state": NotRequired["str"],
    "time": NotRequired["list[GetRunTraceAnswer_Time_Item]"],
    "trace_id": NotRequired["str"],
    "workflow": NotRequired["str"],
})
GetScoresAnswer_Items_Item_Contracts = TypedDict("GetScoresAnswer_Items_Item_Contracts", {
    "breaches": NotRequired["int"],
    "earned_microusd": NotRequired["int"],
    "penalties_microusd": NotRequired["int"],
})
GetScoresAnswer_Items_Item = TypedDict("GetScoresAnswer_Items_Item", {
    "accepted": NotRequired["int"],
    "agent": NotRequired["str"],
    "attempts": NotRequired["int"],
    "attempts_of_version": NotRequired["int"],
    "contracts": NotRequired["GetScoresAnswer_Items_Item_Contracts"],
    "cost_microusd": NotRequired["int"],
    "pull_requests": NotRequired["int"],
    "rating": NotRequired["float"],
    "solves_percent": NotRequired["int"],
    "state": NotRequired["Literal['ready', 'suspended', 'absent']"],
    "time_ms": NotRequired["int"],
    "version": NotRequired["str"],
})
GetScoresAnswer = TypedDict("GetScoresAnswer", {
    "items": NotRequired["list[GetScoresAnswer_Items_Item]"],
    "next_cursor": NotRequired["None"],
})
GetSecretFingerprintsAnswer = TypedDict("GetSecretFingerprintsAnswer", {
    "fingerprints": "str",
})
GetTaskIntentsAnswer_Items_Item = TypedDict("GetTaskIntentsAnswer_Items_Item", {
    "task": NotRequired["str"],
    "text": NotRequired["str"],
})
GetTaskIntentsAnswer = TypedDict("GetTaskIntentsAnswer", {
    "items": NotRequired["list[GetTaskIntentsAnswer_Items_Item]"],
    "recorded": NotRequired["bool"],
})
GetTaskIntentsBody = TypedDict("GetTaskIntentsBody", {
    "fence": "int",
    "tasks": NotRequired["list[str]"],
})
GetTlsAnswer_Workers_Item = TypedDict("GetTlsAnswer_Workers_Item", {
    "expires_at": "str",
    "name": "str",
    "state": "Literal['invited', 'joined']",
})
GetTlsAnswer = TypedDict("GetTlsAnswer", {
    "authority": NotRequired["str"],
    "enabled": "bool",
    "workers": "list[GetTlsAnswer_Workers_Item]",
})
GiveMcpTrustBody = TypedDict("GiveMcpTrustBody", {
    "content": "str",
    "repository": "str",
})
Goal_Base_1 = TypedDict("Goal_Base_1", {
    "commit": NotRequired["str | None"],
    "name": NotRequired["str"],
    "problem": NotRequired["str | None"],
})
Goal_Exploration_Failures_Item = TypedDict("Goal_Exploration_Failures_Item", {
    "journey": NotRequired["str"],
    "observed": NotRequired["str"],
    "quote": NotRequired["str"],
    "requirement": NotRequired["str"],
    "script": NotRequired["str"],
    "state": NotRequired["Literal['open', 'fixed', 'still_fails', 'not_replayed', 'overruled']"],
    "task": NotRequired["str"],
})
Goal_Exploration_Gaps_Item = TypedDict("Goal_Exploration_Gaps_Item", {
    "answer": NotRequired["str | None"],
    "id": NotRequired["str"],
    "missing": NotRequired["str"],
    "quote": NotRequired["str"],
    "requirement": NotRequired["str | None"],
    "task": NotRequired["str | None"],
})
Goal_Exploration_Rounds_Item_Journeys_Item = TypedDict("Goal_Exploration_Rounds_Item_Journeys_Item", {
    "name": NotRequired["str"],
    "result": NotRequired["Literal['holds', 'looked', 'broken', 'fails', 'reproduced', 'not_reproduced']"],
})
Goal_Exploration_Rounds_Item = TypedDict("Goal_Exploration_Rounds_Item", {
    "journeys": NotRequired["list[Goal_Exploration_Rounds_Item_Journeys_Item]"],
    "milestones": NotRequired["list[str]"],
    "note": NotRequired["str | None"],
    "result": NotRequired["Literal['explored', 'no_product', 'not_run', None]"],
    "task": NotRequired["str"],
})
Goal_Exploration = TypedDict("Goal_Exploration", {
    "failures": NotRequired["list[Goal_Exploration_Failures_Item]"],
    "gaps": NotRequired["list[Goal_Exploration_Gaps_Item]"],
    "notes": NotRequired["list[str]"],
    "rounds": NotRequired["list[Goal_Exploration_Rounds_Item]"],
})
Goal_History_Item = TypedDict("Goal_History_Item", {
    "at": "str",
    "by": "str | None",
    "label": NotRequired["str | None"],
    "lines": "list[str]",
    "summary": "str | None",
    "why": "str | None",
})
Goal_Milestones_Item = TypedDict("Goal_Milestones_Item", {
    "id": "str",
    "requirements": "int",
    "state": "Literal['sketched', 'planned', 'reached']",
    "title": "str",
    "unmet": "int",
})
Goal_Unapproved_Item = TypedDict("Goal_Unapproved_Item", {
    "kind": "str",
    "task": "str",
    "text": "str",
})
Goal = TypedDict("Goal", {
    "agents": "list[str]",
    "base": NotRequired["Goal_Base_1 | None"],
    "changes": "list[GoalChange]",
    "description": "str",
    "design": NotRequired["GoalDesign | None"],
    "earlier_cost_microusd": NotRequired["int"],
    "estimate": "GoalEstimate",
    "exploration": NotRequired["Goal_Exploration"],
    "history": "list[Goal_History_Item]",
    "milestones": "list[Goal_Milestones_Item]",
    "planner": "str",
    "requirements": "list[Requirement]",
    "retry_estimate": NotRequired["GoalEstimate"],
    "run": "Run",
    "tasks": "list[GoalTask]",
    "unapproved": NotRequired["list[Goal_Unapproved_Item]"],
    "verdict": NotRequired["Verdict | None"],
})
GoalChange_Tasks_Item = TypedDict("GoalChange_Tasks_Item", {
    "id": "str",
    "requirements": "list[str]",
    "title": "str",
})
GoalChange = TypedDict("GoalChange", {
    "by": "str | None",
    "design": NotRequired["GoalDesign"],
    "edits": "list[dict[str, Any]] | None",
    "estimate": NotRequired["GoalEstimate"],
    "lines": "list[str]",
    "note": "str | None",
    "number": "int",
    "requirements": NotRequired["list[PlannedRequirement]"],
    "state": "Literal['pending', 'proposed', 'accepted', 'rejected', 'failed']",
    "summary": "str | None",
    "task": "str | None",
    "tasks": NotRequired["list[GoalChange_Tasks_Item]"],
    "text": "str | None",
})
GoalDesign = TypedDict("GoalDesign", {
    "access": "dict[str, Any] | None",
    "accounts": "bool",
    "environment": "str | None",
    "skeleton": "str | None",
    "stack": "str",
    "text": "str | None",
})
GoalEstimate = TypedDict("GoalEstimate", {
    "basis": "Literal['history', 'usual']",
    "cost_high_microusd": "int",
    "cost_low_microusd": "int",
    "cost_microusd": "int",
    "duration_ms": "int",
    "from_this_goal": NotRequired["bool"],
    "planning": NotRequired["bool"],
    "remaining_ms": NotRequired["int"],
    "sketched": NotRequired["int"],
    "tasks": "int",
    "unplanned": "int",
    "wait_ms": NotRequired["int"],
})
GoalSummary_Tests_Item = TypedDict("GoalSummary_Tests_Item", {
    "changed_failures": NotRequired["int"],
    "command": "str",
    "commit": "str",
    "complete": NotRequired["bool"],
    "found": "bool",
    "old_failure_names": NotRequired["list[str]"],
    "old_failures": NotRequired["int"],
    "passed": "bool",
})
GoalSummary = TypedDict("GoalSummary", {
    "holding": "int",
    "met": "bool | None",
    "requirements": "int",
    "rounds": "int",
    "shortfall": "str | None",
    "stop": "str | None",
    "tests": NotRequired["list[GoalSummary_Tests_Item]"],
    "unmet": "int",
    "waived": NotRequired["int"],
})
GoalTask = TypedDict("GoalTask", {
    "agent": "str | None",
    "blocked": "bool",
    "budget_microusd": "int | None",
    "candidates": "int",
    "cost_microusd": "int",
    "dependencies": "list[str]",
    "duration_ms": "int | None",
    "id": "str",
    "label": NotRequired["str"],
    "milestone": "str | None",
    "note": "str | None",
    "outcome": "Literal['open', 'done', 'failed', 'dropped']",
    "prompt": "str | None",
    "replaced_by": "list[str]",
    "requirements": "list[str]",
    "review": "bool",
    "role": "Literal['plan', 'approve', 'check', 'work', 'verify', 'record', 'sync', 'tests', 'dispute', 'explore']",
    "run": "str | None",
    "size": "str | None",
    "state": "str",
    "title": "str | None",
    "verify": "str | None",
    "waiting_for": NotRequired["Outage"],
})
HealthFinding = TypedDict("HealthFinding", {
    "kind": "str",
    "level": "Literal['down', 'alive', 'ready', 'useful']",
    "name": "str",
    "problem": "str | None",
    "remedy": "Literal['none', 'set_aside', 'drain', 'restart', 'fail_over', 'ask_person']",
    "since": "str",
})
HeartbeatAnswer = TypedDict("HeartbeatAnswer", {
    "cancel": "list[Cancelled]",
    "unknown": "list[int]",
})
HeartbeatBody = TypedDict("HeartbeatBody", {
    "leases": NotRequired["list[int]"],
    "wait_ms": NotRequired["int"],
})
ImportLogAnswer = TypedDict("ImportLogAnswer", {
    "size": "int",
})
ImportLogBody = TypedDict("ImportLogBody", {
    "attempt": "int",
    "data": NotRequired["str"],
    "last": NotRequired["bool"],
    "offset": NotRequired["int"],
    "run": "str",
    "task": "str",
})
ImportRunBody = TypedDict("ImportRunBody", {
    "record": "str",
    "version": "int",
})
ImportedRun = TypedDict("ImportedRun", {
    "created": "bool",
    "live": "bool",
    "origin": "str",
    "run": "str",
})
InviteWorkerAnswer = TypedDict("InviteWorkerAnswer", {
    "expires_at": "str",
    "name": "str",
    "token": "str",
})
InviteWorkerBody = TypedDict("InviteWorkerBody", {
    "name": "str",
    "ttl_s": NotRequired["int"],
})
Job = TypedDict("Job", {
    "actions": NotRequired["list[str]"],
    "added": NotRequired["int"],
    "apply": NotRequired["ApplyState"],
    "changed_at": "str",
    "checks": "list[str]",
    "conflicts": NotRequired["list[str]"],
    "cost_microusd": "int",
    "created_at": "str",
    "detail": "str",
    "fixed": NotRequired["list[str]"],
    "fixing": NotRequired["str"],
    "id": "str",
    "kind": "str",
    "note": NotRequired["str"],
    "outcome": "str | None",
    "progress": NotRequired["JobProgress"],
    "question": NotRequired["str"],
    "removed": NotRequired["int"],
    "repository": "str",
    "review": NotRequired["str"],
    "run": "str",
    "runs": "list[str]",
    "shown_status": NotRequired["str"],
    "status": "str",
    "subscription_microusd": "int",
    "title": "str | None",
    "today_microusd": NotRequired["int"],
    "tried": NotRequired["bool"],
    "work": NotRequired["str"],
})
JobProgress_Draft_1 = TypedDict("JobProgress_Draft_1", {
    "added": NotRequired["int"],
    "files": NotRequired["int"],
    "removed": NotRequired["int"],
})
JobProgress_Steps_Item = TypedDict("JobProgress_Steps_Item", {
    "name": "Literal['Written', 'Tests', 'Reviewer']",
    "since": "str | None",
    "state": "Literal['waiting', 'running', 'done', 'failed']",
    "text": "str",
})
JobProgress = TypedDict("JobProgress", {
    "agent": "str",
    "doing": "str",
    "draft": "JobProgress_Draft_1 | None",
    "phase": "Literal['queued', 'preparing', 'writing', 'fixing', 'testing', 'reviewing', 'merging']",
    "steps": "list[JobProgress_Steps_Item]",
    "unread_messages": "int",
})
JoinWorkerAnswer = TypedDict("JoinWorkerAnswer", {
    "certificate": "str",
})
JoinWorkerBody = TypedDict("JoinWorkerBody", {
    "public_key": "str",
    "token": "str",
})
KnowledgeNode = TypedDict("KnowledgeNode", {
    "id": "str",
    "namespace": "str",
    "repository": NotRequired["str"],
    "state": NotRequired["str"],
    "text": NotRequired["str"],
})
Labels: TypeAlias = "dict[str, str]"
LandRepositoryMergeAnswer = TypedDict("LandRepositoryMergeAnswer", {
    "result": "Literal['moved', 'outdated', 'not_here', 'recorded']",
})
LandRepositoryMergeBody = TypedDict("LandRepositoryMergeBody", {
    "before": NotRequired["str"],
    "branch": "str",
    "head": NotRequired["str"],
    "record_only": NotRequired["bool"],
})
ListAccountsAnswer = TypedDict("ListAccountsAnswer", {
    "items": "list[Account]",
    "next_cursor": "str | None",
})
ListAgentsAnswer = TypedDict("ListAgentsAnswer", {
    "items": "list[Agent]",
    "next_cursor": "str | None",
})
ListAlertsAnswer_Alerts_Item = TypedDict("ListAlertsAnswer_Alerts_Item", {
    "labels": NotRequired["dict[str, Any]"],
    "name": NotRequired["str"],
    "since": NotRequired["str"],
    "state": NotRequired["str"],
    "summary": NotRequired["str"],
})
ListAlertsAnswer_Silences_Item = TypedDict("ListAlertsAnswer_Silences_Item", {
    "by": NotRequired["str"],
    "comment": NotRequired["str"],
    "id": NotRequired["int"],
    "labels": NotRequired["dict[str, Any]"],
    "until": NotRequired["str"],
})
ListAlertsAnswer = TypedDict("ListAlertsAnswer", {
    "alerts": NotRequired["list[ListAlertsAnswer_Alerts_Item]"],
    "silences": NotRequired["list[ListAlertsAnswer_Silences_Item]"],
})
ListApiKeysAnswer = TypedDict("ListApiKeysAnswer", {
    "items": "list[ApiKey]",
    "next_cursor": "str | None",
})
ListApprovalsAnswer = TypedDict("ListApprovalsAnswer", {
    "items": "list[Approval]",
    "next_cursor": "str | None",
})
ListArtifactsAnswer = TypedDict("ListArtifactsAnswer", {
    "items": "list[RunArtifact]",
    "next_cursor": "str | None",
})
ListAttemptsAnswer = TypedDict("ListAttemptsAnswer", {
    "items": "list[Attempt]",
    "next_cursor": "str | None",
})
ListBatchesAnswer = TypedDict("ListBatchesAnswer", {
    "items": "list[Batch]",
    "next_cursor": NotRequired["None"],
})
ListChecksAnswer = TypedDict("ListChecksAnswer", {
    "items": "list[RunCheck]",
    "next_cursor": "str | None",
})
ListDeadLettersAnswer = TypedDict("ListDeadLettersAnswer", {
    "items": "list[DeadLetter]",
    "next_cursor": "str | None",
})
ListForgesAnswer_Items_Item = TypedDict("ListForgesAnswer_Items_Item", {
    "name": "str",
    "namespaces": "list[str]",
    "repositories": "list[str]",
    "type": "Literal['github', 'gitlab', 'gitea', 'jira', 'jira-dc', 'linear']",
    "url": "str",
    "webhook": "bool",
})
ListForgesAnswer = TypedDict("ListForgesAnswer", {
    "items": "list[ListForgesAnswer_Items_Item]",
    "next_cursor": "str | None",
})
ListGatewayKeysAnswer = TypedDict("ListGatewayKeysAnswer", {
    "items": "list[GatewayKey]",
})
ListJobsAnswer = TypedDict("ListJobsAnswer", {
    "items": "list[Job]",
})
ListKnowledgeAnswer = TypedDict("ListKnowledgeAnswer", {
    "items": "list[KnowledgeNode]",
    "next_cursor": "str | None",
})
ListMcpTrustAnswer = TypedDict("ListMcpTrustAnswer", {
    "items": "list[McpTrust]",
    "next_cursor": "str | None",
})
ListNamespacesAnswer = TypedDict("ListNamespacesAnswer", {
    "items": "list[Namespace]",
    "next_cursor": "str | None",
})
ListOffersAnswer_Items_Item = TypedDict("ListOffersAnswer_Items_Item", {
    "closes_at": NotRequired["str"],
    "max_price_microusd": NotRequired["int | None"],
    "max_time_ms": NotRequired["int | None"],
    "namespace": NotRequired["str"],
    "penalty_permille": NotRequired["int"],
    "prompt": NotRequired["str"],
    "run": NotRequired["str"],
    "task": NotRequired["str"],
    "verify": NotRequired["str | None"],
    "workflow": NotRequired["str"],
    "workspace": NotRequired["str"],
    "worth_microusd": NotRequired["int"],
})
ListOffersAnswer = TypedDict("ListOffersAnswer", {
    "items": NotRequired["list[ListOffersAnswer_Items_Item]"],
    "next_cursor": NotRequired["str | None"],
})
ListOutcomesAnswer_Items_Item_Reverted = TypedDict("ListOutcomesAnswer_Items_Item_Reverted", {
    "count": NotRequired["int"],
    "of": NotRequired["int"],
    "share": NotRequired["float | None"],
})
ListOutcomesAnswer_Items_Item_WithoutPush = TypedDict("ListOutcomesAnswer_Items_Item_WithoutPush", {
    "count": NotRequired["int"],
    "of": NotRequired["int"],
    "share": NotRequired["float | None"],
})
ListOutcomesAnswer_Items_Item = TypedDict("ListOutcomesAnswer_Items_Item", {
    "before_ez": NotRequired["dict[str, Any] | None"],
    "cost_per_merged_microusd": NotRequired["int | None"],
    "merged": NotRequired["int"],
    "merged_per_week": NotRequired["float"],
    "namespace": NotRequired["str"],
    "open": NotRequired["int"],
    "rejected": NotRequired["int"],
    "repository": NotRequired["str"],
    "reverted": NotRequired["ListOutcomesAnswer_Items_Item_Reverted"],
    "time_to_merge_ms": NotRequired["int | None"],
    "without_push": NotRequired["ListOutcomesAnswer_Items_Item_WithoutPush"],
})
ListOutcomesAnswer = TypedDict("ListOutcomesAnswer", {
    "items": NotRequired["list[ListOutcomesAnswer_Items_Item]"],
    "next_cursor": NotRequired["None"],
})
ListPausesAnswer = TypedDict("ListPausesAnswer", {
    "items": "list[Pause]",
    "next_cursor": "str | None",
})
ListPoolsAnswer = TypedDict("ListPoolsAnswer", {
    "items": "list[Pool]",
    "next_cursor": "str | None",
})
ListProvidersAnswer_Items_Item_Keys_Item_Models_Item = TypedDict("ListProvidersAnswer_Items_Item_Keys_Item_Models_Item", {
    "limits": NotRequired["dict[str, Any]"],
    "model": NotRequired["str"],
    "reason": NotRequired["str | None"],
    "rests_until": NotRequired["str | None"],
})
ListProvidersAnswer_Items_Item_Keys_Item = TypedDict("ListProvidersAnswer_Items_Item_Keys_Item", {
    "available": NotRequired["bool"],
    "calls": NotRequired["int"],
    "key": NotRequired["str"],
    "models": NotRequired["list[ListProvidersAnswer_Items_Item_Keys_Item_Models_Item]"],
    "reason": NotRequired["str | None"],
    "rests_until": NotRequired["str | None"],
})
ListProvidersAnswer_Items_Item = TypedDict("ListProvidersAnswer_Items_Item", {
    "keys": NotRequired["list[ListProvidersAnswer_Items_Item_Keys_Item]"],
    "models": NotRequired["list[str]"],
    "name": NotRequired["str"],
    "paused": NotRequired["bool"],
})
ListProvidersAnswer = TypedDict("ListProvidersAnswer", {
    "items": NotRequired["list[ListProvidersAnswer_Items_Item]"],
    "next_cursor": NotRequired["None"],
})
ListQueriesAnswer_Items_Item = TypedDict("ListQueriesAnswer_Items_Item", {
    "expression": "str",
    "name": "str",
})
ListQueriesAnswer = TypedDict("ListQueriesAnswer", {
    "items": "list[ListQueriesAnswer_Items_Item]",
    "next_cursor": NotRequired["None"],
})
ListQuestionsAnswer = TypedDict("ListQuestionsAnswer", {
    "items": "list[AgentQuestion]",
    "next_cursor": "str | None",
})
ListQueuesAnswer = TypedDict("ListQueuesAnswer", {
    "items": "list[Topic]",
    "next_cursor": "str | None",
})
ListRunOverlapsAnswer = TypedDict("ListRunOverlapsAnswer", {
    "items": NotRequired["list[Overlap]"],
    "next_cursor": NotRequired["str | None"],
})
ListRunsAnswer = TypedDict("ListRunsAnswer", {
    "items": "list[Run]",
    "next_cursor": "str | None",
})
ListSchedulesAnswer = TypedDict("ListSchedulesAnswer", {
    "items": "list[Schedule]",
    "next_cursor": "str | None",
})
ListSecretsAnswer = TypedDict("ListSecretsAnswer", {
    "items": "list[Secret]",
    "next_cursor": "str | None",
})
ListSpendingLimitsAnswer = TypedDict("ListSpendingLimitsAnswer", {
    "items": "list[SpendingLimit]",
    "next_cursor": "str | None",
})
ListTasksAnswer = TypedDict("ListTasksAnswer", {
    "items": "list[Task]",
    "next_cursor": "str | None",
})
ListTriggersAnswer = TypedDict("ListTriggersAnswer", {
    "items": "list[Trigger]",
    "next_cursor": "str | None",
})
ListVotersAnswer = TypedDict("ListVotersAnswer", {
    "items": NotRequired["list[Voter]"],
    "next_cursor": NotRequired["str | None"],
})
ListWaitingAnswer = TypedDict("ListWaitingAnswer", {
    "items": "list[WaitingTask]",
    "next_cursor": "str | None",
})
ListWorkflowsAnswer = TypedDict("ListWorkflowsAnswer", {
    "items": "list[Workflow]",
    "next_cursor": "str | None",
})
LookUpConsentAnswer = TypedDict("LookUpConsentAnswer", {
    "client": "str",
    "ends_at": "str",
    "extendable": "bool",
    "publisher": "str",
    "redirect_uri": "str",
    "ticket": "str",
})
LookUpConsentBody = TypedDict("LookUpConsentBody", {
    "query": "str",
})
LookUpPullRequestAnswer = TypedDict("LookUpPullRequestAnswer", {
    "author": "str",
    "base": "str",
    "body": "str",
    "fork": "bool",
    "head": "str",
    "number": "int",
    "title": "str",
    "url": "str",
})
LookUpPullRequestBody = TypedDict("LookUpPullRequestBody", {
    "number": "int",
    "repository": "str",
})
LookUpTerminalAnswer = TypedDict("LookUpTerminalAnswer", {
    "address": "str",
    "asked_at": "str",
    "code": "str",
    "ends_at": "str",
    "extendable": "bool",
    "same_address": "bool",
})
LookUpTerminalBody = TypedDict("LookUpTerminalBody", {
    "code": "str",
})
MarkCommentsSentBody = TypedDict("MarkCommentsSentBody", {
    "ids": "list[int]",
    "to": NotRequired["str"],
})
McpTrust = TypedDict("McpTrust", {
    "repository": "str",
    "servers": "list[str]",
    "sha256": "str",
    "trusted_at": "str",
    "trusted_by": "str",
})
MergeQueue = TypedDict("MergeQueue", {
    "changes": "list[MergeQueueEntry]",
    "check_ms": "int | None",
    "depth": "int",
    "expected_wait": "str",
    "expected_wait_ms": "int | None",
    "summary": "str",
})
MergeQueueEntry = TypedDict("MergeQueueEntry", {
    "batch": NotRequired["int | None"],
    "expected_wait": NotRequired["str"],
    "expected_wait_ms": NotRequired["int | None"],
    "log": NotRequired["str | None"],
    "pause": NotRequired["Pause | None"],
    "position": "int | None",
    "queued_at": NotRequired["str | None"],
    "run": "str | None",
    "status": "Literal['waiting', 'batch', 'trial', 'passed', 'landing', 'suspected', 'failed', 'alone', 'merging', 'paused']",
    "task": "str | None",
    "text": "str",
})
Message = TypedDict("Message", {
    "delay_ms": NotRequired["int"],
    "headers": NotRequired["dict[str, str]"],
    "id": "str",
    "key": NotRequired["str"],
    "namespace": "str",
    "payload": NotRequired["str"],
    "payload_base64": NotRequired["str"],
    "priority": "Literal['critical', 'high', 'normal', 'low', 'deferred']",
    "published_at": "str",
    "topic": "str",
    "ttl_ms": NotRequired["int"],
})
MigrateQueuesBody = TypedDict("MigrateQueuesBody", {
    "append": NotRequired["bool"],
    "from": "str",
    "preview": NotRequired["bool"],
    "to": "str",
    "topic": NotRequired["str"],
})
MigrateRunAnswer = TypedDict("MigrateRunAnswer", {
    "added": "list[str]",
    "changed": "list[str]",
    "from": "int",
    "kept": "list[str]",
    "preview": "bool",
    "removed": "list[str]",
    "run": "str",
    "to": "int",
})
MigrateRunBody = TypedDict("MigrateRunBody", {
    "from": NotRequired["int"],
    "preview": NotRequired["bool"],
    "version": NotRequired["int"],
})
Mistake = TypedDict("Mistake", {
    "code": "str",
    "column": "int",
    "hint": "str",
    "line": "int",
    "message": "str",
})
Namespace = TypedDict("Namespace", {
    "max_running": "int | None",
    "name": "str",
    "paused": NotRequired["bool"],
    "ready": "int",
    "running": "int",
    "runs": "int",
    "weight": "int",
})
OfferPasskeyAnswer = TypedDict("OfferPasskeyAnswer", {
    "challenge": "str",
})
OfferTotpAnswer = TypedDict("OfferTotpAnswer", {
    "secret": "str",
    "ticket": "str",
    "uri": "str",
})
OpenPreviewBody = TypedDict("OpenPreviewBody", {
    "start": NotRequired["bool"],
    "task": NotRequired["str"],
})
OpenPullRequestsBody = TypedDict("OpenPullRequestsBody", {
    "base": NotRequired["str"],
    "draft": NotRequired["bool"],
    "follow_up": NotRequired["bool"],
    "labels": NotRequired["list[str]"],
    "remote": NotRequired["str"],
    "reviewers": NotRequired["list[str]"],
    "stacked": NotRequired["bool"],
    "title": NotRequired["str"],
    "upstream": NotRequired["bool"],
})
Outage = TypedDict("Outage", {
    "after_deadline": "bool",
    "cause": "str",
    "ended_at": "str | None",
    "message": "str",
    "needs_person": "bool",
    "reset_known": "bool",
    "since": "str",
    "tasks": "list[str]",
    "text": "str",
    "until": "str | None",
    "waited_ms": "int",
    "what": "str",
})
OutageFacts = TypedDict("OutageFacts", {
    "cause": "Literal['provider', 'network', 'credit', 'usage_limit', 'key', 'disk', 'program']",
    "costly": NotRequired["bool"],
    "message": NotRequired["str"],
    "model": NotRequired["str"],
    "reset_at": NotRequired["str"],
})
OutageReport = TypedDict("OutageReport", {
    "can_leave": NotRequired["bool"],
    "fence": "int",
    "outage": NotRequired["OutageFacts"],
    "waited_ms": NotRequired["int"],
})
Overlap = TypedDict("Overlap", {
    "files": NotRequired["list[str]"],
    "other_run": NotRequired["str"],
    "other_task": NotRequired["str"],
    "same_lines": NotRequired["list[str]"],
    "task": NotRequired["str"],
})
PasskeyAssertion = TypedDict("PasskeyAssertion", {
    "authenticator_data": "str",
    "client_data": "str",
    "id": "str",
    "signature": "str",
})
Pause = TypedDict("Pause", {
    "by": "str",
    "comment": NotRequired["str | None"],
    "kind": "Literal['workflow', 'agent_type', 'namespace']",
    "name": "str",
    "namespace": NotRequired["str | None"],
    "since": "str | None",
})
PauseAnswer = TypedDict("PauseAnswer", {
    "changed": "bool",
    "kind": "Literal['workflow', 'agent_type', 'namespace']",
    "name": "str",
    "paused": "bool",
})
PauseBody = TypedDict("PauseBody", {
    "agent_type": NotRequired["str"],
    "comment": NotRequired["str"],
    "namespace": NotRequired["str"],
    "workflow": NotRequired["str"],
})
PauseRunBody = TypedDict("PauseRunBody", {
    "comment": NotRequired["str"],
})
PauseScheduleBody = TypedDict("PauseScheduleBody", {
    "comment": NotRequired["str"],
})
PeekMessagesAnswer = TypedDict("PeekMessagesAnswer", {
    "items": "list[Message]",
    "next_cursor": "str | None",
})
PlaceBidBody = TypedDict("PlaceBidBody", {
    "chance_percent": NotRequired["int"],
    "decline": NotRequired["bool"],
    "price_microusd": NotRequired["int"],
    "run": "str",
    "task": "str",
    "time_ms": NotRequired["int"],
})
PlanEdit: TypeAlias = "SetDesignEdit | AddMilestoneEdit | AddRequirementEdit | AddTaskEdit | UseStarterEdit | AddFileEdit | AddAreaEdit | AddJobEdit | RetryTaskEdit | DropTaskEdit | RewriteCheckEdit | SetAsideEdit | AnswerGapEdit | ChangeRequirementEdit | DropRequirementEdit | PlanLaunchEdit | StrikeRequirementEdit | WaiveRequirementEdit"
PlanLaunchEdit_Take_Item = TypedDict("PlanLaunchEdit_Take_Item", {
    "item": "Literal['reset', 'payments', 'settings', 'health', 'migrations', 'container', 'readme', 'phone']",
    "test": NotRequired["str"],
    "milestone": NotRequired["str"],
    "how": NotRequired["str"],
})
PlanLaunchEdit = TypedDict("PlanLaunchEdit", {
    "edit": "Literal['plan_launch']",
    "take": NotRequired["list[PlanLaunchEdit_Take_Item]"],
    "leave_out": NotRequired["list[Literal['reset', 'payments', 'settings', 'health', 'migrations', 'container', 'readme', 'phone', 'all']]"],
    "reason": NotRequired["str"],
})
PlannedRequirement = TypedDict("PlannedRequirement", {
    "check": "str | None",
    "example": NotRequired["Literal['missing', 'passes', 'fails', 'impossible']"],
    "how": "str | None",
    "id": "str",
    "new": "bool",
    "proposed_by": "str | None",
    "scenarios": "list[str]",
    "test": "str | None",
    "text": "str",
    "was": NotRequired["str"],
})
Pool_Changes_Item = TypedDict("Pool_Changes_Item", {
    "at": "str",
    "from": "int",
    "pool": "str",
    "to": "int",
    "why": "str",
})
Pool_Steps_Item = TypedDict("Pool_Steps_Item", {
    "rule": "str",
    "why": "str",
    "workers": "int",
})
Pool = TypedDict("Pool", {
    "changes": "list[Pool_Changes_Item]",
    "members": "dict[str, Literal['idle', 'busy', 'silent', 'broken', 'dead']]",
    "memory_mb": "int",
    "millicores": "int",
    "name": "str",
    "rule": "str",
    "steady_workers": "int",
    "steps": "list[Pool_Steps_Item]",
    "type": "str",
    "workers": "int",
})
PoolReport = TypedDict("PoolReport", {
    "capabilities": NotRequired["list[str]"],
    "capacity": NotRequired["int"],
    "down_after_ms": NotRequired["int"],
    "id": "str",
    "max": "int",
    "members": NotRequired["list[str]"],
    "min": NotRequired["int"],
    "name": "str",
    "sites": NotRequired["dict[str, str]"],
    "target_queue_depth": NotRequired["int"],
    "target_wait_ms": NotRequired["int"],
    "type": "str",
    "workers": NotRequired["int"],
})
PrepareApplyStepAnswer = TypedDict("PrepareApplyStepAnswer", {
    "format": "int",
})
PrepareApplyStepBody = TypedDict("PrepareApplyStepBody", {
    "format": "int",
})
Preview_Error_1 = TypedDict("Preview_Error_1", {
    "code": NotRequired["str"],
    "message": NotRequired["str"],
})
Preview = TypedDict("Preview", {
    "commit": "str",
    "error": "Preview_Error_1 | None",
    "expires_at": "str",
    "name": "str",
    "namespace": "str",
    "preview_run": "str | None",
    "run": "str",
    "state": "Literal['stopped', 'waiting', 'starting', 'running', 'failed']",
    "task": "str | None",
    "ticket_url": NotRequired["str"],
    "url": "str",
    "used_at": "str",
})
Previews = TypedDict("Previews", {
    "items": "list[Preview]",
    "next_cursor": "None",
})
Priority: TypeAlias = "Literal['critical', 'high', 'normal', 'low', 'deferred']"
Problem = TypedDict("Problem", {
    "code": "str",
    "detail": "str",
    "hint": "str",
    "instance": "str",
    "retry": "bool",
    "status": "int",
    "title": "str",
    "type": "str",
})
PublishMessage = TypedDict("PublishMessage", {
    "delay_ms": NotRequired["int"],
    "headers": NotRequired["dict[str, str]"],
    "id": NotRequired["str"],
    "key": NotRequired["str"],
    "payload": NotRequired["Any"],
    "payload_base64": NotRequired["str"],
    "priority": NotRequired["Literal['critical', 'high', 'normal', 'low', 'deferred']"],
    "ttl_ms": NotRequired["int"],
})
PublishMessagesAnswer_Receipts_Item_Error = TypedDict("PublishMessagesAnswer_Receipts_Item_Error", {
    "code": "str",
    "message": "str",
    "retry": "bool",
})
PublishMessagesAnswer_Receipts_Item = TypedDict("PublishMessagesAnswer_Receipts_Item", {
    "duplicate": NotRequired["bool"],
    "error": NotRequired["PublishMessagesAnswer_Receipts_Item_Error"],
    "id": NotRequired["str"],
})
PublishMessagesAnswer = TypedDict("PublishMessagesAnswer", {
    "receipts": "list[PublishMessagesAnswer_Receipts_Item]",
})
PublishMessagesBody = TypedDict("PublishMessagesBody", {
    "messages": "list[PublishMessage]",
})
PullRequests_Requests_Item = TypedDict("PullRequests_Requests_Item", {
    "branch": NotRequired["str"],
    "commit": NotRequired["str"],
    "number": NotRequired["int"],
    "repository": NotRequired["str"],
    "state": NotRequired["str"],
    "title": NotRequired["str"],
    "url": NotRequired["str"],
})
PullRequests = TypedDict("PullRequests", {
    "followed_by": NotRequired["str"],
    "problem": "str | None",
    "requests": "list[PullRequests_Requests_Item]",
    "run": "str",
    "state": "Literal['none', 'working', 'publishing', 'following', 'stuck', 'published', 'closed']",
})
PurgeQueueAnswer = TypedDict("PurgeQueueAnswer", {
    "removed": "int",
})
PurgeQueueBody = TypedDict("PurgeQueueBody", {
    "confirm": "str",
})
QueryAnswer = TypedDict("QueryAnswer", {
    "query": "str",
    "run": "str",
    "state": "str",
    "value": "Any",
})
QueryKnowledgeAnswer = TypedDict("QueryKnowledgeAnswer", {
    "columns": "list[str]",
    "rows": "list[list[Any]]",
    "truncated": "bool",
})
QueryKnowledgeBody = TypedDict("QueryKnowledgeBody", {
    "limit": NotRequired["int"],
    "native": NotRequired["bool"],
    "parameters": NotRequired["dict[str, Any]"],
    "query": "str",
    "timeout_ms": NotRequired["int"],
    "write": NotRequired["bool"],
})
QueueBackends_Backends_Item = TypedDict("QueueBackends_Backends_Item", {
    "from_others": "int",
    "kind": "str",
    "name": "str",
    "not_sent": "int",
    "problem": "str",
    "refused": "int",
    "repeated": "int",
    "returned": "int",
    "round_trip_us": "int",
    "sent": "int",
    "since": "str | None",
    "up": "bool",
    "url": "str",
})
QueueBackends_Routes_Item = TypedDict("QueueBackends_Routes_Item", {
    "active": "str",
    "consumers": "Literal['ez', 'broker']",
    "fallback": "str",
    "held": "bool",
    "moved": "bool",
    "primary": "str",
    "since": "str | None",
    "topic": "str",
    "waiting": "int",
})
QueueBackends_Switches_Item = TypedDict("QueueBackends_Switches_Item", {
    "at": "str | None",
    "epoch": "int",
    "from": "str",
    "route": "str",
    "to": "str",
    "why": "str",
})
QueueBackends = TypedDict("QueueBackends", {
    "backends": "list[QueueBackends_Backends_Item]",
    "routes": "list[QueueBackends_Routes_Item]",
    "switches": "list[QueueBackends_Switches_Item]",
})
QueueMigration_Topics_Item = TypedDict("QueueMigration_Topics_Item", {
    "bytes": "int",
    "copied": "int",
    "delayed": "int",
    "expired": "int",
    "known": "int",
    "left": "int",
    "messages": "int",
    "own": "int",
    "refused": "int",
    "removed": "int",
    "source_hash": "str",
    "target_hash": "str",
    "topic": "str",
    "verified": "bool",
})
QueueMigration = TypedDict("QueueMigration", {
    "began_at": "str | None",
    "ended_at": "str | None",
    "from": "str",
    "problem": "str",
    "routes": "list[str]",
    "state": "Literal['none', 'preview', 'copying', 'verifying', 'removing', 'done', 'stopped', 'given_up']",
    "switched": "bool",
    "to": "str",
    "topic": "str",
    "topics": "list[QueueMigration_Topics_Item]",
})
RaiseBudgetBody = TypedDict("RaiseBudgetBody", {
    "add_microusd": NotRequired["int"],
    "comment": NotRequired["str"],
    "extend_ms": NotRequired["int"],
})
RedriveDeadLettersAnswer = TypedDict("RedriveDeadLettersAnswer", {
    "redriven": "int",
})
RedriveDeadLettersBody = TypedDict("RedriveDeadLettersBody", {
    "all": NotRequired["bool"],
    "group": NotRequired["str"],
    "limit": NotRequired["int"],
    "numbers": NotRequired["list[int]"],
    "reason": NotRequired["str"],
    "topic": NotRequired["str"],
})
RefreshSessionBody = TypedDict("RefreshSessionBody", {
    "refresh_token": "str",
})
RegisterAgentAnswer = TypedDict("RegisterAgentAnswer", {
    "agent": "str",
    "heartbeat_ms": "int",
})
RegisterAgentBody = TypedDict("RegisterAgentBody", {
    "bids": NotRequired["bool"],
    "capabilities": NotRequired["list[str]"],
    "capacity": NotRequired["int"],
    "leases": NotRequired["list[int]"],
    "merges": NotRequired["bool"],
    "metered": NotRequired["bool"],
    "models": NotRequired["list[str]"],
    "name": "str",
    "own_account": NotRequired["bool"],
    "shared_with": NotRequired["list[str]"],
    "subscription_agents": NotRequired["int"],
    "type": "str",
})
RegisterWorkflowBody = TypedDict("RegisterWorkflowBody", {
    "files": NotRequired["list[File]"],
    "namespace": NotRequired["str"],
    "source": "str",
})
Registered = TypedDict("Registered", {
    "created": "bool",
    "name": "str",
    "namespace": "str",
    "tasks": "int",
    "version": "int",
})
RejectTaskBody = TypedDict("RejectTaskBody", {
    "comment": NotRequired["str"],
})
RekeySecretsAnswer = TypedDict("RekeySecretsAnswer", {
    "key_version": "int",
})
ReloadPolicyAnswer = TypedDict("ReloadPolicyAnswer", {
    "mfa": "dict[str, Any] | None",
    "roles": "dict[str, Any]",
    "rules": "list[dict[str, Any]]",
})
Remark = TypedDict("Remark", {
    "files": NotRequired["list[str]"],
    "kind": "str",
    "text": "str",
})
RemoveAccountAnswer = TypedDict("RemoveAccountAnswer", {
    "ended": NotRequired["Ended"],
})
RemoveForgeAnswer = TypedDict("RemoveForgeAnswer", {
    "removed": "str",
})
RemoveSilenceAnswer = TypedDict("RemoveSilenceAnswer", {
    "removed": NotRequired["bool"],
})
RemoveTriggerAnswer = TypedDict("RemoveTriggerAnswer", {
    "removed": "str",
})
RenewWorkerAnswer = TypedDict("RenewWorkerAnswer", {
    "certificate": "str",
})
RenewWorkerBody = TypedDict("RenewWorkerBody", {
    "public_key": "str",
})
ReplyToJobAnswer = TypedDict("ReplyToJobAnswer", {
    "continues": NotRequired["str"],
    "notes": "list[str]",
    "run": "str",
    "taken_as": "Literal['message', 'answer', 'follow_up']",
})
ReplyToJobBody_Files_Item = TypedDict("ReplyToJobBody_Files_Item", {
    "name": "str",
    "sha256": "str",
})
ReplyToJobBody = TypedDict("ReplyToJobBody", {
    "agent": NotRequired["str"],
    "answers": NotRequired["bool"],
    "checkout": NotRequired["str"],
    "cost_budget": NotRequired["float"],
    "deadline": NotRequired["str"],
    "files": NotRequired["list[ReplyToJobBody_Files_Item]"],
    "network": NotRequired["list[str]"],
    "optimizer": NotRequired["str"],
    "task": NotRequired["str"],
    "text": "str",
    "usual_budget": NotRequired["bool"],
})
ReportAttemptChangesAnswer = TypedDict("ReportAttemptChangesAnswer", {
    "items": NotRequired["list[Overlap]"],
})
ReportAttemptChangesBody_Files_Item_Lines_Item = TypedDict("ReportAttemptChangesBody_Files_Item_Lines_Item", {
    "from": "int",
    "to": "int",
})
ReportAttemptChangesBody_Files_Item = TypedDict("ReportAttemptChangesBody_Files_Item", {
    "lines": NotRequired["list[ReportAttemptChangesBody_Files_Item_Lines_Item]"],
    "path": "str",
})
ReportAttemptChangesBody = TypedDict("ReportAttemptChangesBody", {
    "fence": "int",
    "files": NotRequired["list[ReportAttemptChangesBody_Files_Item]"],
})
ReportAuditAnswer = TypedDict("ReportAuditAnswer", {
    "accounts": "list[dict[str, Any]]",
    "approvals": "list[dict[str, Any]]",
    "complete": "bool",
    "failed_attempts": "list[dict[str, Any]]",
    "from": "str",
    "keys_and_secrets": "list[dict[str, Any]]",
    "merges": "list[dict[str, Any]]",
    "policies": "list[dict[str, Any]]",
    "to": "str",
    "verification": "dict[str, Any]",
    "who_could": "list[dict[str, Any]]",
    "who_did": "list[dict[str, Any]]",
})
ReportOutageAnswer = TypedDict("ReportOutageAnswer", {
    "pause_ms": "int",
})
ReportPoolsAnswer_Advice_Item_1 = TypedDict("ReportPoolsAnswer_Advice_Item_1", {
    "members": "dict[str, Literal['idle', 'busy', 'silent', 'broken', 'dead']]",
    "memory_mb": "int",
    "millicores": "int",
    "rule": "str",
    "steady_workers": "int",
    "workers": "int",
})
ReportPoolsAnswer = TypedDict("ReportPoolsAnswer", {
    "advice": "list[ReportPoolsAnswer_Advice_Item_1 | None]",
})
ReportPoolsBody = TypedDict("ReportPoolsBody", {
    "pools": NotRequired["list[PoolReport]"],
})
ReportProgressBody = TypedDict("ReportProgressBody", {
    "added": NotRequired["int"],
    "base": NotRequired["str"],
    "early_answered": NotRequired["int"],
    "early_asked": NotRequired["int"],
    "files": NotRequired["int"],
    "head": NotRequired["str"],
    "heard": NotRequired["int"],
    "key": "str",
    "listens": NotRequired["bool"],
    "probes": NotRequired["int"],
    "removed": NotRequired["int"],
    "stage": "str",
    "subject": NotRequired["str"],
    "verb": NotRequired["str"],
})
ReportWorkerHealthAnswer = TypedDict("ReportWorkerHealthAnswer", {
    "kept_ms": "int",
})
ReportWorkerHealthBody_Mcp_Item = TypedDict("ReportWorkerHealthBody_Mcp_Item", {
    "calls": NotRequired["int"],
    "last_failure": NotRequired["str"],
    "max_calls": "int",
    "name": "str",
    "open": NotRequired["bool"],
    "refused": NotRequired["int"],
})
ReportWorkerHealthBody = TypedDict("ReportWorkerHealthBody", {
    "mcp": NotRequired["list[ReportWorkerHealthBody_Mcp_Item]"],
    "worker": "str",
})
RepositoryState = TypedDict("RepositoryState", {
    "attributes": NotRequired["str"],
    "base": NotRequired["str"],
    "branch": NotRequired["str"],
    "exclude": NotRequired["str"],
    "large_files": NotRequired["bool"],
    "merge_commit": NotRequired["str"],
    "path": NotRequired["str"],
    "place": NotRequired["str"],
    "queued_commits": NotRequired["list[str]"],
    "refs": NotRequired["dict[str, str]"],
    "run_branch": NotRequired["str"],
    "run_head": NotRequired["str"],
    "shallow": NotRequired["list[str]"],
    "tip": NotRequired["str"],
})
Requirement_Disputes_Item = TypedDict("Requirement_Disputes_Item", {
    "arbiter": "str",
    "by": "str",
    "comment": "str | None",
    "decided_by": "str | None",
    "diff": "str | None",
    "question": NotRequired["str"],
    "quote": "str | None",
    "reason": "str",
    "requirement": "str",
    "ruling": "str | None",
    "state": "Literal['open', 'proposed', 'upheld', 'corrected', 'rejected', 'undecided', 'superseded']",
    "task": "str",
})
Requirement = TypedDict("Requirement", {
    "being_built": NotRequired["bool"],
    "check": "str | None",
    "check_rewrites": "int",
    "disputes": NotRequired["list[Requirement_Disputes_Item]"],
    "example": NotRequired["Literal['missing', 'passes', 'fails', 'impossible']"],
    "how": "str | None",
    "id": "str",
    "milestone": "str | None",
    "note": "str | None",
    "optional": "bool",
    "proposed_by": NotRequired["str | None"],
    "seen_to_fail": "dict[str, Any] | None",
    "set_aside": "bool",
    "source": "dict[str, Any] | None",
    "state": "Literal['open', 'holds', 'broken', 'cannot_be_checked', 'waived', 'dropped']",
    "tasks": "list[str]",
    "test": NotRequired["str | None"],
    "text": "str",
    "verdict": "dict[str, Any] | None",
})
Resolution_Tries_Item_Error_1 = TypedDict("Resolution_Tries_Item_Error_1", {
    "code": NotRequired["str"],
    "message": NotRequired["str"],
})
Resolution_Tries_Item = TypedDict("Resolution_Tries_Item", {
    "error": NotRequired["Resolution_Tries_Item_Error_1 | None"],
    "number": NotRequired["int"],
})
Resolution = TypedDict("Resolution", {
    "agent_type": "str",
    "tries": "list[Resolution_Tries_Item]",
})
ResolveWorkflowAnswer_Inputs_Item = TypedDict("ResolveWorkflowAnswer_Inputs_Item", {
    "name": "str",
    "required": "bool",
    "type": "str",
})
ResolveWorkflowAnswer = TypedDict("ResolveWorkflowAnswer", {
    "inputs": "list[ResolveWorkflowAnswer_Inputs_Item]",
    "name": "str",
    "namespace": "str",
    "newest_version": "int",
    "version": "int",
})
ResolveWorkflowBody = TypedDict("ResolveWorkflowBody", {
    "files": NotRequired["list[File]"],
    "name": NotRequired["str"],
    "source": NotRequired["str"],
})
Result_Error = TypedDict("Result_Error", {
    "code": NotRequired["str"],
    "message": NotRequired["str"],
})
Result_Question = TypedDict("Result_Question", {
    "choices": NotRequired["list[str]"],
    "default": NotRequired["str"],
    "text": NotRequired["str"],
})
Result_Used = TypedDict("Result_Used", {
    "memory_mb": NotRequired["int"],
    "millicores": NotRequired["int"],
})
Result = TypedDict("Result", {
    "agent_rests": NotRequired["bool"],
    "artifacts": NotRequired["list[Artifact]"],
    "attempt": "int",
    "base": NotRequired["str"],
    "branch": NotRequired["str"],
    "candidate": NotRequired["bool"],
    "changed_files": NotRequired["int"],
    "changes": NotRequired["list[dict[str, Any]]"],
    "check_ms": NotRequired["int"],
    "commit": NotRequired["str"],
    "conflict": NotRequired["str"],
    "cost_microusd": NotRequired["int"],
    "duration_ms": NotRequired["int"],
    "error": NotRequired["Result_Error"],
    "evidence": NotRequired["dict[str, Any]"],
    "exit_code": NotRequired["int"],
    "fence": "int",
    "final": NotRequired["bool"],
    "findings": NotRequired["str"],
    "head": NotRequired["str"],
    "heard": NotRequired["int"],
    "into": NotRequired["str"],
    "kind": NotRequired["Literal['execute', 'merge']"],
    "knowledge": NotRequired["dict[str, Any]"],
    "merged": NotRequired["bool"],
    "not_before": NotRequired["str"],
    "outage": NotRequired["OutageFacts"],
    "outcome": "Literal['succeeded', 'failed', 'cancelled', 'conflict']",
    "output": NotRequired["Any"],
    "output_blob": NotRequired["str"],
    "question": NotRequired["Result_Question"],
    "remarks": NotRequired["list[Remark]"],
    "resolver": NotRequired["Resolution"],
    "run": "str",
    "spans": NotRequired["list[dict[str, Any]]"],
    "task": "str",
    "used": NotRequired["Result_Used"],
})
ResumeAnswer = TypedDict("ResumeAnswer", {
    "changed": "bool",
    "kind": "Literal['workflow', 'agent_type', 'namespace']",
    "name": "str",
    "paused": "bool",
})
ResumeBody = TypedDict("ResumeBody", {
    "agent_type": NotRequired["str"],
    "comment": NotRequired["str"],
    "namespace": NotRequired["str"],
    "workflow": NotRequired["str"],
})
ResumeRunBody = TypedDict("ResumeRunBody", {
    "comment": NotRequired["str"],
})
ResumeScheduleBody = TypedDict("ResumeScheduleBody", {
    "comment": NotRequired["str"],
})
RetryRunAnswer: TypeAlias = "Run | Started"
RetryRunBody = TypedDict("RetryRunBody", {
    "checkpoint": NotRequired["str"],
    "comment": NotRequired["str"],
    "cost_budget": NotRequired["float"],
    "deadline": NotRequired["str"],
    "idempotency_key": NotRequired["str"],
    "mode": NotRequired["Literal['keep', 'redo']"],
    "tasks": NotRequired["list[str]"],
})
RetryTaskBody = TypedDict("RetryTaskBody", {
    "agent": NotRequired["str"],
    "comment": NotRequired["str"],
    "mode": NotRequired["Literal['keep', 'redo']"],
})
RetryTaskEdit = TypedDict("RetryTaskEdit", {
    "edit": "Literal['retry_task']",
    "id": "str",
    "hint": NotRequired["str"],
    "agent": NotRequired["str"],
    "review": NotRequired["bool"],
})
Review_Includes_Item = TypedDict("Review_Includes_Item", {
    "base": "str",
    "head": "str",
    "tip": NotRequired["str | None"],
})
Review_Messages_Item = TypedDict("Review_Messages_Item", {
    "from": NotRequired["str"],
    "text": NotRequired["str"],
})
Review = TypedDict("Review", {
    "actions": "list[str]",
    "added": "int",
    "applied": "bool",
    "apply_to": "str | None",
    "authors": "list[str]",
    "base": "str | None",
    "branch": "str | None",
    "brief": NotRequired["list[str]"],
    "conflict_base": NotRequired["str | None"],
    "dismissed": NotRequired["list[str]"],
    "draft": NotRequired["bool"],
    "files": "list[ReviewFile]",
    "finding_actions": NotRequired["list[Literal['fix', 'dismiss']]"],
    "findings": "list[VerdictFinding]",
    "has_product": NotRequired["bool"],
    "head": "str | None",
    "heading": NotRequired["str"],
    "headline": "str",
    "includes": NotRequired["list[Review_Includes_Item]"],
    "job": NotRequired["Job"],
    "kind": "str",
    "markdown": NotRequired["str"],
    "messages": NotRequired["list[Review_Messages_Item]"],
    "more_files": "int",
    "removed": "int",
    "request": NotRequired["str"],
    "review_summary": "str",
    "run": "str",
    "since": "str | None",
    "state": "str",
    "summary": "str",
    "title": "str | None",
    "verdict": "Verdict | None",
    "waiting": "list[str]",
})
ReviewComment_Sent_1 = TypedDict("ReviewComment_Sent_1", {
    "at": "str",
    "by": "str",
    "run": "str",
})
ReviewComment = TypedDict("ReviewComment", {
    "author": "str",
    "created_at": "str",
    "id": "int",
    "line": "int",
    "may_delete": "bool",
    "path": "str",
    "quote": "str",
    "sent": "ReviewComment_Sent_1 | None",
    "task": "str",
    "text": "str",
})
ReviewComments = TypedDict("ReviewComments", {
    "items": "list[ReviewComment]",
    "may_comment": "bool",
})
ReviewFile = TypedDict("ReviewFile", {
    "added": "int",
    "binary": "bool",
    "blob": "str | None",
    "folded": "bool",
    "group": "str",
    "old_path": "str | None",
    "patch": "str | None",
    "path": "str",
    "removed": "int",
    "status": "str",
    "task": "str | None",
})
RevokeApiKeyAnswer = TypedDict("RevokeApiKeyAnswer", {
    "ended": NotRequired["Ended"],
})
RevokeWorkerAnswer = TypedDict("RevokeWorkerAnswer", {
    "name": "str",
})
RewriteCheckEdit = TypedDict("RewriteCheckEdit", {
    "edit": "Literal['rewrite_check']",
    "id": "str",
    "reason": "str",
    "test": NotRequired["str"],
    "already_holds": NotRequired["bool"],
})
RotateApiKeyBody = TypedDict("RotateApiKeyBody", {
    "overlap_s": NotRequired["int"],
})
RotateDataKeyAnswer_Keys_Item = TypedDict("RotateDataKeyAnswer_Keys_Item", {
    "created_at": "str",
    "number": "int",
})
RotateDataKeyAnswer = TypedDict("RotateDataKeyAnswer", {
    "enabled": "bool",
    "keys": "list[RotateDataKeyAnswer_Keys_Item]",
})
RotateSecretBody = TypedDict("RotateSecretBody", {
    "random": NotRequired["bool"],
    "value": NotRequired["str"],
})
Run_Error_1 = TypedDict("Run_Error_1", {
    "code": NotRequired["str"],
    "message": NotRequired["str"],
})
Run_FinalCheck_1 = TypedDict("Run_FinalCheck_1", {
    "checks_left": NotRequired["int"],
    "commit": NotRequired["str"],
    "repairing": NotRequired["str | None"],
    "state": NotRequired["Literal['running', 'repairing', 'done']"],
    "task": NotRequired["str | None"],
})
Run_Issue_1 = TypedDict("Run_Issue_1", {
    "key": NotRequired["str"],
    "number": "int",
    "url": "str",
})
Run_Items = TypedDict("Run_Items", {
    "can_be_closed": NotRequired["bool"],
    "first_price_microusd": NotRequired["int | None"],
    "left": "int",
    "total": "int",
})
Run_Job = TypedDict("Run_Job", {
    "from_outside": NotRequired["bool"],
    "kind": NotRequired["str"],
})
Run_Migrations_Item = TypedDict("Run_Migrations_Item", {
    "at": NotRequired["str"],
    "by": NotRequired["str"],
    "from": NotRequired["int"],
    "to": NotRequired["int"],
})
Run_Parent_1 = TypedDict("Run_Parent_1", {
    "run": NotRequired["str"],
    "task": NotRequired["str"],
})
Run_Progress = TypedDict("Run_Progress", {
    "done": "int",
    "total": "int",
})
Run_PullRequests_Item = TypedDict("Run_PullRequests_Item", {
    "number": "int",
    "repository": "str",
    "state": "str",
    "url": "str",
})
Run_Rollback_1 = TypedDict("Run_Rollback_1", {
    "begun": NotRequired["int"],
    "state": NotRequired["Literal['under_way', 'done', 'incomplete']"],
    "tasks": NotRequired["list[str]"],
})
Run_Silent_Item = TypedDict("Run_Silent_Item", {
    "reason": "str",
    "task": "str",
})
Run = TypedDict("Run", {
    "branch": NotRequired["str | None"],
    "budget_microusd": NotRequired["int | None"],
    "chooses_agents": NotRequired["bool"],
    "concurrency_key": NotRequired["str | None"],
    "cost_microusd": NotRequired["int"],
    "counts": "dict[str, int]",
    "created_at": NotRequired["str | None"],
    "deadline_at": NotRequired["str | None"],
    "duration_ms": NotRequired["int | None"],
    "error": NotRequired["Run_Error_1 | None"],
    "extra_usage_microusd": NotRequired["int"],
    "final_check": NotRequired["Run_FinalCheck_1 | None"],
    "finished_at": NotRequired["str | None"],
    "goal": NotRequired["GoalSummary"],
    "head": NotRequired["str | None"],
    "held_by": NotRequired["Pause | None"],
    "id": "str",
    "issue": NotRequired["Run_Issue_1 | None"],
    "items": NotRequired["Run_Items"],
    "job": NotRequired["Run_Job"],
    "job_progress": NotRequired["JobProgress | None"],
    "labels": NotRequired["Labels"],
    "merge_queue": NotRequired["MergeQueue | None"],
    "migrations": NotRequired["list[Run_Migrations_Item]"],
    "namespace": "str",
    "needs_review": NotRequired["bool"],
    "outages": NotRequired["list[Outage]"],
    "parent": NotRequired["Run_Parent_1 | None"],
    "priority": NotRequired["Priority"],
    "progress": NotRequired["Run_Progress"],
    "pull_requests": NotRequired["list[Run_PullRequests_Item]"],
    "repository": NotRequired["str | None"],
    "reserved_microusd": NotRequired["int"],
    "resumed_from": NotRequired["str | None"],
    "rollback": NotRequired["Run_Rollback_1 | None"],
    "schedule": NotRequired["str | None"],
    "scheduled_at": NotRequired["str | None"],
    "silent": NotRequired["list[Run_Silent_Item]"],
    "started_by": NotRequired["str"],
    "state": "Literal['running', 'paused', 'queued', 'succeeded', 'failed', 'cancelled']",
    "subscription_microusd": NotRequired["int"],
    "title": NotRequired["str | None"],
    "unconfirmed_microusd": NotRequired["int"],
    "version": "int",
    "waiting_for": NotRequired["list[Outage]"],
    "waiting_for_person": NotRequired["int"],
    "waiting_for_review": NotRequired["bool"],
    "warnings": NotRequired["list[Literal['cost', 'deadline']]"],
    "workflow": "str",
})
RunArtifact = TypedDict("RunArtifact", {
    "name": "str",
    "sha256": "str",
    "size": NotRequired["int"],
    "task": "str",
})
RunCheck = TypedDict("RunCheck", {
    "commit": "str | None",
    "final_check": NotRequired["dict[str, Any] | None"],
    "merge_check": NotRequired["dict[str, Any] | None"],
    "merged_head": "str",
    "requirement": NotRequired["str"],
    "task": "str",
    "work": "WorkItem",
})
RunFull_Error_1 = TypedDict("RunFull_Error_1", {
    "code": NotRequired["str"],
    "message": NotRequired["str"],
})
RunFull_FinalCheck_1 = TypedDict("RunFull_FinalCheck_1", {
    "checks_left": NotRequired["int"],
    "commit": NotRequired["str"],
    "repairing": NotRequired["str | None"],
    "state": NotRequired["Literal['running', 'repairing', 'done']"],
    "task": NotRequired["str | None"],
})
RunFull_Issue_1 = TypedDict("RunFull_Issue_1", {
    "key": NotRequired["str"],
    "number": "int",
    "url": "str",
})
RunFull_Items = TypedDict("RunFull_Items", {
    "can_be_closed": NotRequired["bool"],
    "first_price_microusd": NotRequired["int | None"],
    "left": "int",
    "total": "int",
})
RunFull_Job = TypedDict("RunFull_Job", {
    "from_outside": NotRequired["bool"],
    "kind": NotRequired["str"],
})
RunFull_Migrations_Item = TypedDict("RunFull_Migrations_Item", {
    "at": NotRequired["str"],
    "by": NotRequired["str"],
    "from": NotRequired["int"],
    "to": NotRequired["int"],
})
RunFull_Parent_1 = TypedDict("RunFull_Parent_1", {
    "run": NotRequired["str"],
    "task": NotRequired["str"],
})
RunFull_Progress = TypedDict("RunFull_Progress", {
    "done": "int",
    "total": "int",
})
RunFull_PullRequests_Item = TypedDict("RunFull_PullRequests_Item", {
    "number": "int",
    "repository": "str",
    "state": "str",
    "url": "str",
})
RunFull_Rollback_1 = TypedDict("RunFull_Rollback_1", {
    "begun": NotRequired["int"],
    "state": NotRequired["Literal['under_way', 'done', 'incomplete']"],
    "tasks": NotRequired["list[str]"],
})
RunFull_Silent_Item = TypedDict("RunFull_Silent_Item", {
    "reason": "str",
    "task": "str",
})
RunFull_Signals_Item = TypedDict("RunFull_Signals_Item", {
    "bytes": NotRequired["int"],
    "id": NotRequired["str | None"],
    "name": NotRequired["str"],
    "sent_at": NotRequired["str"],
    "sent_by": NotRequired["str"],
})
RunFull = TypedDict("RunFull", {
    "branch": NotRequired["str | None"],
    "budget_microusd": NotRequired["int | None"],
    "chooses_agents": NotRequired["bool"],
    "concurrency_key": NotRequired["str | None"],
    "cost_microusd": NotRequired["int"],
    "counts": "dict[str, int]",
    "created_at": NotRequired["str | None"],
    "deadline_at": NotRequired["str | None"],
    "duration_ms": NotRequired["int | None"],
    "error": NotRequired["RunFull_Error_1 | None"],
    "extra_usage_microusd": NotRequired["int"],
    "final_check": NotRequired["RunFull_FinalCheck_1 | None"],
    "finished_at": NotRequired["str | None"],
    "goal": NotRequired["GoalSummary"],
    "head": NotRequired["str | None"],
    "held_by": NotRequired["Pause | None"],
    "id": "str",
    "issue": NotRequired["RunFull_Issue_1 | None"],
    "items": NotRequired["RunFull_Items"],
    "job": NotRequired["RunFull_Job"],
    "job_progress": NotRequired["JobProgress | None"],
    "labels": NotRequired["Labels"],
    "merge_queue": NotRequired["MergeQueue | None"],
    "migrations": NotRequired["list[RunFull_Migrations_Item]"],
    "namespace": "str",
    "needs_review": NotRequired["bool"],
    "outages": NotRequired["list[Outage]"],
    "parent": NotRequired["RunFull_Parent_1 | None"],
    "priority": NotRequired["Priority"],
    "progress": NotRequired["RunFull_Progress"],
    "pull_requests": NotRequired["list[RunFull_PullRequests_Item]"],
    "repository": NotRequired["str | None"],
    "reserved_microusd": NotRequired["int"],
    "resumed_from": NotRequired["str | None"],
    "rollback": NotRequired["RunFull_Rollback_1 | None"],
    "schedule": NotRequired["str | None"],
    "scheduled_at": NotRequired["str | None"],
    "silent": NotRequired["list[RunFull_Silent_Item]"],
    "started_by": NotRequired["str"],
    "state": "Literal['running', 'paused', 'queued', 'succeeded', 'failed', 'cancelled']",
    "subscription_microusd": NotRequired["int"],
    "title": NotRequired["str | None"],
    "unconfirmed_microusd": NotRequired["int"],
    "version": "int",
    "waiting_for": NotRequired["list[Outage]"],
    "waiting_for_person": NotRequired["int"],
    "waiting_for_review": NotRequired["bool"],
    "warnings": NotRequired["list[Literal['cost', 'deadline']]"],
    "workflow": "str",
    "inputs": NotRequired["dict[str, Any]"],
    "outputs": NotRequired["dict[str, Any] | None"],
    "signals": NotRequired["list[RunFull_Signals_Item]"],
    "tasks": NotRequired["list[Task]"],
    "verdict": NotRequired["Verdict | None"],
})
Said = TypedDict("Said", {
    "at": "str",
    "attempt": "int",
    "by": "str",
    "heard": NotRequired["bool"],
    "kind": "Literal['tell', 'question', 'answer', 'take', 'command', 'back']",
    "number": "int",
    "text": "str",
})
Schedule_Events_Item = TypedDict("Schedule_Events_Item", {
    "at": NotRequired["str"],
    "cause": NotRequired["Literal['tick', 'backfill', 'trigger']"],
    "instant": NotRequired["str"],
    "outcome": NotRequired["Literal['started', 'skipped', 'queued', 'missed', 'failed']"],
    "run": NotRequired["str | None"],
    "text": NotRequired["str | None"],
})
Schedule = TypedDict("Schedule", {
    "cadence": "str",
    "catch_up_ms": NotRequired["int"],
    "comment": NotRequired["str | None"],
    "created_at": NotRequired["str"],
    "events": "list[Schedule_Events_Item]",
    "failed": NotRequired["int"],
    "inputs": NotRequired["dict[str, Any]"],
    "jitter_ms": NotRequired["int"],
    "live": "list[str]",
    "missed": NotRequired["int"],
    "name": "str",
    "namespace": "str",
    "next": "list[str]",
    "overlap": "Literal['skip', 'queue', 'allow']",
    "priority": NotRequired["str | None"],
    "queued": NotRequired["int"],
    "revision": NotRequired["int"],
    "says": "str",
    "set_by": NotRequired["str"],
    "skipped": NotRequired["int"],
    "started": NotRequired["int"],
    "state": "Literal['active', 'paused', 'stalled']",
    "updated_at": NotRequired["str"],
    "version": NotRequired["int | None"],
    "workflow": "str",
    "zone": "str",
})
SearchAuditAnswer_Items_Item = TypedDict("SearchAuditAnswer_Items_Item", {
    "action": "str",
    "address": "str",
    "at": "str",
    "decision": "str",
    "details": NotRequired["dict[str, Any]"],
    "hash": "str",
    "member": NotRequired["str"],
    "namespace": "str",
    "principal": "str",
    "reason": "str",
    "request_id": "str",
    "resource": "str",
    "seq": "int",
})
SearchAuditAnswer = TypedDict("SearchAuditAnswer", {
    "items": "list[SearchAuditAnswer_Items_Item]",
    "next_cursor": "str | None",
})
SearchServerLogAnswer = TypedDict("SearchServerLogAnswer", {
    "lines": NotRequired["list[dict[str, Any]]"],
})
Secret = TypedDict("Secret", {
    "name": "str",
    "namespace": "str",
    "source": "Literal['embedded', 'vault', 'dynamic']",
    "updated_at": "str | None",
    "version": "int | None",
})
SendSignalBody = TypedDict("SendSignalBody", {
    "id": NotRequired["str"],
    "payload": NotRequired["Any"],
})
SetAccountBody = TypedDict("SetAccountBody", {
    "disabled": NotRequired["bool"],
    "forge_logins": NotRequired["list[str]"],
    "roles": NotRequired["list[str]"],
})
SetAsideEdit = TypedDict("SetAsideEdit", {
    "edit": "Literal['set_aside']",
    "id": "str",
    "reason": "str",
    "cannot_be_checked": NotRequired["bool"],
})
SetDesignEdit_Access = TypedDict("SetDesignEdit_Access", {
    "tenant_roles": NotRequired["list[str]"],
    "site_roles": NotRequired["list[str]"],
    "routes": "dict[str, list[str]]",
})
SetDesignEdit = TypedDict("SetDesignEdit", {
    "edit": "Literal['set_design']",
    "stack": NotRequired["str"],
    "text": NotRequired["str"],
    "starter": NotRequired["dict[str, Any]"],
    "accounts": NotRequired["bool"],
    "access": NotRequired["SetDesignEdit_Access"],
    "environment": NotRequired["str"],
})
SetLogLevelAnswer = TypedDict("SetLogLevelAnswer", {
    "level": NotRequired["Literal['debug', 'info', 'warning', 'error', 'off']"],
})
SetLogLevelBody = TypedDict("SetLogLevelBody", {
    "level": "Literal['debug', 'info', 'warning', 'error', 'off']",
})
SetNamespaceBody = TypedDict("SetNamespaceBody", {
    "max_running": NotRequired["int"],
    "weight": NotRequired["int"],
})
SetScheduleBody = TypedDict("SetScheduleBody", {
    "catch_up_ms": NotRequired["int"],
    "comment": NotRequired["str"],
    "cron": NotRequired["str"],
    "every_ms": NotRequired["int"],
    "inputs": NotRequired["dict[str, Any]"],
    "jitter_ms": NotRequired["int"],
    "overlap": NotRequired["Literal['skip', 'queue', 'allow']"],
    "preview": NotRequired["bool"],
    "priority": NotRequired["Priority"],
    "version": NotRequired["int"],
    "workflow": "str",
    "zone": NotRequired["str"],
})
SetSecretBody = TypedDict("SetSecretBody", {
    "random": NotRequired["bool"],
    "value": NotRequired["str"],
})
SetSpendingLimitAnswer = TypedDict("SetSpendingLimitAnswer", {
    "items": "list[SpendingLimit]",
    "next_cursor": "str | None",
})
SetSpendingLimitBody = TypedDict("SetSpendingLimitBody", {
    "client": NotRequired["str"],
    "limit_microusd": NotRequired["int"],
    "period_ms": NotRequired["int"],
    "person": NotRequired["str"],
    "remove": NotRequired["bool"],
})
SetStartingScoresAnswer = TypedDict("SetStartingScoresAnswer", {
    "items": NotRequired["list[dict[str, Any]]"],
    "next_cursor": NotRequired["None"],
})
SetStartingScoresBody_Agents_Item = TypedDict("SetStartingScoresBody_Agents_Item", {
    "agent": "str",
    "cost_microusd": NotRequired["int"],
    "solved": "int",
    "tasks": "int",
    "time_ms": NotRequired["int"],
})
SetStartingScoresBody = TypedDict("SetStartingScoresBody", {
    "agents": "list[SetStartingScoresBody_Agents_Item]",
    "id": "str",
})
SetTriggerBody = TypedDict("SetTriggerBody", {
    "forge": NotRequired["ForgeSource"],
    "inputs": NotRequired["dict[str, str]"],
    "paused": NotRequired["bool"],
    "topic": NotRequired["str"],
    "version": NotRequired["int"],
    "when": NotRequired["str"],
    "workflow": "str",
})
SettleDeliveriesAnswer_Results_Item_Error = TypedDict("SettleDeliveriesAnswer_Results_Item_Error", {
    "code": "str",
    "message": "str",
})
SettleDeliveriesAnswer_Results_Item = TypedDict("SettleDeliveriesAnswer_Results_Item", {
    "error": NotRequired["SettleDeliveriesAnswer_Results_Item_Error"],
    "ok": "bool",
    "tag": "str",
})
SettleDeliveriesAnswer = TypedDict("SettleDeliveriesAnswer", {
    "results": "list[SettleDeliveriesAnswer_Results_Item]",
})
SettleDeliveriesBody_Bury_Item = TypedDict("SettleDeliveriesBody_Bury_Item", {
    "reason": NotRequired["str"],
    "tag": "str",
})
SettleDeliveriesBody_Extend_Item = TypedDict("SettleDeliveriesBody_Extend_Item", {
    "lease_ms": "int",
    "tag": "str",
})
SettleDeliveriesBody_Nack_Item = TypedDict("SettleDeliveriesBody_Nack_Item", {
    "delay_ms": NotRequired["int"],
    "reason": NotRequired["str"],
    "tag": "str",
})
SettleDeliveriesBody = TypedDict("SettleDeliveriesBody", {
    "ack": NotRequired["list[str]"],
    "bury": NotRequired["list[SettleDeliveriesBody_Bury_Item]"],
    "extend": NotRequired["list[SettleDeliveriesBody_Extend_Item]"],
    "nack": NotRequired["list[SettleDeliveriesBody_Nack_Item]"],
})
ShowCallerAnswer = TypedDict("ShowCallerAnswer", {
    "credential": "str",
    "groups": "list[str]",
    "home_namespace": NotRequired["str"],
    "kind": "str",
    "name": "str",
    "namespace": "str",
    "permissions": "list[str]",
    "principal": "str",
    "roles": "list[str]",
    "scopes": "list[str]",
    "second_factor_at": "str | None",
    "with_second_factor": "list[str]",
})
ShowOwnAccountAnswer_Clients_Item = TypedDict("ShowOwnAccountAnswer_Clients_Item", {
    "address": "str",
    "ends_at": "str",
    "id": "str",
    "name": "str",
})
ShowOwnAccountAnswer_Passkeys_Item = TypedDict("ShowOwnAccountAnswer_Passkeys_Item", {
    "created_at": "str",
    "id": "str",
    "label": "str",
})
ShowOwnAccountAnswer_Sessions_Item = TypedDict("ShowOwnAccountAnswer_Sessions_Item", {
    "address": "str",
    "created_at": "str",
    "current": "bool",
    "ends_at": "str",
    "id": "str",
    "method": "str",
})
ShowOwnAccountAnswer = TypedDict("ShowOwnAccountAnswer", {
    "account": NotRequired["Account"],
    "clients": NotRequired["list[ShowOwnAccountAnswer_Clients_Item]"],
    "passkeys": NotRequired["list[ShowOwnAccountAnswer_Passkeys_Item]"],
    "principal": "str",
    "recovery_codes_left": NotRequired["int"],
    "second_factor_at": NotRequired["str"],
    "sessions": NotRequired["list[ShowOwnAccountAnswer_Sessions_Item]"],
})
ShowSignInWaysAnswer_Providers_Item = TypedDict("ShowSignInWaysAnswer_Providers_Item", {
    "mfa": "bool",
    "name": "str",
    "title": "str",
})
ShowSignInWaysAnswer = TypedDict("ShowSignInWaysAnswer", {
    "confirms_terminals": NotRequired["bool"],
    "local": "bool",
    "providers": "list[ShowSignInWaysAnswer_Providers_Item]",
})
SignIn = TypedDict("SignIn", {
    "expires_in_s": NotRequired["int"],
    "principal": NotRequired["str"],
    "refresh_token": NotRequired["str"],
    "state": "Literal['signed_in', 'needs_code', 'pending', 'slow_down']",
    "token": NotRequired["str"],
})
SignInByInvitationBody = TypedDict("SignInByInvitationBody", {
    "invitation": "str",
    "password": "str",
})
SignInByPasswordBody = TypedDict("SignInByPasswordBody", {
    "code": NotRequired["str"],
    "name": "str",
    "password": "str",
})
SignSelfOutBody = TypedDict("SignSelfOutBody", {
    "everywhere": NotRequired["bool"],
})
SignalSent = TypedDict("SignalSent", {
    "repeated": "bool",
    "run": "str",
    "signal": "str",
    "task": "str | None",
})
SpendingLimit = TypedDict("SpendingLimit", {
    "client": NotRequired["str"],
    "limit_microusd": NotRequired["int"],
    "period_ms": NotRequired["int"],
    "person": NotRequired["str"],
    "reserved_microusd": NotRequired["int"],
    "spent_microusd": NotRequired["int"],
})
StartBackupBody = TypedDict("StartBackupBody", {
    "full": NotRequired["bool"],
    "keep": NotRequired["int"],
    "key": NotRequired["str"],
    "location": NotRequired["str"],
})
StartBatchBody_Where = TypedDict("StartBatchBody_Where", {
    "created_before": NotRequired["str"],
    "created_from": NotRequired["str"],
    "error": NotRequired["str"],
    "finished_before": NotRequired["str"],
    "finished_from": NotRequired["str"],
    "label": NotRequired["Labels"],
    "started_by": NotRequired["str"],
    "state": NotRequired["str"],
    "text": NotRequired["str"],
    "workflow": NotRequired["str"],
})
StartBatchBody = TypedDict("StartBatchBody", {
    "action": "Literal['cancel', 'pause', 'resume', 'retry', 'signal']",
    "comment": NotRequired["str"],
    "filter": NotRequired["str"],
    "id": NotRequired["str"],
    "payload": NotRequired["Any"],
    "preview": NotRequired["bool"],
    "signal": NotRequired["str"],
    "where": NotRequired["StartBatchBody_Where"],
})
StartGoalAnswer = TypedDict("StartGoalAnswer", {
    "agent": NotRequired["str"],
    "budget_microusd": NotRequired["int"],
    "created": "bool",
    "notes": "list[str]",
    "run": "str",
    "source": NotRequired["str"],
    "verify": NotRequired["str"],
})
StartGoalBody = TypedDict("StartGoalBody", {
    "agent": NotRequired["str"],
    "agents": NotRequired["list[str]"],
    "asker": NotRequired["Literal['program', 'person', 'detached', 'unattended']"],
    "cost_budget": NotRequired["float"],
    "deadline": NotRequired["str"],
    "description": NotRequired["str"],
    "dry_run": NotRequired["bool"],
    "files": NotRequired["dict[str, str]"],
    "found": NotRequired["FoundByClient"],
    "network": NotRequired["list[str]"],
    "pull_request": NotRequired["bool"],
    "repository": "str",
    "review": NotRequired["bool"],
    "reviewer": NotRequired["str"],
    "suite": NotRequired["str"],
    "unchecked": NotRequired["bool"],
    "with_changes": NotRequired["bool"],
    "yes": NotRequired["bool"],
})
StartJobBody_Change = TypedDict("StartJobBody_Change", {
    "request": NotRequired["str"],
    "target": NotRequired["str"],
})
StartJobBody_Files_Item = TypedDict("StartJobBody_Files_Item", {
    "name": "str",
    "sha256": "str",
})
StartJobBody_Setup = TypedDict("StartJobBody_Setup", {
    "hint": NotRequired["str"],
})
StartJobBody_Tasks_Item = TypedDict("StartJobBody_Tasks_Item", {
    "after": NotRequired["list[str]"],
    "id": NotRequired["str"],
    "prompt": "str",
    "verify": NotRequired["str"],
})
StartJobBody_Watch = TypedDict("StartJobBody_Watch", {
    "allow": NotRequired["list[str]"],
    "pull_requests": NotRequired["bool"],
    "workflow": "str",
})
StartJobBody = TypedDict("StartJobBody", {
    "again": NotRequired["bool"],
    "agent": NotRequired["str"],
    "anew": NotRequired["bool"],
    "asker": NotRequired["Literal['program', 'person', 'detached', 'unattended']"],
    "change": NotRequired["StartJobBody_Change"],
    "cost_budget": NotRequired["float"],
    "dry_run": NotRequired["bool"],
    "each": NotRequired["str"],
    "files": NotRequired["list[StartJobBody_Files_Item]"],
    "files_folder": NotRequired["str"],
    "fixes": NotRequired["str"],
    "found": NotRequired["FoundByClient"],
    "goal": NotRequired["str"],
    "network": NotRequired["list[str]"],
    "of_run": NotRequired["str"],
    "pull_request": NotRequired["bool"],
    "repository": "str",
    "review": NotRequired["bool"],
    "reviewer": NotRequired["str"],
    "setup": NotRequired["StartJobBody_Setup"],
    "tasks": NotRequired["list[StartJobBody_Tasks_Item]"],
    "unchecked": NotRequired["bool"],
    "verify": NotRequired["str"],
    "watch": NotRequired["StartJobBody_Watch"],
    "with_changes": NotRequired["bool"],
})
StartRunBody = TypedDict("StartRunBody", {
    "agent": NotRequired["str"],
    "cost_budget": NotRequired["float"],
    "deadline": NotRequired["str"],
    "idempotency_key": NotRequired["str"],
    "inputs": NotRequired["dict[str, Any]"],
    "labels": NotRequired["Labels"],
    "namespace": NotRequired["str"],
    "optimizer": NotRequired["Literal['ml-agent-selector']"],
    "priority": NotRequired["Priority"],
    "version": NotRequired["int"],
    "with_changes": NotRequired["bool"],
    "workflow": "str",
})
StartRunsAnswer_Results_Item_2 = TypedDict("StartRunsAnswer_Results_Item_2", {
    "error": "Problem",
})
StartRunsAnswer = TypedDict("StartRunsAnswer", {
    "results": "list[Started | StartRunsAnswer_Results_Item_2]",
})
StartRunsBody = TypedDict("StartRunsBody", {
    "runs": "list[dict[str, Any]]",
})
Started = TypedDict("Started", {
    "created": "bool",
    "run": "str",
})
StartedJob = TypedDict("StartedJob", {
    "agent": NotRequired["str"],
    "budget_microusd": NotRequired["int"],
    "created": "bool",
    "notes": NotRequired["list[str]"],
    "run": NotRequired["str"],
    "source": NotRequired["str"],
    "verify": NotRequired["str"],
})
Status = TypedDict("Status", {
    "agents": NotRequired["dict[str, int]"],
    "alerts": NotRequired["list[dict[str, Any]]"],
    "data_dir": NotRequired["str"],
    "event_streams": NotRequired["int"],
    "leading": "bool",
    "log": NotRequired["dict[str, int]"],
    "now": NotRequired["str | None"],
    "problem": NotRequired["str | None"],
    "ready": "bool",
    "runs": NotRequired["dict[str, int]"],
    "started_at": NotRequired["str | None"],
    "storage": NotRequired["dict[str, int]"],
    "tasks": NotRequired["dict[str, int]"],
    "telemetry": NotRequired["list[dict[str, Any]]"],
    "uptime_ms": NotRequired["int"],
    "version": "str",
})
StepUpByCodeBody = TypedDict("StepUpByCodeBody", {
    "code": "str",
})
StopPreviewsBody = TypedDict("StopPreviewsBody", {
    "task": NotRequired["str"],
})
Stored = TypedDict("Stored", {
    "sha256": "str",
    "size": "int",
})
StrikeRequirementEdit = TypedDict("StrikeRequirementEdit", {
    "edit": "Literal['strike_requirement']",
    "id": "str",
})
SyncMirrorAnswer = TypedDict("SyncMirrorAnswer", {
    "probe_found": "bool",
})
SyncMirrorBody = TypedDict("SyncMirrorBody", {
    "probe": NotRequired["str"],
    "repository": "str",
})
TakeDeliveriesAnswer = TypedDict("TakeDeliveriesAnswer", {
    "deliveries": "list[Delivery]",
})
TakeDeliveriesBody = TypedDict("TakeDeliveriesBody", {
    "group": NotRequired["str"],
    "lease_ms": NotRequired["int"],
    "max": NotRequired["int"],
    "wait_ms": NotRequired["int"],
})
TakeForgeTrialStepAnswer = TypedDict("TakeForgeTrialStepAnswer", {
    "has_comment": NotRequired["bool"],
    "has_status": NotRequired["bool"],
    "issue": NotRequired["str"],
    "problem": NotRequired["str"],
    "pull_request": NotRequired["str"],
})
TakeForgeTrialStepBody = TypedDict("TakeForgeTrialStepBody", {
    "name": "str",
    "repository": "str",
    "step": "Literal['begin', 'look', 'end']",
})
TakePricesAnswer = TypedDict("TakePricesAnswer", {
    "dated": NotRequired["str"],
    "models": NotRequired["int"],
})
TakePricesBody = TypedDict("TakePricesBody", {
    "dated": "str",
    "models": NotRequired["list[dict[str, Any]]"],
})
Task_Error_1 = TypedDict("Task_Error_1", {
    "code": NotRequired["str"],
    "message": NotRequired["str"],
})
Task_Knowledge_Item = TypedDict("Task_Knowledge_Item", {
    "attempt": "int",
    "given": "list[str]",
})
Task_Selection_Bids_Item = TypedDict("Task_Selection_Bids_Item", {
    "agent": NotRequired["str"],
    "chance_percent": NotRequired["int"],
    "price_microusd": NotRequired["int"],
    "time_ms": NotRequired["int"],
})
Task_Selection_Choices_Item_Agents_Item = TypedDict("Task_Selection_Choices_Item_Agents_Item", {
    "accepted_percent": NotRequired["int | None"],
    "agent": NotRequired["str"],
    "chosen": NotRequired["bool"],
    "confidence_percent": NotRequired["int | None"],
    "cost_microusd": NotRequired["int"],
    "index_microusd": NotRequired["int"],
    "outcome": NotRequired["str | None"],
    "solves_percent": NotRequired["int | None"],
    "standing": NotRequired["str"],
    "time_ms": NotRequired["int"],
})
Task_Selection_Choices_Item_Contract = TypedDict("Task_Selection_Choices_Item_Contract", {
    "agent": NotRequired["str"],
    "chance_percent": NotRequired["int"],
    "payment_microusd": NotRequired["int"],
    "penalty_microusd": NotRequired["int"],
    "price_microusd": NotRequired["int"],
    "time_ms": NotRequired["int"],
})
Task_Selection_Choices_Item_Trust = TypedDict("Task_Selection_Choices_Item_Trust", {
    "accepts_wrong_percent": NotRequired["int"],
    "assumed_percent": NotRequired["int"],
    "pull_requests": NotRequired["int"],
})
Task_Selection_Choices_Item = TypedDict("Task_Selection_Choices_Item", {
    "agents": NotRequired["list[Task_Selection_Choices_Item_Agents_Item]"],
    "attempt": NotRequired["int | None"],
    "contract": NotRequired["Task_Selection_Choices_Item_Contract"],
    "reason": NotRequired["str"],
    "reserve_microusd": NotRequired["int"],
    "spent_microusd": NotRequired["int"],
    "trust": NotRequired["Task_Selection_Choices_Item_Trust"],
})
Task_Selection = TypedDict("Task_Selection", {
    "agent": NotRequired["str | None"],
    "bids": NotRequired["list[Task_Selection_Bids_Item]"],
    "check": NotRequired["str | None"],
    "choices": NotRequired["list[Task_Selection_Choices_Item]"],
    "text": NotRequired["str"],
})
Task = TypedDict("Task", {
    "agent": NotRequired["str | None"],
    "agent_type": NotRequired["str | None"],
    "artifacts": NotRequired["list[Artifact]"],
    "attempt": "int",
    "branch": NotRequired["str | None"],
    "changed_files": NotRequired["int"],
    "checkpoint": NotRequired["bool"],
    "child": NotRequired["str | None"],
    "comment": NotRequired["str | None"],
    "commit": NotRequired["str | None"],
    "compensates": NotRequired["str"],
    "conflict": NotRequired["str | None"],
    "decided_by": NotRequired["str | None"],
    "dependencies": NotRequired["list[str]"],
    "duration_ms": NotRequired["int | None"],
    "error": NotRequired["Task_Error_1 | None"],
    "evidence": NotRequired["dict[str, Any]"],
    "final_check": NotRequired["dict[str, Any]"],
    "findings": NotRequired["str | None"],
    "finished_at": NotRequired["str | None"],
    "group": NotRequired["str | None"],
    "id": "str",
    "instances": NotRequired["int | None"],
    "item": NotRequired["Any"],
    "knowledge": NotRequired["list[Task_Knowledge_Item]"],
    "label": NotRequired["str"],
    "max_attempts": NotRequired["int"],
    "merge_check": NotRequired["dict[str, Any]"],
    "merged_head": NotRequired["str | None"],
    "message": NotRequired["str"],
    "name": NotRequired["str"],
    "next_at": NotRequired["str | None"],
    "output": NotRequired["Any"],
    "output_sha256": NotRequired["str | None"],
    "owner": NotRequired["str | None"],
    "remarks": NotRequired["list[Remark]"],
    "resolver": NotRequired["Resolution | None"],
    "scheduled_at": NotRequired["str | None"],
    "seeded": NotRequired["bool"],
    "selection": NotRequired["Task_Selection"],
    "signal": NotRequired["str"],
    "started_at": NotRequired["str | None"],
    "state": "Literal['waiting', 'approval', 'throttled', 'ready', 'running', 'merge_queued', 'merge_ready', 'merging', 'backoff', 'question', 'conflict', 'paused', 'expanded', 'succeeded', 'failed', 'skipped', 'cancelled', 'timer', 'signal', 'child']",
    "unused": NotRequired["bool"],
    "verdict": NotRequired["Verdict"],
    "waiting_for": NotRequired["Outage"],
})
TellTaskAnswer = TypedDict("TellTaskAnswer", {
    "number": "int",
    "run": "str",
    "task": "str",
})
TellTaskBody = TypedDict("TellTaskBody", {
    "kind": NotRequired["Literal['tell', 'take', 'command', 'back']"],
    "text": NotRequired["str"],
})
Topic_Groups_Item = TypedDict("Topic_Groups_Item", {
    "delayed": "int",
    "durable": "bool",
    "in_flight": "int",
    "name": "str",
    "ready": "int",
})
Topic = TypedDict("Topic", {
    "at_broker": "int",
    "backend": "str",
    "bytes": "int",
    "dead": "int",
    "delayed": "int",
    "expired": "int",
    "groups": "list[Topic_Groups_Item]",
    "in_flight": "int",
    "namespace": "str",
    "paused": "bool",
    "published": "int",
    "ready": "int",
    "topic": "str",
})
TransitDecryptAnswer = TypedDict("TransitDecryptAnswer", {
    "plaintext": "str",
})
TransitDecryptBody = TypedDict("TransitDecryptBody", {
    "ciphertext": "str",
})
TransitEncryptAnswer = TypedDict("TransitEncryptAnswer", {
    "ciphertext": "str",
})
TransitEncryptBody = TypedDict("TransitEncryptBody", {
    "plaintext": "str",
})
TransitRewrapAnswer = TypedDict("TransitRewrapAnswer", {
    "ciphertext": "str",
})
TransitRewrapBody = TypedDict("TransitRewrapBody", {
    "ciphertext": "str",
})
TransitSignAnswer = TypedDict("TransitSignAnswer", {
    "signature": "str",
})
TransitSignBody = TypedDict("TransitSignBody", {
    "plaintext": "str",
})
Trigger = TypedDict("Trigger", {
    "failed": "int",
    "forge": NotRequired["ForgeSource"],
    "group": "str",
    "inputs": "dict[str, str]",
    "last_error": NotRequired["str"],
    "name": "str",
    "namespace": "str",
    "pause_comment": NotRequired["str"],
    "paused": "bool",
    "repeated": "int",
    "skipped": "int",
    "started": "int",
    "topic": "str",
    "version": "int",
    "watch": NotRequired["dict[str, Any]"],
    "when": "str",
    "workflow": "str",
})
TriggerScheduleBody = TypedDict("TriggerScheduleBody", {
    "idempotency_key": NotRequired["str"],
})
UndoApplyAnswer = TypedDict("UndoApplyAnswer", {
    "job": "str",
    "run": "str",
    "text": "str",
})
UndoApplyBody: TypeAlias = "dict[str, Any]"
UseStarterEdit_Files_Item = TypedDict("UseStarterEdit_Files_Item", {
    "path": "str",
    "text": "str",
    "mode": "Literal['', '100644', '100755']",
})
UseStarterEdit = TypedDict("UseStarterEdit", {
    "edit": "Literal['use_starter']",
    "name": "str",
    "leave_out": NotRequired["list[str]"],
    "stack": NotRequired["str"],
    "format": NotRequired["str"],
    "test_file": NotRequired["str"],
    "access_test": NotRequired["str"],
    "files": NotRequired["list[UseStarterEdit_Files_Item]"],
})
ValidateWorkflowAnswer = TypedDict("ValidateWorkflowAnswer", {
    "errors": "list[Mistake]",
    "valid": "bool",
})
ValidateWorkflowBody = TypedDict("ValidateWorkflowBody", {
    "source": "str",
})
Verdict = TypedDict("Verdict", {
    "findings": "list[VerdictFinding]",
    "headline": "str",
    "left_out": "int",
    "origin": "str | None",
    "outcome": "Literal['pending', 'checked', 'partly_checked', 'not_checked', 'needs_review', 'failed', 'blocked', 'answered', 'unchanged']",
    "steps": "list[VerdictStep]",
    "summary": "str",
})
VerdictFinding_Excerpt = TypedDict("VerdictFinding_Excerpt", {
    "line": NotRequired["int"],
    "text": NotRequired["str"],
})
VerdictFinding_Locations_Item = TypedDict("VerdictFinding_Locations_Item", {
    "end_line": NotRequired["int"],
    "file": NotRequired["str"],
    "line": NotRequired["int"],
})
VerdictFinding_Probe_1_After = TypedDict("VerdictFinding_Probe_1_After", {
    "output": NotRequired["str"],
    "status": NotRequired["int"],
})
VerdictFinding_Probe_1_Before = TypedDict("VerdictFinding_Probe_1_Before", {
    "output": NotRequired["str"],
    "status": NotRequired["int"],
})
VerdictFinding_Probe_1 = TypedDict("VerdictFinding_Probe_1", {
    "after": NotRequired["VerdictFinding_Probe_1_After"],
    "artifact": NotRequired["str | None"],
    "before": NotRequired["VerdictFinding_Probe_1_Before"],
    "dispute": NotRequired["str | None"],
    "script": NotRequired["str"],
})
VerdictFinding = TypedDict("VerdictFinding", {
    "command": "str | None",
    "excerpt": NotRequired["VerdictFinding_Excerpt"],
    "key": NotRequired["str"],
    "kind": "str",
    "label": NotRequired["str"],
    "locations": "list[VerdictFinding_Locations_Item]",
    "probe": NotRequired["VerdictFinding_Probe_1 | None"],
    "severity": "Literal['review', 'warning', 'note']",
    "subject": NotRequired["str"],
    "task": "str | None",
    "tests": "list[str]",
    "text": "str",
})
VerdictStep_Examples = TypedDict("VerdictStep_Examples", {
    "failed": NotRequired["int"],
    "held": NotRequired["int"],
    "withdrawn": NotRequired["int"],
})
VerdictStep_Tests_1 = TypedDict("VerdictStep_Tests_1", {
    "failed": NotRequired["int"],
    "passed": NotRequired["int"],
    "skipped": NotRequired["int"],
})
VerdictStep = TypedDict("VerdictStep", {
    "command": "str | None",
    "commit": "str | None",
    "examples": NotRequired["VerdictStep_Examples"],
    "kind": "str",
    "reason": "str | None",
    "result": "Literal['passed', 'failed', 'not_tried']",
    "tasks": "list[str]",
    "tests": "VerdictStep_Tests_1 | None",
    "text": "str",
})
VerifyAuditAnswer_Findings_Item = TypedDict("VerifyAuditAnswer_Findings_Item", {
    "file": "str",
    "line": "int",
    "seq": "int",
    "what": "str",
})
VerifyAuditAnswer = TypedDict("VerifyAuditAnswer", {
    "checkpoint": "str",
    "findings": "list[VerifyAuditAnswer_Findings_Item]",
    "intact": "bool",
    "missing_members": NotRequired["list[str]"],
    "public_key": "str",
    "records": "int",
    "signed_up_to": "int",
})
Voter = TypedDict("Voter", {
    "agent": NotRequired["str"],
    "copied": NotRequired["int"],
    "lied": NotRequired["int"],
    "stalled": NotRequired["int"],
    "votes": NotRequired["int"],
    "weight_permille": NotRequired["int"],
})
WaitingTask = TypedDict("WaitingTask", {
    "actions": "list[Literal['approve', 'reject', 'answer', 'retry']]",
    "kind": "Literal['approval', 'conflict', 'failure', 'question']",
    "label": NotRequired["str"],
    "namespace": "str",
    "run": "str",
    "run_summary": "Run",
    "started_by": "str",
    "task": "str",
    "with_second_factor": "list[str]",
    "workflow": "str",
})
WaiveRequirementEdit = TypedDict("WaiveRequirementEdit", {
    "edit": "Literal['waive_requirement']",
    "id": "str",
    "reason": "str",
})
Why_Reasons_Item = TypedDict("Why_Reasons_Item", {
    "kind": "str",
    "text": "str",
})
Why = TypedDict("Why", {
    "label": NotRequired["str"],
    "reasons": "list[Why_Reasons_Item]",
    "run": "str",
    "state": "str",
    "summary": "str",
    "task": "str",
})
WorkAnswer_Accepted_Item = TypedDict("WorkAnswer_Accepted_Item", {
    "fence": "int",
    "status": "Literal['accepted', 'duplicate', 'stale']",
})
WorkAnswer = TypedDict("WorkAnswer", {
    "accepted": "list[WorkAnswer_Accepted_Item]",
    "cancel": "list[Cancelled]",
    "tasks": "list[WorkItem]",
})
WorkBody = TypedDict("WorkBody", {
    "agent": "str",
    "leaving": NotRequired["bool"],
    "results": NotRequired["list[Result]"],
    "wait_ms": NotRequired["int"],
    "want": NotRequired["int"],
})
WorkItem_Agent = TypedDict("WorkItem_Agent", {
    "max_tokens": NotRequired["int"],
    "max_turns": NotRequired["int"],
    "model": NotRequired["str"],
    "type": NotRequired["str"],
})
WorkItem_Job = TypedDict("WorkItem_Job", {
    "from_outside": NotRequired["bool"],
    "kind": NotRequired["str"],
})
WorkItem_Lease = TypedDict("WorkItem_Lease", {
    "heartbeat_ms": NotRequired["int"],
    "start_to_close_ms": NotRequired["int"],
})
WorkItem = TypedDict("WorkItem", {
    "agent": NotRequired["WorkItem_Agent"],
    "artifacts": NotRequired["list[str]"],
    "attempt": "int",
    "budget_microusd": NotRequired["int"],
    "checks": NotRequired["dict[str, Any]"],
    "conversation": NotRequired["dict[str, Any]"],
    "dependencies": NotRequired["dict[str, dict[str, Any]]"],
    "env": NotRequired["dict[str, str]"],
    "environment": NotRequired["Any"],
    "fence": "int",
    "files": NotRequired["list[File]"],
    "goal": NotRequired["dict[str, Any]"],
    "index": NotRequired["int"],
    "inputs": NotRequired["dict[str, Any]"],
    "instructions": NotRequired["dict[str, Any]"],
    "item": NotRequired["Any"],
    "job": NotRequired["WorkItem_Job"],
    "kind": "Literal['execute', 'merge']",
    "knowledge": NotRequired["Literal['ask', 'report']"],
    "lease": "WorkItem_Lease",
    "mcp": NotRequired["dict[str, dict[str, Any]]"],
    "merge": NotRequired["dict[str, Any]"],
    "namespace": NotRequired["str"],
    "output_schema": NotRequired["dict[str, Any]"],
    "overlap": NotRequired["str"],
    "project": NotRequired["Any"],
    "prompt": NotRequired["str | None"],
    "quorum": NotRequired["dict[str, Any]"],
    "run": "str",
    "run_command": NotRequired["str | None"],
    "sandbox": NotRequired["dict[str, Any]"],
    "secrets": NotRequired["list[dict[str, Any]]"],
    "secrets_key": NotRequired["str"],
    "takes_spans": NotRequired["bool"],
    "task": "str",
    "traceparent": NotRequired["str"],
    "verify": NotRequired["str | None"],
    "workflow": NotRequired["str"],
    "workflow_version": NotRequired["int"],
    "workspace": NotRequired["dict[str, Any]"],
})
Workflow = TypedDict("Workflow", {
    "description": NotRequired["str"],
    "name": "str",
    "namespace": "str",
    "registered_at": NotRequired["str | None"],
    "tasks": NotRequired["int"],
    "version": "int",
})
WorkflowFull = TypedDict("WorkflowFull", {
    "description": NotRequired["str"],
    "name": "str",
    "namespace": "str",
    "registered_at": NotRequired["str | None"],
    "tasks": NotRequired["int"],
    "version": "int",
    "definition": NotRequired["dict[str, Any]"],
    "files": NotRequired["list[File]"],
    "newest_version": NotRequired["int"],
    "source": NotRequired["str"],
})
WorkflowProblem = TypedDict("WorkflowProblem", {
    "code": "str",
    "detail": "str",
    "hint": "str",
    "instance": "str",
    "retry": "bool",
    "status": "int",
    "title": "str",
    "type": "str",
    "errors": NotRequired["list[Mistake]"],
})
