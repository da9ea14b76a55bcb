// The buttons of a job's page: its own actions, and the decisions that its run waits for.
import { useState } from "preact/hooks";
import type { RunRights } from "../account/rights";
import type { Job } from "../api/job";
import type { Review } from "../api/review";
import type { Awaited, FullRun, PullRequest } from "../api/types";
import { conflictKind } from "../review/conflict-kind";
import { acceptances } from "../review/decisions";
import { decisions, perform, runActions, type Action } from "../run/actions";
import { isMirrored } from "../run/branches";
import { failedItsCheck } from "../run/headline";
import { PreviewButton } from "../run/preview";
import { Button } from "../ui/basics";
import { Outside } from "../ui/markdown";
import { useOffer } from "../ui/offers";
import { jobActions, replying, useSend } from "./actions";
import { applyJob } from "./apply";
import { MESSAGE_BOX } from "./conversation";

// A stopped job continues with a decision, a larger budget or another attempt.
function waysToContinue(job: Job, run: FullRun, review: Review, awaited: Awaited[], may: RunRights): Action[] {
  if (job.question !== undefined || review.waiting.length > 0) return [];
  const stopped = run.state === "paused" || run.state === "cancelled" || (run.state === "failed" && job.status === "failed");
  const [item] = awaited;
  if (item && item.kind !== "question") {
    return decisions(item.run, item.task, item.kind === "conflict" ? conflictKind(item.error) : item.kind, item.message).filter(({ needs }) => item.actions.includes(needs));
  }
  // A retry would begin without the author's edits.
  if (stopped && job.actions.includes("reply") && run.tasks.some(failedItsCheck)) {
    const question = { ...replying(job, { answers: false }), text: "The author keeps its edits, and is told what has failed.", given: "Try again." };
    return may("retry") ? [{ name: "Retry", needs: "retry", icon: "again", kind: "main", question }] : [];
  }
  return stopped ? runActions(run).filter(({ needs }) => needs !== "cancel" && needs !== "start" && may(needs)) : [];
}

export function JobButtons({ job, run, review, awaited, may }: { job: Job; run: FullRun; review: Review; awaited: Awaited[]; may: RunRights }) {
  const [opened, setOpened] = useState<PullRequest[]>([]);
  const { busy, send } = useSend();
  const own = jobActions(job, send).filter(({ needs }) => may(needs));
  const tryDraft = (): void => send(() => applyJob(job, { commit: false, unchecked: true }));
  const draft: Action = { name: "Try in my files", needs: "discard", icon: "download", kind: "plain", open: tryDraft };
  const actions = [
    ...(!job.tried && review.draft && review.files.length > 0 && review.apply_to !== null ? [draft] : []),
    ...own.filter(({ key }) => key === "a"),
    ...acceptances(run, review, setOpened).filter(({ key }) => key !== "a" || review.waiting.length > 0 || isMirrored(run)),
    ...waysToContinue(job, run, review, awaited, may),
    ...own.filter(({ key }) => key !== "a" && key !== "r"),
  ];
  const toBox: Action = { name: "Reply", key: "r", needs: "retry", icon: "comment", kind: "plain", open: () => document.getElementById(MESSAGE_BOX)?.focus() };
  useOffer(job.id, own.some(({ key }) => key === "r") ? [...actions, toBox] : actions);
  return (
    <div class="decide">
      {actions.map((action) => (
        <Button key={action.name} kind={action.kind} icon={action.icon} hotkey={action.key ?? ""} disabled={busy} onClick={() => perform(action)}>
          {action.name}{action.key && <kbd aria-hidden="true">{action.key}</kbd>}
        </Button>
      ))}
      {review.has_product && <PreviewButton run={run.id} />}
      {opened.map(({ url, number }) => <p key={url}><Outside to={url}>PR #{number}</Outside></p>)}
    </div>
  );
}
