import type { Client } from "./client.js";
import { messageOf } from "./errors.js";
import type { Artifact, Result, WorkItem } from "./generated/types.js";

const MAX_INLINE_OUTPUT = 16 * 1024;
const LOG_PIECE = 1024 * 1024;

/** Thrown by a handler: the task is not tried again. */
export class FinalError extends Error {}

/** What a handler can do besides returning its output. */
export class Attempt {
  /** What the attempt spent outside the model gateway; it counts against the run's budget. */
  costMicrousd = 0;
  private controller?: AbortController;
  private readonly artifacts: Artifact[] = [];
  private hidden: string[] = [];
  private logSize?: Promise<number>;

  constructor(
    private readonly client: Client,
    readonly item: WorkItem,
  ) {}

  /** Aborted when the task is cancelled or its lease is lost. */
  get signal(): AbortSignal {
    return (this.controller ??= new AbortController()).signal;
  }

  cancel(): void {
    (this.controller ??= new AbortController()).abort();
  }

  /** Appends a line to the attempt's log. Lines keep their order; one that cannot be sent fails no task. */
  async log(line: string): Promise<void> {
    const { run, task, attempt, fence } = this.item;
    const bytes = Buffer.from(`${this.redact(line)}\n`);
    for (let at = 0; at < bytes.length; at += LOG_PIECE) {
      const piece = bytes.subarray(at, at + LOG_PIECE);
      this.logSize = Promise.resolve(this.logSize ?? 0).then((offset) =>
        this.client.api.appendLog(run, task, attempt, piece, { fence, offset }, { repeatable: true }).then(
          ({ size }) => size,
          () => offset,
        ),
      );
    }
    await this.logSize;
  }

  async artifact(name: string, content: Uint8Array | string): Promise<void> {
    const { sha256, size } = await this.client.upload(Buffer.from(content));
    this.artifacts.push({ name, sha256, size });
  }

  /** The task's secrets, by name and field. From then on they are cut out of log, output and error. */
  async secrets(): Promise<Record<string, Record<string, string>>> {
    const key = this.item.secrets_key;
    if (!key) return {};
    const { secrets } = await this.client.api.getAttemptSecrets({ key }, {}, { repeatable: true });
    const values = Object.values(secrets).flatMap((fields) => Object.values(fields));
    this.hidden = values.filter(Boolean).sort((a, b) => b.length - a.length);
    return secrets;
  }

  /** Runs the handler, and says what the server is to be told. */
  async perform(handler: (item: WorkItem, attempt: Attempt) => unknown): Promise<Result> {
    const { run, task, attempt, fence, kind, verify, checks, quorum, workspace, output_schema } = this.item;
    const result: Result = { run, task, attempt, fence, kind, outcome: "succeeded", artifacts: this.artifacts };
    try {
      // Success would claim a check or a vote that nobody made.
      if (verify || checks || quorum || output_schema || workspace?.mode === "write") {
        throw new FinalError("a task with verify, a quorum, an output schema or a workspace to write needs `ez agent`");
      }
      const output = await handler(this.item, this);
      if (output !== undefined) {
        const text = JSON.stringify(output, (_, value) => (typeof value === "string" ? this.redact(value) : value));
        if (Buffer.byteLength(text) <= MAX_INLINE_OUTPUT) result.output = JSON.parse(text);
        else result.output_blob = (await this.client.upload(Buffer.from(text))).sha256;
      }
    } catch (error) {
      const message = messageOf(this.redact(error instanceof Error ? error.message : String(error)));
      result.outcome = "failed";
      result.error = { code: "AGENT_FAILED", message };
      result.final = error instanceof FinalError;
    }
    if (this.logSize) await this.logSize;
    if (this.controller?.signal.aborted) result.outcome = "cancelled";
    result.cost_microusd = Math.ceil(this.costMicrousd);
    return result;
  }

  private redact(text: string): string {
    return this.hidden.reduce((rest, secret) => rest.replaceAll(secret, "[redacted]"), text);
  }
}
