import { redirect } from "react-router";
import type { User } from "~/db/schema/accounts";
import { choice } from "~/lib/fields.server";
import { forms } from "~/lib/form.server";
import { forbidden, found, type RouteArgs } from "~/lib/http.server";
import { route, userContext } from "~/lib/route.server";
import { type Lister, scope } from "~/lib/scope.server";
import { membersOf, teamsOf } from "./members.server";
import { atLeast, type Role } from "./roles";

export type TeamContext = Awaited<ReturnType<typeof teamContext>>;

async function teamContext(needed: Role, args: RouteArgs, body: FormData | null) {
  const c = await userContext(args, body);
  const team = found((await teamsOf(args, c.user)).find(({ id }) => id === c.params.team));
  const can = (role: Role): boolean => atLeast(team.role, role);
  if (!can(needed)) forbidden();
  const rows = scope("teamId", team.id, c.url);
  return { ...c, team, can, members: () => membersOf(team.id), ...rows, ...forms(body, rows.list as Lister) };
}

/** Sends visitors to sign in, answers 404 to people outside the team, and 403 to members below the role. */
export const teamRoute = <T>(role: Role, handle: (c: TeamContext) => T | Promise<T>) =>
  route((args, body) => teamContext(role, args, body), handle);

/** A select that gives the user id of one of the team's members. */
export const memberField = (c: TeamContext) =>
  choice(async () => (await c.members()).map(({ userId, email }) => ({ value: userId, label: email })));

export async function redirectToTeam(args: RouteArgs, user: User): Promise<never> {
  const [team] = await teamsOf(args, user);
  throw redirect(team ? `/t/${team.id}/` : "/teams/new/");
}
