// What can be done with a run or a task, as data: buttons, the palette and keys show the same.
import type { RunRight } from "../account/rights";
import { currentNamespace, get, path, post, Problem } from "../api/client";
import type { Agent, Page, Run, Task } from "../api/types";
import { literal, option } from "../lib/command";
import { dollars } from "../lib/dollars";
import { go } from "../lib/router";
import { shell } from "../lib/text";
import { duration } from "../lib/time";
import { conflictKind } from "../review/conflict-kind";
import type { IconName } from "../ui/icons";
import { ask, type Question } from "../ui/dialog";
import { takeOver } from "./take-over";

export interface Action {
  name: string;
  key?: string; // comes before what that key does elsewhere
  needs: RunRight;
  icon: IconName;
  kind: "main" | "plain" | "danger";
  question?: Question; // what is asked before it is done
  go?: string; // or where it leads
  open?: () => void; // or what it shows
}

export function isOver(state: string): boolean {
  return state === "succeeded" || state === "failed" || state === "cancelled";
}

const withComment = (command: string) => (comment: string) => command + option("--comment", comment);
const bodyOf = (comment: string): object => (comment === "" ? {} : { comment });

function runAction(run: string, verb: string, said: string) {
  return async (comment: string): Promise<string> => {
    await post(path`/v1/runs/${run}/${verb}`, bodyOf(comment));
    return said;
  };
}

function continueGoal(run: Run): Action {
  return {
    name: "Continue", needs: "retry", icon: "again", kind: "main",
    question: {
      title: `Continue the goal of ${run.id}?`, confirm: "Continue",
      text: "A new run goes on with the plan and the work so far. Budget and time count from now.",
      fields: [{ label: "Budget in dollars", hint: "as much again" }, { label: "Time, such as 8h", hint: "as before" }],
      command: (_comment, _chosen, [budget = "", time = ""] = []) => `ez retry ${run.id}${option("--budget", budget.replace(/^\$/, ""))}${option("--deadline", time)}`,
      act: (_comment, _chosen, _left, [budget, time] = []) => takeUp(run.id, { ...(budget && { cost_budget: dollars(budget) }), ...(time && { deadline: time }) }),
    },
  };
}

async function takeUp(run: string, terms: object = {}): Promise<string> {
  const started = await post<{ run: string }>(path`/v1/runs/${run}/retry`, terms);
  go(path`/runs/${started.run}`);
  return `${started.run} takes up ${run}`;
}

function addTime(run: string): Action {
  return {
    name: "Add time", needs: "budget", icon: "plus", kind: "plain",
    question: {
      title: `Move the deadline of ${run}`, confirm: "Move it", fields: [{ label: "Hours to add", hint: "2" }],
      command: (_comment, _chosen, [hours] = []) => `ez budget ${run} --extend ${Math.round(Number(hours) * 60) || 120}m`,
      act: async (_comment, _chosen, _left, [hours] = []) => {
        const ms = Math.round(Number(hours || "2") * 60) * 60_000;
        if (!Number.isSafeInteger(ms) || ms <= 0) throw new Problem(0, "", "Give a number of hours, for example 1.5.", "");
        await post(path`/v1/runs/${run}/budget`, { extend_ms: ms });
        return `${run} has ${duration(ms)} more`;
      },
    },
  };
}

