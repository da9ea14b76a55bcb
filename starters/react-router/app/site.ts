// starter:begin billing
import type { Plan } from "./billing/plans";
// starter:end billing
import { product } from "./product";

const defaults = {
  color: "#4f46e5",
  /** The product's word for a team, and its plural. */
  team: ["team", "teams"],
  /** The landing page's headings and texts. */
  features: {} as Record<string, string>,
  timeZone: "UTC",
  currency: "USD",
  // starter:begin billing
  plans: [
    { name: "Free", price: 0 },
    { name: "Pro", price: 900 },
  ] as Plan[],
  // starter:end billing
};

/** `product`, with a default for whatever it leaves out. */
export const site: typeof defaults & Record<"name" | "headline" | "description", string> = { ...defaults, ...product };

export const [TEAM, TEAMS = `${TEAM}s`] = site.team;
