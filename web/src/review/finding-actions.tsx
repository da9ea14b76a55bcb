// What a person can do with a finding of `ez review`: have it fixed, or dismiss it.
import { createContext } from "preact";
import { useContext } from "preact/hooks";
import { path, post } from "../api/client";
import type { Review, WorkFinding } from "../api/review";
import type { Run } from "../api/types";
import { startJob } from "../job/start";
import { newKey } from "../lib/browser";
import { Button } from "../ui/basics";
import { ask, type Question } from "../ui/dialog";

interface Reviewed {
  run: Run;
  review: Review;
  fixing?: string | undefined; // the key of a finding that has a fix already
  again: () => void; // reads the review anew
}
export const ReviewedContext = createContext<Reviewed | undefined>(undefined);

function fixing({ run }: Reviewed, finding: WorkFinding, number: number): Question {
  const key = newKey();
  return {
    title: `Have finding ${number} fixed?`, confirm: "Fix it", command: () => `ez review ${run.id} --fix ${finding.key ?? ""}`,
    text: `An agent works on a branch of its own${finding.probe ? ", and keeps the case as a test" : ""}. Your checkout stays as it is until you apply the work.`,
    act: async () => {
      const { notes = [] } = await startJob({ repository: run.repository, fixes: finding.key, of_run: run.id }, key);
      return ["An agent is fixing it", ...notes].join(". ");
    },
  };
}

function dismissing({ run, again }: Reviewed, key: string, number: number, dismissed: boolean): Question {
  const verb = dismissed ? "Dismiss" : "Restore";
  return {
    title: `${verb} finding ${number}?`, confirm: verb, command: () => `ez review ${run.id} --${verb.toLowerCase()} ${key}`,
    text: dismissed ? "Later reviews in this repository leave it out." : "Later reviews show it again.",
    act: async () => {
      await post(path`/v1/runs/${run.id}/dismissals`, { key, dismissed });
      again();
      return dismissed ? "The finding is dismissed" : "The finding is restored";
    },
  };
}

export function FindingActions({ finding, number }: { finding: WorkFinding; number: number }) {
  const reviewed = useContext(ReviewedContext);
  const { key } = finding;
  if (!reviewed || key === undefined) return null;
  const may = (action: string): boolean => reviewed.review.finding_actions?.includes(action) ?? false;
  const isDismissed = reviewed.review.dismissed?.includes(key) ?? false;
  return (
    <div class="decide">
      {may("fix") && !isDismissed && reviewed.fixing !== key && <Button onClick={() => ask(fixing(reviewed, finding, number))}>Fix</Button>}
      {may("dismiss") && !finding.kind.endsWith("_failed") && (
        <Button onClick={() => ask(dismissing(reviewed, key, number, !isDismissed))}>{isDismissed ? "Restore" : "Dismiss"}</Button>
      )}
      {isDismissed && <span class="badge">dismissed</span>}
    </div>
  );
}
