import { randomBytes } from "node:crypto";
import type { BuildExtraConfigColumns } from "drizzle-orm";
import {
  type AnyPgColumn,
  bigint,
  type PgColumnBuilderBase,
  type PgTableExtraConfigValue,
  text,
  timestamp,
  uuid,
} from "drizzle-orm/pg-core";

export type Columns = Record<string, PgColumnBuilderBase>;
export type Constraints<C extends Columns> = (
  table: BuildExtraConfigColumns<string, C, "pg">,
) => PgTableExtraConfigValue[];

export const instant = () => timestamp({ withTimezone: true });

/** An amount in the currency's smallest unit, such as cents. */
export const money = () => bigint({ mode: "number" });

export const record = () => ({ id: uuid().primaryKey().defaultRandom(), createdAt: instant().notNull().defaultNow() });

/** A required reference. The row is deleted with its parent, unless `onDelete` is "no action". */
export const ref = (parent: { id: AnyPgColumn }, onDelete: "cascade" | "no action" = "cascade") =>
  uuid()
    .notNull()
    .references(() => parent.id, { onDelete });

export const optionalRef = (parent: { id: AnyPgColumn }) =>
  uuid().references(() => parent.id, { onDelete: "set null" });

/** A random token for a secret link. */
export const secret = () =>
  text()
    .notNull()
    .unique()
    .$defaultFn(() => randomBytes(24).toString("base64url"));
