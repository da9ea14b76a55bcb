// All runs, live and finished, with the filters of `ez ps`. The filters are the query of the address.
import { useEffect, useState } from "preact/hooks";
import { getPages } from "../api/pages";
import type { Run } from "../api/types";
import { useFollowed } from "../lib/followed";
import { go, usePlace, withQuery } from "../lib/router";
import { shell } from "../lib/text";
import { useTitle } from "../lib/title";
import { Button, Command, Empty, Trouble } from "../ui/basics";
import { anyLive, RunRows } from "./rows";

const STATES = ["", "live", "succeeded", "failed", "paused", "cancelled"];
const FIELDS: { name: string; option: string; label: string; hint: string }[] = [
  { name: "workflow", option: "--workflow", label: "Workflow", hint: "nightly" },
  { name: "label", option: "--label", label: "Label", hint: "team=storage" },
  { name: "started_by", option: "--started-by", label: "Started by", hint: "person:ada" },
  { name: "error", option: "--error", label: "Error", hint: "VERIFY_FAILED" },
  { name: "created_from", option: "--created-from", label: "Started from", hint: "2026-11-22" },
  { name: "created_before", option: "--created-before", label: "Started before", hint: "2026-11-23" },
  { name: "finished_from", option: "--finished-from", label: "Ended from", hint: "2026-11-22" },
  { name: "finished_before", option: "--finished-before", label: "Ended before", hint: "2026-11-23" },
];
// As the API wants it: a label is a parameter of its own.
function queryOf(filter: Record<string, string>): Record<string, string> {
  const { label, ...others } = filter;
  const equals = label?.indexOf("=") ?? -1;
  return label && equals > 0 ? { ...others, [`label[${label.slice(0, equals)}]`]: label.slice(equals + 1) } : others;
}

const FIRST = 50; // runs
const MORE = 100;
const WAIT_MS = 250; // after the last key

function Field({ name, label, hint, wide = false }: { name: string; label: string; hint: string; wide?: boolean }) {
  const { query } = usePlace();
  const given = query.get(name) ?? "";
  const [text, setText] = useState(given);
  useEffect(() => setText(given), [given]);
  useEffect(() => {
    if (text === given) return;
    const timer = setTimeout(() => go(withQuery({ [name]: text.trim() }), { replace: true }), WAIT_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return (
    <label class={wide ? "field grow" : "field"}>
      <span class={wide ? "unseen" : undefined}>{label}</span>
      <input type="search" class={wide ? "search" : undefined} value={text} placeholder={hint}
             onInput={(event) => setText(event.currentTarget.value)} />
    </label>
  );
}

export function Runs() {
  useTitle("Runs");
  const { query } = usePlace();
  const filter: Record<string, string> = {};
  for (const name of ["state", "text", ...FIELDS.map((field) => field.name)]) {
    const value = query.get(name);
    if (value) filter[name] = value;
  }
  const key = JSON.stringify(filter);
  const [more, setMore] = useState({ key, most: FIRST });
  const most = more.key === key ? more.most : FIRST;
  // All are read anew each time: new runs push older ones from one page into the next.
  const { data, problem, again } = useFollowed(key, (signal) => getPages<Run>("/v1/runs", queryOf(filter), most, signal), anyLive);
  useEffect(() => { if (most > FIRST) again(); }, [most]);
  const runs = data?.items ?? [];
  const extra = FIELDS.filter((field) => filter[field.name]);
  const command = ["ez ps", ...(filter["state"] ? [`--state ${filter["state"]}`] : ["--all"]), ...(filter["text"] ? [`--text ${shell(filter["text"])}`] : []),
    ...extra.map((field) => `${field.option} ${shell(filter[field.name] ?? "")}`)].join(" ");
  return (
    <>
      <header class="of-page"><h1>Runs</h1><Command text={command} /></header>
      <div class="filters">
        <nav class="choice" aria-label="State">
          {STATES.map((state) => (
            <a key={state} href={withQuery({ state })} aria-current={(filter["state"] ?? "") === state ? "true" : undefined}>{state === "" ? "all" : state}</a>
          ))}
        </nav>
        <Field name="text" label="Search runs" hint="Search: run, workflow, starter, error" wide />
        <details class="more" open={extra.length > 0}>
          <summary>Filters{extra.length > 0 && <span class="count">{extra.length}</span>}</summary>
          <div class="fields">{FIELDS.map((field) => <Field key={field.name} {...field} />)}</div>
        </details>
      </div>
      <Trouble problem={problem} />
      {runs.length > 0 && <RunRows runs={runs} label="Runs" />}
      {data && runs.length === 0 && <Empty>No run is like this. {key !== "{}" && <a href="/runs">Show all</a>}</Empty>}
      {data?.next_cursor && <p class="center"><Button onClick={() => setMore({ key, most: most + MORE })}>Show more</Button></p>}
    </>
  );
}
