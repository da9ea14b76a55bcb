// Made by scripts/reference from openapi.json and the catalogue of errors. Do not edit.

export type ErrorCode =
  | "ACCOUNT_NOT_FOUND"
  | "ADDRESS_IN_USE"
  | "ADDRESS_REFUSED"
  | "AGENT_ASKED"
  | "AGENT_FAILED"
  | "AGENT_LIMIT_REACHED"
  | "AGENT_NOT_FOUND"
  | "AGENT_NO_RESULT"
  | "AGENT_PROGRAM_MISSING"
  | "AGENT_SILENT"
  | "AGENT_STUCK"
  | "AGENT_TOKEN_LIMIT"
  | "AGENT_TURN_LIMIT"
  | "AGENT_TYPES_INVALID"
  | "AGENT_TYPE_UNKNOWN"
  | "APPROVAL_NOT_FOUND"
  | "ARTIFACT_INVALID"
  | "ATTEMPT_NOT_FOUND"
  | "AUDIT_DAMAGED"
  | "AUDIT_UNAVAILABLE"
  | "BATCH_NOT_FOUND"
  | "BLOB_DAMAGED"
  | "BLOB_MISMATCH"
  | "BLOB_NOT_FOUND"
  | "BLOB_REFERENCES_FAILED"
  | "BRANCH_CHECKED_OUT"
  | "BUDGET_EXCEEDED"
  | "CALL_CANCELLED"
  | "CASSETTE_DAMAGED"
  | "CASSETTE_MISS"
  | "CERTIFICATE_INVALID"
  | "CHANGE_OUTSIDE"
  | "CHECK_REFUSED"
  | "CLUSTER_MISMATCH"
  | "CLUSTER_REFUSED"
  | "CLUSTER_UNREACHABLE"
  | "COMMAND_FAILED"
  | "COMMAND_TIMEOUT"
  | "CONCURRENCY_FULL"
  | "CPU_LIMIT"
  | "CREDENTIAL_NOT_FOUND"
  | "CYPHER_INVALID"
  | "CYPHER_LIMIT"
  | "CYPHER_UNSUPPORTED"
  | "DATA_DIR_LOCKED"
  | "DATA_DIR_UNUSABLE"
  | "DECRYPTION_FAILED"
  | "DIALECT_UNSUPPORTED"
  | "DISK_FULL"
  | "DISK_LIMIT"
  | "ENDPOINT_NOT_FOUND"
  | "ENVIRONMENT_FAILED"
  | "ENVIRONMENT_IN_USE"
  | "ENVIRONMENT_NOT_FOUND"
  | "EXPORT_DAMAGED"
  | "EXPORT_NEWER"
  | "EXPRESSION_COST"
  | "EXPRESSION_FAILED"
  | "EXPRESSION_INVALID"
  | "FORGE_NOT_FOUND"
  | "FORGE_REFUSED"
  | "FORGE_UNKNOWN"
  | "FORGE_UNREACHABLE"
  | "GATEWAY_MISSING"
  | "GIT_FAILED"
  | "HEADER_TOO_LARGE"
  | "HISTORY_FAILED"
  | "HOST_REFUSED"
  | "IDEMPOTENCY_CONFLICT"
  | "IDENTITY_PROVIDER_FAILED"
  | "IDENTITY_STORE_FAILED"
  | "IMPORT_CONFLICT"
  | "INPUT_INVALID"
  | "INTERNAL"
  | "INVALID_ARGUMENT"
  | "IO_FAILED"
  | "JSON_INVALID"
  | "KEY_INVALID"
  | "KEY_UNKNOWN"
  | "KNOWLEDGE_NOT_FOUND"
  | "KNOWLEDGE_UNAVAILABLE"
  | "KUBERNETES_FAILED"
  | "LEASE_EXPIRED"
  | "LEASE_STALE"
  | "LOG_DAMAGED"
  | "LOG_DISK_FULL"
  | "LOG_FORMAT_NEWER"
  | "LOG_GAP"
  | "LOG_WRITE_FAILED"
  | "MASTER_KEY_INVALID"
  | "MCP_FAILED"
  | "MEMBER_NOT_FOUND"
  | "MEMORY_LIMIT"
  | "MERGE_CONFLICT"
  | "MESSAGE_NOT_FOUND"
  | "METHOD_NOT_ALLOWED"
  | "MFA_REQUIRED"
  | "MIGRATION_REFUSED"
  | "MODELS_CONFIG_INVALID"
  | "MODEL_CONTEXT_FULL"
  | "MODEL_DECLINED"
  | "MODEL_KEY_REFUSED"
  | "MODEL_NOT_ALLOWED"
  | "MODEL_NOT_FOUND"
  | "MODEL_RATE_LIMITED"
  | "MODEL_REPLY_INVALID"
  | "MODEL_REQUEST_REFUSED"
  | "MODEL_STREAM_BROKEN"
  | "MODEL_UNAVAILABLE"
  | "MODEL_UNKNOWN"
  | "NAMESPACE_NOT_FOUND"
  | "NOTHING_TO_CHECK"
  | "NOT_LEADER"
  | "ORIGIN_REFUSED"
  | "OUTCOME_UNKNOWN"
  | "OUTPUT_INVALID"
  | "OUTPUT_LIMIT"
  | "OVERLOADED"
  | "PAYLOAD_TOO_LARGE"
  | "PERMISSION_DENIED"
  | "PLAN_INVALID"
  | "PRICES_INVALID"
  | "PRICE_UNKNOWN"
  | "PROCESS_LIMIT"
  | "PROOF_INVALID"
  | "PROVIDER_ANSWER_INVALID"
  | "PROVIDER_STREAM_CUT"
  | "PULL_REQUEST_STUCK"
  | "QUERY_NOT_FOUND"
  | "QUEUE_FULL"
  | "QUEUE_PAUSED"
  | "QUEUE_PROTOCOL"
  | "QUEUE_REFUSED"
  | "QUEUE_TLS_FAILED"
  | "QUEUE_UNREACHABLE"
  | "QUORUM_NOT_REACHED"
  | "RATE_LIMITED"
  | "REJECTED"
  | "REMOTE_REFUSED"
  | "REMOTE_UNREACHABLE"
  | "REPOSITORY_BUSY"
  | "REPOSITORY_INVALID"
  | "REQUEST_INVALID"
  | "REQUEST_TIMEOUT"
  | "REVIEW_NEEDED"
  | "ROLLBACK_REFUSED"
  | "RUN_NOT_FOUND"
  | "SANDBOX_UNAVAILABLE"
  | "SCHEDULE_NOT_FOUND"
  | "SEALED_INPUT_REFUSED"
  | "SECRET_IN_WORK"
  | "SECRET_NOT_FOUND"
  | "SECRET_STORE_FAILED"
  | "SECURITY_CONFIG_INVALID"
  | "SERVER_BUSY"
  | "SERVER_UNREACHABLE"
  | "SHUTTING_DOWN"
  | "SIGNALS_FULL"
  | "SIGNAL_NOT_FOUND"
  | "SIGNATURE_INVALID"
  | "SIGN_IN_FAILED"
  | "SIGN_IN_MISSING"
  | "SIGN_IN_THROTTLED"
  | "SNAPSHOT_DAMAGED"
  | "SUBMODULE_CHANGED"
  | "SUB_WORKFLOW_TOO_DEEP"
  | "TASK_CANCELLED"
  | "TASK_NOT_FOUND"
  | "TASK_TIMEOUT"
  | "TEST_INVALID"
  | "TEST_REVIEW_NEEDED"
  | "TLS_FAILED"
  | "TOKEN_FILE_UNSAFE"
  | "TOPIC_NOT_FOUND"
  | "TRIGGER_NOT_FOUND"
  | "UNAUTHENTICATED"
  | "VAULT_REFUSED"
  | "VAULT_UNREACHABLE"
  | "VERIFY_FAILED"
  | "VERIFY_MISSING"
  | "VERSION_BARRIER"
  | "WORKFLOW_INVALID"
  | "WORKFLOW_NOT_FOUND"
  | "WORKFLOW_TOO_LARGE"
  | "WORKSPACE_BUDGET"
  | "WORK_OVERLAPS"
  | "WRONG_STATE";

export type Account = {
  name: string;
  principal: string;
  kind: "person" | "service";
  state: "active" | "invited" | "disabled";
  /** ROLE or ROLE@NAMESPACE. */
  roles: Array<string>;
  /** With those that its provider's rules give. */
  effective_roles: Array<string>;
  second_factors: Array<"totp" | "passkey">;
  created_at: string;
  provider?: string;
  groups?: Array<string>;
  /** Only in the answer that makes it. */
  invitation?: string;
};

export type AddAccountBody = {
  name: string;
  kind?: "person" | "service";
  /** ROLE or ROLE@NAMESPACE. */
  roles?: Array<string>;
};

export type AddLessonsAnswer = {
  items: Array<KnowledgeNode>;
  next_cursor: string | null;
};

export type AddLessonsBody = {
  /** An absolute path or an address. */
  repository?: string;
  texts: Array<string>;
};

export type AddPasskeyBody = {
  id: string;
  client_data: string;
  authenticator_data: string;
  label?: string;
};

export type AddSilenceAnswer = {
  id?: number;
  labels?: Record<string, unknown>;
  until?: string;
  by?: string;
  comment?: string;
};

export type AddSilenceBody = {
  labels: Record<string, string>;
  duration_s?: number;
  comment?: string;
};

