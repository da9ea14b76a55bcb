import { getTableColumns, getTableName, is } from "drizzle-orm";
import { PgTable } from "drizzle-orm/pg-core";
import { beforeEach, expect, test, vi } from "vitest";
import { auth } from "~/lib/auth.server";
import { env } from "~/lib/env.server";
import { jobs } from "~/lib/jobs.server";
import routes from "~/routes";
// starter:begin billing
import { site } from "~/site";
// starter:end billing
import { type Cast, createCast } from "./support/access/cast";
import { checkRoute } from "./support/access/check";
import { checkJob } from "./support/access/jobs";
import { collectRules, normalize, rules } from "./support/access/rules";
import { factories } from "./support/world";

const paths = routes.map((route) => normalize(route.path ?? ""));
let cast: Cast;

// Every request starts from the same sessions, so each cookie is looked up only once.
const { getSession } = auth.api;
const lookups = new Map<string | null, unknown>();
beforeEach(() => {
  // starter:begin billing
  site.plans = site.plans.map((plan) => ({ ...plan, limits: {} }));
  // starter:end billing
  vi.spyOn(auth.api, "getSession").mockImplementation((({ headers }: { headers: Headers }) => {
    return lookups.getOrInsertComputed(headers.get("Cookie"), () => getSession({ headers }));
  }) as never);
});

for (const [index, path] of paths.entries()) {
  test(`access to ${path}`, async () => {
    cast ??= await createCast();
    env.OPERATOR_EMAILS = cast.operator;
    expect((await checkRoute(cast, routes[index], rules.get(path))).join("\n")).toBe("");
  });
}

for (const name of Object.keys(jobs).filter((one) => jobs[one].default && !jobs[one].shared)) {
  test(`the job ${name} keeps customers apart, or exports shared = true`, async () => {
    // Factories invent addresses, which nobody should call.
    vi.spyOn(globalThis, "fetch").mockImplementation(async () => Response.json({}));
    cast ??= await createCast();
    expect(await checkJob(cast, name)).toEqual([]);
  });
}

test("no two files serve one path", () => {
  expect(paths.filter((path, index) => paths.indexOf(path) !== index)).toEqual([]);
});

test("a second rule for a route is an error", () => {
  expect(() => collectRules({ a: { "/x": "user" }, b: { "/x/": "public" } })).toThrow("second rule");
});

test("every table of customers' rows has a factory, without which its leaks would go unnoticed", () => {
  const schema = import.meta.glob<object>(["../app/db/schema/*.ts", "!**/accounts.ts"], { eager: true });
  const tables = Object.values(schema)
    .flatMap(Object.values)
    .filter((value) => is(value, PgTable));
  const owned = tables.filter((table) => ["teamId", "userId"].some((key) => key in getTableColumns(table)));
  expect(
    owned.filter((table) => !Object.values(factories).some((one) => one.table === table)).map(getTableName),
  ).toEqual([]);
});
