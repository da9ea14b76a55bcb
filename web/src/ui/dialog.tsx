// Questions before something is done, and what became of it. One at a time, from anywhere.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { asProblem, type Problem } from "../api/client";
import { useLive } from "../lib/live";
import { refresh } from "../lib/refresh";
import { plain } from "../lib/text";
import { Command, Trouble } from "./basics";
import { Markdown } from "./markdown";

export interface Step {
  text: string;
  command: string;
}

export interface Question {
  title: string;
  text?: string;
  message?: string; // what is decided about, in Markdown
  namespace?: string; // of the command, if not the one that is shown
  confirm: string;
  danger?: boolean;
  comment?: string; // the label of a text field; absent: none
  required?: boolean; // the text may not be empty
  given?: string; // what the field holds at first
  choice?: { label: string; required?: boolean; options: (signal: AbortSignal) => Promise<string[]> }; // the first is chosen at first
  fields?: { label: string; hint: string }[]; // of one line, which may stay empty
  command?: (comment: string, chosen: string, fields?: string[]) => string; // the same in a terminal
  steps?: Step[]; // what only a terminal can do
  act: (comment: string, chosen: string, left: AbortSignal, fields?: string[]) => Promise<string>; // gives what to say afterwards
}

let show: ((question: Question) => void) | undefined;
let tell: ((text: string, bad: boolean) => void) | undefined;

export function ask(question: Question): void {
  show?.(question);
}
export function say(text: string, bad = false): void {
  tell?.(text, bad);
}

function Asked({ question, close }: { question: Question; close: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [comment, setComment] = useState(question.given ?? "");
  const [typed, setTyped] = useState<Record<string, string>>({});
  const fields = question.fields?.map(({ label }) => typed[label]?.trim() ?? "") ?? [];
  const [busy, setBusy] = useState(false);
  const [problem, setProblem] = useState<Problem>();
  const [left] = useState(() => new AbortController());
  useLayoutEffect(() => {
    dialog.current?.showModal();
    return () => left.abort();
  }, []);
  const { data: options = [], problem: unlisted } = useLive("options", (signal) => question.choice?.options(signal) ?? Promise.resolve([]));
  const [picked, setPicked] = useState<string>();
  const chosen = picked ?? options[0] ?? "";
  const missing = (question.required === true && comment.trim() === "") || (question.choice?.required === true && chosen === "");
  const act = async (): Promise<void> => {
    if (busy || missing) return;
    setBusy(true);
    try {
      const said = await question.act(comment.trim(), chosen, left.signal, fields);
      close();
      if (said !== "") say(said);
      refresh();
    } catch (error) {
      setProblem(asProblem(error));
      setBusy(false);
    }
  };
  return (
    <dialog ref={dialog} onClose={close} aria-labelledby="question">
      <form method="dialog" onSubmit={(event) => { event.preventDefault(); void act(); }}>
        <h2 id="question">{plain(question.title)}</h2>
        {question.message && <div class="lead asked" tabIndex={0}><Markdown text={question.message} /></div>}
        {question.text && <p class="soft">{plain(question.text)}</p>}
        {question.comment && (
          <label>
            {question.comment}
            <textarea
              rows={4} maxLength={4000} value={comment} autofocus
              onInput={(event) => setComment(event.currentTarget.value)}
              onKeyDown={(event) => { if (event.key === "Enter" && (event.metaKey || event.ctrlKey)) void act(); }}
            />
          </label>
        )}
        {question.fields?.map(({ label, hint }) => (
          <label key={label}>
            {label}
            <input maxLength={100} placeholder={hint} value={typed[label] ?? ""} onInput={(event) => setTyped({ ...typed, [label]: event.currentTarget.value })} />
          </label>
        ))}
        {options.length > 1 && (
          <label>
            {question.choice?.label}
            <select value={chosen} onInput={(event) => setPicked(event.currentTarget.value)}>
              {options.map((option) => <option key={option} value={option}>{plain(option)}</option>)}
            </select>
          </label>
        )}
        <Trouble problem={unlisted} />
        {problem && <p class="wrong" role="alert">{plain(problem.message)} {plain(problem.hint)}</p>}
        {question.command && <Command text={question.command(comment.trim(), chosen, fields)} namespace={question.namespace} />}
        {question.steps && <ol class="steps">{question.steps.map((step) => <li key={step.command}>{step.text}<Command text={step.command} /></li>)}</ol>}
        <footer>
          <button type="button" class="plain" onClick={close}>Leave it</button>
          <button type="submit" class={question.danger ? "danger" : "main"} disabled={busy || missing}>{question.confirm}</button>
        </footer>
      </form>
    </dialog>
  );
}

export function Dialogs() {
  const [question, setQuestion] = useState<Question>();
  const [said, setSaid] = useState<{ text: string; bad: boolean }>();
  useLayoutEffect(() => {
    let timer: ReturnType<typeof setTimeout>;
    show = setQuestion;
    tell = (text, bad) => {
      setSaid({ text, bad });
      clearTimeout(timer);
      timer = setTimeout(() => setSaid(undefined), bad ? 10_000 : 4000);
    };
    return () => clearTimeout(timer);
  }, []);
  return (
    <>
      {question && <Asked key={question.title} question={question} close={() => setQuestion((now) => (now === question ? undefined : now))} />}
      <div class="said" role="status">{said && <p class={said.bad ? "bad" : undefined}>{plain(said.text)}</p>}</div>
    </>
  );
}