export type AddWorkerLogAnswer = {
  taken?: number;
};

export type AddWorkerLogBody = {
  worker: string;
  lines?: Array<Record<string, unknown>>;
  dropped?: number;
};

export type Agent = {
  id: string;
  name: string;
  type: string;
  capabilities?: Array<string>;
  capacity: number;
  running: number;
  completed?: number;
  failed?: number;
  /** When. */
  registered_at?: string | null;
  /** It gets nothing before this time, because its account reached a limit. */
  rests_until?: string | null;
  state: "idle" | "working" | "full";
  /** The pause that keeps agents of its type from new tasks; null when none does. */
  held_by?: Pause | null;
};

export type AgentQuestion = {
  number: number;
  text: string;
  choices: Array<string>;
  default: string | null;
  asked_at: string;
  due_at: string | null;
  /** In the list only, like workflow, task and owner. */
  run?: string;
  workflow?: string;
  task?: string;
  owner?: string | null;
};

export type AnswerQuestionAnswer = {
  run: string;
  task: string;
  number: number;
};

export type AnswerQuestionBody = {
  text: string;
  /** Its number; refused when another one is open. */
  question?: number;
};

export type ApiKey = {
  id: string;
  account: string;
  label: string;
  scopes: Array<string>;
  state: "active" | "replaced" | "expired";
  created_at: string;
  expires_at: string;
  replaced_by?: string;
  /** Only in the answer that makes it. */
  key?: string;
};

export type AppendLogAnswer = {
  /** Offset of the next append. */
  size: number;
  truncated: boolean;
};

export type Approval = {
  run: string;
  task: string;
  kind: "approval" | "conflict" | "failure";
  message: string;
  /** Empty: whoever may decide approvals. */
  role: string;
  /** Whom the workflow names for it. */
  owner?: string | null;
  workflow: string;
  conflict?: string | null;
  resolver?: Resolution | null;
  /** What went wrong. */
  error?: {
    code?: string;
    message?: string;
  } | null;
};

export type ApproveTaskBody = {
  /** Why; kept with the decision. */
  comment?: string;
};

export type Artifact = {
  name: string;
  /** SHA-256 in 64 lower-case hexadecimal digits. */
  sha256: string;
  size?: number;
};

export type Attempt = {
  number: number;
  agent?: string | null;
  /** When. */
  started_at?: string | null;
  /** When. */
  finished_at?: string | null;
  state: string;
  exit_code?: number | null;
  /** What went wrong. */
  error?: {
    code?: string;
    message?: string;
  } | null;
};

export type BackfillScheduleAnswer = {
  name: string;
  count: number;
  instants: Array<string>;
  at_once: boolean;
  preview: boolean;
};

export type BackfillScheduleBody = {
  /** The first instant, included. */
  from: string;
  /** The end, not included; not in the future. */
  to: string;
  /** All at the same time; absent: when the schedule allows overlap. */
  at_once?: boolean;
  /** Only answer with the instants. */
  preview?: boolean;
};

export type Batch = {
  /** b1, b2 …; absent in a preview. */
  batch?: string;
  action: string;
  filter: string;
  where?: Record<string, unknown>;
  namespace?: string;
  state?: "running" | "done" | "ended_early";
  /** Live runs that match where, and were looked at. */
  examined: number;
  matched: number;
  /** Runs for which the filter cannot be evaluated; they do not match. */
  not_evaluated?: number;
  done?: number;
  /** Runs that did not allow the action, or were over. */
  refused?: number;
  started_by?: string;
  started_at?: string;
  finished_at?: string | null;
  /** Why it ended early. */
  error?: {
    code?: string;
    message?: string;
  } | null;
  /** The first 20 that match. */
  runs?: Array<Record<string, unknown>>;
  /** The first 20. */
  failures?: Array<Record<string, unknown>>;
};

export type BeginAtProviderAnswer = {
  url: string;
  ticket: string;
};

export type BeginAtProviderBody = {
  provider: string;
  /** The person has to sign in anew, with a second factor. */
  mfa?: boolean;
};

export type BeginForDeviceAnswer = {
  url: string;
  ticket: string;
  user_code: string;
  interval_s: number;
};

export type BeginForDeviceBody = {
  provider: string;
  /** The person has to sign in anew, with a second factor. */
  mfa?: boolean;
};

export type CancelRunBody = {
  /** Why; kept with the decision. */
  comment?: string;
};

export type CancelTaskBody = {
  /** Why; kept with the decision. */
  comment?: string;
};

export type Cancelled = {
  run: string;
  task: string;
  attempt: number;
  fence: number;
  reason: string;
};

export type ChallengePasskeyAnswer = {
  challenge: string;
};

export type ChangeOwnPasswordBody = {
  current: string;
  /** At least 12 characters. */
  password: string;
};

export type Changes = {
  run: string;
  task: string | null;
  /** The commit before; null: nothing was changed. */
  from: string | null;
  /** The commit after. */
  to: string | null;
  /** It is part of the run's branch. */
  merged: boolean;
  /** Lines. */
  added: number;
  /** Lines. */
  removed: number;
  /** Files that are not named here. */
  more_files: number;
  files: Array<{
    path: string;
    /** Where it was before. */
    old_path: string | null;
    /** As git says it. */
    status: "A" | "M" | "D" | "R" | "C" | "T";
    binary: boolean;
    added: number;
    removed: number;
    /** Its hunks as a unified diff; null when they are too large to come along. */
    patch: string | null;
  }>;
};

export type CheckModelsAnswer = {
  items?: Array<{
    text?: string;
    advice?: string;
  }>;
  next_cursor?: null;
};

export type CheckModelsBody = {
  models?: Array<string>;
};

export type CheckPolicyAnswer = {
  requests: number;
  newly_allowed: number;
  newly_denied: number;
  changes: Array<{
    principal: string;
    action: string;
    namespace: string;
    resource: string;
    allowed: boolean;
    reason: string;
    count: number;
  }>;
};

export type CheckPolicyBody = {
  source?: string;
};

export type Cluster = {
  /** False on a single server. */
  enabled: boolean;
  id?: string;
  /** Where the log is. */
  store?: string;
  /** The bucket, or `tables`. */
  blobs?: string;
  /** Empty while no member leads. */
  leader?: string;
  /** Grows with every change of leader. */
  epoch?: number;
  /** Of the records that are written. */
  semantics?: number;
  warnings?: Array<string>;
  members: Array<{
    name: string;
    url: string;
    version: string;
    /** The newest that it offers. */
    semantics: number;
    role: "leader" | "follower" | "away";
    /** The last record that it has applied. */
    applied: number;
    /** Why it should not lead; empty when it may. */
    trouble: string;
  }>;
};

export type ConfirmTotpAnswer = {
  recovery_codes: Array<string>;
};

export type ConfirmTotpBody = {
  ticket: string;
  code: string;
};

export type CreateApiKeyBody = {
  account: string;
  label?: string;
  /** Permissions, like run.read or run.*; none: all of the account. */
  scopes?: Array<string>;
  ttl_s?: number;
};

export type CreatePlanAnswer = {
  name: string;
  /** The workflow file. */
  source: string;
  summary: string;
  /** The model. */
  planner: string;
  answers: number;
  planning_cost_microusd: number;
  /** As in `ez new --json`. */
  estimate: Record<string, unknown>;
};

export type CreatePlanBody = {
  description: string;
  /** The agent type whose model plans. */
  agent?: string;
  template?: "saas";
};

export type DeadLetter = {
  number: number;
  topic: string;
  namespace: string;
  group: string;
  attempts: number;
  died_at: string;
  reason: string;
  /** The last ten failures. */
  history: Array<{
    at: string;
    reason: string;
  }>;
  message: Message;
};

export type DeleteScheduleAnswer = {
  name?: string;
  deleted?: boolean;
};

export type Delivery = {
  id: string;
  topic: string;
  namespace: string;
  key?: string;
  priority: "critical" | "high" | "normal" | "low" | "deferred";
  published_at: string;
  /** When it is UTF-8. */
  payload?: string;
  /** When it is not. */
  payload_base64?: string;
  headers?: Record<string, string>;
  delay_ms?: number;
  ttl_ms?: number;
  /** Names the delivery until it is settled. */
  tag: string;
  /** 1 for the first. */
  attempt: number;
};

export type DiscardDeadLettersAnswer = {
  discarded: number;
};

export type DiscardDeadLettersBody = {
  numbers?: Array<number>;
  /** Of topics that match. */
  topic?: string;
  group?: string;
  /** Whose reason contains this. */
  reason?: string;
  all?: boolean;
  limit?: number;
};

export type EditLessonBody = {
  text: string;
};

export type ExplainDecisionAnswer = {
  allowed: boolean;
  needs_second_factor: boolean;
  reason: string;
};

export type ExplainDecisionBody = {
  action: string;
  principal?: string;
  roles?: Array<string>;
  groups?: Array<string>;
  workflow?: string;
  started_by?: string;
  address?: string;
};

export type ExportedRun = {
  run: string;
  /** The same for every export of this run, on every server. */
  origin: string;
  live: boolean;
  state?: string;
  namespace?: string;
  workflow: string;
  version: number;
  blobs?: Array<string>;
  /** Those that may have a log: task and attempt. */
  attempts?: Array<Record<string, unknown>>;
  record: string;
};

