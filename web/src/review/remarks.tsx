// Comments on lines. The server stores them; sending a task back gives its agent those that are not sent yet.
import { useRunRights } from "../account/rights";
import { get, path, post, remove } from "../api/client";
import type { Job } from "../api/job";
import type { FullRun } from "../api/types";
import { replying } from "../job/actions";
import { POLL_MS, useLive } from "../lib/live";
import { count, line, person, plain } from "../lib/text";
import { sendBack } from "../run/actions";
import { Button, Time, Trouble } from "../ui/basics";
import { ask, type Question } from "../ui/dialog";
import { Markdown } from "../ui/markdown";
import type { Commenting, DiffLine } from "./patch";
import { markSent, messageOf, type Remark } from "./unsent";

const MESSAGE_BYTES = 3920; // of the 4,096 that a task is sent back with; the longest comment fits

const quoteOf = (at: DiffLine): string => Array.from(plain(at.text.trim().slice(0, 400))).slice(0, 200).join("");

function sendRemarks(run: FullRun, task: string, unsent: Remark[], job?: Job): Question {
  const fitting = unsent.filter((_, index) => new TextEncoder().encode(messageOf(unsent.slice(0, index + 1))).length <= MESSAGE_BYTES);
  let to = run.id;
  const sent = (next: string): void => { to = next; };
  const question = job ? { ...replying(job, { task, answers: false }, sent), given: messageOf(fitting) } : sendBack(run, task, messageOf(fitting), sent);
  if (unsent.length === 0) return question;
  const rest = fitting.length < unsent.length ? ` One message holds ${fitting.length} of the ${unsent.length} comments; the others stay for the next round.` : "";
  return {
    ...question,
    text: `${question.text ?? ""}${rest}`,
    act: async (comment, chosen, signal) => {
      const said = await question.act(comment, chosen, signal);
      return markSent(run.id, fitting, to, said);
    },
  };
}

function RemarkView({ run, remark, placed = false }: { run: string; remark: Remark; placed?: boolean }) {
  const erase = (): void => ask({
    title: "Delete the comment?", text: line(remark.text), confirm: "Delete it", danger: true,
    act: () => remove(path`/v1/runs/${run}/comments/${remark.id}`).then(() => "The comment is deleted"),
  });
  return (
    <li class="line-comment">
      <div class="byline">
        <b>{person(remark.author)}</b>
        {!placed && <code title={plain(remark.quote)}>{plain(remark.path)}:{remark.line}</code>}
        <span class="soft"><Time at={remark.created_at} /></span>
        {remark.sent && <span class="badge" title={`by ${person(remark.sent.by)}`}>sent{remark.sent.run !== run && ` to ${remark.sent.run}`}</span>}
        {remark.may_delete && <Button kind="bare" icon="cross" title="Delete the comment" onClick={erase}><span class="unseen">Delete the comment</span></Button>}
      </div>
      <Markdown text={remark.text} />
    </li>
  );
}

export function useRemarks(run: FullRun, authors: (file: string, signal: AbortSignal) => Promise<string[]>, job?: Job) {
  const target = path`/v1/runs/${run.id}/comments`;
  const { data, problem } = useLive(target, (signal) => get<{ items: Remark[]; may_comment: boolean }>(target, {}, signal), POLL_MS);
  const maySend = useRunRights(run.id)(run.goal ? "change_goal" : "retry");
  const remarks = data?.items ?? [];
  const list = (some: Remark[], placed = false) => <ul>{some.map((remark) => <RemarkView key={remark.id} run={run.id} remark={remark} placed={placed} />)}</ul>;
  const add = (at: DiffLine): void => ask({
    title: `${at.path}, line ${at.line}`, text: quoteOf(at), comment: "What should be different", required: true, confirm: "Add the comment",
    choice: { label: "For the task", required: true, options: (signal) => authors(at.path, signal) },
    act: (text, task) => post(target, { task, path: at.path, line: at.line, quote: quoteOf(at), text }).then(() => `Saved. The agent gets it when ${job ? "you send it" : `${task} is sent back`}`),
  });
  const commenting: Commenting = {
    add: data?.may_comment ? add : undefined,
    // A comment on a line that has changed since is only listed above the diff.
    below: (at) => {
      const here = remarks.filter((remark) => remark.line === at.line && remark.path === at.path && (remark.quote === "" || remark.quote === quoteOf(at)));
      return here.length > 0 ? list(here, true) : null;
    },
  };
  const sent = remarks.filter((remark) => remark.sent);
  const unsent = remarks.filter((remark) => !remark.sent);
  const element = (
    <>
      <Trouble problem={problem} />
      {[...new Set(unsent.map((remark) => remark.task))].map((task) => {
        const own = unsent.filter((remark) => remark.task === task);
        return (
          <div key={task} class="remarks" role="group" aria-label={`Comments for ${task}`}>
            {list(own)}
            {maySend && <Button kind="main" icon="comment" onClick={() => ask(sendRemarks(run, task, own, job))}>{job ? "Send to the author" : `Send ${task} back`}</Button>}
          </div>
        );
      })}
      {sent.length > 0 && <details class="sent-remarks"><summary>{count(sent.length, "sent comment")}</summary>{list(sent)}</details>}
    </>
  );
  // With the comments of the first task that has some; without any, the person chooses the task.
  const sendOne = (tasks: string[]): Question => {
    const of = (task: string): Question => sendRemarks(run, task, unsent.filter((remark) => remark.task === task));
    const first = of(unsent[0]?.task ?? tasks[0] ?? "");
    if (unsent.length > 0 || tasks.length < 2 || run.goal) return first;
    return {
      ...first, title: "Send a task back?", choice: { label: "Task", required: true, options: () => Promise.resolve(tasks) },
      command: (comment, task) => of(task).command?.(comment, "") ?? "", act: (comment, task, signal) => of(task).act(comment, "", signal),
    };
  };
  return { commenting, element, sendBack: sendOne };
}
