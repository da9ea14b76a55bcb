// The work of a goal as a graph and a list. Checks and the steps of ez itself are left to the run's list of tasks.
import { path } from "../api/client";
import type { Goal, GoalTask } from "../api/goal";
import type { FullRun } from "../api/types";
import { usePlace } from "../lib/router";
import { line, money, plain } from "../lib/text";
import { duration } from "../lib/time";
import { Graph } from "../run/graph";
import { Button, Empty, Fact, Section, Spent } from "../ui/basics";
import { Filter } from "../ui/filter";
import { Marked, State } from "../ui/state";
import { Table } from "../ui/table";
import type { Editor } from "./editor";
import { addTask, changeTask, dropTask, retryTask, workBefore } from "./forms";
import { Choice, hasWords, Links, Panel, Text, useFirst, within } from "./parts";

const FIRST = 50;
const OUTCOMES = ["open", "failed", "done", "dropped"];

function Standing({ task }: { task: GoalTask }) {
  if (task.outcome === "dropped") return <Marked tone="idle" word={task.replaced_by.length > 0 ? "replaced" : "dropped"} />;
  return task.blocked ? <Marked tone="hold" word="blocked" /> : <State state={task.state} ofTask />;
}

function Selected({ goal, task, editor }: { goal: Goal; task: GoalTask; editor: Editor }) {
  const run = goal.run.id;
  const changeable = task.outcome === "open" || task.outcome === "failed";
  const actions = !editor.live || !editor.allowed ? [] : [
    ...(task.outcome === "failed" ? [editor.action("Retry", "again", () => retryTask(goal, task), "main")] : []),
    ...(changeable ? [editor.action("Change", "edit", () => changeTask(goal, task))] : []),
    ...(task.outcome === "dropped" ? [] : [editor.action("Add a task after it", "plus", () => addTask(goal, { dependencies: [task.id], milestone: task.milestone }))]),
    ...(changeable ? [editor.action("Drop", "cross", () => dropTask(task), "danger")] : []),
  ];
  const links = (name: string, view: "goal" | "plan", ids: string[]) => ids.length > 0 && <Fact name={name}><Links goal={goal} view={view} ids={ids} /></Fact>;
  const terms = [
    task.agent, task.size, task.review && "reviewed", task.candidates > 1 && `${task.candidates} candidates`,
    task.budget_microusd && `at most ${money(task.budget_microusd)} an attempt`,
  ];
  const head = <><Standing task={task} /><h3>{line(task.label, 120)}</h3><code class="id">{plain(task.id)}</code></>;
  return (
    <Panel name={`Task ${task.id}`} head={head} actions={actions} close={within(run, "plan")}>
      <Text name="Why" text={task.blocked ? "It waits for a task or a check that has failed." : task.note} />
      <Text name="Prompt" text={task.prompt} />
      <Text name="Script" text={task.run} code />
      <Text name="Its own check" text={task.verify} code />
      <Text name="Agent" text={terms.filter(Boolean).join(", ")} />
      {links("Completes", "goal", task.requirements)}
      {links("Waits for", "plan", workBefore(goal, task))}
      {links("Needed by", "plan", goal.tasks.filter((one) => one.outcome !== "dropped" && one.dependencies.includes(task.id)).map((one) => one.id))}
      {links("Replaced by", "plan", task.replaced_by)}
      <Fact name="Details"><span class="links"><a href={path`/runs/${run}/tasks/${task.id}`}>Log, attempts and changes</a></span></Fact>
    </Panel>
  );
}

export function Plan({ run, goal, selected, editor }: { run: FullRun; goal: Goal; selected: string; editor: Editor }) {
  const { query } = usePlace();
  const [outcome, milestone, text] = [query.get("outcome") ?? "", query.get("milestone") ?? "", query.get("text") ?? ""];
  const work = goal.tasks.filter((task) => task.role === "work");
  const found = work.filter((task) => (outcome === "" ? task.outcome !== "dropped" : task.outcome === outcome)
    && (milestone === "" || task.milestone === milestone) && hasWords(text, task.id, task.label, ...task.requirements));
  const chosen = work.find((task) => task.id === selected);
  const [shown, more] = useFirst(found, FIRST, found.findIndex((task) => task === chosen));
  const ids = new Set(found.map((task) => task.id));
  const link = (id: string): string => within(run.id, "plan", id);
  const outcomes = OUTCOMES.map((name): [string, string] => [name, `${name} (${work.filter((task) => task.outcome === name).length})`]);
  return (
    <Section title="Work" count={found.length} aside={editor.live && editor.allowed && <Button kind="bare" icon="plus" onClick={() => editor.open(addTask(goal, { milestone }))}>Add a task</Button>}>
      {work.length > 0 && (
        <div class="filters">
          <Choice name="outcome" label="Outcome" value={outcome} options={[["", "all but dropped"], ...outcomes]} />
          {goal.milestones.length > 0 && (
            <Choice name="milestone" label="Milestone" value={milestone}
                    options={[["", "every milestone"], ...goal.milestones.map((one): [string, string] => [one.id, line(`${one.id}: ${one.title}`, 40)])]} />
          )}
          <Filter name="text" label="Search tasks" hint="Search: task, title, requirement" wide />
        </div>
      )}
      {found.length > 0 && <Graph key={`${outcome} ${milestone} ${text}`} run={{ ...run, tasks: run.tasks.filter((task) => ids.has(task.id)) }} selected={selected} link={link} />}
      {selected !== "" && !chosen && <Empty>The plan has no task {plain(selected)}.</Empty>}
      {chosen && <Selected key={chosen.id} goal={goal} task={chosen} editor={editor} />}
      {found.length === 0 ? <Empty>{work.length === 0 ? "No work is planned yet." : "No task is like this."}</Empty> : (
        <Table label="Planned tasks" columns={["Task", "State", "Completes", "Cost", "Took"]} wide={["Completes", "Cost", "Took"]}>
          {shown.map((task) => (
            <tr key={task.id} class={task === chosen ? "selected" : undefined}>
              <td class="whole">
                <a class="row-link" href={link(task.id)} aria-current={task === chosen ? "true" : undefined}>
                  {line(task.label, 100)} <span class="id">{plain(task.id)}</span>
                </a>
                {task.note && <p class="soft">{line(task.note, 160)}</p>}
              </td>
              <td><Standing task={task} /></td>
              <td class="id number wide">{line(task.requirements.join(" "), 30)}</td>
              <td class="wide"><Spent cost={task.cost_microusd} /></td>
              <td class="soft number wide">{task.duration_ms !== null && duration(task.duration_ms)}</td>
            </tr>
          ))}
        </Table>
      )}
      {more}
    </Section>
  );
}
