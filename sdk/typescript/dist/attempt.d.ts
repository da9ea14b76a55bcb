import type { Client } from "./client.js";
import type { Result, WorkItem } from "./generated/types.js";
/** Thrown by a handler: the task is not tried again. */
export declare class FinalError extends Error {
}
/** What a handler can do besides returning its output. */
export declare class Attempt {
    private readonly client;
    readonly item: WorkItem;
    /** What the attempt spent outside the model gateway; it counts against the run's budget. */
    costMicrousd: number;
    private controller?;
    private readonly artifacts;
    private hidden;
    private logSize?;
    constructor(client: Client, item: WorkItem);
    /** Aborted when the task is cancelled or its lease is lost. */
    get signal(): AbortSignal;
    cancel(): void;
    /** Appends a line to the attempt's log. Lines keep their order; one that cannot be sent fails no task. */
    log(line: string): Promise<void>;
    artifact(name: string, content: Uint8Array | string): Promise<void>;
    /** The task's secrets, by name and field. From then on they are cut out of log, output and error. */
    secrets(): Promise<Record<string, Record<string, string>>>;
    /** Runs the handler, and says what the server is to be told. */
    perform(handler: (item: WorkItem, attempt: Attempt) => unknown): Promise<Result>;
    private redact;
}
