// The form of each edit that a person makes to a plan (docs/formats/plan-edits.json).
import type { Edit, Goal, GoalTask, Requirement } from "../api/goal";
import type { Json } from "../api/types";
import { dollars } from "../lib/dollars";
import { shell } from "../lib/text";
import { Area, Check, Field, Select, words, type FieldValues } from "../ui/form";
import type { EditForm } from "./editor";

const MOST_STEM = 50; // characters of a task's id, so that a number fits behind it

export const isSettled = (one: Requirement): boolean => one.state === "waived" || one.state === "dropped";

// Its dependencies without its checks.
export function workBefore(goal: Goal, task: Pick<GoalTask, "dependencies">): string[] {
  const work = new Set(goal.tasks.filter((one) => one.role === "work").map((one) => one.id));
  return task.dependencies.filter((id) => work.has(id));
}

function freeId(taken: { id: string }[], stem: string, from: number): string {
  const ids = new Set(taken.map((one) => one.id));
  let number = from;
  while (ids.has(`${stem}${number}`)) number += 1;
  return `${stem}${number}`;
}

// The fields that are filled in.
function texts(value: FieldValues, ...names: string[]): Record<string, Json> {
  return Object.fromEntries(names.filter((name) => value(name).trim() !== "").map((name) => [name, value(name)]));
}

const named = (...names: string[]): [string, string][] => names.map((name) => [name, name]);
const milestones = (goal: Goal): [string, string][] => [["", "none"], ...goal.milestones.map((one): [string, string] => [one.id, `${one.id}: ${one.title}`])];
const why = () => <Field label="Why, for the history (optional)" name="reason" optional />;

function removal(title: string, about: string, edit: string, id: string): EditForm {
  return { title, about, fields: <Field label="Why" name="reason" />, edit: (value) => ({ edit, id, reason: value("reason") }) };
}

// ---- milestones and requirements ----

export function addMilestone(goal: Goal): EditForm {
  return {
    title: "Add a milestone", about: "It comes after the others. The planner gives it requirements and tasks.",
    fields: <><Field label="What works when it is reached" name="title" /><Field label="Id" name="id" given={freeId(goal.milestones, "m", goal.milestones.length + 1)} />{why()}</>,
    edit: (value) => ({ edit: "add_milestone", id: value("id").trim(), title: value("title") }),
  };
}

function requirementFields(one?: Requirement) {
  return (
    <>
      <Area label="What has to be true" name="text" given={one?.text} required />
      <Area label="How to tell: commands, routes, formats (optional)" name="how" given={one?.how} />
      <Area label="Check, a shell script (optional)" name="check" hint="Left empty, an agent writes it." code />
      <Check label="It is true already, and has to stay so" name="already_holds" given={one?.optional} />
    </>
  );
}

const requirementEdit = (edit: string, id: string, value: FieldValues): Edit =>
  ({ edit, id, ...texts(value, "text", "how", "check", "milestone"), already_holds: value("already_holds") !== "" });

export function addRequirement(goal: Goal): EditForm {
  return {
    title: "Add a requirement", about: "Unless you add a task for it, the planner does so after the planned work.",
    fields: (
      <>
        {requirementFields()}
        <div class="fields">
          <Field label="Id" name="id" given={freeId(goal.requirements, "R", goal.requirements.filter((one) => !one.optional).length + 1)} />
          {goal.milestones.length > 0 && <Select label="Milestone" name="milestone" options={milestones(goal)} />}
        </div>
        {why()}
      </>
    ),
    edit: (value) => requirementEdit("add_requirement", value("id").trim(), value),
  };
}

export function changeRequirement(one: Requirement): EditForm {
  return {
    title: `Change requirement ${one.id}`, about: "It is open again and gets a new check. Open tasks that have begun with the old check start anew.",
    fields: <>{requirementFields(one)}{why()}</>, edit: (value) => requirementEdit("change_requirement", one.id, value),
  };
}

export function waiveRequirement(run: string, one: Requirement): EditForm {
  return {
    ...removal(`Waive requirement ${one.id}`, "The goal may then succeed without it. It stays listed, and open tasks that only serve it are dropped.", "waive_requirement", one.id),
    command: (value) => `ez goal waive ${run} ${shell(one.id)} ${shell(value("reason") || "REASON")}`,
  };
}

