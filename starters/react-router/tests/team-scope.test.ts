import { sql } from "drizzle-orm";
import { onTestFinished, vi } from "vitest";
import { transaction } from "~/db/client.server";
import { integer, ref, teamTable, users } from "~/db/define";
import { memberships, teams } from "~/db/schema/teams";
import { acrossTeams, type TeamScope } from "~/kit.server";
import { runDueJobs } from "~/lib/jobs.server";
import { findTeam } from "~/teams/members.server";
import { teamScope } from "~/teams/scope.server";
import { connected, databaseUrl } from "../db/connection.js";
import { migrate } from "../db/migrator.js";
import { db, expect, PASSWORD, rows, signedIn, test } from "./support";
import type { Person } from "./support/person";

const tickets = teamTable("test_tickets", { authorId: ref(users), number: integer().notNull() });

async function addTickets() {
  await db.execute(sql`
    create table test_tickets (id uuid primary key default gen_random_uuid(), created_at timestamptz default now(),
      team_id uuid not null references teams, author_id uuid not null references users on delete cascade, number integer,
      follows uuid references test_tickets);
    create table test_lines (ticket_id uuid references test_tickets);
    create view test_view as select * from test_tickets`);
  await connected(databaseUrl(), migrate);
  onTestFinished(async () => {
    await db.execute(sql`drop table test_tickets, test_lines cascade`);
    await connected(databaseUrl(), migrate);
  });
}

const as = <T>({ team }: Person, work: (c: TeamScope) => PromiseLike<T>) =>
  transaction(async () => work(await teamScope((await findTeam(team.id))!)));

test("within a team, no query reads or writes another team's rows, unless it says so", async () => {
  await addTickets();
  const [ann, other] = [await signedIn(), await signedIn()];
  for (const person of [ann, other]) await person.make(tickets);
  await db.execute(sql`insert into test_lines select id from test_tickets`);
  await as(ann, async () => {
    expect(await acrossTeams(() => db.$count(teams))).toBe(2);
    for (const table of ["teams", "users", "test_tickets", "test_lines", "test_view"])
      expect((await db.execute(sql.raw(`select from ${table}`))).rowCount, table).toBe(1);
  });
  const denied = { cause: { code: "42501" } };
  await expect(as(ann, () => db.update(memberships).set({ teamId: other.team.id }))).rejects.toMatchObject(denied);
  await expect(as(ann, () => db.execute(sql`select from outbox`))).rejects.toMatchObject(denied);
  expect(await db.$count(teams)).toBe(2);
});

test("a row cannot refer to another team's row or user, unless it says so", async () => {
  await addTickets();
  const [ann, other] = [await signedIn(), await signedIn()];
  const [ours, theirs] = [await ann.make(tickets), await other.make(tickets)];
  const follow = () => db.execute(sql`update test_tickets set follows = ${theirs.id} where id = ${ours.id}`);
  for (const write of [
    follow,
    () => db.update(tickets).set({ authorId: other.user.id }),
    () => db.insert(tickets).values({ teamId: ann.team.id, authorId: other.user.id, number: 2 }),
  ])
    await expect(as<unknown>(ann, write)).rejects.toMatchObject({ cause: { constraint: "team_scope" } });
  await as(ann, async () => {
    await acrossTeams(follow);
    expect((await db.update(tickets).set({ number: 7 })).rowCount).toBe(1);
  });
  // A guest who is signed in can be named.
  await transaction(async () => {
    const c = await teamScope((await findTeam(ann.team.id))!, undefined, other.user.id);
    await c.insert(tickets, { authorId: other.user.id, number: 2 });
  });
});

test("each team counts its own numbers, and uses none twice", async () => {
  await addTickets();
  const [ann, other] = [await signedIn(), await signedIn()];
  const add = (who: Person) =>
    as(
      who,
      async (c) =>
        (await c.insert(tickets, { authorId: who.user.id, number: await c.nextNumber(tickets.number) })).number,
    );
  expect((await Promise.all([ann, ann, ann].map(add))).sort()).toEqual([1, 2, 3]);
  await db.delete(tickets);
  expect([await add(ann), await add(other)]).toEqual([4, 1]);
});

test("a team keeps the work of a deleted account, without its name", async () => {
  await addTickets();
  const ann = await signedIn();
  const bo = await ann.teammate();
  await bo.make(tickets);
  await bo.submit("/accounts/delete/", "Delete account", { Password: PASSWORD });
  expect(await rows(tickets)).toHaveLength(1);
  expect((await as(ann, () => rows(users))).map(({ name }) => name)).toEqual([ann.user.name, "Deleted user"]);
});

test("a job runs within each team, and is repeated only where it failed", async () => {
  vi.spyOn(console, "error").mockImplementation(() => {});
  const [ann, other] = [await signedIn(), await signedIn()];
  const seen: string[] = [];
  async function perTeam(c: TeamScope) {
    seen.push(...(await rows(teams)).map(({ id }) => id));
    if (c.team.id === ann.team.id) throw new Error("Failed");
  }
  for (const minutes of [0, 10])
    await runDueJobs(new Date(minutes * 60_000), { digest: { everyMinutes: 60, perTeam } });
  expect(seen).toEqual([ann.team.id, other.team.id, ann.team.id]);
});
