// The small parts that the views of a goal share.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { path } from "../api/client";
import type { Estimate, Goal } from "../api/goal";
import type { Run } from "../api/types";
import { go, withQuery } from "../lib/router";
import { count, money, plain } from "../lib/text";
import { duration } from "../lib/time";
import { perform, type Action } from "../run/actions";
import { labelOf } from "../run/labels";
import { Button, Fact } from "../ui/basics";
import { Icon } from "../ui/icons";
import { useOffer } from "../ui/offers";

const FIRST_LINES = 12;
const MORE = 200; // at each click
const TONES: Record<string, string> = { "+": "good", "-": "bad", "~": "ask" };

// The address of a requirement (view "goal") or of a task of the plan, with the present filters.
export const within = (run: string, view: "goal" | "plan", id = ""): string => path`/runs/${run}/${view}` + (id === "" ? "" : path`/${id}`) + location.search;

export function timeToGo(estimate: Estimate, { waiting_for = [] }: Run): string {
  if (waiting_for.some((wait) => !wait.reset_known)) return `about ${duration(estimate.remaining_ms - estimate.wait_ms)} after the wait`;
  return `about ${duration(estimate.remaining_ms)}${waiting_for.length > 0 ? ", the wait included" : ""}`;
}

export function estimateText(estimate: Estimate, run: Run): string {
  const basis = estimate.from_this_goal ? "by this goal's finished tasks"
    : estimate.basis === "history" ? "by this server's history" : "by usual figures, as this server has no history of such tasks";
  const missing = [
    estimate.unplanned && `${count(estimate.unplanned, "requirement")} without a task`, estimate.sketched && `${count(estimate.sketched, "milestone")} without a plan`,
    estimate.planning && "what is being planned",
  ].filter(Boolean);
  const rest = missing.length === 0 ? "" : ` It leaves out ${missing.join(" and ")}.`;
  const cost = estimate.cost_high_microusd === 0 ? "no known cost" : `${money(estimate.cost_low_microusd)} to ${money(estimate.cost_high_microusd)}`;
  return `${count(estimate.tasks, "task")}: ${cost} and ${timeToGo(estimate, run)}, ${basis}.${rest}`;
}

// The beginning of a long list, and the button that shows more. The item at `needed` is always shown.
export function useFirst<T>(items: T[], first: number, needed = -1): [T[], ComponentChildren] {
  const [most, setMost] = useState(first);
  const shown = items.filter((_, index) => index < most || index === needed);
  return [shown, shown.length < items.length && <p key="more" class="further"><Button onClick={() => setMost(most + MORE)}>Show more of {items.length}</Button></p>];
}

// What edits do to a plan, as the server words it: each line begins with +, - or ~.
export function Lines({ lines }: { lines: string[] }) {
  const [shown, more] = useFirst(lines, FIRST_LINES);
  if (lines.length === 0) return null;
  return (
    <>
      <ul class="plan-lines">
        {shown.map((text, index) => {
          const signed = text[1] === " ";
          return <li key={index}><b class={TONES[text[0] ?? ""]}>{signed && text[0]}</b> <span>{plain(signed ? text.slice(2) : text)}</span></li>;
        })}
      </ul>
      {more}
    </>
  );
}

export function Links({ goal, view, ids }: { goal: Goal; view: "goal" | "plan" | "tasks"; ids: string[] }) {
  return <span class="links">{ids.map((id) => <a key={id} href={path`/runs/${goal.run.id}/${view}/${id}`}>{plain(view === "goal" ? id : labelOf(goal.tasks, id))}</a>)}</span>;
}

export function Text({ name, text, code = false }: { name: string; text: string | null; code?: boolean }) {
  return text ? <Fact name={name}>{code ? <pre tabIndex={0}>{plain(text)}</pre> : <p class="prose">{plain(text)}</p>}</Fact> : null;
}

export function Buttons({ actions }: { actions: Action[] }) {
  return <div class="buttons">{actions.map((action) => <Button key={action.name} kind={action.kind} icon={action.icon} onClick={() => perform(action)}>{action.name}</Button>)}</div>;
}

// The selected requirement or task. It takes the focus, because the link to it may be far away.
export function Panel({ name, head, actions, close, children }: { name: string; head: ComponentChildren; actions: Action[]; close: string; children: ComponentChildren }) {
  const panel = useRef<HTMLElement>(null);
  useOffer(name, actions);
  useLayoutEffect(() => {
    panel.current?.focus({ preventScroll: true });
    panel.current?.scrollIntoView({ block: "nearest" });
  }, []);
  const toRow = (): void => document.querySelector<HTMLElement>("tr.selected .row-link")?.focus({ preventScroll: true });
  return (
    <section ref={panel} class="task" aria-label={name} tabIndex={-1}>
      <header class="of-task">
        {head}
        <span class="grow" />
        {actions.length > 0 && <Buttons actions={actions} />}
        <a class="button bare" href={close} aria-label={`Close ${name}`} onClick={toRow}><Icon name="cross" /></a>
      </header>
      <dl class="about">{children}</dl>
    </section>
  );
}

// A filter that is kept in the address. `options`: values with their names.
export function Choice({ name, label, value, options }: { name: string; label: string; value: string; options: [string, string][] }) {
  return (
    <select class="narrow" aria-label={label} value={value} onInput={(event) => go(withQuery({ [name]: event.currentTarget.value }), { replace: true })}>
      {options.map(([key, text]) => <option key={key} value={key}>{text}</option>)}
    </select>
  );
}

export function hasWords(wanted: string, ...texts: (string | null)[]): boolean {
  if (wanted === "") return true;
  const whole = texts.join(" ").toLowerCase();
  return wanted.toLowerCase().split(/\s+/).every((word) => whole.includes(word));
}
