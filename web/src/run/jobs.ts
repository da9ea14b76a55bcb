// Jobs: what a person asked for, with its follow-ups. Their status stands wherever one of their runs is shown.
import { useEffect } from "preact/hooks";
import { get } from "../api/client";
import type { Job } from "../api/job";
import type { Run } from "../api/types";
import { useFollowed } from "../lib/followed";
import type { Live } from "../lib/live";
import type { Shape, Tone } from "../ui/state";

export interface Look {
  tone: Tone;
  shape?: Shape;
  word: string;
}

const STATUSES: Record<string, Look> = {
  working: { tone: "run", word: "working" },
  needs_you: { tone: "ask", word: "needs you" },
  ready: { tone: "good", word: "ready" },
  applied: { tone: "hold", shape: "merged", word: "applied" },
  failed: { tone: "bad", word: "failed" },
  discarded: { tone: "idle", shape: "stopped", word: "discarded" },
  done: { tone: "good", word: "done" },
};
const MOST = 2000;
const AT_WORK_MS = 1000;

export function lookOfJob(job: Job): Look {
  const look: Look = STATUSES[job.status] ?? { tone: "idle", word: job.status };
  return job.status === "discarded" && job.note.startsWith("cancelled") ? { ...look, word: "cancelled" } : look;
}

// Of `ez do` or `ez review`. A goal's heading tells of its requirements.
export const isOfJob = (run: Run): boolean => run.job?.kind === "change" || run.job?.kind === "review";

export function lookInJob(run: Run, jobs: Job[] | undefined): Look | undefined {
  const job = isOfJob(run) ? jobs?.find((one) => one.runs.includes(run.id)) : undefined;
  if (!job) return undefined;
  if (job.run === run.id || job.review === run.id) return lookOfJob(job);
  return job.runs.indexOf(run.id) < job.runs.indexOf(job.run) ? { tone: "idle", shape: "skipped", word: `continued by ${job.run}` } : undefined;
}

const read = async (query: Record<string, string | number>, signal: AbortSignal): Promise<Job[]> =>
  (await get<{ items: Job[] }>("/v1/jobs", query, signal)).items.map((job) => ({ ...job, status: job.shown_status ?? job.status }));

// An undo, a discard or a commit changes a job and no run, so the stream does not tell of it.
const AT_REST_MS = 4000;
const anyMoves = (jobs: Job[]): boolean => jobs.some(({ status, apply }) => status === "working" || apply?.phase === "checking" || apply?.phase === "resolving");

export const useJobs = (wanted: boolean): Live<Job[]> => useFollowed(wanted ? "jobs" : null, (signal) => read({ limit: MOST }, signal), anyMoves, false, AT_WORK_MS, AT_REST_MS);

export const useOpenJobs = (): Live<Job[]> => useFollowed("open jobs", (signal) => read({ status: "open", limit: MOST }, signal), anyMoves, false, AT_WORK_MS, AT_REST_MS);

export function useJobOf(run: Run | undefined): Live<Job[]> {
  const found = useFollowed(run && isOfJob(run) ? `job ${run.id}` : null, (signal) => read({ run: run?.id ?? "" }, signal), anyMoves, false, AT_WORK_MS, AT_REST_MS);
  useEffect(() => { if (found.data) found.again(); }, [run?.state, run?.waiting_for_person]);
  return found;
}
