import type { Api } from "./generated/api.js";
import type { Run } from "./generated/types.js";
import { outlast, pause, type Transport } from "./transport.js";

export type FinalState = "succeeded" | "failed" | "cancelled";

export interface RunChange {
  run: string;
  namespace: string;
  workflow: string;
  state: Run["state"];
  at: string;
}

interface Waiter {
  resolve(state: FinalState): void;
  reject(error: unknown): void;
}

const LOOK_UP_AFTER_MS = 100;
const POLL_MS = 1000;
const REMEMBERED_ENDS = 20_000;

const isFinal = (state: string): state is FinalState => ["succeeded", "failed", "cancelled"].includes(state);

/**
 * Waits for the ends of any number of runs over one stream, which is open only while somebody waits.
 * A run may have ended before the stream began, so one that does not end soon is looked up, once.
 */
export class Watcher {
  private readonly waiters = new Map<string, Set<Waiter>>();
  private unchecked = new Set<string>();
  private readonly ended = new Map<string, FinalState>(); // an end can come before the answer to the start
  private watching = false;

  constructor(
    private readonly transport: Transport,
    private readonly api: Api,
  ) {}

  wait(run: string, signal?: AbortSignal): Promise<FinalState> {
    if (signal?.aborted) return Promise.reject(signal.reason);
    const known = this.ended.get(run);
    if (known) return Promise.resolve(known);
    const all = this.waiters.get(run) ?? new Set();
    let waiter: Waiter;
    const end = new Promise<FinalState>((resolve, reject) => all.add((waiter = { resolve, reject })));
    this.waiters.set(run, all);
    this.unchecked.add(run);
    if (!this.watching) void this.watch();
    if (!signal) return end;
    const leave = () => {
      all.delete(waiter);
      if (all.size === 0) this.take(run);
      waiter.reject(signal.reason);
    };
    signal.addEventListener("abort", leave);
    return end.finally(() => signal.removeEventListener("abort", leave));
  }

  private take(run: string): Iterable<Waiter> {
    const all = this.waiters.get(run) ?? [];
    this.waiters.delete(run);
    this.unchecked.delete(run);
    return all;
  }

  private settle(run: string, state: string): void {
    if (!isFinal(state)) return;
    if (this.ended.size === REMEMBERED_ENDS) this.ended.clear();
    this.ended.set(run, state);
    for (const waiter of this.take(run)) waiter.resolve(state);
  }

  private async watch(): Promise<void> {
    this.watching = true;
    const stream = new AbortController();
    void this.listen(stream.signal);
    while (this.waiters.size > 0) {
      const due = [...this.unchecked];
      await pause(LOOK_UP_AFTER_MS);
      for (const run of due) if (this.unchecked.delete(run)) await this.lookUp(run);
    }
    stream.abort();
    this.watching = false;
  }

  private async lookUp(run: string): Promise<void> {
    try {
      const { state, namespace } = await this.api.getRun(run, { tasks: false });
      // The stream does not tell of other namespaces.
      if (namespace !== (this.transport.namespace ?? "default") && this.waiters.has(run)) this.unchecked.add(run);
      this.settle(run, state);
    } catch (error) {
      if (this.waiters.has(run)) this.unchecked.add(run);
      await outlast(error).catch(() => {
        for (const waiter of this.take(run)) waiter.reject(error);
      });
    }
  }

  private async listen(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        for await (const { event, data } of this.transport.events("/v1/events", { query: { state: "finished" }, signal })) {
          if (event === "reset") this.unchecked = new Set(this.waiters.keys());
          if (event === "runs") for (const { run, state } of (data as { runs: RunChange[] }).runs) this.settle(run, state);
        }
      } catch {
        // No stream for this caller, or at this server: the runs are polled, and lasting errors show there.
        this.unchecked = new Set(this.waiters.keys());
        await pause(POLL_MS, signal);
      }
    }
  }
}
