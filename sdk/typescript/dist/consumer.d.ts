import type { Api } from "./generated/api.js";
import type { Delivery } from "./generated/types.js";
export interface ConsumeOptions {
    group?: string;
    /** Messages in the handler at once. Default: 1. */
    concurrency?: number;
    /** After so many failures a message becomes a dead letter. Default: the server's 20. */
    maxAttempts?: number;
    /** How soon a message goes to another when this process dies. Default: 30,000. */
    leaseMs?: number;
    signal?: AbortSignal;
}
export type MessageHandler = (message: Delivery) => unknown;
export declare function consume(api: Api, topic: string, options: ConsumeOptions, handler: MessageHandler): Promise<void>;
