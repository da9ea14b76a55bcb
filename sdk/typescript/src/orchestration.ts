import { Client, type StartOptions } from "./client.js";
import type { RunFull } from "./generated/types.js";

/** Workflows and tasks take every key that a workflow file has. */
export interface WorkflowDefinition {
  name: string;
  tasks: Array<{ id: string; dependencies?: string[]; [key: string]: unknown }>;
  [key: string]: unknown;
}

export interface ExecuteOptions extends Omit<StartOptions, "cost_budget" | "version" | "namespace"> {
  inputs?: Record<string, unknown>;
  /** Dollars. */
  costBudget?: number;
  /** Ends the waiting, not the run. */
  signal?: AbortSignal;
}

const ACTIONS = ["run", "prompt", "approval", "wait", "workflow"];
// Without a workspace a task would keep out of the knowledge graph.
const ID_ONLY = { agent: { type: "auto" }, knowledge: "on" };

/** Workflows as objects: define one, execute it, get the finished run. */
export class OrchestrationEngine {
  constructor(private readonly client = new Client()) {}

  /** A task that says nothing else asks an agent to implement what its id names. */
  createWorkflow(definition: WorkflowDefinition): WorkflowDefinition {
    const tasks = definition.tasks.map((task) =>
      ACTIONS.some((key) => key in task)
        ? task
        : { ...ID_ONLY, ...task, prompt: `Implement the part "${task.id}" of ${definition.name}.` },
    );
    return { ...definition, tasks };
  }

  async execute(workflow: WorkflowDefinition, options: ExecuteOptions = {}): Promise<RunFull> {
    const { inputs, costBudget, signal, ...terms } = options;
    const { name, version, namespace } = await this.client.register(workflow);
    const run = await this.client.start(name, inputs, { ...terms, version, namespace, cost_budget: costBudget });
    return this.client.result(run, { signal });
  }
}