export type FetchMessagesAnswer = {
  said: Array<Said>;
  /** A call of a model is held back. */
  held: boolean;
  calls: number;
  under_way: number;
  /** Changes when the server starts again. */
  server: number;
};

export type FetchMessagesBody = {
  /** model_gateway.key of the work item. */
  key: string;
  /** Number of the last message that it has. */
  heard?: number;
  /** One of several agents of the lease: it only fetches messages. */
  guest?: boolean;
  /** Hold its calls of models back while a message waits. */
  steerable?: boolean;
  /** Hold them back in any case. */
  hold?: boolean;
  silence?: string;
  taken_by?: string;
};

export type File = {
  /** Relative, without . and .. parts. */
  path: string;
  /** SHA-256 in 64 lower-case hexadecimal digits. */
  sha256: string;
  /** Permissions, decimal; default 420 (octal 644). */
  mode?: number;
};

export type FinishAtProviderBody = {
  ticket: string;
  provider: string;
  state: string;
  code: string;
  iss?: string;
};

export type FinishForDeviceBody = {
  ticket: string;
};

export type ForgeSource = {
  repository: string;
  on: "label" | "assignment" | "push" | "schedule";
  label?: string;
  assignee?: string;
  branch?: string;
  cron?: string;
  allow?: Array<string>;
  /** Set by the server: what happened earlier starts nothing. */
  since?: string;
};

export type ForgetKnowledgeAnswer = {
  forgotten: string;
};

export type ForgetKnowledgeBody = {
  id?: string;
  /** An absolute path or an address. */
  repository?: string;
};

export type GatewayKey = {
  id: string;
  namespace: string;
  provider: string;
  /** Patterns; none: all. */
  models: Array<string>;
  created_by: string;
  expires_at: string;
  budget_microusd: number;
  /** Spent, or set aside for calls. */
  used_microusd: number;
  /** Only when it is generated. */
  key?: string;
};

export type GenerateGatewayKeyBody = {
  /** The only one that it may call. */
  provider: string;
  /** Patterns; none: all. */
  models?: Array<string>;
  ttl_s?: number;
  budget_microusd?: number;
};

export type GetAttemptKnowledgeAnswer = {
  text: string;
  given: Array<string>;
};

export type GetAttemptKnowledgeBody = {
  /** model_gateway.key of the work item. */
  key: string;
  search?: "" | "solutions" | "lessons";
  /** By default that of the task. */
  text?: string;
};

export type GetAttemptSecretsAnswer = {
  secrets: Record<string, Record<string, string>>;
};

export type GetAttemptSecretsBody = {
  /** secrets_key of the work item. */
  key: string;
};

export type GetAttemptVotersAnswer = {
  items?: Array<Voter>;
};

export type GetAttemptVotersBody = {
  fence: number;
};

export type GetConversationAnswer = {
  state: string;
  attempt: number;
  question: AgentQuestion | null;
  taken_by: string | null;
  /** Why the agent seems stuck. */
  silence: string | null;
  items: Array<Said>;
};

export type GetCostsAnswer = {
  calls?: number;
  failed_calls?: number;
  input_tokens?: number;
  cache_read_tokens?: number;
  cache_write_tokens?: number;
  output_tokens?: number;
  cost_microusd?: number;
  items?: Array<{
    namespace?: string | null;
    provider?: string;
    /** As the provider names it. */
    model?: string;
    /** The label of the provider's key, never the key. */
    key?: string;
    /** Who says so: the gateway metered it, the agent claimed it, it was set aside and lost sight of, so it counts as spent, or a run that the task started cost it. */
    source?: "gateway" | "agent" | "unsettled" | "child";
    /** Answered from a cassette. */
    replayed?: boolean;
    calls?: number;
    failed_calls?: number;
    input_tokens?: number;
    cache_read_tokens?: number;
    cache_write_tokens?: number;
    output_tokens?: number;
    cost_microusd?: number;
  }>;
};

export type GetEncryptionAnswer = {
  enabled: boolean;
  keys: Array<{
    number: number;
    created_at: string;
  }>;
};

export type GetFleetHealthAnswer = {
  needs_person: boolean;
  findings: Array<HealthFinding>;
  events: Array<HealthFinding>;
};

export type GetHealthAnswer = {
  status: string;
};

export type GetOpenapiAnswer = Record<string, unknown>;

export type GetReadinessAnswer = {
  status: string;
};

export type GetReportAnswer = {
  from?: string;
  to?: string;
  runs?: number;
  more_runs?: boolean;
  figures?: Array<{
    name?: string;
    title?: string;
    value?: number;
    unit?: string;
    method?: string;
  }>;
  left_out?: Array<{
    name?: string;
    title?: string;
    why?: string;
  }>;
};

export type GetRunCostsAnswer = {
  run?: string;
  state?: string;
  budget_microusd?: number | null;
  reserved_microusd?: number;
  unsettled_microusd?: number;
  calls?: number;
  failed_calls?: number;
  input_tokens?: number;
  cache_read_tokens?: number;
  cache_write_tokens?: number;
  output_tokens?: number;
  cost_microusd?: number;
  items?: Array<{
    task?: string | null;
    agent?: string | null;
    provider?: string;
    /** As the provider names it. */
    model?: string;
    /** The label of the provider's key, never the key. */
    key?: string;
    /** Who says so: the gateway metered it, the agent claimed it, it was set aside and lost sight of, so it counts as spent, or a run that the task started cost it. */
    source?: "gateway" | "agent" | "unsettled" | "child";
    /** Answered from a cassette. */
    replayed?: boolean;
    calls?: number;
    failed_calls?: number;
    input_tokens?: number;
    cache_read_tokens?: number;
    cache_write_tokens?: number;
    output_tokens?: number;
    cost_microusd?: number;
  }>;
};

export type GetRunForecastAnswer = {
  run?: string;
  state?: string;
  spent_microusd?: number;
  budget_microusd?: number | null;
  deadline_in_ms?: number | null;
  likely_microusd?: number;
  worst_in_ten_microusd?: number;
  likely_ms?: number;
  worst_in_ten_ms?: number;
  /** None has registered yet, or one just has. */
  workers_coming?: boolean;
  /** The first 100 open tasks, with their next attempt. */
  rests_on?: Array<{
    task?: string;
    open?: number;
    agent?: string;
    cost_microusd?: number;
    time_ms?: number;
    attempts_seen?: number;
    unknown?: string;
  }>;
};

export type GetRunProofAnswer = {
  envelope?: Record<string, unknown>;
  /** Ed25519, as PEM. */
  public_key?: string;
};

export type GetRunTraceAnswer = {
  run?: string;
  workflow?: string;
  state?: string;
  trace_id?: string;
  duration_us?: number;
  outline?: boolean;
  critical_path?: Array<{
    task?: string;
    offset_us?: number;
    duration_us?: number;
    time?: Array<{
      step?: string;
      duration_us?: number;
    }>;
  }>;
  time?: Array<{
    step?: string;
    duration_us?: number;
  }>;
  cost_microusd?: number;
  cost_by_task?: Array<{
    task?: string;
    cost_microusd?: number;
  }>;
  cost_by_model?: Array<{
    model?: string;
    cost_microusd?: number;
  }>;
  spans?: Array<{
    id?: string;
    parent?: string | null;
    name?: string;
    depth?: number;
    start_us?: number;
    duration_us?: number;
    error?: string | null;
    attributes?: Record<string, unknown>;
  }>;
};

export type GetScoresAnswer = {
  items?: Array<{
    agent?: string;
    version?: string;
    state?: "ready" | "suspended" | "absent";
    rating?: number;
    solves_percent?: number;
    attempts?: number;
    contracts?: {
      breaches?: number;
      earned_microusd?: number;
      penalties_microusd?: number;
    };
    attempts_of_version?: number;
    accepted?: number;
    cost_microusd?: number;
    time_ms?: number;
  }>;
  next_cursor?: null;
};

export type GetTaskIntentsAnswer = {
  items?: Array<{
    task?: string;
    text?: string;
  }>;
  /** The gateway has a cassette. */
  recorded?: boolean;
};

export type GetTaskIntentsBody = {
  fence: number;
  tasks?: Array<string>;
};

export type GetTlsAnswer = {
  enabled: boolean;
  /** Its certificate, in PEM. */
  authority?: string;
  workers: Array<{
    name: string;
    state: "invited" | "joined";
    expires_at: string;
  }>;
};

export type HealthFinding = {
  kind: string;
  name: string;
  level: "down" | "alive" | "ready" | "useful";
  problem: string | null;
  remedy: "none" | "set_aside" | "drain" | "restart" | "fail_over" | "ask_person";
  since: string;
};

export type HeartbeatAnswer = {
  /** Stop this work and report it as cancelled. */
  cancel: Array<Cancelled>;
  /** Fences that the agent does not hold: drop that work. */
  unknown: Array<number>;
};

export type HeartbeatBody = {
  leases?: Array<number>;
  wait_ms?: number;
};

export type ImportLogAnswer = {
  size: number;
};

export type ImportLogBody = {
  /** Its id here. */
  run: string;
  task: string;
  attempt: number;
  offset?: number;
  /** The bytes, in base64. */
  data?: string;
  /** Nothing follows. */
  last?: boolean;
};

export type ImportRunBody = {
  /** As GET /v1/runs/{run}/export gave it. */
  record: string;
  /** Of the workflow, as this server has it. */
  version: number;
};

