// One action for each that the server lists for a job. Those that can be taken back ask no question.
import { useRef, useState } from "preact/hooks";
import { asProblem, get, path, post } from "../api/client";
import type { Job } from "../api/job";
import { refresh } from "../lib/refresh";
import { count } from "../lib/text";
import { markSent, messageOf, unsentRemarks } from "../review/unsent";
import type { Action } from "../run/actions";
import { say, type Question } from "../ui/dialog";
import { applyJob, undoApply } from "./apply";

const TAKEN_AS = { message: "The author gets your message.", answer: "The author has your answer.", follow_up: "The author continues with your message." };

export type Send = (request: () => Promise<unknown>) => void;

// One request at a time: a second Undo would take back an earlier apply.
export function useSend(): { busy: boolean; send: Send } {
  const [busy, setBusy] = useState(false);
  const pending = useRef(false);
  const send: Send = (request) => {
    if (pending.current) return;
    setBusy(pending.current = true);
    request().catch((error: unknown) => say(`${asProblem(error).message}. ${asProblem(error).hint}`, true)).finally(() => {
      setBusy(pending.current = false);
      refresh();
    });
  };
  return { busy, send };
}

interface ReplyTerms {
  answers: boolean; // the text is meant for the open question
  task?: string;
}

// As in the terminal, it takes along the comments that are not sent yet, unless it names their task and so has them.
export async function reply(job: Job, typed: string, terms: ReplyTerms, sent?: (run: string) => void): Promise<string> {
  const remarks = terms.task === undefined && !terms.answers ? await unsentRemarks(job.run) : [];
  const text = `${typed}\n\n${messageOf(remarks)}`.trim();
  const { run, taken_as, notes } = await post<{ run: string; taken_as: keyof typeof TAKEN_AS; notes: string[] }>(path`/v1/runs/${job.run}/reply`, { text, ...terms });
  sent?.(run);
  const said = [TAKEN_AS[taken_as], ...notes].join(" ");
  return remarks.length === 0 ? said : markSent(job.run, remarks, run, `${said} It includes ${count(remarks.length, "comment")} on lines`);
}

export function replying(job: Job, terms: ReplyTerms, sent?: (run: string) => void): Question {
  return {
    title: `Reply to ${job.id}`, message: terms.answers ? job.question ?? "" : "", comment: "Message to the author", required: true, confirm: "Send",
    act: (text) => reply(job, text, terms, sent),
  };
}

export function jobActions(job: Job, send: Send): Action[] {
  const fix = job.review !== undefined && job.review !== job.run ? " fix" : "";
  const drops = job.apply?.phase === "needs_consent";
  const discard = (body: object, result: string) => () =>
    send(async () => {
      const { run } = await post<{ run: string }>(path`/v1/runs/${job.run}/discard`, body);
      const after = (await get<{ items: Job[] }>("/v1/jobs", { run: job.id })).items[0];
      const part = fix ? "The fix of " : result === "discarded" && after?.status !== result ? "The follow-up of " : "";
      say(`${part}${job.id} is ${result}${part && result === "discarded" ? `; ez undo ${run} brings it back` : ""}`);
    });
  const known: Record<string, Action> = {
    apply: drops
      ? { name: "Apply and change these lines", needs: "discard", icon: "check", kind: "danger", open: () => send(() => applyJob(job, { drop_lines: true })) }
      : { name: job.work === job.run ? `Apply${fix}` : "Apply earlier work", key: "a", needs: "discard", icon: "check", kind: "main", open: () => send(() => applyJob(job)) },
    reply: {
      name: "Reply", key: "r", needs: "retry", icon: "comment", kind: job.question ? "main" : "plain",
      question: replying(job, { answers: job.question !== undefined }),
    },
    cancel: {
      name: `Cancel${fix}`, key: "x", needs: "cancel", icon: "stop", kind: "plain",
      question: {
        title: `Cancel ${fix && "the fix of "}${job.id}?`, text: "The work stops. Your files stay as they are.", confirm: "Stop the work", danger: true,
        act: () => post(path`/v1/runs/${job.run}/cancel`).then(() => "The work is cancelled"),
      },
    },
    discard: { name: job.review === job.run ? "Discard review" : `Discard${fix}`, key: "x", needs: "discard", icon: "cross", kind: "plain", open: discard({ job: true }, "discarded") },
    undo: { name: job.tried ? "Remove the draft from my files" : `Undo${fix}`, key: "z", needs: "discard", icon: "again", kind: "plain", open: () => send(() => undoApply(job)) },
    restore: { name: `Restore${fix}`, ...(job.actions.includes("undo") ? {} : { key: "z" }), needs: "discard", icon: "again", kind: "plain", open: discard({ restore: true }, "restored") },
  };
  return job.actions.flatMap((name) => known[name] ?? []);
}
