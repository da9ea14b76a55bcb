// What a person wants to know first: what waits for me, what runs, what went wrong, what does it cost.
import { useEffect } from "preact/hooks";
import { Permitted } from "../account/rights";
import { get } from "../api/client";
import { getPages } from "../api/pages";
import type { Agent, Page, Run } from "../api/types";
import { useFollowed } from "../lib/followed";
import { count, money } from "../lib/text";
import { startOfToday } from "../lib/time";
import { useTitle } from "../lib/title";
import { JobRows, useJobs } from "../run/jobs";
import { Empty, Figure, Section, Trouble } from "../ui/basics";
import { InReview } from "./pull-requests";
import { anyLive, RunRows } from "./rows";
import { StartBox } from "./start-box";
import { Decision, useFresh, type Waits } from "./waiting";

const SHOWN = 8;
const SHOWN_READY = 20;
const MOST_ADDED = 2000; // runs of today

interface Today {
  cost: number;
  runs: number;
  more: boolean; // there are more runs than were added up
}

async function today(signal: AbortSignal): Promise<Today> {
  const { items, next_cursor } = await getPages<Run>("/v1/runs", { created_from: startOfToday() }, MOST_ADDED, signal);
  return { cost: items.reduce((sum, run) => sum + (run.cost_microusd ?? 0), 0), runs: items.length, more: next_cursor !== null };
}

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
  const money_today = useFollowed(live.data ? "today" : null, today); // the heaviest comes last
  const busy = live.data !== undefined && anyLive(live.data);
  const agents = useFollowed("agents", (signal) => get<Page<Agent>>("/v1/agents", { limit: 500 }, signal), () => busy);
  useEffect(() => { if (busy) agents.again(); }, [busy]);
  const jobs = useJobs(true).data ?? [];
  const ready = jobs.filter((job) => job.status === "ready");
  // Those that are live have a decision above.
  const stuck = jobs.filter((job) => job.status === "needs_you" && !waiting.data?.items.some((item) => item.run === job.run) && !live.data?.items.some((run) => run.id === job.run));
  const checks = new Set(jobs.flatMap((job) => job.checks));
  const asked = waiting.data?.items ?? [];
  const runs = live.data?.items.filter((run) => !run.waiting_for_review) ?? [];
  const broken = failed.data?.items.filter((run) => !checks.has(run.id)) ?? [];
  const waits = asked.length + stuck.length + ready.length;
  const seats = agents.data?.items.reduce((sum, agent) => sum + agent.capacity, 0) ?? 0;
  const working = agents.data?.items.reduce((sum, agent) => sum + agent.running, 0) ?? 0;
  const number = (page: Page<unknown> | undefined): string => (page ? `${page.items.length}${page.next_cursor ? "+" : ""}` : "–");
  return (
    <>
      <h1 class="unseen">Home</h1>
      <Permitted to="run.start"><StartBox /></Permitted>
      <div class="figures">
        <Figure name="Waits for you" value={waiting.data ? `${waits}${waiting.data.next_cursor ? "+" : ""}` : "–"} href={asked.length < waits ? "#jobs" : "/waiting"} tone={waits > 0 ? "ask" : undefined}
                note={waits > 0 ? "decide below" : "nothing to decide"} />
        <Figure name="Under way" value={number(live.data && { ...live.data, items: runs })} href="/runs?state=live" note={`${working} of ${count(seats, "place")} busy`} />
        <Figure name="Failed today" value={number(failed.data && { ...failed.data, items: broken })} href="/runs?state=failed" tone={broken.length > 0 ? "bad" : undefined}
                note={money_today.data ? `of ${money_today.data.more ? "over " : ""}${count(money_today.data.runs, "run")} started today` : ""} />
        <Figure name="Spent today" value={money_today.data ? `${money_today.data.more ? "≥ " : ""}${money(money_today.data.cost)}` : "–"} href="/costs"
                note="by runs that started today" />
      </div>
      <Trouble problem={live.problem} />
      {asked.length > 0 && (
        <Section title="Waits for a decision" count={asked.length}
                 aside={asked.length > SHOWN ? <a href="/waiting">All {asked.length}</a> : undefined}>
          <div class="decisions">{asked.slice(0, SHOWN).map((item) => <Decision key={`${item.run}/${item.task}`} item={item} />)}</div>
        </Section>
      )}
      <div id="jobs" tabIndex={-1}>
        {stuck.length > 0 && <Section title="Needs you" count={stuck.length}><JobRows jobs={stuck.slice(0, SHOWN)} label="Jobs that need you" /></Section>}
        {ready.length > 0 && (
          <Section title="Ready to apply" count={ready.length} aside={ready.length > SHOWN_READY ? <a href="/runs?workflow=do">All of them</a> : undefined}>
            <JobRows jobs={ready.slice(0, SHOWN_READY)} label="Jobs that are ready to apply" />
          </Section>
        )}
      </div>
      <InReview most={SHOWN} />
      <Section title="Under way" aside={runs.length > SHOWN ? <a href="/runs?state=live">All of them</a> : undefined}>
        {runs.length > 0 && <RunRows runs={runs.slice(0, SHOWN)} label="Runs under way" />}
        {live.data && runs.length === 0 && <Empty>Nothing runs. Look at <a href="/runs">what has run</a>.</Empty>}
      </Section>
      {broken.length > 0 && (
        <Section title="Went wrong today" aside={broken.length > SHOWN ? <a href="/runs?state=failed">All of them</a> : undefined}>
          <RunRows runs={broken.slice(0, SHOWN)} label="Runs that failed today" />
        </Section>
      )}
    </>
  );
}
