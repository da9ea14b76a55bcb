import { randomUUID } from "node:crypto";
import type { Client } from "./client.js";
import { EzError } from "./errors.js";
import type * as T from "./generated/types.js";

export type GoalOptions = Omit<T.StartGoalBody, "description" | "repository"> & { idempotency_key?: string };
/** An entry of a goal's `changes`, with its run. */
export type Proposal = T.GoalChange & { run: string };

const isOver = (goal: T.Goal): boolean => ["succeeded", "failed", "cancelled"].includes(goal.run.state);

/** Goals: runs that plan and work until their requirements hold. */
export class Goals {
  constructor(private readonly client: Client) {}

  /** `repository` is a path on the server, or an address. Unless `yes` is set, the first plan waits for approval. */
  start(description: string, repository: string, options: GoalOptions = {}): Promise<T.StartGoalAnswer> {
    const { idempotency_key, ...terms } = options;
    const headers = { "idempotency-key": idempotency_key || randomUUID() };
    return this.client.api.startGoal({ description, repository, ...terms }, {}, { headers, repeatable: true });
  }

  get(run: string, options: { signal?: AbortSignal } = {}): Promise<T.Goal> {
    return this.client.api.getGoal(run, {}, options);
  }

  /** The goal at its end, met or not. */
  async result(run: string, options: { signal?: AbortSignal } = {}): Promise<T.Goal> {
    await this.client.wait(run, options);
    return this.get(run, options);
  }

  /** Goes on with a stopped goal in a new run, which keeps its plan and its agents' work. The limits are those of the new run. */
  async retry(run: string, limits: Pick<T.RetryRunBody, "cost_budget" | "deadline"> = {}): Promise<T.Started> {
    const body = { ...limits, idempotency_key: randomUUID() };
    return (await this.client.api.retryRun(run, body, {}, { repeatable: true })) as T.Started;
  }

  /** Asks the planner for a change. A goal that is over goes on in a new run, which the answer names. */
  change(run: string, text: string, options: { yes?: boolean } = {}): Promise<T.ChangeGoalAnswer> {
    return this.client.api.changeGoal(run, { text, ...options });
  }

  /**
   * Waits until the planner is done with a change; by default with the latest, which at first is the goal itself.
   * It is then `proposed`, or else `accepted`, `rejected` or `failed`. WRONG_STATE: the run ended before a decision.
   */
  async proposal(run: string, options: { change?: number; signal?: AbortSignal } = {}): Promise<Proposal> {
    let { change: number } = options;
    const { signal } = options;
    for await (const { event, data } of this.client.follow(run, { signal })) {
      if (event === "task" && !(data as { task: string }).task.startsWith("plan-")) continue;
      const goal = await this.get(run, { signal });
      number ??= Math.max(1, goal.changes.length);
      const change = goal.changes[number - 1];
      if (!change) {
        const hint = "A goal that starts from a complete plan has none to approve.";
        throw new EzError({ code: "INVALID_ARGUMENT", detail: `${run} has no change ${number}`, hint });
      }
      if (isOver(goal) && (change.state === "pending" || change.state === "proposed")) break;
      if (change.state !== "pending") return { ...change, run };
    }
    const hint = "Ask for the change again; a new run then goes on with the goal.";
    throw new EzError({ code: "WRONG_STATE", detail: `${run} ended before change ${number} was decided`, hint });
  }

  async approve(proposal: Proposal): Promise<void> {
    await this.client.api.approveTask(proposal.run, approvalOf(proposal));
  }

  /** With a comment, the planner proposes another plan: wait for it with `proposal`. */
  async reject(proposal: Proposal, comment = ""): Promise<void> {
    await this.client.api.rejectTask(proposal.run, approvalOf(proposal), { comment });
  }

  /** Changes the plan without the planner: all edits or none. A goal that is over goes on in a new run. */
  edit(run: string, edits: T.PlanEdit[], options: Omit<T.EditGoalBody, "edits"> = {}): Promise<T.EditGoalAnswer> {
    return this.client.api.editGoal(run, { edits, ...options });
  }

  /** Lets the goal succeed without that requirement. */
  waive(run: string, requirement: string, reason: string): Promise<T.EditGoalAnswer> {
    return this.edit(run, [{ edit: "waive_requirement", id: requirement, reason }], { reason });
  }
}

function approvalOf({ run, number, state, task, note }: Proposal): string {
  if (state === "proposed" && task) return task;
  throw new EzError({ code: "WRONG_STATE", detail: `change ${number} of ${run} is ${state}, not proposed`, hint: note ?? "" });
}
