// Forms that send something and show why it was refused, alone or in a dialog.
import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { asProblem, Problem } from "../api/client";
import { refresh } from "../lib/refresh";
import { line, plain } from "../lib/text";
import { Button, Command, Copy } from "./basics";
import { ask } from "./dialog";

export type FieldValues = (name: string) => string;

export function Field({ label, name, autocomplete = "off", given = "", hint, list, optional = false, focus = false }: {
  label: string;
  name: string;
  autocomplete?: "off" | "username" | "current-password" | "new-password" | "one-time-code";
  given?: string;
  hint?: string;
  list?: string;
  optional?: boolean;
  focus?: boolean;
}) {
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => { if (focus) input.current?.focus(); }, []);
  const common = { ref: input, name, autocomplete, defaultValue: given, placeholder: hint, required: !optional, spellcheck: false };
  return <label>{label}{autocomplete.endsWith("password") ? <input type="password" {...common} /> : <input autocapitalize="none" list={list} {...common} />}</label>;
}

export function Area({ label, name, given, hint, rows = 2, required = false, code = false }: {
  label: string;
  name: string;
  given?: string | null | undefined;
  hint?: string;
  rows?: number;
  required?: boolean;
  code?: boolean;
}) {
  return <label>{label}<textarea name={name} class={code ? "code" : undefined} rows={rows} defaultValue={given ?? ""} placeholder={hint} required={required} spellcheck={!code} /></label>;
}

// `options`: values with their names. The first is chosen unless `given` is among them.
export function Select({ label, name, options, given }: { label: string; name: string; options: [string, string][]; given?: string | null | undefined }) {
  const [picked, setPicked] = useState(given);
  const chosen = (options.find(([key]) => key === picked) ?? options[0])?.[0];
  return (
    <label>
      {label}
      <select name={name} value={chosen} onInput={(event) => setPicked(event.currentTarget.value)}>
        {options.map(([key, text]) => <option key={key} value={key}>{line(text, 60)}</option>)}
      </select>
    </label>
  );
}

export function Check({ label, name, given = false }: { label: string; name: string; given?: boolean | undefined }) {
  return <label class="switch"><input type="checkbox" name={name} defaultChecked={given} />{label}</label>;
}

export function NewPasswordFields() {
  return (
    <>
      <Field label="New password, 12 characters or more" name="password" autocomplete="new-password" />
      <Field label="The same again" name="again" autocomplete="new-password" />
    </>
  );
}

export function newPassword(value: FieldValues): string {
  if (value("password") !== value("again")) throw new Problem(0, "", "The two passwords differ.", "");
  return value("password");
}

export const words = (text: string): string[] => text.split(/[\s,]+/).filter(Boolean);

function valuesOf(form: HTMLFormElement): FieldValues {
  const data = new FormData(form);
  return (name) => (data.get(name) as string | null) ?? "";
}

// A click, because a form that is being sent has its button disabled.
export function submitOnCtrlEnter(event: KeyboardEvent & { currentTarget: HTMLTextAreaElement }): void {
  if (event.key === "Enter" && (event.metaKey || event.ctrlKey)) event.currentTarget.form?.querySelector<HTMLElement>("[type=submit]")?.click();
}

export function Form({ confirm, command, act, quiet = false, loading = false, children }: {
  confirm: string;
  command?: (value: FieldValues) => string; // the same in a terminal
  act: (value: FieldValues) => Promise<void>;
  quiet?: boolean;
  loading?: boolean; // some of its fields are still missing
  children?: ComponentChildren;
}) {
  const [busy, setBusy] = useState(false);
  const [problem, setProblem] = useState<Problem>();
  const form = useRef<HTMLFormElement>(null);
  const [same, setSame] = useState("");
  const changed = (): void => { if (command && form.current) setSame(command(valuesOf(form.current))); };
  useLayoutEffect(changed, [children]);
  const send = (value: FieldValues): void => {
    setBusy(true);
    setProblem(undefined);
    act(value).catch((error: unknown) => setProblem(asProblem(error))).finally(() => setBusy(false));
  };
  return (
    <form ref={form} onInput={changed} onSubmit={(event) => { event.preventDefault(); send(valuesOf(event.currentTarget)); }}>
      {children}
      {problem && <div role="alert"><p class="wrong">{plain(problem.message)}</p><p class="soft">{plain(problem.hint)}</p></div>}
      {same !== "" && <Command text={same} />}
      <button type="submit" class={quiet ? "plain" : "main"} disabled={busy || loading}>{confirm}</button>
    </form>
  );
}

export function Modal({ title, close, children }: { title: string; close: () => void; children: ComponentChildren }) {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog ref={dialog} class="modal" onClose={close} aria-label={title}>
      <h2>{plain(title)}</h2>
      {children}
      <Button onClick={close}>Close</Button>
    </dialog>
  );
}

// One dialog of a page.
export function useModal() {
  const [shown, setShown] = useState<{ title: string; content: ComponentChildren }>();
  const close = (): void => { setShown(undefined); refresh(); };
  const open = (title: string, content: ComponentChildren): void => setShown({ title, content });
  return { open, close, element: shown && <Modal title={shown.title} close={close}>{shown.content}</Modal> };
}

export function ShownOnce({ what, text, children }: { what: string; text: string; children: ComponentChildren }) {
  return (
    <>
      <p class="soft">{children} You see this only now.</p>
      <div class="once"><code>{text}</code><Copy text={text} what={what} /></div>
    </>
  );
}

// A button that asks before it takes something away.
export function AskFirst({ verb, what, text = "", command, act }: { verb: string; what: string; text?: string; command?: string; act: () => Promise<unknown> }) {
  const question = { title: `${verb} ${what}?`, text, confirm: verb, danger: true, act: () => act().then(() => "Done") };
  return <Button kind="bare" onClick={() => ask(command === undefined ? question : { ...question, command: () => command })}>{verb}</Button>;
}
