// The dialog in which a plan is edited: the server first says what the edit would do, and the second press applies it.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { path, post } from "../api/client";
import type { Edit } from "../api/goal";
import type { Run } from "../api/types";
import { isOver, type Action } from "../run/actions";
import { say } from "../ui/dialog";
import { Form, useModal, type FieldValues } from "../ui/form";
import type { IconName } from "../ui/icons";
import { Lines } from "./parts";

// A field named `reason` goes into the history of the plan.
export interface EditForm {
  title: string;
  about?: string;
  fields: ComponentChildren;
  edit: (value: FieldValues) => Edit;
  command?: (value: FieldValues) => string;
}

export interface Editor {
  able: boolean; // the plan of a run that is over stays as it is
  open: (form: EditForm) => void;
  action: (name: string, icon: IconName, form: () => EditForm, kind?: Action["kind"]) => Action[]; // none unless it is able
  dialog: ComponentChildren;
}

function Editing({ run, form, close }: { run: string; form: EditForm; close: () => void }) {
  const [seen, setSeen] = useState<{ edit: string; lines: string[] }>();
  const preview = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    preview.current?.focus();
    preview.current?.scrollIntoView();
  }, [seen]);
  useLayoutEffect(() => {
    const opener = document.activeElement as HTMLElement | null;
    return () => { setTimeout(() => opener?.focus()); }; // once the dialog is gone
  }, []);
  const send = async (value: FieldValues): Promise<void> => {
    const edit = form.edit(value);
    const known = seen?.edit === JSON.stringify(edit);
    const { lines } = await post<{ lines: string[] }>(path`/v1/runs/${run}/goal/edits`, { edits: [edit], reason: value("reason"), preview: !known });
    if (!known) {
      setSeen({ edit: JSON.stringify(edit), lines });
      return;
    }
    close();
    say("The plan is changed");
  };
  return (
    <div class="editing" onInput={() => setSeen(undefined)}>
      <Form confirm={seen ? "Apply" : "Preview"} act={send} {...(form.command && { command: form.command })}>
        {form.about && <p class="soft">{form.about}</p>}
        {form.fields}
        {seen && <div ref={preview} class="preview" role="group" aria-label="Preview" tabIndex={-1}><Lines lines={seen.lines} /></div>}
      </Form>
    </div>
  );
}

export function useEditor(run: Run): Editor {
  const modal = useModal();
  const able = !isOver(run.state);
  const open = (form: EditForm): void => modal.open(form.title, <Editing run={run.id} form={form} close={modal.close} />);
  return { able, open, dialog: modal.element, action: (name, icon, form, kind = "plain") => (able ? [{ name, icon, kind, open: () => open(form()) }] : []) };
}
