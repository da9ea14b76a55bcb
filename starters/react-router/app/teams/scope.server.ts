// starter:begin billing
import { getTableName } from "drizzle-orm";
import { checkLimit } from "~/billing/plan.server";
// starter:end billing
import { scope } from "~/lib/scope.server";
import { region } from "~/ui/region";
import { enterTeam } from "./isolation.server";
import { membersOf, type Team } from "./members.server";

export type TeamScope = Awaited<ReturnType<typeof teamScope<Team>>>;

/** Continues the current transaction with the team's rows, time zone and currency. */
export async function teamScope<T extends Team>(team: T, url?: URL) {
  await enterTeam(team.id);
  region.set(team);
  const rows = scope("teamId", team.id, url);
  // starter:begin billing
  const insert: typeof rows.insert = async (table, values) => {
    const name = getTableName(table);
    if (team.plan.limits?.[name] !== undefined) {
      await rows.lock();
      checkLimit(team.plan, name, await rows.count(table));
    }
    return rows.insert(table, values);
  };
  // starter:end billing
  return {
    ...rows,
    team,
    members: () => membersOf(team.id),
    // starter:begin billing
    insert,
    checkLimit: (name: string, used: number): void => checkLimit(team.plan, name, used),
    // starter:end billing
  };
}
