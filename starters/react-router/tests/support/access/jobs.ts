import { runJob } from "~/lib/jobs.server";
import { restore, type Snapshot, snapshot } from "../database";
import { mails } from "../index";
import { type Cast, mentions, without } from "./cast";

// Today, around the dates that factories make, and long after them. Together they cover each day of the week.
const DAYS = [0, 6, 8, 9, 10, 11, 40];

/** Returns how a job mixes the records of two customers, as sentences. */
export async function checkJob({ rows, ours, theirs }: Cast, name: string): Promise<string[]> {
  for (const days of DAYS) {
    const now = new Date(Date.now() + days * 86_400_000);
    const ourMailWith = async (start: Snapshot) => {
      await restore(start);
      await runJob(name, now);
      return (await mails())
        .filter(({ to }) => mentions(to, ours))
        .map(({ subject, text }) => `${subject}: ${text}`)
        .sort()
        .join("\n");
    };
    const mail = await ourMailWith(rows);
    const mixed = (await snapshot()).find(({ row }) => mentions(row, ours) && mentions(row, theirs));
    if (mixed) return [`It mixes two customers' data in ${mixed.table}: ${mixed.row}`];
    if (mail && mail !== (await ourMailWith(without(rows, theirs))) && mail === (await ourMailWith(rows)))
      return [`Its mail depends on another customer's rows: ${mail}`];
  }
  return [];
}
