import { randomUUID } from "node:crypto";
import { eq, getTableColumns } from "drizzle-orm";
import { db } from "~/db/client.server";
import { restore, type Snapshot, snapshot } from "../database";
import type { Page } from "../page";
import { factories, type World } from "../world";
import type { Actor, Cast } from "./cast";
import type { Options, Rule, Who } from "./rules";

type Outcome = { actor: Actor; page: Page; ok: boolean; changed: boolean };
type Variant = { note: string; url: string; body?: URLSearchParams };

const succeeded = (page: Page) =>
  page.status < 400 && !page.headers.get("Location")?.startsWith("/accounts/login/?next=");

const traces = (world: World) => [world.mark, ...world.tableOfId.keys()];

/** Tries the requests of one route on one state of the database, and collects the faults. */
export class Trial {
  readonly faults: string[] = [];
  private readonly params: string[];
  private readonly ours: World;
  private rows: Snapshot;

  constructor(
    private cast: Cast,
    private pattern: string,
    private rule: Rule,
  ) {
    this.params = pattern.match(/(?<=:)\w+/g) ?? [];
    this.ours = cast.ours.fork();
    this.rows = cast.rows;
    const unknown = this.params.find((name) => !factories[name]);
    if (unknown)
      throw new Error(
        `:${unknown} needs a record. Add \`export const ${unknown} = factory(TABLE)\` to tests/factories/.`,
      );
  }

  /** With `fresh`, the last parameter gets a new record that nothing refers to, so that it can be deleted. */
  async prepare(given: Options["given"], fresh = false) {
    await restore(this.cast.rows);
    const last = this.records.at(-1);
    if (fresh && last) await this.ours.make(factories[last].table, {}, factories[last]).catch(() => {});
    for (const [name, values] of Object.entries(given ?? {})) {
      const { table } = factories[name];
      for (const world of [this.ours, this.cast.theirs]) {
        await db
          .update(table)
          .set(values)
          .where(eq(getTableColumns(table).id, world.latest.get(table)!.id));
      }
    }
    if (given || fresh) this.rows = await snapshot();
    return this;
  }

  private get records() {
    return this.params.filter((name) => name !== "team");
  }

  url(replaced: Record<string, string> = {}) {
    const path = this.pattern.replace(/:(\w+)/g, (_, name) => replaced[name] ?? this.param(this.ours, name));
    return this.rule.query ? `${path}?${this.rule.query}` : path;
  }

  private param(world: World, name: string) {
    return String(world.latest.get(factories[name].table)![factories[name].param]);
  }

  private admits(who: Who, actor: Actor) {
    if (who === "public" || who === "signed") return true;
    // A page that names no record shows each person their own.
    const own = this.records.length > 0 ? "own" : this.params.length > 0 ? "member" : "user";
    return who.split("+").some((part) => actor.is.includes(part === "own" ? own : part));
  }

  /** Sends the request as everyone. If it succeeds for nobody who is allowed, no refusal counts: `proven` is false. */
  async run(who: Who, body?: URLSearchParams) {
    const request = { note: "", url: this.url(), body };
    const allowed: Outcome[] = [];
    // Roles make no difference to a public route, so a visitor and one user stand for all.
    const actors = who === "public" ? this.cast.actors.slice(0, 2) : this.cast.actors;
    for (const actor of actors.filter((one) => this.admits(who, one))) {
      const outcome = await this.send(who, actor, request);
      const denied = [401, 403].includes(outcome.page.status) || (!outcome.ok && outcome.page.status < 400);
      // A secret link may be meant for one account, and a public form may ask for more than the test can give.
      if (denied && who !== "signed" && !(who === "public" && body))
        this.fault(actor, request, `is refused, but the rule is "${who}"`);
      allowed.push(outcome);
    }
    const witness = allowed.find(({ ok, changed }) => ok && changed) ?? allowed.find(({ ok }) => ok);
    if (witness) {
      for (const actor of actors.filter((one) => !this.admits(who, one)))
        await this.refuse(who, actor, request, witness);
      const highest = allowed.findLast(({ ok, actor }) => ok && !actor.foreign) ?? witness;
      for (const variant of this.variants(who, request)) {
        for (const actor of new Set([witness.actor, highest.actor])) await this.refuse(who, actor, variant, witness);
      }
    }
    return { proven: witness !== undefined, allowed };
  }

