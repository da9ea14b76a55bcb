import type { ReactNode } from "react";
import { Form, Link, NavLink, useLocation, useMatches, useRouteLoaderData } from "react-router";
import type { loader } from "~/root";
import { site } from "~/site";
import { defaultRegion, type Region, region } from "./region";

export const useShell = () => useRouteLoaderData<typeof loader>("root");

/** The team whose `guestRoute` is being shown. */
export const useHost = () =>
  (useMatches().at(-1)?.loaderData as { guestOf?: Region & { name: string } } | undefined)?.guestOf;

function Header() {
  // There is no data if the root loader failed or did not run.
  const shell = useShell();
  const { key } = useLocation();
  return (
    <header>
      <div className="bar">
        <Link to="/" className="brand">
          {site.name}
        </Link>
        {/* starter:begin teams */}
        {shell?.team && (
          <details className="menu" key={`teams-${key}`}>
            <summary>{shell.team.name}</summary>
            <div>
              {shell.teams.map((team) => (
                <Link key={team.id} to={`/t/${team.id}/`}>
                  {team.name}
                </Link>
              ))}
              <Link to="/teams/new/">{`New ${site.team[0]}`}</Link>
            </div>
          </details>
        )}
        {/* starter:end teams */}
        {shell?.email ? (
          <details className="menu end" key={key}>
            <summary>Account</summary>
            <div>
              <small className="muted">{shell.email}</small>
              {shell.operator && <Link to="/operator/">Customers</Link>}
              <Link to="/accounts/email/">Change email</Link>
              <Link to="/accounts/password/change/">Change password</Link>
              <Link to="/accounts/delete/">Delete account</Link>
              <Form method="post" action="/accounts/logout/">
                <button type="submit">Sign out</button>
              </Form>
            </div>
          </details>
        ) : (
          shell && (
            <nav className="row end" aria-label="Site">
              {/* starter:begin billing */}
              <Link to="/pricing/">Pricing</Link>
              {/* starter:end billing */}
              <Link to="/accounts/login/" className="button plain">
                Sign in
              </Link>
            </nav>
          )
        )}
      </div>
      {shell && shell.links.length > 0 && (
        <nav className="tabs" aria-label="Main">
          {shell.links.map(({ label, to, home }) => (
            <NavLink key={to} to={to} end={home}>
              {label}
            </NavLink>
          ))}
        </nav>
      )}
    </header>
  );
}

export function Shell({ children }: { children: ReactNode }) {
  const shell = useShell();
  const host = useHost();
  const { pathname } = useLocation();
  // The page renders after this, and formats its dates and amounts accordingly.
  region.set(host ?? defaultRegion());
  // starter:begin teams
  const team = pathname.startsWith(`/t/${shell?.team?.id}`) ? shell?.team : undefined;
  if (team) region.set(team);
  // starter:end teams
  return (
    <>
      {host ? (
        <header>
          <div className="bar">
            <span className="brand">{host.name}</span>
          </div>
        </header>
      ) : (
        <Header />
      )}
      {shell?.unconfirmed && !host && !/^\/(accounts|invitations)\//.test(pathname) && (
        <aside className="banner">
          <Link to="/accounts/confirm-email/">Please confirm your address</Link>
        </aside>
      )}
      <main className="stack">
        {/* starter:begin billing */}
        {team?.paymentFailed && (
          <p className="notice error">
            The last payment has failed.{" "}
            {team.role === "owner" ? (
              <Link to={`/t/${team.id}/billing/`}>Update the payment method</Link>
            ) : (
              "Please tell an owner."
            )}
          </p>
        )}
        {/* starter:end billing */}
        {shell?.flash && (
          <p className="notice" role="status">
            {shell.flash}
          </p>
        )}
        {children}
      </main>
      <footer className="bar muted">
        <span>{site.name}</span>
        <Link to="/terms/" className="end">
          Terms
        </Link>
        <Link to="/privacy/">Privacy</Link>
      </footer>
    </>
  );
}
