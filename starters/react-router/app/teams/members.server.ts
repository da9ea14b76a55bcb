import { and, eq, notInArray, type SQLWrapper, sql } from "drizzle-orm";
// starter:begin billing
import { standing } from "~/billing/plans";
// starter:end billing
import { db, lock } from "~/db/client.server";
import { type User, users } from "~/db/schema/accounts";
// starter:begin billing
import { stripeSubscriptions } from "~/db/schema/billing";
// starter:end billing
import { invitations, memberships, teams } from "~/db/schema/teams";
import { invalid } from "~/lib/form.server";
import type { RouteArgs } from "~/lib/http.server";
import { TEAM } from "~/site";
import { atLeast, grantableBy, type Role } from "./roles";

const selectTeams = (role: SQLWrapper = sql`null`) =>
  db
    .select({
      team: teams,
      role: sql<Role>`${role}`,
      // starter:begin billing
      subscription: { status: stripeSubscriptions.status, plan: stripeSubscriptions.plan },
      // starter:end billing
    })
    .from(teams)
    // starter:begin billing
    .leftJoin(stripeSubscriptions, eq(stripeSubscriptions.teamId, teams.id))
    // starter:end billing
    .$dynamic();

function toTeam(row: Awaited<ReturnType<typeof selectTeams>>[number]) {
  return {
    ...row.team,
    // starter:begin billing
    ...standing(row.subscription),
    // starter:end billing
  };
}

export type Team = ReturnType<typeof toTeam>;

export async function findTeam(id: string): Promise<Team | undefined> {
  return (await selectTeams().where(eq(teams.id, id))).map(toTeam).at(0);
}

export async function findTeams(userId: string) {
  const rows = await selectTeams(memberships.role)
    .innerJoin(memberships, eq(teams.id, memberships.teamId))
    .where(eq(memberships.userId, userId))
    .orderBy(memberships.createdAt);
  return rows.map((row) => ({ ...toTeam(row), role: row.role }));
}

const lookups = new WeakMap<object, ReturnType<typeof findTeams>>();

/** The signed-in user's teams. The loaders of one request share the lookup. */
export function teamsOf({ context }: RouteArgs, user: User) {
  return lookups.getOrInsertComputed(context, () => findTeams(user.id));
}

export async function membersOf(teamId: string) {
  return db
    .select({ id: memberships.id, userId: users.id, email: users.email, role: memberships.role })
    .from(memberships)
    .innerJoin(users, eq(users.id, memberships.userId))
    .where(eq(memberships.teamId, teamId))
    .orderBy(users.email);
}

// starter:begin billing
export const ownerAddresses = async (teamId: string): Promise<string[]> =>
  (await membersOf(teamId)).filter(({ role }) => role === "owner").map(({ email }) => email);

// starter:end billing
export const isLastOwner = (members: { userId: string; role: Role }[], userId: string): boolean =>
  members.every((member) => (member.role === "owner") === (member.userId === userId));

/** The roles that someone may invite people to. */
export const invitableBy = (role?: Role | null): Role[] => (role && atLeast(role, "admin") ? grantableBy(role) : []);

/** Changes a member's role, or removes the member if it is null. Call it in an action, which it may roll back. */
export async function setRole(teamId: string, userId: string, role: Role | null): Promise<void> {
  // Without the lock, two owners who leave at once would each count the other.
  await lock(teamId);
  const member = and(eq(memberships.teamId, teamId), eq(memberships.userId, userId));
  await (role ? db.update(memberships).set({ role }).where(member) : db.delete(memberships).where(member));
  const owners = await db.$count(memberships, and(eq(memberships.teamId, teamId), eq(memberships.role, "owner")));
  if (owners === 0) invalid(`The ${TEAM} needs at least one owner.`);
  await db
    .delete(invitations)
    .where(
      and(
        eq(invitations.teamId, teamId),
        eq(invitations.senderId, userId),
        notInArray(invitations.role, invitableBy(role)),
      ),
    );
}
