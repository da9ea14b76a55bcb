// The stream of all runs, /v1/events, as news that lists may be old. A browser has six connections to a server for
// all its tabs, so one visible tab follows the stream and tells the others.
import { onRefresh } from "../lib/refresh";
import { currentNamespace } from "./client";
import { follow } from "./stream";

const NEWS = "ez:runs";
const GATHER_MS = 100;

let followed = false;

function tell(): void {
  dispatchEvent(new Event(NEWS));
}

export function onRunNews(listener: () => void, signal: AbortSignal): void {
  addEventListener(NEWS, listener, { signal });
}

// Whether this tab hears when a run begins, ends or changes its state.
export function hearsOfRuns(): boolean {
  return followed && !document.hidden;
}

// Until `over`. A break is news too, so lists keep the pace of the tries to come back.
function lead(others: BroadcastChannel, over: AbortSignal, refused: () => void): Promise<void> {
  return new Promise((resolve) => {
    let gathering: ReturnType<typeof setTimeout> | undefined;
    const news = (): void => {
      gathering ??= setTimeout(() => {
        gathering = undefined;
        tell();
        others.postMessage(null);
      }, GATHER_MS);
    };
    const unfollow = follow("/v1/events", {}, news, (problem) => (problem.passes ? news() : refused()));
    over.addEventListener("abort", () => {
      unfollow();
      clearTimeout(gathering);
      resolve();
    });
  });
}

// Until the returned function is called, or the server refuses the stream.
export function followRuns(): () => void {
  const name = `ez.runs.${currentNamespace()}`;
  const others = new BroadcastChannel(name);
  const stop = new AbortController();
  let turn: AbortController | undefined;
  const end = (): void => {
    stop.abort();
    turn?.abort();
    others.close();
    followed = false;
    tell();
  };
  const takeTurn = (): void => {
    if (document.hidden) {
      turn?.abort();
      turn = undefined;
    } else if (!turn) {
      const { signal } = (turn = new AbortController());
      const begin = async (): Promise<void> => { if (!signal.aborted) await lead(others, signal, end); };
      // Without TLS, at a name of the network, there are no locks: each visible tab follows by itself.
      (isSecureContext ? navigator.locks.request(name, { signal }, begin) : begin()).catch(() => { if (!signal.aborted) end(); });
    }
  };
  others.onmessage = tell;
  followed = true;
  onRefresh(takeTurn, stop.signal);
  takeTurn();
  return end;
}
