// How a goal stands: what was asked for, what holds, money and time, and its milestones.
import { path } from "../api/client";
import type { Goal, Milestone } from "../api/goal";
import type { FullRun } from "../api/types";
import { count, line, money, plain, words } from "../lib/text";
import { isOver } from "../run/actions";
import { nameOf } from "../run/labels";
import { WaitedFor } from "../run/waits";
import { Button, Figure, Lasted, Section, Time } from "../ui/basics";
import { Marked, State, stateOf, type Tone } from "../ui/state";
import { Table } from "../ui/table";
import type { Editor } from "./editor";
import { addMilestone } from "./forms";
import { estimateText, timeToGo } from "./parts";
import { standings } from "./requirements";

const SHORT = 300; // characters of a description that is shown whole
const MOST_NAMED = 4;
const UNREMARKABLE = ["holds", "open", "dropped", "not_counted"];
const TONES: Record<Milestone["state"], Tone> = { reached: "good", planned: "idle", sketched: "idle" };

function Description({ text }: { text: string }) {
  if (text.length <= SHORT && text.split("\n").length <= 4) return <p class="prose asked">{plain(text)}</p>;
  return <details class="asked"><summary>{line(text.slice(0, SHORT), 140)}</summary><pre tabIndex={0}>{plain(text)}</pre></details>;
}

// What the agents and ez are at; what has not begun comes last.
function Now({ run }: { run: FullRun }) {
  const active = run.tasks.filter((task) => task.finished_at === null && !["waiting", "approval", "skipped", "cancelled"].includes(task.state));
  if (active.length === 0 || isOver(run.state)) return null;
  const named = active.toSorted((a, b) => Number(b.attempt > 0) - Number(a.attempt > 0)).slice(0, MOST_NAMED);
  return (
    <ul class="now" aria-label="Now">
      {named.map((task) => <li key={task.id}><State state={stateOf(task)} ofTask /><a href={path`/runs/${run.id}/tasks/${task.id}`}>{line(nameOf(task), 100)}</a></li>)}
      {active.length > named.length && <li><span /><a class="soft" href={path`/runs/${run.id}/tasks`}>and {active.length - named.length} more</a></li>}
    </ul>
  );
}

function requirementsNote(goal: Goal): string {
  const counts = standings(goal).filter(([word, many]) => many > 0 && !UNREMARKABLE.includes(word));
  return counts.map(([word, many]) => `${many} ${words(word)}`).join(", ") || count(goal.run.goal?.rounds ?? 0, "planning round");
}

function spentNote(run: FullRun, goal: Goal): string {
  return [
    run.subscription_microusd && `+ ${money(run.subscription_microusd)} list price`, run.budget_microusd ? `of ${money(run.budget_microusd)}` : "no budget",
    run.unconfirmed_microusd && `${money(run.unconfirmed_microusd)} unconfirmed`, goal.earlier_cost_microusd && `after ${money(goal.earlier_cost_microusd)} in earlier runs`,
  ].filter(Boolean).join(", ");
}

export function Overview({ run, goal }: { run: FullRun; goal: Goal }) {
  const { requirements = 0, holding = 0, unmet = 0 } = goal.run.goal ?? {};
  const over = isOver(run.state);
  const estimate = over ? goal.retry_estimate : goal.estimate;
  const open = estimate?.tasks ? estimate : undefined;
  const left = run.budget_microusd ? run.budget_microusd - (run.cost_microusd ?? 0) - (run.subscription_microusd ?? 0) : Infinity;
  const tight = !over && open !== undefined && open.cost_microusd > left;
  const late = !over && open !== undefined && Date.now() + open.remaining_ms > Date.parse(run.deadline_at ?? "");
  return (
    <>
      <Description text={goal.description} />
      <div class="figures">
        <Figure name="Requirements that hold" value={requirements === 0 ? "–" : `${holding} of ${requirements}`} href="#requirements" tone={over && unmet > 0 ? "bad" : undefined}
                note={requirementsNote(goal)} />
        <Figure name="Spent" value={money(run.cost_microusd ?? 0)} href={path`/runs/${run.id}/costs`}
                note={spentNote(run, goal)} />
        <Figure name="Time" value={<Lasted from={run.created_at} to={run.finished_at} />} href={path`/runs/${run.id}/tasks`}
                note={over ? <>ended <Time at={run.finished_at} /></> : run.deadline_at ? <>deadline <Time at={run.deadline_at} /></> : "no deadline"} />
        <Figure name="Estimated to come" value={open?.cost_microusd ? money(open.cost_microusd) : "–"} href={path`/runs/${run.id}/plan`} tone={tight || late ? "ask" : undefined}
                note={open ? timeToGo(open, run) : over ? "" : "no task is planned"} />
      </div>
      {open && <p class="soft under">Estimate for the open work, {estimateText(open, run)}{tight && <b class="ask"> Only {money(Math.max(0, left))} of the budget is left.</b>}{late && <b class="ask"> That ends after the deadline.</b>}</p>}
      <WaitedFor run={run} />
      <Now run={run} />
    </>
  );
}

export function Milestones({ goal, editor }: { goal: Goal; editor: Editor }) {
  if (goal.milestones.length === 0) return null;
  return (
    <Section title="Milestones" aside={editor.allowed && <Button kind="bare" icon="plus" onClick={() => editor.open(addMilestone(goal))}>Add a milestone</Button>}>
      <Table label="Milestones" columns={["Milestone", "State", "Requirements"]} wide={["Requirements"]}>
        {goal.milestones.map((one) => (
          <tr key={one.id}>
            <td class="whole"><a class="row-link" href={path`/runs/${goal.run.id}/plan?milestone=${one.id}`}><span class="id">{plain(one.id)}</span> {plain(one.title)}</a></td>
            <td><Marked tone={TONES[one.state]} word={one.state} /></td>
            <td class="soft number wide">{one.requirements === 0 ? "none yet" : `${one.requirements - one.unmet} of ${one.requirements} met`}</td>
          </tr>
        ))}
      </Table>
    </Section>
  );
}
