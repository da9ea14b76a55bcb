import { outlast, pause } from "./transport.js";
const LOOK_UP_AFTER_MS = 100;
const POLL_MS = 1000;
const REMEMBERED_ENDS = 20_000;
const isFinal = (state) => ["succeeded", "failed", "cancelled"].includes(state);
/**
 * Waits for the ends of any number of runs over one stream, which is open only while somebody waits.
 * A run may have ended before the stream began, so one that does not end soon is looked up, once.
 */
export class Watcher {
    transport;
    api;
    waiters = new Map();
    unchecked = new Set();
    ended = new Map(); // an end can come before the answer to the start
    watching = false;
    constructor(transport, api) {
        this.transport = transport;
        this.api = api;
    }
    wait(run, signal) {
        if (signal?.aborted)
            return Promise.reject(signal.reason);
        const known = this.ended.get(run);
        if (known)
            return Promise.resolve(known);
        const all = this.waiters.get(run) ?? new Set();
        let waiter;
        const end = new Promise((resolve, reject) => all.add((waiter = { resolve, reject })));
        this.waiters.set(run, all);
        this.unchecked.add(run);
        if (!this.watching)
            void this.watch();
        if (!signal)
            return end;
        const leave = () => {
            all.delete(waiter);
            if (all.size === 0)
                this.take(run);
            waiter.reject(signal.reason);
        };
        signal.addEventListener("abort", leave);
        return end.finally(() => signal.removeEventListener("abort", leave));
    }
    take(run) {
        const all = this.waiters.get(run) ?? [];
        this.waiters.delete(run);
        this.unchecked.delete(run);
        return all;
    }
    settle(run, state) {
        if (!isFinal(state))
            return;
        if (this.ended.size === REMEMBERED_ENDS)
            this.ended.clear();
        this.ended.set(run, state);
        for (const waiter of this.take(run))
            waiter.resolve(state);
    }
    async watch() {
        this.watching = true;
        const stream = new AbortController();
        void this.listen(stream.signal);
        while (this.waiters.size > 0) {
            const due = [...this.unchecked];
            await pause(LOOK_UP_AFTER_MS);
            for (const run of due)
                if (this.unchecked.delete(run))
                    await this.lookUp(run);
        }
        stream.abort();
        this.watching = false;
    }
    async lookUp(run) {
        try {
            const { state, namespace } = await this.api.getRun(run, { tasks: false });
            // The stream does not tell of other namespaces.
            if (namespace !== (this.transport.namespace ?? "default") && this.waiters.has(run))
                this.unchecked.add(run);
            this.settle(run, state);
        }
        catch (error) {
            if (this.waiters.has(run))
                this.unchecked.add(run);
            await outlast(error).catch(() => {
                for (const waiter of this.take(run))
                    waiter.reject(error);
            });
        }
    }
    async listen(signal) {
        while (!signal.aborted) {
            try {
                for await (const { event, data } of this.transport.events("/v1/events", { query: { state: "finished" }, signal })) {
                    if (event === "reset")
                        this.unchecked = new Set(this.waiters.keys());
                    if (event === "runs")
                        for (const { run, state } of data.runs)
                            this.settle(run, state);
                }
            }
            catch {
                // No stream for this caller, or at this server: the runs are polled, and lasting errors show there.
                this.unchecked = new Set(this.waiters.keys());
                await pause(POLL_MS, signal);
            }
        }
    }
}
