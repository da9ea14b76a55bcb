import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import { Attempt } from "./attempt.js";
import type { Client } from "./client.js";
import { EzError, hasCode, messageOf } from "./errors.js";
import type { RegisterAgentBody, Result, WorkItem } from "./generated/types.js";
import { outlast, pause } from "./transport.js";

export type WorkerOptions = Omit<RegisterAgentBody, "name"> & { name?: string; signal?: AbortSignal };

/** What it returns is the task's output; what it throws fails the attempt. */
export type TaskHandler = (task: WorkItem, attempt: Attempt) => unknown;

const MAX_RESULTS = 256;
const MAX_CALLS = 4;
const POLL_MS = 20_000;
const HEARTBEAT_MS = 500; // the shortest lease is a second

/** The loop of an agent: results go back and tasks come in the same calls, beside a steady heartbeat. */
export class Worker {
  private agent = "";
  private readonly name: string;
  private readonly held = new Map<number, Attempt>(); // by fence, until the result is accepted
  private readonly results: Result[] = [];
  private free: number; // places that neither work nor are asked for
  private calls = 0;
  private polling = false;
  private wake = () => {};
  private readonly ending = new AbortController(); // with the error, if one ends the worker
  private readonly stopping: AbortSignal;
  private registration = new AbortController(); // ends a poll under an id that the server has dropped
  private pollEnd: AbortSignal;

  constructor(
    private readonly client: Client,
    private readonly options: WorkerOptions,
    private readonly handler: TaskHandler,
  ) {
    this.name = options.name ?? `${hostname()}-${randomUUID().slice(0, 8)}`;
    this.free = options.capacity ?? 1;
    this.stopping = AbortSignal.any([this.ending.signal, ...(options.signal ? [options.signal] : [])]);
    this.pollEnd = this.stopping;
  }

  async run(): Promise<void> {
    if (this.options.type === "exec") {
      throw new EzError({ code: "INVALID_ARGUMENT", detail: "the type exec gets merges and checks: name your own" });
    }
    await this.register();
    this.background(this.keepAlive());
    try {
      while (!this.stopping.aborted || this.held.size > 0 || this.calls > 0) {
        this.dispatch();
        await new Promise<void>((resolve) => (this.wake = resolve));
        await new Promise(setImmediate); // the results of this turn go together
        this.ending.signal.throwIfAborted();
      }
    } finally {
      this.ending.abort();
      for (const attempt of this.held.values()) attempt.cancel();
      // If this fails, the server forgets the agent when it has been silent for long enough.
      const signal = AbortSignal.timeout(5000);
      await this.client.api.removeAgent(this.agent, { reason: "shutdown" }, { signal }).catch(() => {});
    }
  }

  private background(work: Promise<void>): void {
    void work.catch((error) => this.ending.abort(error)).then(() => this.wake());
  }

  private async register(): Promise<void> {
    const { signal: _, ...body } = this.options;
    this.agent = (await this.client.api.registerAgent({ ...body, name: this.name }, {}, { repeatable: true })).agent;
    this.registration.abort();
    this.registration = new AbortController();
    this.pollEnd = AbortSignal.any([this.stopping, this.registration.signal]);
  }

  private dispatch(): void {
    while (this.calls < MAX_CALLS) {
      const want = this.stopping.aborted ? 0 : this.free;
      if (this.results.length === 0 && (this.polling || want === 0)) return;
      this.background(this.call(this.results.splice(0, MAX_RESULTS), want));
    }
  }

  private async call(results: Result[], want: number): Promise<void> {
    const isPoll = results.length === 0;
    const signal = isPoll ? this.pollEnd : this.ending.signal;
    this.polling ||= isPoll;
    this.free -= want;
    this.calls++;
    try {
      await this.exchange(results, want, signal);
    } catch (error) {
      if (!isPoll && this.stopping.aborted && !hasCode(error, "AGENT_NOT_FOUND")) throw error;
      // After AGENT_NOT_FOUND the heartbeat registers again.
      await (hasCode(error, "AGENT_NOT_FOUND") ? pause(HEARTBEAT_MS) : outlast(error, signal));
      this.results.push(...results);
    } finally {
      if (isPoll) this.polling = false;
      this.free += want;
      this.calls--;
    }
  }

  private async exchange(results: Result[], want: number, signal: AbortSignal, mended = false): Promise<void> {
    const body = { agent: this.agent, want, results, wait_ms: want > 0 ? POLL_MS : 0 };
    try {
      const { tasks, cancel } = await this.client.api.work(body, {}, { signal, repeatable: true });
      for (const { fence } of results) this.held.delete(fence);
      for (const item of tasks) this.background(this.perform(item));
      for (const { fence } of cancel) this.held.get(fence)?.cancel();
    } catch (error) {
      const malformed = hasCode(error, "REQUEST_INVALID", "JSON_INVALID", "PAYLOAD_TOO_LARGE", "BLOB_NOT_FOUND");
      if (!malformed || mended || results.length === 0) throw error;
      // One bad result refuses all: they go one by one, and that one as a failure.
      const alone = results.length === 1;
      for (const result of results) await this.exchange([alone ? asFailure(result, error) : result], 0, signal, alone);
    }
  }

  private async perform(item: WorkItem): Promise<void> {
    const attempt = new Attempt(this.client, item);
    this.held.set(item.fence, attempt);
    this.free--;
    this.results.push(await attempt.perform(this.handler));
    this.free++;
  }

  private async keepAlive(): Promise<void> {
    const { signal } = this.ending;
    while (!signal.aborted) {
      try {
        const body = { leases: [...this.held.keys()] };
        const { cancel, unknown } = await this.client.api.heartbeat(this.agent, body, {}, { signal, repeatable: true });
        for (const fence of [...unknown, ...cancel.map((one) => one.fence)]) this.held.get(fence)?.cancel();
      } catch (error) {
        if (hasCode(error, "AGENT_NOT_FOUND")) await this.register().catch((cause) => outlast(cause, signal));
        else await outlast(error, signal);
      }
      await pause(HEARTBEAT_MS, signal);
    }
  }
}

function asFailure({ run, task, attempt, fence, kind, cost_microusd = 0 }: Result, cause: unknown): Result {
  const error = { code: "OUTPUT_INVALID", message: messageOf(cause) };
  const cost = Number.isSafeInteger(cost_microusd) ? Math.max(0, cost_microusd) : 0;
  return { run, task, attempt, fence, kind, outcome: "failed", error, cost_microusd: cost };
}
