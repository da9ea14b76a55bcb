import type { FieldView, FormView } from "~/ui/form";
import { humanize } from "~/ui/format";
import type { Field } from "./fields.server";
import type { Lister } from "./scope.server";

type Fields = Record<string, Field<unknown>>;
type Values<F extends Fields> = { [K in keyof F]: F[K] extends Field<infer T> ? T : never };
type Submit<V> = (values: V) => Promise<Response>;

/** Rolls the action back and shows the form again. The key "" holds the error of the whole form. */
export class Invalid extends Error {
  constructor(
    readonly errors: Record<string, string>,
    readonly status = 400,
  ) {
    super("The form is not valid");
  }
}

export function invalid(message: string, field = ""): never {
  throw new Invalid({ [field]: message });
}

async function describe(
  name: string,
  { definition }: Field<unknown>,
  value: unknown,
  list: Lister,
): Promise<FieldView> {
  return {
    name,
    type: "text",
    label: humanize(name.replace(/(Id|Cents)$/, "")),
    required: !definition.blank,
    value: value == null ? "" : (definition.show ?? String)(value as never),
    options: await definition.options?.(list),
    ...definition.regional?.(),
    ...definition.view,
  };
}

async function parse<F extends Fields>(
  fields: F,
  views: FieldView[],
  body: FormData,
  initial: Record<string, unknown>,
): Promise<Values<F>> {
  const values: Record<string, unknown> = {};
  const errors: Record<string, string> = {};
  for (const { name, type, options } of views) {
    const { schema, blank } = fields[name].definition;
    const entry = body.get(name) ?? "";
    const sent = (typeof entry === "string" ? entry : entry.name).replaceAll("\0", "");
    const text = type === "password" ? sent : sent.trim().replaceAll("\r\n", "\n");
    if (!text) {
      if (type === "file" && initial[name]) values[name] = initial[name];
      else if (blank) values[name] = blank.value;
      else errors[name] = "This field is required.";
    } else if (options && !options.some((option) => option.value === text)) {
      errors[name] = "Choose one of the options.";
    } else {
      const result = await schema.safeParseAsync(type === "file" ? entry : text);
      if (result.success) values[name] = result.data;
      else errors[name] = result.error.issues[0].message;
    }
  }
  if (Object.keys(errors).length > 0) throw new Invalid(errors);
  return values as Values<F>;
}

/** Explains the violations of unique, foreign key and check constraints, which a user can cause. */
function explainConstraint(error: Error & { cause?: { code?: string; constraint?: string } }): never {
  // starter:begin teams
  if (error.cause?.constraint === "team_scope") invalid("This refers to a record that does not exist.");
  // starter:end teams
  if (error.cause?.code === "23505") invalid("This already exists.");
  if (error.cause?.code === "23503") invalid("Other records depend on this one.");
  if (error.cause?.code === "23514") invalid("These values are not allowed.");
  throw error;
}

export function forms(body: FormData | null, list: Lister) {
  /** Describes a form for `<Form>`. If the request submits it, validates it and ends with the response of `submit`. */
  async function form<F extends Fields>(
    button: string,
    fields: F,
    submit: Submit<Values<F>>,
    initial: { [K in keyof F]?: Values<F>[K] | null } = {},
  ): Promise<FormView> {
    const views: FieldView[] = [];
    for (const [name, field] of Object.entries(fields)) views.push(await describe(name, field, initial[name], list));
    if (body && (body.get("_form") ?? button) === button) {
      body.set("_form", button);
      throw await submit(await parse(fields, views, body, initial)).catch(explainConstraint);
    }
    return { button, fields: views };
  }

  /** A button that asks the question, and for any fields, before it submits. */
  async function confirm<F extends Fields>(
    button: string,
    question: string,
    submit: Submit<Values<F>>,
    fields = {} as F,
  ): Promise<FormView> {
    return { ...(await form(button, fields, submit)), question };
  }

  return { form, confirm };
}
