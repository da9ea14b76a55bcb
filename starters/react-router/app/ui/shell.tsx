import type { ReactNode } from "react";
import { Form, Link, NavLink, useLocation, useRouteLoaderData } from "react-router";
import { product } from "~/product";
import type { loader } from "~/root";

export const useShell = () => useRouteLoaderData<typeof loader>("root");

export function Shell({ children }: { children: ReactNode }) {
  // There is no data if the root loader failed or did not run.
  const shell = useShell();
  const { key } = useLocation();
  return (
    <>
      <header>
        <div className="bar">
          <Link to="/" className="brand">
            {product.name}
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
                <Link to="/teams/new/">New team</Link>
              </div>
            </details>
          )}
          {/* starter:end teams */}
          {shell?.email ? (
            <details className="menu end" key={key}>
              <summary>Account</summary>
              <div>
                <small className="muted">{shell.email}</small>
                <Link to="/accounts/password/change/">Change password</Link>
                <Form method="post" action="/accounts/logout/">
                  <button type="submit">Sign out</button>
                </Form>
              </div>
            </details>
          ) : (
            shell && (
              <Link to="/accounts/login/" className="end">
                Sign in
              </Link>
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
      <main className="stack">
        {shell?.flash && (
          <p className="notice" role="status">
            {shell.flash}
          </p>
        )}
        {children}
      </main>
    </>
  );
}
