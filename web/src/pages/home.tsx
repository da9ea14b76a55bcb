// What a person wants to know first: what waits for me, what runs, what went wrong, what does it cost.
import { Permitted } from "../account/rights";
import { get } from "../api/client";
import { getPages } from "../api/pages";
import type { Page, Run } from "../api/types";
import { JobList } from "../job/list";
import { useFollowed } from "../lib/followed";
import { money } from "../lib/text";
import { startOfToday } from "../lib/time";
import { useTitle } from "../lib/title";
import { isOfJob, useJobs } from "../run/jobs";
import { Empty, Figure, Section, Trouble } from "../ui/basics";
import { InReview } from "./pull-requests";
import { anyLive, RunRows } from "./rows";
import { StartBox } from "./start-box";
import { Decision, useFresh, type Waits } from "./waiting";

const SHOWN = 8;
const MOST_ADDED = 2000; // runs of today

// Runs in review stay for days, and must not push those that work off the page.
async function liveRuns(signal: AbortSignal): Promise<Page<Run>> {
  const newest = (limit: number): Promise<Page<Run>> => get("/v1/runs", { state: "live", limit }, signal);
  const first = await newest(50);
  return first.next_cursor !== null && first.items.some((run) => run.waiting_for_review) ? newest(500) : first;
}

export function Home({ waiting }: { waiting: Waits }) {
  useTitle("");
  useFresh(waiting);
  const live = useFollowed("live", liveRuns, anyLive);
  const failed = useFollowed("failed", (signal) => get<Page<Run>>("/v1/runs", { state: "failed", finished_from: startOfToday(), limit: 50 }, signal));
  const today = useFollowed(live.data ? "today" : null, (signal) => getPages<Run>("/v1/runs", { created_from: startOfToday() }, MOST_ADDED, signal)).data; // the heaviest comes last
  const listed = useJobs(true);
  const all = listed.data ?? [];
  // Each thing is shown once: a change by its row, a goal that waits by its decision.
  const asked = waiting.data?.items.filter((item) => !all.some((job) => job.run === item.run && job.kind !== "goal")) ?? [];
  const jobs = all.filter((job) => !asked.some((item) => item.run === job.run) && !live.data?.items.some((run) => run.id === job.run && run.waiting_for_review));
  const ofJobs = new Set(all.flatMap((job) => [...job.runs, ...job.checks]));
  const others = (page: Page<Run> | undefined): Run[] => page?.items.filter((run) => !ofJobs.has(run.id) && (listed.problem !== undefined || !isOfJob(run))) ?? [];
  const having = (status: string) => jobs.filter((job) => job.status === status);
  const runs = others(live.data).filter((run) => !run.waiting_for_review);
  const broken = others(failed.data);
  const waits = asked.length + having("needs_you").length + having("ready").length;
  const failures = broken.length + having("failed").filter((job) => Date.parse(job.changed_at) >= Date.parse(startOfToday())).length;
  const otherCost = others(today).reduce((sum, run) => sum + (run.cost_microusd ?? 0) - (run.unconfirmed_microusd ?? 0), 0);
  const byOthers = today ? `${today.next_cursor ? "≥ " : ""}${money(otherCost)}` : "–";
  const number = (total: number, page: Page<unknown> | undefined): string => (page ? `${total}${page.next_cursor ? "+" : ""}` : "–");
  return (
    <>
      <h1 class="unseen">Home</h1>
      <Permitted to="run.start"><StartBox /></Permitted>
      <div class="figures">
        <Figure name="Waits for you" value={number(waits, waiting.data)} href={asked.length < waits ? "#jobs" : "/waiting"} tone={waits > 0 ? "ask" : undefined}
                note={waits > 0 ? "decide below" : "nothing to decide"} />
        <Figure name="Under way" value={number(runs.length + having("working").length, live.data)} href="/runs?state=live" />
        <Figure name="Failed today" value={number(failures, failed.data)} href={broken.length < failures ? "#jobs" : "/runs?state=failed"} tone={failures > 0 ? "bad" : undefined} />
        <Figure name="Spent today" value={all.length > 0 ? money(all.reduce((sum, job) => sum + job.today_microusd, 0)) : byOthers} href="/costs"
                note={all.length > 0 && otherCost > 0 && `on jobs; ${byOthers} on other runs`} />
      </div>
      <Trouble problem={live.problem ?? listed.problem} />
      {asked.length > 0 && (
        <Section title="Waits for a decision" count={asked.length}
                 aside={asked.length > SHOWN ? <a href="/waiting">All {asked.length}</a> : undefined}>
          <div class="decisions">{asked.slice(0, SHOWN).map((item) => <Decision key={`${item.run}/${item.task}`} item={item} />)}</div>
        </Section>
      )}
      <JobList jobs={jobs} />
      {listed.data?.length === 0 && live.data?.items.length === 0 && (
        <Section title="Jobs"><Empty>There are no jobs yet.<Permitted to="workflow.write"> Describe a change above, or run <code>ez do</code> in your repository.</Permitted></Empty></Section>
      )}
      <InReview most={SHOWN} />
      {runs.length > 0 && (
        <Section title="Under way" aside={runs.length > SHOWN ? <a href="/runs?state=live">All of them</a> : undefined}>
          <RunRows runs={runs.slice(0, SHOWN)} label="Runs under way" />
        </Section>
      )}
      {broken.length > 0 && (
        <Section title="Went wrong today" aside={broken.length > SHOWN ? <a href="/runs?state=failed">All of them</a> : undefined}>
          <RunRows runs={broken.slice(0, SHOWN)} label="Runs that failed today" />
        </Section>
      )}
    </>
  );
}
