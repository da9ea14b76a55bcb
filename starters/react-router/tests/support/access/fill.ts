import type { HtmlForm, Values } from "../page";
import { PASSWORD } from "../session";

/** Enters something valid into every select and every empty required field, and then the rule's values. */
export function fillForm(form: HtmlForm, given: Values = {}): URLSearchParams {
  const shown = form.fill();
  const values: Values = {};
  for (const [position, control] of form.controls.entries()) {
    const { name, type, min, accept } = control.attributes;
    if (shown.get(name)) continue;
    // Later fields get later dates, so that an end follows its start.
    const date = new Date(Date.now() + (400 + position) * 86_400_000).toISOString();
    const samples: Values = {
      email: "someone@example.org",
      url: "https://example.org/",
      password: PASSWORD,
      number: Math.max(1, Number(min ?? 1)),
      date: date.slice(0, 10),
      "datetime-local": `${date.slice(0, 10)}T10:00`,
      month: date.slice(0, 7),
      time: `${10 + (position % 12)}:00`,
      tel: "+15555550100",
      file: new File(["sample"], `sample${accept?.split(",")[0] || ".txt"}`),
      checkbox: true,
      radio: true,
    };
    const option = control.querySelectorAll("option").find((one) => one.getAttribute("value"));
    if (option) values[name] = option.attributes.value;
    else if (control.hasAttribute("required") || type === "checkbox") values[name] = samples[type] ?? "sample";
  }
  // A rule's values serve all forms of its page.
  return form.fill({ ...values, ...Object.fromEntries(Object.entries(given).filter(([key]) => form.control(key))) });
}
