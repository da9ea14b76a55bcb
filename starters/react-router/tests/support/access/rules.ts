import { isDeepStrictEqual } from "node:util";
import { resolvePath } from "~/ui/paths";
import type { Values } from "../page";

export const people = [
  "public",
  "signed", // whoever has the secret link
  "user",
  "operator",
  "own", // the user whom the record belongs to
  // starter:begin teams
  "member",
  "admin",
  "owner",
  "own+admin",
  "own+owner",
  // starter:end teams
] as const;

export type Who = (typeof people)[number];

export type Options = {
  /** Values by label, for fields that the test cannot fill by itself. */
  values?: Values;
  /** Columns to set first, by factory name: `{ task: { status: "closed" } }`. */
  given?: Record<string, Record<string, unknown>>;
};

export type Rule = Options & {
  /** Who may use the route, or "who may read/who may post". */
  who: Who | `${Who}/${Who}`;
  /** Forms that differ from the rest of the page, by the text of their button. */
  buttons?: Record<string, Who | (Options & { who: Who })>;
  query?: string;
  /** The page shows other customers' records on purpose. */
  shared?: boolean;
};

export type Rules = Record<string, Rule["who"] | Rule>;

export const normalize = (path: string) => `/${resolvePath(path, { team: ":team" }).replace(/^\/|\/$/g, "")}`;

export function collectRules(files: Record<string, Rules>): Map<string, Rule> {
  const rules = new Map<string, Rule>();
  for (const [file, table] of Object.entries(files)) {
    for (const [path, given] of Object.entries(table)) {
      const rule = typeof given === "string" ? { who: given } : given;
      if (!isDeepStrictEqual(rules.get(normalize(path)) ?? rule, rule))
        throw new Error(`${file} has a second rule for ${path}.`);
      if (rule.who.split("/").some((who) => !people.includes(who as Who)))
        throw new Error(`${file}: "${rule.who}" is not a rule.`);
      rules.set(normalize(path), rule);
    }
  }
  return rules;
}

export const rules = collectRules(import.meta.glob<Rules>("../../access/*.ts", { eager: true, import: "default" }));
