const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

export function duration(ms: number): string {
  if (ms < 1000) return `${Math.max(0, Math.round(ms))} ms`;
  if (ms < 10 * SECOND) return `${(ms / SECOND).toFixed(1)} s`;
  if (ms < MINUTE) return `${Math.floor(ms / SECOND)} s`;
  const said = (unit: number, name: string, part: number, part_name: string): string => {
    const rest = Math.floor((ms % unit) / part);
    return `${Math.floor(ms / unit)} ${name}${rest === 0 ? "" : ` ${rest} ${part_name}`}`;
  };
  if (ms < HOUR) return said(MINUTE, "min", SECOND, "s");
  return ms < DAY ? said(HOUR, "h", MINUTE, "min") : said(DAY, "d", HOUR, "h");
}

export function ago(then: number, now: number): string {
  const passed = now - then;
  const far = Math.abs(passed);
  const said = (value: number, unit: string): string => (passed >= 0 ? `${value} ${unit} ago` : `in ${value} ${unit}`);
  if (far < 5 * SECOND) return "now";
  if (far < MINUTE) return said(Math.floor(far / SECOND), "s");
  if (far < HOUR) return said(Math.floor(far / MINUTE), "min");
  if (far < DAY) return said(Math.floor(far / HOUR), "h");
  if (far < 14 * DAY) return said(Math.floor(far / DAY), "d");
  return new Date(then).toLocaleDateString("en", { day: "numeric", month: "short", year: "numeric" });
}

export function exact(time: string): string {
  return new Date(time).toLocaleString("en", { dateStyle: "medium", timeStyle: "long" });
}

// The server's sentences, with their times in the reader's zone.
export const withLocalTimes = (text: string): string => text.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, (at) => (Number.isNaN(Date.parse(at)) ? at : exact(at)));

export function startOfToday(): string {
  const now = new Date();
  return new Date(now.getFullYear(), now.getMonth(), now.getDate()).toISOString().replace(/\.\d+Z$/, "Z");
}
