// The repositories that this namespace has worked in or watches, as suggestions for a field.
import { get } from "../api/client";
import type { Job } from "../api/job";
import type { Page, Run, Trigger } from "../api/types";
import { useLive } from "../lib/live";

export const REPOSITORIES = "repositories"; // the `list` of such a field

export async function knownRepositories(signal: AbortSignal): Promise<string[]> {
  // A run that has moved to the history is listed without its repository, but a job is not.
  const [jobs, runs, triggers] = await Promise.all([
    get<{ items: Job[] }>("/v1/jobs", { limit: 200 }, signal), get<Page<Run>>("/v1/runs", { limit: 200 }, signal), get<Page<Trigger>>("/v1/triggers", {}, signal),
  ]);
  const all = [...[...runs.items, ...jobs.items].map((one) => one.repository ?? ""), ...triggers.items.map((trigger) => trigger.forge?.repository ?? "")];
  return [...new Set(all)].filter((one) => one !== "" && !/^[\w-]+=/.test(one)); // not the set of a run in several
}

export function Repositories() {
  const { data = [] } = useLive(REPOSITORIES, knownRepositories);
  return <datalist id={REPOSITORIES}>{data.map((one) => <option key={one} value={one} />)}</datalist>;
}
