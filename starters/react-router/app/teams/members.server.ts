import { and, eq } from "drizzle-orm";
// starter:begin billing
import { isPaid } from "~/billing/plan.server";
// starter:end billing
import { db } from "~/db/client.server";
import { type User, users } from "~/db/schema/accounts";
import { memberships, teams } from "~/db/schema/teams";
import { invalid } from "~/lib/form.server";
import type { RouteArgs } from "~/lib/http.server";
import type { Role } from "./roles";

async function findTeams(userId: string) {
  return db
    .select({
      id: teams.id,
      name: teams.name,
      role: memberships.role,
      // starter:begin billing
      isPaid: isPaid(teams.id),
      // starter:end billing
    })
    .from(memberships)
    .innerJoin(teams, eq(teams.id, memberships.teamId))
    .where(eq(memberships.userId, userId))
    .orderBy(memberships.createdAt);
}

const lookups = new WeakMap<object, ReturnType<typeof findTeams>>();

/** The signed-in user's teams. The loaders of one request share the lookup. */
export function teamsOf({ context }: RouteArgs, user: User) {
  const lookup = lookups.get(context) ?? findTeams(user.id);
  lookups.set(context, lookup);
  return lookup;
}

export async function membersOf(teamId: string) {
  return db
    .select({ id: memberships.id, userId: users.id, email: users.email, role: memberships.role })
    .from(memberships)
    .innerJoin(users, eq(users.id, memberships.userId))
    .where(eq(memberships.teamId, teamId))
    .orderBy(users.email);
}

/** Changes a member's role, or removes the member if it is null. Call it in an action, which it may roll back. */
export async function setRole(teamId: string, userId: string, role: Role | null): Promise<void> {
  // Without the lock, two owners who leave at once would each count the other.
  await db.select().from(teams).where(eq(teams.id, teamId)).for("no key update");
  const member = and(eq(memberships.teamId, teamId), eq(memberships.userId, userId));
  await (role ? db.update(memberships).set({ role }).where(member) : db.delete(memberships).where(member));
  const owners = await db.$count(memberships, and(eq(memberships.teamId, teamId), eq(memberships.role, "owner")));
  if (owners === 0) invalid("A team needs at least one owner.");
}
