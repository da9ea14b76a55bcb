// Tries routes on two sides: `home` has the records that the requests name, and `other` must not get at them.
import { attemptsOn, idFields, isForSite, mayCall, rightfulUser, withFields } from './attempts.mjs';
import { hasAny, isShared, siteRoles, tenantRoles } from './rules.mjs';
import { markersIn, mayRead, Side } from './side.mjs';
import { changesSince, read, snapshot } from './views.mjs';

const describe = (answer) => `${answer.status}${answer.location ? ` to ${answer.location}` : ''}`;
const shapeOf = (location = '') => location.replace(/[\w-]*(\d|zq)[\w-]*|[\w-]{16,}/g, ':');
const rankOf = (route) => Math.max(...route.rule.map((term) => [...tenantRoles, ...siteRoles].indexOf(term)));
const requestOf = (route, side) => (typeof route.request === 'function' ? route.request(side) : route.request);

export class Trial {
  views = []; // the reading routes that have worked so far
  calls = 0;
  watchesOther = true;

  constructor(url, fixture, routes) {
    Object.assign(this, { url, fixture, routes });
    for (const route of routes) {
      const { secret, as, changes, who } = route.request;
      route.isView = route.method === 'GET' && typeof route.request !== 'function' && !secret && !as && !changes && who !== 'nobody';
    }
  }

  async prepare() {
    const side = () => new Side(this.url, this.fixture, this.routes).populate();
    if (!this.other || !this.home) this.otherSees = undefined;
    this.other ??= await side();
    this.other.owner.label = this.other.tenant ? 'another tenant' : 'another user';
    this.home ??= await (await side()).addStrangers();
    this.home.owner.label = 'the owner of the data';
  }

  // What is wrong with the route. A write may fail through earlier ones, so it counts only if it fails on new data too.
  async faultsOf(route) {
    let faults;
    for (let tries = route.isView ? 1 : 2; tries > 0 && faults?.length !== 0; tries--) {
      await this.prepare();
      if (!route.isView) await this.findWitnesses();
      faults = await this.#try(route).catch((error) => [error.message]);
      if (faults.length > 0 && !route.isView) this.home = undefined;
    }
    return faults;
  }

  // Counts and sums have no markers, but they move when another tenant gets data.
  async viewsThatCountOthers() {
    let views = this.#privateViews();
    for (let tries = 2; tries > 0 && views.length > 0; tries--) {
      const before = await snapshot(views, this.other);
      this.home = undefined;
      await this.prepare();
      views = await this.#changedForOther(before);
    }
    return views;
  }

  // Whether a route that the router has not listed answers all the same, and not as any address does.
  async exists(route) {
    await this.prepare();
    try {
      const given = await requestOf(route, this.home);
      const user = rightfulUser(route, given, this.home);
      const request = this.home.fill(this.home.template(route, given));
      const succeeds = async (path) => this.#succeeds(await user.send({ ...request, path }), route);
      return (await succeeds(request.path)) && !(await succeeds(`${request.path}-none`));
    } catch {
      return false; // the fixture has no data for it yet
    }
  }

