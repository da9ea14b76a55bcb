// What became of a check, from the server's record alone: a task can print anything into its log.
import type { Check, Failure, Task } from "../api/types";
import type { Tone } from "../ui/state";

export interface Verdict {
  tone: Tone;
  words: string;
  ran: boolean;
}

const UNDER_WAY = new Set(["running", "merge_queued", "merge_ready", "merging"]);

export function verdictOfAttempt(check: Check, error: Failure | null): Verdict {
  if (!check.work.verify) return { tone: "idle", words: "No check", ran: false };
  if (error?.code === "VERIFY_FAILED") return { tone: "bad", words: "Check failed", ran: true };
  if (error?.code === "REVIEW_NEEDED") return { tone: "ask", words: "The check leaves doubts", ran: true };
  return { tone: "idle", words: "No verdict on the merged tree", ran: false };
}

export function verdictOfTask(check: Check, task: Pick<Task, "state" | "error">): Verdict {
  if (check.work.verify && UNDER_WAY.has(task.state)) return { tone: "run", words: "No verdict yet", ran: false };
  if (task.state !== "succeeded") return verdictOfAttempt(check, task.error);
  return check.merge_check?.passed === true ? { tone: "good", words: "Check passed on the merged tree", ran: true } : verdictOfAttempt(check, null);
}
