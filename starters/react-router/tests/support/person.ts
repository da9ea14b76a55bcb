import type { PgTable } from "drizzle-orm/pg-core";
import { type User, users } from "~/db/schema/accounts";
// starter:begin teams
import { memberships, teams } from "~/db/schema/teams";
import type { Role } from "~/teams/roles";
// starter:end teams
import { Browser } from "./browser";
import type { Given } from "./factory";
import { startSession } from "./session";
import { World } from "./world";

/** A signed-in user with a browser. */
export class Person extends Browser {
  user!: User;
  // starter:begin teams
  team!: typeof teams.$inferSelect;
  // starter:end teams

  constructor(readonly world = new World()) {
    super();
  }

  async start() {
    this.user = await this.make(users);
    this.cookies.set(...(await startSession(this.user.id)));
    return this;
  }
  // starter:begin teams

  async join(role: Role) {
    this.team = await this.world.one(teams);
    this.params.team = this.team.id;
    await this.make(memberships, { role });
    return this;
  }

  async teammate(role: Role = "member") {
    return (await new Person(this.world.fork()).start()).join(role);
  }
  // starter:end teams

  make<T extends PgTable>(table: T, given?: Given<T>) {
    return this.world.make(table, given);
  }
}

export async function signedIn(): Promise<Person> {
  const person = await new Person().start();
  // starter:begin teams
  await person.join("owner");
  // starter:end teams
  return person;
}