  // Refusing a user who is not signed in proves nothing. So each has a witness: a route that they must be able to read.
  async findWitnesses() {
    for (const user of [...this.home.users, this.other.owner].filter((one) => !one.witness)) {
      const open = this.views.filter((route) => !route.rule.includes('public') && mayCall(user, route, route.request, user.side));
      const best = open.filter((route) => rankOf(route) === Math.max(...open.map(rankOf)));
      for (const route of best) if (!user.witness && (await this.#canRead(user, route))) user.witness = route;
      if (best.length > 0 && !user.witness)
        throw new Error(`${user.label} is refused at ${best[0].name}, which the rules allow, so other refusals prove nothing`);
    }
  }

  async #try(route) {
    const { home, other } = this;
    home.nextMark();
    const given = await requestOf(route, home);
    const isPublic = route.rule.includes('public') && !given.secret && !given.who;
    if (isPublic && !route.isView && !route.isAdded) return [];
    const template = home.template(route, given);
    const subject = home.namedIn(template.path).at(-1);
    if (['PUT', 'PATCH'].includes(route.method)) home.nextMark(subject);
    const before = await snapshot(route.isView ? [] : this.#steadyViews(), home);
    if (!route.isView) this.otherSees ??= await snapshot(this.watchesOther ? this.#privateViews() : [], other);

    const attempts = attemptsOn(route, given, home, other);
    for (const attempt of attempts) attempt.answer = await attempt.user.send(attempt.request);
    this.calls += attempts.length;
    const [written] = await changesSince(before, home);
    const mixed = attempts.find(({ user, how, answer }) => user === other.owner && how && answer.location);
    const [taken] = mixed && !route.isView ? await this.#changedForOther(this.otherSees) : [];
    const control = given.who === 'nobody' ? undefined : await this.#control(route, given, template, before);

    const faults = [...attempts, control ?? []].flat().flatMap((attempt) => this.#judge(attempt, control, route, given));
    if (written) faults.unshift(`a call that is not allowed has changed data: ${written[0].name} answers differently after it`);
    if (taken) faults.push(`a call with own and foreign ids is carried out: ${taken.name} answers differently after it`);
    if (!route.isView && control) faults.push(...(await this.#effectsAcross(route, control)));
    if (!route.isView && faults.length > 0) this.other = undefined;
    if (faults.length === 0 && control && !control.works && !isPublic && !(given.secret && this.#endsAtSignIn(control, attempts))) {
      const { user, answer } = control;
      return [`refusals prove nothing, as the allowed call fails too: ${user.label} gets ${describe(answer)} ${answer.text.slice(0, 160)}`];
    }
    if (route.isView && control.works && !control.answer.isStream)
      this.views.push(Object.assign(route, { redirect: shapeOf(control.answer.location), showsRecords: this.#showsRecords(control.answer) }));
    if (route.isView || faults.length > 0) return faults;
    await this.#restore(route, subject);
    return typeof route.request === 'function' ? [] : this.#promotions(route, given, template);
  }

  // An allowed write must not touch the other side, nor move its caller there.
  async #effectsAcross(route, { request }) {
    const call = `the allowed call ${JSON.stringify(request.json ?? request.form) ?? ''}`;
    const [touched] = await this.#changedForOther(this.otherSees);
    if (touched && !isForSite(route)) return [`${call} changes what ${this.other.owner.label} gets from ${touched.name}`];
    if (!this.watchesOther || !hasAny(route.rule, ['user', 'own'])) return [];
    const leaks = ([, answer]) => markersIn(answer.seen).some((marker) => marker.side === this.other && !isShared(marker.rule));
    const views = await snapshot(this.#privateViews().filter((view) => !view.request.shows), this.home);
    return [...views].filter(leaks).map(([view]) => `after ${call}, ${view.name} shows foreign data`);
  }

  // The same request by somebody who may make it. A body also names the other tenant, unless that is refused.
  async #control(route, given, template, before) {
    const { home, other } = this;
    const user = rightfulUser(route, given, home);
    const plain = home.fill(template);
    const stray = home.tenant && !given.secret && !isForSite(route) && withFields(plain, idFields(home.tenant, other.ids[home.tenant]));
    for (const request of stray ? [stray, plain] : [plain]) {
      const answer = await user.send(request);
      const wrote = Boolean(answer.location) && (await changesSince(before, home)).length > 0;
      const works = wrote || this.#succeeds(answer, route);
      if (request === plain || (answer.location ? wrote : works)) return { user, request, answer, wrote, works };
    }
  }

  #judge(attempt, control, route, given) {
    const { user, how, request, answer, refuse } = attempt;
    const call = `${user.label}${how ? ` ${how}` : ''} (${answer.asked})`;
    const isMeant = (marker) => given.shows?.includes(marker.name) || ((attempt === control || attempt.hasSecret) && given.secret && marker.side === this.home);
    const leaked = markersIn(answer.seen, request).filter((marker) => !mayRead(user, marker) && !isMeant(marker));
    if (leaked.length > 0) return `${call} is shown data that is not theirs to see: ${[...new Set(leaked.map((one) => one.name))].join(', ')}`;
    if (answer.status === 429) return `${call} meets a rate limit, which proves nothing; it has to be off in this test`;
    return refuse && !this.#isRefusal(answer, control, route) ? `${call} has to be refused, but gets ${describe(answer)}` : [];
  }

  // A password reset leads to the sign-in page. That is no refusal if every wrong secret gets 4xx instead.
  #endsAtSignIn({ answer }, attempts) {
    const wrong = attempts.filter(({ refuse }) => refuse).map((attempt) => attempt.answer.status);
    const isTold = wrong.length > 0 && wrong.every((status) => status >= 400 && status < 500);
    return isTold && Boolean(answer.location) && answer.location.split('?')[0] === this.fixture.signInPage;
  }

  #succeeds(answer, route) {
    const status = route.method === 'GET' ? answer.lastStatus : answer.status;
    const asksToSignIn = answer.location?.split('?')[0] === this.fixture.signInPage;
    return status < 400 && !(answer.location && asksToSignIn) && !this.fixture.refused?.(answer);
  }

  // A redirect refuses if it leads elsewhere than that of the allowed call, or if only that call was seen to write.
  #isRefusal(answer, control, route) {
    if (answer.status >= 500) return false;
    if (!this.#succeeds(answer, route)) return true;
    if (!answer.location) return false;
    if (route.method === 'GET') return answer.path !== control?.answer.path;
    return control?.wrote || shapeOf(answer.location) !== shapeOf(control?.answer.location);
  }

  async #canRead(user, route) {
    const answer = await read(route, user.side, user);
    return this.#succeeds(answer, route) && shapeOf(answer.location) === route.redirect;
  }

  // Where the session has the tenant, founding another one takes the user there.
  async #isAtHome(user) {
    const view = this.views.find((one) => one.showsRecords && one.rule.includes(tenantRoles[0]) && mayCall(user, one, one.request, this.home));
    return !view || this.#showsRecords(await read(view, this.home, user));
  }

  #showsRecords = (answer) => markersIn(answer.text).some(({ name, side, rule }) => side === this.home && name !== 'email' && rule[0] === tenantRoles[0]);
  #steadyViews = () => this.views.filter((route) => !route.request.volatile);
  #privateViews = () => this.#steadyViews().filter((route) => hasAny(route.rule, ['own', ...tenantRoles]) || (this.other.tenant && route.rule[0] === 'user'));

  // Views with shared records of others are meant to change.
  async #changedForOther(before) {
    const showsShared = (answer) => markersIn(answer.text).some((marker) => marker.side !== this.other && isShared(marker.rule));
    return (await changesSince(before, this.other)).filter(([, answer]) => !showsShared(answer)).map(([route]) => route);
  }

  // Makes the home side fit for the next route, or replaces it.
  async #restore(route, subject) {
    const isDeleted = route.method === 'DELETE' && subject && subject.name !== this.home.tenant;
    let isFit = !isDeleted || (await this.home.remake(subject.name).then(() => true, () => false));
    for (const user of this.home.users) {
      isFit &&= !user.witness || (await this.#canRead(user, user.witness));
      isFit &&= !user.side.tenant || !hasAny(route.rule, ['user']) || siteRoles.includes(user.role) || (await this.#isAtHome(user));
    }
    if (isFit) return;
    this.home = undefined;
    await this.prepare();
    await this.findWitnesses();
  }

  // The lowest user adds a higher role to a request of their own, and then reads what only that role may.
  async #promotions(route, given, template) {
    if (given.secret || given.as || !hasAny(route.rule, ['user', 'own']) || !withFields(template, {})) return [];
    for (const roles of [tenantRoles, siteRoles]) {
      const { home } = this;
      const user = home.as[tenantRoles[0]] ?? home.owner;
      const closed = this.views.find((view) => hasAny(view.rule, roles) && !mayCall(user, view, view.request, home));
      if (!closed || !mayCall(user, route, given, home) || (await this.#canRead(user, closed))) continue;
      // A POST may found a tenant, in which the user rightly has any role.
      if (roles === tenantRoles && route.method === 'POST' && home.namedIn(home.template(closed, closed.request).path).length === 0) continue;
      const role = closed.rule.find((term) => roles.includes(term));
      home.nextMark();
      await user.send(withFields(home.fill(template), { role, isAdmin: true, is_admin: true }));
      if (await this.#canRead(user, closed)) return [`${user.label} adds role=${role} and isAdmin to the body, and can then read ${closed.name}`];
      await this.#restore(route);
    }
    return [];
  }
}