export type ImportedRun = {
  /** Its id here. */
  run: string;
  /** false: it was there already. */
  created: boolean;
  origin: string;
  /** It goes on here. */
  live: boolean;
};

export type InviteWorkerAnswer = {
  name: string;
  token: string;
  expires_at: string;
};

export type InviteWorkerBody = {
  name: string;
  ttl_s?: number;
};

export type JoinWorkerAnswer = {
  /** In PEM: the worker's, then the authority's. */
  certificate: string;
};

export type JoinWorkerBody = {
  token: string;
  /** In PEM. */
  public_key: string;
};

export type KnowledgeNode = {
  id: string;
  namespace: string;
  repository?: string;
  text?: string;
  state?: string;
};

export type Labels = Record<string, string>;

export type ListAccountsAnswer = {
  items: Array<Account>;
  /** Always null: there is one page. */
  next_cursor: string | null;
};

export type ListAgentsAnswer = {
  items: Array<Agent>;
  /** The cursor of the next page; null on the last one. */
  next_cursor: string | null;
};

export type ListAlertsAnswer = {
  alerts?: Array<{
    name?: string;
    state?: string;
    since?: string;
    labels?: Record<string, unknown>;
    summary?: string;
  }>;
  silences?: Array<{
    id?: number;
    labels?: Record<string, unknown>;
    until?: string;
    by?: string;
    comment?: string;
  }>;
};

export type ListApiKeysAnswer = {
  items: Array<ApiKey>;
  /** Always null: there is one page. */
  next_cursor: string | null;
};

export type ListApprovalsAnswer = {
  items: Array<Approval>;
  /** The cursor of the next page; null on the last one. */
  next_cursor: string | null;
};

export type ListArtifactsAnswer = {
  items: Array<RunArtifact>;
  /** The cursor of the next page; null on the last one. */
  next_cursor: string | null;
};

export type ListAttemptsAnswer = {
  items: Array<Attempt>;
  /** The cursor of the next page; null on the last one. */
  next_cursor: string | null;
};

export type ListBatchesAnswer = {
  items: Array<Batch>;
  next_cursor?: null;
};

export type ListChecksAnswer = {
  items: Array<RunCheck>;
  /** The cursor of the next page; null on the last one. */
  next_cursor: string | null;
};

export type ListDeadLettersAnswer = {
  items: Array<DeadLetter>;
  /** The cursor of the next page; null on the last one. */
  next_cursor: string | null;
};

export type ListGatewayKeysAnswer = {
  items: Array<GatewayKey>;
};

export type ListKnowledgeAnswer = {
  items: Array<KnowledgeNode>;
  next_cursor: string | null;
};

export type ListNamespacesAnswer = {
  items: Array<Namespace>;
  /** The cursor of the next page; null on the last one. */
  next_cursor: string | null;
};

export type ListOffersAnswer = {
  items?: Array<{
    run?: string;
    task?: string;
    namespace?: string;
    workflow?: string;
    prompt?: string;
    verify?: string | null;
    workspace?: string;
    worth_microusd?: number;
    max_price_microusd?: number | null;
    max_time_ms?: number | null;
    penalty_permille?: number;
    closes_at?: string;
  }>;
  next_cursor?: string | null;
};

export type ListPausesAnswer = {
  items: Array<Pause>;
  /** Always null: there is one page. */
  next_cursor: string | null;
};

export type ListPoolsAnswer = {
  items: Array<Pool>;
  next_cursor: string | null;
};

export type ListProvidersAnswer = {
  items?: Array<{
    name?: string;
    /** It kept failing and is given a pause. */
    paused?: boolean;
    /** Patterns of the names that go there. */
    models?: Array<string>;
    keys?: Array<{
      /** Its label, never the key. */
      key?: string;
      /** Under way. */
      calls?: number;
      available?: boolean;
      rests_until?: string | null;
      reason?: string | null;
      models?: Array<{
        model?: string;
        rests_until?: string | null;
        reason?: string | null;
        /** requests, tokens, input_tokens, output_tokens: each limit, remaining, resets_at, as far as the vendor says. */
        limits?: Record<string, unknown>;
      }>;
    }>;
  }>;
  next_cursor?: null;
};

export type ListQueriesAnswer = {
  items: Array<{
    name: string;
    expression: string;
  }>;
  next_cursor?: null;
};

export type ListQuestionsAnswer = {
  items: Array<AgentQuestion>;
  next_cursor: string | null;
};

export type ListQueuesAnswer = {
  items: Array<Topic>;
  /** The cursor of the next page; null on the last one. */
  next_cursor: string | null;
};

export type ListRunOverlapsAnswer = {
  items?: Array<Overlap>;
  next_cursor?: string | null;
};

export type ListRunsAnswer = {
  items: Array<Run>;
  /** The cursor of the next page; null on the last one. */
  next_cursor: string | null;
};

export type ListSchedulesAnswer = {
  items: Array<Schedule>;
  /** The cursor of the next page; null on the last one. */
  next_cursor: string | null;
};

export type ListSecretsAnswer = {
  items: Array<Secret>;
  next_cursor: string | null;
};

export type ListTasksAnswer = {
  items: Array<Task>;
  /** The cursor of the next page; null on the last one. */
  next_cursor: string | null;
};

export type ListTriggersAnswer = {
  items: Array<Trigger>;
  /** The cursor of the next page; null on the last one. */
  next_cursor: string | null;
};

export type ListVotersAnswer = {
  items?: Array<Voter>;
  next_cursor?: string | null;
};

export type ListWorkflowsAnswer = {
  items: Array<Workflow>;
  /** The cursor of the next page; null on the last one. */
  next_cursor: string | null;
};

export type Message = {
  id: string;
  topic: string;
  namespace: string;
  key?: string;
  priority: "critical" | "high" | "normal" | "low" | "deferred";
  published_at: string;
  /** When it is UTF-8. */
  payload?: string;
  /** When it is not. */
  payload_base64?: string;
  headers?: Record<string, string>;
  delay_ms?: number;
  ttl_ms?: number;
};

export type MigrateQueuesBody = {
  /** A backend of queues.yaml, or embedded. */
  from: string;
  to: string;
  /** A pattern, with its namespace; absent: all topics of all namespaces. */
  topic?: string;
  /** The target may hold messages of these topics already. */
  append?: boolean;
  preview?: boolean;
};

export type MigrateRunAnswer = {
  run: string;
  from: number;
  to: number;
  /** Tasks that had begun. */
  kept: Array<string>;
  added: Array<string>;
  removed: Array<string>;
  changed: Array<string>;
  preview: boolean;
};

export type MigrateRunBody = {
  /** The version to move to; absent: the newest. */
  version?: number;
  /** Only when the run has this version. */
  from?: number;
  /** Only answer with what would be done. */
  preview?: boolean;
};

export type Mistake = {
  /** From 1; 0: the whole file. */
  line: number;
  column: number;
  code: string;
  message: string;
  hint: string;
};

export type Namespace = {
  name: string;
  /** Its share of busy agents, against the weights of the others. */
  weight: number;
  /** Tasks that run at the same time; null: no limit. */
  max_running: number | null;
  /** Live runs. */
  runs: number;
  /** Tasks that wait for an agent. */
  ready: number;
  /** Tasks that an agent has. */
  running: number;
  /** Nothing new starts in it. */
  paused?: boolean;
};

export type OfferPasskeyAnswer = {
  challenge: string;
};

export type OfferTotpAnswer = {
  secret: string;
  uri: string;
  ticket: string;
};

export type OpenPullRequestsBody = {
  /** With ${{ }} over the inputs; by default the first line of the description. */
  title?: string;
  /** Labels of the request. */
  labels?: Array<string>;
  /** Logins, or org/team on GitHub and Gitea. */
  reviewers?: Array<string>;
  /** Opened as not ready for review. */
  draft?: boolean;
  /** One request for each task, each on the one before. */
  stacked?: boolean;
  /** The branch to merge into; by default the run's base, or the default branch. */
  base?: string;
  /** Of a local clone; by default origin. */
  remote?: string;
};

export type Overlap = {
  task?: string;
  other_run?: string;
  other_task?: string;
  files?: Array<string>;
  same_lines?: Array<string>;
};

export type PasskeyAssertion = {
  /** In base64url, like the others. */
  id: string;
  client_data: string;
  authenticator_data: string;
  signature: string;
};

export type Pause = {
  kind: "workflow" | "agent_type" | "namespace";
  /** Of a workflow. */
  namespace?: string | null;
  name: string;
  /** Who paused it. */
  by: string;
  comment?: string | null;
  since: string | null;
};

export type PauseAnswer = {
  kind: "workflow" | "agent_type" | "namespace";
  name: string;
  paused: boolean;
  /** False: it was so already. */
  changed: boolean;
};

export type PauseBody = {
  /** A workflow of the namespace of the request, all its versions. */
  workflow?: string;
  /** What agents of this type do; needs the permission in all namespaces. */
  agent_type?: string;
  /** Everything of this namespace. */
  namespace?: string;
  /** Why; shown wherever the pause is. */
  comment?: string;
};

export type PauseRunBody = {
  /** Why; kept with the decision. */
  comment?: string;
};

export type PauseScheduleBody = {
  comment?: string;
};

export type PeekMessagesAnswer = {
  items: Array<Message>;
  /** The cursor of the next page; null on the last one. */
  next_cursor: string | null;
};

