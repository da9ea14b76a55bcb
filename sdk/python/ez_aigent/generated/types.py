"""Made by scripts/reference from openapi.json and the catalogue of errors. Do not edit."""
from typing import Any, Literal, NotRequired, TypeAlias, TypedDict

ErrorCode = Literal[
    "ACCOUNT_NOT_FOUND",
    "ADDRESS_IN_USE",
    "ADDRESS_REFUSED",
    "AGENT_ASKED",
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
    "name": "str",
    "principal": "str",
    "kind": "Literal['person', 'service']",
    "state": "Literal['active', 'invited', 'disabled']",
    "roles": "list[str]",
    "effective_roles": "list[str]",
    "second_factors": "list[Literal['totp', 'passkey']]",
    "created_at": "str",
    "provider": NotRequired["str"],
    "groups": NotRequired["list[str]"],
    "invitation": NotRequired["str"],
})
AddAccountBody = TypedDict("AddAccountBody", {
    "name": "str",
    "kind": NotRequired["Literal['person', 'service']"],
    "roles": NotRequired["list[str]"],
})
AddLessonsAnswer = TypedDict("AddLessonsAnswer", {
    "items": "list[KnowledgeNode]",
    "next_cursor": "str | None",
})
AddLessonsBody = TypedDict("AddLessonsBody", {
    "repository": NotRequired["str"],
    "texts": "list[str]",
})
AddPasskeyBody = TypedDict("AddPasskeyBody", {
    "id": "str",
    "client_data": "str",
    "authenticator_data": "str",
    "label": NotRequired["str"],
})
AddSilenceAnswer = TypedDict("AddSilenceAnswer", {
    "id": NotRequired["int"],
    "labels": NotRequired["dict[str, Any]"],
    "until": NotRequired["str"],
    "by": NotRequired["str"],
    "comment": NotRequired["str"],
})
AddSilenceBody = TypedDict("AddSilenceBody", {
    "labels": "dict[str, str]",
    "duration_s": NotRequired["int"],
    "comment": NotRequired["str"],
})
AddWorkerLogAnswer = TypedDict("AddWorkerLogAnswer", {
    "taken": NotRequired["int"],
})
AddWorkerLogBody = TypedDict("AddWorkerLogBody", {
    "worker": "str",
    "lines": NotRequired["list[dict[str, Any]]"],
    "dropped": NotRequired["int"],
})
Agent = TypedDict("Agent", {
    "id": "str",
    "name": "str",
    "type": "str",
    "capabilities": NotRequired["list[str]"],
    "capacity": "int",
    "running": "int",
    "completed": NotRequired["int"],
    "failed": NotRequired["int"],
    "registered_at": NotRequired["str | None"],
    "rests_until": NotRequired["str | None"],
    "state": "Literal['idle', 'working', 'full']",
    "held_by": NotRequired["Pause | None"],
})
AgentQuestion = TypedDict("AgentQuestion", {
    "number": "int",
    "text": "str",
    "choices": "list[str]",
    "default": "str | None",
    "asked_at": "str",
    "due_at": "str | None",
    "run": NotRequired["str"],
    "workflow": NotRequired["str"],
    "task": NotRequired["str"],
    "owner": NotRequired["str | None"],
})
AnswerQuestionAnswer = TypedDict("AnswerQuestionAnswer", {
    "run": "str",
    "task": "str",
    "number": "int",
})
AnswerQuestionBody = TypedDict("AnswerQuestionBody", {
    "text": "str",
    "question": NotRequired["int"],
})
ApiKey = TypedDict("ApiKey", {
    "id": "str",
    "account": "str",
    "label": "str",
    "scopes": "list[str]",
    "state": "Literal['active', 'replaced', 'expired']",
    "created_at": "str",
    "expires_at": "str",
    "replaced_by": NotRequired["str"],
    "key": NotRequired["str"],
})
AppendLogAnswer = TypedDict("AppendLogAnswer", {
    "size": "int",
    "truncated": "bool",
})
Approval_Error_1 = TypedDict("Approval_Error_1", {
    "code": NotRequired["str"],
    "message": NotRequired["str"],
})
Approval = TypedDict("Approval", {
    "run": "str",
    "task": "str",
    "kind": "Literal['approval', 'conflict', 'failure']",
    "message": "str",
    "role": "str",
    "owner": NotRequired["str | None"],
    "workflow": "str",
    "conflict": NotRequired["str | None"],
    "resolver": NotRequired["Resolution | None"],
    "error": NotRequired["Approval_Error_1 | None"],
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
    "number": "int",
    "agent": NotRequired["str | None"],
    "started_at": NotRequired["str | None"],
    "finished_at": NotRequired["str | None"],
    "state": "str",
    "exit_code": NotRequired["int | None"],
    "error": NotRequired["Attempt_Error_1 | None"],
})
BackfillScheduleAnswer = TypedDict("BackfillScheduleAnswer", {
    "name": "str",
    "count": "int",
    "instants": "list[str]",
    "at_once": "bool",
    "preview": "bool",
})
BackfillScheduleBody = TypedDict("BackfillScheduleBody", {
    "from": "str",
    "to": "str",
    "at_once": NotRequired["bool"],
    "preview": NotRequired["bool"],
})
Batch_Error_1 = TypedDict("Batch_Error_1", {
    "code": NotRequired["str"],
    "message": NotRequired["str"],
})
Batch = TypedDict("Batch", {
    "batch": NotRequired["str"],
    "action": "str",
    "filter": "str",
    "where": NotRequired["dict[str, Any]"],
    "namespace": NotRequired["str"],
    "state": NotRequired["Literal['running', 'done', 'ended_early']"],
    "examined": "int",
    "matched": "int",
    "not_evaluated": NotRequired["int"],
    "done": NotRequired["int"],
    "refused": NotRequired["int"],
    "started_by": NotRequired["str"],
    "started_at": NotRequired["str"],
    "finished_at": NotRequired["str | None"],
    "error": NotRequired["Batch_Error_1 | None"],
    "runs": NotRequired["list[dict[str, Any]]"],
    "failures": NotRequired["list[dict[str, Any]]"],
})
BeginAtProviderAnswer = TypedDict("BeginAtProviderAnswer", {
    "url": "str",
    "ticket": "str",
})
BeginAtProviderBody = TypedDict("BeginAtProviderBody", {
    "provider": "str",
    "mfa": NotRequired["bool"],
})
BeginForDeviceAnswer = TypedDict("BeginForDeviceAnswer", {
    "url": "str",
    "ticket": "str",
    "user_code": "str",
    "interval_s": "int",
})
BeginForDeviceBody = TypedDict("BeginForDeviceBody", {
    "provider": "str",
    "mfa": NotRequired["bool"],
})
CancelRunBody = TypedDict("CancelRunBody", {
    "comment": NotRequired["str"],
})
CancelTaskBody = TypedDict("CancelTaskBody", {
    "comment": NotRequired["str"],
})
Cancelled = TypedDict("Cancelled", {
    "run": "str",
    "task": "str",
    "attempt": "int",
    "fence": "int",
    "reason": "str",
})
ChallengePasskeyAnswer = TypedDict("ChallengePasskeyAnswer", {
    "challenge": "str",
})
ChangeOwnPasswordBody = TypedDict("ChangeOwnPasswordBody", {
    "current": "str",
    "password": "str",
})
Changes_Files_Item = TypedDict("Changes_Files_Item", {
    "path": "str",
    "old_path": "str | None",
    "status": "Literal['A', 'M', 'D', 'R', 'C', 'T']",
    "binary": "bool",
    "added": "int",
    "removed": "int",
    "patch": "str | None",
})
Changes = TypedDict("Changes", {
    "run": "str",
    "task": "str | None",
    "from": "str | None",
    "to": "str | None",
    "merged": "bool",
    "added": "int",
    "removed": "int",
    "more_files": "int",
    "files": "list[Changes_Files_Item]",
})
CheckModelsAnswer_Items_Item = TypedDict("CheckModelsAnswer_Items_Item", {
    "text": NotRequired["str"],
    "advice": NotRequired["str"],
})
CheckModelsAnswer = TypedDict("CheckModelsAnswer", {
    "items": NotRequired["list[CheckModelsAnswer_Items_Item]"],
    "next_cursor": NotRequired["None"],
})
CheckModelsBody = TypedDict("CheckModelsBody", {
    "models": NotRequired["list[str]"],
})
CheckPolicyAnswer_Changes_Item = TypedDict("CheckPolicyAnswer_Changes_Item", {
    "principal": "str",
    "action": "str",
    "namespace": "str",
    "resource": "str",
    "allowed": "bool",
    "reason": "str",
    "count": "int",
})
CheckPolicyAnswer = TypedDict("CheckPolicyAnswer", {
    "requests": "int",
    "newly_allowed": "int",
    "newly_denied": "int",
    "changes": "list[CheckPolicyAnswer_Changes_Item]",
})
CheckPolicyBody = TypedDict("CheckPolicyBody", {
    "source": NotRequired["str"],
})
Cluster_Members_Item = TypedDict("Cluster_Members_Item", {
    "name": "str",
    "url": "str",
    "version": "str",
    "semantics": "int",
    "role": "Literal['leader', 'follower', 'away']",
    "applied": "int",
    "trouble": "str",
})
Cluster = TypedDict("Cluster", {
    "enabled": "bool",
    "id": NotRequired["str"],
    "store": NotRequired["str"],
    "blobs": NotRequired["str"],
    "leader": NotRequired["str"],
    "epoch": NotRequired["int"],
    "semantics": NotRequired["int"],
    "warnings": NotRequired["list[str]"],
    "members": "list[Cluster_Members_Item]",
})
ConfirmTotpAnswer = TypedDict("ConfirmTotpAnswer", {
    "recovery_codes": "list[str]",
})
ConfirmTotpBody = TypedDict("ConfirmTotpBody", {
    "ticket": "str",
    "code": "str",
})
CreateApiKeyBody = TypedDict("CreateApiKeyBody", {
    "account": "str",
    "label": NotRequired["str"],
    "scopes": NotRequired["list[str]"],
    "ttl_s": NotRequired["int"],
})
CreatePlanAnswer = TypedDict("CreatePlanAnswer", {
    "name": "str",
    "source": "str",
    "summary": "str",
    "planner": "str",
    "answers": "int",
    "planning_cost_microusd": "int",
    "estimate": "dict[str, Any]",
})
CreatePlanBody = TypedDict("CreatePlanBody", {
    "description": "str",
    "agent": NotRequired["str"],
    "template": NotRequired["Literal['saas']"],
})
DeadLetter_History_Item = TypedDict("DeadLetter_History_Item", {
    "at": "str",
    "reason": "str",
})
DeadLetter = TypedDict("DeadLetter", {
    "number": "int",
    "topic": "str",
    "namespace": "str",
    "group": "str",
    "attempts": "int",
    "died_at": "str",
    "reason": "str",
    "history": "list[DeadLetter_History_Item]",
    "message": "Message",
})
DeleteScheduleAnswer = TypedDict("DeleteScheduleAnswer", {
    "name": NotRequired["str"],
    "deleted": NotRequired["bool"],
})
Delivery = TypedDict("Delivery", {
    "id": "str",
    "topic": "str",
    "namespace": "str",
    "key": NotRequired["str"],
    "priority": "Literal['critical', 'high', 'normal', 'low', 'deferred']",
    "published_at": "str",
    "payload": NotRequired["str"],
    "payload_base64": NotRequired["str"],
    "headers": NotRequired["dict[str, str]"],
    "delay_ms": NotRequired["int"],
    "ttl_ms": NotRequired["int"],
    "tag": "str",
    "attempt": "int",
})
DiscardDeadLettersAnswer = TypedDict("DiscardDeadLettersAnswer", {
    "discarded": "int",
})
DiscardDeadLettersBody = TypedDict("DiscardDeadLettersBody", {
    "numbers": NotRequired["list[int]"],
    "topic": NotRequired["str"],
    "group": NotRequired["str"],
    "reason": NotRequired["str"],
    "all": NotRequired["bool"],
    "limit": NotRequired["int"],
})
EditLessonBody = TypedDict("EditLessonBody", {
    "text": "str",
})
ExplainDecisionAnswer = TypedDict("ExplainDecisionAnswer", {
    "allowed": "bool",
    "needs_second_factor": "bool",
    "reason": "str",
})
ExplainDecisionBody = TypedDict("ExplainDecisionBody", {
    "action": "str",
    "principal": NotRequired["str"],
    "roles": NotRequired["list[str]"],
    "groups": NotRequired["list[str]"],
    "workflow": NotRequired["str"],
    "started_by": NotRequired["str"],
    "address": NotRequired["str"],
})
ExportedRun = TypedDict("ExportedRun", {
    "run": "str",
    "origin": "str",
    "live": "bool",
    "state": NotRequired["str"],
    "namespace": NotRequired["str"],
    "workflow": "str",
    "version": "int",
    "blobs": NotRequired["list[str]"],
    "attempts": NotRequired["list[dict[str, Any]]"],
    "record": "str",
})
FetchMessagesAnswer = TypedDict("FetchMessagesAnswer", {
    "said": "list[Said]",
    "held": "bool",
    "calls": "int",
    "under_way": "int",
    "server": "int",
})
FetchMessagesBody = TypedDict("FetchMessagesBody", {
    "key": "str",
    "heard": NotRequired["int"],
    "guest": NotRequired["bool"],
    "steerable": NotRequired["bool"],
    "hold": NotRequired["bool"],
    "silence": NotRequired["str"],
    "taken_by": NotRequired["str"],
})
File = TypedDict("File", {
    "path": "str",
    "sha256": "str",
    "mode": NotRequired["int"],
})
FinishAtProviderBody = TypedDict("FinishAtProviderBody", {
    "ticket": "str",
    "provider": "str",
    "state": "str",
    "code": "str",
    "iss": NotRequired["str"],
})
FinishForDeviceBody = TypedDict("FinishForDeviceBody", {
    "ticket": "str",
})
ForgeSource = TypedDict("ForgeSource", {
    "repository": "str",
    "on": "Literal['label', 'assignment', 'push', 'schedule']",
    "label": NotRequired["str"],
    "assignee": NotRequired["str"],
    "branch": NotRequired["str"],
    "cron": NotRequired["str"],
    "allow": NotRequired["list[str]"],
    "since": NotRequired["str"],
})
ForgetKnowledgeAnswer = TypedDict("ForgetKnowledgeAnswer", {
    "forgotten": "str",
})
ForgetKnowledgeBody = TypedDict("ForgetKnowledgeBody", {
    "id": NotRequired["str"],
    "repository": NotRequired["str"],
})
GatewayKey = TypedDict("GatewayKey", {
    "id": "str",
    "namespace": "str",
    "provider": "str",
    "models": "list[str]",
    "created_by": "str",
    "expires_at": "str",
    "budget_microusd": "int",
    "used_microusd": "int",
    "key": NotRequired["str"],
})
GenerateGatewayKeyBody = TypedDict("GenerateGatewayKeyBody", {
    "provider": "str",
    "models": NotRequired["list[str]"],
    "ttl_s": NotRequired["int"],
    "budget_microusd": NotRequired["int"],
})
GetAttemptKnowledgeAnswer = TypedDict("GetAttemptKnowledgeAnswer", {
    "text": "str",
    "given": "list[str]",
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
    "state": "str",
    "attempt": "int",
    "question": "AgentQuestion | None",
    "taken_by": "str | None",
    "silence": "str | None",
    "items": "list[Said]",
})
GetCostsAnswer_Items_Item = TypedDict("GetCostsAnswer_Items_Item", {
    "namespace": NotRequired["str | None"],
    "provider": NotRequired["str"],
    "model": NotRequired["str"],
    "key": NotRequired["str"],
    "source": NotRequired["Literal['gateway', 'agent', 'unsettled', 'child']"],
    "replayed": NotRequired["bool"],
    "calls": NotRequired["int"],
    "failed_calls": NotRequired["int"],
    "input_tokens": NotRequired["int"],
    "cache_read_tokens": NotRequired["int"],
    "cache_write_tokens": NotRequired["int"],
    "output_tokens": NotRequired["int"],
    "cost_microusd": NotRequired["int"],
})
GetCostsAnswer = TypedDict("GetCostsAnswer", {
    "calls": NotRequired["int"],
    "failed_calls": NotRequired["int"],
    "input_tokens": NotRequired["int"],
    "cache_read_tokens": NotRequired["int"],
    "cache_write_tokens": NotRequired["int"],
    "output_tokens": NotRequired["int"],
    "cost_microusd": NotRequired["int"],
    "items": NotRequired["list[GetCostsAnswer_Items_Item]"],
})
GetEncryptionAnswer_Keys_Item = TypedDict("GetEncryptionAnswer_Keys_Item", {
    "number": "int",
    "created_at": "str",
})
GetEncryptionAnswer = TypedDict("GetEncryptionAnswer", {
    "enabled": "bool",
    "keys": "list[GetEncryptionAnswer_Keys_Item]",
})
GetFleetHealthAnswer = TypedDict("GetFleetHealthAnswer", {
    "needs_person": "bool",
    "findings": "list[HealthFinding]",
    "events": "list[HealthFinding]",
})
GetHealthAnswer = TypedDict("GetHealthAnswer", {
    "status": "str",
})
GetOpenapiAnswer: TypeAlias = "dict[str, Any]"
GetReadinessAnswer = TypedDict("GetReadinessAnswer", {
    "status": "str",
})
GetReportAnswer_Figures_Item = TypedDict("GetReportAnswer_Figures_Item", {
    "name": NotRequired["str"],
    "title": NotRequired["str"],
    "value": NotRequired["float"],
    "unit": NotRequired["str"],
    "method": NotRequired["str"],
})
GetReportAnswer_LeftOut_Item = TypedDict("GetReportAnswer_LeftOut_Item", {
    "name": NotRequired["str"],
    "title": NotRequired["str"],
    "why": NotRequired["str"],
})
GetReportAnswer = TypedDict("GetReportAnswer", {
    "from": NotRequired["str"],
    "to": NotRequired["str"],
    "runs": NotRequired["int"],
    "more_runs": NotRequired["bool"],
    "figures": NotRequired["list[GetReportAnswer_Figures_Item]"],
    "left_out": NotRequired["list[GetReportAnswer_LeftOut_Item]"],
})
GetRunCostsAnswer_Items_Item = TypedDict("GetRunCostsAnswer_Items_Item", {
    "task": NotRequired["str | None"],
    "agent": NotRequired["str | None"],
    "provider": NotRequired["str"],
    "model": NotRequired["str"],
    "key": NotRequired["str"],
    "source": NotRequired["Literal['gateway', 'agent', 'unsettled', 'child']"],
    "replayed": NotRequired["bool"],
    "calls": NotRequired["int"],
    "failed_calls": NotRequired["int"],
    "input_tokens": NotRequired["int"],
    "cache_read_tokens": NotRequired["int"],
    "cache_write_tokens": NotRequired["int"],
    "output_tokens": NotRequired["int"],
    "cost_microusd": NotRequired["int"],
})
GetRunCostsAnswer = TypedDict("GetRunCostsAnswer", {
    "run": NotRequired["str"],
    "state": NotRequired["str"],
    "budget_microusd": NotRequired["int | None"],
    "reserved_microusd": NotRequired["int"],
    "unsettled_microusd": NotRequired["int"],
    "calls": NotRequired["int"],
    "failed_calls": NotRequired["int"],
    "input_tokens": NotRequired["int"],
    "cache_read_tokens": NotRequired["int"],
    "cache_write_tokens": NotRequired["int"],
    "output_tokens": NotRequired["int"],
    "cost_microusd": NotRequired["int"],
    "items": NotRequired["list[GetRunCostsAnswer_Items_Item]"],
})
GetRunForecastAnswer_RestsOn_Item = TypedDict("GetRunForecastAnswer_RestsOn_Item", {
    "task": NotRequired["str"],
    "open": NotRequired["int"],
    "agent": NotRequired["str"],
    "cost_microusd": NotRequired["int"],
    "time_ms": NotRequired["int"],
    "attempts_seen": NotRequired["int"],
    "unknown": NotRequired["str"],
})
GetRunForecastAnswer = TypedDict("GetRunForecastAnswer", {
    "run": NotRequired["str"],
    "state": NotRequired["str"],
    "spent_microusd": NotRequired["int"],
    "budget_microusd": NotRequired["int | None"],
    "deadline_in_ms": NotRequired["int | None"],
    "likely_microusd": NotRequired["int"],
    "worst_in_ten_microusd": NotRequired["int"],
    "likely_ms": NotRequired["int"],
    "worst_in_ten_ms": NotRequired["int"],
    "workers_coming": NotRequired["bool"],
    "rests_on": NotRequired["list[GetRunForecastAnswer_RestsOn_Item]"],
})
GetRunProofAnswer = TypedDict("GetRunProofAnswer", {
    "envelope": NotRequired["dict[str, Any]"],
    "public_key": NotRequired["str"],
})
GetRunTraceAnswer_CriticalPath_Item_Time_Item = TypedDict("GetRunTraceAnswer_CriticalPath_Item_Time_Item", {
    "step": NotRequired["str"],
    "duration_us": NotRequired["int"],
})
GetRunTraceAnswer_CriticalPath_Item = TypedDict("GetRunTraceAnswer_CriticalPath_Item", {
    "task": NotRequired["str"],
    "offset_us": NotRequired["int"],
    "duration_us": NotRequired["int"],
    "time": NotRequired["list[GetRunTraceAnswer_CriticalPath_Item_Time_Item]"],
})
GetRunTraceAnswer_Time_Item = TypedDict("GetRunTraceAnswer_Time_Item", {
    "step": NotRequired["str"],
    "duration_us": NotRequired["int"],
})
GetRunTraceAnswer_CostByTask_Item = TypedDict("GetRunTraceAnswer_CostByTask_Item", {
    "task": NotRequired["str"],
    "cost_microusd": NotRequired["int"],
})
GetRunTraceAnswer_CostByModel_Item = TypedDict("GetRunTraceAnswer_CostByModel_Item", {
    "model": NotRequired["str"],
    "cost_microusd": NotRequired["int"],
})
GetRunTraceAnswer_Spans_Item = TypedDict("GetRunTraceAnswer_Spans_Item", {
    "id": NotRequired["str"],
    "parent": NotRequired["str | None"],
    "name": NotRequired["str"],
    "depth": NotRequired["int"],
    "start_us": NotRequired["int"],
    "duration_us": NotRequired["int"],
    "error": NotRequired["str | None"],
    "attributes": NotRequired["dict[str, Any]"],
})
GetRunTraceAnswer = TypedDict("GetRunTraceAnswer", {
    "run": NotRequired["str"],
    "workflow": NotRequired["str"],
    "state": NotRequired["str"],
    "trace_id": NotRequired["str"],
    "duration_us": NotRequired["int"],
    "outline": NotRequired["bool"],
    "critical_path": NotRequired["list[GetRunTraceAnswer_CriticalPath_Item]"],
    "time": NotRequired["list[GetRunTraceAnswer_Time_Item]"],
    "cost_microusd": NotRequired["int"],
    "cost_by_task": NotRequired["list[GetRunTraceAnswer_CostByTask_Item]"],
    "cost_by_model": NotRequired["list[GetRunTraceAnswer_CostByModel_Item]"],
    "spans": NotRequired["list[GetRunTraceAnswer_Spans_Item]"],
})
GetScoresAnswer_Items_Item_Contracts = TypedDict("GetScoresAnswer_Items_Item_Contracts", {
    "breaches": NotRequired["int"],
    "earned_microusd": NotRequired["int"],
    "penalties_microusd": NotRequired["int"],
})
GetScoresAnswer_Items_Item = TypedDict("GetScoresAnswer_Items_Item", {
    "agent": NotRequired["str"],
    "version": NotRequired["str"],
    "state": NotRequired["Literal['ready', 'suspended', 'absent']"],
    "rating": NotRequired["float"],
    "solves_percent": NotRequired["int"],
    "attempts": NotRequired["int"],
    "contracts": NotRequired["GetScoresAnswer_Items_Item_Contracts"],
    "attempts_of_version": NotRequired["int"],
    "accepted": NotRequired["int"],
    "cost_microusd": NotRequired["int"],
    "time_ms": NotRequired["int"],
})
GetScoresAnswer = TypedDict("GetScoresAnswer", {
    "items": NotRequired["list[GetScoresAnswer_Items_Item]"],
    "next_cursor": NotRequired["None"],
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
    "name": "str",
    "state": "Literal['invited', 'joined']",
    "expires_at": "str",
})
GetTlsAnswer = TypedDict("GetTlsAnswer", {
    "enabled": "bool",
    "authority": NotRequired["str"],
    "workers": "list[GetTlsAnswer_Workers_Item]",
})
HealthFinding = TypedDict("HealthFinding", {
    "kind": "str",
    "name": "str",
    "level": "Literal['down', 'alive', 'ready', 'useful']",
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
    "run": "str",
    "task": "str",
    "attempt": "int",
    "offset": NotRequired["int"],
    "data": NotRequired["str"],
    "last": NotRequired["bool"],
})
ImportRunBody = TypedDict("ImportRunBody", {
    "record": "str",
    "version": "int",
})
ImportedRun = TypedDict("ImportedRun", {
    "run": "str",
    "created": "bool",
    "origin": "str",
    "live": "bool",
})
InviteWorkerAnswer = TypedDict("InviteWorkerAnswer", {
    "name": "str",
    "token": "str",
    "expires_at": "str",
})
InviteWorkerBody = TypedDict("InviteWorkerBody", {
    "name": "str",
    "ttl_s": NotRequired["int"],
})
JoinWorkerAnswer = TypedDict("JoinWorkerAnswer", {
    "certificate": "str",
})
JoinWorkerBody = TypedDict("JoinWorkerBody", {
    "token": "str",
    "public_key": "str",
})
KnowledgeNode = TypedDict("KnowledgeNode", {
    "id": "str",
    "namespace": "str",
    "repository": NotRequired["str"],
    "text": NotRequired["str"],
    "state": NotRequired["str"],
})
Labels: TypeAlias = "dict[str, str]"
ListAccountsAnswer = TypedDict("ListAccountsAnswer", {
    "items": "list[Account]",
    "next_cursor": "str | None",
})
ListAgentsAnswer = TypedDict("ListAgentsAnswer", {
    "items": "list[Agent]",
    "next_cursor": "str | None",
})
ListAlertsAnswer_Alerts_Item = TypedDict("ListAlertsAnswer_Alerts_Item", {
    "name": NotRequired["str"],
    "state": NotRequired["str"],
    "since": NotRequired["str"],
    "labels": NotRequired["dict[str, Any]"],
    "summary": NotRequired["str"],
})
ListAlertsAnswer_Silences_Item = TypedDict("ListAlertsAnswer_Silences_Item", {
    "id": NotRequired["int"],
    "labels": NotRequired["dict[str, Any]"],
    "until": NotRequired["str"],
    "by": NotRequired["str"],
    "comment": NotRequired["str"],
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
ListGatewayKeysAnswer = TypedDict("ListGatewayKeysAnswer", {
    "items": "list[GatewayKey]",
})
ListKnowledgeAnswer = TypedDict("ListKnowledgeAnswer", {
    "items": "list[KnowledgeNode]",
    "next_cursor": "str | None",
})
ListNamespacesAnswer = TypedDict("ListNamespacesAnswer", {
    "items": "list[Namespace]",
    "next_cursor": "str | None",
})
ListOffersAnswer_Items_Item = TypedDict("ListOffersAnswer_Items_Item", {
    "run": NotRequired["str"],
    "task": NotRequired["str"],
    "namespace": NotRequired["str"],
    "workflow": NotRequired["str"],
    "prompt": NotRequired["str"],
    "verify": NotRequired["str | None"],
    "workspace": NotRequired["str"],
    "worth_microusd": NotRequired["int"],
    "max_price_microusd": NotRequired["int | None"],
    "max_time_ms": NotRequired["int | None"],
    "penalty_permille": NotRequired["int"],
    "closes_at": NotRequired["str"],
})
ListOffersAnswer = TypedDict("ListOffersAnswer", {
    "items": NotRequired["list[ListOffersAnswer_Items_Item]"],
    "next_cursor": NotRequired["str | None"],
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
    "model": NotRequired["str"],
    "rests_until": NotRequired["str | None"],
    "reason": NotRequired["str | None"],
    "limits": NotRequired["dict[str, Any]"],
})
ListProvidersAnswer_Items_Item_Keys_Item = TypedDict("ListProvidersAnswer_Items_Item_Keys_Item", {
    "key": NotRequired["str"],
    "calls": NotRequired["int"],
    "available": NotRequired["bool"],
    "rests_until": NotRequired["str | None"],
    "reason": NotRequired["str | None"],
    "models": NotRequired["list[ListProvidersAnswer_Items_Item_Keys_Item_Models_Item]"],
})
ListProvidersAnswer_Items_Item = TypedDict("ListProvidersAnswer_Items_Item", {
    "name": NotRequired["str"],
    "paused": NotRequired["bool"],
    "models": NotRequired["list[str]"],
    "keys": NotRequired["list[ListProvidersAnswer_Items_Item_Keys_Item]"],
})
ListProvidersAnswer = TypedDict("ListProvidersAnswer", {
    "items": NotRequired["list[ListProvidersAnswer_Items_Item]"],
    "next_cursor": NotRequired["None"],
})
ListQueriesAnswer_Items_Item = TypedDict("ListQueriesAnswer_Items_Item", {
    "name": "str",
    "expression": "str",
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
ListWorkflowsAnswer = TypedDict("ListWorkflowsAnswer", {
    "items": "list[Workflow]",
    "next_cursor": "str | None",
})
Message = TypedDict("Message", {
    "id": "str",
    "topic": "str",
    "namespace": "str",
    "key": NotRequired["str"],
    "priority": "Literal['critical', 'high', 'normal', 'low', 'deferred']",
    "published_at": "str",
    "payload": NotRequired["str"],
    "payload_base64": NotRequired["str"],
    "headers": NotRequired["dict[str, str]"],
    "delay_ms": NotRequired["int"],
    "ttl_ms": NotRequired["int"],
})
MigrateQueuesBody = TypedDict("MigrateQueuesBody", {
    "from": "str",
    "to": "str",
    "topic": NotRequired["str"],
    "append": NotRequired["bool"],
    "preview": NotRequired["bool"],
})
MigrateRunAnswer = TypedDict("MigrateRunAnswer", {
    "run": "str",
    "from": "int",
    "to": "int",
    "kept": "list[str]",
    "added": "list[str]",
    "removed": "list[str]",
    "changed": "list[str]",
    "preview": "bool",
})
MigrateRunBody = TypedDict("MigrateRunBody", {
    "version": NotRequired["int"],
    "from": NotRequired["int"],
    "preview": NotRequired["bool"],
})
Mistake = TypedDict("Mistake", {
    "line": "int",
    "column": "int",
    "code": "str",
    "message": "str",
    "hint": "str",
})
Namespace = TypedDict("Namespace", {
    "name": "str",
    "weight": "int",
    "max_running": "int | None",
    "runs": "int",
    "ready": "int",
    "running": "int",
    "paused": NotRequired["bool"],
})
OfferPasskeyAnswer = TypedDict("OfferPasskeyAnswer", {
    "challenge": "str",
})
OfferTotpAnswer = TypedDict("OfferTotpAnswer", {
    "secret": "str",
    "uri": "str",
    "ticket": "str",
})
OpenPullRequestsBody = TypedDict("OpenPullRequestsBody", {
    "title": NotRequired["str"],
    "labels": NotRequired["list[str]"],
    "reviewers": NotRequired["list[str]"],
    "draft": NotRequired["bool"],
    "stacked": NotRequired["bool"],
    "base": NotRequired["str"],
    "remote": NotRequired["str"],
})
Overlap = TypedDict("Overlap", {
    "task": NotRequired["str"],
    "other_run": NotRequired["str"],
    "other_task": NotRequired["str"],
    "files": NotRequired["list[str]"],
    "same_lines": NotRequired["list[str]"],
})
PasskeyAssertion = TypedDict("PasskeyAssertion", {
    "id": "str",
    "client_data": "str",
    "authenticator_data": "str",
    "signature": "str",
})
Pause = TypedDict("Pause", {
    "kind": "Literal['workflow', 'agent_type', 'namespace']",
    "namespace": NotRequired["str | None"],
    "name": "str",
    "by": "str",
    "comment": NotRequired["str | None"],
    "since": "str | None",
})
PauseAnswer = TypedDict("PauseAnswer", {
    "kind": "Literal['workflow', 'agent_type', 'namespace']",
    "name": "str",
    "paused": "bool",
    "changed": "bool",
})
PauseBody = TypedDict("PauseBody", {
    "workflow": NotRequired["str"],
    "agent_type": NotRequired["str"],
    "namespace": NotRequired["str"],
    "comment": NotRequired["str"],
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
    "run": "str",
    "task": "str",
    "price_microusd": NotRequired["int"],
    "time_ms": NotRequired["int"],
    "chance_percent": NotRequired["int"],
    "decline": NotRequired["bool"],
})
Pool_Steps_Item = TypedDict("Pool_Steps_Item", {
    "rule": "str",
    "workers": "int",
    "why": "str",
})
Pool_Changes_Item = TypedDict("Pool_Changes_Item", {
    "pool": "str",
    "at": "str",
    "from": "int",
    "to": "int",
    "why": "str",
})
Pool = TypedDict("Pool", {
    "name": "str",
    "type": "str",
    "workers": "int",
    "steady_workers": "int",
    "rule": "str",
    "memory_mb": "int",
    "millicores": "int",
    "members": "dict[str, Literal['idle', 'busy', 'silent', 'broken', 'dead']]",
    "steps": "list[Pool_Steps_Item]",
    "changes": "list[Pool_Changes_Item]",
})
PoolReport = TypedDict("PoolReport", {
    "id": "str",
    "name": "str",
    "type": "str",
    "capabilities": NotRequired["list[str]"],
    "min": NotRequired["int"],
    "max": "int",
    "capacity": NotRequired["int"],
    "target_queue_depth": NotRequired["int"],
    "target_wait_ms": NotRequired["int"],
    "down_after_ms": NotRequired["int"],
    "workers": NotRequired["int"],
    "members": NotRequired["list[str]"],
    "sites": NotRequired["dict[str, str]"],
})
Priority: TypeAlias = "Literal['critical', 'high', 'normal', 'low', 'deferred']"
Problem = TypedDict("Problem", {
    "type": "str",
    "title": "str",
    "status": "int",
    "code": "str",
    "detail": "str",
    "hint": "str",
    "retry": "bool",
    "instance": "str",
})
PublishMessage = TypedDict("PublishMessage", {
    "id": NotRequired["str"],
    "key": NotRequired["str"],
    "payload": NotRequired["Any"],
    "payload_base64": NotRequired["str"],
    "headers": NotRequired["dict[str, str]"],
    "priority": NotRequired["Literal['critical', 'high', 'normal', 'low', 'deferred']"],
    "delay_ms": NotRequired["int"],
    "ttl_ms": NotRequired["int"],
})
PublishMessagesAnswer_Receipts_Item_Error = TypedDict("PublishMessagesAnswer_Receipts_Item_Error", {
    "code": "str",
    "message": "str",
    "retry": "bool",
})
PublishMessagesAnswer_Receipts_Item = TypedDict("PublishMessagesAnswer_Receipts_Item", {
    "id": NotRequired["str"],
    "duplicate": NotRequired["bool"],
    "error": NotRequired["PublishMessagesAnswer_Receipts_Item_Error"],
})
PublishMessagesAnswer = TypedDict("PublishMessagesAnswer", {
    "receipts": "list[PublishMessagesAnswer_Receipts_Item]",
})
PublishMessagesBody = TypedDict("PublishMessagesBody", {
    "messages": "list[PublishMessage]",
})
PullRequests_Requests_Item = TypedDict("PullRequests_Requests_Item", {
    "repository": NotRequired["str"],
    "branch": NotRequired["str"],
    "commit": NotRequired["str"],
    "url": NotRequired["str"],
    "state": NotRequired["str"],
    "number": NotRequired["int"],
})
PullRequests = TypedDict("PullRequests", {
    "run": "str",
    "state": "Literal['none', 'working', 'publishing', 'following', 'stuck', 'published']",
    "problem": "str | None",
    "requests": "list[PullRequests_Requests_Item]",
})
PurgeQueueAnswer = TypedDict("PurgeQueueAnswer", {
    "removed": "int",
})
PurgeQueueBody = TypedDict("PurgeQueueBody", {
    "confirm": "str",
})
QueryAnswer = TypedDict("QueryAnswer", {
    "run": "str",
    "query": "str",
    "state": "str",
    "value": "Any",
})
QueryKnowledgeAnswer = TypedDict("QueryKnowledgeAnswer", {
    "columns": "list[str]",
    "rows": "list[list[Any]]",
    "truncated": "bool",
})
QueryKnowledgeBody = TypedDict("QueryKnowledgeBody", {
    "query": "str",
    "parameters": NotRequired["dict[str, Any]"],
    "limit": NotRequired["int"],
    "timeout_ms": NotRequired["int"],
    "native": NotRequired["bool"],
    "write": NotRequired["bool"],
})
QueueBackends_Backends_Item = TypedDict("QueueBackends_Backends_Item", {
    "name": "str",
    "kind": "str",
    "url": "str",
    "up": "bool",
    "since": "str | None",
    "round_trip_us": "int",
    "problem": "str",
    "sent": "int",
    "not_sent": "int",
    "returned": "int",
    "from_others": "int",
    "repeated": "int",
    "refused": "int",
})
QueueBackends_Routes_Item = TypedDict("QueueBackends_Routes_Item", {
    "topic": "str",
    "primary": "str",
    "fallback": "str",
    "consumers": "Literal['ez', 'broker']",
    "active": "str",
    "moved": "bool",
    "held": "bool",
    "since": "str | None",
    "waiting": "int",
})
QueueBackends_Switches_Item = TypedDict("QueueBackends_Switches_Item", {
    "epoch": "int",
    "at": "str | None",
    "route": "str",
    "from": "str",
    "to": "str",
    "why": "str",
})
QueueBackends = TypedDict("QueueBackends", {
    "backends": "list[QueueBackends_Backends_Item]",
    "routes": "list[QueueBackends_Routes_Item]",
    "switches": "list[QueueBackends_Switches_Item]",
})
QueueMigration_Topics_Item = TypedDict("QueueMigration_Topics_Item", {
    "topic": "str",
    "messages": "int",
    "delayed": "int",
    "bytes": "int",
    "copied": "int",
    "known": "int",
    "own": "int",
    "expired": "int",
    "refused": "int",
    "removed": "int",
    "left": "int",
    "source_hash": "str",
    "target_hash": "str",
    "verified": "bool",
})
QueueMigration = TypedDict("QueueMigration", {
    "state": "Literal['none', 'preview', 'copying', 'verifying', 'removing', 'done', 'stopped', 'given_up']",
    "from": "str",
    "to": "str",
    "topic": "str",
    "began_at": "str | None",
    "ended_at": "str | None",
    "switched": "bool",
    "problem": "str",
    "routes": "list[str]",
    "topics": "list[QueueMigration_Topics_Item]",
})
RaiseBudgetBody = TypedDict("RaiseBudgetBody", {
    "add_microusd": NotRequired["int"],
    "extend_ms": NotRequired["int"],
    "comment": NotRequired["str"],
})
RedriveDeadLettersAnswer = TypedDict("RedriveDeadLettersAnswer", {
    "redriven": "int",
})
RedriveDeadLettersBody = TypedDict("RedriveDeadLettersBody", {
    "numbers": NotRequired["list[int]"],
    "topic": NotRequired["str"],
    "group": NotRequired["str"],
    "reason": NotRequired["str"],
    "all": NotRequired["bool"],
    "limit": NotRequired["int"],
})
RefreshSessionBody = TypedDict("RefreshSessionBody", {
    "refresh_token": "str",
})
RegisterAgentAnswer = TypedDict("RegisterAgentAnswer", {
    "agent": "str",
    "heartbeat_ms": "int",
})
RegisterAgentBody = TypedDict("RegisterAgentBody", {
    "name": "str",
    "type": "str",
    "capabilities": NotRequired["list[str]"],
    "models": NotRequired["list[str]"],
    "bids": NotRequired["bool"],
    "leases": NotRequired["list[int]"],
    "own_account": NotRequired["bool"],
    "capacity": NotRequired["int"],
})
RegisterWorkflowBody = TypedDict("RegisterWorkflowBody", {
    "namespace": NotRequired["str"],
    "source": "str",
    "files": NotRequired["list[File]"],
})
Registered = TypedDict("Registered", {
    "name": "str",
    "namespace": "str",
    "version": "int",
    "tasks": "int",
    "created": "bool",
})
RejectTaskBody = TypedDict("RejectTaskBody", {
    "comment": NotRequired["str"],
})
RekeySecretsAnswer = TypedDict("RekeySecretsAnswer", {
    "key_version": "int",
})
ReloadPolicyAnswer = TypedDict("ReloadPolicyAnswer", {
    "roles": "dict[str, Any]",
    "rules": "list[dict[str, Any]]",
    "mfa": "dict[str, Any] | None",
})
Remark = TypedDict("Remark", {
    "kind": "str",
    "text": "str",
    "files": NotRequired["list[str]"],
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
ReportAttemptChangesAnswer = TypedDict("ReportAttemptChangesAnswer", {
    "items": NotRequired["list[Overlap]"],
})
ReportAttemptChangesBody_Files_Item_Lines_Item = TypedDict("ReportAttemptChangesBody_Files_Item_Lines_Item", {
    "from": "int",
    "to": "int",
})
ReportAttemptChangesBody_Files_Item = TypedDict("ReportAttemptChangesBody_Files_Item", {
    "path": "str",
    "lines": NotRequired["list[ReportAttemptChangesBody_Files_Item_Lines_Item]"],
})
ReportAttemptChangesBody = TypedDict("ReportAttemptChangesBody", {
    "fence": "int",
    "files": NotRequired["list[ReportAttemptChangesBody_Files_Item]"],
})
ReportAuditAnswer = TypedDict("ReportAuditAnswer", {
    "from": "str",
    "to": "str",
    "complete": "bool",
    "verification": "dict[str, Any]",
    "policies": "list[dict[str, Any]]",
    "who_could": "list[dict[str, Any]]",
    "who_did": "list[dict[str, Any]]",
    "approvals": "list[dict[str, Any]]",
    "merges": "list[dict[str, Any]]",
    "keys_and_secrets": "list[dict[str, Any]]",
    "accounts": "list[dict[str, Any]]",
    "failed_attempts": "list[dict[str, Any]]",
})
ReportPoolsAnswer_Advice_Item_1 = TypedDict("ReportPoolsAnswer_Advice_Item_1", {
    "workers": "int",
    "steady_workers": "int",
    "rule": "str",
    "memory_mb": "int",
    "millicores": "int",
    "members": "dict[str, Literal['idle', 'busy', 'silent', 'broken', 'dead']]",
})
ReportPoolsAnswer = TypedDict("ReportPoolsAnswer", {
    "advice": "list[ReportPoolsAnswer_Advice_Item_1 | None]",
})
ReportPoolsBody = TypedDict("ReportPoolsBody", {
    "pools": NotRequired["list[PoolReport]"],
})
ReportWorkerHealthAnswer = TypedDict("ReportWorkerHealthAnswer", {
    "kept_ms": "int",
})
ReportWorkerHealthBody_Mcp_Item = TypedDict("ReportWorkerHealthBody_Mcp_Item", {
    "name": "str",
    "open": NotRequired["bool"],
    "calls": NotRequired["int"],
    "max_calls": "int",
    "refused": NotRequired["int"],
    "last_failure": NotRequired["str"],
})
ReportWorkerHealthBody = TypedDict("ReportWorkerHealthBody", {
    "worker": "str",
    "mcp": NotRequired["list[ReportWorkerHealthBody_Mcp_Item]"],
})
RepositoryState = TypedDict("RepositoryState", {
    "path": NotRequired["str"],
    "place": NotRequired["str"],
    "base": NotRequired["str"],
    "run_branch": NotRequired["str"],
    "run_head": NotRequired["str"],
    "tip": NotRequired["str"],
    "branch": NotRequired["str"],
    "merge_commit": NotRequired["str"],
    "exclude": NotRequired["str"],
    "attributes": NotRequired["str"],
    "refs": NotRequired["dict[str, str]"],
    "shallow": NotRequired["list[str]"],
    "large_files": NotRequired["bool"],
})
Resolution_Tries_Item_Error_1 = TypedDict("Resolution_Tries_Item_Error_1", {
    "code": NotRequired["str"],
    "message": NotRequired["str"],
})
Resolution_Tries_Item = TypedDict("Resolution_Tries_Item", {
    "number": NotRequired["int"],
    "error": NotRequired["Resolution_Tries_Item_Error_1 | None"],
})
Resolution = TypedDict("Resolution", {
    "agent_type": "str",
    "tries": "list[Resolution_Tries_Item]",
})
Result_Error = TypedDict("Result_Error", {
    "code": NotRequired["str"],
    "message": NotRequired["str"],
})
Result_Used = TypedDict("Result_Used", {
    "memory_mb": NotRequired["int"],
    "millicores": NotRequired["int"],
})
Result_Question = TypedDict("Result_Question", {
    "text": NotRequired["str"],
    "choices": NotRequired["list[str]"],
    "default": NotRequired["str"],
})
Result = TypedDict("Result", {
    "run": "str",
    "task": "str",
    "attempt": "int",
    "fence": "int",
    "kind": NotRequired["Literal['execute', 'merge']"],
    "outcome": "Literal['succeeded', 'failed', 'cancelled', 'conflict']",
    "output": NotRequired["Any"],
    "output_blob": NotRequired["str"],
    "error": NotRequired["Result_Error"],
    "final": NotRequired["bool"],
    "not_before": NotRequired["str"],
    "used": NotRequired["Result_Used"],
    "agent_rests": NotRequired["bool"],
    "spans": NotRequired["list[dict[str, Any]]"],
    "question": NotRequired["Result_Question"],
    "heard": NotRequired["int"],
    "findings": NotRequired["str"],
    "exit_code": NotRequired["int"],
    "artifacts": NotRequired["list[Artifact]"],
    "branch": NotRequired["str"],
    "commit": NotRequired["str"],
    "base": NotRequired["str"],
    "head": NotRequired["str"],
    "into": NotRequired["str"],
    "merged": NotRequired["bool"],
    "changed_files": NotRequired["int"],
    "cost_microusd": NotRequired["int"],
    "conflict": NotRequired["str"],
    "resolver": NotRequired["Resolution"],
    "remarks": NotRequired["list[Remark]"],
    "knowledge": NotRequired["dict[str, Any]"],
    "evidence": NotRequired["dict[str, Any]"],
    "duration_ms": NotRequired["int"],
})
ResumeAnswer = TypedDict("ResumeAnswer", {
    "kind": "Literal['workflow', 'agent_type', 'namespace']",
    "name": "str",
    "paused": "bool",
    "changed": "bool",
})
ResumeBody = TypedDict("ResumeBody", {
    "workflow": NotRequired["str"],
    "agent_type": NotRequired["str"],
    "namespace": NotRequired["str"],
    "comment": NotRequired["str"],
})
ResumeRunBody = TypedDict("ResumeRunBody", {
    "comment": NotRequired["str"],
})
ResumeScheduleBody = TypedDict("ResumeScheduleBody", {
    "comment": NotRequired["str"],
})
RetryRunAnswer: TypeAlias = "Run | Started"
RetryRunBody = TypedDict("RetryRunBody", {
    "comment": NotRequired["str"],
    "checkpoint": NotRequired["str"],
    "tasks": NotRequired["list[str]"],
    "mode": NotRequired["Literal['keep', 'redo']"],
    "idempotency_key": NotRequired["str"],
})
RetryTaskBody = TypedDict("RetryTaskBody", {
    "comment": NotRequired["str"],
    "agent": NotRequired["str"],
    "mode": NotRequired["Literal['keep', 'redo']"],
})
RevokeWorkerAnswer = TypedDict("RevokeWorkerAnswer", {
    "name": "str",
})
RotateApiKeyBody = TypedDict("RotateApiKeyBody", {
    "overlap_s": NotRequired["int"],
})
RotateDataKeyAnswer_Keys_Item = TypedDict("RotateDataKeyAnswer_Keys_Item", {
    "number": "int",
    "created_at": "str",
})
RotateDataKeyAnswer = TypedDict("RotateDataKeyAnswer", {
    "enabled": "bool",
    "keys": "list[RotateDataKeyAnswer_Keys_Item]",
})
RotateSecretBody = TypedDict("RotateSecretBody", {
    "value": NotRequired["str"],
    "random": NotRequired["bool"],
})
Run_Silent_Item = TypedDict("Run_Silent_Item", {
    "task": "str",
    "reason": "str",
})
Run_Error_1 = TypedDict("Run_Error_1", {
    "code": NotRequired["str"],
    "message": NotRequired["str"],
})
Run_Parent_1 = TypedDict("Run_Parent_1", {
    "run": NotRequired["str"],
    "task": NotRequired["str"],
})
Run_Rollback_1 = TypedDict("Run_Rollback_1", {
    "state": NotRequired["Literal['under_way', 'done', 'incomplete']"],
    "tasks": NotRequired["list[str]"],
    "begun": NotRequired["int"],
})
Run_Migrations_Item = TypedDict("Run_Migrations_Item", {
    "from": NotRequired["int"],
    "to": NotRequired["int"],
    "at": NotRequired["str"],
    "by": NotRequired["str"],
})
Run = TypedDict("Run", {
    "id": "str",
    "labels": NotRequired["Labels"],
    "namespace": "str",
    "workflow": "str",
    "version": "int",
    "state": "Literal['running', 'paused', 'queued', 'succeeded', 'failed', 'cancelled']",
    "concurrency_key": NotRequired["str | None"],
    "held_by": NotRequired["Pause | None"],
    "priority": NotRequired["Priority"],
    "created_at": NotRequired["str | None"],
    "finished_at": NotRequired["str | None"],
    "duration_ms": NotRequired["int | None"],
    "deadline_at": NotRequired["str | None"],
    "cost_microusd": NotRequired["int"],
    "budget_microusd": NotRequired["int | None"],
    "reserved_microusd": NotRequired["int"],
    "warnings": NotRequired["list[Literal['cost', 'deadline']]"],
    "counts": "dict[str, int]",
    "chooses_agents": NotRequired["bool"],
    "waiting_for_person": NotRequired["int"],
    "silent": NotRequired["list[Run_Silent_Item]"],
    "repository": NotRequired["str | None"],
    "branch": NotRequired["str | None"],
    "head": NotRequired["str | None"],
    "error": NotRequired["Run_Error_1 | None"],
    "started_by": NotRequired["str"],
    "parent": NotRequired["Run_Parent_1 | None"],
    "rollback": NotRequired["Run_Rollback_1 | None"],
    "migrations": NotRequired["list[Run_Migrations_Item]"],
    "schedule": NotRequired["str | None"],
    "scheduled_at": NotRequired["str | None"],
    "resumed_from": NotRequired["str | None"],
})
RunArtifact = TypedDict("RunArtifact", {
    "name": "str",
    "sha256": "str",
    "size": NotRequired["int"],
    "task": "str",
})
RunCheck = TypedDict("RunCheck", {
    "task": "str",
    "commit": "str | None",
    "merged_head": "str",
    "merge_check": NotRequired["dict[str, Any] | None"],
    "work": "WorkItem",
})
RunFull_Silent_Item = TypedDict("RunFull_Silent_Item", {
    "task": "str",
    "reason": "str",
})
RunFull_Error_1 = TypedDict("RunFull_Error_1", {
    "code": NotRequired["str"],
    "message": NotRequired["str"],
})
RunFull_Parent_1 = TypedDict("RunFull_Parent_1", {
    "run": NotRequired["str"],
    "task": NotRequired["str"],
})
RunFull_Rollback_1 = TypedDict("RunFull_Rollback_1", {
    "state": NotRequired["Literal['under_way', 'done', 'incomplete']"],
    "tasks": NotRequired["list[str]"],
    "begun": NotRequired["int"],
})
RunFull_Migrations_Item = TypedDict("RunFull_Migrations_Item", {
    "from": NotRequired["int"],
    "to": NotRequired["int"],
    "at": NotRequired["str"],
    "by": NotRequired["str"],
})
RunFull_Signals_Item = TypedDict("RunFull_Signals_Item", {
    "name": NotRequired["str"],
    "id": NotRequired["str | None"],
    "sent_by": NotRequired["str"],
    "sent_at": NotRequired["str"],
    "bytes": NotRequired["int"],
})
RunFull = TypedDict("RunFull", {
    "id": "str",
    "labels": NotRequired["Labels"],
    "namespace": "str",
    "workflow": "str",
    "version": "int",
    "state": "Literal['running', 'paused', 'queued', 'succeeded', 'failed', 'cancelled']",
    "concurrency_key": NotRequired["str | None"],
    "held_by": NotRequired["Pause | None"],
    "priority": NotRequired["Priority"],
    "created_at": NotRequired["str | None"],
    "finished_at": NotRequired["str | None"],
    "duration_ms": NotRequired["int | None"],
    "deadline_at": NotRequired["str | None"],
    "cost_microusd": NotRequired["int"],
    "budget_microusd": NotRequired["int | None"],
    "reserved_microusd": NotRequired["int"],
    "warnings": NotRequired["list[Literal['cost', 'deadline']]"],
    "counts": "dict[str, int]",
    "chooses_agents": NotRequired["bool"],
    "waiting_for_person": NotRequired["int"],
    "silent": NotRequired["list[RunFull_Silent_Item]"],
    "repository": NotRequired["str | None"],
    "branch": NotRequired["str | None"],
    "head": NotRequired["str | None"],
    "error": NotRequired["RunFull_Error_1 | None"],
    "started_by": NotRequired["str"],
    "parent": NotRequired["RunFull_Parent_1 | None"],
    "rollback": NotRequired["RunFull_Rollback_1 | None"],
    "migrations": NotRequired["list[RunFull_Migrations_Item]"],
    "schedule": NotRequired["str | None"],
    "scheduled_at": NotRequired["str | None"],
    "resumed_from": NotRequired["str | None"],
    "inputs": NotRequired["dict[str, Any]"],
    "tasks": NotRequired["list[Task]"],
    "outputs": NotRequired["dict[str, Any] | None"],
    "signals": NotRequired["list[RunFull_Signals_Item]"],
})
Said = TypedDict("Said", {
    "number": "int",
    "kind": "Literal['tell', 'question', 'answer', 'take', 'command', 'back']",
    "by": "str",
    "text": "str",
    "at": "str",
    "attempt": "int",
    "heard": NotRequired["bool"],
})
Schedule_Events_Item = TypedDict("Schedule_Events_Item", {
    "instant": NotRequired["str"],
    "at": NotRequired["str"],
    "cause": NotRequired["Literal['tick', 'backfill', 'trigger']"],
    "outcome": NotRequired["Literal['started', 'skipped', 'queued', 'missed', 'failed']"],
    "run": NotRequired["str | None"],
    "text": NotRequired["str | None"],
})
Schedule = TypedDict("Schedule", {
    "name": "str",
    "namespace": "str",
    "workflow": "str",
    "version": NotRequired["int | None"],
    "inputs": NotRequired["dict[str, Any]"],
    "priority": NotRequired["str | None"],
    "cadence": "str",
    "zone": "str",
    "jitter_ms": NotRequired["int"],
    "overlap": "Literal['skip', 'queue', 'allow']",
    "catch_up_ms": NotRequired["int"],
    "comment": NotRequired["str | None"],
    "set_by": NotRequired["str"],
    "created_at": NotRequired["str"],
    "updated_at": NotRequired["str"],
    "revision": NotRequired["int"],
    "state": "Literal['active', 'paused', 'stalled']",
    "says": "str",
    "next": "list[str]",
    "live": "list[str]",
    "queued": NotRequired["int"],
    "started": NotRequired["int"],
    "skipped": NotRequired["int"],
    "missed": NotRequired["int"],
    "failed": NotRequired["int"],
    "events": "list[Schedule_Events_Item]",
})
SearchAuditAnswer_Items_Item = TypedDict("SearchAuditAnswer_Items_Item", {
    "seq": "int",
    "at": "str",
    "principal": "str",
    "action": "str",
    "resource": "str",
    "namespace": "str",
    "decision": "str",
    "reason": "str",
    "address": "str",
    "request_id": "str",
    "details": NotRequired["dict[str, Any]"],
    "hash": "str",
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
    "version": "int | None",
    "updated_at": "str | None",
})
SendSignalBody = TypedDict("SendSignalBody", {
    "payload": NotRequired["Any"],
    "id": NotRequired["str"],
})
SetAccountBody = TypedDict("SetAccountBody", {
    "roles": NotRequired["list[str]"],
    "disabled": NotRequired["bool"],
})
SetLogLevelAnswer = TypedDict("SetLogLevelAnswer", {
    "level": NotRequired["Literal['debug', 'info', 'warning', 'error', 'off']"],
})
SetLogLevelBody = TypedDict("SetLogLevelBody", {
    "level": "Literal['debug', 'info', 'warning', 'error', 'off']",
})
SetNamespaceBody = TypedDict("SetNamespaceBody", {
    "weight": NotRequired["int"],
    "max_running": NotRequired["int"],
})
SetScheduleBody = TypedDict("SetScheduleBody", {
    "workflow": "str",
    "version": NotRequired["int"],
    "inputs": NotRequired["dict[str, Any]"],
    "priority": NotRequired["Priority"],
    "cron": NotRequired["str"],
    "every_ms": NotRequired["int"],
    "zone": NotRequired["str"],
    "jitter_ms": NotRequired["int"],
    "overlap": NotRequired["Literal['skip', 'queue', 'allow']"],
    "catch_up_ms": NotRequired["int"],
    "comment": NotRequired["str"],
    "preview": NotRequired["bool"],
})
SetSecretBody = TypedDict("SetSecretBody", {
    "value": NotRequired["str"],
    "random": NotRequired["bool"],
})
SetTriggerBody = TypedDict("SetTriggerBody", {
    "topic": NotRequired["str"],
    "forge": NotRequired["ForgeSource"],
    "workflow": "str",
    "version": NotRequired["int"],
    "inputs": NotRequired["dict[str, str]"],
    "when": NotRequired["str"],
    "paused": NotRequired["bool"],
})
SettleDeliveriesAnswer_Results_Item_Error = TypedDict("SettleDeliveriesAnswer_Results_Item_Error", {
    "code": "str",
    "message": "str",
})
SettleDeliveriesAnswer_Results_Item = TypedDict("SettleDeliveriesAnswer_Results_Item", {
    "tag": "str",
    "ok": "bool",
    "error": NotRequired["SettleDeliveriesAnswer_Results_Item_Error"],
})
SettleDeliveriesAnswer = TypedDict("SettleDeliveriesAnswer", {
    "results": "list[SettleDeliveriesAnswer_Results_Item]",
})
SettleDeliveriesBody_Nack_Item = TypedDict("SettleDeliveriesBody_Nack_Item", {
    "tag": "str",
    "delay_ms": NotRequired["int"],
    "reason": NotRequired["str"],
})
SettleDeliveriesBody_Bury_Item = TypedDict("SettleDeliveriesBody_Bury_Item", {
    "tag": "str",
    "reason": NotRequired["str"],
})
SettleDeliveriesBody_Extend_Item = TypedDict("SettleDeliveriesBody_Extend_Item", {
    "tag": "str",
    "lease_ms": "int",
})
SettleDeliveriesBody = TypedDict("SettleDeliveriesBody", {
    "ack": NotRequired["list[str]"],
    "nack": NotRequired["list[SettleDeliveriesBody_Nack_Item]"],
    "bury": NotRequired["list[SettleDeliveriesBody_Bury_Item]"],
    "extend": NotRequired["list[SettleDeliveriesBody_Extend_Item]"],
})
ShowCallerAnswer = TypedDict("ShowCallerAnswer", {
    "principal": "str",
    "name": "str",
    "kind": "str",
    "credential": "str",
    "roles": "list[str]",
    "groups": "list[str]",
    "scopes": "list[str]",
    "second_factor_at": "str | None",
    "namespace": "str",
    "permissions": "list[str]",
    "with_second_factor": "list[str]",
})
ShowOwnAccountAnswer_Sessions_Item = TypedDict("ShowOwnAccountAnswer_Sessions_Item", {
    "id": "str",
    "method": "str",
    "address": "str",
    "created_at": "str",
    "ends_at": "str",
    "current": "bool",
})
ShowOwnAccountAnswer_Passkeys_Item = TypedDict("ShowOwnAccountAnswer_Passkeys_Item", {
    "id": "str",
    "label": "str",
    "created_at": "str",
})
ShowOwnAccountAnswer = TypedDict("ShowOwnAccountAnswer", {
    "principal": "str",
    "account": NotRequired["Account"],
    "sessions": NotRequired["list[ShowOwnAccountAnswer_Sessions_Item]"],
    "passkeys": NotRequired["list[ShowOwnAccountAnswer_Passkeys_Item]"],
    "recovery_codes_left": NotRequired["int"],
    "second_factor_at": NotRequired["str"],
})
ShowSignInWaysAnswer_Providers_Item = TypedDict("ShowSignInWaysAnswer_Providers_Item", {
    "name": "str",
    "title": "str",
    "mfa": "bool",
})
ShowSignInWaysAnswer = TypedDict("ShowSignInWaysAnswer", {
    "local": "bool",
    "providers": "list[ShowSignInWaysAnswer_Providers_Item]",
})
SignIn = TypedDict("SignIn", {
    "state": "Literal['signed_in', 'needs_code', 'pending', 'slow_down']",
    "principal": NotRequired["str"],
    "expires_in_s": NotRequired["int"],
    "token": NotRequired["str"],
    "refresh_token": NotRequired["str"],
})
SignInByInvitationBody = TypedDict("SignInByInvitationBody", {
    "invitation": "str",
    "password": "str",
})
SignInByPasswordBody = TypedDict("SignInByPasswordBody", {
    "name": "str",
    "password": "str",
    "code": NotRequired["str"],
})
SignSelfOutBody = TypedDict("SignSelfOutBody", {
    "everywhere": NotRequired["bool"],
})
SignalSent = TypedDict("SignalSent", {
    "run": "str",
    "signal": "str",
    "repeated": "bool",
    "task": "str | None",
})
StartBatchBody_Where = TypedDict("StartBatchBody_Where", {
    "workflow": NotRequired["str"],
    "state": NotRequired["str"],
    "started_by": NotRequired["str"],
    "error": NotRequired["str"],
    "text": NotRequired["str"],
    "created_from": NotRequired["str"],
    "created_before": NotRequired["str"],
    "finished_from": NotRequired["str"],
    "finished_before": NotRequired["str"],
    "label": NotRequired["Labels"],
})
StartBatchBody = TypedDict("StartBatchBody", {
    "action": "Literal['cancel', 'pause', 'resume', 'retry', 'signal']",
    "signal": NotRequired["str"],
    "payload": NotRequired["Any"],
    "id": NotRequired["str"],
    "filter": NotRequired["str"],
    "where": NotRequired["StartBatchBody_Where"],
    "preview": NotRequired["bool"],
    "comment": NotRequired["str"],
})
StartRunBody = TypedDict("StartRunBody", {
    "workflow": "str",
    "version": NotRequired["int"],
    "namespace": NotRequired["str"],
    "inputs": NotRequired["dict[str, Any]"],
    "priority": NotRequired["Priority"],
    "labels": NotRequired["Labels"],
    "idempotency_key": NotRequired["str"],
    "optimizer": NotRequired["Literal['ml-agent-selector']"],
    "agent": NotRequired["str"],
    "cost_budget": NotRequired["float"],
    "deadline": NotRequired["str"],
    "with_changes": NotRequired["bool"],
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
    "run": "str",
    "created": "bool",
})
Status = TypedDict("Status", {
    "version": "str",
    "started_at": NotRequired["str | None"],
    "now": NotRequired["str | None"],
    "uptime_ms": NotRequired["int"],
    "ready": "bool",
    "problem": NotRequired["str | None"],
    "leading": "bool",
    "data_dir": NotRequired["str"],
    "runs": NotRequired["dict[str, int]"],
    "tasks": NotRequired["dict[str, int]"],
    "agents": NotRequired["dict[str, int]"],
    "log": NotRequired["dict[str, int]"],
    "storage": NotRequired["dict[str, int]"],
    "alerts": NotRequired["list[dict[str, Any]]"],
    "telemetry": NotRequired["list[dict[str, Any]]"],
    "event_streams": NotRequired["int"],
})
StepUpByCodeBody = TypedDict("StepUpByCodeBody", {
    "code": "str",
})
Stored = TypedDict("Stored", {
    "sha256": "str",
    "size": "int",
})
TakeDeliveriesAnswer = TypedDict("TakeDeliveriesAnswer", {
    "deliveries": "list[Delivery]",
})
TakeDeliveriesBody = TypedDict("TakeDeliveriesBody", {
    "group": NotRequired["str"],
    "max": NotRequired["int"],
    "wait_ms": NotRequired["int"],
    "lease_ms": NotRequired["int"],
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
Task_Selection_Bids_Item = TypedDict("Task_Selection_Bids_Item", {
    "agent": NotRequired["str"],
    "price_microusd": NotRequired["int"],
    "time_ms": NotRequired["int"],
    "chance_percent": NotRequired["int"],
})
Task_Selection_Choices_Item_Contract = TypedDict("Task_Selection_Choices_Item_Contract", {
    "agent": NotRequired["str"],
    "price_microusd": NotRequired["int"],
    "time_ms": NotRequired["int"],
    "chance_percent": NotRequired["int"],
    "payment_microusd": NotRequired["int"],
    "penalty_microusd": NotRequired["int"],
})
Task_Selection_Choices_Item_Agents_Item = TypedDict("Task_Selection_Choices_Item_Agents_Item", {
    "agent": NotRequired["str"],
    "chosen": NotRequired["bool"],
    "solves_percent": NotRequired["int | None"],
    "accepted_percent": NotRequired["int | None"],
    "confidence_percent": NotRequired["int | None"],
    "cost_microusd": NotRequired["int"],
    "time_ms": NotRequired["int"],
    "index_microusd": NotRequired["int"],
    "standing": NotRequired["str"],
    "outcome": NotRequired["str | None"],
})
Task_Selection_Choices_Item = TypedDict("Task_Selection_Choices_Item", {
    "attempt": NotRequired["int | None"],
    "reason": NotRequired["str"],
    "contract": NotRequired["Task_Selection_Choices_Item_Contract"],
    "reserve_microusd": NotRequired["int"],
    "spent_microusd": NotRequired["int"],
    "agents": NotRequired["list[Task_Selection_Choices_Item_Agents_Item]"],
})
Task_Selection = TypedDict("Task_Selection", {
    "agent": NotRequired["str | None"],
    "check": NotRequired["str | None"],
    "bids": NotRequired["list[Task_Selection_Bids_Item]"],
    "text": NotRequired["str"],
    "choices": NotRequired["list[Task_Selection_Choices_Item]"],
})
Task_Knowledge_Item = TypedDict("Task_Knowledge_Item", {
    "attempt": "int",
    "given": "list[str]",
})
Task = TypedDict("Task", {
    "id": "str",
    "name": NotRequired["str"],
    "state": "Literal['waiting', 'approval', 'throttled', 'ready', 'running', 'merge_queued', 'merge_ready', 'merging', 'backoff', 'question', 'conflict', 'paused', 'expanded', 'succeeded', 'failed', 'skipped', 'cancelled', 'timer', 'signal', 'child']",
    "attempt": "int",
    "max_attempts": NotRequired["int"],
    "dependencies": NotRequired["list[str]"],
    "agent_type": NotRequired["str | None"],
    "agent": NotRequired["str | None"],
    "scheduled_at": NotRequired["str | None"],
    "started_at": NotRequired["str | None"],
    "finished_at": NotRequired["str | None"],
    "duration_ms": NotRequired["int | None"],
    "next_at": NotRequired["str | None"],
    "output": NotRequired["Any"],
    "output_sha256": NotRequired["str | None"],
    "artifacts": NotRequired["list[Artifact]"],
    "error": NotRequired["Task_Error_1 | None"],
    "compensates": NotRequired["str"],
    "checkpoint": NotRequired["bool"],
    "owner": NotRequired["str | None"],
    "seeded": NotRequired["bool"],
    "branch": NotRequired["str | None"],
    "commit": NotRequired["str | None"],
    "selection": NotRequired["Task_Selection"],
    "merged_head": NotRequired["str | None"],
    "changed_files": NotRequired["int"],
    "conflict": NotRequired["str | None"],
    "resolver": NotRequired["Resolution | None"],
    "findings": NotRequired["str | None"],
    "remarks": NotRequired["list[Remark]"],
    "knowledge": NotRequired["list[Task_Knowledge_Item]"],
    "evidence": NotRequired["dict[str, Any]"],
    "decided_by": NotRequired["str | None"],
    "comment": NotRequired["str | None"],
    "group": NotRequired["str | None"],
    "signal": NotRequired["str"],
    "child": NotRequired["str | None"],
    "instances": NotRequired["int | None"],
    "item": NotRequired["Any"],
    "message": NotRequired["str"],
})
TellTaskAnswer = TypedDict("TellTaskAnswer", {
    "run": "str",
    "task": "str",
    "number": "int",
})
TellTaskBody = TypedDict("TellTaskBody", {
    "text": NotRequired["str"],
    "kind": NotRequired["Literal['tell', 'take', 'command', 'back']"],
})
Topic_Groups_Item = TypedDict("Topic_Groups_Item", {
    "name": "str",
    "durable": "bool",
    "ready": "int",
    "delayed": "int",
    "in_flight": "int",
})
Topic = TypedDict("Topic", {
    "topic": "str",
    "namespace": "str",
    "ready": "int",
    "delayed": "int",
    "in_flight": "int",
    "bytes": "int",
    "published": "int",
    "expired": "int",
    "dead": "int",
    "paused": "bool",
    "backend": "str",
    "at_broker": "int",
    "groups": "list[Topic_Groups_Item]",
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
    "name": "str",
    "namespace": "str",
    "topic": "str",
    "forge": NotRequired["ForgeSource"],
    "watch": NotRequired["dict[str, Any]"],
    "workflow": "str",
    "version": "int",
    "inputs": "dict[str, str]",
    "when": "str",
    "paused": "bool",
    "group": "str",
    "started": "int",
    "repeated": "int",
    "skipped": "int",
    "failed": "int",
    "last_error": NotRequired["str"],
})
TriggerScheduleBody = TypedDict("TriggerScheduleBody", {
    "idempotency_key": NotRequired["str"],
})
ValidateWorkflowAnswer = TypedDict("ValidateWorkflowAnswer", {
    "valid": "bool",
    "errors": "list[Mistake]",
})
ValidateWorkflowBody = TypedDict("ValidateWorkflowBody", {
    "source": "str",
})
VerifyAuditAnswer_Findings_Item = TypedDict("VerifyAuditAnswer_Findings_Item", {
    "file": "str",
    "line": "int",
    "seq": "int",
    "what": "str",
})
VerifyAuditAnswer = TypedDict("VerifyAuditAnswer", {
    "intact": "bool",
    "records": "int",
    "signed_up_to": "int",
    "checkpoint": "str",
    "public_key": "str",
    "findings": "list[VerifyAuditAnswer_Findings_Item]",
})
Voter = TypedDict("Voter", {
    "agent": NotRequired["str"],
    "weight_permille": NotRequired["int"],
    "votes": NotRequired["int"],
    "lied": NotRequired["int"],
    "stalled": NotRequired["int"],
    "copied": NotRequired["int"],
})
Why_Reasons_Item = TypedDict("Why_Reasons_Item", {
    "kind": "str",
    "text": "str",
})
Why = TypedDict("Why", {
    "run": "str",
    "task": "str",
    "state": "str",
    "summary": "str",
    "reasons": "list[Why_Reasons_Item]",
})
WorkAnswer_Accepted_Item = TypedDict("WorkAnswer_Accepted_Item", {
    "fence": "int",
    "status": "Literal['accepted', 'duplicate', 'stale']",
})
WorkAnswer = TypedDict("WorkAnswer", {
    "accepted": "list[WorkAnswer_Accepted_Item]",
    "tasks": "list[WorkItem]",
    "cancel": "list[Cancelled]",
})
WorkBody = TypedDict("WorkBody", {
    "agent": "str",
    "want": NotRequired["int"],
    "wait_ms": NotRequired["int"],
    "results": NotRequired["list[Result]"],
})
WorkItem_Lease = TypedDict("WorkItem_Lease", {
    "heartbeat_ms": NotRequired["int"],
    "start_to_close_ms": NotRequired["int"],
})
WorkItem_Agent = TypedDict("WorkItem_Agent", {
    "type": NotRequired["str"],
    "model": NotRequired["str"],
    "max_turns": NotRequired["int"],
    "max_tokens": NotRequired["int"],
})
WorkItem = TypedDict("WorkItem", {
    "run": "str",
    "task": "str",
    "attempt": "int",
    "fence": "int",
    "kind": "Literal['execute', 'merge']",
    "namespace": NotRequired["str"],
    "workflow": NotRequired["str"],
    "workflow_version": NotRequired["int"],
    "lease": "WorkItem_Lease",
    "budget_microusd": NotRequired["int"],
    "agent": NotRequired["WorkItem_Agent"],
    "quorum": NotRequired["dict[str, Any]"],
    "overlap": NotRequired["str"],
    "checks": NotRequired["dict[str, Any]"],
    "output_schema": NotRequired["dict[str, Any]"],
    "conversation": NotRequired["dict[str, Any]"],
    "instructions": NotRequired["dict[str, Any]"],
    "mcp": NotRequired["dict[str, dict[str, Any]]"],
    "run_command": NotRequired["str | None"],
    "secrets": NotRequired["list[dict[str, Any]]"],
    "secrets_key": NotRequired["str"],
    "knowledge": NotRequired["Literal['ask', 'report']"],
    "prompt": NotRequired["str | None"],
    "env": NotRequired["dict[str, str]"],
    "verify": NotRequired["str | None"],
    "inputs": NotRequired["dict[str, Any]"],
    "item": NotRequired["Any"],
    "index": NotRequired["int"],
    "dependencies": NotRequired["dict[str, dict[str, Any]]"],
    "workspace": NotRequired["dict[str, Any]"],
    "merge": NotRequired["dict[str, Any]"],
    "artifacts": NotRequired["list[str]"],
    "environment": NotRequired["Any"],
    "sandbox": NotRequired["dict[str, Any]"],
    "files": NotRequired["list[File]"],
    "takes_spans": NotRequired["bool"],
    "traceparent": NotRequired["str"],
})
Workflow = TypedDict("Workflow", {
    "name": "str",
    "namespace": "str",
    "version": "int",
    "description": NotRequired["str"],
    "registered_at": NotRequired["str | None"],
    "tasks": NotRequired["int"],
})
WorkflowFull = TypedDict("WorkflowFull", {
    "name": "str",
    "namespace": "str",
    "version": "int",
    "description": NotRequired["str"],
    "registered_at": NotRequired["str | None"],
    "tasks": NotRequired["int"],
    "source": NotRequired["str"],
    "definition": NotRequired["dict[str, Any]"],
    "files": NotRequired["list[File]"],
    "newest_version": NotRequired["int"],
})
WorkflowProblem = TypedDict("WorkflowProblem", {
    "type": "str",
    "title": "str",
    "status": "int",
    "code": "str",
    "detail": "str",
    "hint": "str",
    "retry": "bool",
    "instance": "str",
    "errors": NotRequired["list[Mistake]"],
})
