// The moments at which all that is shown may be old: the person did something, came back, or has a network again.
const EVENT = "ez:refresh";

export function refresh(): void {
  dispatchEvent(new Event(EVENT));
}

export function onRefresh(listener: () => void, signal: AbortSignal): void {
  for (const name of [EVENT, "online", "visibilitychange"]) addEventListener(name, listener, { signal });
}