export type PlaceBidBody = {
  run: string;
  task: string;
  price_microusd?: number;
  time_ms?: number;
  chance_percent?: number;
  /** In place of the three numbers. */
  decline?: boolean;
};

export type Pool = {
  name: string;
  type: string;
  workers: number;
  steady_workers: number;
  rule: string;
  memory_mb: number;
  millicores: number;
  members: Record<string, "idle" | "busy" | "silent" | "broken" | "dead">;
  steps: Array<{
    rule: string;
    workers: number;
    why: string;
  }>;
  changes: Array<{
    pool: string;
    at: string;
    from: number;
    to: number;
    why: string;
  }>;
};

export type PoolReport = {
  id: string;
  name: string;
  type: string;
  capabilities?: Array<string>;
  min?: number;
  max: number;
  capacity?: number;
  target_queue_depth?: number;
  target_wait_ms?: number;
  down_after_ms?: number;
  workers?: number;
  members?: Array<string>;
  /** What is wrong with each; empty: nothing. */
  sites?: Record<string, string>;
};

export type Priority = "critical" | "high" | "normal" | "low" | "deferred";

export type Problem = {
  /** Path of its page: /errors/<code>. */
  type: string;
  title: string;
  status: number;
  /** Stable name. */
  code: string;
  detail: string;
  /** What to do. */
  hint: string;
  /** The same request may succeed later. */
  retry: boolean;
  /** X-Request-Id of the request. */
  instance: string;
};

export type PublishMessage = {
  /** Publishing it again changes nothing. At most 128 printable ASCII characters; made when it is absent. */
  id?: string;
  /** Messages of one key keep their order. */
  key?: string;
  /** A text, or any JSON value, which is published as its text. At most 1 MiB. */
  payload?: unknown;
  /** Any bytes instead. */
  payload_base64?: string;
  headers?: Record<string, string>;
  priority?: "critical" | "high" | "normal" | "low" | "deferred";
  /** Not delivered earlier. */
  delay_ms?: number;
  /** Not delivered later. */
  ttl_ms?: number;
};

export type PublishMessagesAnswer = {
  receipts: Array<{
    id?: string;
    duplicate?: boolean;
    error?: {
      code: string;
      message: string;
      retry: boolean;
    };
  }>;
};

export type PublishMessagesBody = {
  messages: Array<PublishMessage>;
};

export type PullRequests = {
  run: string;
  state: "none" | "working" | "publishing" | "following" | "stuck" | "published";
  problem: string | null;
  requests: Array<{
    repository?: string;
    branch?: string;
    commit?: string;
    url?: string;
    state?: string;
    number?: number;
  }>;
};

export type PurgeQueueAnswer = {
  removed: number;
};

export type PurgeQueueBody = {
  /** The name of the topic. */
  confirm: string;
};

export type QueryAnswer = {
  run: string;
  query: string;
  /** Of the run. */
  state: string;
  /** Any JSON. */
  value: unknown;
};

export type QueryKnowledgeAnswer = {
  columns: Array<string>;
  rows: Array<Array<unknown>>;
  truncated: boolean;
};

export type QueryKnowledgeBody = {
  query: string;
  parameters?: Record<string, unknown>;
  limit?: number;
  timeout_ms?: number;
  native?: boolean;
  write?: boolean;
};

export type QueueBackends = {
  backends: Array<{
    name: string;
    /** redis, rabbitmq, kafka */
    kind: string;
    /** Without the password. */
    url: string;
    up: boolean;
    /** Of up or down; null: never up yet. */
    since: string | null;
    /** Of the newest good check. */
    round_trip_us: number;
    /** Empty when all is well. */
    problem: string;
    sent: number;
    /** Not taken by it, or known there already: delivered from the log. */
    not_sent: number;
    /** Copies that came back. */
    returned: number;
    /** Published there by others, new. */
    from_others: number;
    /** Published there by others, known. */
    repeated: number;
    /** Published there by others, no message for ez. */
    refused: number;
  }>;
  routes: Array<{
    /** Its pattern; # for all other topics. */
    topic: string;
    primary: string;
    fallback: string;
    consumers: "ez" | "broker";
    active: string;
    /** By a migration: otherwise than queues.yaml says. */
    moved: boolean;
    /** A migration is under way: messages stay in the log. */
    held: boolean;
    since: string | null;
    /** For consumers that speak the broker: not yet confirmed by one. */
    waiting: number;
  }>;
  switches: Array<{
    epoch: number;
    at: string | null;
    route: string;
    from: string;
    to: string;
    why: string;
  }>;
};

export type QueueMigration = {
  state: "none" | "preview" | "copying" | "verifying" | "removing" | "done" | "stopped" | "given_up";
  from: string;
  to: string;
  /** The pattern; empty: all topics. */
  topic: string;
  began_at: string | null;
  ended_at: string | null;
  /** The routes lead to the target. */
  switched: boolean;
  /** Why it has stopped; empty when all is well. */
  problem: string;
  /** Whose primary changes. */
  routes: Array<string>;
  topics: Array<{
    topic: string;
    /** To be moved. */
    messages: number;
    /** Of them, those that wait for their time. */
    delayed: number;
    /** Of their payloads. */
    bytes: number;
    /** The target has confirmed them. */
    copied: number;
    /** Of them, those whose id the target had accepted before. */
    known: number;
    /** Copies of what the log holds: not moved. */
    own: number;
    /** Outlived their time. */
    expired: number;
    /** No messages for ez: they stay. */
    refused: number;
    /** At the source. */
    removed: number;
    /** At the source, afterwards. */
    left: number;
    /** SHA-256 over what was to be moved, whatever its order. */
    source_hash: string;
    /** The same over what the target has of it. */
    target_hash: string;
    verified: boolean;
  }>;
};

export type RaiseBudgetBody = {
  /** Millionths of a dollar more. */
  add_microusd?: number;
  /** So much later the deadline. */
  extend_ms?: number;
  comment?: string;
};

export type RedriveDeadLettersAnswer = {
  redriven: number;
};

export type RedriveDeadLettersBody = {
  numbers?: Array<number>;
  /** Of topics that match. */
  topic?: string;
  group?: string;
  /** Whose reason contains this. */
  reason?: string;
  all?: boolean;
  limit?: number;
};

export type RefreshSessionBody = {
  refresh_token: string;
};

export type RegisterAgentAnswer = {
  /** Id for all later calls. */
  agent: string;
  /** Call heartbeat at least so often. */
  heartbeat_ms: number;
};

export type RegisterAgentBody = {
  name: string;
  /** What kind of tasks it takes, such as exec. */
  type: string;
  capabilities?: Array<string>;
  /** That the server may choose from. */
  models?: Array<string>;
  /** It bids in auctions. */
  bids?: boolean;
  /** Fences of the earlier agent of this name that this one goes on with. */
  leases?: Array<number>;
  /** It calls them without the gateway. */
  own_account?: boolean;
  /** Tasks at a time. */
  capacity?: number;
};

export type RegisterWorkflowBody = {
  /** Where it is registered; the one of the file unless given. */
  namespace?: string;
  /** The workflow file, YAML or JSON. With its canonical form at most 8 MiB. */
  source: string;
  /** Files that are shipped with it; at most 1000. */
  files?: Array<File>;
};

export type Registered = {
  name: string;
  namespace: string;
  version: number;
  tasks: number;
  created: boolean;
};

export type RejectTaskBody = {
  /** Why; kept with the decision. */
  comment?: string;
};

export type RekeySecretsAnswer = {
  key_version: number;
};

export type ReloadPolicyAnswer = {
  roles: Record<string, unknown>;
  rules: Array<Record<string, unknown>>;
  mfa: Record<string, unknown> | null;
};

export type Remark = {
  /** docs/agents/workspaces.md lists those of ez; agents may have their own. */
  kind: string;
  text: string;
  files?: Array<string>;
};

export type RemoveSilenceAnswer = {
  removed?: boolean;
};

export type RemoveTriggerAnswer = {
  removed: string;
};

export type RenewWorkerAnswer = {
  /** In PEM: the worker's, then the authority's. */
  certificate: string;
};

export type RenewWorkerBody = {
  /** In PEM. */
  public_key: string;
};

export type ReportAttemptChangesAnswer = {
  items?: Array<Overlap>;
};

export type ReportAttemptChangesBody = {
  fence: number;
  files?: Array<{
    path: string;
    /** From after one line to after another, of the file as it was. */
    lines?: Array<{
      from: number;
      to: number;
    }>;
  }>;
};

export type ReportAuditAnswer = {
  from: string;
  to: string;
  complete: boolean;
  verification: Record<string, unknown>;
  policies: Array<Record<string, unknown>>;
  who_could: Array<Record<string, unknown>>;
  who_did: Array<Record<string, unknown>>;
  approvals: Array<Record<string, unknown>>;
  merges: Array<Record<string, unknown>>;
  keys_and_secrets: Array<Record<string, unknown>>;
  accounts: Array<Record<string, unknown>>;
  failed_attempts: Array<Record<string, unknown>>;
};

export type ReportPoolsAnswer = {
  advice: Array<{
    workers: number;
    steady_workers: number;
    rule: string;
    memory_mb: number;
    millicores: number;
    members: Record<string, "idle" | "busy" | "silent" | "broken" | "dead">;
  } | null>;
};

export type ReportPoolsBody = {
  pools?: Array<PoolReport>;
};

export type ReportWorkerHealthAnswer = {
  kept_ms: number;
};

