// starter:begin billing
import { getTableName } from "drizzle-orm";
import { checkLimit, refusal } from "~/billing/plan.server";
import { invalid } from "~/lib/form.server";
import type { Owned } from "~/lib/scope.server";
// starter:end billing
import { scope } from "~/lib/scope.server";
import { region } from "~/ui/region";
import { enterTeam } from "./isolation.server";
import { membersOf, type Team } from "./members.server";

export type TeamScope = Awaited<ReturnType<typeof teamScope<Team>>>;

/** Continues the current transaction with the team's rows, time zone and currency. */
export async function teamScope<T extends Team>(team: T, url?: URL, userId?: string) {
  await enterTeam(team.id, userId);
  region.set(team);
  const rows = scope("teamId", team.id, url);
  // starter:begin billing
  const isLimited = (table: Owned<"teamId">) => team.plan.limits?.[getTableName(table)] !== undefined;

  /** Why the plan has no room for one more, or "". For `<Limit>`. */
  async function atLimit(...[what, used]: [table: Owned<"teamId">] | [name: string, used: number]): Promise<string> {
    if (typeof what === "string") return refusal(team.plan, what, used!);
    return isLimited(what) ? refusal(team.plan, getTableName(what), await rows.count(what)) : "";
  }

  const insert: typeof rows.insert = async (table, values) => {
    if (isLimited(table)) await rows.lock();
    const reason = await atLimit(table);
    if (reason) invalid(reason);
    return rows.insert(table, values);
  };
  // starter:end billing
  return {
    ...rows,
    team,
    members: () => membersOf(team.id),
    // starter:begin billing
    insert,
    atLimit,
    checkLimit: (name: string, used: number): void => checkLimit(team.plan, name, used),
    // starter:end billing
  };
}
