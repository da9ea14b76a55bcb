import { type ConnectionOptions } from "./endpoint.js";
import { EzError } from "./errors.js";
export interface CallOptions {
    signal?: AbortSignal;
    headers?: Record<string, string>;
    /** A POST that does no harm twice: it is sent again also when its answer was lost. */
    repeatable?: boolean;
}
interface Call extends CallOptions {
    query?: Record<string, unknown>;
    body?: unknown;
    /** The answer as bytes. */
    raw?: boolean;
}
export interface ServerEvent {
    event: string;
    data: unknown;
}
export declare const segment: (value: string | number) => string;
/** The pause before try number `tries` + 1: it doubles up to two seconds, and is never less than the server asks. */
export declare function backoffMs(tries: number, error?: EzError): number;
/** HTTP as the API asks for it: problems become EzError, and what may be tried again is. */
export declare class Transport {
    private readonly options;
    readonly retryForMs: number;
    readonly namespace: string | undefined;
    private endpoint;
    private url;
    constructor(options: ConnectionOptions);
    call<T>(method: string, path: string, call: Call): Promise<T>;
    /** A stream of JSON events; after a break it goes on behind the last one. */
    events(path: string, call: Call): AsyncGenerator<ServerEvent>;
    /** After a failure that may be this address's, the next call goes to another, or where the server is now. */
    private failed;
    private send;
}
/** For loops that outlast an absent server: pauses when a retry helps, and throws otherwise. */
export declare function outlast(error: unknown, signal?: AbortSignal): Promise<void>;
/** Ends early, without an error, when the signal is aborted. */
export declare function pause(ms: number, signal?: AbortSignal): Promise<void>;
export {};
