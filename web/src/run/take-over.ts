// Going on with the work of a task by hand: the commands, step by step.
import { asProblem, get, path } from "../api/client";
import type { Changes, Run, Task } from "../api/types";
import { copyText } from "../lib/browser";
import { inNamespace } from "../lib/command";
import { shell } from "../lib/text";
import { conflictKind } from "../review/conflict-kind";
import { ask, say, type Step } from "../ui/dialog";
import { checkOut, isMirrored } from "./branches";

const whereToType = (run: Run): string => `On the server's machine, ${isMirrored(run) ? "clone its copy of the repository" : "check the work out"}`;

function show(task: Task, text: string, first: Step, ...others: Step[]): void {
  ask({
    title: `Take ${task.id} over`, text, steps: [first, ...others], confirm: others.length > 0 ? "Copy the first" : "Copy it",
    act: () => copyText(inNamespace(first.command)).then(() => "Copied"),
  });
}

function ofAgentAtWork(run: Run, task: Task): void {
  show(task, "After /take the agent stands, and your lines are commands in its workspace. /back lets it go on.",
    { text: "In a terminal on any machine", command: `ez attach ${run.id} ${task.id}` });
}

function ofWaitingWork(run: Run, task: Task, branch: string): void {
  const into = run.branch ?? "";
  const merge = { text: "Merge the run's branch, settle what conflicts, and commit", command: `git merge ${shell(isMirrored(run) ? `origin/${into}` : into)}` };
  show(task, "The run goes on with what you commit on the task's branch.",
    { text: whereToType(run), command: checkOut(run, task.id, branch) },
    ...(conflictKind(task.error) === "conflict" ? [merge] : []),
    ...(isMirrored(run) ? [{ text: "Give your commits to the server", command: "git push" }] : []),
    { text: "Let the run go on", command: `ez approve ${run.id} ${task.id}` });
}

// The record of a task does not name the branch of an attempt that failed; its changes name the commit.
async function ofLeftWork(run: Run, task: Task): Promise<void> {
  const { to, merged, files } = await get<Changes>(path`/v1/runs/${run.id}/changes`, { task: task.id });
  if (to === null || merged || files.length === 0) say(`The last attempt of ${task.id} left no work that is not merged`, true);
  else {
    show(task, "What its last attempt left becomes a branch of yours. The run does not take it back: you finish it and merge it.",
      { text: whereToType(run), command: checkOut(run, task.id, to, `by-hand/${run.id}-${task.id}`) });
  }
}

export function takeOver(id: string, name: string): void {
  Promise.all([get<Run>(path`/v1/runs/${id}`, { tasks: "false" }), get<Task>(path`/v1/runs/${id}/tasks/${name}`)]).then(async ([run, task]) => {
    if (task.state === "running") ofAgentAtWork(run, task);
    else if (task.state === "conflict" && task.branch !== null) ofWaitingWork(run, task, task.branch);
    else await ofLeftWork(run, task);
  }).catch((error: unknown) => say(asProblem(error).message, true));
}