export const dropRequirement = (one: Requirement): EditForm =>
  removal(`Drop requirement ${one.id}`, "It is no longer wanted. Open tasks that only serve it are dropped; merged work stays.", "drop_requirement", one.id);

// ---- tasks ----

function taskForm(goal: Goal, id: string, given: Partial<GoalTask>, replaces: Record<string, string>): Pick<EditForm, "fields" | "edit"> {
  const settled = new Set(goal.requirements.filter(isSettled).map((one) => one.id));
  const script = Boolean(given.run);
  return {
    fields: (
      <>
        {script ? <Area label="Script" name="run" given={given.run} code required /> : <Area label="Prompt" name="prompt" given={given.prompt} rows={4} required />}
        <div class="fields">
          <Field label="Title (optional)" name="title" given={given.title ?? ""} optional />
          <Field label="Id" name="id" given={id} />
          <Field label="Completes the requirements" name="requirements" given={given.requirements?.filter((one) => !settled.has(one)).join(" ") ?? ""} hint="R1 R2" optional />
          <Field label="Waits for the tasks" name="dependencies" given={workBefore(goal, { dependencies: given.dependencies ?? [] }).join(" ")} hint="schema api" optional />
        </div>
        <Area label="Its own check, a shell script" name="verify" given={given.verify} hint="Needed if it completes no requirement." code />
        <details>
          <summary>{script ? "Milestone and size" : "Agent, milestone and cost"}</summary>
          <div class="fields">
            <Select label="Milestone" name="milestone" options={milestones(goal)} given={given.milestone} />
            <Select label="Size" name="size" options={[["", "unknown"], ...named("small", "medium", "large")]} given={given.size} />
            {!script && (
              <>
                <Select label="Agent" name="agent" options={named(...goal.agents)} given={given.agent} />
                <Select label="Candidates" name="candidates" options={named("1", "2", "3")} given={String(given.candidates)} />
                <Field label="Dollars an attempt may cost" name="budget" given={given.budget_microusd ? String(given.budget_microusd / 1e6) : ""} optional />
              </>
            )}
          </div>
          {!script && <Check label="Another agent reviews the work" name="review" given={given.review} />}
        </details>
        {why()}
      </>
    ),
    edit: (value) => ({
      edit: "add_task", id: value("id").trim(), ...replaces, ...texts(value, "title", "prompt", "run", "verify", "milestone", "size", "agent"),
      requirements: words(value("requirements")), dependencies: words(value("dependencies")), review: value("review") !== "",
      ...(Number(value("candidates")) > 1 && { candidates: Number(value("candidates")) }), ...(value("budget").trim() !== "" && { budget_usd: dollars(value("budget")) }),
    }),
  };
}

export const addTask = (goal: Goal, given: Partial<GoalTask>): EditForm =>
  ({ title: "Add a task", ...taskForm(goal, freeId(goal.tasks, "task-", 1), given, {}) });

export function changeTask(goal: Goal, task: GoalTask): EditForm {
  return {
    title: `Change task ${task.id}`, about: "A new task takes its place, and its dependents wait for that one. An agent that works on it is stopped.",
    ...taskForm(goal, freeId(goal.tasks, `${task.id.slice(0, MOST_STEM)}-`, 2), task, { replaces: task.id }),
  };
}

export function retryTask(goal: Goal, task: GoalTask): EditForm {
  return {
    title: `Retry task ${task.id}`, about: "A copy of it takes its place.",
    fields: task.prompt === null ? why() : (
      <>
        <Area label="What to do differently (optional)" name="hint" />
        <Select label="Agent" name="agent" options={named(...goal.agents)} given={task.agent} />
        <Check label="Another agent reviews the work" name="review" given={task.review} />
        {why()}
      </>
    ),
    edit: (value) => ({ edit: "retry_task", id: task.id, ...texts(value, "hint", "agent"), review: value("review") !== "" }),
  };
}

export const dropTask = (task: GoalTask): EditForm =>
  removal(`Drop task ${task.id}`, "Its dependents no longer wait for it. Its requirements stay, so the planner may plan them again.", "drop_task", task.id);