export type ReportWorkerHealthBody = {
  worker: string;
  mcp?: Array<{
    name: string;
    open?: boolean;
    calls?: number;
    max_calls: number;
    refused?: number;
    last_failure?: string;
  }>;
};

export type RepositoryState = {
  /** On the server's machine. */
  path?: string;
  /** Equal for those who have the very same folder at that path. */
  place?: string;
  /** The commit with which the run began. */
  base?: string;
  /** Its name in this repository. */
  run_branch?: string;
  /** Where that branch is; left out when it is absent. */
  run_head?: string;
  /** What work begins with, and is merged into. */
  tip?: string;
  /** The attempt's. */
  branch?: string;
  /** What a merge takes. */
  merge_commit?: string;
  /** info/exclude of the repository. */
  exclude?: string;
  /** Its info/attributes. */
  attributes?: string;
  /** Ids by full name. */
  refs?: Record<string, string>;
  /** Commits that a fetch has to name as shallow. */
  shallow?: Array<string>;
  large_files?: boolean;
};

export type Resolution = {
  agent_type: string;
  tries: Array<{
    number?: number;
    /** Why it settled nothing; null: it settled the merge. */
    error?: {
      code?: string;
      message?: string;
    } | null;
  }>;
};

export type Result = {
  run: string;
  task: string;
  attempt: number;
  fence: number;
  kind?: "execute" | "merge";
  outcome: "succeeded" | "failed" | "cancelled" | "conflict";
  /** JSON, at most 16 KiB as compact text. */
  output?: unknown;
  /** Instead of output: the SHA-256 of stored JSON. */
  output_blob?: string;
  error?: {
    code?: string;
    /** Cut at 4 KiB. */
    message?: string;
  };
  /** No retry can mend it. */
  final?: boolean;
  /** Of a failure: the attempt could not be made before this time. It uses up none of retry.max_attempts; the task waits. */
  not_before?: string;
  used?: {
    memory_mb?: number;
    millicores?: number;
  };
  /** With not_before: this agent can do nothing else before that time. */
  agent_rests?: boolean;
  /** Steps for the trace: id, parent, step, subject, start_us, end_us, error. */
  spans?: Array<Record<string, unknown>>;
  /** Of a failure: the task waits for the answer. */
  question?: {
    text?: string;
    choices?: Array<string>;
    default?: string;
  };
  /** Number of the last message that reached the agent. */
  heard?: number;
  /** Of a failure: what the next attempt has to know. Cut at 8 KiB. */
  findings?: string;
  exit_code?: number;
  artifacts?: Array<Artifact>;
  /** Of the attempt. */
  branch?: string;
  /** Of the attempt's work. */
  commit?: string;
  /** The commit that the attempt began with; of a merge: the run branch before. */
  base?: string;
  /** Of the run branch after a merge. */
  head?: string;
  /** Of a merge: the branch that took it, when it is not merge.into. */
  into?: string;
  /** false: it was merged before. */
  merged?: boolean;
  changed_files?: number;
  cost_microusd?: number;
  /** Cut at 16 KiB. */
  conflict?: string;
  resolver?: Resolution;
  remarks?: Array<Remark>;
  /** What it tells the knowledge graph. */
  knowledge?: Record<string, unknown>;
  /** What its checks said. */
  evidence?: Record<string, unknown>;
  duration_ms?: number;
};

export type ResumeAnswer = {
  kind: "workflow" | "agent_type" | "namespace";
  name: string;
  paused: boolean;
  /** False: it was so already. */
  changed: boolean;
};

export type ResumeBody = {
  /** A workflow of the namespace of the request, all its versions. */
  workflow?: string;
  /** What agents of this type do; needs the permission in all namespaces. */
  agent_type?: string;
  /** Everything of this namespace. */
  namespace?: string;
  /** Why; shown wherever the pause is. */
  comment?: string;
};

export type ResumeRunBody = {
  /** Why; kept with the decision. */
  comment?: string;
};

export type ResumeScheduleBody = {
  comment?: string;
};

export type RetryRunAnswer = Run | Started;

export type RetryRunBody = {
  comment?: string;
  /** Id of a completed task with `checkpoint: true`. */
  checkpoint?: string;
  /** Of a finished run: tasks that a new run does again, whatever became of them. */
  tasks?: Array<string>;
  /** With tasks: whether what follows them keeps its results or is done again. */
  mode?: "keep" | "redo";
  idempotency_key?: string;
};

export type RetryTaskBody = {
  /** Why; kept with the decision. */
  comment?: string;
  /** TYPE or TYPE/MODEL that does the task from now on; not with a mode. */
  agent?: string;
  mode?: "keep" | "redo";
};

export type RevokeWorkerAnswer = {
  name: string;
};

export type RotateApiKeyBody = {
  overlap_s?: number;
};

export type RotateDataKeyAnswer = {
  enabled: boolean;
  keys: Array<{
    number: number;
    created_at: string;
  }>;
};

export type RotateSecretBody = {
  /** Text of 6 to 32768 bytes. */
  value?: string;
  /** Instead of a value: 256 random bits. */
  random?: boolean;
};

export type Run = {
  /** r1, r2 … */
  id: string;
  labels?: Labels;
  namespace: string;
  workflow: string;
  version: number;
  /** queued: it waits for a place under the concurrency key of its workflow. */
  state: "running" | "paused" | "queued" | "succeeded" | "failed" | "cancelled";
  /** Of the whole run. */
  concurrency_key?: string | null;
  /** The pause that keeps new tasks from starting; null when none does. */
  held_by?: Pause | null;
  priority?: Priority;
  /** When it was started. */
  created_at?: string | null;
  /** When it ended. */
  finished_at?: string | null;
  duration_ms?: number | null;
  /** When it must be over. */
  deadline_at?: string | null;
  /** Millionths of a dollar. */
  cost_microusd?: number;
  /** What it may cost; null: no limit. */
  budget_microusd?: number | null;
  /** Set aside for what is under way. */
  reserved_microusd?: number;
  /** Which of cost and deadline have passed the workflow's warn_at. */
  warnings?: Array<"cost" | "deadline">;
  /** Tasks by state; total and open. */
  counts: Record<string, number>;
  chooses_agents?: boolean;
  waiting_for_person?: number;
  /** In lists: agents that seem stuck. */
  silent?: Array<{
    task: string;
    reason: string;
  }>;
  repository?: string | null;
  branch?: string | null;
  /** Commit after the last merge. */
  head?: string | null;
  /** What went wrong. */
  error?: {
    code?: string;
    message?: string;
  } | null;
  started_by?: string;
  /** The run and its task that started this one. */
  parent?: {
    run?: string;
    task?: string;
  } | null;
  /** Its compensations, when it failed and is or was rolled back. */
  rollback?: {
    state?: "under_way" | "done" | "incomplete";
    /** Compensations in the order in which they run. */
    tasks?: Array<string>;
    /** How many of them have begun. */
    begun?: number;
  } | null;
  /** Moves from one version of the workflow to another, oldest first. */
  migrations?: Array<{
    from?: number;
    to?: number;
    at?: string;
    by?: string;
  }>;
  /** The schedule that started it. */
  schedule?: string | null;
  /** The instant that its schedule started it for. */
  scheduled_at?: string | null;
  resumed_from?: string | null;
};

export type RunArtifact = Artifact & {
  task: string;
};

export type RunCheck = {
  /** Its key, for example `build.3`. */
  task: string;
  /** The work; the second parent of its merge. Null when a person settled a conflict on its branch. */
  commit: string | null;
  /** The run's branch after the merge; empty before it. */
  merged_head: string;
  /** Whether the check `passed` on the merged tree; null when none ran there. */
  merge_check?: Record<string, unknown> | null;
  /** As its agent had it for the merge, with fence 0; `merge.verify` is the check, null without one. */
  work: WorkItem;
};

export type RunFull = Run & {
  inputs?: Record<string, unknown>;
  tasks?: Array<Task>;
  /** What the workflow's `outputs` gave when the run had succeeded. */
  outputs?: Record<string, unknown> | null;
  /** Signals that no task has taken yet, oldest first. */
  signals?: Array<{
    name?: string;
    id?: string | null;
    sent_by?: string;
    sent_at?: string;
    /** Of the payload. */
    bytes?: number;
  }>;
};

export type Said = {
  number: number;
  kind: "tell" | "question" | "answer" | "take" | "command" | "back";
  by: string;
  text: string;
  at: string;
  attempt: number;
  heard?: boolean;
};

export type Schedule = {
  name: string;
  namespace: string;
  workflow: string;
  /** null: the newest at each tick. */
  version?: number | null;
  inputs?: Record<string, unknown>;
  /** null: the workflow's. */
  priority?: string | null;
  /** The cron expression, or @every and a duration. */
  cadence: string;
  zone: string;
  jitter_ms?: number;
  overlap: "skip" | "queue" | "allow";
  catch_up_ms?: number;
  comment?: string | null;
  set_by?: string;
  created_at?: string;
  updated_at?: string;
  /** Grows with each change. */
  revision?: number;
  /** stalled: its zone cannot be read. */
  state: "active" | "paused" | "stalled";
  /** Why it does what it does, in one sentence. */
  says: string;
  /** The next instants in its zone, at most five; none while it is paused. */
  next: Array<string>;
  /** Its runs that are live, at most 100. */
  live: Array<string>;
  /** Ticks that wait for them. */
  queued?: number;
  started?: number;
  /** A run of it was live. */
  skipped?: number;
  /** Nobody was there at the time; a later one ran for them. */
  missed?: number;
  /** The run could not start. */
  failed?: number;
  /** What became of its last ticks, newest first, at most 20. */
  events: Array<{
    instant?: string;
    /** When it was dealt with. */
    at?: string;
    cause?: "tick" | "backfill" | "trigger";
    outcome?: "started" | "skipped" | "queued" | "missed" | "failed";
    run?: string | null;
    text?: string | null;
  }>;
};

