import { resolvePath } from "~/ui/paths";
import { handle } from "./app";
import { Entries, Page, type Values } from "./page";

export const ORIGIN = "http://app.localhost";

/** A browser without JavaScript. It keeps cookies, and calls the request handler in this process. */
export class Browser {
  cookies = new Map<string, string>();
  headers: Record<string, string> = {};
  /** The route parameters that `~/` is resolved with. */
  params: Record<string, string> = {};

  get(path: string) {
    return this.follow(this.send(path));
  }

  /** Posts fields by name, without opening a page. `_form` is the text of the form's button. */
  post(path: string, body: Record<string, string> | URLSearchParams | FormData | string = {}) {
    const raw = typeof body === "string" || body instanceof FormData || body instanceof Entries;
    return this.follow(this.send(path, raw ? body : new URLSearchParams(body)));
  }

  /** Opens a page, fills a form and presses its button. */
  async submit(path: string, button: string, values?: Values, within?: string) {
    return (await this.get(path)).submit(button, values, within);
  }

  /** Sends one request, and follows no redirect. */
  async send(path: string, body?: BodyInit): Promise<Page> {
    const url = new URL(resolvePath(path, this.params), ORIGIN);
    const cookie = [...this.cookies].map((pair) => pair.join("=")).join("; ");
    const post = body !== undefined;
    const headers = { Cookie: cookie, ...(post && { Origin: ORIGIN }), ...this.headers };
    const response = await handle(
      new Request(ORIGIN + url.pathname + url.search, {
        method: post ? "POST" : "GET",
        body: body instanceof Entries ? body.toBody() : body,
        headers,
      }),
    );
    for (const line of response.headers.getSetCookie()) {
      const [, name, value] = line.match(/^(.*?)=([^;]*)/)!;
      if (/Max-Age=0/i.test(line)) this.cookies.delete(name);
      else this.cookies.set(name, value);
    }
    return new Page(this, url.pathname + url.search, response, await response.text());
  }

  private async follow(first: Promise<Page>): Promise<Page> {
    let page = await first;
    for (let hops = 0; page.headers.get("Location")?.startsWith("/"); hops++) {
      if (hops === 10) throw new Error(`${page.path} redirects in a loop`);
      page = await this.send(page.headers.get("Location")!);
    }
    return page;
  }
}
