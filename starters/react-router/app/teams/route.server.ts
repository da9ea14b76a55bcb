import { eq } from "drizzle-orm";
import type { PgColumn, PgTable } from "drizzle-orm/pg-core";
import { redirect } from "react-router";
import { db } from "~/db/client.server";
import type { User } from "~/db/schema/accounts";
import type { teams } from "~/db/schema/teams";
import { choice } from "~/lib/fields.server";
import { forms } from "~/lib/form.server";
import { clientAddress, forbidden, found, isUuid, type RouteArgs } from "~/lib/http.server";
import { limit } from "~/lib/rate-limit.server";
import { committingRedirects, publicContext, route, userContext } from "~/lib/route.server";
import type { Lister, Owned } from "~/lib/scope.server";
import { findTeam, type Team, teamsOf } from "./members.server";
import { atLeast, type Role } from "./roles";
import { teamScope } from "./scope.server";

export type TeamContext = Inside<Awaited<ReturnType<typeof memberContext>>>;

type Admitted = { team: Team; user: User | null; url: URL; body: FormData | null };
type Inside<C extends Admitted> = Omit<C, keyof Scoped<C>> & Scoped<C>;
type Scoped<C extends Admitted> = Awaited<ReturnType<typeof teamScope<C["team"]>>> & ReturnType<typeof forms>;

/** Runs a handler within its team. A post already has a transaction; a read gets one here. */
async function inside<C extends Admitted, T>(c: C, handle: (c: Inside<C>) => T | Promise<T>): Promise<T> {
  async function run() {
    const rows = await teamScope(c.team, c.url, c.user?.id);
    return handle({ ...c, ...rows, ...forms(c.body, rows.list as Lister) });
  }
  return c.body ? run() : committingRedirects(run);
}

async function memberContext(needed: Role, args: RouteArgs, body: FormData | null) {
  const c = await userContext(args, body);
  const team = found((await teamsOf(args, c.user)).find(({ id }) => id === c.params.team));
  const can = (role: Role): boolean => atLeast(team.role, role);
  if (!can(needed)) forbidden();
  return { ...c, team, can };
}

/** Sends visitors to sign in, answers 404 to people outside the team, and 403 to members below the role. */
export const teamRoute = <T>(role: Role, handle: (c: TeamContext) => T | Promise<T>) =>
  route(
    (args, body) => memberContext(role, args, body),
    (c) => inside(c, handle),
  );

async function guestContext<R extends PgTable>(table: R, key: string, args: RouteArgs, body: FormData | null) {
  const c = await publicContext(args, body);
  const column = table[key as keyof R] as PgColumn;
  const [value] = Object.values(c.params);
  found(column.getSQLType() !== "uuid" || isUuid(value));
  const rows = await db
    .select()
    .from(table as PgTable)
    .where(eq(column, value))
    .limit(2);
  const record = found(rows.length === 1 && rows[0]);
  const team = found(await findTeam(String(record.teamId ?? record.id)));
  if (body) await limit(`guest:${team.id}:${clientAddress(c.request)}`, 100);
  return { ...c, team, record: record as R["$inferSelect"] };
}

/**
 * A team's page for people without an account, under the team's name. `c.record` is the row whose column `key` equals
 * the path's first parameter, and `c` works within that row's team.
 */
export const guestRoute = <R extends Owned<"teamId"> | typeof teams, T extends object>(
  table: R,
  key: keyof R["$inferSelect"] & string,
  handle: (c: Inside<Awaited<ReturnType<typeof guestContext<R>>>>) => T | Promise<T>,
) =>
  route(
    (args, body) => guestContext(table, key, args, body),
    async (c): Promise<T> => {
      const result = await inside(c, handle);
      const { name, timeZone, currency } = c.team;
      return result instanceof Response ? result : { ...result, guestOf: { name, timeZone, currency } };
    },
  );

/** A select that gives the user id of one of the team's members. */
export const memberField = (c: TeamContext) =>
  choice(async () => (await c.members()).map(({ userId, email }) => ({ value: userId, label: email })));

export async function redirectToTeam(args: RouteArgs, user: User): Promise<never> {
  const [team] = await teamsOf(args, user);
  throw redirect(team ? `/t/${team.id}/` : "/teams/new/");
}
