import { eq } from "drizzle-orm";
// starter:begin billing
import { chargesAfterLeaving } from "~/billing/plans";
// starter:end billing
import { users } from "~/db/schema/accounts";
import { db, f } from "~/kit.server";
import { checkPassword, revokeLinks } from "~/lib/auth.server";
import { accountRoute } from "~/lib/route.server";
// starter:begin teams
import { leaveAllTeams, obstaclesToLeaving } from "~/teams/departure.server";
// starter:end teams
// starter:begin billing
import { findTeams } from "~/teams/members.server";
// starter:end billing
import { Card, Form, Page, useLoaderData } from "~/ui";

export const loader = accountRoute(async (c) => {
  const obstacles: string[] = [];
  // starter:begin teams
  obstacles.push(...(await obstaclesToLeaving(c.user.id)));
  // starter:end teams
  const effects = ["This deletes your account and your personal records. It cannot be undone."];
  // starter:begin billing
  effects.push(...chargesAfterLeaving(await findTeams(c.user.id)));
  // starter:end billing
  return {
    effects,
    obstacles,
    form: await c.form("Delete account", { password: f.password() }, async ({ password }) => {
      await checkPassword(c, password);
      // starter:begin teams
      await leaveAllTeams(c.user.id);
      // starter:end teams
      await revokeLinks(c.user.id);
      await db.delete(users).where(eq(users.id, c.user.id));
      return c.done("Your account has been deleted.", "/");
    }),
  };
});
export const action = loader;

export default function DeleteAccount() {
  const { effects, obstacles, form } = useLoaderData<typeof loader>();
  return (
    <Page title="Delete account" narrow>
      <Card>
        {effects.map((text) => (
          <p key={text}>{text}</p>
        ))}
        {obstacles.map((text) => (
          <p key={text} className="notice error">
            {text}
          </p>
        ))}
        <Form of={obstacles.length === 0 && form} />
      </Card>
    </Page>
  );
}
