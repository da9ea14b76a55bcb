// Jobs: what a person asked for, with its follow-ups. Their status stands wherever one of their runs is shown.
import { get, path } from "../api/client";
import type { Run } from "../api/types";
import { useFollowed } from "../lib/followed";
import { useLive, type Live } from "../lib/live";
import { line } from "../lib/text";
import { Spent, Time } from "../ui/basics";
import { Marked, type Shape, type Tone } from "../ui/state";

export interface Job {
  id: string;
  run: string;
  runs: string[];
  checks: string[];
  kind: string;
  title: string | null;
  repository: string;
  status: string;
  detail: string;
  cost_microusd: number;
  subscription_microusd: number;
  changed_at: string;
}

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

const lookOfJob = (job: Job): Look => STATUSES[job.status] ?? { tone: "idle", word: job.status };

// Of `ez do` or `ez review`. A goal's heading tells of its requirements.
export const isOfJob = (run: Run): boolean => run.workflow === "do" || run.workflow === "ez-review";

export function lookInJob(run: Run, jobs: Job[] | undefined): Look | undefined {
  const job = isOfJob(run) ? jobs?.find((one) => one.runs.includes(run.id)) : undefined;
  if (!job) return undefined;
  if (job.run === run.id) return lookOfJob(job);
  return job.runs.indexOf(run.id) < job.runs.indexOf(job.run) ? { tone: "idle", shape: "skipped", word: `continued by ${job.run}` } : undefined;
}

const read = async (query: Record<string, string | number>, signal: AbortSignal): Promise<Job[]> => (await get<{ items: Job[] }>("/v1/jobs", query, signal)).items;

export const useJobs = (wanted: boolean): Live<Job[]> =>
  useFollowed(wanted ? "jobs" : null, (signal) => read({ limit: MOST }, signal), (jobs) => jobs.some((job) => job.status === "working"));

export const useJobOf = (run: Run): Live<Job[]> =>
  useLive(isOfJob(run) ? `job ${run.id} ${run.state} ${run.waiting_for_person ?? 0}` : null, (signal) => read({ run: run.id }, signal));

export function JobRows({ jobs, label }: { jobs: Job[]; label: string }) {
  return (
    <div class="scroll">
      <table class="rows runs" aria-label={label}>
        <thead><tr><th>Job</th><th class="wide">Repository</th><th class="right">Cost</th><th class="right">Since</th></tr></thead>
        <tbody>
          {jobs.map((job) => (
            <tr key={job.id}>
              <td><div class="main-cell">
                <Marked {...lookOfJob(job)} bare />
                <a class="row-link" href={path`/runs/${job.run}`}><b>{line(job.title ?? job.kind, 70)}</b> <span class="id">{job.run}</span></a>
                <span class="badge">{line(job.status === "ready" ? job.detail.replace(/:.*/su, "") : job.detail, 45)}</span>
              </div></td>
              <td class="soft wide">{line(job.repository.split("/").pop() ?? "", 30)}</td>
              <td class="right"><Spent cost={job.cost_microusd} included={job.subscription_microusd} /></td>
              <td class="right soft"><Time at={job.changed_at} /></td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
