import { tzOffset } from "@date-fns/tz";
import { region } from "./region";

export { formatMoney, times } from "./money";

// A fixed locale gives the same text on the server and in the browser.
const day = new Intl.DateTimeFormat("en-US", { dateStyle: "medium", timeZone: "UTC" });

const offsetMs = (time: number): number => tzOffset(region.get().timeZone, new Date(time)) * 60_000;

/** The local time of an instant, as "2030-01-31T09:30". */
export const toLocal = (date: Date): string => new Date(+date + offsetMs(+date)).toISOString().slice(0, 16);

/** The instant of a local time. When clocks change, a repeated time means the first, and a skipped one moves forward. */
export function fromLocal(local: string): Date {
  const time = Date.parse(local.replace(/Z?$/, "Z"));
  const candidates = [-86_400_000, 86_400_000].map((shift) => time - offsetMs(time + shift));
  return new Date(candidates.find((one) => one + offsetMs(one) === time) ?? candidates[0]);
}

export const today = (now = new Date()): string => toLocal(now).slice(0, 10);

export function formatDate(date: Date | string | null): string {
  if (!date) return "";
  const isDay = typeof date === "string" && date.length === 10;
  return day.format(new Date(isDay ? date : today(new Date(date))));
}

export const formatDateTime = (date: Date | null): string =>
  date ? `${formatDate(date)}, ${toLocal(date).slice(11)} ${zoneName()}` : "";

/** Such as "UTC" or "New York time". */
export const zoneName = (): string =>
  region
    .get()
    .timeZone.replace(/.*\/(.*)/, "$1 time")
    .replaceAll("_", " ");

/** Turns `dueDate` and `due_date` into "Due date". */
export function humanize(name: string): string {
  const words = name.replace(/(?<=[a-z])[A-Z](?![A-Z])/g, (letter) => ` ${letter.toLowerCase()}`).replaceAll("_", " ");
  return words.charAt(0).toUpperCase() + words.slice(1);
}
