// GET /v1/runs/{run}/review.
import type { FileChange, Verdict } from "./types";

export interface Place {
  file: string;
  line?: number;
  end_line?: number;
}
export interface ProbeRun {
  status: number;
  output: string;
}
export interface WorkFinding {
  kind: string;
  severity: "review" | "warning" | "note";
  task: string | null;
  text: string;
  label: string;
  subject: string;
  locations: Place[];
  tests: string[];
  command: string | null;
  probe: { script: string; artifact: string | null; before: ProbeRun; after: ProbeRun; dispute: string | null } | null;
  key?: string;
  excerpt?: { line: number; text: string };
}
// The changes of one task lack these members.
export interface ReviewFile extends FileChange {
  group?: string;
  folded?: boolean;
  task?: string | null;
}
export interface Review {
  kind: string;
  job?: { id: string } | null;
  verdict: Verdict | null;
  heading: string;
  brief: string[];
  request?: string;
  messages?: { from: string; text: string }[];
  draft?: boolean;
  summary: string;
  review_summary: string;
  base: string | null;
  head: string | null;
  since: string | null;
  branch: string | null;
  applied: boolean;
  apply_to: string | null;
  has_product?: boolean;
  added: number;
  removed: number;
  more_files: number;
  waiting: string[];
  authors: string[];
  findings: WorkFinding[];
  files: ReviewFile[];
  actions: string[];
  finding_actions?: string[];
  dismissed?: string[];
}
