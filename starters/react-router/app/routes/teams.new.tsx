import { memberships, teams } from "~/db/schema/teams";
import { db, f, userRoute } from "~/kit.server";

export { FormPage as default } from "~/ui";

export const loader = userRoute(async (c) => ({
  title: "Create a team",
  form: await c.form("Create team", { name: f.text(80) }, async (values) => {
    const [team] = await db.insert(teams).values(values).returning();
    await c.insert(memberships, { teamId: team.id, role: "owner" });
    return c.done("Your team is ready.", `/t/${team.id}/`);
  }),
}));
export const action = loader;
