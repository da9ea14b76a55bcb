// One task: how it stands and why, what can be done, and what it left: log, changes, conversation, result.
import { useLayoutEffect, useRef } from "preact/hooks";
import { useRunRights } from "../account/rights";
import { get, path } from "../api/client";
import type { Attempt, FullRun, Page, Task } from "../api/types";
import { useLive } from "../lib/live";
import { usePlace, withQuery } from "../lib/router";
import { line, person, plain } from "../lib/text";
import { duration } from "../lib/time";
import { Conflict } from "../review/conflict";
import { RunReview, TaskReview } from "../review/review";
import { Button, Command, Copy, Empty, Tabs, Time, type Tab } from "../ui/basics";
import { Icon } from "../ui/icons";
import { useOffer } from "../ui/offers";
import { Mark, State, stateOf, toneOf } from "../ui/state";
import { perform, takesPrompts, taskActions } from "./actions";
import { Artifacts } from "./artifacts";
import { checkOut } from "./branches";
import { Headline, splitOutput } from "./headline";
import { nameOf } from "./labels";
import { LiveConversation } from "./live-conversation";
import { Log } from "./log";
import { BatchFact } from "./merge-queue";
import { Transcript } from "./transcript";
import { PreviewButton } from "./preview";

const NO_LOG = new Set(["waiting", "approval", "ready", "throttled", "skipped", "timer", "signal"]);

function Attempts({ items, shown, newest }: { items: Attempt[]; shown: number; newest: number }) {
  if (items.length < 2) return null;
  return (
    <ol class="attempts" aria-label="Attempts">
      {items.map((attempt) => (
        <li key={attempt.number}>
          <a href={withQuery({ attempt: attempt.number === newest ? "" : String(attempt.number) })} aria-current={attempt.number === shown ? "true" : undefined}>
            <Mark tone={toneOf(attempt.state, true)} size={14} />
            <b>Attempt {attempt.number}</b>
            {attempt.started_at && attempt.finished_at && <span class="soft number">{duration(Date.parse(attempt.finished_at) - Date.parse(attempt.started_at))}</span>}
            {attempt.error && <span class="why-line">{line(attempt.error.message, 160)}</span>}
          </a>
        </li>
      ))}
    </ol>
  );
}

function Result({ task }: { task: Task }) {
  const files = task.artifacts.filter((artifact) => !artifact.name.endsWith("transcript.jsonl"));
  const [summary, output] = splitOutput(task.output);
  return (
    <div class="result">
      {output !== null && <pre>{plain(typeof output === "string" ? output : JSON.stringify(output, null, 2))}</pre>}
      {files.length > 0 && <Artifacts items={files} />}
      {output === null && files.length === 0 && <Empty>This task gave no output {summary !== "" && "besides its summary "}and left no files.</Empty>}
    </div>
  );
}

