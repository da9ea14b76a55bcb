// What acceptance said of each scenario, with the product's page before and after the work.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { path, Problem, request } from "../api/client";
import type { Json, Task } from "../api/types";
import { useLive } from "../lib/live";
import { count, line, plain } from "../lib/text";
import { Button } from "../ui/basics";
import { Marked, type Tone } from "../ui/state";

const FIRST = 6; // scenarios; their pictures are fetched at once
const MOST_BYTES = 16 << 20;
const PNG = "iVBORw0KGg"; // how its base64 begins
const SIDES = ["before", "after"] as const;

export interface Scenario {
  task: string;
  text: string; // a long one only in part
  script: string;
  verdict: string;
  heldBefore: boolean;
  before: string; // SHA-256, or empty
  after: string;
  observations: string[];
}

export const mapOf = (value: Json | undefined): Record<string, Json> => (value !== null && typeof value === "object" && !Array.isArray(value) ? value : {});
export const listOf = (value: Json | undefined): Json[] => (Array.isArray(value) ? value : []);
export const textOf = (value: Json | undefined): string => (typeof value === "string" ? value : "");

// A worker may report anything as evidence.
export function scenariosOf(task: Task): Scenario[] {
  const picture = (hash: Json | undefined): string => task.artifacts.find((one) => one.sha256 === hash && one.size <= MOST_BYTES)?.sha256 ?? "";
  return listOf(mapOf(task.evidence)["acceptance"]).map(mapOf).map((one) => ({
    task: task.id, text: textOf(one["scenario"]), script: textOf(one["script"]), verdict: textOf(one["verdict"]), heldBefore: one["held_before"] === true,
    before: picture(one["before"]), after: picture(one["after"]), observations: listOf(one["observations"]).map(textOf).filter((text) => text !== ""),
  })).filter((one) => one.text !== "");
}

// Of the tasks that have succeeded: of each scenario the result of the one that ended last.
export function lastScenarios(tasks: Task[]): Scenario[] {
  const ended = tasks.filter((task) => task.state === "succeeded" && task.evidence).sort((a, b) => (a.finished_at ?? "").localeCompare(b.finished_at ?? ""));
  return [...new Map(ended.flatMap(scenariosOf).map((one) => [one.script || one.text, one])).values()];
}

// The bytes are fetched with the token, and shown only as a PNG, which can run nothing.
async function pictureAddress(sha256: string, signal: AbortSignal): Promise<string> {
  const answer = await request(path`/v1/artifacts/${sha256}`, {}, { signal, cache: "default" });
  const png = new Blob([await answer.blob()], { type: "image/png" });
  const address = await new Promise<string>((resolve) => {
    const reader = new FileReader();
    reader.onloadend = () => resolve(typeof reader.result === "string" ? reader.result : "");
    reader.readAsDataURL(png);
  });
  if (!address.startsWith(`data:image/png;base64,${PNG}`)) throw new Problem(415, "", "This file is no PNG image.", "");
  return address;
}

function Picture({ sha256, name, open }: { sha256: string; name: string; open: (() => void) | undefined }) {
  const { data, problem } = useLive(sha256, (signal) => pictureAddress(sha256, signal));
  if (!data) return <p class="none soft">{problem ? plain(problem.message) : "Loading …"}</p>;
  const image = <img src={data} alt={name} />;
  return open ? <button type="button" class="shot" onClick={open} title="Enlarge">{image}</button> : image;
}

function Pair({ one, open }: { one: Scenario; open?: () => void }) {
  return (
    <div class="shots">
      {SIDES.filter((side) => one[side] !== "").map((side) => (
        <figure key={side}>
          <figcaption class="soft">{side === "before" ? "Before" : "After"}{side === "after" && one.before === one.after && ", unchanged"}</figcaption>
          <Picture sha256={one[side]} name={`The page ${side} the work: ${line(one.text, 120)}`} open={open} />
        </figure>
      ))}
    </div>
  );
}

function Enlarged({ one, close }: { one: Scenario; close: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [stacked, setStacked] = useState(false);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog ref={dialog} class={stacked ? "enlarged stacked" : "enlarged"} onClose={close} aria-labelledby="enlarged">
      <header>
        <h2 id="enlarged">{line(one.text, 240)}</h2>
        <span class="layout"><Button kind="bare" onClick={() => setStacked(!stacked)}>{stacked ? "Side by side" : "Full width"}</Button></span>
        <Button onClick={() => dialog.current?.close()}>Close</Button>
      </header>
      <Pair one={one} />
    </dialog>
  );
}

function standing(one: Scenario): { tone: Tone; word: string } {
  if (one.verdict === "holds") return { tone: "good", word: one.heldBefore ? "holds, as before the work" : "holds" };
  return one.verdict === "fails" ? { tone: "bad", word: "fails" } : { tone: "ask", word: "could not be tried" };
}

// With `run` each scenario leads to its task.
export function Acceptance({ scenarios, run }: { scenarios: Scenario[]; run?: string }) {
  const [most, setMost] = useState(FIRST);
  const [enlarged, setEnlarged] = useState<Scenario>();
  if (scenarios.length === 0) return null;
  const ordered = [...scenarios].sort((a, b) => Number(a.verdict === "holds") - Number(b.verdict === "holds"));
  return (
    <section class="acceptance" aria-label="Acceptance">
      <b>Acceptance: {scenarios.filter((one) => one.verdict === "holds").length} of {count(scenarios.length, "scenario")} held</b>
      <ul>
        {ordered.slice(0, most).map((one, index) => (
          <li key={index}>
            <p class="standing"><Marked {...standing(one)} />{run && <a href={path`/runs/${run}/tasks/${one.task}?tab=changes`}>{plain(one.task)}</a>}</p>
            <p>{plain(one.text)}</p>
            <Pair one={one} open={() => setEnlarged(one)} />
            {one.observations.length > 0 && (
              <details open={one.observations.length <= 3}>
                <summary>{count(one.observations.length, "observation")}</summary>
                {one.observations.map((text, at) => <code key={at}>{plain(text)}</code>)}
              </details>
            )}
          </li>
        ))}
      </ul>
      {scenarios.length > most && <Button onClick={() => setMost(most + FIRST)}>Show more of {scenarios.length}</Button>}
      {enlarged && <Enlarged one={enlarged} close={() => setEnlarged(undefined)} />}
    </section>
  );
}
