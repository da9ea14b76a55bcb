import { and, desc, eq, ilike, notLike, or } from "drizzle-orm";
import { isOperator } from "~/accounts/operator.server";
import { users } from "~/db/schema/accounts";
import { outbox } from "~/db/schema/system";
import { db, found, userRoute } from "~/kit.server";
import { pageOf } from "~/lib/scope.server";
// starter:begin teams
import { TEAMS } from "~/site";
import { describeTeamsOf, inTeamLike, teamFigures } from "~/teams/operator.server";
// starter:end teams
import { Badge, Details, formatDate, Page, Search, Table, useLoaderData } from "~/ui";
// starter:begin teams
import { humanize } from "~/ui/format";
// starter:end teams

export const loader = userRoute(async (c) => {
  found(isOperator(c.user));
  const pattern = `%${(c.url.searchParams.get("q") ?? "").trim().replace(/[\\%_]/g, "\\$&")}%`;
  const present = notLike(users.email, "%@deleted.invalid");
  const matches = [ilike(users.email, pattern)];
  // starter:begin teams
  matches.push(inTeamLike(pattern));
  // starter:end teams
  const list = await pageOf(
    db
      .select()
      .from(users)
      .where(and(present, or(...matches)))
      .orderBy(desc(users.createdAt), users.id),
    c.url,
  );
  return {
    list,
    figures: {
      Accounts: await db.$count(users, present),
      // starter:begin teams
      ...(await teamFigures()),
      // starter:end teams
      "Mail waiting": await db.$count(outbox, eq(outbox.status, "queued")),
      "Mail not delivered": await db.$count(outbox, eq(outbox.status, "failed")),
    },
    // starter:begin teams
    teams: await describeTeamsOf(list.rows),
    // starter:end teams
  };
});

export default function Customers() {
  const data = useLoaderData<typeof loader>();
  return (
    <Page title="Customers" actions={<Search />}>
      <Details items={data.figures} />
      <Table
        of={data.list}
        columns={{
          Account: (user) => user.email,
          Address: (user) => (user.emailVerified ? <Badge tone="good">Confirmed</Badge> : <Badge>Not confirmed</Badge>),
          // starter:begin teams
          [humanize(TEAMS)]: (user) => (
            <div>
              {data.teams[user.id].map((line, index) => (
                <p key={index}>{line}</p>
              ))}
            </div>
          ),
          // starter:end teams
          Joined: (user) => formatDate(user.createdAt),
        }}
      />
    </Page>
  );
}
