// What can be done with what is on the page now: the palette and the keys find it here.
import { useLayoutEffect } from "preact/hooks";
import type { Action } from "../run/actions";

const offers = new Map<string, Action[]>();

// `owner` names the thing: "r12", "r12 build".
export function useOffer(owner: string, actions: Action[]): void {
  useLayoutEffect(() => {
    offers.set(owner, actions);
    return () => { offers.delete(owner); };
  });
}

export function offered(): { owner: string; action: Action }[] {
  return [...offers].flatMap(([owner, actions]) => actions.map((action) => ({ owner, action })));
}
