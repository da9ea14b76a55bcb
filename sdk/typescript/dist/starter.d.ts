import type { Api } from "./generated/api.js";
import type { Started, StartRunBody } from "./generated/types.js";
/** Sends the starts of one turn of the event loop as one request. Each has a key, so none happens twice. */
export declare class Starter {
    private readonly api;
    private readonly retryForMs;
    private readonly waiting;
    private inFlight;
    constructor(api: Api, retryForMs: number);
    start(request: StartRunBody, traceparent?: string): Promise<Started>;
    private add;
    private flush;
    private send;
    private refused;
}
