import { randomUUID } from "node:crypto";
import { eq, getTableColumns } from "drizzle-orm";
import { db } from "~/db/client.server";
import { routeOf } from "../app";
import { restore, type Snapshot, snapshot } from "../database";
import { Entries, type Page } from "../page";
import { factories, type World } from "../world";
import { type Actor, type Cast, traces, without } from "./cast";
// starter:begin billing
import { offersAtLimit } from "./limits";
// starter:end billing
import { normalize, type Options, type Rule, rules, type Who } from "./rules";

type Outcome = { actor: Actor; page: Page; ok: boolean; changed: boolean };
type Variant = { note: string; url: string; body?: URLSearchParams };

const succeeded = (page: Page) =>
  page.status < 400 && !page.headers.get("Location")?.startsWith("/accounts/login/?next=");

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

  admits(who: Who, actor: Actor) {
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
      // starter:begin billing
      if (body && witness.changed) {
        const send = async (url: string, post: boolean) =>
          (await this.send(who, witness.actor, { note: " at a limit", url, body: post ? body : undefined })).page;
        this.faults.push(...(await offersAtLimit(request.url, body.get("_form") ?? "", send)));
      }
      // starter:end billing
    }
    return { proven: witness !== undefined, allowed };
  }

  /** Looks closer at the pages that people may read. */
  async inspect(who: Who, outcomes: Outcome[]) {
    const shown = outcomes.filter(({ page }) => page.status === 200);
    for (const outcome of shown) await this.followLinks(outcome);
    const highest = shown.findLast(({ actor }) => actor.is.includes("member"));
    if (!highest || this.isShared(who)) return;
    await this.search(who, highest);
    await this.compareAlone(highest);
  }

  private isShared(who: Who) {
    return this.rule.shared || (who === "public" && this.params.length === 0);
  }

  /** Nobody is offered a link that refuses them. One that only asks them to sign in is fine. */
  private async followLinks({ actor, page }: Outcome) {
    for (const link of page.document.querySelectorAll('a[href^="/"]')) {
      const { href } = link.attributes;
      const route = routeOf(href.split(/[?#]/)[0]);
      const reader = route && rules.get(normalize(route.path ?? ""))?.who.split("/")[0];
      if (!reader || ["public", "signed", "user"].includes(reader)) continue;
      const inOwnTeam = !actor.foreign || !traces(this.ours).some((trace) => href.includes(trace));
      if (inOwnTeam && (actor.foreign || reader.split("+").some((part) => actor.is.includes(part)))) continue;
      if (actor.is.length === 0 && !route.path?.includes(":")) continue;
      if (!succeeded(await actor.browser.send(href)))
        this.faults.push(`GET: ${actor.name} is offered the link "${link.text}", but its rule is "${reader}"`);
    }
  }

  /** Searches for a part of the other customer's texts. */
  private async search(who: Who, { actor, page }: Outcome) {
    for (const form of page.forms.filter(({ element }) => element.getAttribute("method")?.toLowerCase() !== "post")) {
      const path = (form.element.getAttribute("action") ?? page.path).split("?")[0];
      if (routeOf(path) !== routeOf(page.path.split("?")[0])) continue;
      for (const { tagName, attributes } of form.controls) {
        if (tagName !== "INPUT" || !["search", "text"].includes(attributes.type ?? "text")) continue;
        const query = form.fill({ [attributes.name]: this.cast.theirs.mark.slice(1) });
        await this.send(who, actor, { note: " with a search", url: `${path}?${query}` });
      }
    }
  }

  /** A count or a sum has no text to recognize, but it changes when the other customer is gone. */
  private async compareAlone({ actor, page }: Outcome) {
    const textWith = async (rows: Snapshot) => {
      await restore(rows);
      return (await actor.browser.send(page.path)).text;
    };
    const alone = await textWith(without(this.rows, this.cast.theirs));
    // The second look rules out a page that changes by itself.
    if (alone !== page.text && (await textWith(this.rows)) === page.text)
      this.faults.push(`GET: the page depends on another customer's rows. With them: ${page.text} Without: ${alone}`);
    await restore(this.rows);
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
    if (this.isShared(who)) return;
    for (const [name, value] of body ?? []) {
      const table = this.ours.tableOfId.get(value);
      if (!table) continue;
      const swapped = new Entries(body);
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

    const open = this.isShared(who);
    const invited = !refused && (who === "signed" || who === "public" || (who === "user" && this.params.length > 0));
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
