// Made by scripts/reference from openapi.json and the catalogue of errors. Do not edit.

export type ErrorCode =
  | "ACCEPTANCE_UNTRIED"
  | "ACCOUNT_NOT_FOUND"
  | "ADDRESS_IN_USE"
  | "ADDRESS_REFUSED"
  | "AGENT_ASKED"
  | "AGENT_BLOCKED"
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
  | "BACKUP_DAMAGED"
  | "BACKUP_FAILED"
  | "BACKUP_NOT_FOUND"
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
  | "DATA_MISMATCH"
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
  | "GOAL_NOT_MET"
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
  | "NEEDS_LINUX"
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
  | "PRODUCT_FAILED"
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
  | "SPENDING_LIMIT_REACHED"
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
  created_at: string;
  /** With those that its provider's rules give. */
  effective_roles: Array<string>;
  ended?: Ended;
  /** FORGE:LOGIN. Runs that these ask for at issues are the account's. */
  forge_logins?: Array<string>;
  groups?: Array<string>;
  /** Only in the answer that makes it. */
  invitation?: string;
  kind: "person" | "service";
  /** The invitation at the server's public address, if it has one. */
  link?: string;
  name: string;
  principal: string;
  provider?: string;
  /** ROLE or ROLE@NAMESPACE. */
  roles: Array<string>;
  second_factors: Array<"totp" | "passkey">;
  state: "active" | "invited" | "disabled";
};

export type Actions = {
  /** What the caller has the right to do, whatever the state. */
  actions: Array<string>;
  /** The reason for each other action. */
  refused: Record<string, string>;
  /** Those of `actions` that need a fresh second factor first. */
  with_second_factor: Array<string>;
};

export type AddAccountBody = {
  /** FORGE:LOGIN. Runs that these ask for at issues are the account's. */
  forge_logins?: Array<string>;
  kind?: "person" | "service";
  name: string;
  /** ROLE or ROLE@NAMESPACE. */
  roles?: Array<string>;
};

export type AddAreaEdit = {
  edit: "add_area";
  id: string;
  title: string;
  /** Their texts. */
  requirements: Array<string>;
  /** The file of their tests. */
  test: string;
  /** Only what the builder needs besides. */
  prompt?: string;
  milestone?: string;
  dependencies?: Array<string>;
};

export type AddCommentBody = {
  /** In the new version of the file. */
  line: number;
  path: string;
  /** The first 200 characters of that line, trimmed. */
  quote?: string;
  /** The task whose agent is to get it. */
  task: string;
  /** Markdown, at most 3,000 bytes. */
  text: string;
};

export type AddFileEdit = {
  edit: "add_file";
  path: string;
  /** Left out: takes an earlier call back. */
  text?: string;
};

export type AddForgeBody = {
  api?: string;
  name?: string;
  namespaces?: Array<string>;
  repositories?: Array<string>;
  /** An address at which the token's rights are tried. */
  repository?: string;
  token: string;
  type?: "github" | "gitlab" | "gitea" | "forgejo" | "jira" | "jira-dc" | "linear";
  url: string;
  /** At Jira Cloud: the mail address of the token's account. */
  user?: string;
};

