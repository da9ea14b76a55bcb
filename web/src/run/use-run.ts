// One run, as it is now: its events say that something changed, and the record is fetched again, at a pace that suits
// its size.
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { get, path, type Problem } from "../api/client";
import { follow } from "../api/stream";
import type { FullRun, Task } from "../api/types";
import { useLive } from "../lib/live";
import { isOver } from "./actions";

const LEAST_PAUSE_MS = 250;
const QUIET_MS = 5000; // money and pauses of a whole workflow change without an event
const SHARE = 8; // at most an eighth of the time is spent on fetching
const GATHER_MS = 100;

type Change = Pick<Task, "state" | "attempt">;

function withChanges(run: FullRun, changes: Map<string, Change>): FullRun {
  return { ...run, tasks: run.tasks.map((task) => (changes.has(task.id) ? { ...task, ...changes.get(task.id) } : task)) };
}

export function useRun(id: string | null): { run: FullRun | undefined; problem: Problem | undefined } {
  const [run, setRun] = useState<FullRun>();
  const pause = useRef(LEAST_PAUSE_MS);
  // States show at once; what else changed with them comes with the record. These came since it was last asked for.
  const changes = useRef(new Map<string, Change>()).current;
  const live = run !== undefined && !isOver(run.state);
  const { data, problem, again } = useLive(id, async (signal) => {
    const began = performance.now();
    changes.clear();
    const found = await get<FullRun>(path`/v1/runs/${id ?? ""}`, {}, signal);
    pause.current = Math.max(LEAST_PAUSE_MS, (performance.now() - began) * SHARE);
    if (isOver(found.state)) changes.clear();
    return withChanges(found, changes);
  }, live ? Math.max(QUIET_MS, pause.current) : 0);
  useLayoutEffect(() => setRun(data), [data]);

  useEffect(() => {
    if (!live || id === null) return;
    let fetching: ReturnType<typeof setTimeout> | undefined;
    let drawing: typeof fetching;
    const changed = (): void => {
      fetching ??= setTimeout(() => { fetching = undefined; again(); }, pause.current);
    };
    const unfollow = follow(path`/v1/runs/${id}/events`, {}, (event) => {
      changed();
      if (event.name !== "task") return;
      const { task, state, attempt } = JSON.parse(event.data) as Change & { task: string };
      changes.set(task, { state, attempt });
      drawing ??= setTimeout(() => {
        drawing = undefined;
        setRun((before) => (before && !isOver(before.state) ? withChanges(before, changes) : before));
      }, GATHER_MS);
    }, changed);
    return () => {
      unfollow();
      clearTimeout(fetching);
      clearTimeout(drawing);
    };
  }, [id, live]);

  return { run, problem };
}