  /** The same request with a wrong secret, or with the other customer's records in the path or in the form. */
  private *variants(who: Who, { url, body }: Variant): Generator<Variant> {
    const { theirs } = this.cast;
    if (who === "signed") {
      const name = this.records.find((one) => factories[one].param !== "id");
      if (!name)
        throw new Error(
          'A "signed" route needs a parameter whose factory names the secret: factory(TABLE, {}, "token").',
        );
      yield { note: " with a wrong secret", url: this.url({ [name]: randomUUID() }), body };
    }
    const open = ["public", "signed", "user"].includes(who);
    if (!open || this.params.length > 1) {
      const groups = this.records.map((name) => [name]);
      if (!open && groups.length > 1) groups.push(this.records);
      for (const names of groups) {
        const replaced = Object.fromEntries(names.map((name) => [name, this.param(theirs, name)]));
        yield { note: ` with another customer's :${names.join(" and :")}`, url: this.url(replaced), body };
      }
    }
    if (this.rule.shared || (who === "public" && this.params.length === 0)) return;
    for (const [name, value] of body ?? []) {
      const table = this.ours.tableOfId.get(value);
      if (!table) continue;
      const swapped = new URLSearchParams(body);
      swapped.set(name, String(theirs.latest.get(table)?.id));
      yield { note: ` with another customer's record in the field ${name}`, url, body: swapped };
    }
  }

  private async refuse(who: Who, actor: Actor, request: Variant, witness: Outcome) {
    const { ok, changed, page } = await this.send(who, actor, request, true);
    // Where success changes rows, a post that changes none has been refused, whatever its status.
    const harmless = request.body && witness.changed;
    if (changed) this.fault(actor, request, "must be refused, but changes rows");
    else if (ok && !harmless) this.fault(actor, request, `must be refused, but gets ${page.status}`);
  }

  private async send(who: Who, actor: Actor, request: Variant, refused = false): Promise<Outcome> {
    const cookies = new Map(actor.browser.cookies);
    const page = await actor.browser.send(request.url, request.body);
    actor.browser.cookies = cookies;
    const after = await snapshot();
    const changed = after.length !== this.rows.length || after.some(({ row }, i) => row !== this.rows[i].row);
    if (changed) await restore(this.rows);
    if (page.status >= 500) this.fault(actor, request, `gets ${page.status}`);

    const open = who === "public" || this.rule.shared;
    const invited = !refused && (who === "signed" || (who === "user" && this.params.length > 0));
    const outsider = actor.foreign || actor.is.length === 0;
    const hidden = [
      ...(actor.foreign ? [] : traces(this.cast.theirs)),
      ...(outsider && !invited ? traces(this.ours) : []),
    ];
    // A page may repeat what the request itself has sent.
    const sent = [...request.url.split(/[/?]/), ...(request.body?.values() ?? [])].filter((part) =>
      hidden.some((trace) => part.includes(trace)),
    );
    const shown = sent.reduce((text, part) => text.replaceAll(part, ""), page.body);
    const leak = hidden.find((trace) => shown.includes(trace));
    if (leak && !open) {
      const at = shown.indexOf(leak);
      this.fault(actor, request, `sees another customer's data: …${shown.slice(Math.max(0, at - 40), at + 50)}…`);
    }
    if (changed && !refused && !open && !actor.foreign) {
      const kept = new Set(after.map(({ row }) => row));
      const foreign = traces(this.cast.theirs);
      const lost = this.rows.find(({ row }) => !kept.has(row) && foreign.some((trace) => row.includes(trace)));
      if (lost) this.fault(actor, request, `changes another customer's row in ${lost.table}`);
    }
    return { actor, page, changed, ok: succeeded(page) };
  }

  private fault(actor: Actor, { note, body }: Variant, what: string) {
    this.faults.push(`${body ? `POST "${body.get("_form") ?? ""}"` : "GET"}${note}: ${actor.name} ${what}`);
  }
}
