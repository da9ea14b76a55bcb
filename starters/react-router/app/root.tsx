import type { ReactNode } from "react";
import { data, Links, type LoaderFunctionArgs, Outlet, Scripts, ScrollRestoration } from "react-router";
import "~/app.css";
import { currentUser } from "~/lib/auth.server";
import { takeFlash } from "~/lib/flash.server";
import { navigation } from "~/lib/navigation.server";
import { protect } from "~/lib/security.server";
import { Shell } from "~/ui/shell";

export { ErrorPage as ErrorBoundary } from "~/ui/error-page";

export const middleware = [protect];

export const links = () => [{ rel: "icon", href: "/favicon.svg" }];

export async function loader(args: LoaderFunctionArgs) {
  const user = await currentUser(args);
  const { flash, headers } = await takeFlash(args.request);
  return data({ email: user?.email, flash, ...(await navigation(args, user)) }, { headers });
}

// Also after a rejected form, so that an earlier flash message does not stay.
export const shouldRevalidate = () => true;

export function Layout({ children }: { children: ReactNode }) {
  return (
    <html lang="en">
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
