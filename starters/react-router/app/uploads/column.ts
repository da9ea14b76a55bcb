import { customType } from "drizzle-orm/pg-core";

/** `upload` is the file's name in the storage. */
export type Upload = { upload: string; name: string; size: number };

export const file = customType<{ data: Upload }>({
  dataType: () => "jsonb",
  toDriver: (value) => JSON.stringify(value),
});
