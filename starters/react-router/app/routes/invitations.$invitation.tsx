import { and, eq, gt } from "drizzle-orm";
import { confirmAddress } from "~/accounts/address.server";
// starter:begin billing
import { checkLimit } from "~/billing/plan.server";
// starter:end billing
import { lock } from "~/db/client.server";
import { invitations, memberships, teams } from "~/db/schema/teams";
import { db, found, publicRoute } from "~/kit.server";
// starter:begin billing
import { findTeam, membersOf } from "~/teams/members.server";
// starter:end billing
import { A, Card, Form, Page, useLoaderData } from "~/ui";

export const loader = publicRoute(async (c) => {
  const valid = and(eq(invitations.token, c.params.invitation), gt(invitations.expiresAt, new Date()));
  const [row] = await db.select().from(invitations).innerJoin(teams, eq(teams.id, invitations.teamId)).where(valid);
  const {
    invitations: { email, role },
    teams: team,
  } = found(row);
  const { user } = c;
  return {
    team: team.name,
    email,
    next: `?${new URLSearchParams({ next: c.url.pathname })}`,
    accept:
      user?.email === email &&
      (await c.form("Accept invitation", {}, async () => {
        await lock(team.id);
        // starter:begin billing
        checkLimit(found(await findTeam(team.id)).plan, "members", (await membersOf(team.id)).length);
        // starter:end billing
        if (!user.emailVerified) await confirmAddress(user, email);
        found((await db.delete(invitations).where(valid).returning()).length);
        await db.insert(memberships).values({ teamId: team.id, userId: user.id, role }).onConflictDoNothing();
        return c.done(`Welcome to ${team.name}.`, `/t/${team.id}/`);
      })),
  };
});
export const action = loader;

export default function Invitation() {
  const { team, email, next, accept } = useLoaderData<typeof loader>();
  return (
    <Page title={`Join ${team}`} narrow>
      <Card>
        <p>This invitation is for {email}.</p>
        {accept ? (
          <Form of={accept} />
        ) : (
          <div className="row">
            <A to={`/accounts/signup/${next}`} button>
              Sign up
            </A>
            <A to={`/accounts/login/${next}`}>Sign in with that address</A>
          </div>
        )}
      </Card>
    </Page>
  );
}
