import { type HTMLElement, parse } from "node-html-parser";
import type { Browser } from "./browser";

/** Field values by label or by name. A select takes an option's text or value. */
export type Values = Record<string, string | number | boolean | File>;

/** A form's entries. With files, they are sent as multipart data. */
export class Entries extends URLSearchParams {
  readonly files: Map<string, File>;

  constructor(from?: URLSearchParams) {
    super(from);
    this.files = new Map(from instanceof Entries ? from.files : []);
  }

  toBody(): BodyInit {
    if (this.files.size === 0) return this;
    const body = new FormData();
    for (const [name, value] of this) body.append(name, this.files.get(name) ?? value);
    return body;
  }
}

const textOf = (element: HTMLElement) =>
  parse(element.innerHTML.replace(/<(?!!|\/?(?:a|b|i|em|strong)\b)/g, " <"))
    .text.replace(/\s+/g, " ")
    .trim();

export class HtmlForm {
  constructor(readonly element: HTMLElement) {}

  get button() {
    return this.element.querySelector("button")?.text.trim() ?? "";
  }

  get controls() {
    return this.element.querySelectorAll("input[name], select[name], textarea[name]");
  }

  /** What a browser would send after entering the values and pressing the button. */
  fill(values: Values = {}, button = this.button): URLSearchParams {
    const body = new Entries();
    for (const control of this.controls) {
      const { name, type, value } = control.attributes;
      if (control.tagName === "SELECT") {
        const option = control.querySelector("option[selected]") ?? control.querySelector("option");
        if (option) body.append(name, option.getAttribute("value") ?? option.text);
      } else if (control.tagName === "TEXTAREA") body.append(name, control.text);
      else if (type !== "checkbox" && type !== "radio") body.append(name, value ?? "");
      else if (control.hasAttribute("checked")) body.append(name, value ?? "on");
    }
    for (const [key, value] of Object.entries(values)) {
      const control = this.control(key);
      if (!control) throw new Error(`The form "${button}" has no field "${key}". It shows: ${textOf(this.element)}`);
      const option = control.querySelectorAll("option").find((one) => one.text.trim() === String(value));
      const { name, value: own = "on" } = control.attributes;
      if (value === false) body.delete(name);
      else if (value instanceof File) body.files.set(name, value);
      else body.set(name, value === true ? own : (option?.getAttribute("value") ?? String(value)));
    }
    const pressed = this.element.querySelectorAll("button[name]").find((one) => one.text.trim() === button);
    if (pressed) body.set(pressed.attributes.name, pressed.attributes.value ?? "");
    return body;
  }

  control(key: string): HTMLElement | undefined {
    const label = this.element
      .querySelectorAll("label")
      .find((one) => one.text.trim().toLowerCase() === key.toLowerCase());
    const byLabel =
      label && (label.querySelector("[name]") ?? this.controls.find((one) => one.id === label.attributes.for));
    return byLabel ?? this.controls.find(({ attributes }) => [attributes.name, attributes["aria-label"]].includes(key));
  }
}

export class Page {
  readonly status: number;
  readonly headers: Headers;
  private parsed?: HTMLElement;

  constructor(
    private browser: Browser,
    readonly path: string,
    response: Response,
    readonly body: string,
  ) {
    this.status = response.status;
    this.headers = response.headers;
  }

  get document() {
    this.parsed ??= parse(this.body, { blockTextElements: { script: false, style: false } });
    return this.parsed;
  }

  /** The text of `main`, without the header and its navigation. */
  get text() {
    const main = this.document.querySelector("main");
    return main ? textOf(main) : this.body;
  }

  /** The text of each table row. */
  get rows() {
    return this.document.querySelectorAll("tbody tr").map(textOf);
  }

  get forms() {
    return this.document.querySelectorAll("form").map((element) => new HtmlForm(element));
  }

  /** Presses a button. `within` is text in its table row, list item or card. */
  async submit(button: string, values: Values = {}, within?: string): Promise<Page> {
    const element = this.find("form button", button, within).closest("form")!;
    const body = new HtmlForm(element).fill(values, button);
    const action = element.getAttribute("action") ?? this.path;
    if (element.getAttribute("method")?.toLowerCase() === "post") return this.browser.post(action, body);
    return this.browser.get(`${action.split("?")[0]}?${body}`);
  }

  async click(link: string, within?: string): Promise<Page> {
    return this.browser.get(this.find("a[href]", link, within).attributes.href);
  }

  private find(selector: string, text: string, within?: string): HTMLElement {
    const element = [
      ...this.document.querySelectorAll(`main ${selector}`),
      ...this.document.querySelectorAll(selector),
    ].find((one) => textOf(one) === text && (!within || one.closest("tr, li, section")?.text.includes(within)));
    if (!element) throw new Error(`No "${text}" on ${this.path} (${this.status}), which shows: ${this.text}`);
    return element;
  }
}
