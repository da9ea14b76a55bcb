// Server-sent events over fetch, which can send a token. Comes back by itself with the id of the last event, so that
// nothing is lost and nothing comes twice.
import { onRefresh } from "../lib/refresh";
import { asProblem, request, type Problem } from "./client";

export interface StreamEvent {
  id: string;
  name: string;
  data: string;
}

const FIRST_PAUSE_MS = 500;
const MOST_PAUSE_MS = 10_000;
const SILENCE_MS = 45_000; // a comment comes every 15 s

// The events of one piece of text, and what is left of it. The server writes "\n" as line end.
export function readEvents(text: string): { events: StreamEvent[]; rest: string } {
  const blocks = text.split("\n\n");
  const rest = blocks.pop() ?? "";
  const events: StreamEvent[] = [];
  for (const block of blocks) {
    const event = { id: "", name: "message", data: "" };
    const data: string[] = [];
    for (const line of block.split("\n")) {
      const colon = line.indexOf(":");
      if (colon === 0) continue;
      const value = line.slice(colon + 1).replace(/^ /, "");
      const field = colon < 0 ? line : line.slice(0, colon);
      if (field === "id") event.id = value;
      if (field === "event") event.name = value;
      if (field === "data") data.push(value);
    }
    if (data.length > 0) events.push({ ...event, data: data.join("\n") });
  }
  return { events, rest };
}

async function readOnce(target: string, query: Record<string, string | number>, last: string, stop: AbortSignal,
                        seen: (event: StreamEvent) => void): Promise<boolean> {
  const silent = new AbortController();
  let clock = setTimeout(() => silent.abort(), SILENCE_MS);
  // A browser has six connections to a server for all its tabs: one that is out of sight gives its own back.
  onRefresh(() => { if (document.hidden) silent.abort(); }, silent.signal);
  try {
    const headers: Record<string, string> = { Accept: "text/event-stream" };
    if (last !== "") headers["Last-Event-ID"] = last;
    const answer = await request(target, query, { headers, signal: AbortSignal.any([stop, silent.signal]) });
    if (answer.status === 204 || !answer.body) return true;
    const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
    let text = "";
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return false;
      clearTimeout(clock);
      clock = setTimeout(() => silent.abort(), SILENCE_MS);
      const read = readEvents(text + value);
      text = read.rest;
      for (const event of read.events) {
        seen(event);
        if (event.name === "end") return true;
      }
    }
  } finally {
    silent.abort();
    clearTimeout(clock);
  }
}

async function rest(ms: number): Promise<void> {
  const over = new AbortController();
  await new Promise<void>((resolve) => {
    setTimeout(resolve, ms);
    onRefresh(resolve, over.signal);
  });
  over.abort();
}

// Until `end`, or until the returned function is called. `lost` hears of breaks.
export function follow(target: string, query: Record<string, string | number>, seen: (event: StreamEvent) => void, lost: (problem: Problem) => void): () => void {
  const stop = new AbortController();
  const stopped = (): boolean => stop.signal.aborted;
  const go = async (): Promise<void> => {
    let last = "";
    let pause = FIRST_PAUSE_MS;
    while (!stopped()) {
      try {
        const over = !document.hidden && await readOnce(target, query, last, stop.signal, (event) => {
          if (event.id !== "") last = event.id;
          pause = FIRST_PAUSE_MS;
          seen(event);
        });
        if (over) return;
      } catch (error) {
        if (stopped()) return;
        const problem = asProblem(error);
        lost(problem);
        if (!problem.passes) return;
      }
      await rest(pause);
      pause = Math.min(pause * 2, MOST_PAUSE_MS);
    }
  };
  void go();
  return () => stop.abort();
}
