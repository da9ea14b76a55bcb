// What the person may do, as the server says it. What needs a second factor counts: the page asks for it when it is due.
import { createContext, type ComponentChildren } from "preact";
import { useContext } from "preact/hooks";
import { currentNamespace, get, path } from "../api/client";
import { useLive } from "../lib/live";

const RIGHTS_MS = 60_000;

interface WhoAmI {
  principal: string;
  roles: string[];
  permissions: string[];
  with_second_factor: string[];
}

export interface Caller {
  principal: string;
  permissions: string[]; // "run.read" in this namespace, "run.read@*" in all
  namespaces: string[]; // in which the person has a role; "*" for all
}

export type RunRight =
  | "cancel" | "pause" | "resume" | "retry" | "start" | "budget" | "change_goal" | "edit_goal" | "pull_request" | "discard"
  | "approve" | "reject" | "answer" | "tell" | "take_over";

export const CallerContext = createContext<Caller | undefined>(undefined);

export function useCaller(): Caller | undefined {
  return useLive("caller", async (signal) => {
    const [here, everywhere] = await Promise.all([get<WhoAmI>("/v1/auth/whoami", {}, signal), get<WhoAmI>("/v1/auth/whoami", { namespace: "*" }, signal)]);
    const all = (who: WhoAmI): string[] => [...who.permissions, ...who.with_second_factor];
    const own = new Set([currentNamespace(), ...here.roles.flatMap((role) => role.split("@").slice(1))]);
    const namespaces = everywhere.permissions.includes("run.read") ? ["*"] : [...own];
    return { principal: here.principal, namespaces, permissions: [...all(here), ...all(everywhere).map((name) => `${name}@*`)] };
  }, RIGHTS_MS).data;
}

// Whether the person has one of the permissions.
export function useMay(): (...permissions: string[]) => boolean {
  const caller = useContext(CallerContext);
  return (...permissions) => permissions.some((name) => caller?.permissions.includes(name));
}

export function Permitted({ to, children }: { to: string; children: ComponentChildren }) {
  return useMay()(to) ? children : null;
}

export interface RunRights {
  (right: RunRight): boolean;
  refused: Partial<Record<RunRight, string>>; // the reasons
}

// Of one run or task, for which policies such as four eyes count too.
export function useRunRights(run: string, task?: string): RunRights {
  const target = task === undefined ? path`/v1/runs/${run}/actions` : path`/v1/runs/${run}/tasks/${task}/actions`;
  const { data } = useLive(target, (signal) => get<{ actions: string[]; refused: RunRights["refused"] }>(target, {}, signal), RIGHTS_MS);
  return Object.assign((right: RunRight) => data?.actions.includes(right) ?? false, { refused: data?.refused ?? {} });
}
