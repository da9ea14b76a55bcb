// Where in a diff each finding is shown.
import type { Place, ReviewFile, WorkFinding } from "../api/review";
import type { Row } from "./diff";

const MOST_REPLACED = 8; // removed rows that stay together with those that replace them

export interface Pin {
  id: string; // of its element
  number: number; // of the finding, from 1
  finding: WorkFinding;
  place: Place | undefined;
  file: ReviewFile | undefined; // none: the diff does not have it
}

export function pinsOf(findings: WorkFinding[], files: ReviewFile[]): Pin[] {
  return findings.flatMap((finding, index) => {
    const exact = finding.locations.filter((place) => place.line !== undefined || !finding.locations.some((other) => other.file === place.file && other.line));
    return (exact.length > 0 ? exact : [undefined]).map((place, at) => {
      const named = files.filter((file) => file.path === place?.file || file.old_path === place?.file);
      const file = named.find((one) => one.task === finding.task) ?? named[0];
      return { id: `finding-${index + 1}${at > 0 ? `-${at}` : ""}`, number: index + 1, finding, place, file };
    }).filter((pin, at) => at === 0 || pin.file);
  });
}

// The rows that it is about. A deleted test has no line in the work, so its name finds it.
export function rowsAt({ finding, place }: Pin, rows: Row[]): Row[] {
  const name = finding.tests[0]?.split("::").at(-1)?.replace(/\[.*/, "") ?? "";
  const whole = new RegExp(`(?<!\\w)${name.replace(/[^\w\s]/g, "\\$&")}(?!\\w)`);
  const [named, ...others] = name === "" ? [] : rows.filter((row) => row.kind !== "hunk" && whole.test(row.text));
  if (named?.kind === "removed" && others.length === 0) return [named];
  const first = place?.line;
  if (first === undefined) return [];
  const own = rows.filter((row) => row.new >= first && row.new <= (place?.end_line ?? first));
  if (own[0]?.kind !== "added") return own;
  const above = rows.slice(0, rows.indexOf(own[0]));
  const replaced = above.slice(above.findLastIndex((row) => row.kind !== "removed") + 1);
  return replaced.length <= MOST_REPLACED ? [...replaced, ...own] : own;
}
