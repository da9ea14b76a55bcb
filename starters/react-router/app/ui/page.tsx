import type { ReactNode } from "react";
import { Link, type LinkProps, useParams } from "react-router";
import { product } from "~/product";
import { resolvePath } from "./paths";
import { useHost } from "./shell";

type Children = { children?: ReactNode };

export function Page({
  title,
  actions,
  narrow,
  children,
}: Children & { title: string; actions?: ReactNode; narrow?: boolean }) {
  return (
    <div className={narrow ? "stack narrow" : "stack"}>
      <title>{`${title} · ${useHost()?.name ?? product.name}`}</title>
      <div className="heading">
        <h1>{title}</h1>
        {actions && <div className="row">{actions}</div>}
      </div>
      {children}
    </div>
  );
}

export function Card({ title, children }: Children & { title?: string }) {
  return (
    <section className="card stack">
      {title && <h2>{title}</h2>}
      {children}
    </section>
  );
}

/** A link that understands `~/`. A link to a download needs `reloadDocument`. */
export function A({ to, button, ...props }: LinkProps & { to: string; button?: boolean }) {
  return <Link to={resolvePath(to, useParams())} className={button ? "button" : undefined} {...props} />;
}

export function Badge({ tone, children }: Children & { tone?: "good" | "bad" }) {
  return (
    <span className="badge" data-tone={tone}>
      {children}
    </span>
  );
}

/** Shows the reason from `c.atLimit`, if there is one, in place of a form or a link. */
export function Limit({ of: reason, children }: Children & { of?: string }) {
  const { team } = useParams();
  if (!reason) return children;
  return (
    <p className="notice limit">
      {reason} {team && <A to="~/billing/">See the plans</A>}
    </p>
  );
}

export function Empty({ children }: Children) {
  return <div className="empty">{children}</div>;
}

export function Details({ items }: { items: Record<string, ReactNode> }) {
  return (
    <dl className="card details">
      {Object.entries(items).map(([label, value]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>{value === "" ? "–" : (value ?? "–")}</dd>
        </div>
      ))}
    </dl>
  );
}
