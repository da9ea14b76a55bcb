import { Attempt } from "./attempt.js";
import type { Client } from "./client.js";
import type { RegisterAgentBody, WorkItem } from "./generated/types.js";
export type WorkerOptions = Omit<RegisterAgentBody, "name"> & {
    name?: string;
    signal?: AbortSignal;
};
/** What it returns is the task's output; what it throws fails the attempt. */
export type TaskHandler = (task: WorkItem, attempt: Attempt) => unknown;
/** The loop of an agent: results go back and tasks come in the same calls, beside a steady heartbeat. */
export declare class Worker {
    private readonly client;
    private readonly options;
    private readonly handler;
    private agent;
    private readonly name;
    private readonly held;
    private readonly results;
    private free;
    private calls;
    private polling;
    private wake;
    private readonly ending;
    private readonly stopping;
    private registration;
    private pollEnd;
    constructor(client: Client, options: WorkerOptions, handler: TaskHandler);
    run(): Promise<void>;
    private background;
    private register;
    private dispatch;
    private call;
    private exchange;
    private perform;
    private keepAlive;
}
