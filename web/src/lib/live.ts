// Data that stays fresh: asked for again while somebody looks, kept while the server is away.
import { useCallback, useEffect, useRef, useState } from "preact/hooks";
import { asProblem, type Problem } from "../api/client";

export interface Live<T> {
  data: T | undefined;
  problem: Problem | undefined;
  again: () => void;
}

const RETRY_MS = 2000;

// `load` runs anew when `key` changes (null: not now), every `every` ms while the page is visible (`unseen`: also while it
// is not), and on again().
export function useLive<T>(key: string | null, load: (signal: AbortSignal) => Promise<T>, every = 0, unseen = false): Live<T> {
  const [state, setState] = useState<{ key: string | null; data?: T; problem?: Problem }>({ key });
  const [asked, setAsked] = useState(0);
  const loader = useRef(load);
  loader.current = load;
  const again = useCallback(() => setAsked((count) => count + 1), []);

  useEffect(() => {
    if (key === null) return;
    const stop = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const next = (pause: number): void => {
      clearTimeout(timer);
      if (pause > 0 && !stop.signal.aborted) timer = setTimeout(() => void run(), pause);
    };
    const run = async (): Promise<void> => {
      if (document.hidden && !unseen) return; // `shown` goes on
      try {
        const data = await loader.current(stop.signal);
        if (stop.signal.aborted) return;
        setState({ key, data });
        next(every);
      } catch (error) {
        if (stop.signal.aborted) return;
        const problem = asProblem(error);
        setState((before) => (before.key === key && before.data !== undefined ? { key, data: before.data, problem } : { key, problem }));
        next(problem.status === 0 || problem.status >= 500 ? Math.max(every, RETRY_MS) : every);
      }
    };
    const shown = (): void => {
      if (!document.hidden) void run();
    };
    document.addEventListener("visibilitychange", shown);
    void run();
    return () => {
      stop.abort();
      clearTimeout(timer);
      document.removeEventListener("visibilitychange", shown);
    };
  }, [key, every, unseen, asked]);

  const current = state.key === key;
  return { data: current ? state.data : undefined, problem: current ? state.problem : undefined, again };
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
