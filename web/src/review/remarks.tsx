// Comments on lines. The tab keeps them until their task is sent back.
import { useState } from "preact/hooks";
import type { Run } from "../api/types";
import { plain } from "../lib/text";
import { sendBack } from "../run/actions";
import { Button } from "../ui/basics";
import { ask } from "../ui/dialog";
import type { Remark } from "./changes";

type Kept = Remark & { task: string };

const keyOf = (run: string): string => `ez.remarks.${run}`;

export function useRemarks(run: Run, authors: (file: string, signal: AbortSignal) => Promise<string[]>) {
  const [remarks, setRemarks] = useState(() => JSON.parse(sessionStorage.getItem(keyOf(run.id)) ?? "[]") as Kept[]);
  // They move on to the run that takes a finished one up.
  const keep = (next: Kept[], at = run.id): void => {
    sessionStorage.removeItem(keyOf(run.id));
    if (next.length > 0) sessionStorage.setItem(keyOf(at), JSON.stringify(next));
    setRemarks(next);
  };
  const add = (remark: Remark): void => ask({
    title: `${remark.path}, line ${remark.line}`, text: remark.text.trim().slice(0, 200), comment: "What should be different", required: true, confirm: "Add the comment",
    choice: { label: "For the task", required: true, options: (signal) => authors(remark.path, signal) },
    act: (text, task) => {
      keep([...remarks, { ...remark, text, task }]);
      return Promise.resolve(`Kept until ${task} is sent back`);
    },
  });
  const element = [...new Set(remarks.map((remark) => remark.task))].map((task) => {
    const own = remarks.filter((remark) => remark.task === task);
    const text = own.map((remark) => `${remark.path}:${remark.line}: ${remark.text}`).join("\n");
    const sent = (at: string): void => keep(remarks.filter((remark) => remark.task !== task), at);
    return (
      <div key={task} class="remarks">
        <ul>
          {own.map((remark, index) => (
            <li key={index}>
              <code>{plain(remark.path)}:{remark.line}</code> {plain(remark.text)}
              <Button kind="bare" icon="cross" title="Take the comment away" onClick={() => keep(remarks.filter((one) => one !== remark))}><span class="unseen">Take it away</span></Button>
            </li>
          ))}
        </ul>
        <Button kind="main" icon="comment" onClick={() => ask(sendBack(run, task, text, sent))}>Send {task} back</Button>
      </div>
    );
  });
  return { add, element };
}
