import type { Api } from "./generated/api.js";
import type { Run } from "./generated/types.js";
import { type Transport } from "./transport.js";
export type FinalState = "succeeded" | "failed" | "cancelled";
export interface RunChange {
    run: string;
    namespace: string;
    workflow: string;
    state: Run["state"];
    at: string;
}
/**
 * Waits for the ends of any number of runs over one stream, which is open only while somebody waits.
 * A run may have ended before the stream began, so one that does not end soon is looked up, once.
 */
export declare class Watcher {
    private readonly transport;
    private readonly api;
    private readonly waiters;
    private unchecked;
    private readonly ended;
    private watching;
    constructor(transport: Transport, api: Api);
    wait(run: string, signal?: AbortSignal): Promise<FinalState>;
    private take;
    private settle;
    private watch;
    private lookUp;
    private listen;
}