export function TaskView({ run, task }: { run: FullRun; task: Task }) {
  const { query } = usePlace();
  const of_task = useRunRights(run.id, task.id);
  const of_run = useRunRights(run.id);
  const fitting = taskActions(run, task);
  // What starts another run, or changes the goal, is a right on the run.
  const actions = fitting.filter(({ needs }) => (needs === "change_goal" || run.finished_at ? of_run : of_task)(needs));
  const refusal = fitting.filter(({ kind }) => kind === "main").map(({ needs }) => of_task.refused[needs])[0];
  const section = useRef<HTMLElement>(null);
  useLayoutEffect(() => { if ((section.current?.getBoundingClientRect().top ?? 0) < 0) scrollTo(0, 0); }, []);
  useOffer(`${run.id} ${task.id}`, actions);
  const stamp = `${run.id}/${task.id}/${task.state}/${task.attempt}`;
  const attempts = useLive(`attempts ${stamp}`, (signal) => get<Page<Attempt>>(path`/v1/runs/${run.id}/tasks/${task.id}/attempts`, {}, signal));
  const items = attempts.data?.items ?? [];
  const newest = Math.max(task.attempt, 1);
  const shown = Number(query.get("attempt") ?? newest) || newest;
  const earlier = shown === newest ? undefined : { number: shown, error: items.find((one) => one.number === shown)?.error ?? null };
  // While the agent works, a transcript is that of an earlier attempt or session.
  const transcript = shown === newest && task.state !== "running" ? task.artifacts.find((artifact) => artifact.name.endsWith("transcript.jsonl")) : undefined;
  const has_log = task.attempt > 0 && !task.seeded && task.instances === null && task.child === undefined && !(task.attempt === 1 && NO_LOG.has(task.state));

  // A person who decides about a run wants to see what it has changed so far.
  const whole = task.state === "approval" && task.attempt === 0;

  const wanted = query.get("tab");
  const kinds = [
    { name: "Conversation", key: "conversation", there: transcript !== undefined || (has_log && takesPrompts(task.agent_type)) },
    { name: "Log", key: "log", there: has_log },
    { name: whole ? "Changes of the run" : "Changes", key: "changes", there: run.repository !== null && run.repository !== undefined && (has_log || whole) },
    { name: "Result", key: "result", there: task.output !== null || task.artifacts.length > 0 || !has_log },
  ].filter((kind) => kind.there);
  const current = kinds.find((kind) => kind.key === wanted)?.key ?? kinds[0]?.key ?? "result";
  const tabs: Tab[] = kinds.map((kind) => ({ name: kind.name, href: withQuery({ tab: kind.key }), current: kind.key === current }));
  return (
    <section ref={section} class="task" aria-label={`Task ${task.id}`}>
      <header class="of-task">
        <State state={stateOf(task)} ofTask bare />
        <h2>{line(nameOf(task), 120)}</h2>
        {nameOf(task) !== task.id && <code class="id">{plain(task.id)}</code>}
        <span class="grow" />
        <div class="buttons">
          {(task.commit || task.error?.code === "VERIFY_FAILED") && <PreviewButton run={run.id} task={task.id} />}
          {actions.map((action) => <Button key={action.name} kind={action.kind} icon={action.icon} onClick={() => perform(action)}>{action.name}</Button>)}
        </div>
        <a class="button bare" href={path`/runs/${run.id}` + (run.goal ? "/tasks" : "")} aria-label="Close the task"><Icon name="cross" /></a>
      </header>
      <Headline run={run} task={task} />
      {refusal && <p class="why soft">This is for someone else to decide: {plain(refusal)}</p>}
      <p class="facts">
        {task.agent_type && <span>by <b>{plain(task.agent_type)}</b>{task.agent && task.commit === null && ` on ${task.agent}`}</span>}
        {task.started_at && <span>started <Time at={task.started_at} /></span>}
        {task.decided_by && <span>decided by {person(task.decided_by)}{task.comment && `: “${line(task.comment, 200)}”`}</span>}
        {task.branch && !task.merged_head && <span class="with-copy"><Icon name="branch" size={14} /><code>{plain(task.branch)}</code><Copy text={checkOut(run, task.id, task.branch)} what="the command that checks it out" /></span>}
        <BatchFact run={run} task={task} />
        {task.child && <a href={path`/runs/${task.child}`}>{task.child}</a>}
        <Command text={`ez why ${run.id} ${task.id}`} />
      </p>
      {task.state === "conflict" && task.conflict && <Conflict text={task.conflict} />}
      <Attempts items={items} shown={shown} newest={newest} />
      {tabs.length > 1 && <Tabs tabs={tabs} label="Of this task" />}
      {current === "log" && <Log key={`${task.id} ${shown}`} run={run.id} task={task.id} attempt={shown} newest={shown === newest} state={task.state} />}
      {current === "changes" && (whole ? <RunReview run={run} /> : <TaskReview run={run} task={task} earlier={earlier} />)}
      {current === "conversation" && (transcript ? <Transcript artifact={transcript} /> : <LiveConversation key={shown} run={run.id} task={task.id} attempt={shown} state={task.state} />)}
      {current === "result" && <Result task={task} />}
    </section>
  );
}
