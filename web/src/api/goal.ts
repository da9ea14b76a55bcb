// What the API answers about a goal, as far as the console reads it.
import type { Json, Run, TaskState } from "./types";

export type Edit = { edit: string; id?: string } & Record<string, Json>;

export interface Estimate {
  cost_microusd: number;
  cost_low_microusd: number;
  cost_high_microusd: number;
  remaining_ms: number; // with the waits
  wait_ms: number;
  from_this_goal: boolean;
  tasks: number;
  unplanned: number; // open requirements without a task
  sketched: number; // milestones without a plan
  planning: boolean;
  basis: "history" | "usual";
}
export interface Design {
  stack: string;
  text: string | null;
  accounts: boolean;
  environment: string | null;
  access: { routes?: Record<string, string[]> } | null;
}
export interface PlannedRequirement extends Pick<Requirement, "id" | "text" | "how" | "test" | "check" | "proposed_by"> {
  new: boolean;
  was?: string;
  scenarios: string[];
}
export interface Dispute {
  task: string;
  reason: string;
  state: string;
  quote: string | null;
  ruling: string | null;
  diff: string | null;
}
export interface Requirement {
  id: string;
  text: string;
  how: string | null;
  test: string | null;
  proposed_by: "ez" | null;
  disputes?: Dispute[];
  milestone: string | null;
  state: "open" | "holds" | "broken" | "cannot_be_checked" | "waived" | "dropped";
  note: string | null;
  optional: boolean;
  set_aside: boolean;
  being_built?: boolean;
  check: string | null;
  check_rewrites: number;
  example?: "missing" | "passes" | "fails" | "impossible";
  seen_to_fail: { task: string; written_by: string | null; commit: string; held_before: boolean; untried?: boolean } | null;
  verdict: { task: string; commit: string; passed: boolean } | null;
  source: { file: string; line: number } | null;
  tasks: string[];
}
export interface Milestone {
  id: string;
  title: string;
  state: "reached" | "planned" | "sketched";
  requirements: number;
  unmet: number;
}
export interface GoalTask {
  id: string;
  role: "plan" | "approve" | "check" | "work" | "verify" | "record" | "sync" | "tests" | "dispute" | "explore";
  title: string | null;
  label: string;
  state: TaskState;
  outcome: "open" | "done" | "failed" | "dropped";
  blocked: boolean;
  note: string | null;
  prompt: string | null;
  run: string | null;
  verify: string | null;
  agent: string | null;
  size: string | null;
  review: boolean;
  candidates: number;
  budget_microusd: number | null;
  milestone: string | null;
  requirements: string[];
  dependencies: string[];
  replaced_by: string[];
  cost_microusd: number;
  duration_ms: number | null;
}
// What a person has asked for. The goal's description is one without text.
export interface GoalChange {
  number: number;
  text: string | null;
  by: string | null;
  state: "pending" | "proposed" | "accepted" | "rejected" | "failed";
  task: string | null;
  note: string | null;
  summary: string | null;
  lines: string[];
  edits: Edit[] | null;
  design?: Design;
  requirements?: PlannedRequirement[];
  estimate?: Estimate;
}
export interface Goal {
  run: Run;
  description: string;
  agents: string[];
  design: Design | null;
  unapproved?: { task: string; text: string }[];
  exploration?: { notes: string[] } | null;
  requirements: Requirement[];
  milestones: Milestone[];
  tasks: GoalTask[];
  changes: GoalChange[];
  history: { at: string; by: string | null; label: string | null; summary: string | null; lines: string[] }[];
  estimate: Estimate;
  retry_estimate?: Estimate;
  earlier_cost_microusd?: number;
}
export interface Handover {
  has_product: boolean;
  branch_is_behind: boolean;
  merge: { state: "fast_forward" | "clean" | "conflicts" | "applied" | "checked_out" } | null;
  notes: string[];
}
