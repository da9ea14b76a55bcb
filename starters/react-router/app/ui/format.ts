// A fixed locale and time zone give the same text on the server and in the browser.
const day = new Intl.DateTimeFormat("en-US", { dateStyle: "medium", timeZone: "UTC" });

export const formatDate = (date: Date | string | null): string => (date ? day.format(new Date(date)) : "");

export const formatDateTime = (date: Date | null): string =>
  date ? `${formatDate(date)}, ${date.toISOString().slice(11, 16)} UTC` : "";

export const formatMoney = (cents: number, currency = "USD"): string =>
  (cents / 100).toLocaleString("en-US", { style: "currency", currency });

/** Turns `dueDate` and `due_date` into "Due date". */
export function humanize(name: string): string {
  const words = name.replace(/(?<=[a-z])[A-Z](?![A-Z])/g, (letter) => ` ${letter.toLowerCase()}`).replaceAll("_", " ");
  return words.charAt(0).toUpperCase() + words.slice(1);
}
