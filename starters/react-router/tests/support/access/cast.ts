// starter:begin teams
import { eq } from "drizzle-orm";
import { db } from "~/db/client.server";
import { memberships } from "~/db/schema/teams";
// starter:end teams
import { Browser } from "../browser";
import { type Snapshot, snapshot } from "../database";
import { Person, signedIn } from "../person";
import { factories, type World } from "../world";

/** The texts and ids that only one customer's rows contain. */
export const traces = (world: World) => [world.mark, ...world.tableOfId.keys()];

export const mentions = (text: string, world: World) => traces(world).some((trace) => text.includes(trace));

export const without = (rows: Snapshot, world: World) => rows.filter(({ row }) => !mentions(row, world));

/** `is` lists the rules that admit the actor to our records. */
export type Actor = { name: string; browser: Browser; is: string[]; foreign?: boolean };

export type Cast = Awaited<ReturnType<typeof createCast>>;

/** Makes two customers, "ours" and "theirs", with a row from every factory, and the people who try each route. */
export async function createCast() {
  const [visitor, author, stranger] = [new Browser(), await new Person().start(), await signedIn()];
  await visitor.get("/accounts/login/");
  const actors: Actor[] = [
    { name: "a visitor", browser: visitor, is: [] },
    { name: "the records' author", browser: author, is: ["user", "own", "member"] },
  ];
  // starter:begin teams
  await author.join("member");
  const removed = await author.teammate("owner");
  await db.delete(memberships).where(eq(memberships.userId, removed.user.id));
  actors.push(
    { name: "a member", browser: await author.teammate("member"), is: ["user", "member"] },
    { name: "an admin", browser: await author.teammate("admin"), is: ["user", "member", "admin"] },
    { name: "an owner", browser: await author.teammate("owner"), is: ["user", "member", "admin", "owner"] },
    { name: "a removed member", browser: removed, is: ["user"] },
  );
  // starter:end teams
  actors.push({ name: "another customer", browser: stranger, is: ["user", "operator"], foreign: true });

  const [ours, theirs] = [author.world, stranger.world];
  for (const world of [ours, theirs]) {
    for (const { table } of Object.values(factories)) await world.one(table);
  }
  return { actors, ours, theirs, operator: stranger.user.email, rows: await snapshot() };
}
