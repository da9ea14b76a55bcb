import { getTableColumns, getTableName, is } from "drizzle-orm";
import { PgTable } from "drizzle-orm/pg-core";
import { beforeEach, expect, test, vi } from "vitest";
import { auth } from "~/lib/auth.server";
import routes from "~/routes";
import { type Cast, createCast } from "./support/access/cast";
import { checkRoute } from "./support/access/check";
import { collectRules, normalize, type Rules } from "./support/access/rules";
import { factories } from "./support/world";

const rules = collectRules(import.meta.glob<Rules>("./access/*.ts", { eager: true, import: "default" }));
const paths = routes.map((route) => normalize(route.path ?? ""));
let cast: Cast;

// Every request starts from the same sessions, so each cookie is looked up only once.
const { getSession } = auth.api;
const lookups = new Map<string | null, unknown>();
beforeEach(() => {
  vi.spyOn(auth.api, "getSession").mockImplementation((({ headers }: { headers: Headers }) => {
    const cookie = headers.get("Cookie");
    if (!lookups.has(cookie)) lookups.set(cookie, getSession({ headers }));
    return lookups.get(cookie);
  }) as never);
});

for (const [index, path] of paths.entries()) {
  test(`access to ${path}`, async () => {
    cast ??= await createCast();
    expect((await checkRoute(cast, routes[index], rules.get(path))).join("\n")).toBe("");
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
