import { useId } from "react";
import { Form as RouterForm, useActionData, useLoaderData, useLocation, useNavigation } from "react-router";
import { Card, Limit, Page } from "./page";

export type Option = { value: string; label: string };

export type FieldView = {
  name: string;
  type: string;
  label: string;
  value: string;
  required: boolean;
  help?: string;
  options?: Option[];
  autoComplete?: string;
  min?: number;
  max?: number;
  step?: string;
  accept?: string;
};

export type FormView = { button: string; fields: FieldView[]; question?: string };

export type Rejection = { errors: Record<string, string>; sent: Record<string, string> };

function Field({ type, label, value, help, options, error, ...rest }: FieldView & { error?: string }) {
  const id = useId();
  const note = error ?? (type === "file" && value ? `Leave this empty to keep ${value}.` : help);
  const props = { ...rest, id, "aria-invalid": error ? true : undefined, "aria-describedby": note && `${id}-note` };
  return (
    <div className="field" data-type={type}>
      <label htmlFor={id}>{label}</label>
      {options ? (
        <select {...props} defaultValue={value}>
          {!(rest.required && options.some((option) => option.value === value)) && (
            <option value="">{rest.required ? "Choose…" : "None"}</option>
          )}
          {options.map((option) => (
            <option key={option.value} value={option.value}>
              {option.label}
            </option>
          ))}
        </select>
      ) : type === "textarea" ? (
        <textarea {...props} rows={4} defaultValue={value} />
      ) : type === "file" ? (
        <input {...props} type={type} required={rest.required && !value} />
      ) : type === "checkbox" ? (
        <input {...props} type={type} defaultChecked={value !== ""} />
      ) : (
        <input {...props} type={type} defaultValue={value} />
      )}
      {note && (
        <small id={`${id}-note`} className={error ? "error" : "muted"} role={error && "alert"}>
          {note}
        </small>
      )}
    </div>
  );
}

/** Shows a form from `c.form` or `c.confirm`. `hidden` fills its hidden fields, such as the id of a table's row. */
export function Form({
  of: form,
  hidden = {},
}: {
  of: FormView | false | null | undefined;
  hidden?: Record<string, string>;
}) {
  const result = useActionData<Partial<Rejection>>();
  const busy = useNavigation().state === "submitting";
  const { key, pathname, search } = useLocation();
  if (!form) return null;

  const identity = Object.entries({ ...hidden, _form: form.button });
  const rejection = identity.every(([name, value]) => result?.sent?.[name] === value)
    ? (result as Rejection)
    : undefined;
  const visible = form.fields.filter((field) => field.type !== "hidden");
  const general = Object.entries(rejection?.errors ?? {}).find(
    ([name]) => !visible.some((field) => field.name === name),
  );
  // The default action drops a trailing slash, but only it can address the index route.
  const action = pathname === "/" ? undefined : pathname + search;
  const encType = visible.some((field) => field.type === "file") ? "multipart/form-data" : undefined;
  const body = (
    // The key empties the fields after a submission that leads back to the same page.
    <RouterForm key={key} method="post" action={action} encType={encType} className="stack">
      <input type="hidden" name="_form" value={form.button} />
      {general && (
        <p className="notice error" role="alert">
          {general[1]}
        </p>
      )}
      {form.question && <p>{form.question}</p>}
      {form.fields.map((field) =>
        field.type === "hidden" ? (
          <input key={field.name} type="hidden" name={field.name} value={hidden[field.name] ?? field.value} />
        ) : (
          <Field
            key={field.name}
            {...field}
            value={rejection && field.type !== "file" ? (rejection.sent[field.name] ?? "") : field.value}
            error={rejection?.errors[field.name]}
          />
        ),
      )}
      <button type="submit" className={form.question ? "danger" : undefined} disabled={busy}>
        {form.button}
      </button>
    </RouterForm>
  );
  if (!form.question) return body;
  return (
    <details className="confirm" open={rejection !== undefined}>
      <summary>{form.button}…</summary>
      <div className="card">{body}</div>
    </details>
  );
}

/** A whole page, for a loader that returns a title, one or more forms, and perhaps `full` from `c.atLimit`. */
export function FormPage() {
  type Data = { title: string; full?: string } & Record<string, FormView | false>;
  const { title, full, guestOf: _, ...forms } = useLoaderData() as Data;
  return (
    <Page title={title} narrow>
      <Limit of={full}>
        {Object.entries(forms).map(([name, form]) =>
          !form || form.question ? (
            <Form key={name} of={form} />
          ) : (
            <Card key={name}>
              <Form of={form} />
            </Card>
          ),
        )}
      </Limit>
    </Page>
  );
}
