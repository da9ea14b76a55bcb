import { beforeEach } from "vitest";
import { f } from "~/lib/fields.server";
import { forms } from "~/lib/form.server";
import { withOwnRegion } from "~/lib/region.server";
import { site } from "~/site";
import { formatDate, formatDateTime, formatMoney, times } from "~/ui";
import { region } from "~/ui/region";
import { expect, test } from "./support";

beforeEach(() => void Object.assign(site, { timeZone: "UTC", currency: "USD" }));

const fields = {
  name: f.text(5),
  notes: f.textarea().optional(),
  priceCents: f.money(),
  count: f.integer(1, 9),
  due: f.date(),
  startsAt: f.dateTime(),
  urgent: f.checkbox(),
  size: f.select(["small", "large"]),
};

/** Gives the parsed values, or the errors. */
function submit(sent: Record<string, string>) {
  const body = new FormData();
  for (const [name, value] of Object.entries(sent)) body.set(name, value);
  return forms(body, async () => [])
    .form("Save", fields, (values) => Promise.reject(values))
    .catch((thrown) => thrown.errors ?? thrown);
}

test("fields parse their text, and show it again", async () => {
  const sent = {
    name: "Ann",
    notes: "",
    priceCents: "19.99",
    count: "3",
    due: "2030-01-31",
    startsAt: "2030-01-31T09:30",
    urgent: "",
    size: "large",
  };
  const values = await submit(sent);
  expect(values).toEqual({
    ...sent,
    notes: null,
    priceCents: 1999,
    count: 3,
    startsAt: new Date("2030-01-31T09:30Z"),
    urgent: false,
  });
  const view = await forms(null, async () => []).form("Save", fields, async () => new Response(), values);
  expect(Object.fromEntries(view.fields.map(({ name, value }) => [name, value]))).toEqual(sent);
});

test("each wrong field gets an error", async () => {
  const sent = { name: " ", priceCents: "1.234", count: "1.5", due: "2030-02-30", startsAt: "soon", size: "huge" };
  expect(Object.keys(await submit(sent))).toEqual(Object.keys(sent));
});

test.each([
  ["USD", "1.15", 115, "1.151"],
  ["JPY", "500", 500, "500.5"],
  ["KWD", "1.005", 1005, "1.0051"],
])("%s has its own decimals", (currency, text, amount, tooFine) =>
  withOwnRegion(() => {
    region.set({ timeZone: "UTC", currency });
    const { schema } = fields.priceCents.definition;
    expect([schema.parse(text), schema.safeParse(tooFine).success]).toEqual([amount, false]);
    expect(formatMoney(amount).replace(/^\D+/, "")).toBe(text);
  }),
);

test("amounts are multiplied exactly", () => {
  expect([times(100, 1.005), times(-100, "1.005"), times(1999, 7.5, 100), times(9500, 50, 60)]).toEqual([
    101, -101, 150, 7917,
  ]);
});

test("times are entered and shown in the time zone, also when clocks change", () =>
  withOwnRegion(() => {
    region.set({ timeZone: "America/New_York", currency: "USD" });
    const { schema } = fields.startsAt.definition;
    expect(schema.parse("2024-03-10T03:30")).toEqual(new Date("2024-03-10T07:30Z"));
    expect(schema.parse("2024-11-03T01:30")).toEqual(new Date("2024-11-03T05:30Z"));
    expect(schema.safeParse("2024-03-10T02:30").success).toBe(false);
    expect(formatDateTime(new Date("2024-01-01T02:00Z"))).toBe("Dec 31, 2023, 21:00 New York time");
    expect(formatDate("2024-01-01")).toBe("Jan 1, 2024");
  }));