export function runActions(run: Run): Action[] {
  const cancel: Action = {
    name: "Cancel", needs: "cancel", icon: "stop", kind: "danger",
    question: {
      title: `Cancel ${run.id}?`, text: "What runs is stopped. What was merged stays in the run's branch.", confirm: "Cancel the run",
      danger: true, comment: "Why", command: withComment(`ez cancel ${run.id}`), act: runAction(run.id, "cancel", `${run.id} is cancelled`),
    },
  };
  const money: Action = {
    name: "Add money", needs: "budget", icon: "costs", kind: "plain",
    question: {
      title: `Raise the budget of ${run.id}`, text: "A run that was paused for want of money goes on when it suffices.", confirm: "Raise it",
      comment: "Dollars to add", required: true, command: (typed) => `ez budget ${run.id} --add ${shell(typed || "5")}`,
      act: async (typed) => {
        await post(path`/v1/runs/${run.id}/budget`, { add_microusd: Math.round(dollars(typed) * 1e6) });
        return `${run.id} may spend ${typed} dollars more`;
      },
    },
  };
  const more = [...(run.budget_microusd ? [money] : []), ...(run.deadline_at ? [addTime(run.id)] : [])];
  if (run.state === "paused") {
    return [...more, {
      name: "Resume", needs: "resume", icon: "start", kind: "main",
      question: {
        title: `Resume ${run.id}?`, confirm: "Resume", command: () => `ez resume ${run.id}`,
        act: runAction(run.id, "resume", `${run.id} goes on`),
      },
    }, cancel];
  }
  if (!isOver(run.state)) {
    return [...more, {
      name: "Pause", needs: "pause", icon: "pause", kind: "plain",
      question: {
        title: `Pause ${run.id}?`, text: "What runs is left to finish; nothing new starts.", confirm: "Pause", comment: "Why",
        command: withComment(`ez pause ${run.id}`), act: runAction(run.id, "pause", `${run.id} is paused`),
      },
    }, cancel];
  }
  const again: Action = {
    name: "Start again", needs: "start", icon: "start", kind: "plain",
    go: path`/start/${run.workflow}` + `?from=${run.id}`,
  };
  if (run.state === "succeeded") return [again];
  if (run.goal) return [again, continueGoal(run)];
  return [again, {
    name: "Retry", needs: "retry", icon: "again", kind: "main",
    question: {
      title: `Take ${run.id} up again?`, confirm: "Start it",
      text: "Finished work is kept, and the rest goes on.",
      command: () => `ez retry ${run.id}`, act: () => takeUp(run.id),
    },
  }];
}

function taskAction(run: string, task: string, verb: string, said: string, body: object = {}, namespace?: string) {
  return async (comment: string): Promise<string> => {
    await post(path`/v1/runs/${run}/tasks/${task}/${verb}`, { ...body, ...bodyOf(comment) }, {}, { namespace });
    return said;
  };
}

export const changeCommand = (run: string, text: string): string => `ez goal change ${run} ${shell(literal(text || "TEXT"))}`;

// Asks for a change of a goal and shows the goal, which is another run if this one is over. Gives what to say.
export async function changeGoal(run: string, text: string, sent?: (run: string) => void): Promise<string> {
  const answer = await post<{ run: string }>(path`/v1/runs/${run}/goal/changes`, { text });
  sent?.(answer.run);
  go(path`/runs/${answer.run}`);
  return answer.run === run ? "The planner works out the change" : `${answer.run} goes on with the goal`;
}

// Sends a task back to its agent; in a run that is over, in a new run. A goal does no finished task again: its planner gets the comment.
export function sendBack(run: Pick<Run, "id" | "state" | "goal"> & { tasks?: Task[] }, task: string, given = "", sent?: (run: string) => void): Question {
  const waits = run.tasks?.some(({ id, state }) => id === task && state === "conflict");
  if (run.goal && !waits) {
    return {
      title: `Ask for a change of the work of ${task}?`, text: "The planner reads your comment and proposes a change of the goal.",
      confirm: "Ask for the change", comment: "What should be different", required: true, given: `About the work of task ${task}:\n${given}`,
      command: (comment) => changeCommand(run.id, comment), act: (comment) => changeGoal(run.id, comment, sent),
    };
  }
  const over = isOver(run.state);
  return {
    title: `Send ${task} back?`,
    text: `The agent reads your comment, and goes on from its work. What depends on it follows.${over ? " This starts a new run, which keeps the rest." : ""}`,
    confirm: "Send it back", comment: "What should be different", required: true, given,
    command: withComment(`ez retry ${run.id} ${task}${waits ? "" : " --redo"}`),
    act: async (comment) => {
      if (!over) {
        await post(path`/v1/runs/${run.id}/tasks/${task}/retry`, waits ? { comment } : { mode: "redo", comment });
        sent?.(run.id);
        return `${task} is done again`;
      }
      const started = await post<{ run: string }>(path`/v1/runs/${run.id}/retry`, { tasks: [task], mode: "redo", comment });
      sent?.(started.run);
      go(path`/runs/${started.run}/tasks/${task}`);
      return `${task} is done again in ${started.run}`;
    },
  };
}

