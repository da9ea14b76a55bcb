// Data that stays fresh: asked for again while somebody looks, kept while the server is away.
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { asProblem, type Problem } from "../api/client";
import { onRefresh } from "./refresh";

export interface Live<T> {
  data: T | undefined;
  problem: Problem | undefined;
  again: () => void;
}

export const POLL_MS = 5000; // for what changes without an event
const RETRY_MS = 2000;

// `load` runs anew when `key` changes (null: not now), every `every` ms while the page is visible (`unseen`: also while it
// is not), at each refresh and on again(). One runs at a time, so an older answer never replaces a newer one.
export function useLive<T>(key: string | null, load: (signal: AbortSignal) => Promise<T>, every: number | (() => number) = 0, unseen = false): Live<T> {
  const [state, setState] = useState<{ key: string | null; data?: T; problem?: Problem }>({ key });
  const given = useRef({ load, every });
  given.current = { load, every };
  const again = useRef<() => void>(undefined);

  useLayoutEffect(() => {
    if (key === null) return;
    const stop = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    let asked = 0;
    // Gives the pause until the next time; 0: none.
    const once = async (): Promise<number> => {
      try {
        const data = await given.current.load(stop.signal);
        if (!stop.signal.aborted) setState({ key, data });
      } catch (error) {
        const problem = asProblem(error);
        if (!stop.signal.aborted) setState((before) => (before.key === key ? { ...before, problem } : { key, problem }));
        if (problem.passes) return RETRY_MS;
      }
      const pause = given.current.every;
      return typeof pause === "number" ? pause : pause();
    };
    const run = (): void => {
      if (stop.signal.aborted || (document.hidden && !unseen) || ++asked > 1) return;
      clearTimeout(timer);
      void once().then((pause) => {
        const meanwhile = asked > 1;
        asked = 0;
        if (meanwhile) run();
        else if (pause > 0) timer = setTimeout(run, pause);
      });
    };
    again.current = run;
    onRefresh(run, stop.signal);
    run();
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, [key, unseen]);

  const current = state.key === key;
  return { data: current ? state.data : undefined, problem: current ? state.problem : undefined, again: () => again.current?.() };
}

// The present time, anew every `every` ms.
export function useNow(every = 1000): number {
  const [now, setNow] = useState(Date.now);
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), every);
    return () => clearInterval(timer);
  }, [every]);
  return now;
}
