import { Client } from "./client.js";
/** Jobs as JSON on topics. The server carries them over its brokers, and switches between these. */
export class QueueManager {
    options;
    client;
    checked;
    constructor(options = {}, client = new Client()) {
        this.options = options;
        this.client = client;
    }
    async publish(topic, { task, priority, routing }) {
        await (this.checked ??= this.checkBrokers());
        return this.client.publish(routing ? `${topic}.${routing}` : topic, JSON.stringify(task), { priority });
    }
    /** `routing` is a pattern; without it all jobs of the topic come. */
    subscribe(topic, handler, { routing = "#", ...options } = {}) {
        return this.client.consume(`${topic}.${routing}`, options, (one) => handler(JSON.parse(one.payload ?? ""), one));
    }
    async checkBrokers() {
        const { primary, fallback } = this.options;
        if (!primary || primary === "embedded")
            return;
        // Not everybody who may publish may see the brokers.
        const server = await this.client.api.getQueueBackends().catch(() => undefined);
        const kindOf = (name) => server?.backends.find((backend) => backend.name === name)?.kind ?? name;
        const fits = server?.routes.some((one) => kindOf(one.primary) === primary && (!fallback || kindOf(one.fallback) === fallback));
        if (fits)
            return;
        const wanted = fallback ? `${primary} with ${fallback} as fallback` : primary;
        process.emitWarning(`ez shows no route over ${wanted}; messages go as its queues.yaml says`, "EzWarning");
    }
}
