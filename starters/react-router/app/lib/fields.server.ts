import type { SQL } from "drizzle-orm";
import type { PgColumn } from "drizzle-orm/pg-core";
import { z } from "zod";
import type { FieldView, Option } from "~/ui/form";
import { fromLocal, humanize, toLocal, zoneName } from "~/ui/format";
import { decimalsOf, times } from "~/ui/money";
import { region } from "~/ui/region";
// starter:begin uploads
import { store } from "~/uploads/storage.server";
// starter:end uploads
import type { Lister, Owned } from "./scope.server";

type Definition<T> = {
  view: Partial<FieldView>;
  /** The part of the view that depends on the request's time zone or currency. */
  regional?: () => Partial<FieldView>;
  /** Parses the submitted text, unless it is blank. */
  schema: z.ZodType<T>;
  /** The value of a blank field. Without it, the field is required. */
  blank?: { value: T };
  options?: (list: Lister) => Promise<Option[]>;
  show?: (value: never) => string;
};

export class Field<T> {
  constructor(readonly definition: Definition<T>) {}

  label(label: string): Field<T> {
    return this.with({ label });
  }

  help(help: string): Field<T> {
    return this.with({ help });
  }

  /** Allows a blank field, which gives null or the fallback. */
  optional(): Field<T | null>;
  optional(fallback: T): Field<T>;
  optional(fallback: T | null = null): Field<T | null> {
    return new Field<T | null>({ ...this.definition, blank: { value: fallback } });
  }

  check(test: (value: NonNullable<T>) => boolean, message: string): Field<T> {
    return new Field({ ...this.definition, schema: this.definition.schema.refine((value) => test(value!), message) });
  }

  private with(view: Partial<FieldView>): Field<T> {
    return new Field({ ...this.definition, view: { ...this.definition.view, ...view } });
  }
}

const input = <T>(type: string, schema: z.ZodType<T>, view: Partial<FieldView> = {}, show?: (value: T) => string) =>
  new Field({ view: { type, ...view }, schema, show });

const upTo = (max: number) => z.string().max(max, `Use at most ${max} characters.`);

const between = (min: number, max: number) =>
  z.coerce.number<string>("Enter a number.").min(min, `Enter at least ${min}.`).max(max, `Enter at most ${max}.`);

const inCommonEra = (value: string): boolean => !value.startsWith("0000");

/** A select. The form accepts only values that are among its options. */
export const choice = <T extends string>(options: (list: Lister) => Promise<Option[]>) =>
  new Field({ view: { type: "select" }, schema: z.custom<T>(), options });

export const f = {
  /** Any input type, with a zod schema that parses its text. */
  input,
  text: (max = 200) => input("text", upTo(max)),
  textarea: (max = 10_000) => input("textarea", upTo(max)),
  hidden: () => input("hidden", upTo(200)),
  email: () =>
    input("email", upTo(254).toLowerCase().pipe(z.email("Enter an email address.")), { autoComplete: "email" }),
  url: () =>
    input(
      "url",
      upTo(2_000).pipe(z.url({ protocol: /^https?$/, error: "Enter an address that starts with https://." })),
    ),
  password: (autoComplete = "current-password") => input("password", upTo(128), { autoComplete }),
  integer: (min = 0, max = 1_000_000_000) =>
    input("number", between(min, max).int("Enter a whole number."), { min, max }),
  number: (min = 0, max = 1_000_000_000) => input("number", between(min, max), { min, max, step: "any" }),
  /** Entered as 12.50, and given in the currency's smallest unit: 1250. */
  money: (min = 0, max = 20_000_000) =>
    new Field({
      view: { type: "number", min, max },
      regional: () => ({ step: (10 ** -decimalsOf()).toFixed(decimalsOf()), help: `In ${region.get().currency}.` }),
      schema: between(min, max)
        .refine((amount) => Number(amount.toFixed(decimalsOf())) === amount, {
          error: () => `Use ${["no", "", "at most two", "at most three"][decimalsOf()]} decimals.`,
        })
        .transform((amount) => times(10 ** decimalsOf(), amount)),
      show: (amount: number) => (amount / 10 ** decimalsOf()).toFixed(decimalsOf()),
    }),
  // starter:begin uploads
  file: (extensions: string[] = [], maxMegabytes = 8) =>
    input(
      "file",
      z
        .file("Choose a file.")
        .min(1, "This file is empty.")
        .max(maxMegabytes * 1_000_000, `Choose a file of at most ${maxMegabytes} MB.`)
        .refine(
          ({ name }) => extensions.length === 0 || extensions.some((one) => name.toLowerCase().endsWith(one)),
          `Choose a file that ends in ${extensions.join(" or ")}.`,
        )
        .transform((file) => store(file as File)),
      { accept: extensions.join(",") },
      ({ name }) => name,
    ),
  // starter:end uploads
  date: () => input("date", z.iso.date("Enter a date.").refine(inCommonEra, "Enter a date.")),
  dateTime: () =>
    new Field({
      view: { type: "datetime-local" },
      regional: () => ({ help: `In ${zoneName()}.` }),
      schema: z.iso
        .datetime({ local: true, abort: true, error: "Enter a date and a time." })
        .refine(inCommonEra, "Enter a date.")
        .refine((value) => value.startsWith(toLocal(fromLocal(value))), "The clocks skip this time.")
        .transform((value) => fromLocal(value)),
      show: toLocal,
    }),
  checkbox: () =>
    input(
      "checkbox",
      z.string().transform((): boolean => true),
      {},
      (on) => (on ? "on" : ""),
    ).optional(false),
  select: <const T extends string>(options: readonly (T | { value: T; label: string })[]) =>
    choice<T>(async () =>
      options.map((option) => (typeof option === "string" ? { value: option, label: humanize(option) } : option)),
    ),
  /** The id of one of the rows that `c.list` gives, shown by the column `label`. */
  record: <T extends Owned>(table: T, label: keyof T["$inferSelect"] & string, where?: SQL) =>
    choice(async (list) => {
      const rows = await list(table, { where, orderBy: table[label as keyof T] as PgColumn });
      return rows.map((row) => ({ value: String(row.id), label: String(row[label]) }));
    }),
};