export type AddJobEdit = {
  edit: "add_job";
  id: string;
  title: string;
  /** The file for the tests of new requirements. */
  test: string;
  /** Headings of the person's text. Each list item or paragraph below becomes a requirement. */
  sections?: Array<string>;
  /** Texts of further new ones. */
  requirements?: Array<string>;
  /** Ids of existing ones. */
  takes?: Array<string>;
  /** Only what none of these says. */
  prompt?: string;
  dependencies?: Array<string>;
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

export type AddMilestoneEdit = {
  edit: "add_milestone";
  id: string;
  /** What works when it is reached. */
  title: string;
};

export type AddPasskeyBody = {
  authenticator_data: string;
  client_data: string;
  id: string;
  label?: string;
};

export type AddRequirementEdit = {
  edit: "add_requirement";
  /** R1, R2 and so on. */
  id: string;
  /** In the person's words. */
  text: string;
  /** How to tell that it holds: the exact commands, routes, functions and formats. Check and task are both written from this. */
  how?: string;
  milestone?: string;
  /** A shell script that passes only when it holds, such as tests that exist already. Left out, another agent writes one. */
  check?: string;
  /** In place of a check, for what a person does on a page: scenarios in plain words, which another agent tries in a browser. */
  accept?: Array<string>;
  /** In place of a check: the file of the project's test framework into which another agent writes its tests, `accept` included. Two tasks cannot share a file. */
  test?: string;
  /** It is true now and has to stay so. It needs no task. */
  already_holds?: boolean;
  /** For people only: the agent that wrote `check`, which an arbiter may then correct. */
  written_by?: string;
  /** For people only: it has held with this check, which no planner may replace. */
  has_held?: boolean;
  /** Set by ez, when a goal goes on in a new run: a job writes its tests, and this is what a judge's example has shown. */
  example?: "missing" | "passes" | "fails" | "impossible";
  /** For people only: the tasks before its own may make it true, so its check may pass when that task starts. */
  gradual?: boolean;
  /** For people only: its box in a specification, which is ticked while it holds. */
  source?: {
    file: string;
    line: number;
    /** What follows the box in that line. */
    text: string;
  };
};

export type AddSilenceAnswer = {
  by?: string;
  comment?: string;
  id?: number;
  labels?: Record<string, unknown>;
  until?: string;
};

export type AddSilenceBody = {
  comment?: string;
  duration_s?: number;
  labels: Record<string, string>;
};

export type AddTaskEdit = {
  edit: "add_task";
  id: string;
  title?: string;
  /** What an agent has to do, with the names of files and interfaces. */
  prompt?: string;
  /** A shell script, in place of prompt. */
  run?: string;
  /** Those that it completes: their checks have to pass after it. */
  requirements?: Array<string>;
  /** A shell script that has to pass after it. A task without requirements needs one. */
  verify?: string;
  /** Tasks whose work it needs merged. */
  dependencies?: Array<string>;
  /** It sets up a new product, and all other tasks wait for it. It takes no requirements or dependencies, and needs no verify. */
  skeleton?: boolean;
  /** A task that failed or is open. It is dropped, and its dependents wait for all tasks that replace it. */
  replaces?: string;
  milestone?: string;
  /** One of the listed agents; the first when left out. */
  agent?: string;
  /** One or two files, a part with tests, or a subsystem. */
  size?: "small" | "medium" | "large";
  /** Another agent reads the work before it is merged. Needed to change what existing tests assert. */
  review?: boolean;
  /** So many agents try side by side; the best work is taken. */
  candidates?: number;
  /** The most that one attempt may cost, out of the goal's budget. */
  budget_usd?: number;
};

export type AddWorkerLogAnswer = {
  taken?: number;
};

export type AddWorkerLogBody = {
  dropped?: number;
  lines?: Array<Record<string, unknown>>;
  worker: string;
};

export type Agent = {
  /** For people: what pays for `model`. */
  account?: string;
  capabilities?: Array<string>;
  capacity: number;
  completed?: number;
  failed?: number;
  /** The pause that keeps agents of its type from new tasks; null when none does. */
  held_by?: Pause | null;
  id: string;
  /** It takes merges: all of them if its type is exec, otherwise those of tasks of its type. */
  merges?: boolean;
  /** The first of its models that can be used; may be empty. */
  model?: string;
  name: string;
  /** The caller registered it. */
  of_caller?: boolean;
  /** When. */
  registered_at?: string | null;
  /** It gets nothing before this time, because its account reached a limit. */
  rests_until?: string | null;
  running: number;
  /** It may take the caller's runs in this namespace. */
  serves_caller?: boolean;
  /** It may take work from issues in this namespace. */
  serves_issues?: boolean;
  state: "idle" | "working" | "full";
  subscription?: {
    agents?: number;
    owner?: string;
    shared_with?: Array<string>;
  } | null;
  type: string;
};

export type AgentQuestion = {
  asked_at: string;
  choices: Array<string>;
  default: string | null;
  due_at: string | null;
  number: number;
  owner?: string | null;
  /** In the list only, like workflow, task and owner. */
  run?: string;
  task?: string;
  text: string;
  workflow?: string;
};

export type AnswerGapEdit = {
  edit: "answer_gap";
  id: string;
  /** That covers it. Left out: it gets none. */
  requirement?: string;
  reason: string;
};

export type AnswerQuestionAnswer = {
  number: number;
  run: string;
  task: string;
};

export type AnswerQuestionBody = {
  /** Its number; refused when another one is open. */
  question?: number;
  text: string;
};

export type ApiKey = {
  account: string;
  created_at: string;
  expires_at: string;
  id: string;
  /** Only in the answer that makes it. */
  key?: string;
  label: string;
  replaced_by?: string;
  scopes: Array<string>;
  state: "active" | "replaced" | "expired";
  /** Why it is refused for now: an account that it came from is disabled. */
  suspended?: string;
};

export type AppendLogAnswer = {
  /** Offset of the next append. */
  size: number;
  truncated: boolean;
};

export type AppliedJob = {
  apply: ApplyState;
  /** Only for a single job. */
  branch?: string;
  /** With 200 for a single job: your new commit, or else the run's last one. */
  commit?: string;
  job: string;
  /** Whose work is taken. */
  run: string;
};

export type AppliedJobs = {
  items: Array<AppliedJob>;
  /** About jobs that are left out. */
  notes: Array<string>;
};

export type ApplyReadyJobsBody = {
  /** `apply_to` of the review. */
  branch: string;
  /** False: only the files change. */
  commit?: boolean;
  /** The `run` of each job that the person has agreed to. Other ready jobs stay. */
  only?: Array<string>;
  /** The path of the working tree. */
  repository: string;
  /** Also work that nothing has checked; without `commit`, also a draft. */
  unchecked?: boolean;
};

export type ApplyRunBody = {
  /** `apply_to` of the review. */
  branch: string;
  /** False: only the files change. */
  commit?: boolean;
  /** Accepts that a resolved conflict drops lines of yours. */
  drop_lines?: boolean;
  /** Also work that nothing has checked; without `commit`, also a draft. If absent, finished work without a check is committed if the branch has not moved; false refuses it. */
  unchecked?: boolean;
};

export type ApplyState = {
  at: string;
  branch: string;
  /** The run that checks it with the branch. */
  check: string | null;
  commit: string | null;
  /** Your lines that `drop_lines` would give up. */
  dropped: Array<string>;
  /** Sentences; of a refusal, the way on. */
  notes: Array<string>;
  phase: "checking" | "resolving" | "applied" | "refused" | "needs_consent";
  /** How many passed there. */
  tests: number | null;
  /** One sentence. */
  text: string;
};

export type Approval = {
  conflict?: string | null;
  /** What went wrong. */
  error?: {
    code?: string;
    message?: string;
  } | null;
  kind: "approval" | "conflict" | "failure";
  message: string;
  /** Whom the workflow names for it. */
  owner?: string | null;
  resolver?: Resolution | null;
  /** Empty: whoever may decide approvals. */
  role: string;
  run: string;
  task: string;
  workflow: string;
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
  agent?: string | null;
  /** What went wrong. */
  error?: {
    code?: string;
    message?: string;
  } | null;
  exit_code?: number | null;
  /** When. */
  finished_at?: string | null;
  number: number;
  /** When. */
  started_at?: string | null;
  state: string;
};

export type BackfillScheduleAnswer = {
  at_once: boolean;
  count: number;
  instants: Array<string>;
  name: string;
  preview: boolean;
};

export type BackfillScheduleBody = {
  /** All at the same time; absent: when the schedule allows overlap. */
  at_once?: boolean;
  /** The first instant, included. */
  from: string;
  /** Only answer with the instants. */
  preview?: boolean;
  /** The end, not included; not in the future. */
  to: string;
};

export type Backup = {
  /** What it added to the location. */
  added_bytes?: number;
  bytes?: number;
  damage?: string;
  encrypted?: boolean;
  id: string;
  items?: number;
  kind?: "server" | "cluster";
  /** Keys and settings that an unencrypted backup lacks. */
  left_out?: Array<string>;
  notes?: Array<string>;
  /** `requested`, `scheduled` or `before-upgrade`. */
  reason?: string;
  /** Identifies the server or cluster. */
  source?: string;
  taken_at?: string;
  took_ms?: number;
  version?: string;
};

export type BackupJob = {
  backup?: Backup;
  error?: {
    code: string;
    hint: string;
    message: string;
  };
  id: string;
  location: string;
  reason: string;
  state: "waiting" | "running" | "succeeded" | "failed";
};

export type Backups = {
  /** 0: no schedule. */
  every_ms: number;
  items: Array<Backup>;
  jobs: Array<BackupJob>;
  location: string | null;
};

export type Batch = {
  action: string;
  /** b1, b2 …; absent in a preview. */
  batch?: string;
  done?: number;
  /** Why it ended early. */
  error?: {
    code?: string;
    message?: string;
  } | null;
  /** Live runs that match where, and were looked at. */
  examined: number;
  /** The first 20. */
  failures?: Array<Record<string, unknown>>;
  filter: string;
  finished_at?: string | null;
  matched: number;
  namespace?: string;
  /** Runs for which the filter cannot be evaluated; they do not match. */
  not_evaluated?: number;
  /** Runs that did not allow the action, or were over. */
  refused?: number;
  /** The first 20 that match. */
  runs?: Array<Record<string, unknown>>;
  started_at?: string;
  started_by?: string;
  state?: "running" | "done" | "ended_early";
  where?: Record<string, unknown>;
};

export type BeginAtProviderAnswer = {
  ticket: string;
  url: string;
};

export type BeginAtProviderBody = {
  /** The person has to sign in anew, with a second factor. */
  mfa?: boolean;
  provider: string;
  /** The session will confirm a terminal or an MCP client, which needs a refresh token. */
  terminal?: boolean;
};

export type BeginForDeviceAnswer = {
  interval_s: number;
  /** Set when url is a guess: append this to the server's address instead. */
  path?: string;
  ticket: string;
  url: string;
  user_code: string;
};

export type BeginForDeviceBody = {
  /** The person has to sign in anew, with a second factor. */
  mfa?: boolean;
  provider?: string;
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
  attempt: number;
  fence: number;
  reason: string;
  run: string;
  task: string;
};

export type ChallengePasskeyAnswer = {
  challenge: string;
};

export type ChangeGoalAnswer = {
  /** Its number in the goal's changes. */
  change: number;
  run: string;
};

export type ChangeGoalBody = {
  /** At most 64 KiB. */
  text: string;
  /** Its plan needs no approval; takes approval.decide. */
  yes?: boolean;
};

export type ChangeOwnPasswordBody = {
  current: string;
  /** At least 12 characters. */
  password: string;
};

export type ChangeRequirementEdit = {
  edit: "change_requirement";
  id: string;
  text: string;
  how?: string;
  check?: string;
  accept?: Array<string>;
  /** Left out, it keeps its test file unless it gets a `check`. */
  test?: string;
  already_holds?: boolean;
};

export type Changes = {
  /** Lines. */
  added: number;
  files: Array<{
    added: number;
    binary: boolean;
    /** The id of its new content; null when it was deleted. */
    blob?: string | null;
    /** Where it was before. */
    old_path: string | null;
    /** Its hunks as a unified diff; null when they are too large to come along. */
    patch: string | null;
    path: string;
    removed: number;
    /** As git says it. */
    status: "A" | "M" | "D" | "R" | "C" | "T";
  }>;
  /** The commit before; null: nothing was changed. */
  from: string | null;
  /** It is part of the run's branch. */
  merged: boolean;
  /** Files that are not named here. */
  more_files: number;
  /** Lines. */
  removed: number;
  run: string;
  task: string | null;
  /** The commit after. */
  to: string | null;
};

export type CheckForgesBody = {
  /** The token has to see who may write to it. */
  needs_writers?: boolean;
  /** Check only what this use needs. For push, that is the sign-in and the rulesets. */
  purpose?: "issues" | "tickets" | "reviews" | "push";
  /** Check only the access to this address. */
  repository?: string;
};

export type CheckModelsAnswer = {
  items?: Array<{
    advice?: string;
    text?: string;
  }>;
  next_cursor?: null;
};

export type CheckModelsBody = {
  models?: Array<string>;
};

export type CheckPolicyAnswer = {
  changes: Array<{
    action: string;
    allowed: boolean;
    count: number;
    namespace: string;
    principal: string;
    reason: string;
    resource: string;
  }>;
  newly_allowed: number;
  newly_denied: number;
  requests: number;
};

export type CheckPolicyBody = {
  source?: string;
};

export type Cluster = {
  /** The bucket, or `tables`. */
  blobs?: string;
  /** False on a single server. */
  enabled: boolean;
  /** Grows with every change of leader. */
  epoch?: number;
  id?: string;
  /** Empty while no member leads. */
  leader?: string;
  members: Array<{
    /** The last record that it has applied. */
    applied: number;
    name: string;
    role: "leader" | "follower" | "away";
    /** The newest that it offers. */
    semantics: number;
    /** Why it should not lead; empty when it may. */
    trouble: string;
    url: string;
    version: string;
  }>;
  /** Of the records that are written. */
  semantics?: number;
  /** Where the log is. */
  store?: string;
  warnings?: Array<string>;
};

export type ConfirmTotpAnswer = {
  recovery_codes: Array<string>;
};

export type ConfirmTotpBody = {
  code: string;
  ticket: string;
};

export type CostGroup = {
  cost_microusd: number;
  name: string | null;
  runs: number;
};

export type CreateApiKeyBody = {
  account: string;
  label?: string;
  /** Permissions, like run.read or run.*; none: all of the account. */
  scopes?: Array<string>;
  ttl_s?: number;
};

export type CreateForgeLabelAnswer = {
  created: boolean;
};

export type CreateForgeLabelBody = {
  name: string;
  repository: string;
};

export type CreatePlanAnswer = {
  answers: number;
  /** As in `ez new --json`. */
  estimate: Record<string, unknown>;
  name: string;
  /** The model. */
  planner: string;
  planning_cost_microusd: number;
  /** The workflow file. */
  source: string;
  summary: string;
};

export type CreatePlanBody = {
  /** The agent type whose model plans. */
  agent?: string;
  description: string;
  template?: "saas";
};

export type DeadLetter = {
  attempts: number;
  died_at: string;
  group: string;
  /** The last ten failures. */
  history: Array<{
    at: string;
    reason: string;
  }>;
  message: Message;
  namespace: string;
  number: number;
  reason: string;
  topic: string;
};

export type DecideConsentAnswer = {
  url: string;
};

export type DecideConsentBody = {
  allow?: boolean;
  ticket: string;
};

export type DecideTerminalBody = {
  code: string;
  confirm?: boolean;
};

export type DecidedWork = {
  /** That was deleted. */
  branch: string;
  /** The last one of the run. */
  commit: string;
  run: string;
};

export type DeleteScheduleAnswer = {
  deleted?: boolean;
  name?: string;
};

export type Delivery = {
  /** 1 for the first. */
  attempt: number;
  delay_ms?: number;
  headers?: Record<string, string>;
  id: string;
  key?: string;
  namespace: string;
  /** When it is UTF-8. */
  payload?: string;
  /** When it is not. */
  payload_base64?: string;
  priority: "critical" | "high" | "normal" | "low" | "deferred";
  published_at: string;
  /** Names the delivery until it is settled. */
  tag: string;
  topic: string;
  ttl_ms?: number;
};

export type DiscardDeadLettersAnswer = {
  discarded: number;
};

export type DiscardDeadLettersBody = {
  all?: boolean;
  group?: string;
  limit?: number;
  numbers?: Array<number>;
  /** Whose reason contains this. */
  reason?: string;
  /** Of topics that match. */
  topic?: string;
};

export type DiscardRunBody = {
  /** All runs of its job, also those without a branch. */
  job?: boolean;
  /** Take that back. */
  restore?: boolean;
};

export type DismissFindingAnswer = {
  dismissed: boolean;
  key: string;
};

export type DismissFindingBody = {
  /** False restores it. */
  dismissed?: boolean;
  /** Of a finding of the run. */
  key: string;
};

export type DropRequirementEdit = {
  edit: "drop_requirement";
  id: string;
  reason: string;
};

export type DropTaskEdit = {
  edit: "drop_task";
  id: string;
  reason: string;
};

export type EditGoalAnswer = {
  lines: Array<string>;
  preview: boolean;
  run: string;
};

export type EditGoalBody = {
  /** docs/formats/plan-edits.json has their schemas. */
  edits: Array<Record<string, unknown>>;
  /** Only answer with what would be done. */
  preview?: boolean;
  reason?: string;
};

export type EditLessonBody = {
  text: string;
};

export type Ended = {
  api_keys: Array<{
    account?: string;
    id?: string;
    label?: string;
  }>;
  gateway_keys: Array<{
    id?: string;
    namespace?: string;
    provider?: string;
  }>;
  /** By account. */
  invitations: Array<string>;
  /** By worker. */
  join_tokens: Array<string>;
  /** They used its invitations, and stay. */
  kept_accounts: Array<string>;
  /** They joined with its tokens, and stay. */
  kept_workers: Array<string>;
  /** Why some of it has not ended yet. The server keeps trying. */
  problem?: string;
  /** Paused. */
  schedules: Array<{
    name?: string;
    namespace?: string;
  }>;
  /** Paused. */
  triggers: Array<{
    name?: string;
    namespace?: string;
  }>;
};

export type ExplainDecisionAnswer = {
  allowed: boolean;
  needs_second_factor: boolean;
  reason: string;
};

export type ExplainDecisionBody = {
  action: string;
  address?: string;
  groups?: Array<string>;
  principal?: string;
  roles?: Array<string>;
  started_by?: string;
  workflow?: string;
};

export type ExportedRun = {
  /** Those that may have a log: task and attempt. */
  attempts?: Array<Record<string, unknown>>;
  blobs?: Array<string>;
  live: boolean;
  namespace?: string;
  /** The same for every export of this run, on every server. */
  origin: string;
  record: string;
  run: string;
  state?: string;
  version: number;
  workflow: string;
};

export type FetchMessagesAnswer = {
  calls: number;
  /** A call of a model is held back. */
  held: boolean;
  said: Array<Said>;
  /** Changes when the server starts again. */
  server: number;
  /** What the lease can spend before a call is refused. Absent without a budget. */
  spare_microusd?: number;
  under_way: number;
  /** Absent if the run has no deadline. */
  until_deadline_ms?: number;
};

export type FetchMessagesBody = {
  /** One of several agents of the lease: it only fetches messages. */
  guest?: boolean;
  /** Number of the last message that it has. */
  heard?: number;
  /** Hold them back in any case. */
  hold?: boolean;
  /** model_gateway.key of the work item. */
  key: string;
  silence?: string;
  /** Hold its calls of models back while a message waits. */
  steerable?: boolean;
  taken_by?: string;
};

export type File = {
  /** Permissions, decimal; default 420 (octal 644). */
  mode?: number;
  /** Relative, without . and .. parts. */
  path: string;
  /** SHA-256 in 64 lower-case hexadecimal digits. */
  sha256: string;
};

export type FindIncomingCommitsAnswer = {
  /** The name of the base; empty if it is no branch. */
  base?: string;
  /** Why the base could not be read. */
  base_problem?: string;
  branch?: string;
  commit?: string;
  /** Kind and name of the branches without new commits. */
  contained?: Array<Record<string, unknown>>;
  /** The goal's commit, with which the branches were compared. */
  head?: string;
  kind?: "branch" | "earlier" | "base";
  /** Another branch has new commits too. */
  more?: boolean;
  name?: string;
  /** Only the workers have the repository. */
  not_here?: boolean;
  /** In a mirror: the commit to merge in its place, which is on `branch`. */
  offered?: string;
};

export type FinishAtProviderBody = {
  code: string;
  iss?: string;
  provider: string;
  state: string;
  ticket: string;
};

export type FinishForDeviceBody = {
  ticket: string;
};

export type FollowUpAnswer = {
  /** The commit against which the whole change is judged. */
  base: string;
  created: boolean;
  /** For the person: earlier work that stays out, or conflicts. */
  notes?: Array<string>;
  run: string;
};

export type FollowUpBody = {
  /** Another type, or type/model. It begins a new session. */
  agent?: string;
  /** A working tree of the job's repository, on whose commit it goes on. Default: the branch on which the job began, or the one that has its work. */
  checkout?: string;
  /** Dollars for the new run. Default: as many as the earlier run was given. */
  cost_budget?: number;
  deadline?: string;
  /** Stored artifacts, which the agent finds in /ez/files. */
  files?: Array<{
    name: string;
    sha256: string;
  }>;
  /** More hosts for the agent, also in later follow-ups. Needs workflow.write, and is refused to MCP clients. */
  network?: Array<string>;
  optimizer?: string;
  /** Whose agent gets it. Default: those that did not succeed, or else the first. */
  task?: string;
  /** Required, unless `without_agents` is set. */
  text?: string;
  /** In place of all other members, for a run with `items.can_be_closed`: the new run only merges and judges what is done. */
  without_agents?: boolean;
};

export type ForgeReport = {
  account?: string;
  findings: Array<{
    advice: string;
    subject: string;
    text: string;
    verdict: "ok" | "notice" | "bad";
  }>;
  healthy: boolean;
  name?: string;
  repository?: string;
};

export type ForgeSource = {
  allow?: Array<string>;
  assignee?: string;
  branch?: string;
  cron?: string;
  label?: string;
  on: "label" | "assignment" | "state" | "pull_request" | "push" | "schedule";
  /** On `pull_request`: the most reviews in 24 hours (20). */
  per_day?: number;
  /** With `tracker` it is only passed on in the event, and may be empty. */
  repository: string;
  /** Set by the server: what happened earlier starts nothing. */
  since?: string;
  state?: string;
  /** The state to which a ticket moves at each stage of its run, or `none`. */
  states?: {
    done?: string;
    failed?: string;
    review?: string;
    started?: string;
  };
  /** The address of a Jira project or a Linear team. */
  tracker?: string;
};

export type ForgetKnowledgeAnswer = {
  forgotten: string;
};

export type ForgetKnowledgeBody = {
  id?: string;
  /** An absolute path or an address. */
  repository?: string;
};

export type FoundByClient = {
  /** In place of the request's agent. Only a review may have none. */
  agent?: string;
  /** Required for a review, in place of its target. */
  change?: {
    /** A full commit id. */
    base: string;
    /** Likewise. */
    commit: string;
    /** What its author says of it. */
    description?: string;
    /** The branch may have begun before `base`, so no failure counts as old. */
    guessed_base?: boolean;
    /** The same in each review of this change. */
    name?: string;
    /** For lists; without it, the first line of the description. */
    title?: string;
    /** It comes from a fork. */
    untrusted?: boolean;
  };
  /** The project's tests; empty: it has none. */
  check?: string;
};

export type GatewayKey = {
  budget_microusd: number;
  created_by: string;
  expires_at: string;
  id: string;
  /** Only when it is generated. */
  key?: string;
  /** Patterns; none: all. */
  models: Array<string>;
  namespace: string;
  provider: string;
  /** Spent, or set aside for calls. */
  used_microusd: number;
};

export type GenerateGatewayKeyBody = {
  budget_microusd?: number;
  /** Patterns; none: all. */
  models?: Array<string>;
  /** The only one that it may call. */
  provider: string;
  ttl_s?: number;
};

export type GetAttemptKnowledgeAnswer = {
  /** Nothing is known of the repository yet. */
  blank?: boolean;
  given: Array<string>;
  text: string;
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
  attempt: number;
  items: Array<Said>;
  question: AgentQuestion | null;
  /** Why the agent seems stuck. */
  silence: string | null;
  state: string;
  taken_by: string | null;
};

export type GetCostReportAnswer = {
  before: string;
  by_day: Array<CostGroup>;
  by_person: Array<CostGroup>;
  by_repository: Array<CostGroup>;
  cost_microusd: number;
  from: string;
  runs: number;
  zone: string;
};

export type GetCostsAnswer = {
  cache_read_tokens?: number;
  cache_write_tokens?: number;
  calls?: number;
  cost_microusd?: number;
  failed_calls?: number;
  input_tokens?: number;
  items?: Array<{
    cache_read_tokens?: number;
    cache_write_tokens?: number;
    calls?: number;
    cost_microusd?: number;
    failed_calls?: number;
    input_tokens?: number;
    /** The label of the provider's key, never the key. */
    key?: string;
    /** As the provider names it. */
    model?: string;
    namespace?: string | null;
    output_tokens?: number;
    provider?: string;
    /** Answered from a cassette. */
    replayed?: boolean;
    /** Who says so: the gateway metered it, the agent claimed it, it was set aside and lost sight of, so it counts as spent, or a run that the task started cost it. */
    source?: "gateway" | "agent" | "unsettled" | "child" | "subscription" | "extra_usage";
    /** The list price of what subscriptions included; no part of the cost. */
    subscription_microusd?: number;
    /** The part of the cost that is an upper bound: calls and agents that were lost. */
    unconfirmed_microusd?: number;
  }>;
  output_tokens?: number;
  /** The list price of what subscriptions included; no part of the cost. */
  subscription_microusd?: number;
  /** The part of the cost that is an upper bound: calls and agents that were lost. */
  unconfirmed_microusd?: number;
};

export type GetEncryptionAnswer = {
  enabled: boolean;
  keys: Array<{
    created_at: string;
    number: number;
  }>;
};

export type GetFleetHealthAnswer = {
  events: Array<HealthFinding>;
  findings: Array<HealthFinding>;
  needs_person: boolean;
};

export type GetHandoverAnswer = {
  /** The run's branch has commits that its head lacks. */
  branch_has_more: boolean;
  /** The run's branch lacks its head. */
  branch_is_behind: boolean;
  /** For a product that the run has made: at most 12 lines of the first code block under "Put it online" in its README.md. */
  deploy?: Array<string>;
  /** A preview has something to start. */
  has_product: boolean;
  /** Of the head, into the branch that is checked out in the repository. Null without work or such a branch, and for a remote repository. */
  merge: {
    /** The first 20 that conflict. */
    files: Array<string>;
    into: string;
    /** clean: without conflicts, but `into` has commits that no check has seen. checked_out: `into` is the run's branch. */
    state: "fast_forward" | "clean" | "conflicts" | "applied" | "checked_out";
  } | null;
  /** About the merge and the branch, for people. */
  notes: Array<string>;
  /** For a product that was there before the run: the same, under "Update it". */
  update?: Array<string>;
};

export type GetHealthAnswer = {
  status: string;
};

export type GetOpenapiAnswer = Record<string, unknown>;

export type GetReadinessAnswer = {
  status: string;
};

export type GetReportAnswer = {
  figures?: Array<{
    method?: string;
    name?: string;
    title?: string;
    unit?: string;
    value?: number;
  }>;
  from?: string;
  left_out?: Array<{
    name?: string;
    title?: string;
    why?: string;
  }>;
  more_runs?: boolean;
  runs?: number;
  to?: string;
};

export type GetRunCostsAnswer = {
  budget_microusd?: number | null;
  cache_read_tokens?: number;
  cache_write_tokens?: number;
  calls?: number;
  cost_microusd?: number;
  /** The part of the cost that was billed on top of subscriptions. */
  extra_usage_microusd?: number;
  failed_calls?: number;
  input_tokens?: number;
  items?: Array<{
    agent?: string | null;
    cache_read_tokens?: number;
    cache_write_tokens?: number;
    calls?: number;
    cost_microusd?: number;
    failed_calls?: number;
    input_tokens?: number;
    /** The label of the provider's key, never the key. */
    key?: string;
    /** As the provider names it. */
    model?: string;
    output_tokens?: number;
    provider?: string;
    /** Answered from a cassette. */
    replayed?: boolean;
    /** author, reviewer, planner, tester or resolver; null if it is not known. */
    role?: string | null;
    /** Who says so: the gateway metered it, the agent claimed it, it was set aside and lost sight of, so it counts as spent, or a run that the task started cost it. */
    source?: "gateway" | "agent" | "unsettled" | "child" | "subscription" | "extra_usage";
    /** The list price of what subscriptions included; no part of the cost. */
    subscription_microusd?: number;
    task?: string | null;
    /** The part of the cost that is an upper bound: calls and agents that were lost. */
    unconfirmed_microusd?: number;
  }>;
  output_tokens?: number;
  reserved_microusd?: number;
  run?: string;
  state?: string;
  /** The list price of what subscriptions included; no part of the cost. */
  subscription_microusd?: number;
  /** The part of the cost that is an upper bound: calls and agents that were lost. */
  unconfirmed_microusd?: number;
  unsettled_microusd?: number;
};

export type GetRunForecastAnswer = {
  budget_microusd?: number | null;
  deadline_in_ms?: number | null;
  likely_microusd?: number;
  likely_ms?: number;
  /** The first 100 open tasks, with their next attempt. */
  rests_on?: Array<{
    agent?: string;
    attempts_seen?: number;
    cost_microusd?: number;
    open?: number;
    task?: string;
    time_ms?: number;
    unknown?: string;
  }>;
  run?: string;
  spent_microusd?: number;
  state?: string;
  /** None has registered yet, or one just has. */
  workers_coming?: boolean;
  worst_in_ten_microusd?: number;
  worst_in_ten_ms?: number;
};

export type GetRunProofAnswer = {
  envelope?: Record<string, unknown>;
  /** Ed25519, as PEM. */
  public_key?: string;
};

export type GetRunTraceAnswer = {
  cost_by_model?: Array<{
    cost_microusd?: number;
    model?: string;
  }>;
  cost_by_task?: Array<{
    cost_microusd?: number;
    task?: string;
  }>;
  cost_microusd?: number;
  critical_path?: Array<{
    duration_us?: number;
    offset_us?: number;
    task?: string;
    time?: Array<{
      duration_us?: number;
      step?: string;
    }>;
  }>;
  duration_us?: number;
  merge_queue?: MergeQueue | null;
  outline?: boolean;
  run?: string;
  spans?: Array<{
    attributes?: Record<string, unknown>;
    depth?: number;
    duration_us?: number;
    error?: string | null;
    id?: string;
    name?: string;
    parent?: string | null;
    start_us?: number;
  }>;
  state?: string;
  time?: Array<{
    duration_us?: number;
    step?: string;
  }>;
  trace_id?: string;
  workflow?: string;
};

export type GetScoresAnswer = {
  items?: Array<{
    accepted?: number;
    agent?: string;
    attempts?: number;
    attempts_of_version?: number;
    contracts?: {
      breaches?: number;
      earned_microusd?: number;
      penalties_microusd?: number;
    };
    cost_microusd?: number;
    /** Those whose outcomes the rating includes. */
    pull_requests?: number;
    rating?: number;
    solves_percent?: number;
    state?: "ready" | "suspended" | "absent";
    time_ms?: number;
    version?: string;
  }>;
  next_cursor?: null;
};

export type GetSecretFingerprintsAnswer = {
  fingerprints: string;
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
  /** Its certificate, in PEM. */
  authority?: string;
  enabled: boolean;
  workers: Array<{
    expires_at: string;
    name: string;
    state: "invited" | "joined";
  }>;
};

export type GiveMcpTrustBody = {
  /** The text of .mcp.json. */
  content: string;
  /** A path or an address, as runs name it. */
  repository: string;
};

export type Goal = {
  agents: Array<string>;
  /** The branch whose new commits the goal merges, its commit that was merged last, and why it could not be merged or read. */
  base?: {
    commit?: string | null;
    name?: string;
    problem?: string | null;
  } | null;
  /** What people asked for. */
  changes: Array<GoalChange>;
  description: string;
  design?: GoalDesign | null;
  /** What the stopped runs have cost that this one goes on with. */
  earlier_cost_microusd?: number;
  estimate: GoalEstimate;
  /** What agents without the source have tried and found. */
  exploration?: {
    failures?: Array<{
      journey?: string;
      observed?: string;
      quote?: string;
      requirement?: string;
      script?: string;
      state?: "open" | "fixed" | "still_fails" | "not_replayed" | "overruled";
      task?: string;
    }>;
    gaps?: Array<{
      answer?: string | null;
      id?: string;
      missing?: string;
      quote?: string;
      requirement?: string | null;
      task?: string | null;
    }>;
    /** Sentences for people. */
    notes?: Array<string>;
    rounds?: Array<{
      journeys?: Array<{
        name?: string;
        result?: "holds" | "looked" | "broken" | "fails" | "reproduced" | "not_reproduced";
      }>;
      milestones?: Array<string>;
      note?: string | null;
      result?: "explored" | "no_product" | "not_run" | null;
      task?: string;
    }>;
  };
  /** How the plan changed, oldest first. */
  history: Array<{
    at: string;
    by: string | null;
    /** `why`, with the labels of tasks in place of their ids. */
    label?: string | null;
    lines: Array<string>;
    summary: string | null;
    why: string | null;
  }>;
  milestones: Array<{
    id: string;
    requirements: number;
    state: "sketched" | "planned" | "reached";
    title: string;
    unmet: number;
  }>;
  planner: string;
  requirements: Array<Requirement>;
  /** Of a goal that has stopped: the work that a retry takes up. */
  retry_estimate?: GoalEstimate;
  run: Run;
  tasks: Array<GoalTask>;
  /** Access rules that finished tasks added, and existing fixtures that test writers changed. */
  unapproved?: Array<{
    kind: string;
    task: string;
    text: string;
  }>;
  /** Null until the goal has finished. */
  verdict?: Verdict | null;
};

export type GoalChange = {
  by: string | null;
  design?: GoalDesign;
  /** While it is proposed. */
  edits: Array<Record<string, unknown>> | null;
  estimate?: GoalEstimate;
  /** What its plan adds, changes and removes. */
  lines: Array<string>;
  note: string | null;
  number: number;
  /** While it is proposed: those that it adds or changes. */
  requirements?: Array<PlannedRequirement>;
  state: "pending" | "proposed" | "accepted" | "rejected" | "failed";
  summary: string | null;
  /** That plans it, or waits for its approval. */
  task: string | null;
  /** While it is proposed: the tasks of work that it adds. */
  tasks?: Array<{
    id: string;
    /** Their ids. */
    requirements: Array<string>;
    title: string;
  }>;
  /** Null for the goal's description. */
  text: string | null;
};

export type GoalDesign = {
  /** Who may call which routes. */
  access: Record<string, unknown> | null;
  /** People sign in. */
  accounts: boolean;
  /** The skeleton's .ez/environment.yaml. */
  environment: string | null;
  /** The task for which all other work waits. */
  skeleton: string | null;
  stack: string;
  /** What the planner last wrote for DESIGN.md. */
  text: string | null;
};

export type GoalEstimate = {
  basis: "history" | "usual";
  cost_high_microusd: number;
  cost_low_microusd: number;
  cost_microusd: number;
  /** With enough agents. */
  duration_ms: number;
  /** Most of it follows from the goal's own finished tasks. */
  from_this_goal?: boolean;
  /** A plan is being made, whose tasks are not in it. */
  planning?: boolean;
  /** With the present workers, and with the waits. */
  remaining_ms?: number;
  /** Milestones without a plan, which are not in it. */
  sketched?: number;
  tasks: number;
  /** Open requirements without a task, which are not in it. */
  unplanned: number;
  /** Until the last task that waits is tried again. */
  wait_ms?: number;
};

export type GoalSummary = {
  holding: number;
  /** Null until the goal has ended. */
  met: boolean | null;
  requirements: number;
  /** Of planning. */
  rounds: number;
  /** Of a goal that is not met, for people. Lists of runs may have null. */
  shortfall: string | null;
  /** Why no more work was planned: budget, deadline, no_progress, rounds, set_aside, unplanned, rejected or interrupted. */
  stop: string | null;
  /** The project's own tests on the final tree, once the goal has ended. */
  tests?: Array<{
    changed_failures?: number;
    command: string;
    commit: string;
    complete?: boolean;
    found: boolean;
    old_failure_names?: Array<string>;
    old_failures?: number;
    passed: boolean;
  }>;
  unmet: number;
  waived?: number;
};

export type GoalTask = {
  agent: string | null;
  /** It waits for a task that has failed. */
  blocked: boolean;
  /** The most that one attempt may cost. */
  budget_microusd: number | null;
  candidates: number;
  cost_microusd: number;
  dependencies: Array<string>;
  duration_ms: number | null;
  id: string;
  /** What people read in place of its id. */
  label?: string;
  milestone: string | null;
  note: string | null;
  outcome: "open" | "done" | "failed" | "dropped";
  prompt: string | null;
  replaced_by: Array<string>;
  requirements: Array<string>;
  review: boolean;
  role: "plan" | "approve" | "check" | "work" | "verify" | "record" | "sync" | "tests" | "dispute" | "explore";
  run: string | null;
  size: string | null;
  /** That of the run's task. */
  state: string;
  title: string | null;
  verify: string | null;
  waiting_for?: Outage;
};

export type HealthFinding = {
  kind: string;
  level: "down" | "alive" | "ready" | "useful";
  name: string;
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
  attempt: number;
  /** The bytes, in base64. */
  data?: string;
  /** Nothing follows. */
  last?: boolean;
  offset?: number;
  /** Its id here. */
  run: string;
  task: string;
};

export type ImportRunBody = {
  /** As GET /v1/runs/{run}/export gave it. */
  record: string;
  /** Of the workflow, as this server has it. */
  version: number;
};

export type ImportedRun = {
  /** false: it was there already. */
  created: boolean;
  /** It goes on here. */
  live: boolean;
  origin: string;
  /** Its id here. */
  run: string;
};

export type InviteWorkerAnswer = {
  expires_at: string;
  name: string;
  token: string;
};

export type InviteWorkerBody = {
  name: string;
  ttl_s?: number;
};

export type Job = {
  /** Those of apply, reply, cancel, discard, undo and restore that fit its state. */
  actions?: Array<string>;
  /** Lines of that work, for the newest 30 jobs that have some. */
  added?: number;
  apply?: ApplyState;
  changed_at: string;
  /** Runs that checked it together with a branch. */
  checks: Array<string>;
  /** Files in which it conflicts with the checkout's branch or an earlier job. */
  conflicts?: Array<string>;
  cost_microusd: number;
  created_at: string;
  /** Its verdict, or what it waits for. */
  detail: string;
  /** For each applied fix of the newest review: the key of the finding whose probe it passed, or an empty text. */
  fixed?: Array<string>;
  /** The key of the finding whose fix is under way, or not applied yet. */
  fixing?: string;
  /** Its first run. */
  id: string;
  /** change, goal or review. */
  kind: string;
  /** What matters most now, for its row. */
  note?: string;
  /** Of the verdict, once `run` has ended. */
  outcome: string | null;
  progress?: JobProgress;
  /** What its agent asks, or why it cannot go on. */
  question?: string;
  removed?: number;
  repository: string;
  /** Of the kind `review`: the newest review. `run` may be a fix. */
  review?: string;
  /** The run to review, apply or continue. */
  run: string;
  /** With follow-ups and retries, the oldest first. */
  runs: Array<string>;
  /** needs_you for a review with open findings, whose status is failed or done. It counts as open. */
  shown_status?: string;
  /** working, needs_you, ready, applied, failed, discarded, or done when there is nothing to apply. */
  status: string;
  subscription_microusd: number;
  title: string | null;
  /** Of its runs that began since the server's midnight. */
  today_microusd?: number;
  /** A draft was written to the checkout; `undo` takes it out. */
  tried?: boolean;
  /** The run whose work can be applied. */
  work?: string;
};

export type JobProgress = {
  /** The author's name for people; empty without one. */
  agent: string;
  /** One line for people. */
  doing: string;
  /** The size of the work that the run's review shows already. */
  draft: {
    added?: number;
    files?: number;
    removed?: number;
  } | null;
  phase: "queued" | "preparing" | "writing" | "fixing" | "testing" | "reviewing" | "merging";
  /** Of the working author that is furthest behind. Reviews and goals have none. */
  steps: Array<{
    name: "Written" | "Tests" | "Reviewer";
    since: string | null;
    state: "waiting" | "running" | "done" | "failed";
    text: string;
  }>;
  unread_messages: number;
};

export type JoinWorkerAnswer = {
  /** In PEM: the worker's, then the authority's. */
  certificate: string;
};

export type JoinWorkerBody = {
  /** In PEM. */
  public_key: string;
  token: string;
};

export type KnowledgeNode = {
  id: string;
  namespace: string;
  repository?: string;
  state?: string;
  text?: string;
};

export type Labels = Record<string, string>;

export type LandRepositoryMergeAnswer = {
  result: "moved" | "outdated" | "not_here" | "recorded";
};

export type LandRepositoryMergeBody = {
  /** The commit of the branch now; empty when it is absent. */
  before?: string;
  branch: string;
  /** The merge commit. Empty, with record_only: the branch could not be moved after all. */
  head?: string;
  /** After `not_here`: the worker moves the branch itself, once this has been answered. */
  record_only?: boolean;
};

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
    labels?: Record<string, unknown>;
    name?: string;
    since?: string;
    state?: string;
    summary?: string;
  }>;
  silences?: Array<{
    by?: string;
    comment?: string;
    id?: number;
    labels?: Record<string, unknown>;
    until?: string;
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

export type ListForgesAnswer = {
  items: Array<{
    name: string;
    namespaces: Array<string>;
    repositories: Array<string>;
    type: "github" | "gitlab" | "gitea" | "jira" | "jira-dc" | "linear";
    url: string;
    webhook: boolean;
  }>;
  next_cursor: string | null;
};

export type ListGatewayKeysAnswer = {
  items: Array<GatewayKey>;
};

export type ListJobsAnswer = {
  items: Array<Job>;
};

export type ListKnowledgeAnswer = {
  items: Array<KnowledgeNode>;
  next_cursor: string | null;
};

export type ListMcpTrustAnswer = {
  items: Array<McpTrust>;
  next_cursor: string | null;
};

export type ListNamespacesAnswer = {
  items: Array<Namespace>;
  /** The cursor of the next page; null on the last one. */
  next_cursor: string | null;
};

export type ListOffersAnswer = {
  items?: Array<{
    closes_at?: string;
    max_price_microusd?: number | null;
    max_time_ms?: number | null;
    namespace?: string;
    penalty_permille?: number;
    prompt?: string;
    run?: string;
    task?: string;
    verify?: string | null;
    workflow?: string;
    workspace?: string;
    worth_microusd?: number;
  }>;
  next_cursor?: string | null;
};

export type ListOutcomesAnswer = {
  items?: Array<{
    /** from, to, merged, merged_per_week, without_push, reverted and time_to_merge_ms. */
    before_ez?: Record<string, unknown> | null;
    cost_per_merged_microusd?: number | null;
    merged?: number;
    merged_per_week?: number;
    namespace?: string;
    open?: number;
    rejected?: number;
    repository?: string;
    reverted?: {
      count?: number;
      of?: number;
      share?: number | null;
    };
    /** The median. */
    time_to_merge_ms?: number | null;
    without_push?: {
      count?: number;
      of?: number;
      share?: number | null;
    };
  }>;
  next_cursor?: null;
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
    keys?: Array<{
      available?: boolean;
      /** Under way. */
      calls?: number;
      /** Its label, never the key. */
      key?: string;
      models?: Array<{
        /** requests, tokens, input_tokens, output_tokens: each limit, remaining, resets_at, as far as the vendor says. */
        limits?: Record<string, unknown>;
        model?: string;
        reason?: string | null;
        rests_until?: string | null;
      }>;
      reason?: string | null;
      rests_until?: string | null;
    }>;
    /** Patterns of the names that go there. */
    models?: Array<string>;
    name?: string;
    /** It kept failing and is given a pause. */
    paused?: boolean;
  }>;
  next_cursor?: null;
};