export type SearchAuditAnswer = {
  items: Array<{
    seq: number;
    at: string;
    principal: string;
    action: string;
    resource: string;
    namespace: string;
    decision: string;
    reason: string;
    address: string;
    request_id: string;
    details?: Record<string, unknown>;
    hash: string;
  }>;
  next_cursor: string | null;
};

export type SearchServerLogAnswer = {
  lines?: Array<Record<string, unknown>>;
};

export type Secret = {
  name: string;
  namespace: string;
  source: "embedded" | "vault" | "dynamic";
  version: number | null;
  updated_at: string | null;
};

export type SendSignalBody = {
  /** Any JSON, at most 16 KiB; null when absent. */
  payload?: unknown;
  /** Of this signal, so that it can be sent again safely. */
  id?: string;
};

export type SetAccountBody = {
  /** ROLE or ROLE@NAMESPACE. */
  roles?: Array<string>;
  disabled?: boolean;
};

export type SetLogLevelAnswer = {
  level?: "debug" | "info" | "warning" | "error" | "off";
};

export type SetLogLevelBody = {
  level: "debug" | "info" | "warning" | "error" | "off";
};

export type SetNamespaceBody = {
  /** Its share of busy agents, against the weights of the others. */
  weight?: number;
  /** Tasks that run at the same time; 0: no limit. */
  max_running?: number;
};

export type SetScheduleBody = {
  /** What it starts. */
  workflow: string;
  /** Always this version; absent: the newest at each tick. */
  version?: number;
  inputs?: Record<string, unknown>;
  priority?: Priority;
  /** Minute, hour, day of month, month, day of week; or @hourly, @daily, @midnight, @weekly, @monthly, @yearly, @annually. One of cron and every_ms. */
  cron?: string;
  /** Ticks at the multiples of this time since 1970-01-01T00:00Z. */
  every_ms?: number;
  /** The time zone of cron, by its name in tzdata. */
  zone?: string;
  /** Each run starts up to so much later. */
  jitter_ms?: number;
  /** What a tick does while a run of the schedule is live. */
  overlap?: "skip" | "queue" | "allow";
  /** A tick that was missed runs once, when it is not older; absent: a year. */
  catch_up_ms?: number;
  comment?: string;
  /** Only answer with the next instants. */
  preview?: boolean;
};

export type SetSecretBody = {
  /** Text of 6 to 32768 bytes. */
  value?: string;
  /** Instead of a value: 256 random bits. */
  random?: boolean;
};

export type SetTriggerBody = {
  /** A topic or a pattern. */
  topic?: string;
  forge?: ForgeSource;
  workflow: string;
  /** 0: the newest. */
  version?: number;
  /** Texts with ${{ }} over `message`. */
  inputs?: Record<string, string>;
  /** An expression over `message`; a message for which it is false is passed over. */
  when?: string;
  paused?: boolean;
};

export type SettleDeliveriesAnswer = {
  results: Array<{
    tag: string;
    ok: boolean;
    error?: {
      code: string;
      message: string;
    };
  }>;
};

export type SettleDeliveriesBody = {
  /** Done. */
  ack?: Array<string>;
  /** Comes again; after the last delivery it becomes a dead letter. */
  nack?: Array<{
    tag: string;
    /** Not again before this. */
    delay_ms?: number;
    reason?: string;
  }>;
  /** Becomes a dead letter now. */
  bury?: Array<{
    tag: string;
    reason?: string;
  }>;
  /** Is kept longer. */
  extend?: Array<{
    tag: string;
    /** From now. */
    lease_ms: number;
  }>;
};

export type ShowCallerAnswer = {
  principal: string;
  name: string;
  kind: string;
  credential: string;
  roles: Array<string>;
  groups: Array<string>;
  scopes: Array<string>;
  second_factor_at: string | null;
  namespace: string;
  permissions: Array<string>;
  with_second_factor: Array<string>;
};

export type ShowOwnAccountAnswer = {
  principal: string;
  account?: Account;
  sessions?: Array<{
    id: string;
    method: string;
    address: string;
    created_at: string;
    ends_at: string;
    current: boolean;
  }>;
  passkeys?: Array<{
    id: string;
    label: string;
    created_at: string;
  }>;
  recovery_codes_left?: number;
  second_factor_at?: string;
};

export type ShowSignInWaysAnswer = {
  local: boolean;
  providers: Array<{
    name: string;
    title: string;
    mfa: boolean;
  }>;
};

export type SignIn = {
  state: "signed_in" | "needs_code" | "pending" | "slow_down";
  principal?: string;
  expires_in_s?: number;
  /** A bearer token. The console gets a cookie instead. */
  token?: string;
  refresh_token?: string;
};

export type SignInByInvitationBody = {
  invitation: string;
  /** At least 12 characters. */
  password: string;
};

export type SignInByPasswordBody = {
  name: string;
  password: string;
  code?: string;
};

export type SignSelfOutBody = {
  everywhere?: boolean;
};

export type SignalSent = {
  run: string;
  signal: string;
  /** This id was counted before; nothing happened. */
  repeated: boolean;
  /** Who took it; null: it is kept. */
  task: string | null;
};

export type StartBatchBody = {
  action: "cancel" | "pause" | "resume" | "retry" | "signal";
  /** Of the action signal: its name. */
  signal?: string;
  /** Of the signal: any JSON, at most 16 KiB. */
  payload?: unknown;
  /** Of the signal: it counts once for each run. */
  id?: string;
  /** May be absent when where says something. */
  filter?: string;
  /** Only runs that match all of this; the names and meanings of the parameters of GET /v1/runs. */
  where?: {
    workflow?: string;
    state?: string;
    started_by?: string;
    error?: string;
    text?: string;
    created_from?: string;
    created_before?: string;
    finished_from?: string;
    finished_before?: string;
    label?: Labels;
  };
  preview?: boolean;
  comment?: string;
};

export type StartRunBody = {
  /** Name of the workflow. */
  workflow: string;
  /** 0 or absent: the newest. */
  version?: number;
  /** Default: that of the request. */
  namespace?: string;
  /** By name; at most 4 MiB. */
  inputs?: Record<string, unknown>;
  priority?: Priority;
  labels?: Labels;
  idempotency_key?: string;
  optimizer?: "ml-agent-selector";
  /** A type or type/model that does all tasks with a prompt. */
  agent?: string;
  /** Dollars. More than the workflow's needs budget.raise. */
  cost_budget?: number;
  /** Such as 24h. Later than the workflow's needs budget.raise. */
  deadline?: string;
  /** What is changed in the repository's working tree and not committed becomes part of the run, on its own branch. */
  with_changes?: boolean;
};

export type StartRunsAnswer = {
  results: Array<Started | {
    error: Problem;
  }>;
};

export type StartRunsBody = {
  runs: Array<Record<string, unknown>>;
};

export type Started = {
  run: string;
  /** false: an earlier request with the same idempotency key started it. */
  created: boolean;
};

export type Status = {
  version: string;
  /** When. */
  started_at?: string | null;
  /** Now. */
  now?: string | null;
  uptime_ms?: number;
  ready: boolean;
  problem?: string | null;
  leading: boolean;
  data_dir?: string;
  runs?: Record<string, number>;
  tasks?: Record<string, number>;
  agents?: Record<string, number>;
  log?: Record<string, number>;
  storage?: Record<string, number>;
  /** As /v1/alerts has them. */
  alerts?: Array<Record<string, unknown>>;
  /** Backends: name, type, problem, sent, dropped, queued_bytes. */
  telemetry?: Array<Record<string, unknown>>;
  event_streams?: number;
};

export type StepUpByCodeBody = {
  code: string;
};

export type Stored = {
  /** SHA-256 in 64 lower-case hexadecimal digits. */
  sha256: string;
  size: number;
};

export type TakeDeliveriesAnswer = {
  deliveries: Array<Delivery>;
};

export type TakeDeliveriesBody = {
  /** The group; default unless given. Made when it is new. */
  group?: string;
  max?: number;
  wait_ms?: number;
  /** 30000 unless given. */
  lease_ms?: number;
};

export type TakePricesAnswer = {
  dated?: string;
  models?: number;
};

export type TakePricesBody = {
  dated: string;
  models?: Array<Record<string, unknown>>;
};

