import { randomBytes, randomUUID } from "node:crypto";
import { and, eq, getTableColumns, getTableName, max } from "drizzle-orm";
import { getTableConfig, type PgColumn, type PgTable } from "drizzle-orm/pg-core";
import { db } from "~/db/client.server";
// starter:begin uploads
import { store } from "~/uploads/storage.server";
// starter:end uploads
import type { Factory, Given, Row } from "./factory";

const files = import.meta.glob<Record<string, Factory>>("../factories/*.ts", { eager: true });

export const factories: Record<string, Factory> = {};
for (const [name, factory] of Object.values(files).flatMap(Object.entries)) {
  if (name in factories) throw new Error(`There are two factories named ${name}.`);
  factories[name] = factory;
}

let serial = 0;

const isFile = (column: PgColumn) => column.dataType === "custom" && column.getSQLType() === "jsonb";

/** For a number that is unique, alone or with other columns: one more than the highest that it could collide with. */
async function unusedNumber(column: PgColumn, values: Record<string, unknown>): Promise<number | undefined> {
  if (column.dataType !== "number") return;
  const { uniqueConstraints, indexes } = getTableConfig(column.table);
  const groups = [...uniqueConstraints, ...indexes.map(({ config }) => config).filter(({ unique }) => unique)]
    .map(({ columns }) => columns.map((one) => (one as PgColumn).name))
    .concat(column.isUnique ? [[column.name]] : [])
    .filter((names) => names.includes(column.name));
  if (groups.length === 0) return;
  const same = Object.entries(getTableColumns(column.table))
    .filter(([key, { name }]) => values[key] != null && groups.every((names) => names.includes(name)))
    .map(([key, other]) => eq(other, values[key]));
  const [{ highest }] = await db
    .select({ highest: max(column) })
    .from(column.table)
    .where(and(...same));
  return Number(highest ?? 0) + 1;
}

/** One customer's rows. A new row refers to the latest row of each parent table, which is made if there is none. */
export class World {
  constructor(
    /** Occurs in every generated text, which shows whose text a page displays. */
    readonly mark = `z${randomBytes(3).toString("hex")}`,
    readonly latest = new Map<PgTable, Record<string, unknown>>(),
    readonly tableOfId = new Map<string, PgTable>(),
  ) {}

  fork(): World {
    return new World(this.mark, new Map(this.latest), this.tableOfId);
  }

  async one<T extends PgTable>(table: T): Promise<Row<T>> {
    return (this.latest.get(table) as Row<T>) ?? this.make(table);
  }

  async make<T extends PgTable>(
    table: T,
    given: Given<T> = {},
    factory = Object.values(factories).find((one) => one.table === table),
  ): Promise<Row<T>> {
    const defaults = typeof factory?.defaults === "function" ? await factory.defaults(this) : factory?.defaults;
    const values: Record<string, unknown> = { ...defaults, ...given };
    for (const [key, column] of Object.entries(getTableColumns(table as PgTable))) {
      const needed = (this.fills(column) || key === factory?.param) && !column.hasDefault && !column.generated;
      if (needed && values[key] === undefined)
        values[key] =
          (await this.parent(table, column)) ??
          (await unusedNumber(column, values)) ??
          (await this.sample(key, column));
    }
    const [row] = await db
      .insert(table as PgTable)
      .values(values)
      .returning()
      .catch((error) => {
        throw new Error(
          `Cannot make a row of ${getTableName(table)}: ${error.cause?.message ?? error}. Give its factory valid defaults.`,
        );
      });
    this.latest.set(table, row);
    if (typeof row.id === "string") this.tableOfId.set(row.id, table);
    return row as Row<T>;
  }

  private async parent(table: PgTable, column: PgColumn) {
    const references = getTableConfig(table).foreignKeys.map((key) => key.reference());
    const reference = references.find(({ columns }) => columns[0].name === column.name);
    return reference && (await this.one(reference.foreignTable))[reference.foreignColumns[0].name];
  }

  protected fills(column: PgColumn): boolean {
    return column.notNull || isFile(column);
  }

  protected sample(key: string, column: PgColumn): unknown {
    const type = column.getSQLType();
    const text = `${this.mark}-${++serial}`;
    // Later columns get later dates, so that an end follows its start.
    const date = new Date(Date.now() + 7 * 86_400_000 + serial * 3_600_000);
    if (column.enumValues?.length) return column.enumValues[0];
    // starter:begin uploads
    if (isFile(column)) return store(new File([text], "sample.txt"));
    // starter:end uploads
    if (type === "uuid") return randomUUID();
    if (column.dataType === "date") return date;
    if (/^(date|timestamp)/.test(type)) return date.toISOString();
    if (type.startsWith("time")) return "09:00";
    if (type.startsWith("numeric")) return "1";
    if (column.dataType !== "string") return { boolean: false, json: {}, array: [] }[column.dataType as string] ?? 1;
    if (/email/i.test(key)) return `${text}@example.org`;
    if (/url/i.test(key)) return `https://example.org/${text}`;
    return `${key.toLowerCase()}-${text}`.slice(-Number(type.match(/\d+/)?.[0] ?? 200));
  }
}
