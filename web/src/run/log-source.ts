// The log of an attempt at the server, read by ranges of bytes.
import { path, request } from "../api/client";
import { LogWindow, rangeAround } from "./log-window";

const PART = 4 << 20;

export class LogSource {
  readonly target: string;

  constructor(run: string, task: string, attempt: number) {
    this.target = path`/v1/runs/${run}/tasks/${task}/attempts/${attempt}/logs`;
  }

  async size(signal: AbortSignal): Promise<number> {
    return Number((await request(this.target, { limit: 1 }, { signal })).headers.get("Ez-Log-Size") ?? 0);
  }

  async read(offset: number, limit: number, signal: AbortSignal | null): Promise<Uint8Array<ArrayBuffer>> {
    return limit === 0 ? new Uint8Array() : new Uint8Array(await (await request(this.target, { offset, limit }, { signal })).arrayBuffer());
  }

  // The lines that begin in its last `most` bytes.
  async tail(most: number, signal: AbortSignal): Promise<{ text: string; size: number }> {
    const size = await this.size(signal);
    const text = new TextDecoder().decode(await this.read(Math.max(0, size - most), Math.min(size, most), signal));
    return { text: size > most ? text.slice(text.indexOf("\n") + 1) : text, size };
  }

  // What `known` has of its beginning is not fetched again.
  async around(offset: number, known: LogWindow, signal: AbortSignal): Promise<LogWindow> {
    const size = await this.size(signal);
    const [begin, end] = rangeAround(offset, size);
    const kept = known.has(begin) ? known.bytes.subarray(begin - known.begin, end - known.begin) : [];
    const rest = await this.read(begin + kept.length, end - begin - kept.length, signal);
    const bytes = new Uint8Array(kept.length + rest.length);
    bytes.set(kept);
    bytes.set(rest, kept.length);
    return new LogWindow(bytes, begin, size);
  }

  // The offset of the next `text`, or -1. The case of ASCII letters does not count.
  async find(text: string, from: number, signal: AbortSignal): Promise<number> {
    const bytewise = new TextDecoder("latin1"); // one character for each byte
    const wanted = bytewise.decode(new TextEncoder().encode(text));
    const pattern = new RegExp(wanted.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&").replace(/[a-z]/gi, (letter) => `[${letter.toLowerCase()}${letter.toUpperCase()}]`));
    for (let offset = from; ; offset += PART) {
      const part = await this.read(offset, PART + wanted.length, signal);
      const found = bytewise.decode(part).search(pattern);
      if (found >= 0) return offset + found;
      if (part.length <= PART) return -1;
    }
  }

  async whole(): Promise<Blob[]> {
    const parts: Blob[] = [];
    do parts.push(new Blob([await this.read(parts.length * PART, PART, null)]));
    while (parts.at(-1)?.size === PART);
    return parts;
  }
}
