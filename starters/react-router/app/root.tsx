import type { CSSProperties, ReactNode } from "react";
import { data, Links, type LoaderFunctionArgs, Outlet, Scripts, ScrollRestoration } from "react-router";
import "~/app.css";
import { isOperator } from "~/accounts/operator.server";
import { currentUser } from "~/lib/auth.server";
import { takeFlash } from "~/lib/flash.server";
import { navigation } from "~/lib/navigation.server";
import { protect } from "~/lib/security.server";
import { site } from "~/site";
import { Shell } from "~/ui/shell";

export { ErrorPage as ErrorBoundary } from "~/ui/error-page";

export const middleware = [protect];

const icon = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32"><rect width="32" height="32" rx="9" fill="${site.color}"/><circle cx="16" cy="16" r="6" fill="#fff"/></svg>`;

export const links = () => [{ rel: "icon", href: `data:image/svg+xml,${encodeURIComponent(icon)}` }];

export async function loader(args: LoaderFunctionArgs) {
  const user = await currentUser(args);
  const { flash, headers } = await takeFlash(args.request);
  const account = {
    email: user?.email,
    unconfirmed: user?.emailVerified === false,
    operator: !!user && isOperator(user),
  };
  return data({ ...account, flash, ...(await navigation(args, user)) }, { headers });
}

// Also after a rejected form, so that an earlier flash message does not stay.
export const shouldRevalidate = () => true;

export function Layout({ children }: { children: ReactNode }) {
  return (
    <html lang="en" style={{ "--brand": site.color } as CSSProperties}>
      <head>
        <meta charSet="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <Links />
      </head>
      <body>
        <Shell>{children}</Shell>
        <ScrollRestoration />
        <Scripts />
      </body>
    </html>
  );
}

export default function App() {
  return <Outlet />;
}
