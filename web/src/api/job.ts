// GET /v1/jobs: the one view of a job, which the terminal shows too.
export interface JobStep {
  name: string;
  state: "waiting" | "running" | "done" | "failed";
  text: string;
  since: string | null;
}
export interface JobProgress {
  phase: string;
  doing: string;
  agent: string;
  steps: JobStep[];
  draft: { files: number; added: number; removed: number } | null;
  unread_messages: number;
}
export interface ApplyState {
  phase: "checking" | "resolving" | "applied" | "refused" | "needs_consent";
  text: string;
  commit: string | null;
  notes: string[];
  dropped: string[];
  check: string | null;
  at: string;
}
export interface Job {
  id: string;
  run: string;
  runs: string[];
  checks: string[];
  work?: string;
  review?: string;
  shown_status?: "needs_you";
  kind: string;
  title: string | null;
  repository: string;
  status: string;
  note: string;
  question?: string;
  tried?: boolean;
  fixing?: string;
  actions: string[];
  added?: number;
  removed?: number;
  progress?: JobProgress;
  apply?: ApplyState;
  cost_microusd: number;
  today_microusd: number;
  subscription_microusd: number;
  changed_at: string;
}
