import { createHash, randomUUID } from "node:crypto";
import { consume } from "./consumer.js";
import { EzError } from "./errors.js";
import { Api } from "./generated/api.js";
import { Starter } from "./starter.js";
import { segment, Transport } from "./transport.js";
import { Watcher } from "./watcher.js";
import { Worker } from "./worker.js";
export class Client {
    /** Every operation of the HTTP API, under its name in the OpenAPI document. */
    api;
    transport;
    starter;
    watcher;
    constructor(options = {}) {
        this.transport = new Transport(options);
        this.api = new Api(this.transport);
        this.starter = new Starter(this.api, this.transport.retryForMs);
        this.watcher = new Watcher(this.transport, this.api);
    }
    /** Registers the text of a workflow file, or the same as an object. */
    register(workflow) {
        const source = typeof workflow === "string" ? workflow : JSON.stringify(workflow, null, 1);
        return this.api.registerWorkflow({ source }, {}, { repeatable: true });
    }
    /** The id of the new run. Starts that are made together travel together. */
    async start(workflow, inputs = {}, options = {}) {
        const { traceparent, ...terms } = options;
        return (await this.starter.start({ workflow, inputs, ...terms }, traceparent)).run;
    }
    /** How the run ended. It outlasts restarts of the server, and pauses of the run. */
    wait(run, options = {}) {
        return this.watcher.wait(run, options.signal);
    }
    /** The run at its end, with tasks and outputs, however it ended. */
    async result(run, options = {}) {
        await this.wait(run, options);
        return this.api.getRun(run, {}, options);
    }
    /** The events of one run, from `snapshot` to `end`; without a run, `reset` and `runs` of all. */
    follow(run, options = {}) {
        return this.transport.events(run === undefined ? "/v1/events" : `/v1/runs/${segment(run)}/events`, options);
    }
    /** Does tasks of an agent type until `signal` is aborted; then it finishes those that it holds. */
    work(options, handler) {
        return new Worker(this, options, handler).run();
    }
    /** The id of the message, once it is durable. Text and bytes go as they are, everything else as JSON. */
    async publish(topic, payload, options = {}) {
        const content = payload instanceof Uint8Array ? { payload_base64: Buffer.from(payload).toString("base64") } : { payload };
        const id = options.id || randomUUID();
        await this.api.publishMessages(topic, { messages: [{ ...options, ...content, id }] }, {}, { repeatable: true });
        return id;
    }
    /** Hands messages to `handler` until `signal` is aborted. One for which it throws comes again. */
    consume(topic, options, handler) {
        return consume(this.api, topic, options, handler);
    }
    upload(content) {
        return this.api.putArtifact(sha256Of(content), content);
    }
    async download(sha256) {
        const content = await this.api.getArtifact(sha256);
        if (sha256Of(content) === sha256)
            return content;
        throw new EzError({ code: "BLOB_MISMATCH", detail: `what came for ${sha256} has another hash` });
    }
}
const sha256Of = (content) => createHash("sha256").update(content).digest("hex");
/** Every item of a list: `paginate((cursor) => ez.api.listRuns({ cursor }))`. */
export async function* paginate(page) {
    let cursor;
    do {
        const { items, next_cursor } = await page(cursor);
        yield* items;
        cursor = next_cursor ?? undefined;
    } while (cursor);
}
