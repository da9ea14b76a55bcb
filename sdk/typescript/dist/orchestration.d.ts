import { Client, type StartOptions } from "./client.js";
import type { RunFull } from "./generated/types.js";
/** Workflows and tasks take every key that a workflow file has. */
export interface WorkflowDefinition {
    name: string;
    tasks: Array<{
        id: string;
        dependencies?: string[];
        [key: string]: unknown;
    }>;
    [key: string]: unknown;
}
export interface ExecuteOptions extends Omit<StartOptions, "cost_budget" | "version"> {
    inputs?: Record<string, unknown>;
    /** Dollars. */
    costBudget?: number;
    /** Ends the waiting, not the run. */
    signal?: AbortSignal;
}
/** Workflows as objects: define one, execute it, get the finished run. */
export declare class OrchestrationEngine {
    private readonly client;
    constructor(client?: Client);
    /** A task that says nothing else asks an agent to implement what its id names. */
    createWorkflow(definition: WorkflowDefinition): WorkflowDefinition;
    execute(workflow: WorkflowDefinition, options?: ExecuteOptions): Promise<RunFull>;
}
