// The review of one task: its changes, the check beside them, and comments that send it back.
import { useState } from "preact/hooks";
import type { Run, Task } from "../api/types";
import { plain } from "../lib/text";
import { sendBack } from "../run/actions";
import { Button } from "../ui/basics";
import { ask } from "../ui/dialog";
import { ChangesView, type Remark } from "./changes";
import { CheckResult } from "./check";

export function TaskChanges({ run, task, attempt, again }: { run: Run; task: Task; attempt: number; again: () => void }) {
  const [remarks, setRemarks] = useState<Remark[]>([]);
  const comment = (remark: Remark): void => ask({
    title: `${remark.path}, line ${remark.line}`, text: remark.text.trim().slice(0, 200), comment: "What should be different", required: true, confirm: "Add the comment",
    act: (text) => {
      setRemarks((before) => [...before, { ...remark, text }]);
      return Promise.resolve("Kept until the task is sent back");
    },
  });
  const all = remarks.map((remark) => `${remark.path}:${remark.line}: ${remark.text}`).join("\n");
  const done = (): void => {
    setRemarks([]);
    again();
  };
  return (
    <>
      {remarks.length > 0 && (
        <div class="remarks">
          <ul>
            {remarks.map((remark, index) => (
              <li key={index}>
                <code>{plain(remark.path)}:{remark.line}</code> {plain(remark.text)}
                <Button kind="bare" icon="cross" title="Take the comment away" onClick={() => setRemarks(remarks.filter((one) => one !== remark))}><span class="unseen">Take it away</span></Button>
              </li>
            ))}
          </ul>
          <Button kind="main" icon="comment" onClick={() => ask(sendBack(run, task.id, all, done))}>Send {task.id} back</Button>
        </div>
      )}
      <div class="review">
        <ChangesView run={run.id} task={task.id} attempt={attempt === task.attempt ? undefined : attempt} stamp={`${task.state} ${task.attempt}`} comment={comment} />
        <CheckResult run={run.id} task={task} attempt={attempt} />
      </div>
    </>
  );
}
