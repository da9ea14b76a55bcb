// What the API answers, as far as the console reads it; /openapi.json has all of it.
import type { WorkFinding } from "./review";

export type RunState = "running" | "paused" | "queued" | "succeeded" | "failed" | "cancelled";
export type TaskState =
  | "waiting" | "approval" | "throttled" | "ready" | "running" | "merge_queued" | "merge_ready" | "merging" | "backoff"
  | "conflict" | "paused" | "expanded" | "succeeded" | "failed" | "skipped" | "cancelled" | "timer" | "signal" | "child" | "question";

export type Json = null | boolean | number | string | Json[] | { [key: string]: Json };

export interface Failure {
  code: string;
  message: string;
}
export interface Page<T> {
  items: T[];
  next_cursor: string | null;
}
export interface Artifact {
  name: string;
  sha256: string;
  size: number;
}
export interface RunArtifact extends Artifact {
  task: string;
}
export interface Pause {
  kind: "workflow" | "agent_type" | "namespace";
  namespace?: string | null;
  name: string;
  by: string;
  comment?: string | null;
  since: string | null;
}

export interface PullRequest {
  url: string;
  number: number;
  repository: string;
  state: "open" | "merged" | "closed";
}

// Trouble outside the work, for which a run waits or has waited.
export interface Outage {
  cause: string;
  what: string; // completes "waits for"
  message: string;
  since: string;
  ended_at: string | null;
  waited_ms: number;
  until: string | null; // the next try
  reset_known: boolean;
  after_deadline: boolean;
  needs_person: boolean;
  text: string;
}

