import { eq, ilike, inArray } from "drizzle-orm";
// starter:begin billing
import { isPaid } from "~/billing/plan.server";
// starter:end billing
import { db } from "~/db/client.server";
import { type User, users } from "~/db/schema/accounts";
import { memberships, teams } from "~/db/schema/teams";
import { TEAMS } from "~/site";
import { humanize } from "~/ui/format";
import { findTeams } from "./members.server";

export const teamFigures = async () => ({
  [humanize(TEAMS)]: await db.$count(teams),
  // starter:begin billing
  [`Paying ${TEAMS}`]: await db.$count(teams, isPaid(teams.id)),
  // starter:end billing
});

export const inTeamLike = (pattern: string) =>
  inArray(
    users.id,
    db
      .select({ id: memberships.userId })
      .from(memberships)
      .innerJoin(teams, eq(teams.id, memberships.teamId))
      .where(ilike(teams.name, pattern)),
  );

/** One line for each team, by user id. */
export async function describeTeamsOf(people: User[]): Promise<Record<string, string[]>> {
  const lines: Record<string, string[]> = {};
  for (const { id } of people) {
    lines[id] = (await findTeams(id)).map((team) => {
      const facts = [team.name, team.role];
      // starter:begin billing
      facts.push(team.paymentFailed ? `${team.plan.name}, payment failed` : team.plan.name);
      // starter:end billing
      return facts.join(" · ");
    });
  }
  return lines;
}
