import { f } from "~/lib/fields.server";
import { forms } from "~/lib/form.server";
import { expect, test } from "./support";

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
