// The repositories that this namespace has worked in or watches, as suggestions for a field.
import { get } from "../api/client";
import type { Page, Run, Trigger } from "../api/types";
import { useLive } from "../lib/live";

export const REPOSITORIES = "repositories"; // the `list` of such a field

export async function knownRepositories(signal: AbortSignal): Promise<string[]> {
  const [runs, triggers] = await Promise.all([get<Page<Run>>("/v1/runs", { limit: 200 }, signal), get<Page<Trigger>>("/v1/triggers", {}, signal)]);
  const all = [...runs.items.map((run) => run.repository ?? ""), ...triggers.items.map((trigger) => trigger.forge?.repository ?? "")];
  return [...new Set(all)].filter((one) => one !== "" && !/^[\w-]+=/.test(one)); // not the set of a run in several
}

export function Repositories() {
  const { data = [] } = useLive(REPOSITORIES, knownRepositories);
  return <datalist id={REPOSITORIES}>{data.map((one) => <option key={one} value={one} />)}</datalist>;
}
