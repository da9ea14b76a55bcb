// States, the same everywhere: a shape, a colour and a word, so that none of them is needed alone.
import type { RunState, TaskState } from "../api/types";

export type Tone = "run" | "good" | "bad" | "ask" | "hold" | "idle";

const STATES: Record<RunState | TaskState, { tone: Tone; word: string }> = {
  running: { tone: "run", word: "running" },
  queued: { tone: "idle", word: "queued" },
  paused: { tone: "hold", word: "paused" },
  succeeded: { tone: "good", word: "succeeded" },
  failed: { tone: "bad", word: "failed" },
  cancelled: { tone: "idle", word: "cancelled" },
  waiting: { tone: "idle", word: "waiting" },
  approval: { tone: "ask", word: "needs approval" },
  throttled: { tone: "idle", word: "held back" },
  ready: { tone: "idle", word: "ready" },
  merge_queued: { tone: "run", word: "in the merge queue" },
  merge_ready: { tone: "run", word: "in the merge queue" },
  merging: { tone: "run", word: "merging" },
  backoff: { tone: "hold", word: "tries again" },
  conflict: { tone: "ask", word: "conflict" },
  expanded: { tone: "run", word: "running" },
  skipped: { tone: "idle", word: "skipped" },
  timer: { tone: "hold", word: "waits for a time" },
  signal: { tone: "hold", word: "waits for a signal" },
  question: { tone: "ask", word: "asks a question" },
  child: { tone: "run", word: "runs a workflow" },
};

// A paused task has used up its attempts and asks; a paused run was paused by somebody.
export function toneOf(state: string, ofTask = false): Tone {
  if (ofTask && state === "paused") return "ask";
  return (STATES as Record<string, { tone: Tone } | undefined>)[state]?.tone ?? "idle";
}
export function wordOf(state: string, ofTask = false): string {
  if (ofTask && state === "paused") return "needs a decision";
  return (STATES as Record<string, { word: string } | undefined>)[state]?.word ?? state;
}

const MARKS: Record<Tone, string> = {
  run: "M8 2.6a5.4 5.4 0 0 1 5.4 5.4",
  good: "m5.3 8.3 1.9 1.9 3.6-4",
  bad: "m6 6 4 4m0-4-4 4",
  ask: "M8 4.9v3.6M8 11h.01",
  hold: "M6.6 5.9v4.2M9.4 5.9v4.2",
  idle: "",
};

export function Mark({ tone, size = 16 }: { tone: Tone; size?: number }) {
  return (
    <svg class={`mark ${tone}`} width={size} height={size} viewBox="0 0 16 16" aria-hidden="true">
      <circle cx="8" cy="8" r={tone === "run" ? 5.4 : 6} />
      {MARKS[tone] !== "" && <path d={MARKS[tone]} />}
    </svg>
  );
}

export function State({ state, ofTask = false, bare = false }: { state: string; ofTask?: boolean; bare?: boolean }) {
  return <Marked tone={toneOf(state, ofTask)} word={wordOf(state, ofTask)} bare={bare} />;
}

export function Marked({ tone, word, bare = false }: { tone: Tone; word: string; bare?: boolean }) {
  return (
    <span class={`state ${tone}`}>
      <Mark tone={tone} />
      <span class={bare ? "unseen" : undefined}>{word}</span>
    </span>
  );
}
