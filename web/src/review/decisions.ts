// What a person can do with reviewed work: apply it, open a pull request, send it back or discard it.
import { asProblem, get, path, post, Problem } from "../api/client";
import type { Review } from "../api/review";
import type { FullRun, PullRequest, Run } from "../api/types";
import { applyRun, inTerminal } from "../job/apply";
import { shell } from "../lib/text";
import { isOver, type Action } from "../run/actions";
import { isMirrored } from "../run/branches";
import { say, type Question } from "../ui/dialog";

const MERGE_POLL_MS = 500;

// It may be called again after a failure.
function approver(run: Run, review: Review): () => Promise<void> {
  const left = new Set(review.waiting);
  return async () => {
    for (const task of left) {
      await post(path`/v1/runs/${run.id}/tasks/${task}/approve`);
      left.delete(task);
    }
  };
}

async function untilSucceeded(id: string, signal: AbortSignal): Promise<void> {
  for (;;) {
    const { state, waiting_for_person } = await get<Run>(path`/v1/runs/${id}`, { tasks: "false" }, signal);
    if (state === "succeeded") return;
    if (state !== "running" || waiting_for_person) throw new Problem(409, "WRONG_STATE", `The work is approved, but ${id} has stopped without success. Its page says why.`, "");
    await new Promise((resolve) => setTimeout(resolve, MERGE_POLL_MS));
  }
}

function afterApproval(run: Run, review: Review, question: Question): Question {
  if (review.waiting.length === 0) return question;
  const approve = approver(run, review);
  return {
    ...question,
    text: `This approves the flagged changes, and waits for their merge and its check. ${question.text ?? ""}`,
    confirm: `Approve and ${question.confirm.toLowerCase()}`,
    act: async (comment, chosen, signal) => {
      await approve();
      await untilSucceeded(run.id, signal);
      return question.act(comment, chosen, signal);
    },
  };
}

function approval(run: Run, review: Review): Question {
  const approve = approver(run, review);
  return {
    title: `Approve ${review.waiting.join(", ")}?`, text: "The work is merged into the run's branch, and the run goes on.", confirm: "Approve",
    act: () => approve().then(() => "The work is approved"),
  };
}

function applying(run: Run, { apply_to: branch, verdict, job }: Review): Question {
  if (branch === null) return inTerminal(`Apply ${run.id}`, `ez ${isMirrored(run) ? "fetch" : "apply"} ${run.id}`);
  const unchecked = verdict?.outcome === "not_checked";
  // A job's page has the way on, which the dialog would cover.
  const refused = (error: unknown): string => {
    if (!job) throw error;
    say(asProblem(error).message, true);
    return "";
  };
  return {
    title: `Apply the work to ${branch}?`, text: `${unchecked ? "Nothing has checked it. " : ""}The branch ${branch} in ${run.repository ?? ""} gets the work.`, confirm: "Apply",
    command: () => `ez apply ${job?.id ?? run.id}${unchecked ? " --unchecked" : ""}`, act: () => applyRun(run.id, branch, { unchecked }).catch(refused),
  };
}

// A finished run does not record its pull requests, so only this answer has them.
function publishing(run: Run, opened: (requests: PullRequest[]) => void): Question {
  return {
    title: `Open a pull request for ${run.id}?`, text: "The run's branch is pushed to the forge.", confirm: "Open it", command: () => `ez pr ${run.id}`,
    act: async () => {
      const { requests } = await post<{ requests: PullRequest[] }>(path`/v1/runs/${run.id}/pull-requests`);
      opened(requests);
      return requests.length > 0 ? `Opened ${requests.map(({ number }) => `#${number}`).join(", ")}` : "No pull request was opened";
    },
  };
}

function discarding(run: Run): Question {
  const common = { title: `Discard the work of ${run.id}?`, confirm: "Discard", danger: true };
  if (!isOver(run.state)) {
    return {
      ...common, text: "The whole run is cancelled. Your checkout stays as it is.", command: () => `ez cancel ${run.id}`,
      act: () => post(path`/v1/runs/${run.id}/cancel`).then(() => `${run.id} is cancelled`),
    };
  }
  return {
    ...common, text: `The branch ${run.branch ?? ""} is deleted.`, steps: [{ text: "To get it back", command: `git branch ${shell(run.branch ?? "")} ${run.head ?? ""}` }],
    act: () => post(path`/v1/runs/${run.id}/discard`).then(() => `${run.id} is discarded`),
  };
}

export function acceptances(run: FullRun, review: Review, opened: (requests: PullRequest[]) => void): Action[] {
  const may = (name: string): boolean => review.actions.includes(name);
  // Work that is still to come has not been seen, so it is not applied along with an approval.
  const goesOn = review.waiting.length > 0 && (review.kind === "goal" || run.tasks.some(({ id, state }) => !isOver(state) && state !== "skipped" && !review.waiting.includes(id)));
  const all: [boolean, Action][] = [
    [goesOn && (may("apply") || may("pull_request")), { name: "Approve", key: "a", needs: "approve", icon: "check", kind: "main", question: approval(run, review) }],
    [!goesOn && may("apply"), { name: "Apply", key: "a", needs: "approve", icon: "check", kind: "main", question: afterApproval(run, review, applying(run, review)) }],
    [!goesOn && may("pull_request"), { name: "Pull request", key: "p", needs: "pull_request", icon: "branch", kind: "plain", question: afterApproval(run, review, publishing(run, opened)) }],
  ];
  return all.flatMap(([offered, action]) => (offered ? [action] : []));
}

export function reviewDecisions(run: FullRun, review: Review, sendBack: Question, opened: (requests: PullRequest[]) => void): Action[] {
  const refusals: Record<string, Action> = {
    send_back: { name: "Send back", key: "c", needs: "retry", icon: "comment", kind: "plain", question: sendBack },
    discard: { name: "Discard", key: "d", needs: "discard", icon: "cross", kind: "danger", question: discarding(run) },
  };
  return [...acceptances(run, review, opened), ...review.actions.flatMap((name) => refusals[name] ?? [])];
}
