import { loadModule, type Route } from "../app";
import { ORIGIN } from "../browser";
import type { HtmlForm, Page } from "../page";
import type { Cast } from "./cast";
import { fillForm } from "./fill";
import { normalize, type Options, type Rule, type Who } from "./rules";
import { Trial } from "./trial";

/** The first form for each button that posts to the page itself. */
function formsOf(pages: Page[]): Map<string, HtmlForm> {
  const forms = new Map<string, HtmlForm>();
  for (const page of pages) {
    const pathOf = (address = page.path) => normalize(new URL(address, ORIGIN).pathname);
    for (const form of page.forms) {
      const { method, action } = form.element.attributes;
      if (method?.toLowerCase() === "post" && pathOf(action) === pathOf() && !forms.has(form.button))
        forms.set(form.button, form);
    }
  }
  return forms;
}

/** Returns what is wrong with a route's access, as sentences. */
export async function checkRoute(cast: Cast, route: Route, rule: Rule | undefined): Promise<string[]> {
  const pattern = normalize(route.path ?? "");
  if (!rule) {
    return [`It has no rule. Add a file to tests/access/ with: export default { "${pattern}": "WHO" }`];
  }
  const { loader, action } = await loadModule(route);
  const [reader, writer = reader] = rule.who.split("/") as Who[];

  async function open(given: Options["given"], fresh = false) {
    const trial = await new Trial(cast, pattern, rule!).prepare(given, fresh);
    if (!loader) return { trial, readers: [], forms: formsOf([]) };
    const { proven, allowed } = await trial.run(reader);
    if (!proven) {
      trial.faults.push(
        `GET succeeds for nobody (${allowed[0].page.status}). If it needs a state or a query, add to its rule: given: { FACTORY: { COLUMN: VALUE } } or query: "a=1"`,
      );
    }
    if (!fresh) await trial.inspect(reader, allowed);
    return { trial, readers: allowed, forms: formsOf(action ? allowed.map(({ page }) => page) : []) };
  }

  const first = await open(rule.given);
  if (!action) return first.trial.faults;
  const trials = [first.trial];
  const buttons = new Set([...first.forms.keys(), ...Object.keys(rule.buttons ?? {})]);
  const faults: string[] = [];
  let current: typeof first | undefined = first;

  for (const button of buttons.size > 0 ? buttons : [""]) {
    const own = rule.buttons?.[button] ?? writer;
    const { who, given, values } = typeof own === "string" ? ({ who: own } as Options & { who: Who }) : own;
    const entered = { ...rule.values, ...values };
    let answer = "";
    for (const fresh of [false, true]) {
      const other = fresh || given !== undefined;
      const state: typeof first = other || !current ? await open({ ...rule.given, ...given }, fresh) : current;
      current = other ? undefined : state;
      trials.push(state.trial);
      const form = state.forms.get(button);
      for (const { actor, page } of state.readers) {
        if (!state.trial.admits(who, actor) && formsOf([page]).has(button))
          faults.push(`GET: ${actor.name} is offered "${button}", but the rule is "${who}"`);
      }
      const body = form
        ? fillForm(form, entered)
        : new URLSearchParams({ ...(button && { _form: button }), ...entered } as Record<string, string>);
      const { proven, allowed } = await state.trial.run(who, body);
      if (proven || who === "public") {
        answer = "";
        break;
      }
      const { page } = allowed[0];
      const alerts = page.document
        .querySelectorAll("[role=alert]")
        .map((one) => `${one.parentNode?.querySelector("label")?.text ?? ""}: ${one.text}`);
      answer ||= `${page.status} ${alerts.join(" ")}; sent ${body}`;
    }
    if (answer) {
      faults.push(
        `POST "${button}" succeeds for nobody (${answer}). Add to its rule: values: { LABEL: VALUE }, or for a state: buttons: { "${button}": { who: "${who}", given: { FACTORY: { COLUMN: VALUE } } } }`,
      );
    }
  }
  return [...new Set([...trials.flatMap((trial) => trial.faults), ...faults])];
}
