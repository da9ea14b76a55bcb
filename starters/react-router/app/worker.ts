import { setTimeout } from "node:timers/promises";
import { env } from "~/lib/env.server";
import { report } from "~/lib/errors.server";
import { runDueJobs, runJob } from "~/lib/jobs.server";
import { sendNextMail } from "~/lib/mail-sender.server";

const stop = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => stop.abort());

/** Repeats a step until the worker stops, and pauses whenever the step finds no work or fails. */
async function repeat(step: () => Promise<unknown>, pauseMs: number): Promise<void> {
  while (!stop.signal.aborted) {
    const worked = await step().catch((error) => report(error, "Worker"));
    if (!worked) await setTimeout(pauseMs, null, { signal: stop.signal }).catch(() => {});
  }
}

// With the name of a job, the worker runs that job once.
if (process.argv[2]) await runJob(process.argv[2]);
else {
  console.log(env.SMTP_URL ? "Worker started" : "Worker started. SMTP_URL is not set, so mail stays in the queue.");
  await Promise.all([repeat(sendNextMail, 2_000), repeat(runDueJobs, 20_000)]);
}
