// Applies work to the person's checkout. Where the server may not do that, it shows the command.
import { asProblem, get, path, post } from "../api/client";
import type { ApplyState, Job } from "../api/job";
import type { Review } from "../api/review";
import { copyText } from "../lib/browser";
import { inNamespace } from "../lib/command";
import { refresh } from "../lib/refresh";
import { count } from "../lib/text";
import { unsentRemarks } from "../review/unsent";
import { ask, say, type Question } from "../ui/dialog";

interface Terms {
  commit?: boolean;
  unchecked?: boolean;
  drop_lines?: boolean;
}

export function inTerminal(title: string, command: string): Question {
  return {
    title: `${title} in your terminal`, text: "This server does not change your checkout. Run the command there.", confirm: "Copy it", command: () => command,
    act: () => copyText(inNamespace(command)).then(() => "Copied"),
  };
}

const branchFor = async (run: string): Promise<string | null> => (await get<Review>(path`/v1/runs/${run}/review`)).apply_to;

export const applyRun = async (run: string, branch: string, terms: Terms): Promise<string> =>
  (await post<{ apply: ApplyState }>(path`/v1/runs/${run}/apply`, { branch, unchecked: false, ...terms })).apply.text;

export async function applyJob(job: Job, terms: Terms = {}): Promise<void> {
  const unsent = terms.commit === false ? 0 : (await unsentRemarks(job.work ?? job.run)).length;
  if (unsent === 0) return applyWork(job, terms);
  ask({
    title: `Apply ${job.id} as it is?`, text: `The author has not been sent ${count(unsent, "comment")} on its lines.`, confirm: "Apply",
    act: () => {
      applyWork(job, terms).then(refresh, (error: unknown) => say(`${asProblem(error).message}. ${asProblem(error).hint}`, true));
      return Promise.resolve("");
    },
  });
}

async function applyWork(job: Job, terms: Terms): Promise<void> {
  const run = job.work ?? job.run;
  const branch = await branchFor(run);
  if (branch === null) {
    ask(inTerminal(`Apply ${job.id}`, `ez apply ${run}`));
    return;
  }
  try {
    const result = await applyRun(run, branch, terms);
    if (terms.commit === false || location.pathname === "/waiting") say(result); // otherwise the job shows it
  } catch (error) {
    const { message, hint } = asProblem(error);
    // Every refusal has the same code; its hint names the option that overrides it.
    if (terms.unchecked || !hint.includes("--unchecked")) throw error;
    ask({
      title: `Apply ${job.id} unchecked?`, text: `It was not applied, because ${message}.`, confirm: "Apply anyway", danger: true,
      act: () => applyRun(run, branch, { ...terms, unchecked: true }),
    });
  }
}

// Those of `shown` that are still ready, in the repository of `job`. Returns the notes about those that were left out.
export async function applyAll(job: Job, shown: Job[]): Promise<string[]> {
  const branch = await branchFor(job.work ?? job.run);
  if (branch !== null) return (await post<{ notes: string[] }>("/v1/applies", { repository: job.repository, branch, only: shown.map(({ run }) => run) })).notes;
  ask(inTerminal("Apply the jobs", "ez apply --all"));
  return [];
}

export async function undoApply(job: Job): Promise<void> {
  if (await branchFor(job.run) === null) ask(inTerminal(`Undo ${job.id}`, `ez undo ${job.id}`));
  else say((await post<{ text: string }>(path`/v1/runs/${job.run}/undo`)).text);
}