const APPROVED = {
  approval: "The run goes on.",
  conflict: "The task's branch is merged as it stands now: settle the conflict there first.",
  review: "The work is merged as it stands on the task's branch.",
  test: "The work begins, and has to pass the test as it stands on the task's branch.",
};

const AS_BEFORE = "as before";
const isOther = (agent: string): boolean => agent !== "" && agent !== AS_BEFORE;
export const takesPrompts = (type: string | null): boolean => type !== null && type !== "exec";

// The types of the registered agents that take prompts.
export async function agentTypes(signal: AbortSignal): Promise<string[]> {
  const types = (await get<Page<Agent>>("/v1/agents", { limit: 500 }, signal)).items.map((agent) => agent.type);
  return [...new Set(types.filter(takesPrompts).sort())];
}

async function agentsFor(run: string, id: string, namespace: string, signal: AbortSignal): Promise<string[]> {
  const task = await get<Task>(path`/v1/runs/${run}/tasks/${id}`, { namespace }, signal);
  if (!takesPrompts(task.agent_type)) return [];
  return [AS_BEFORE, ...(await agentTypes(signal)).filter((type) => type !== task.agent_type)];
}

// Words for an agent. `number`: of the question that is answered, so that a later one does not get this answer.
export function speak(run: string, task: string, verb: "answer" | "tell", about: string, number?: number, namespace = currentNamespace()): Question {
  const name = verb === "answer" ? "Answer" : "Tell";
  return {
    title: `${name} the agent`, [verb === "answer" ? "message" : "text"]: about, namespace, confirm: name, comment: "Your words", required: true,
    command: (text) => `ez ${verb} ${run} ${task} ${shell(text)}`,
    act: (text) => taskAction(run, task, verb, "The agent has your message", { text, question: number }, namespace)(""),
  };
}

const byHand = (run: string, task: string, needs: RunRight): Action => ({ name: "Take over", needs, icon: "branch", kind: "plain", open: () => takeOver(run, task) });

function talkActions(run: string, task: Task): Action[] {
  if (task.state === "question") return [{ name: "Answer", needs: "answer", icon: "comment", kind: "main", question: speak(run, task.id, "answer", task.message ?? "") }];
  if (task.state !== "running" || !takesPrompts(task.agent_type)) return [];
  return [{ name: "Tell", needs: "tell", icon: "comment", kind: "plain", question: speak(run, task.id, "tell", "It reads this at its next turn.") }, byHand(run, task.id, "take_over")];
}

export function decisions(run: string, task: string, kind: keyof typeof APPROVED | "failure", message = "", namespace = currentNamespace()): Action[] {
  const reject: Action = {
    name: "Reject", needs: "reject", icon: "cross", kind: "danger",
    question: {
      title: `Reject ${task}?`, message, namespace, text: "The task fails, and the run does what the workflow says of a failure.", confirm: "Reject", danger: true,
      comment: "Why", command: withComment(`ez reject ${run} ${task}`), act: taskAction(run, task, "reject", `${task} is rejected`, {}, namespace),
    },
  };
  const retry: Action = {
    name: "Retry", needs: "retry", icon: "again", kind: kind === "failure" ? "main" : "plain",
    question: {
      title: `Try ${task} again?`, namespace, confirm: "Try again", comment: "What should be different",
      text: `${kind === "test" ? "Another test is written" : "It gets new attempts"}. The agent reads your comment.`,
      choice: { label: "Agent", options: (signal) => agentsFor(run, task, namespace, signal) },
      command: (comment, agent) => withComment(`ez retry ${run} ${task}${isOther(agent) ? ` --agent ${shell(agent)}` : ""}`)(comment),
      act: (comment, agent) => taskAction(run, task, "retry", `${task} is tried again`, isOther(agent) ? { agent } : {}, namespace)(comment),
    },
  };
  if (kind === "failure") return [retry, reject];
  const approve: Action = {
    name: "Approve", needs: "approve", icon: "check", kind: "main",
    question: {
      title: `Approve ${task}?`, message, namespace,
      text: APPROVED[kind],
      confirm: "Approve", comment: "Comment", command: withComment(`ez approve ${run} ${task}`),
      act: taskAction(run, task, "approve", `${task} is approved`, {}, namespace),
    },
  };
  return kind === "approval" ? [approve, reject] : [approve, retry, reject, ...(namespace === currentNamespace() ? [byHand(run, task, "approve")] : [])];
}

