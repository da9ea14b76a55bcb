// Lists that are longer than one answer.
import { get, type Query } from "./client";
import type { Page } from "./types";

const LONGEST_PAGE = 500;

// The first `most` entries; `next_cursor` is null when they are all.
export async function getPages<T>(target: string, query: Query, most: number, signal: AbortSignal): Promise<Page<T>> {
  const all: Page<T> = { items: [], next_cursor: "" };
  while (all.next_cursor !== null && all.items.length < most) {
    const found = await get<Page<T>>(target, { ...query, limit: Math.min(LONGEST_PAGE, most - all.items.length), cursor: all.next_cursor }, signal);
    all.items.push(...found.items);
    all.next_cursor = found.next_cursor;
  }
  return all;
}
