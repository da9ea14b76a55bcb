import { memberships, teams } from "~/db/schema/teams";
import { db, userRoute } from "~/kit.server";
import { site, TEAM } from "~/site";
import { teamFields } from "~/teams/fields.server";

export { FormPage as default } from "~/ui";

export const loader = userRoute(async (c) => ({
  title: `Create your ${TEAM}`,
  form: await c.form(
    `Create ${TEAM}`,
    teamFields(site),
    async (values) => {
      const [team] = await db.insert(teams).values(values).returning();
      await c.insert(memberships, { teamId: team.id, role: "owner" });
      return c.done(`Your ${TEAM} is ready.`, `/t/${team.id}/`);
    },
    { timeZone: site.timeZone, currency: site.currency },
  ),
}));
export const action = loader;