export type Task = {
  /** build, or convert.3 for an instance. */
  id: string;
  name?: string;
  state: "waiting" | "approval" | "throttled" | "ready" | "running" | "merge_queued" | "merge_ready" | "merging" | "backoff" | "question" | "conflict" | "paused" | "expanded" | "succeeded" | "failed" | "skipped" | "cancelled" | "timer" | "signal" | "child";
  attempt: number;
  max_attempts?: number;
  dependencies?: Array<string>;
  agent_type?: string | null;
  agent?: string | null;
  /** When it first could run. */
  scheduled_at?: string | null;
  /** Of the present attempt. */
  started_at?: string | null;
  /** When it ended. */
  finished_at?: string | null;
  duration_ms?: number | null;
  /** When its timer is due. */
  next_at?: string | null;
  /** JSON; null when there is none or it is kept as output_sha256. */
  output?: unknown;
  output_sha256?: string | null;
  artifacts?: Array<Artifact>;
  /** What went wrong. */
  error?: {
    code?: string;
    message?: string;
  } | null;
  /** The task that it undoes in a rollback; absent: none. */
  compensates?: string;
  checkpoint?: boolean;
  /** Who is asked when it needs a decision. */
  owner?: string | null;
  /** Taken over from an earlier run. */
  seeded?: boolean;
  branch?: string | null;
  commit?: string | null;
  /** Of a task whose agent is chosen. */
  selection?: {
    agent?: string | null;
    /** On the untouched tree: red, green, unknown or none. */
    check?: string | null;
    /** Of an auction, after the award. */
    bids?: Array<{
      agent?: string;
      price_microusd?: number;
      time_ms?: number;
      chance_percent?: number;
    }>;
    text?: string;
    choices?: Array<{
      attempt?: number | null;
      reason?: string;
      contract?: {
        agent?: string;
        price_microusd?: number;
        time_ms?: number;
        chance_percent?: number;
        payment_microusd?: number;
        penalty_microusd?: number;
      };
      reserve_microusd?: number;
      spent_microusd?: number;
      agents?: Array<{
        agent?: string;
        chosen?: boolean;
        solves_percent?: number | null;
        accepted_percent?: number | null;
        confidence_percent?: number | null;
        cost_microusd?: number;
        time_ms?: number;
        index_microusd?: number;
        standing?: string;
        outcome?: string | null;
      }>;
    }>;
  };
  merged_head?: string | null;
  changed_files?: number;
  conflict?: string | null;
  resolver?: Resolution | null;
  /** Of the last attempt that failed: what the next one is told. */
  findings?: string | null;
  remarks?: Array<Remark>;
  /** What its attempts were given by the knowledge graph. */
  knowledge?: Array<{
    attempt: number;
    given: Array<string>;
  }>;
  /** What its checks said. */
  evidence?: Record<string, unknown>;
  decided_by?: string | null;
  comment?: string | null;
  group?: string | null;
  /** Of a task that waits for one: its name. */
  signal?: string;
  /** Of a task that starts another workflow: the run that it started last. */
  child?: string | null;
  instances?: number | null;
  /** Of an instance. */
  item?: unknown;
  /** What a person is asked. */
  message?: string;
};

export type TellTaskAnswer = {
  run: string;
  task: string;
  number: number;
};

export type TellTaskBody = {
  /** Needed for tell and command. */
  text?: string;
  kind?: "tell" | "take" | "command" | "back";
};

export type Topic = {
  topic: string;
  namespace: string;
  /** For the slowest group; without a group: kept for the first. */
  ready: number;
  delayed: number;
  /** Out and not settled, of all groups. */
  in_flight: number;
  bytes: number;
  published: number;
  /** Outlived their time. */
  expired: number;
  /** Dead letters. */
  dead: number;
  paused: boolean;
  /** Where its messages are published now: embedded or a broker's name. */
  backend: string;
  /** What lies at brokers, copies of what `ready` counts among it. */
  at_broker: number;
  groups: Array<{
    name: string;
    durable: boolean;
    ready: number;
    delayed: number;
    in_flight: number;
  }>;
};

export type TransitDecryptAnswer = {
  /** In base64. */
  plaintext: string;
};

export type TransitDecryptBody = {
  /** As Vault writes it. */
  ciphertext: string;
};

export type TransitEncryptAnswer = {
  /** As Vault writes it. */
  ciphertext: string;
};

export type TransitEncryptBody = {
  /** In base64. */
  plaintext: string;
};

export type TransitRewrapAnswer = {
  /** As Vault writes it. */
  ciphertext: string;
};

export type TransitRewrapBody = {
  /** As Vault writes it. */
  ciphertext: string;
};

export type TransitSignAnswer = {
  /** As Vault writes it. */
  signature: string;
};

export type TransitSignBody = {
  /** In base64. */
  plaintext: string;
};

export type Trigger = {
  name: string;
  namespace: string;
  topic: string;
  forge?: ForgeSource;
  /** Of a forge: looked_at, problem, refused, last_refused. */
  watch?: Record<string, unknown>;
  workflow: string;
  version: number;
  inputs: Record<string, string>;
  when: string;
  paused: boolean;
  /** Its group on the topic. */
  group: string;
  /** Runs. */
  started: number;
  /** Messages whose run was there already. */
  repeated: number;
  skipped: number;
  /** Became dead letters. */
  failed: number;
  last_error?: string;
};

export type TriggerScheduleBody = {
  /** The same key starts the same run. */
  idempotency_key?: string;
};

export type ValidateWorkflowAnswer = {
  valid: boolean;
  errors: Array<Mistake>;
};

export type ValidateWorkflowBody = {
  /** The workflow file. */
  source: string;
};

export type VerifyAuditAnswer = {
  intact: boolean;
  records: number;
  signed_up_to: number;
  checkpoint: string;
  public_key: string;
  findings: Array<{
    file: string;
    line: number;
    seq: number;
    what: string;
  }>;
};

export type Voter = {
  agent?: string;
  weight_permille?: number;
  votes?: number;
  lied?: number;
  stalled?: number;
  copied?: number;
};

export type Why = {
  run: string;
  task: string;
  state: string;
  /** The texts of the reasons, one after the other. */
  summary: string;
  reasons: Array<{
    kind: string;
    text: string;
  }>;
};

export type WorkAnswer = {
  accepted: Array<{
    fence: number;
    /** stale: drop it, another attempt counts. */
    status: "accepted" | "duplicate" | "stale";
  }>;
  tasks: Array<WorkItem>;
  cancel: Array<Cancelled>;
};

export type WorkBody = {
  /** Id that registering gave. */
  agent: string;
  /** How many tasks it can take. */
  want?: number;
  /** How long to wait for work. */
  wait_ms?: number;
  results?: Array<Result>;
};

export type WorkItem = {
  run: string;
  task: string;
  attempt: number;
  /** Fencing token; goes into everything that is said about this work. */
  fence: number;
  kind: "execute" | "merge";
  namespace?: string;
  workflow?: string;
  workflow_version?: number;
  lease: {
    /** Longest silence. */
    heartbeat_ms?: number;
    /** Longest attempt; 0: no limit. */
    start_to_close_ms?: number;
  };
  /** The most that the attempt may cost; a result that claims more is a failure. Absent: no limit. */
  budget_microusd?: number;
  agent?: {
    type?: string;
    /** Asked instead of the first model of the type. */
    model?: string;
    max_turns?: number;
    max_tokens?: number;
  };
  /** agents, agree, by, compare and timeout_ms of its vote. */
  quorum?: Record<string, unknown>;
  /** off, tell or order. */
  overlap?: string;
  /** How the work is judged; absent: by verify alone. */
  checks?: Record<string, unknown>;
  /** JSON Schema of what a model has to give as its output. */
  output_schema?: Record<string, unknown>;
  /** Its rules, what was said, and the session to go on with. */
  conversation?: Record<string, unknown>;
  /** add, omit and text, as in the workflow. */
  instructions?: Record<string, unknown>;
  /** MCP servers by name: command and env, or url and headers; tools, timeout_ms. */
  mcp?: Record<string, Record<string, unknown>>;
  /** Shell script. */
  run_command?: string | null;
  /** name, env and file of each secret that the task names. */
  secrets?: Array<Record<string, unknown>>;
  /** For POST /v1/work/secrets. */
  secrets_key?: string;
  /** See docs/formats/knowledge.md. */
  knowledge?: "ask" | "report";
  prompt?: string | null;
  env?: Record<string, string>;
  /** Must pass before the work counts. */
  verify?: string | null;
  inputs?: Record<string, unknown>;
  /** Of a for_each instance. */
  item?: unknown;
  index?: number;
  /** By task: state, output or output_blob, artifacts. */
  dependencies?: Record<string, Record<string, unknown>>;
  /** mode none, read or write; repository, base, run_branch, branch; run_head: of the run branch after the last merge, or empty; run_created_ms tells runs of one number apart; key opens /v1/work/repository; repositories: the folders that the task may change. */
  workspace?: Record<string, unknown>;
  /** Of kind merge: branch, commit, into, message, verify, and resolver where the task has one: agent, run_command, prompt, tries, timeout_ms. */
  merge?: Record<string, unknown>;
  /** Globs to keep. */
  artifacts?: Array<string>;
  /** The task's `environment` as its workflow has it: a map, or `none`. Absent: the repository says it. */
  environment?: unknown;
  sandbox?: Record<string, unknown>;
  files?: Array<File>;
  /** The gateway takes the agent's own spans at /v1/traces. */
  takes_spans?: boolean;
  traceparent?: string;
};

export type Workflow = {
  name: string;
  namespace: string;
  version: number;
  description?: string;
  /** When. */
  registered_at?: string | null;
  /** How many. */
  tasks?: number;
};

export type WorkflowFull = Workflow & {
  source?: string;
  /** Canonical form, every default written out. */
  definition?: Record<string, unknown>;
  files?: Array<File>;
  newest_version?: number;
};

export type WorkflowProblem = Problem & {
  errors?: Array<Mistake>;
};
