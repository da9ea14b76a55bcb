import { data, redirect } from "react-router";
import { transaction } from "~/db/client.server";
import type { User } from "~/db/schema/accounts";
import type { Rejection } from "~/ui/form";
import { resolvePath } from "~/ui/paths";
import { currentUser } from "./auth.server";
import { env } from "./env.server";
import { flashCookie } from "./flash.server";
import { forms, Invalid } from "./form.server";
import { forbidden, isRead, type RouteArgs } from "./http.server";
import { mailContext } from "./mail.server";
import { withOwnRegion } from "./region.server";
import { type Lister, scope } from "./scope.server";

export type UserContext = Awaited<ReturnType<typeof userContext>>;

const noOwner: Lister = () => {
  throw new Error("A public route has no records of its own. Use f.select instead of f.record.");
};

export async function publicContext(args: RouteArgs, body: FormData | null) {
  const { url } = args;
  return {
    request: args.request,
    params: args.params as Record<string, string>,
    url,
    body,
    user: await currentUser(args),
    ...forms(body, noOwner),
    /** Redirects, by default to the same page, and shows the message there. */
    async done(message: string, to = url.pathname + url.search, headers = new Headers()): Promise<Response> {
      if (message) headers.append("Set-Cookie", await flashCookie(message));
      return redirect(resolvePath(to, args.params), { headers });
    },
  };
}

async function accountContext(args: RouteArgs, body: FormData | null) {
  const c = await publicContext(args, body);
  const user: User | null = c.user;
  if (!user) throw redirect(`/accounts/login/?${new URLSearchParams({ next: c.url.pathname + c.url.search })}`);
  const rows = scope("userId", user.id, c.url);
  return { ...c, user, ...rows, ...forms(body, rows.list as Lister) };
}

export async function userContext(args: RouteArgs, body: FormData | null) {
  const c = await accountContext(args, body);
  if (!c.user.emailVerified) {
    if (env.production) throw redirect("/accounts/confirm-email/");
    // In development, people can look around before they confirm.
    mailContext.getStore()!.onlyTo = c.user.email;
  }
  return c;
}

/** Runs `work` in a transaction that a thrown redirect does not roll back. */
export async function committingRedirects<T>(work: () => Promise<T>): Promise<T> {
  const outcome = await transaction(() =>
    work().then(
      (value) => ({ value }),
      (thrown) => (thrown instanceof Response && thrown.status < 400 ? thrown : Promise.reject(thrown)),
    ),
  );
  if (outcome instanceof Response) throw outcome;
  return outcome.value;
}

async function readForm(request: Request): Promise<FormData> {
  if (!/form-data|x-www-form-urlencoded/.test(request.headers.get("Content-Type") ?? "")) return new FormData();
  return request.formData().catch(() => {
    throw data(null, 400);
  });
}

/** Makes a function that serves as both loader and action. As an action, it runs in a transaction. */
export function route<C, T>(
  context: (args: RouteArgs, body: FormData | null) => Promise<C>,
  handle: (c: C) => T | Promise<T>,
) {
  async function act(args: RouteArgs): Promise<unknown> {
    const body = await readForm(args.request);
    try {
      return await committingRedirects(async () => {
        const result = await handle(await context(args, body));
        // The submitted form is not one that this user is offered.
        if (body.has("_form") && !(result instanceof Response)) forbidden();
        return result;
      });
    } catch (error) {
      if (error instanceof Response && error.status < 400) return error;
      if (!(error instanceof Invalid)) throw error;
      const sent = [...body].filter(([name]) => !/password/i.test(name)).map(([name, value]) => [name, String(value)]);
      return data({ errors: error.errors, sent: Object.fromEntries(sent) } satisfies Rejection, error.status);
    }
  }

  return (args: RouteArgs): Promise<T> =>
    mailContext.run({ origin: args.url.origin }, () =>
      withOwnRegion(async () => (isRead(args.request) ? handle(await context(args, null)) : ((await act(args)) as T))),
    );
}

export const publicRoute = <T>(handle: (c: Awaited<ReturnType<typeof publicContext>>) => T | Promise<T>) =>
  route(publicContext, handle);

export const userRoute = <T>(handle: (c: UserContext) => T | Promise<T>) => route(userContext, handle);

/** Like `userRoute`, but also for a user whose address is not confirmed. */
export const accountRoute = <T>(handle: (c: UserContext) => T | Promise<T>) => route(accountContext, handle);
