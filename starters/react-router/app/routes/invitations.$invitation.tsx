import { and, eq, gt } from "drizzle-orm";
import { confirmAddress } from "~/accounts/address.server";
// starter:begin billing
import { refusal } from "~/billing/plan.server";
// starter:end billing
import { lock } from "~/db/client.server";
import { invitations, memberships, teams } from "~/db/schema/teams";
import { db, found, invalid, publicRoute } from "~/kit.server";
// starter:begin billing
import { findTeam, membersOf } from "~/teams/members.server";
// starter:end billing
import { A, Card, Form, Limit, Page, useLoaderData } from "~/ui";

export const loader = publicRoute(async (c) => {
  const valid = and(eq(invitations.token, c.params.invitation), gt(invitations.expiresAt, new Date()));
  const [row] = await db.select().from(invitations).innerJoin(teams, eq(teams.id, invitations.teamId)).where(valid);
  const {
    invitations: { email, role },
    teams: team,
  } = found(row);
  const { user } = c;
  if (c.body) await lock(team.id);
  const limit = { full: "" };
  // starter:begin billing
  limit.full = refusal(found(await findTeam(team.id)).plan, "members", (await membersOf(team.id)).length);
  // starter:end billing
  return {
    team: team.name,
    email,
    ...limit,
    next: `?${new URLSearchParams({ next: c.url.pathname })}`,
    accept:
      user?.email === email &&
      (await c.form("Accept invitation", {}, async () => {
        if (limit.full) invalid(limit.full);
        if (!user.emailVerified) await confirmAddress(user, email);
        found((await db.delete(invitations).where(valid).returning()).length);
        await db.insert(memberships).values({ teamId: team.id, userId: user.id, role }).onConflictDoNothing();
        return c.done(`Welcome to ${team.name}.`, `/t/${team.id}/`);
      })),
  };
});
export const action = loader;

export default function Invitation() {
  const { team, email, full, next, accept } = useLoaderData<typeof loader>();
  return (
    <Page title={`Join ${team}`} narrow>
      <Card>
        <p>This invitation is for {email}.</p>
        <Limit of={full}>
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
        </Limit>
      </Card>
    </Page>
  );
}