// In lists, entries of finished runs leave out what only the full record has.
export interface Run {
  id: string;
  namespace: string;
  workflow: string;
  version: number;
  state: RunState;
  title: string | null;
  issue: { url: string; number: number; key?: string } | null;
  pull_requests: PullRequest[];
  waiting_for_review: boolean;
  needs_review?: boolean;
  job?: { kind: string };
  progress: { done: number; total: number };
  labels?: Record<string, string>;
  priority?: string;
  created_at?: string | null;
  finished_at?: string | null;
  duration_ms?: number | null;
  deadline_at?: string | null;
  cost_microusd?: number;
  unconfirmed_microusd?: number; // a part of the cost
  subscription_microusd?: number;
  budget_microusd?: number | null;
  reserved_microusd?: number;
  counts?: Record<string, number>;
  waiting_for_person?: number;
  repository?: string | null;
  branch?: string | null;
  head?: string | null;
  error?: Failure | null;
  started_by?: string;
  parent?: { run: string; task: string } | null;
  schedule?: string | null;
  resumed_from?: string | null;
  concurrency_key?: string | null;
  held_by?: Pause | null;
  waiting_for?: Outage[];
  outages?: Outage[];
  goal?: { requirements: number; holding: number; unmet: number; rounds: number; stop: string | null; shortfall: string | null };
}
export interface Resolution {
  agent_type: string;
  tries: { number: number; error: Failure | null }[];
}
export interface Task {
  id: string;
  name: string;
  label?: string; // in a goal
  state: TaskState;
  waiting_for?: Outage;
  attempt: number;
  max_attempts?: number;
  dependencies: string[];
  agent_type: string | null;
  agent: string | null;
  scheduled_at: string | null;
  started_at: string | null;
  finished_at: string | null;
  duration_ms: number | null;
  next_at: string | null;
  output: Json;
  output_sha256: string | null;
  artifacts: Artifact[];
  error: Failure | null;
  seeded?: boolean;
  unused?: boolean;
  branch: string | null;
  commit: string | null;
  merged_head: string | null;
  merge_check?: MergeCheck;
  verdict?: Verdict;
  evidence?: Json;
  changed_files: number;
  conflict: string | null;
  resolver: Resolution | null;
  decided_by: string | null;
  comment: string | null;
  group: string | null;
  instances: number | null;
  item: Json;
  message?: string;
  child?: string | null;
  signal?: string;
  compensates?: string;
}
export interface MergeCheck {
  passed?: boolean;
  batch?: number;
  log?: string;
}
export interface MergeQueueEntry {
  position: number | null;
  run: string | null;
  task: string | null;
  status: "waiting" | "batch" | "trial" | "passed" | "landing" | "suspected" | "failed" | "alone" | "merging" | "paused";
  text: string;
  batch: number | null;
  log: string | null;
  expected_wait: string;
}
export interface FullRun extends Run {
  verdict?: Verdict | null;
  merge_queue?: { summary: string; changes: MergeQueueEntry[] } | null;
  inputs: Record<string, Json>;
  outputs: Json;
  tasks: Task[];
}
export interface Attempt {
  number: number;
  agent: string | null;
  started_at: string | null;
  finished_at: string | null;
  state: string;
  exit_code: number | null;
  error: Failure | null;
}
export interface Step {
  result: "passed" | "failed" | "not_tried";
  text: string;
}
export interface Verdict {
  outcome: "pending" | "checked" | "partly_checked" | "not_checked" | "needs_review" | "failed" | "blocked" | "answered" | "unchanged";
  headline: string;
  steps: Step[];
  findings: WorkFinding[];
  left_out: number;
}
export interface Approval {
  run: string;
  task: string;
  kind: "approval" | "conflict" | "failure";
  message: string;
  role: string;
  workflow: string;
  conflict: string | null;
  resolver: Resolution | null;
  error: Failure | null;
}
export interface Why {
  summary: string;
  reasons: { kind: string; text: string }[];
}
export interface CostLine {
  task?: string | null;
  agent?: string | null;
  namespace?: string | null;
  provider: string;
  model: string;
  key: string;
  source: "gateway" | "agent" | "unsettled" | "child" | "subscription" | "extra_usage";
  subscription_microusd?: number;
  replayed?: boolean;
  calls: number;
  failed_calls: number;
  input_tokens: number;
  cache_read_tokens: number;
  cache_write_tokens: number;
  output_tokens: number;
  cost_microusd: number;
}
export interface Costs {
  budget_microusd?: number | null;
  reserved_microusd?: number;
  unsettled_microusd?: number;
  subscription_microusd?: number;
  calls: number;
  failed_calls: number;
  input_tokens: number;
  cache_read_tokens: number;
  output_tokens: number;
  cost_microusd: number;
  items: CostLine[];
}
export interface Agent {
  id: string;
  name: string;
  type: string;
  capabilities: string[];
  capacity: number;
  running: number;
  completed: number;
  failed: number;
  registered_at: string | null;
  state: "idle" | "working" | "full";
  held_by?: Pause | null;
}
export interface Status {
  version: string;
  uptime_ms: number;
  ready: boolean;
  problem: string | null;
  runs: { live: number; started: number; finished: number };
  tasks: { ready: number; leased: number };
  agents: { registered: number };
}
export interface FileChange {
  path: string;
  old_path: string | null;
  status: string;
  binary: boolean;
  added: number;
  removed: number;
  patch: string | null;
  blob: string | null;
}
export interface Changes {
  from: string | null;
  to: string | null;
  merged: boolean;
  added: number;
  removed: number;
  files: FileChange[];
  more_files: number;
}
export interface WorkflowInput {
  name: string;
  type: "string" | "int" | "number" | "bool" | "list" | "map" | "git";
  description?: string;
  default?: Json; // absent: it has to be given
}
export interface Workflow {
  name: string;
  namespace: string;
  version: number;
  description?: string;
  registered_at?: string | null;
  tasks?: number;
  source?: string;
  definition?: { inputs?: WorkflowInput[]; tasks?: { prompt?: string }[] };
}
export interface Topic {
  topic: string;
  ready: number;
  delayed: number;
  in_flight: number;
  bytes: number;
  published: number;
  dead: number;
  paused: boolean;
  backend: string;
  groups: { name: string; ready: number; in_flight: number }[];
}
export interface DeadLetter {
  number: number;
  topic: string;
  group: string;
  attempts: number;
  died_at: string;
  reason: string;
  history: { at: string; reason: string }[];
  message: { id: string; key?: string; payload?: string; payload_base64?: string; headers?: Record<string, string> };
}
export interface Schedule {
  name: string;
  workflow: string;
  cadence: string;
  zone: string;
  state: "active" | "paused" | "stalled";
  says: string;
  next: string[];
  live: string[];
  started: number;
  missed: number;
  failed: number;
  comment?: string | null;
}
export interface Namespace {
  name: string;
  weight: number;
  max_running: number | null;
  runs: number;
  ready: number;
  running: number;
  paused?: boolean;
}
export interface Plan {
  name: string;
  source: string;
  summary: string;
  planner: string;
  planning_cost_microusd: number;
  estimate: {
    cost_low_microusd: number;
    cost_high_microusd: number;
    minutes: number;
    tasks: { task: string; agent: string; cost_microusd: number | null; minutes: number }[];
  };
}
export interface Alert {
  name: string;
  state: "pending" | "firing" | "silenced";
  since: string;
  labels: Record<string, string>;
  summary: string;
}
export interface Alerts {
  alerts: Alert[];
  silences: { id: number; labels: Record<string, string>; until: string; by: string; comment: string }[];
}
export interface AgentQuestion {
  run: string;
  workflow: string;
  task: string;
  number: number;
  text: string;
  choices: string[];
  default: string | null;
  due_at: string | null;
}
export type Awaited = (Approval | (AgentQuestion & { kind: "question" })) & { label?: string; run_summary: Run; actions: string[] };
export interface Trigger {
  name: string;
  topic: string;
  workflow: string;
  paused: boolean;
  started: number;
  failed: number;
  last_error?: string;
  forge?: { repository: string; tracker?: string; state?: string; label?: string; assignee?: string; on?: string; cron?: string };
  watch?: { looked_at?: string; problem?: string | null; last_refused?: string } | null;
}
export interface Forge {
  name: string;
  type: string;
  url: string;
  webhook: boolean;
}
export interface Finding {
  kind: string;
  name: string;
  level: "down" | "alive" | "ready" | "useful";
  problem: string | null;
  remedy: string;
  since: string;
}
