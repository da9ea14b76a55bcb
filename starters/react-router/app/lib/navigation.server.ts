import type { User } from "~/db/schema/accounts";
// starter:begin teams
import { teamsOf } from "~/teams/members.server";
import { atLeast, type Role } from "~/teams/roles";
// starter:end teams
import type { Summary } from "~/ui/home";
import { resolvePath } from "~/ui/paths";
import type { RouteArgs } from "./http.server";

export type Entry = {
  label: string;
  to: string;
  order?: number;
  /** The area's card on the home page. It gets that page's `c`. */
  summary?: (c: never) => Summary | Promise<Summary>;
  // starter:begin teams
  role?: Role;
  // starter:end teams
};

const files = import.meta.glob<Entry | Entry[]>("../nav/*.ts", { eager: true, import: "default" });
export const entries = Object.values(files)
  .flat()
  .sort((a, b) => (a.order ?? 50) - (b.order ?? 50));

export async function navigation(args: RouteArgs, user: User | null) {
  const params = { ...args.params };
  const shown = new Set(user ? entries : []);
  // starter:begin teams
  const teams = user ? await teamsOf(args, user) : [];
  const team = teams.find(({ id }) => id === params.team) ?? teams.at(0);
  params.team = team?.id;
  for (const entry of shown) {
    if (entry.to.startsWith("~") && !(team && atLeast(team.role, entry.role ?? "member"))) shown.delete(entry);
  }
  // starter:end teams
  return {
    links: [...shown].map(({ label, to }) => ({ label, to: resolvePath(to, params), home: to === "~/" })),
    // starter:begin teams
    team,
    teams,
    // starter:end teams
  };
}