// Of a goal's proposed plan or change. A rejection with a comment has it planned again.
export function planDecisions(run: string, task: string): Action[] {
  return [{
    name: "Approve", needs: "approve", icon: "check", kind: "main",
    question: {
      title: "Approve the plan?", text: "Its requirements and tasks are taken over, and the work begins.", confirm: "Approve",
      command: () => `ez approve ${run} ${task}`, act: taskAction(run, task, "approve", "The plan is approved"),
    },
  }, {
    name: "Say what to change", needs: "reject", icon: "comment", kind: "plain",
    question: {
      title: "What should be different?", text: "The planner reads your comment and proposes another plan.", confirm: "Plan again", comment: "Comment", required: true,
      command: withComment(`ez reject ${run} ${task}`), act: taskAction(run, task, "reject", "The planner works on it again"),
    },
  }, {
    name: "Reject", needs: "reject", icon: "cross", kind: "danger",
    question: {
      title: "Reject the plan?", text: "Nothing of it is done. If the run was started for it, the run ends.", confirm: "Reject", danger: true,
      command: () => `ez reject ${run} ${task}`, act: taskAction(run, task, "reject", "The plan is rejected"),
    },
  }];
}

const ACTIVE = new Set(["ready", "running", "throttled", "backoff", "merge_queued", "merge_ready", "merging", "timer", "signal", "child", "expanded", "question"]);

export function taskActions(run: Run, task: Task): Action[] {
  const left = run.repository && task.attempt > 0 && ["paused", "failed", "cancelled"].includes(task.state) ? [byHand(run.id, task.id, "retry")] : [];
  if (!isOver(run.state)) {
    if (task.state === "approval") return run.goal && task.id.startsWith("approve-") ? planDecisions(run.id, task.id) : decisions(run.id, task.id, "approval", task.message);
    if (task.state === "conflict") return decisions(run.id, task.id, conflictKind(task.error));
    if (task.state === "paused") return [...decisions(run.id, task.id, "failure"), ...left];
    if (ACTIVE.has(task.state)) {
      return [...talkActions(run.id, task), {
        name: "Cancel task", needs: "cancel", icon: "stop", kind: "danger",
        question: {
          title: `Cancel ${task.id}?`, text: "The rest of the run goes on where it can.", confirm: "Cancel the task", danger: true, comment: "Why",
          command: withComment(`ez cancel ${run.id} ${task.id}`), act: taskAction(run.id, task.id, "cancel", `${task.id} is cancelled`),
        },
      }];
    }
  }
  const ended = ["succeeded", "failed", "skipped", "cancelled"].includes(task.state);
  if (!ended || task.instances !== null) return [];
  if (run.goal && task.merged_head === null) return left;
  return [{ name: "Send back", needs: run.goal ? "change_goal" : "retry", icon: "comment", kind: "plain", question: sendBack(run, task.id) }, ...left];
}

export function perform(action: Action): void {
  if (action.question) ask(action.question);
  if (action.go) go(action.go);
  action.open?.();
}
