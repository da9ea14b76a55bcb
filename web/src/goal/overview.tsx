// How a goal stands: what was asked for, what holds, money and time, and its milestones.
import { path } from "../api/client";
import type { Goal, Milestone } from "../api/goal";
import type { FullRun } from "../api/types";
import { count, line, money, plain } from "../lib/text";
import { duration } from "../lib/time";
import { isOver } from "../run/actions";
import { Button, Figure, Lasted, Section, Time } from "../ui/basics";
import { Marked, State, type Tone } from "../ui/state";
import { Table } from "../ui/table";
import type { Editor } from "./editor";
import { addMilestone } from "./forms";
import { estimateText } from "./parts";

const SHORT = 300; // characters of a description that is shown whole
const MOST_NAMED = 4;
const TONES: Record<Milestone["state"], Tone> = { reached: "good", planned: "idle", sketched: "idle" };

function Description({ text }: { text: string }) {
  if (text.length <= SHORT && text.split("\n").length <= 4) return <p class="prose asked">{plain(text)}</p>;
  return <details class="asked"><summary>{line(text.slice(0, SHORT), 140)}</summary><pre tabIndex={0}>{plain(text)}</pre></details>;
}

// What the agents and ez are at.
function Now({ run, goal }: { run: FullRun; goal: Goal }) {
  const active = goal.tasks.filter((task) => task.outcome === "open" && task.state !== "waiting" && task.role !== "approve");
  if (active.length === 0) return null;
  const named = active.toSorted((a, b) => Number(b.state === "running") - Number(a.state === "running")).slice(0, MOST_NAMED);
  return (
    <p class="facts">
      <span>Now:</span>
      {named.map((task) => <span key={task.id} class="with-copy"><State state={task.state} ofTask bare /><a href={path`/runs/${run.id}/tasks/${task.id}`}>{line(task.title ?? task.id, 50)}</a></span>)}
      {active.length > named.length && <a href={path`/runs/${run.id}/tasks`}>and {active.length - named.length} more</a>}
    </p>
  );
}

export function Overview({ run, goal }: { run: FullRun; goal: Goal }) {
  const { requirements = 0, holding = 0, unmet = 0, rounds = 0 } = goal.run.goal ?? {};
  const over = isOver(run.state);
  const open = over || goal.estimate.tasks === 0 ? undefined : goal.estimate;
  const left = run.budget_microusd ? run.budget_microusd - (run.cost_microusd ?? 0) - (run.subscription_microusd ?? 0) : Infinity;
  const tight = open !== undefined && open.cost_microusd > left;
  const waived = requirements - holding - unmet;
  return (
    <>
      <Description text={goal.description} />
      <div class="figures">
        <Figure name="Requirements that hold" value={requirements === 0 ? "–" : `${holding} of ${requirements}`} href="#requirements" tone={over && unmet > 0 ? "bad" : undefined}
                note={`${waived > 0 ? `${waived} waived, ` : ""}${count(rounds, "planning round")}`} />
        <Figure name="Spent" value={money(run.cost_microusd ?? 0)} href={path`/runs/${run.id}/costs`}
                note={(run.subscription_microusd ? `+ ${money(run.subscription_microusd)} list price, ` : "") + (run.budget_microusd ? `of ${money(run.budget_microusd)}` : "no budget")} />
        <Figure name="Time" value={<Lasted from={run.created_at} to={run.finished_at} />} href={path`/runs/${run.id}/tasks`}
                note={over ? <>ended <Time at={run.finished_at} /></> : run.deadline_at ? <>deadline <Time at={run.deadline_at} /></> : "no deadline"} />
        <Figure name="Estimated to come" value={open?.cost_microusd ? money(open.cost_microusd) : "–"} href={path`/runs/${run.id}/plan`} tone={tight ? "ask" : undefined}
                note={open ? `about ${duration(open.duration_ms)}` : over ? "" : "no task is planned"} />
      </div>
      {open && <p class="soft under">Estimate for the open work, {estimateText(open)}{tight && <b class="ask"> Only {money(Math.max(0, left))} of the budget is left.</b>}</p>}
      <Now run={run} goal={goal} />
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
