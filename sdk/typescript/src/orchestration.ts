import { execFile } from "node:child_process";
import { resolve } from "node:path";
import { promisify } from "node:util";
import { Client, type StartOptions } from "./client.js";
import { hasCode, messageOf } from "./errors.js";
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
  /**
   * For a workflow that names none: the path or address of the repository on whose branch `ez/RUN` the work lands.
   * Default, unless the workflow has scripts: the one that this program runs in. `false`: none; files become artifacts.
   */
  repository?: string | false;
  /** With that repository: the check of each agent's task that has none. Default: the `gate`, else nothing is checked. */
  verify?: string;
  /** Ends the waiting, not the run. */
  signal?: AbortSignal;
}

const ACTIONS = ["run", "prompt", "approval", "wait", "workflow"];
// Without a workspace a task would keep out of the knowledge graph.
const ID_ONLY = { agent: { type: "auto" }, knowledge: "on" };

type Task = WorkflowDefinition["tasks"][number];

const hasRepository = (workflow: WorkflowDefinition): boolean => "repository" in workflow || "repositories" in workflow;

/** A command-line agent takes a task that changes files only with a `verify`. */
function withCheck(task: Task, workflow: WorkflowDefinition, verify?: string): Task {
  const needsOne = "prompt" in task && (task.workspace ?? "write") === "write" && !("check" in task);
  return needsOne ? { verify: verify ?? workflow.gate ?? "true", ...task } : task;
}

/** A script would find other files than it was written for, so only agents move into a repository unasked. */
function onlyAgentsWork({ tasks }: WorkflowDefinition): boolean {
  return tasks.some((task) => "prompt" in task && !("workspace" in task)) && !tasks.some((task) => "run" in task);
}

/** The commit keeps a server on another machine from taking its own folder of that name for this repository. */
async function repositoryHere(): Promise<{ repository: string; base: string } | undefined> {
  const git = async (...words: string[]) => (await promisify(execFile)("git", words)).stdout.replace(/\n$/, "");
  try {
    return { repository: await git("rev-parse", "--show-toplevel"), base: await git("rev-parse", "--verify", "HEAD") };
  } catch {
    return undefined; // no git, no repository or no commit
  }
}

/** Workflows as objects: define one, execute it, get the finished run. */
export class OrchestrationEngine {
  constructor(private readonly client = new Client()) {}

  /** A task that says nothing else asks an agent to implement what its id names. */
  createWorkflow(definition: WorkflowDefinition): WorkflowDefinition {
    const tasks = definition.tasks.map((task) => {
      if (ACTIONS.some((key) => key in task)) return task;
      const asked = { ...ID_ONLY, ...task, prompt: `Implement the part "${task.id}" of ${definition.name}.` };
      return hasRepository(definition) ? withCheck(asked, definition) : asked;
    });
    return { ...definition, tasks };
  }

  /** The finished run. Its `branch` has the work; without a repository, the `artifacts` of its tasks do. */
  async execute(workflow: WorkflowDefinition, options: ExecuteOptions = {}): Promise<RunFull> {
    return this.client.result(await this.start(workflow, options), { signal: options.signal });
  }

  private async start(workflow: WorkflowDefinition, options: ExecuteOptions): Promise<string> {
    const { inputs, costBudget, signal: _, repository, verify, ...terms } = options;
    const startWith = async (definition: WorkflowDefinition, more: Record<string, string> = {}): Promise<string> => {
      const { name, version, namespace } = await this.client.register(definition);
      return this.client.start(name, { ...inputs, ...more }, { ...terms, version, namespace, cost_budget: costBudget });
    };
    // As inputs, so that a new commit is no new version of the workflow.
    const startIn = (place: { repository: string; base?: string }): Promise<string> => {
      const definition: WorkflowDefinition = { ...workflow, tasks: workflow.tasks.map((task) => withCheck(task, workflow, verify)) };
      const values: Record<string, string> = {};
      for (const [key, value] of Object.entries(place).filter(([key]) => !(key in workflow))) {
        definition.inputs = { ...(definition.inputs as object), [`ez_${key}`]: { type: key === "base" ? "string" : "git" } };
        definition[key] = `\${{ inputs.ez_${key} }}`;
        values[`ez_${key}`] = value;
      }
      return startWith(definition, values);
    };

    if (hasRepository(workflow) || repository === false) return startWith(workflow);
    if (repository) return startIn({ repository: /^[^/]+:/.test(repository) ? repository : resolve(repository) });
    const here = onlyAgentsWork(workflow) ? await repositoryHere() : undefined;
    try {
      if (here) return await startIn(here);
    } catch (error) {
      if (!hasCode(error, "REPOSITORY_INVALID")) throw error;
      process.emitWarning(`the server cannot use the repository here, so the work is kept as artifacts: ${messageOf(error)}`, "EzWarning");
    }
    return startWith(workflow);
  }
}
