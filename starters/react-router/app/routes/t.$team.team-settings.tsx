import { eq } from "drizzle-orm";
// starter:begin billing
import { cancelBilling, unavailable } from "~/billing/checkout.server";
import { lockBilling } from "~/billing/sync.server";
// starter:end billing
import { teams } from "~/db/schema/teams";
import { db, f, invalid, teamRoute } from "~/kit.server";
import { checkPassword } from "~/lib/auth.server";
import { TEAM } from "~/site";
import { teamFields } from "~/teams/fields.server";
import { acrossTeams } from "~/teams/isolation.server";
import { humanize } from "~/ui";
import { decimalsOf } from "~/ui/money";

export { FormPage as default } from "~/ui";

export const loader = teamRoute("admin", async (c) => {
  const fields = teamFields(c.team);
  return {
    title: `${humanize(TEAM)} settings`,
    edit: await c.form(
      "Save",
      { ...fields, currency: fields.currency.help("Amounts that you have entered are not converted.") },
      async (values) => {
        if (decimalsOf(values.currency) !== decimalsOf(c.team.currency))
          invalid("This currency has a different number of decimals, which would change your amounts.", "currency");
        await db.update(teams).set(values).where(eq(teams.id, c.team.id));
        return c.done("The settings have been saved.");
      },
      c.team,
    ),
    remove:
      c.can("owner") &&
      (await c.confirm(
        `Delete ${TEAM}`,
        `This deletes ${c.team.name} with all its records, and ends any subscription at once. It cannot be undone.`,
        async ({ password }) => {
          await acrossTeams(() => checkPassword(c, password));
          // starter:begin billing
          const billing = await lockBilling(c.team.id);
          // starter:end billing
          await db.delete(teams).where(eq(teams.id, c.team.id));
          // starter:begin billing
          if (billing?.customerId) await cancelBilling(billing.customerId).catch(unavailable);
          // starter:end billing
          return c.done(`The ${TEAM} has been deleted.`, "/");
        },
        { password: f.password() },
      )),
  };
});
export const action = loader;
