// One tenant with a user of each role, or one user where there are no tenants, and its records. Each record holds a
// marker, a random word by which it is recognised in any answer.
import { randomBytes } from 'node:crypto';
import { altered, Client, mapStrings } from './client.mjs';
import { allows, hasAny, isShared, PARAMETER, parseRule, siteRoles, tenantRoles } from './rules.mjs';

const letters = (count) => String.fromCharCode(...randomBytes(count).map((byte) => 97 + (byte % 26)));
export const SEARCH = `zq${letters(3)}`; // every marker begins with it
const MARKER = new RegExp(`${SEARCH}[a-z]{6}`, 'g');
const markers = new Map();
const newMarker = () => SEARCH + letters(6);

// What the text shows, as {name, rule, side, owner}, without what the request itself has brought.
export function markersIn(text, request) {
  const sent = JSON.stringify(request ?? '');
  return [...new Set(text.toLowerCase().match(MARKER))].flatMap((word) => (sent.includes(word) ? [] : (markers.get(word) ?? [])));
}

export const mayRead = (user, { rule, side, owner }) => user === owner || siteRoles.includes(user.role) || allows(rule, user, side, owner);

// The fixture gets it as `t`.
export class Side {
  ids = {};
  as = {}; // users by role
  records = {};
  users = [];
  mark = newMarker();
  #used = new Set();

  constructor(url, fixture, routes) {
    const inUse = (roles) => (routes.some((route) => hasAny(route.rule, roles)) ? roles : []);
    Object.assign(this, { url, fixture, tenantRoles: inUse(tenantRoles), siteRoles: inUse(siteRoles) });
    this.tenant = this.tenantRoles.length > 0 ? Object.keys(fixture.records ?? {})[0] : undefined;
    this.usualRule = this.tenantRoles[0] ?? 'own';
  }

  async populate() {
    this.owner = await this.user();
    this.owner.role = this.tenantRoles.at(-1);
    this.users.push(this.owner);
    const join = async (role) => {
      this.mark = newMarker();
      this.users.push((this.as[role] = await this.user(role)));
    };
    const tenantMark = this.mark; // a sign-up may found the tenant
    for (const role of this.siteRoles) await join(role);
    if (this.tenant) await this.#make(this.tenant, tenantMark);
    for (const role of this.tenantRoles.slice(0, Math.max(1, this.tenantRoles.length - 1))) await join(role);
    if (this.owner.role) this.as[this.owner.role] ??= this.owner;
    for (const name of Object.keys(this.fixture.records ?? {})) if (name !== this.tenant) await this.#make(name);
    return this;
  }

  // Those who have no rights here, or have lost them.
  async addStrangers() {
    const { cookies, headers, fields } = this.owner;
    const forger = this.visitor('a visitor with altered credentials');
    this.strangers = [Object.assign(forger, mapStrings({ cookies, headers }, altered), { fields })];
    for (const kind of ['outsiders', 'visitors']) {
      for (const [label, make] of Object.entries(this.fixture[kind] ?? {}))
        this.strangers.push(Object.assign(await make(this), { label, side: undefined, role: undefined, isVisitor: kind === 'visitors' }));
    }
    return this;
  }

  visitor(label = 'a visitor') {
    return new Client(this.url, (value) => this.fill(value), { label, isVisitor: true, signInPage: this.fixture.signInPage });
  }

  // Signs a new user up. Without a role, the user does not join this tenant.
  async user(role) {
    const word = newMarker();
    const user = this.visitor(role ? `a user with the role ${role}` : 'a user');
    const account = { email: `${word}@example.org`, name: letters(10), password: `Pw9!${letters(12)}` };
    Object.assign(user, account, { isVisitor: false, role, side: this });
    const rule = parseRule(this.fixture.emails ?? this.usualRule, 'emails');
    if (!siteRoles.includes(role)) markers.set(word, { name: 'email', rule, side: this, owner: user });
    await this.fixture.signUp(user, role, this);
    return user;
  }

  async #make(name, mark = newMarker()) {
    const given = this.fixture.records[name];
    const { make = given, who = this.usualRule, ownerless } = given;
    const record = { name, rule: parseRule(who, `record ${name}`), side: this, owner: this.owner, ownerless };
    markers.set((this.mark = mark), record);
    this.#used = new Set();
    this.ids[name] = await make(this);
    if (!['string', 'number'].includes(typeof this.ids[name])) throw new Error(`the fixture's record ${name} returns no id`);
    this.records[name] = Object.assign(record, { parents: [...this.#used] });
    this.mark = newMarker();
  }

  // Makes a deleted record again, with those that belong to it.
  async remake(deleted) {
    const gone = [deleted];
    for (const { name, parents } of Object.values(this.records)) if (name !== deleted && hasAny(parents, gone)) gone.push(name);
    for (const name of gone) await this.#make(name);
  }

  // The next `{mark}` is new. If it overwrites the text of a private record, it stands for that record.
  nextMark(record) {
    this.mark = newMarker();
    if (record && !isShared(record.rule)) markers.set(this.mark, record);
  }

  // A string that is only a placeholder keeps the type of the id.
  fill(value, ids = this.ids) {
    const words = { mark: this.mark, search: SEARCH, ...ids };
    const word = (whole, name) => (Object.hasOwn(words, name) ? this.#used.add(name) && words[name] : whole);
    return mapStrings(value, (text) => (/^\{\w+\}$/.test(text) ? word(text, text.slice(1, -1)) : text.replace(/\{(\w+)\}/g, word)));
  }

  namedIn(value) {
    this.#used = new Set();
    this.fill(value);
    return [...this.#used].flatMap((name) => this.records[name] ?? []);
  }

  // The request to a route, with placeholders.
  template(route, { params, query, headers, json, form, files, raw }) {
    const path = route.path.replace(PARAMETER, (whole, ...groups) => {
      const name = groups.slice(0, 4).find(Boolean) ?? whole;
      const value = params?.[name] ?? (name in this.ids ? `{${name}}` : undefined);
      if (value !== undefined || route.rule.includes('public')) return value ?? '1';
      throw new Error(`${whole} is no record of the fixture (${Object.keys(this.ids).join(', ')}), and the request has no "params" for it`);
    });
    return { method: route.method, path, query, headers, json, form, files, raw };
  }
}
