import { type ConsumeOptions, type MessageHandler } from "./consumer.js";
import type { ConnectionOptions } from "./endpoint.js";
import { Api } from "./generated/api.js";
import type * as T from "./generated/types.js";
import { type ServerEvent } from "./transport.js";
import { type FinalState } from "./watcher.js";
import { type TaskHandler, type WorkerOptions } from "./worker.js";
export type StartOptions = Omit<T.StartRunBody, "workflow" | "inputs" | "namespace"> & {
    traceparent?: string;
};
export declare class Client {
    /** Every operation of the HTTP API, under its name in the OpenAPI document. */
    readonly api: Api;
    private readonly transport;
    private readonly starter;
    private readonly watcher;
    constructor(options?: ConnectionOptions);
    /** Registers the text of a workflow file, or the same as an object. */
    register(workflow: string | object): Promise<T.Registered>;
    /** The id of the new run. Starts that are made together travel together. */
    start(workflow: string, inputs?: Record<string, unknown>, options?: StartOptions): Promise<string>;
    /** How the run ended. It outlasts restarts of the server, and pauses of the run. */
    wait(run: string, options?: {
        signal?: AbortSignal;
    }): Promise<FinalState>;
    /** The run at its end, with tasks and outputs, however it ended. */
    result(run: string, options?: {
        signal?: AbortSignal;
    }): Promise<T.RunFull>;
    /** The events of one run, from `snapshot` to `end`; without a run, `reset` and `runs` of all. */
    follow(run?: string, options?: {
        signal?: AbortSignal;
    }): AsyncGenerator<ServerEvent>;
    /** Does tasks of an agent type until `signal` is aborted; then it finishes those that it holds. */
    work(options: WorkerOptions, handler: TaskHandler): Promise<void>;
    /** The id of the message, once it is durable. Text and bytes go as they are, everything else as JSON. */
    publish(topic: string, payload: unknown, options?: Omit<T.PublishMessage, "payload" | "payload_base64">): Promise<string>;
    /** Hands messages to `handler` until `signal` is aborted. One for which it throws comes again. */
    consume(topic: string, options: ConsumeOptions, handler: MessageHandler): Promise<void>;
    upload(content: Uint8Array): Promise<T.Stored>;
    download(sha256: string): Promise<Uint8Array>;
}
/** Every item of a list: `paginate((cursor) => ez.api.listRuns({ cursor }))`. */
export declare function paginate<Item>(page: (cursor?: string) => Promise<{
    items: Item[];
    next_cursor?: string | null;
}>): AsyncGenerator<Item>;
