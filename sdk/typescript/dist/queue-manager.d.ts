import { Client } from "./client.js";
import type { ConsumeOptions } from "./consumer.js";
import type { Delivery, PublishMessage } from "./generated/types.js";
export interface QueueManagerOptions {
    /** The kinds of broker that this program expects. The server's queues.yaml decides; a warning says when they differ. */
    primary?: "embedded" | "redis" | "kafka" | "rabbitmq";
    fallback?: QueueManagerOptions["primary"];
    /** ez always keeps dead letters. */
    deadLetterQueue?: true;
}
export interface Job {
    task: unknown;
    priority?: PublishMessage["priority"];
    /** Words that are appended to the topic. */
    routing?: string;
}
/** Jobs as JSON on topics. The server carries them over its brokers, and switches between these. */
export declare class QueueManager {
    private readonly options;
    private readonly client;
    private checked?;
    constructor(options?: QueueManagerOptions, client?: Client);
    publish(topic: string, { task, priority, routing }: Job): Promise<string>;
    /** `routing` is a pattern; without it all jobs of the topic come. */
    subscribe(topic: string, handler: (task: unknown, message: Delivery) => unknown, { routing, ...options }?: ConsumeOptions & {
        routing?: string;
    }): Promise<void>;
    private checkBrokers;
}
