import { Problem } from "../api/client";

// An amount that a person has typed.
export function dollars(typed: string): number {
  const amount = Number(typed.trim().replace(/^\$/, ""));
  if (!Number.isFinite(amount) || Math.round(amount * 1e6) <= 0) throw new Problem(0, "", "Give an amount in dollars, for example 2.50.", "");
  return amount;
}
