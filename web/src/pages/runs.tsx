// All runs, live and finished, with the filters of `ez ps`. The filters are the query of the address.
import { useEffect, useState } from "preact/hooks";
import { getPages } from "../api/pages";
import type { Run } from "../api/types";
import { option } from "../lib/command";
import { useFollowed } from "../lib/followed";
import { usePlace, withQuery } from "../lib/router";
import { useTitle } from "../lib/title";
import { Button, Command, Empty, Trouble } from "../ui/basics";
import { Filter } from "../ui/filter";
import { anyLive, RunRows } from "./rows";

const STATES = ["", "live", "running", "review", "queued", "paused", "finished", "succeeded", "failed", "cancelled"];
const FIELDS: { name: string; option: string; label: string; hint: string }[] = [
  { name: "workflow", option: "--workflow", label: "Workflow", hint: "nightly" },
  { name: "started_by", option: "--started-by", label: "Started by", hint: "user:ada" },
  { name: "error", option: "--error", label: "Error", hint: "VERIFY_FAILED" },
  { name: "created_from", option: "--created-from", label: "Started from", hint: "2026-11-22" },
  { name: "created_before", option: "--created-before", label: "Started before", hint: "2026-11-23" },
  { name: "finished_from", option: "--finished-from", label: "Ended from", hint: "2026-11-22" },
  { name: "finished_before", option: "--finished-before", label: "Ended before", hint: "2026-11-23" },
];

// Those that are typed to their end, by name.
function labelsOf(typed: string[]): [string, string][] {
  const whole = typed.filter((text) => /^[^=]+=./.test(text));
  return [...new Map(whole.map((text) => [text.slice(0, text.indexOf("=")), text.slice(text.indexOf("=") + 1)]))];
}

const FIRST = 50; // runs
const MORE = 100;

export function Runs() {
  useTitle("Runs");
  const { query } = usePlace();
  const filter: Record<string, string> = {};
  for (const name of ["state", "text", ...FIELDS.map((field) => field.name)]) {
    const value = query.get(name);
    if (value) filter[name] = value;
  }
  const typed = query.getAll("label");
  const labels = labelsOf(typed);
  for (const [name, value] of labels) filter[`label[${name}]`] = value;
  const key = JSON.stringify(filter);
  const [more, setMore] = useState({ key, most: FIRST });
  const most = more.key === key ? more.most : FIRST;
  // All are read anew each time: new runs push older ones from one page into the next.
  const { data, problem, again } = useFollowed(key, (signal) => getPages<Run>("/v1/runs", filter, most, signal), anyLive);
  useEffect(() => { if (most > FIRST) again(); }, [most]);
  const runs = data?.items ?? [];
  const extra = FIELDS.filter((field) => filter[field.name]).length + typed.length;
  const command = `ez ps${option("--state", filter["state"] ?? "") || " --all"}${option("--text", filter["text"] ?? "")}`
    + FIELDS.map((field) => option(field.option, filter[field.name] ?? "")).join("") + option("--label", ...labels.map((pair) => pair.join("=")));
  return (
    <>
      <header class="of-page"><h1>Runs</h1><Command text={command} /></header>
      <div class="filters">
        <nav class="choice" aria-label="State">
          {STATES.map((state) => (
            <a key={state} href={withQuery({ state })} aria-current={(filter["state"] ?? "") === state ? "true" : undefined}>{state === "" ? "all" : state}</a>
          ))}
        </nav>
        <Filter name="text" label="Search runs" hint="Search: run, workflow, starter, error" wide />
        <details class="more" open={extra > 0}>
          <summary>Filters{extra > 0 && <span class="count">{extra}</span>}</summary>
          <div class="fields">
            {FIELDS.map((field) => <Filter key={field.name} {...field} />)}
            {[...typed, ""].map((_, place) => <Filter key={place} name="label" place={place} label={place === 0 ? "Label" : `And label ${place + 1}`} hint="team=storage" />)}
          </div>
        </details>
      </div>
      <Trouble problem={problem} />
      {runs.length > 0 && <RunRows runs={runs} label="Runs" />}
      {data && runs.length === 0 && <Empty>No run is like this. {key !== "{}" && <a href="/runs">Show all</a>}</Empty>}
      {data?.next_cursor && <p class="center"><Button onClick={() => setMore({ key, most: most + MORE })}>Show more</Button></p>}
    </>
  );
}
