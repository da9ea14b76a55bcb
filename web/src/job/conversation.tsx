// What the person and the author have said to each other, and the box for the next message.
import { useRef, useState } from "preact/hooks";
import type { Job } from "../api/job";
import type { Review } from "../api/review";
import { refresh } from "../lib/refresh";
import { count, line, plain } from "../lib/text";
import { Button } from "../ui/basics";
import { say } from "../ui/dialog";
import { Form, submitOnCtrlEnter } from "../ui/form";
import { Markdown } from "../ui/markdown";
import { reply } from "./actions";

export const MESSAGE_BOX = "message";

export function Messages({ job, review }: { job: Job; review: Review | undefined }) {
  const all = review?.messages ?? [];
  // The job may have only the beginning of a long question.
  const asked = job.question !== undefined && all.at(-1)?.from === "author" ? all.at(-1) : undefined;
  const unread = job.progress?.unread_messages ?? 0;
  return (
    <>
      {all.map((message, at) => message !== asked && <p key={at} class="told message"><b>{message.from === "author" ? "Author" : "To the author"}:</b> {plain(message.text)}</p>)}
      {unread > 0 && <p class="soft">The author has yet to read {count(unread, "message")}.</p>}
      {job.question && <div class="lead asked"><Markdown text={asked?.text ?? job.question} /></div>}
    </>
  );
}

export function MessageBox({ job, offered, choices, sent }: { job: Job; offered: boolean; choices: string[]; sent: () => void }) {
  const [text, setText] = useState("");
  const seen = useRef(job.question); // a question that comes while the person types is not what they answer
  if (text === "") seen.current = job.question;
  if (!offered && text === "") return null; // typed text stays, whatever becomes of the job
  const send = async (): Promise<void> => {
    say(await reply(job, text.trim(), { answers: job.question !== undefined && seen.current === job.question }, sent));
    setText((now) => (now === text ? "" : now));
    refresh();
  };
  return (
    <div class="message-box">
      <Form confirm="Send" act={send} quiet={job.question === undefined}>
        {choices.length > 0 && (
          <div class="decide">{choices.map((choice) => <Button key={choice} title={choice} onClick={() => { seen.current = job.question; setText(choice); }}>{line(choice, 40)}</Button>)}</div>
        )}
        {choices.includes(text) && <p class="soft">Add to it if you like, and press Send.</p>}
        <textarea id={MESSAGE_BOX} aria-label="Message to the author" placeholder="Message to the author" rows={1} required value={text}
                  onInput={(event) => setText(event.currentTarget.value)} onKeyDown={submitOnCtrlEnter} />
      </Form>
    </div>
  );
}
