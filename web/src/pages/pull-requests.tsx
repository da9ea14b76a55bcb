// The runs that have pull requests, by the state of these.
import { useContext } from "preact/hooks";
import { CallerContext } from "../account/rights";
import { get } from "../api/client";
import { getPages } from "../api/pages";
import type { Page, Run } from "../api/types";
import { useFollowed } from "../lib/followed";
import { usePlace, withQuery } from "../lib/router";
import { useTitle } from "../lib/title";
import { Empty, Section, Trouble } from "../ui/basics";
import { anyLive, RunRows } from "./rows";

const STATES = { "": "all", open: "open", merged: "merged", closed: "rejected" };
const MOST_READ = 1000; // runs

// Of all the person's namespaces. The forge says who may review, so they are not counted as decisions.
export function InReview({ most }: { most: number }) {
  const spaces = useContext(CallerContext)?.namespaces;
  const { data = [] } = useFollowed(spaces?.join() ?? null, async (signal) => {
    const pages = await Promise.allSettled((spaces ?? []).map((namespace) => get<Page<Run>>("/v1/runs", { state: "review", namespace, limit: most + 1 }, signal)));
    return pages.flatMap((page) => (page.status === "fulfilled" ? page.value.items : [])); // not every role reads runs
  }, () => true);
  if (data.length === 0) return null;
  return (
    <Section title="Waits for review" aside={data.length > most ? <a href="/runs?state=review">More of them</a> : undefined}>
      <RunRows runs={data.slice(0, most)} label="Runs that wait for review" />
    </Section>
  );
}

export function PullRequests() {
  useTitle("Pull requests");
  const wanted = usePlace().query.get("state") ?? "";
  const { data, problem } = useFollowed("pull requests", (signal) => getPages<Run>("/v1/runs", {}, MOST_READ, signal), anyLive);
  // Several runs may have followed one pull request, and the newest knows its state.
  const newest = new Map(data?.items.toReversed().flatMap((run) => run.pull_requests.map(({ url }) => [url, run])));
  const runs = data?.items.filter((run) => run.pull_requests.some(({ url, state }) => newest.get(url) === run && (wanted === "" || state === wanted))) ?? [];
  return (
    <>
      <header class="of-page"><h1>Pull requests</h1></header>
      <div class="filters">
        <nav class="choice" aria-label="State">
          {Object.entries(STATES).map(([state, name]) => <a key={state} href={withQuery({ state })} aria-current={state === wanted ? "true" : undefined}>{name}</a>)}
        </nav>
      </div>
      <Trouble problem={problem} />
      {runs.length > 0 && <RunRows runs={runs} label="Pull requests" />}
      {data && runs.length === 0 && <Empty>No such pull request. A workflow with <code>publish</code> opens one.</Empty>}
      {data?.next_cursor && <p class="soft further">These are of the newest {MOST_READ} runs.</p>}
    </>
  );
}