export type ListQueriesAnswer = {
  items: Array<{
    expression: string;
    name: string;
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

export type ListSpendingLimitsAnswer = {
  items: Array<SpendingLimit>;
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

export type ListWaitingAnswer = {
  items: Array<WaitingTask>;
  next_cursor: string | null;
};

export type ListWorkflowsAnswer = {
  items: Array<Workflow>;
  /** The cursor of the next page; null on the last one. */
  next_cursor: string | null;
};

export type LookUpConsentAnswer = {
  /** The name that it gives itself. */
  client: string;
  ends_at: string;
  extendable: boolean;
  /** The host of its metadata document; empty when it has registered. */
  publisher: string;
  redirect_uri: string;
  ticket: string;
};

export type LookUpConsentBody = {
  query: string;
};

export type LookUpPullRequestAnswer = {
  author: string;
  /** A branch. */
  base: string;
  body: string;
  fork: boolean;
  /** A commit. */
  head: string;
  number: number;
  title: string;
  url: string;
};

export type LookUpPullRequestBody = {
  number: number;
  repository: string;
};

export type LookUpTerminalAnswer = {
  address: string;
  asked_at: string;
  code: string;
  ends_at: string;
  /** A new sign-in could give it a longer session. */
  extendable: boolean;
  same_address: boolean;
};

export type LookUpTerminalBody = {
  code: string;
};

export type MarkCommentsSentBody = {
  ids: Array<number>;
  /** The run that the retry started; the other unsent comments move there. */
  to?: string;
};

export type McpTrust = {
  repository: string;
  servers: Array<string>;
  /** Of the servers' definitions, whatever the layout of the file. */
  sha256: string;
  trusted_at: string;
  trusted_by: string;
};

export type MergeQueue = {
  /** The first 256, then up to 256 others of this run. */
  changes: Array<MergeQueueEntry>;
  /** What the last checks took. */
  check_ms: number | null;
  /** Its changes, those that are set aside included. */
  depth: number;
  /** The same in words. */
  expected_wait: string;
  /** Until the last change of this run has landed; null: not known yet. */
  expected_wait_ms: number | null;
  summary: string;
};

export type MergeQueueEntry = {
  /** The changes that a worker has together with it, itself included. */
  batch?: number | null;
  /** The same in words. */
  expected_wait?: string;
  /** Null: not known yet. */
  expected_wait_ms?: number | null;
  /** RUN/TASK, whose log has the output of that worker. */
  log?: string | null;
  /** Of its workflow. */
  pause?: Pause | null;
  /** From 1; null when it is set aside or behind the first 256. */
  position: number | null;
  /** When. */
  queued_at?: string | null;
  /** Null, like task, when the caller may not read that run. */
  run: string | null;
  status: "waiting" | "batch" | "trial" | "passed" | "landing" | "suspected" | "failed" | "alone" | "merging" | "paused";
  task: string | null;
  /** The status in words. */
  text: string;
};

export type Message = {
  delay_ms?: number;
  headers?: Record<string, string>;
  id: string;
  key?: string;
  namespace: string;
  /** When it is UTF-8. */
  payload?: string;
  /** When it is not. */
  payload_base64?: string;
  priority: "critical" | "high" | "normal" | "low" | "deferred";
  published_at: string;
  topic: string;
  ttl_ms?: number;
};

export type MigrateQueuesBody = {
  /** The target may hold messages of these topics already. */
  append?: boolean;
  /** A backend of queues.yaml, or embedded. */
  from: string;
  preview?: boolean;
  to: string;
  /** A pattern, with its namespace; absent: all topics of all namespaces. */
  topic?: string;
};

export type MigrateRunAnswer = {
  added: Array<string>;
  changed: Array<string>;
  from: number;
  /** Tasks that had begun. */
  kept: Array<string>;
  preview: boolean;
  removed: Array<string>;
  run: string;
  to: number;
};

export type MigrateRunBody = {
  /** Only when the run has this version. */
  from?: number;
  /** Only answer with what would be done. */
  preview?: boolean;
  /** The version to move to; absent: the newest. */
  version?: number;
};

export type Mistake = {
  code: string;
  column: number;
  hint: string;
  /** From 1; 0: the whole file. */
  line: number;
  message: string;
};

export type Namespace = {
  /** Tasks that run at the same time; null: no limit. */
  max_running: number | null;
  name: string;
  /** Nothing new starts in it. */
  paused?: boolean;
  /** Tasks that wait for an agent. */
  ready: number;
  /** Tasks that an agent has. */
  running: number;
  /** Live runs. */
  runs: number;
  /** Its share of busy agents, against the weights of the others. */
  weight: number;
};

export type OfferPasskeyAnswer = {
  challenge: string;
};

export type OfferTotpAnswer = {
  secret: string;
  ticket: string;
  uri: string;
};

export type OpenPreviewBody = {
  /** Start the product now, not at the first request. */
  start?: boolean;
  /** Whose work is shown; without it, all that the run has merged. */
  task?: string;
};

export type OpenPullRequestsBody = {
  /** The branch to merge into; by default the run's base, or the default branch. */
  base?: string;
  /** Opened as not ready for review. */
  draft?: boolean;
  /** A new run answers reviews and CI. */
  follow_up?: boolean;
  /** Labels of the request. */
  labels?: Array<string>;
  /** Of a local clone; by default origin. */
  remote?: string;
  /** Logins, or org/team on GitHub and Gitea. */
  reviewers?: Array<string>;
  /** One request for each task, each on the one before. */
  stacked?: boolean;
  /** With ${{ }} over the inputs; by default the first line of the description. */
  title?: string;
  /** From a fork, it is opened in the upstream project. */
  upstream?: boolean;
};

export type Outage = {
  after_deadline: boolean;
  /** provider, network, credit, usage_limit, key, disk, program or sleep. */
  cause: string;
  ended_at: string | null;
  message: string;
  needs_person: boolean;
  /** The provider has named that time. */
  reset_known: boolean;
  since: string;
  /** The first 20 that have waited. */
  tasks: Array<string>;
  text: string;
  /** The next try. */
  until: string | null;
  /** Until its end, or its last try. */
  waited_ms: number;
  /** Completes "waits for". */
  what: string;
};

export type OutageFacts = {
  cause: "provider" | "network" | "credit" | "usage_limit" | "key" | "disk" | "program";
  /** The failed call was counted as spent. */
  costly?: boolean;
  message?: string;
  model?: string;
  reset_at?: string;
};

export type OutageReport = {
  /** Another attempt would go on with its session and files. */
  can_leave?: boolean;
  fence: number;
  outage?: OutageFacts;
  /** In a row. */
  waited_ms?: number;
};

export type Overlap = {
  files?: Array<string>;
  other_run?: string;
  other_task?: string;
  same_lines?: Array<string>;
  task?: string;
};

export type PasskeyAssertion = {
  authenticator_data: string;
  client_data: string;
  /** In base64url, like the others. */
  id: string;
  signature: string;
};

export type Pause = {
  /** Who paused it. */
  by: string;
  comment?: string | null;
  kind: "workflow" | "agent_type" | "namespace";
  name: string;
  /** Of a workflow. */
  namespace?: string | null;
  since: string | null;
};

export type PauseAnswer = {
  /** False: it was so already. */
  changed: boolean;
  kind: "workflow" | "agent_type" | "namespace";
  name: string;
  paused: boolean;
};

export type PauseBody = {
  /** What agents of this type do; needs the permission in all namespaces. */
  agent_type?: string;
  /** Why; shown wherever the pause is. */
  comment?: string;
  /** Everything of this namespace. */
  namespace?: string;
  /** A workflow of the namespace of the request, all its versions. */
  workflow?: string;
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
  chance_percent?: number;
  /** In place of the three numbers. */
  decline?: boolean;
  price_microusd?: number;
  run: string;
  task: string;
  time_ms?: number;
};

export type PlanEdit = SetDesignEdit | AddMilestoneEdit | AddRequirementEdit | AddTaskEdit | UseStarterEdit | AddFileEdit | AddAreaEdit | AddJobEdit | RetryTaskEdit | DropTaskEdit | RewriteCheckEdit | SetAsideEdit | AnswerGapEdit | ChangeRequirementEdit | DropRequirementEdit | PlanLaunchEdit | StrikeRequirementEdit | WaiveRequirementEdit;

export type PlanLaunchEdit = {
  edit: "plan_launch";
  take?: Array<{
    item: "reset" | "payments" | "settings" | "health" | "migrations" | "container" | "readme" | "phone";
    /** As in add_requirement. */
    test?: string;
    milestone?: string;
    /** Is added to ez's own. */
    how?: string;
  }>;
  leave_out?: Array<"reset" | "payments" | "settings" | "health" | "migrations" | "container" | "readme" | "phone" | "all">;
  /** Why those are left out, in a few words. */
  reason?: string;
};

export type PlannedRequirement = {
  check: string | null;
  /** Only where a job writes its own tests: what the example of its judge has shown. */
  example?: "missing" | "passes" | "fails" | "impossible";
  how: string | null;
  id: string;
  new: boolean;
  /** `ez`: if it is new, the edit strike_requirement takes it out. */
  proposed_by: string | null;
  scenarios: Array<string>;
  test: string | null;
  text: string;
  /** Its present text, if that changes. */
  was?: string;
};

export type Pool = {
  changes: Array<{
    at: string;
    from: number;
    pool: string;
    to: number;
    why: string;
  }>;
  members: Record<string, "idle" | "busy" | "silent" | "broken" | "dead">;
  memory_mb: number;
  millicores: number;
  name: string;
  rule: string;
  steady_workers: number;
  steps: Array<{
    rule: string;
    why: string;
    workers: number;
  }>;
  type: string;
  workers: number;
};

export type PoolReport = {
  capabilities?: Array<string>;
  capacity?: number;
  down_after_ms?: number;
  id: string;
  max: number;
  members?: Array<string>;
  min?: number;
  name: string;
  /** What is wrong with each; empty: nothing. */
  sites?: Record<string, string>;
  target_queue_depth?: number;
  target_wait_ms?: number;
  type: string;
  workers?: number;
};

export type PrepareApplyStepAnswer = {
  format: number;
};

export type PrepareApplyStepBody = {
  format: number;
};

export type Preview = {
  commit: string;
  /** Why it has failed. */
  error: {
    code?: string;
    message?: string;
  } | null;
  expires_at: string;
  /** The first label of its host. */
  name: string;
  namespace: string;
  /** The run that has the product and its log, or had them last. */
  preview_run: string | null;
  run: string;
  /** A request starts one that is stopped. */
  state: "stopped" | "waiting" | "starting" | "running" | "failed";
  /** Null: it shows all that the run has merged. */
  task: string | null;
  /** Only when it is opened: lets one browser in, within 10 minutes. */
  ticket_url?: string;
  /** For a browser that has been let in. */
  url: string;
  used_at: string;
};

export type Previews = {
  items: Array<Preview>;
  next_cursor: null;
};

export type Priority = "critical" | "high" | "normal" | "low" | "deferred";

export type Problem = {
  /** Stable name. */
  code: string;
  detail: string;
  /** What to do. */
  hint: string;
  /** X-Request-Id of the request. */
  instance: string;
  /** The same request may succeed later. */
  retry: boolean;
  status: number;
  title: string;
  /** /errors/<code>; `ez help <code>` explains it. */
  type: string;
};

export type PublishMessage = {
  /** Not delivered earlier. */
  delay_ms?: number;
  headers?: Record<string, string>;
  /** Publishing it again changes nothing. At most 128 printable ASCII characters; made when it is absent. */
  id?: string;
  /** Messages of one key keep their order. */
  key?: string;
  /** A text, or any JSON value, which is published as its text. At most 1 MiB. */
  payload?: unknown;
  /** Any bytes instead. */
  payload_base64?: string;
  priority?: "critical" | "high" | "normal" | "low" | "deferred";
  /** Not delivered later. */
  ttl_ms?: number;
};

export type PublishMessagesAnswer = {
  receipts: Array<{
    duplicate?: boolean;
    error?: {
      code: string;
      message: string;
      retry: boolean;
    };
    id?: string;
  }>;
};

export type PublishMessagesBody = {
  messages: Array<PublishMessage>;
};

export type PullRequests = {
  /** The run that answers reviews and CI for a finished one. */
  followed_by?: string;
  problem: string | null;
  requests: Array<{
    branch?: string;
    commit?: string;
    number?: number;
    repository?: string;
    state?: string;
    title?: string;
    url?: string;
  }>;
  run: string;
  state: "none" | "working" | "publishing" | "following" | "stuck" | "published" | "closed";
};

export type PurgeQueueAnswer = {
  removed: number;
};

export type PurgeQueueBody = {
  /** The name of the topic. */
  confirm: string;
};

export type QueryAnswer = {
  query: string;
  run: string;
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
  limit?: number;
  native?: boolean;
  parameters?: Record<string, unknown>;
  query: string;
  timeout_ms?: number;
  write?: boolean;
};

export type QueueBackends = {
  backends: Array<{
    /** Published there by others, new. */
    from_others: number;
    /** redis, rabbitmq, kafka */
    kind: string;
    name: string;
    /** Not taken by it, or known there already: delivered from the log. */
    not_sent: number;
    /** Empty when all is well. */
    problem: string;
    /** Published there by others, no message for ez. */
    refused: number;
    /** Published there by others, known. */
    repeated: number;
    /** Copies that came back. */
    returned: number;
    /** Of the newest good check. */
    round_trip_us: number;
    sent: number;
    /** Of up or down; null: never up yet. */
    since: string | null;
    up: boolean;
    /** Without the password. */
    url: string;
  }>;
  routes: Array<{
    active: string;
    consumers: "ez" | "broker";
    fallback: string;
    /** A migration is under way: messages stay in the log. */
    held: boolean;
    /** By a migration: otherwise than queues.yaml says. */
    moved: boolean;
    primary: string;
    since: string | null;
    /** Its pattern; # for all other topics. */
    topic: string;
    /** For consumers that speak the broker: not yet confirmed by one. */
    waiting: number;
  }>;
  switches: Array<{
    at: string | null;
    epoch: number;
    from: string;
    route: string;
    to: string;
    why: string;
  }>;
};

export type QueueMigration = {
  began_at: string | null;
  ended_at: string | null;
  from: string;
  /** Why it has stopped; empty when all is well. */
  problem: string;
  /** Whose primary changes. */
  routes: Array<string>;
  state: "none" | "preview" | "copying" | "verifying" | "removing" | "done" | "stopped" | "given_up";
  /** The routes lead to the target. */
  switched: boolean;
  to: string;
  /** The pattern; empty: all topics. */
  topic: string;
  topics: Array<{
    /** Of their payloads. */
    bytes: number;
    /** The target has confirmed them. */
    copied: number;
    /** Of them, those that wait for their time. */
    delayed: number;
    /** Outlived their time. */
    expired: number;
    /** Of them, those whose id the target had accepted before. */
    known: number;
    /** At the source, afterwards. */
    left: number;
    /** To be moved. */
    messages: number;
    /** Copies of what the log holds: not moved. */
    own: number;
    /** No messages for ez: they stay. */
    refused: number;
    /** At the source. */
    removed: number;
    /** SHA-256 over what was to be moved, whatever its order. */
    source_hash: string;
    /** The same over what the target has of it. */
    target_hash: string;
    topic: string;
    verified: boolean;
  }>;
};

export type RaiseBudgetBody = {
  /** Millionths of a dollar more. */
  add_microusd?: number;
  comment?: string;
  /** So much later the deadline. */
  extend_ms?: number;
};

export type RedriveDeadLettersAnswer = {
  redriven: number;
};

export type RedriveDeadLettersBody = {
  all?: boolean;
  group?: string;
  limit?: number;
  numbers?: Array<number>;
  /** Whose reason contains this. */
  reason?: string;
  /** Of topics that match. */
  topic?: string;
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
  /** It bids in auctions. */
  bids?: boolean;
  capabilities?: Array<string>;
  /** Tasks at a time. */
  capacity?: number;
  /** Fences of the earlier agent of this name that this one goes on with. */
  leases?: Array<number>;
  /** It takes merges whatever its type, and candidates of the merge queue. */
  merges?: boolean;
  /** It spends only through the gateway or a reported subscription, so a lost lease is not charged its reservation. */
  metered?: boolean;
  /** That the server may choose from. */
  models?: Array<string>;
  name: string;
  /** It works on the caller's subscription, without the gateway, and takes only the caller's runs. */
  own_account?: boolean;
  /** Who else may use the subscription: principals, `everyone` or `issues`; the last two may end in @NAMESPACE. */
  shared_with?: Array<string>;
  /** With own_account: leases at once, over all workers of this owner and type. */
  subscription_agents?: number;
  /** What kind of tasks it takes, such as exec. */
  type: string;
};

export type RegisterWorkflowBody = {
  /** Files that are shipped with it; at most 1000. */
  files?: Array<File>;
  /** Where it is registered; the one of the file unless given. */
  namespace?: string;
  /** The workflow file, YAML or JSON. With its canonical form at most 8 MiB. */
  source: string;
};

export type Registered = {
  created: boolean;
  name: string;
  namespace: string;
  tasks: number;
  version: number;
};

export type RejectTaskBody = {
  /** Why; kept with the decision. */
  comment?: string;
};

export type RekeySecretsAnswer = {
  key_version: number;
};

export type ReloadPolicyAnswer = {
  mfa: Record<string, unknown> | null;
  roles: Record<string, unknown>;
  rules: Array<Record<string, unknown>>;
};

export type Remark = {
  files?: Array<string>;
  /** docs/agents/workspaces.md lists those of ez; agents may have their own. */
  kind: string;
  text: string;
};

export type RemoveAccountAnswer = {
  ended?: Ended;
};

export type RemoveForgeAnswer = {
  removed: string;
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

export type ReplyToJobAnswer = {
  /** Of a follow-up: the run before it. */
  continues?: string;
  /** For the person: earlier work that stays out, or conflicts. */
  notes: Array<string>;
  /** In which the job goes on. */
  run: string;
  taken_as: "message" | "answer" | "follow_up";
};

export type ReplyToJobBody = {
  /** Another type, or type/model. It begins a new session. */
  agent?: string;
  /** False: an open question stays open, because the person has not seen it. */
  answers?: boolean;
  /** A working tree of the job's repository, on whose commit it goes on. Default: the branch on which the job began, or the one that has its work. */
  checkout?: string;
  /** Dollars for the new run. Default: as many as the earlier run was given. */
  cost_budget?: number;
  deadline?: string;
  /** Stored artifacts, which the agent finds in /ez/files. */
  files?: Array<{
    name: string;
    sha256: string;
  }>;
  /** More hosts for the agent, also in later follow-ups. Needs workflow.write, and is refused to MCP clients. */
  network?: Array<string>;
  optimizer?: string;
  /** The one author that gets it. */
  task?: string;
  /** As an answer, the number of a choice stands for that choice. */
  text: string;
  /** Has no effect: every follow-up has a budget. */
  usual_budget?: boolean;
};

export type ReportAttemptChangesAnswer = {
  items?: Array<Overlap>;
};

export type ReportAttemptChangesBody = {
  fence: number;
  files?: Array<{
    /** From after one line to after another, of the file as it was. */
    lines?: Array<{
      from: number;
      to: number;
    }>;
    path: string;
  }>;
};

export type ReportAuditAnswer = {
  accounts: Array<Record<string, unknown>>;
  approvals: Array<Record<string, unknown>>;
  complete: boolean;
  failed_attempts: Array<Record<string, unknown>>;
  from: string;
  keys_and_secrets: Array<Record<string, unknown>>;
  merges: Array<Record<string, unknown>>;
  policies: Array<Record<string, unknown>>;
  to: string;
  verification: Record<string, unknown>;
  who_could: Array<Record<string, unknown>>;
  who_did: Array<Record<string, unknown>>;
};

export type ReportOutageAnswer = {
  /** 0: end the attempt, with `outage` in its result. */
  pause_ms: number;
};

export type ReportPoolsAnswer = {
  advice: Array<{
    members: Record<string, "idle" | "busy" | "silent" | "broken" | "dead">;
    memory_mb: number;
    millicores: number;
    rule: string;
    steady_workers: number;
    workers: number;
  } | null>;
};

export type ReportPoolsBody = {
  pools?: Array<PoolReport>;
};

export type ReportProgressBody = {
  added?: number;
  base?: string;
  /** Those of them that have ended. */
  early_answered?: number;
  /** Reviewers that began beside the tests of this stage. */
  early_asked?: number;
  files?: number;
  /** A commit on `base` with the work so far, which the server's repository has. */
  head?: string;
  /** Number of the last message that the agent has got. */
  heard?: number;
  /** workspace.key of the work item. */
  key: string;
  /** Report false before the attempt fetches its messages for the last time. */
  listens?: boolean;
  /** That the reviewer has tried. */
  probes?: number;
  removed?: number;
  /** preparing, writing, fixing_tests, fixing_flags, fixing_findings, testing or reviewing. */
  stage: string;
  /** That call's command or file. */
  subject?: string;
  /** Of its latest tool call: Run, Read, Write, Edit, Search or List. */
  verb?: string;
};

export type ReportWorkerHealthAnswer = {
  kept_ms: number;
};

export type ReportWorkerHealthBody = {
  mcp?: Array<{
    calls?: number;
    last_failure?: string;
    max_calls: number;
    name: string;
    open?: boolean;
    refused?: number;
  }>;
  worker: string;
};

export type RepositoryState = {
  /** Its info/attributes. */
  attributes?: string;
  /** The commit with which the run began. */
  base?: string;
  /** The attempt's. */
  branch?: string;
  /** info/exclude of the repository. */
  exclude?: string;
  large_files?: boolean;
  /** What a merge takes. */
  merge_commit?: string;
  /** On the server's machine. */
  path?: string;
  /** Equal for those who have the very same folder at that path. */
  place?: string;
  /** What a candidate of the merge queue takes, or a follow-up continues. */
  queued_commits?: Array<string>;
  /** Ids by full name. */
  refs?: Record<string, string>;
  /** Its name in this repository. */
  run_branch?: string;
  /** Where that branch is; left out when it is absent. */
  run_head?: string;
  /** Commits that a fetch has to name as shallow. */
  shallow?: Array<string>;
  /** What work begins with, and is merged into. */
  tip?: string;
};

export type Requirement = {
  /** One of its tasks has begun and is not over. */
  being_built?: boolean;
  /** The script, once it was seen to fail. */
  check: string | null;
  check_rewrites: number;
  /** Of its check, and those that corrected its test file. */
  disputes?: Array<{
    arbiter: string;
    by: string;
    comment: string | null;
    /** The person, if one decided. */
    decided_by: string | null;
    diff: string | null;
    /** While it waits for a person. */
    question?: string;
    /** The person's words, verified by ez. */
    quote: string | null;
    reason: string;
    requirement: string;
    ruling: string | null;
    state: "open" | "proposed" | "upheld" | "corrected" | "rejected" | "undecided" | "superseded";
    /** That decides. While the state is `proposed`, a person approves or rejects it. */
    task: string;
  }>;
  /** Only where a job writes its own tests: what the example of its judge has shown. */
  example?: "missing" | "passes" | "fails" | "impossible";
  /** How to tell that it holds. */
  how: string | null;
  id: string;
  milestone: string | null;
  /** Why it has that state. */
  note: string | null;
  /** The project's tests, which count once they have passed. */
  optional: boolean;
  /** `ez` for what a launch needs. */
  proposed_by?: string | null;
  /** task, written_by, commit, held_before. With `untried` it has not run before the work. */
  seen_to_fail: Record<string, unknown> | null;
  /** The planner has given up on it. */
  set_aside: boolean;
  /** Its box in a specification: file, line, text. */
  source: Record<string, unknown> | null;
  state: "open" | "holds" | "broken" | "cannot_be_checked" | "waived" | "dropped";
  tasks: Array<string>;
  /** The file of the project's tests that its check runs. */
  test?: string | null;
  text: string;
  /** Of the last run of its check: commit, passed, task. */
  verdict: Record<string, unknown> | null;
};

export type Resolution = {
  agent_type: string;
  tries: Array<{
    /** Why it settled nothing; null: it settled the merge. */
    error?: {
      code?: string;
      message?: string;
    } | null;
    number?: number;
  }>;
};

export type ResolveWorkflowAnswer = {
  inputs: Array<{
    name: string;
    required: boolean;
    type: string;
  }>;
  name: string;
  namespace: string;
  newest_version: number;
  version: number;
};

export type ResolveWorkflowBody = {
  /** In the order of registration. */
  files?: Array<File>;
  /** In place of source and files. */
  name?: string;
  /** The workflow file. Comments, layout and its namespace are not compared. */
  source?: string;
};

export type Result = {
  /** With not_before: this agent can do nothing else before that time. */
  agent_rests?: boolean;
  artifacts?: Array<Artifact>;
  attempt: number;
  /** The commit that the attempt began with; of a merge: the run branch before. */
  base?: string;
  /** Of the attempt. */
  branch?: string;
  /** It answers an item with merge.changes. */
  candidate?: boolean;
  changed_files?: number;
  /** Of a candidate: run, task, attempt, head, evidence and remarks of each of its own changes. */
  changes?: Array<Record<string, unknown>>;
  /** What its checks take. */
  check_ms?: number;
  /** Of the attempt's work. */
  commit?: string;
  /** Cut at 16 KiB. */
  conflict?: string;
  cost_microusd?: number;
  duration_ms?: number;
  error?: {
    code?: string;
    /** Cut at 4 KiB. */
    message?: string;
  };
  /** What its checks said. */
  evidence?: Record<string, unknown>;
  exit_code?: number;
  fence: number;
  /** No retry can mend it. */
  final?: boolean;
  /** Of a failure: what the next attempt has to know. Cut at 8 KiB. */
  findings?: string;
  /** Of the run branch after a merge. */
  head?: string;
  /** Number of the last message that reached the agent. */
  heard?: number;
  /** Of a merge: the branch that took it, when it is not merge.into. */
  into?: string;
  kind?: "execute" | "merge";
  /** What it tells the knowledge graph. */
  knowledge?: Record<string, unknown>;
  /** false: it was merged before. */
  merged?: boolean;
  /** Of a failure: the attempt could not be made before this time. It uses up none of retry.max_attempts; the task waits. */
  not_before?: string;
  outage?: OutageFacts;
  outcome: "succeeded" | "failed" | "cancelled" | "conflict";
  /** JSON, at most 16 KiB as compact text. */
  output?: unknown;
  /** Instead of output: the SHA-256 of stored JSON. */
  output_blob?: string;
  /** Of a failure: the task waits for the answer. */
  question?: {
    choices?: Array<string>;
    default?: string;
    text?: string;
  };
  remarks?: Array<Remark>;
  resolver?: Resolution;
  run: string;
  /** Steps for the trace: id, parent, step, subject, start_us, end_us, error. */
  spans?: Array<Record<string, unknown>>;
  task: string;
  used?: {
    memory_mb?: number;
    millicores?: number;
  };
};

export type ResumeAnswer = {
  /** False: it was so already. */
  changed: boolean;
  kind: "workflow" | "agent_type" | "namespace";
  name: string;
  paused: boolean;
};

export type ResumeBody = {
  /** What agents of this type do; needs the permission in all namespaces. */
  agent_type?: string;
  /** Why; shown wherever the pause is. */
  comment?: string;
  /** Everything of this namespace. */
  namespace?: string;
  /** A workflow of the namespace of the request, all its versions. */
  workflow?: string;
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
  /** Id of a completed task with `checkpoint: true`. */
  checkpoint?: string;
  comment?: string;
  /** Of a finished run: the dollars that the new run may cost; by default as many as before. More than the workflow's needs budget.raise. */
  cost_budget?: number;
  /** Likewise: how long the new run may take, such as 8h. */
  deadline?: string;
  idempotency_key?: string;
  /** With tasks: whether what follows them keeps its results or is done again. */
  mode?: "keep" | "redo";
  /** Of a finished run: tasks that a new run does again, whatever became of them. */
  tasks?: Array<string>;
};

export type RetryTaskBody = {
  /** TYPE or TYPE/MODEL that does the task from now on; not with a mode. */
  agent?: string;
  /** Why; kept with the decision. */
  comment?: string;
  mode?: "keep" | "redo";
};

export type RetryTaskEdit = {
  edit: "retry_task";
  id: string;
  /** Added to its prompt: what to do differently. */
  hint?: string;
  agent?: string;
  review?: boolean;
};

export type Review = {
  /** Those of apply, pull_request, send_back and discard that fit the run and your rights. */
  actions: Array<string>;
  added: number;
  /** The checkout has the work. */
  applied: boolean;
  /** The branch to which the server would apply it for you; null: use `ez apply`. */
  apply_to: string | null;
  /** Tasks that can be sent back. */
  authors: Array<string>;
  base: string | null;
  /** Of the run, while it exists. */
  branch: string | null;
  /** The verdict in plain sentences, without its findings. */
  brief?: Array<string>;
  /** The commit on which the job began, if its agent has resolved a conflict since. */
  conflict_base?: string | null;
  /** Of the kind `review`: the keys of its findings that are dismissed by now. */
  dismissed?: Array<string>;
  /** The job is still working, so `head` may change or fail its checks. */
  draft?: boolean;
  /** In reading order. */
  files: Array<ReviewFile>;
  /** Of the kind `review`: what you may do with a finding that has a key. */
  finding_actions?: Array<"fix" | "dismiss">;
  findings: Array<VerdictFinding>;
  /** The merged work has something that a preview can start. Only with `product=true`. */
  has_product?: boolean;
  /** Null: nothing was changed. */
  head: string | null;
  /** How it stands, in a few words. */
  heading?: string;
  headline: string;
  /** The job's earlier runs whose work is a part of it. */
  includes?: Array<{
    base: string;
    head: string;
    /** A person's later commit on that run's branch. */
    tip?: string | null;
  }>;
  job?: Job;
  /** job, goal, review or workflow. */
  kind: string;
  /** The verdict and its findings, as a forge gets them. */
  markdown?: string;
  /** What was said since, the oldest first. */
  messages?: Array<{
    /** person or author. */
    from?: string;
    text?: string;
  }>;
  /** Files that are not named here. */
  more_files: number;
  removed: number;
  /** With which the job began. */
  request?: string;
  /** What the reviewing agents say. */
  review_summary: string;
  run: string;
  /** What the files are compared with in place of `base`. */
  since: string | null;
  /** Of the run. */
  state: string;
  /** What the authors say, in all runs of a job so far. */
  summary: string;
  title: string | null;
  verdict: Verdict | null;
  /** Tasks whose work is shown and needs a review. */
  waiting: Array<string>;
};

export type ReviewComment = {
  author: string;
  created_at: string;
  id: number;
  /** In the new version of the file. */
  line: number;
  may_delete: boolean;
  path: string;
  /** The first 200 characters of that line, trimmed. */
  quote: string;
  sent: {
    at: string;
    by: string;
    run: string;
  } | null;
  /** The task whose agent is to get it. */
  task: string;
  /** Markdown, at most 3,000 bytes. */
  text: string;
};

export type ReviewComments = {
  items: Array<ReviewComment>;
  may_comment: boolean;
};

export type ReviewFile = {
  added: number;
  binary: boolean;
  /** The id of its new content; null when it was deleted. */
  blob: string | null;
  folded: boolean;
  /** source, tests, settings, docs, lock, generated, or reformatted: its syntax tree is as it was. */
  group: string;
  old_path: string | null;
  /** Its hunks; null when they are too large to come along. */
  patch: string | null;
  path: string;
  removed: number;
  /** As git says it. */
  status: string;
  /** Whose unmerged work its diff includes. */
  task: string | null;
};

export type RevokeApiKeyAnswer = {
  ended?: Ended;
};

export type RevokeWorkerAnswer = {
  name: string;
};

export type RewriteCheckEdit = {
  edit: "rewrite_check";
  /** Of the requirement. */
  id: string;
  /** What is wrong with the check. Its writer is told. */
  reason: string;
  /** Another file for its tests. */
  test?: string;
  /** The requirement was true before any work. Only when its check was refused. */
  already_holds?: boolean;
};

export type RotateApiKeyBody = {
  overlap_s?: number;
};

export type RotateDataKeyAnswer = {
  enabled: boolean;
  keys: Array<{
    created_at: string;
    number: number;
  }>;
};

export type RotateSecretBody = {
  /** Instead of a value: 256 random bits. */
  random?: boolean;
  /** Text of 6 to 32768 bytes. */
  value?: string;
};

export type Run = {
  branch?: string | null;
  /** What it may cost; null: no limit. */
  budget_microusd?: number | null;
  chooses_agents?: boolean;
  /** Of the whole run. */
  concurrency_key?: string | null;
  /** Millionths of a dollar. */
  cost_microusd?: number;
  /** Tasks by state; total and open. */
  counts: Record<string, number>;
  /** When it was started. */
  created_at?: string | null;
  /** When it must be over. */
  deadline_at?: string | null;
  duration_ms?: number | null;
  /** What went wrong. */
  error?: {
    code?: string;
    message?: string;
  } | null;
  /** The part of the cost that was billed on top of subscriptions. */
  extra_usage_microusd?: number;
  /** The checks of the merged tasks on the final tree; null before they begin. */
  final_check?: {
    checks_left?: number;
    commit?: string;
    /** The task whose merge broke that check. */
    repairing?: string | null;
    state?: "running" | "repairing" | "done";
    /** Whose check runs, or is red. */
    task?: string | null;
  } | null;
  /** When it ended. */
  finished_at?: string | null;
  goal?: GoalSummary;
  /** Commit after the last merge. */
  head?: string | null;
  /** The pause that keeps new tasks from starting; null when none does. */
  held_by?: Pause | null;
  /** r1, r2 … */
  id: string;
  issue?: {
    key?: string;
    number: number;
    url: string;
  } | null;
  /** Of `ez do --each`, once its items are listed. */
  items?: {
    /** It has stopped before its judgement, and takes a follow-up `without_agents`. */
    can_be_closed?: boolean;
    /** What the first agent has cost for each item that it did. */
    first_price_microusd?: number | null;
    /** Without those that wait to be merged. */
    left: number;
    total: number;
  };
  /** What was asked for. Absent for a goal or a written workflow. */
  job?: {
    /** Anybody may have written the request. */
    from_outside?: boolean;
    /** change, review, apply, setup or preview. */
    kind?: string;
  };
  job_progress?: JobProgress | null;
  labels?: Labels;
  /** Only where one run is asked for; null when none of its changes waits to land. */
  merge_queue?: MergeQueue | null;
  /** Moves from one version of the workflow to another, oldest first. */
  migrations?: Array<{
    at?: string;
    by?: string;
    from?: number;
    to?: number;
  }>;
  namespace: string;
  /** Work of it is flagged, and waits for a person. Absent otherwise. */
  needs_review?: boolean;
  /** The newest 50, oldest first. */
  outages?: Array<Outage>;
  /** The run and its task that started this one. */
  parent?: {
    run?: string;
    task?: string;
  } | null;
  priority?: Priority;
  progress?: {
    /** Succeeded or skipped. */
    done: number;
    /** Without unused tasks. */
    total: number;
  };
  /** As the run last recorded them. */
  pull_requests?: Array<{
    number: number;
    repository: string;
    /** open, merged or closed. */
    state: string;
    url: string;
  }>;
  repository?: string | null;
  /** Set aside for what is under way. */
  reserved_microusd?: number;
  resumed_from?: string | null;
  /** Its compensations, when it failed and is or was rolled back. */
  rollback?: {
    /** How many of them have begun. */
    begun?: number;
    state?: "under_way" | "done" | "incomplete";
    /** Compensations in the order in which they run. */
    tasks?: Array<string>;
  } | null;
  /** The schedule that started it. */
  schedule?: string | null;
  /** The instant that its schedule started it for. */
  scheduled_at?: string | null;
  /** In lists: agents that seem stuck. */
  silent?: Array<{
    reason: string;
    task: string;
  }>;
  started_by?: string;
  /** queued: it waits for a place under the concurrency key of its workflow. */
  state: "running" | "paused" | "queued" | "succeeded" | "failed" | "cancelled";
  /** The list price of what subscriptions included; no part of the cost. */
  subscription_microusd?: number;
  /** One line of plain text. */
  title?: string | null;
  /** The part of the cost that is an upper bound: calls and agents that were lost. */
  unconfirmed_microusd?: number;
  version: number;
  /** Absent when there is none. */
  waiting_for?: Array<Outage>;
  waiting_for_person?: number;
  /** It waits for review or CI on the forge. */
  waiting_for_review?: boolean;
  /** Which of cost and deadline have passed the workflow's warn_at. */
  warnings?: Array<"cost" | "deadline">;
  workflow: string;
};

export type RunArtifact = Artifact & {
  task: string;
};

export type RunCheck = {
  /** The work; the second parent of its merge. Null when a person settled a conflict on its branch. */
  commit: string | null;
  /** As that of a task. */
  final_check?: Record<string, unknown> | null;
  /** Whether the check `passed` on the merged tree; null when none ran there. */
  merge_check?: Record<string, unknown> | null;
  /** The run's branch after the merge; empty before it. */
  merged_head: string;
  /** Only of a goal: the state of the requirement whose id is `task`. `merged_head` is the goal's last commit. */
  requirement?: string;
  /** Its key, for example `build.3`. */
  task: string;
  /** As its agent had it for the merge, with fence 0; `merge.verify` is the check, null without one. */
  work: WorkItem;
};

export type RunFull = Run & {
  inputs?: Record<string, unknown>;
  /** What the workflow's `outputs` gave when the run had succeeded. */
  outputs?: Record<string, unknown> | null;
  /** Signals that no task has taken yet, oldest first. */
  signals?: Array<{
    /** Of the payload. */
    bytes?: number;
    id?: string | null;
    name?: string;
    sent_at?: string;
    sent_by?: string;
  }>;
  tasks?: Array<Task>;
  /** Null where no task can change a repository. */
  verdict?: Verdict | null;
};

export type Said = {
  at: string;
  attempt: number;
  by: string;
  heard?: boolean;
  kind: "tell" | "question" | "answer" | "take" | "command" | "back";
  number: number;
  text: string;
};

export type Schedule = {
  /** The cron expression, or @every and a duration. */
  cadence: string;
  catch_up_ms?: number;
  comment?: string | null;
  created_at?: string;
  /** What became of its last ticks, newest first, at most 20. */
  events: Array<{
    /** When it was dealt with. */
    at?: string;
    cause?: "tick" | "backfill" | "trigger";
    instant?: string;
    outcome?: "started" | "skipped" | "queued" | "missed" | "failed";
    run?: string | null;
    text?: string | null;
  }>;
  /** The run could not start. */
  failed?: number;
  inputs?: Record<string, unknown>;
  jitter_ms?: number;
  /** Its runs that are live, at most 100. */
  live: Array<string>;
  /** Nobody was there at the time; a later one ran for them. */
  missed?: number;
  name: string;
  namespace: string;
  /** The next instants in its zone, at most five; none while it is paused. */
  next: Array<string>;
  overlap: "skip" | "queue" | "allow";
  /** null: the workflow's. */
  priority?: string | null;
  /** Ticks that wait for them. */
  queued?: number;
  /** Grows with each change. */
  revision?: number;
  /** Why it does what it does, in one sentence. */
  says: string;
  set_by?: string;
  /** A run of it was live. */
  skipped?: number;
  started?: number;
  /** stalled: its zone cannot be read. */
  state: "active" | "paused" | "stalled";
  updated_at?: string;
  /** null: the newest at each tick. */
  version?: number | null;
  workflow: string;
  zone: string;
};

export type SearchAuditAnswer = {
  items: Array<{
    action: string;
    address: string;
    at: string;
    decision: string;
    details?: Record<string, unknown>;
    hash: string;
    /** In a cluster, the member that recorded it. */
    member?: string;
    namespace: string;
    principal: string;
    reason: string;
    request_id: string;
    resource: string;
    seq: number;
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
  updated_at: string | null;
  version: number | null;
};

export type SendSignalBody = {
  /** Of this signal, so that it can be sent again safely. */
  id?: string;
  /** Any JSON, at most 16 KiB; null when absent. */
  payload?: unknown;
};

export type SetAccountBody = {
  disabled?: boolean;
  /** FORGE:LOGIN. Runs that these ask for at issues are the account's. */
  forge_logins?: Array<string>;
  /** ROLE or ROLE@NAMESPACE. */
  roles?: Array<string>;
};

export type SetAsideEdit = {
  edit: "set_aside";
  id: string;
  reason: string;
  /** No script can tell whether it holds. */
  cannot_be_checked?: boolean;
};

export type SetDesignEdit = {
  edit: "set_design";
  /** One line: language, framework, database, test runner. */
  stack?: string;
  /** Markdown that is added to DESIGN.md: data model, interfaces, layout, conventions. */
  text?: string;
  /** Set by ez, when a goal goes on in a new run: what use_starter has left. */
  starter?: Record<string, unknown>;
  /** People sign in over HTTP. It needs `access`. */
  accounts?: boolean;
  /** Who may call each route and page. It is added to DESIGN.md. ez adds the requirement `access`, which tries them all and needs no task. Later calls give the roles and new routes. */
  access?: {
    /** Roles within a team or organization, lowest first; the last is its founder's. */
    tenant_roles?: Array<string>;
    /** Roles above an ordinary user on the whole site, lowest first. */
    site_roles?: Array<string>;
    /** By rule, routes such as "GET /orgs/:org/tasks/:task", each parameter named after its kind of record. Rules: public (also sign-out, and pages that answer visitors with 200); signed (by a token, API key or webhook signature); user (anybody signed in, on their own data); own (only the user whose record it names); a role (or a higher one); or joined, as own|admin. */
    routes: Record<string, Array<string>>;
  };
  /** Only for the skeleton: the YAML of .ez/environment.yaml. */
  environment?: string;
};

export type SetLogLevelAnswer = {
  level?: "debug" | "info" | "warning" | "error" | "off";
};

export type SetLogLevelBody = {
  level: "debug" | "info" | "warning" | "error" | "off";
};

export type SetNamespaceBody = {
  /** Tasks that run at the same time; 0: no limit. */
  max_running?: number;
  /** Its share of busy agents, against the weights of the others. */
  weight?: number;
};

export type SetScheduleBody = {
  /** A tick that was missed runs once, when it is not older; absent: a year. */
  catch_up_ms?: number;
  comment?: string;
  /** Minute, hour, day of month, month, day of week; or @hourly, @daily, @midnight, @weekly, @monthly, @yearly, @annually. One of cron and every_ms. */
  cron?: string;
  /** Ticks at the multiples of this time since 1970-01-01T00:00Z. */
  every_ms?: number;
  inputs?: Record<string, unknown>;
  /** Each run starts up to so much later. */
  jitter_ms?: number;
  /** What a tick does while a run of the schedule is live. */
  overlap?: "skip" | "queue" | "allow";
  /** Only answer with the next instants. */
  preview?: boolean;
  priority?: Priority;
  /** Always this version; absent: the newest at each tick. */
  version?: number;
  /** What it starts. */
  workflow: string;
  /** The time zone of cron, by its name in tzdata. */
  zone?: string;
};

export type SetSecretBody = {
  /** Instead of a value: 256 random bits. */
  random?: boolean;
  /** Text of 6 to 32768 bytes. */
  value?: string;
};

export type SetSpendingLimitAnswer = {
  items: Array<SpendingLimit>;
  next_cursor: string | null;
};

export type SetSpendingLimitBody = {
  /** An MCP client, or * for all of the person's together. Empty: all runs of the person. */
  client?: string;
  limit_microusd?: number;
  /** Whole hours, at most 31 days. */
  period_ms?: number;
  /** A principal, or * for each person. Left out: the caller. */
  person?: string;
  remove?: boolean;
};

export type SetStartingScoresAnswer = {
  items?: Array<Record<string, unknown>>;
  next_cursor?: null;
};

export type SetStartingScoresBody = {
  agents: Array<{
    /** type/model, or a type for its first model. */
    agent: string;
    /** The mean of a task. */
    cost_microusd?: number;
    solved: number;
    tasks: number;
    /** The mean of a task. */
    time_ms?: number;
  }>;
  /** Names the comparison. Repeating an agent's latest one changes nothing. */
  id: string;
};

export type SetTriggerBody = {
  forge?: ForgeSource;
  /** Texts with ${{ }} over `message`. */
  inputs?: Record<string, string>;
  paused?: boolean;
  /** A topic or a pattern. */
  topic?: string;
  /** 0: the newest. */
  version?: number;
  /** An expression over `message`; a message for which it is false is passed over. */
  when?: string;
  workflow: string;
};

export type SettleDeliveriesAnswer = {
  results: Array<{
    error?: {
      code: string;
      message: string;
    };
    ok: boolean;
    tag: string;
  }>;
};

export type SettleDeliveriesBody = {
  /** Done. */
  ack?: Array<string>;
  /** Becomes a dead letter now. */
  bury?: Array<{
    reason?: string;
    tag: string;
  }>;
  /** Is kept longer. */
  extend?: Array<{
    /** From now. */
    lease_ms: number;
    tag: string;
  }>;
  /** Comes again; after the last delivery it becomes a dead letter. */
  nack?: Array<{
    /** Not again before this. */
    delay_ms?: number;
    reason?: string;
    tag: string;
  }>;
};

export type ShowCallerAnswer = {
  credential: string;
  groups: Array<string>;
  /** Where `ez` works unless told: the only namespace of the caller's roles, or default. */
  home_namespace?: string;
  kind: string;
  name: string;
  namespace: string;
  permissions: Array<string>;
  principal: string;
  roles: Array<string>;
  scopes: Array<string>;
  second_factor_at: string | null;
  with_second_factor: Array<string>;
};

export type ShowOwnAccountAnswer = {
  account?: Account;
  /** The MCP clients that you have allowed, if any. */
  clients?: Array<{
    address: string;
    ends_at: string;
    id: string;
    name: string;
  }>;
  passkeys?: Array<{
    created_at: string;
    id: string;
    label: string;
  }>;
  principal: string;
  recovery_codes_left?: number;
  second_factor_at?: string;
  sessions?: Array<{
    address: string;
    created_at: string;
    current: boolean;
    ends_at: string;
    id: string;
    method: string;
  }>;
};

export type ShowSignInWaysAnswer = {
  /** /v1/signin/device works without a provider. */
  confirms_terminals?: boolean;
  local: boolean;
  providers: Array<{
    mfa: boolean;
    name: string;
    title: string;
  }>;
};

export type SignIn = {
  expires_in_s?: number;
  principal?: string;
  refresh_token?: string;
  state: "signed_in" | "needs_code" | "pending" | "slow_down";
  /** A bearer token. The console gets a cookie instead. */
  token?: string;
};

export type SignInByInvitationBody = {
  invitation: string;
  /** At least 12 characters. */
  password: string;
};

export type SignInByPasswordBody = {
  code?: string;
  name: string;
  password: string;
};

export type SignSelfOutBody = {
  everywhere?: boolean;
};

export type SignalSent = {
  /** This id was counted before; nothing happened. */
  repeated: boolean;
  run: string;
  signal: string;
  /** Who took it; null: it is kept. */
  task: string | null;
};

export type SpendingLimit = {
  /** An MCP client, or * for all of the person's together. Empty: all runs of the person. */
  client?: string;
  limit_microusd?: number;
  /** Whole hours, at most 31 days. */
  period_ms?: number;
  /** A principal, or * for each person. Left out: the caller. */
  person?: string;
  reserved_microusd?: number;
  /** Money and list price. Of a limit for each person: the caller's. */
  spent_microusd?: number;
};

export type StartBackupBody = {
  /** Read and upload everything again. */
  full?: boolean;
  /** How many requested backups stay. */
  keep?: number;
  /** Encrypts the backup. */
  key?: string;
  /** An absolute folder on the server, or `s3://BUCKET/PREFIX`. */
  location?: string;
};

export type StartBatchBody = {
  action: "cancel" | "pause" | "resume" | "retry" | "signal";
  comment?: string;
  /** May be absent when where says something. */
  filter?: string;
  /** Of the signal: it counts once for each run. */
  id?: string;
  /** Of the signal: any JSON, at most 16 KiB. */
  payload?: unknown;
  preview?: boolean;
  /** Of the action signal: its name. */
  signal?: string;
  /** Only runs that match all of this; the names and meanings of the parameters of GET /v1/runs. */
  where?: {
    created_before?: string;
    created_from?: string;
    error?: string;
    finished_before?: string;
    finished_from?: string;
    label?: Labels;
    started_by?: string;
    state?: string;
    text?: string;
    workflow?: string;
  };
};

export type StartGoalAnswer = {
  agent?: string;
  budget_microusd?: number;
  created: boolean;
  /** What was not understood in the files, with path and line. */
  notes: Array<string>;
  /** Empty in a dry run. */
  run: string;
  /** Of a dry run, like the next three: the workflow. */
  source?: string;
  verify?: string;
};

export type StartGoalBody = {
  /** The type, or type/model, that plans; absent: the first that a worker can run. */
  agent?: string;
  /** Those that do the work; absent: the planner's. */
  agents?: Array<string>;
  /** Chooses the defaults. A person follows the job, a detached one answers later, and an unattended command asks nobody. */
  asker?: "program" | "person" | "detached" | "unattended";
  /** Dollars. */
  cost_budget?: number;
  /** Such as 24h. */
  deadline?: string;
  /** What is wanted; at most 256 KiB. May be left out with files. */
  description?: string;
  /** Starts nothing, and returns the workflow. */
  dry_run?: boolean;
  /** Specifications by their path in the repository, .ez/requirements.md too. */
  files?: Record<string, string>;
  found?: FoundByClient;
  /** More hosts for the agents; with `none`, not the package registries. */
  network?: Array<string>;
  pull_request?: boolean;
  /** A path on the server, or an address. It needs a commit. */
  repository: string;
  /** A reviewer probes changes to code. */
  review?: boolean;
  /** Its agent type; absent: the author's. */
  reviewer?: string;
  /** The project's tests. */
  suite?: string;
  /** Runs no check, even if the project has tests. */
  unchecked?: boolean;
  /** Includes uncommitted changes. */
  with_changes?: boolean;
  /** The planner's defaults and its plan need no person. */
  yes?: boolean;
};

export type StartJobBody = {
  /** Starts a new run although an equal one has just ended. */
  again?: boolean;
  /** A type, or type/model; absent: the first that a worker can run. */
  agent?: string;
  /** Starts a new run even while an equal one is live. */
  anew?: boolean;
  /** Chooses the defaults. A person follows the job, a detached one answers later, and an unattended command asks nobody. */
  asker?: "program" | "person" | "detached" | "unattended";
  /** In place of tasks: reviews a change of a repository on the server, as `ez review` does. If no file differs, the answer has no run. */
  change?: {
    /** What the change is meant to do; absent: its commit messages. */
    request?: string;
    /** A branch, a commit or a range; absent: the current branch with its uncommitted changes. */
    target?: string;
  };
  /** Dollars. Absent: 3 for a review or a set-up, 10 for an issue, no limit for the tasks of a detached or unattended asker, and otherwise 20. */
  cost_budget?: number;
  /** Starts nothing, and returns the workflow. */
  dry_run?: boolean;
  /** With one task: a command that lists the items that are left, as in `ez do --each`. */
  each?: string;
  /** Stored artifacts, which the agents find in /ez/files. */
  files?: Array<{
    name: string;
    sha256: string;
  }>;
  /** Where the workflow, once saved, looks for those files. */
  files_folder?: string;
  /** In place of tasks: the key of a finding of the latest review of a change that is checked out in the repository. */
  fixes?: string;
  found?: FoundByClient;
  /** In place of tasks. */
  goal?: string;
  /** More hosts for the agents; with `none`, not the package registries. */
  network?: Array<string>;
  /** With fixes: the review that has the finding. The new run gets it as the label ez/fixes. */
  of_run?: string;
  /** Pushes the branch and opens a pull request. */
  pull_request?: boolean;
  /** A path on the server, or an address. */
  repository: string;
  /** A reviewer probes changes to code. */
  review?: boolean;
  /** Its agent type; absent: the author's. */
  reviewer?: string;
  /** In place of tasks: an agent proposes .ez/environment.yaml, as in `ez env setup`. */
  setup?: {
    hint?: string;
  };
  /** At most 20, with 60,000 bytes of prompts together. */
  tasks?: Array<{
    /** The ids of its dependencies. */
    after?: Array<string>;
    id?: string;
    prompt: string;
    /** An additional check. */
    verify?: string;
  }>;
  /** Runs no check, even if the project has tests. */
  unchecked?: boolean;
  /** The check; absent: the tests found in the working tree. Required without one. */
  verify?: string;
  /** In place of tasks, with dry_run and found: the workflow for a trigger on issues or tickets. */
  watch?: {
    /** Whose reviews of an issue's pull request count. */
    allow?: Array<string>;
    /** It reviews pull requests instead. */
    pull_requests?: boolean;
    /** Its name. */
    workflow: string;
  };
  /** Includes uncommitted changes. */
  with_changes?: boolean;
};

export type StartRunBody = {
  /** A type or type/model that does all tasks with a prompt. */
  agent?: string;
  /** Dollars. More than the workflow's needs budget.raise. */
  cost_budget?: number;
  /** Such as 24h. Later than the workflow's needs budget.raise. */
  deadline?: string;
  idempotency_key?: string;
  /** By name; at most 4 MiB. */
  inputs?: Record<string, unknown>;
  labels?: Labels;
  /** Default: that of the request. */
  namespace?: string;
  optimizer?: "ml-agent-selector";
  priority?: Priority;
  /** 0 or absent: the newest. */
  version?: number;
  /** What is changed in the repository's working tree and not committed becomes part of the run, on its own branch. */
  with_changes?: boolean;
  /** Name of the workflow. */
  workflow: string;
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
  /** false: an earlier request with the same idempotency key started it. */
  created: boolean;
  run: string;
};

export type StartedJob = {
  agent?: string;
  budget_microusd?: number;
  created: boolean;
  notes?: Array<string>;
  /** Absent in a dry run. */
  run?: string;
  /** Of a dry run: the workflow. */
  source?: string;
  /** Empty when no tests were found. */
  verify?: string;
};

export type Status = {
  agents?: Record<string, number>;
  /** As /v1/alerts has them. */
  alerts?: Array<Record<string, unknown>>;
  data_dir?: string;
  event_streams?: number;
  leading: boolean;
  log?: Record<string, number>;
  /** Now. */
  now?: string | null;
  problem?: string | null;
  ready: boolean;
  runs?: Record<string, number>;
  /** When. */
  started_at?: string | null;
  storage?: Record<string, number>;
  tasks?: Record<string, number>;
  /** Backends: name, type, problem, sent, dropped, queued_bytes. */
  telemetry?: Array<Record<string, unknown>>;
  uptime_ms?: number;
  version: string;
};

export type StepUpByCodeBody = {
  code: string;
};

export type StopPreviewsBody = {
  /** Only the previews of this task. */
  task?: string;
};

export type Stored = {
  /** SHA-256 in 64 lower-case hexadecimal digits. */
  sha256: string;
  size: number;
};

export type StrikeRequirementEdit = {
  edit: "strike_requirement";
  id: string;
};

export type SyncMirrorAnswer = {
  probe_found: boolean;
};

export type SyncMirrorBody = {
  /** Digits. A caller that has created mirrors/.probe-DIGITS learns whether it shares that folder. */
  probe?: string;
  repository: string;
};

export type TakeDeliveriesAnswer = {
  deliveries: Array<Delivery>;
};

export type TakeDeliveriesBody = {
  /** The group; default unless given. Made when it is new. */
  group?: string;
  /** 30000 unless given. */
  lease_ms?: number;
  max?: number;
  wait_ms?: number;
};

export type TakeForgeTrialStepAnswer = {
  has_comment?: boolean;
  has_status?: boolean;
  issue?: string;
  problem?: string;
  pull_request?: string;
};

export type TakeForgeTrialStepBody = {
  /** Of its label and branch: ez-try- and eight hexadecimal digits. */
  name: string;
  repository: string;
  step: "begin" | "look" | "end";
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
  agent?: string | null;
  agent_type?: string | null;
  artifacts?: Array<Artifact>;
  attempt: number;
  branch?: string | null;
  changed_files?: number;
  checkpoint?: boolean;
  /** Of a task that starts another workflow: the run that it started last. */
  child?: string | null;
  comment?: string | null;
  commit?: string | null;
  /** The task that it undoes in a rollback; absent: none. */
  compensates?: string;
  conflict?: string | null;
  decided_by?: string | null;
  dependencies?: Array<string>;
  duration_ms?: number | null;
  /** What went wrong. */
  error?: {
    code?: string;
    message?: string;
  } | null;
  /** What its checks said. */
  evidence?: Record<string, unknown>;
  /** What its check said on the run's final tree: commit, passed, broken_by, waived_by, superseded_by. */
  final_check?: Record<string, unknown>;
  /** Of the last attempt that failed: what the next one is told. */
  findings?: string | null;
  /** When it ended. */
  finished_at?: string | null;
  group?: string | null;
  /** build, or convert.3 for an instance. */
  id: string;
  instances?: number | null;
  /** Of an instance. */
  item?: unknown;
  /** What its attempts were given by the knowledge graph. */
  knowledge?: Array<{
    attempt: number;
    given: Array<string>;
  }>;
  /** In a goal: what people read in place of its id. */
  label?: string;
  max_attempts?: number;
  /** What its check said when it landed: passed, commit, tree, batch, log, cached, settled. */
  merge_check?: Record<string, unknown>;
  merged_head?: string | null;
  /** What a person is asked. */
  message?: string;
  name?: string;
  /** When its timer is due. */
  next_at?: string | null;
  /** JSON; null when there is none or it is kept as output_sha256. */
  output?: unknown;
  output_sha256?: string | null;
  /** Who is asked when it needs a decision. */
  owner?: string | null;
  remarks?: Array<Remark>;
  resolver?: Resolution | null;
  /** When it first could run. */
  scheduled_at?: string | null;
  /** Taken over from an earlier run. */
  seeded?: boolean;
  /** Of a task whose agent is chosen. */
  selection?: {
    agent?: string | null;
    /** Of an auction, after the award. */
    bids?: Array<{
      agent?: string;
      chance_percent?: number;
      price_microusd?: number;
      time_ms?: number;
    }>;
    /** On the untouched tree: red, green, unknown or none. */
    check?: string | null;
    choices?: Array<{
      agents?: Array<{
        accepted_percent?: number | null;
        agent?: string;
        chosen?: boolean;
        confidence_percent?: number | null;
        cost_microusd?: number;
        index_microusd?: number;
        outcome?: string | null;
        solves_percent?: number | null;
        standing?: string;
        time_ms?: number;
      }>;
      attempt?: number | null;
      contract?: {
        agent?: string;
        chance_percent?: number;
        payment_microusd?: number;
        penalty_microusd?: number;
        price_microusd?: number;
        time_ms?: number;
      };
      reason?: string;
      reserve_microusd?: number;
      spent_microusd?: number;
      /** What the outcomes of pull requests had told about the check. */
      trust?: {
        accepts_wrong_percent?: number;
        assumed_percent?: number;
        pull_requests?: number;
      };
    }>;
    text?: string;
  };
  /** Of a task that waits for one: its name. */
  signal?: string;
  /** Of the present attempt. */
  started_at?: string | null;
  state: "waiting" | "approval" | "throttled" | "ready" | "running" | "merge_queued" | "merge_ready" | "merging" | "backoff" | "question" | "conflict" | "paused" | "expanded" | "succeeded" | "failed" | "skipped" | "cancelled" | "timer" | "signal" | "child";
  /** Added by `publish`, and skipped or in a follow-up round that has not begun. */
  unused?: boolean;
  /** Of a task that can change a repository, when it or its run is fetched. */
  verdict?: Verdict;
  waiting_for?: Outage;
};

export type TellTaskAnswer = {
  number: number;
  run: string;
  task: string;
};

export type TellTaskBody = {
  kind?: "tell" | "take" | "command" | "back";
  /** Needed for tell and command. */
  text?: string;
};

export type Topic = {
  /** What lies at brokers, copies of what `ready` counts among it. */
  at_broker: number;
  /** Where its messages are published now: embedded or a broker's name. */
  backend: string;
  bytes: number;
  /** Dead letters. */
  dead: number;
  delayed: number;
  /** Outlived their time. */
  expired: number;
  groups: Array<{
    delayed: number;
    durable: boolean;
    in_flight: number;
    name: string;
    ready: number;
  }>;
  /** Out and not settled, of all groups. */
  in_flight: number;
  namespace: string;
  paused: boolean;
  published: number;
  /** For the slowest group; without a group: kept for the first. */
  ready: number;
  topic: string;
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
  /** Became dead letters. */
  failed: number;
  forge?: ForgeSource;
  /** Its group on the topic. */
  group: string;
  inputs: Record<string, string>;
  last_error?: string;
  name: string;
  namespace: string;
  /** Why the server has paused it. */
  pause_comment?: string;
  paused: boolean;
  /** Messages whose run was there already. */
  repeated: number;
  skipped: number;
  /** Runs. */
  started: number;
  topic: string;
  version: number;
  /** Of a forge: looked_at, problem, refused, last_refused. */
  watch?: Record<string, unknown>;
  when: string;
  workflow: string;
};

export type TriggerScheduleBody = {
  /** The same key starts the same run. */
  idempotency_key?: string;
};

export type UndoApplyAnswer = {
  job: string;
  run: string;
  text: string;
};

export type UndoApplyBody = Record<string, unknown>;

export type UseStarterEdit = {
  edit: "use_starter";
  name: string;
  /** Its optional parts that the product does not need. */
  leave_out?: Array<string>;
  /** Set by ez, from the starter. */
  stack?: string;
  /** Set by ez: the command that formats agents' work. */
  format?: string;
  /** Set by ez: the command that runs one test file. */
  test_file?: string;
  /** Set by ez: the command that joins each builder's check. */
  access_test?: string;
  /** Set by ez: all files that the first commit writes. An empty mode removes one. */
  files?: Array<{
    path: string;
    text: string;
    mode: "" | "100644" | "100755";
  }>;
};

export type ValidateWorkflowAnswer = {
  errors: Array<Mistake>;
  valid: boolean;
};

export type ValidateWorkflowBody = {
  /** The workflow file. */
  source: string;
};

export type Verdict = {
  findings: Array<VerdictFinding>;
  /** The outcome and the summary, as one line. */
  headline: string;
  /** Steps and findings beyond the limits. */
  left_out: number;
  /** Who wrote the deciding tests: author, agent or repository. */
  origin: string | null;
  outcome: "pending" | "checked" | "partly_checked" | "not_checked" | "needs_review" | "failed" | "blocked" | "answered" | "unchanged";
  steps: Array<VerdictStep>;
  summary: string;
};

export type VerdictFinding = {
  /** Reproduces it. */
  command: string | null;
  /** In a review: the lines around the first location. */
  excerpt?: {
    line?: number;
    text?: string;
  };
  /** Of a finding of `ez review` that can be fixed or dismissed. It is the same in the next review. */
  key?: string;
  kind: string;
  /** Its kind, for people. */
  label?: string;
  locations: Array<{
    end_line?: number;
    file?: string;
    line?: number;
  }>;
  /** A reviewer's script, which ez ran without and with the change. Its texts may be cut. */
  probe?: {
    after?: {
      output?: string;
      status?: number;
    };
    artifact?: string | null;
    before?: {
      output?: string;
      status?: number;
    };
    dispute?: string | null;
    script?: string;
  } | null;
  severity: "review" | "warning" | "note";
  /** The test or the place, in one short line. */
  subject?: string;
  /** Whose work it is about. */
  task: string | null;
  tests: Array<string>;
  text: string;
};

export type VerdictStep = {
  /** As the workflow has it. */
  command: string | null;
  /** On which it last ran. */
  commit: string | null;
  /** Of a review whose reviewer wrote examples. */
  examples?: {
    failed?: number;
    held?: number;
    withdrawn?: number;
  };
  /** check, requirements, red_before, format, lint, hooks, types, build or review. */
  kind: string;
  /** Why it was not tried, or why its pass does not make the work checked. */
  reason: string | null;
  result: "passed" | "failed" | "not_tried";
  tasks: Array<string>;
  tests: {
    failed?: number;
    passed?: number;
    skipped?: number;
  } | null;
  text: string;
};

export type VerifyAuditAnswer = {
  checkpoint: string;
  findings: Array<{
    file: string;
    line: number;
    seq: number;
    what: string;
  }>;
  intact: boolean;
  /** Members whose records the cluster's chain still lacks. */
  missing_members?: Array<string>;
  public_key: string;
  records: number;
  signed_up_to: number;
};

export type Voter = {
  agent?: string;
  copied?: number;
  lied?: number;
  stalled?: number;
  votes?: number;
  weight_permille?: number;
};

export type WaitingTask = {
  actions: Array<"approve" | "reject" | "answer" | "retry">;
  kind: "approval" | "conflict" | "failure" | "question";
  /** In a goal: what people read in place of the task's id. */
  label?: string;
  namespace: string;
  run: string;
  run_summary: Run;
  started_by: string;
  task: string;
  /** Those of `actions` that need a fresh second factor first. */
  with_second_factor: Array<string>;
  workflow: string;
};

export type WaiveRequirementEdit = {
  edit: "waive_requirement";
  id: string;
  reason: string;
};

export type Why = {
  /** What people read in place of the task's id. */
  label?: string;
  reasons: Array<{
    kind: string;
    text: string;
  }>;
  run: string;
  state: string;
  /** The texts of the reasons, one after the other. */
  summary: string;
  task: string;
};

export type WorkAnswer = {
  accepted: Array<{
    fence: number;
    /** stale: drop it, another attempt counts. */
    status: "accepted" | "duplicate" | "stale";
  }>;
  cancel: Array<Cancelled>;
  tasks: Array<WorkItem>;
};

export type WorkBody = {
  /** Id that registering gave. */
  agent: string;
  /** The agent's other calls that wait for work are answered now. */
  leaving?: boolean;
  results?: Array<Result>;
  /** How long to wait for work. */
  wait_ms?: number;
  /** How many tasks it can take. */
  want?: number;
};

export type WorkItem = {
  agent?: {
    max_tokens?: number;
    max_turns?: number;
    /** Asked instead of the first model of the type. */
    model?: string;
    type?: string;
  };
  /** Globs to keep. */
  artifacts?: Array<string>;
  attempt: number;
  /** The most that the attempt may cost; a result that claims more is a failure. Absent: no limit. */
  budget_microusd?: number;
  /** How the work is judged; absent: by verify alone. */
  checks?: Record<string, unknown>;
  /** Its rules, what was said, and the session to go on with. */
  conversation?: Record<string, unknown>;
  /** By task: state, output or output_blob, artifacts. */
  dependencies?: Record<string, Record<string, unknown>>;
  env?: Record<string, string>;
  /** The task's `environment` as its workflow has it: a map, or `none`. Absent: the repository says it. */
  environment?: unknown;
  /** Fencing token; goes into everything that is said about this work. */
  fence: number;
  files?: Array<File>;
  /** Its role in a goal, and what that role needs. */
  goal?: Record<string, unknown>;
  index?: number;
  inputs?: Record<string, unknown>;
  /** add, omit and text, as in the workflow; mcp_trust: repository and sha256 of a trusted .mcp.json. */
  instructions?: Record<string, unknown>;
  /** Of a for_each instance. */
  item?: unknown;
  /** What was asked for. Absent for a goal or a written workflow. */
  job?: {
    /** Anybody may have written the request. */
    from_outside?: boolean;
    /** change, review, apply, setup or preview. */
    kind?: string;
  };
  kind: "execute" | "merge";
  /** See docs/formats/knowledge.md. */
  knowledge?: "ask" | "report";
  lease: {
    /** Longest silence. */
    heartbeat_ms?: number;
    /** Longest attempt; 0: no limit. */
    start_to_close_ms?: number;
  };
  /** MCP servers by name: command and env, or url and headers; tools, timeout_ms. */
  mcp?: Record<string, Record<string, unknown>>;
  /** Of kind merge: branch, commit, into, message, verify, and resolver where the task has one: agent, run_command, prompt, tries, timeout_ms. With final_check, commit is only checked; green_at is where the search for the cause of a red check begins. For agents that register with merges: changes, trial, checks, hand_back and verdict (docs/reference/worker-api.md). */
  merge?: Record<string, unknown>;
  namespace?: string;
  /** JSON Schema of what a model has to give as its output. */
  output_schema?: Record<string, unknown>;
  /** off, tell or order. */
  overlap?: string;
  /** In place of `environment`, when that only refers to the repository (`from: repository`). */
  project?: unknown;
  prompt?: string | null;
  /** agents, agree, by, compare and timeout_ms of its vote. */
  quorum?: Record<string, unknown>;
  run: string;
  /** Shell script. */
  run_command?: string | null;
  sandbox?: Record<string, unknown>;
  /** name, env and file of each secret that the task names. */
  secrets?: Array<Record<string, unknown>>;
  /** For POST /v1/work/secrets. */
  secrets_key?: string;
  /** The gateway takes the agent's own spans at /v1/traces. */
  takes_spans?: boolean;
  task: string;
  traceparent?: string;
  /** Must pass before the work counts. */
  verify?: string | null;
  workflow?: string;
  workflow_version?: number;
  /** mode none, read or write; repository, base, run_branch, branch; run_head: of the run branch after the last merge, or empty; run_created_ms tells runs of one number apart; key opens /v1/work/repository; repositories: the folders that the task may change. */
  workspace?: Record<string, unknown>;
};

export type Workflow = {
  description?: string;
  name: string;
  namespace: string;
  /** When. */
  registered_at?: string | null;
  /** How many. */
  tasks?: number;
  version: number;
};

export type WorkflowFull = Workflow & {
  /** Canonical form, every default written out. */
  definition?: Record<string, unknown>;
  files?: Array<File>;
  newest_version?: number;
  source?: string;
};

export type WorkflowProblem = Problem & {
  errors?: Array<Mistake>;
};
