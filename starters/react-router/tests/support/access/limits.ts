import { getTableName } from "drizzle-orm";
import { site } from "~/site";
import type { Page } from "../page";
import { factories } from "../world";

const declared = new Set(site.plans.flatMap(({ limits = {} }) => Object.keys(limits)));
const limited = Object.values(factories)
  .map(({ table }) => getTableName(table))
  .filter((name) => declared.has(name));

/**
 * Repeats a post that has succeeded, on a plan that has no room in the limited tables. If it is now refused, neither
 * its form nor the list's link to `…/new/` may be shown.
 */
export async function offersAtLimit(url: string, button: string, send: (url: string, post: boolean) => Promise<Page>) {
  if (limited.length === 0) return [];
  const { plans } = site;
  site.plans = plans.map((plan) => ({ ...plan, limits: Object.fromEntries(limited.map((name) => [name, 0])) }));
  try {
    if ((await send(url, true)).status !== 400) return [];
    const offers = (await send(url, false)).forms.some((form) => form.button === button) ? [`"${button}"`] : [];
    const [, path, list] = url.match(/^((.*\/)new)\/?$/) ?? [];
    const link = list && (await send(list, false)).document.querySelector(`a[href="${path}"], a[href="${path}/"]`);
    if (link) offers.push(`The list's link "${link.text}"`);
    return offers.map(
      (offer) => `${offer} is offered at the plan's limit. Put it in <Limit of={full}>; see DESIGN.md.`,
    );
  } finally {
    site.plans = plans;
  }
}
