// States, the same everywhere: a shape, a colour and a word, so that none of them is needed alone.
import type { RunState, Task, TaskState } from "../api/types";
import { conflictKind } from "../review/conflict-kind";

export type Tone = "run" | "good" | "bad" | "ask" | "hold" | "idle";

const STATES: Record<RunState | TaskState | "needs_review" | "outage", { tone: Tone; word: string }> = {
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
  needs_review: { tone: "ask", word: "needs review" },
  outage: { tone: "hold", word: "waits" },
  expanded: { tone: "run", word: "running" },
  skipped: { tone: "idle", word: "skipped" },
  timer: { tone: "hold", word: "waits for a time" },
  signal: { tone: "hold", word: "waits for a signal" },
  question: { tone: "ask", word: "asks a question" },
  child: { tone: "run", word: "runs a workflow" },
};

export const stateOf = (task: Task): string => (task.waiting_for ? "outage" : task.state === "conflict" && conflictKind(task.error) !== "conflict" ? "needs_review" : task.state);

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

// For states that share a colour with others.
const SHAPES = {
  skipped: "m7 5.8 2.2 2.2L7 10.2",
  stopped: "m5.4 10.6 5.2-5.2",
  review: "M1.8 8C3.2 5.3 5.4 4 8 4s4.8 1.3 6.2 4c-1.4 2.7-3.6 4-6.2 4s-4.8-1.3-6.2-4M8 6.8a1.2 1.2 0 1 0 0 2.4 1.2 1.2 0 0 0 0-2.4",
  merged: "M4.5 14V5.2a1.5 1.5 0 1 1 .01 0C5 8 7.5 9.5 10.5 9.5a1.5 1.5 0 1 1 0 .01",
};
export type Shape = keyof typeof SHAPES;
const SHAPE_OF: Record<string, Shape> = { skipped: "skipped", cancelled: "stopped", needs_review: "review" };

export function Mark({ tone, shape, size = 16 }: { tone: Tone; shape?: Shape | undefined; size?: number }) {
  const drawing = shape ? SHAPES[shape] : MARKS[tone];
  return (
    <svg class={`mark ${tone}`} data-shape={shape} width={size} height={size} viewBox="0 0 16 16" aria-hidden="true">
      <circle cx="8" cy="8" r={tone === "run" ? 5.4 : 6} />
      {drawing !== "" && <path d={drawing} />}
    </svg>
  );
}

export function State({ state, ofTask = false, bare = false }: { state: string; ofTask?: boolean; bare?: boolean }) {
  return <Marked tone={toneOf(state, ofTask)} shape={SHAPE_OF[state]} word={wordOf(state, ofTask)} bare={bare} />;
}

export function Marked({ tone, shape, word, bare = false }: { tone: Tone; shape?: Shape | undefined; word: string; bare?: boolean }) {
  return (
    <span class={`state ${tone}`} title={bare ? word : undefined}>
      <Mark tone={tone} shape={shape} />
      <span class={bare ? "unseen" : undefined}>{word}</span>
    </span>
  );
}
