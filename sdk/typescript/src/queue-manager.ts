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
export class QueueManager {
  private checked?: Promise<void>;

  constructor(
    private readonly options: QueueManagerOptions = {},
    private readonly client = new Client(),
  ) {}

  async publish(topic: string, { task, priority, routing }: Job): Promise<string> {
    await (this.checked ??= this.checkBrokers());
    return this.client.publish(routing ? `${topic}.${routing}` : topic, JSON.stringify(task), { priority });
  }

  /** `routing` is a pattern; without it all jobs of the topic come. */
  subscribe(
    topic: string,
    handler: (task: unknown, message: Delivery) => unknown,
    { routing = "#", ...options }: ConsumeOptions & { routing?: string } = {},
  ): Promise<void> {
    return this.client.consume(`${topic}.${routing}`, options, (one) => handler(JSON.parse(one.payload ?? ""), one));
  }

  private async checkBrokers(): Promise<void> {
    const { primary, fallback } = this.options;
    if (!primary || primary === "embedded") return;
    // Not everybody who may publish may see the brokers.
    const server = await this.client.api.getQueueBackends().catch(() => undefined);
    const kindOf = (name: string) => server?.backends.find((backend) => backend.name === name)?.kind ?? name;
    const fits = server?.routes.some((one) => kindOf(one.primary) === primary && (!fallback || kindOf(one.fallback) === fallback));
    if (fits) return;
    const wanted = fallback ? `${primary} with ${fallback} as fallback` : primary;
    process.emitWarning(`ez shows no route over ${wanted}; messages go as its queues.yaml says`, "EzWarning");
  }
}
