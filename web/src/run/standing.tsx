// A run as a team knows it: its title, how it stands at the forge, and the links to its issue and pull requests.
import { currentNamespace, path } from "../api/client";
import type { Job } from "../api/job";
import type { FullRun, PullRequest, Run } from "../api/types";
import { line } from "../lib/text";
import { Icon } from "../ui/icons";
import { Outside } from "../ui/markdown";
import { Mark, Marked, State } from "../ui/state";
import { isOfJob, lookInJob, type Look } from "./jobs";
import { toneOfWait } from "./waits";

const IN_REVIEW: Look = { tone: "ask", shape: "review", word: "waits for review" };
const PULL_REQUESTS: Record<PullRequest["state"], Look> = {
  open: { tone: "good", shape: "review", word: "open" },
  merged: { tone: "hold", shape: "merged", word: "merged" },
  closed: { tone: "bad", shape: "stopped", word: "rejected" },
};

export const titleOf = (run: Run): string => line(run.title ?? run.workflow, 120);

// The address of a run, or of something `below` it, in whichever namespace it is.
export function addressOf(run: Pick<Run, "id" | "namespace">, below = ""): string {
  const space = run.namespace === currentNamespace() ? "" : (below.includes("?") ? "&" : "?") + path`namespace=${run.namespace}`;
  return path`/runs/${run.id}` + below + space;
}

// Nothing where the run's own state says more.
export function lookAtForge(run: Run): Look | undefined {
  const states = run.pull_requests.map((request) => request.state);
  if (run.state === "running") return run.waiting_for_review ? IN_REVIEW : undefined;
  if (run.finished_at && states.includes("closed")) return PULL_REQUESTS.closed;
  return run.state === "succeeded" && states.length > 0 && states.every((state) => state === "merged") ? PULL_REQUESTS.merged : undefined;
}

export function Standing({ run, jobs, bare = false }: { run: Run; jobs?: Job[] | undefined; bare?: boolean }) {
  const look = lookAtForge(run) ?? lookInJob(run, jobs);
  const wait = run.state === "running" ? run.waiting_for?.[0] : undefined;
  if (wait) return <Marked tone={toneOfWait(wait)} word="waits" bare={bare} />;
  // Its state would only flash by: a review "succeeds" whatever it finds.
  if (!look && !jobs && isOfJob(run) && run.state === "succeeded") return <Marked tone="idle" word="ended" bare={bare} />;
  return look ? <Marked {...look} bare={bare} /> : <State state={run.needs_review && run.state === "running" ? "needs_review" : run.state} bare={bare} />;
}

export function ForgeLinks({ run }: { run: Run }) {
  if (!run.issue && run.pull_requests.length === 0) return null;
  return (
    <span class="forge-links">
      {run.issue && <Outside to={run.issue.url}><Icon name="issue" size={14} />{run.issue.key ?? `Issue #${run.issue.number}`}</Outside>}
      {run.pull_requests.map((request) => {
        const look = request.state === "open" && run.waiting_for_review ? IN_REVIEW : PULL_REQUESTS[request.state];
        return <Outside key={request.url} to={request.url}><Mark {...look} size={14} />PR #{request.number} <span class={look.tone}>{look.word}</span></Outside>;
      })}
    </span>
  );
}

// Without the rounds of review that have not happened. What follows one of their tasks follows what that one followed.
export function withoutUnused(run: FullRun): FullRun {
  const unused = new Map(run.tasks.filter((task) => task.unused).map((task) => [task.id, task.dependencies]));
  if (unused.size === 0) return run;
  const used = (ids: string[]): string[] => {
    const reached = new Set(ids);
    for (const id of reached) for (const earlier of unused.get(id) ?? []) reached.add(earlier);
    return [...reached].filter((id) => !unused.has(id));
  };
  return { ...run, tasks: run.tasks.filter((task) => !task.unused).map((task) => ({ ...task, dependencies: used(task.dependencies) })) };
}
