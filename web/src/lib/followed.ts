// Data that changes with runs: read anew when their stream has news.
import { useLayoutEffect, useRef } from "preact/hooks";
import { hearsOfRuns, onRunNews } from "../api/run-feed";
import { POLL_MS, useLive, type Live } from "./live";

const QUIET_MS = 30_000;
const LEAST_PAUSE_MS = 1000;
const MOST_PAUSE_MS = 10_000;
const SHARE = 8; // at most an eighth of the time is spent on fetching

// The stream tells of runs, not of their tasks and money. While `moves` says that these may change, and where the
// stream is not heard, the data is asked for every few seconds. `key` and `unseen` are those of useLive.
export function useFollowed<T>(key: string | null, load: (signal: AbortSignal) => Promise<T>, moves: (data: T) => boolean = () => false, unseen = false,
                               movingMs = POLL_MS, quietMs = QUIET_MS): Live<T> {
  const last = useRef({ began: 0, pause: LEAST_PAUSE_MS, moves: true }).current;
  const live = useLive(key, async (signal) => {
    last.began = performance.now();
    const data = await load(signal);
    last.pause = Math.min(MOST_PAUSE_MS, Math.max(LEAST_PAUSE_MS, (performance.now() - last.began) * SHARE));
    last.moves = moves(data);
    return data;
  }, () => (hearsOfRuns() && !last.moves ? Math.max(quietMs, last.pause) : Math.max(last.moves ? movingMs : POLL_MS, last.pause)), unseen);

  useLayoutEffect(() => {
    const stop = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    onRunNews(() => {
      timer ??= setTimeout(() => { timer = undefined; live.again(); }, last.began + last.pause - performance.now());
    }, stop.signal);
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, []);
  return live;
}
