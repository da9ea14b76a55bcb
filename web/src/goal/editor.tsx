// The dialog in which a plan is edited: the server first says what the edit would do, and the second press applies it.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { useRunRights } from "../account/rights";
import { path, post } from "../api/client";
import type { Edit } from "../api/goal";
import type { Run } from "../api/types";
import { refresh } from "../lib/refresh";
import { go } from "../lib/router";
import { isOver, type Action } from "../run/actions";
import { say } from "../ui/dialog";
import { Form, Modal, type FieldValues } from "../ui/form";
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
  live: boolean; // otherwise an edit starts a new run, which has the requirements of this one but not its tasks
  allowed: boolean;
  open: (form: EditForm) => void;
  action: (name: string, icon: IconName, form: () => EditForm, kind?: Action["kind"]) => Action;
  dialog: ComponentChildren;
}

function Editing({ run, over, form, close }: { run: string; over: boolean; form: EditForm; close: () => void }) {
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
    const { run: next, lines } = await post<{ run: string; lines: string[] }>(path`/v1/runs/${run}/goal/edits`, { edits: [edit], reason: value("reason"), preview: !known });
    if (!known) {
      setSeen({ edit: JSON.stringify(edit), lines });
      return;
    }
    close();
    say(next === run ? "The plan is changed" : `${next} goes on with the goal`);
    if (next !== run) go(path`/runs/${next}`);
  };
  return (
    <div class="editing" onInput={() => setSeen(undefined)}>
      <Form confirm={seen ? "Apply" : "Preview"} act={send} {...(form.command && { command: form.command })}>
        {form.about && <p class="soft">{form.about}</p>}
        {over && <p>This run is over. Applying the edit starts a new run from its branch, with a budget of its own.</p>}
        {form.fields}
        {seen && <div ref={preview} class="preview" role="group" aria-label="Preview" tabIndex={-1}><Lines lines={seen.lines} /></div>}
      </Form>
    </div>
  );
}

export function useEditor(run: Run): Editor {
  const [shown, open] = useState<EditForm>();
  const live = !isOver(run.state);
  const allowed = useRunRights(run.id)("edit_goal");
  const close = (): void => { open(undefined); refresh(); };
  return {
    live, allowed, open, action: (name, icon, form, kind = "plain") => ({ name, needs: "edit_goal", icon, kind, open: () => open(form()) }),
    dialog: shown && <Modal title={shown.title} close={close}><Editing run={run.id} over={!live} form={shown} close={close} /></Modal>,
  };
}
