// The small parts that every view is made of.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Problem } from "../api/client";
import { copyText } from "../lib/browser";
import { inNamespace } from "../lib/command";
import { useNow } from "../lib/live";
import { money, plain } from "../lib/text";
import { ago, duration, exact } from "../lib/time";
import { Icon, type IconName } from "./icons";

export function Time({ at }: { at: string | null | undefined }) {
  const now = useNow(10_000);
  if (!at) return <span class="faint">–</span>;
  return <time dateTime={at} title={exact(at)}>{ago(Date.parse(at), now)}</time>;
}

// How long it took, or has taken so far.
export function Lasted({ from, to }: { from: string | null | undefined; to?: string | null | undefined }) {
  const now = useNow(to ? 3_600_000 : 1000);
  if (!from) return <span class="faint">–</span>;
  return <span class="number">{duration((to ? Date.parse(to) : now) - Date.parse(from))}</span>;
}

export function Copy({ text, what }: { text: string; what: string }) {
  const [done, setDone] = useState(false);
  const copy = async (event: Event): Promise<void> => {
    event.preventDefault();
    await copyText(text);
    setDone(true);
    setTimeout(() => setDone(false), 1200);
  };
  return (
    <button type="button" class="bare copy" onClick={(event) => void copy(event)} title={`Copy ${what}`} aria-label={`Copy ${what}`}>
      <Icon name={done ? "check" : "copy"} size={14} />
    </button>
  );
}

// What to type for the same.
export function Command({ text, namespace }: { text: string; namespace?: string | undefined }) {
  const whole = inNamespace(text, namespace);
  return (
    <span class="command">
      <code>{plain(whole)}</code>
      <Copy text={whole} what="the command" />
    </span>
  );
}

export function Button({ children, icon, kind = "plain", onClick, disabled = false, title, hotkey }: {
  children: ComponentChildren;
  icon?: IconName;
  kind?: "plain" | "main" | "danger" | "bare";
  onClick: () => void;
  disabled?: boolean;
  title?: string | undefined;
  hotkey?: string;
}) {
  return (
    <button type="button" class={kind} onClick={onClick} disabled={disabled} title={title} aria-keyshortcuts={hotkey}>
      {icon && <Icon name={icon} size={14} />}
      {children}
    </button>
  );
}

export function Trouble({ problem }: { problem: Problem | undefined }) {
  if (!problem) return null;
  return (
    <div class="trouble" role="alert">
      <p>{plain(problem.message)}</p>
      {problem.hint !== "" && <p class="soft">{plain(problem.hint)}</p>}
      {problem.code !== "" && <p class="soft"><code>{plain(problem.code)}</code></p>}
    </div>
  );
}

export function Empty({ children }: { children: ComponentChildren }) {
  return <div class="empty">{children}</div>;
}

export function Section({ title, count, aside, children }: {
  title: string;
  count?: number | undefined;
  aside?: ComponentChildren;
  children: ComponentChildren;
}) {
  return (
    <section>
      <header class="of-section">
        <h2>{title}{count !== undefined && count > 0 && <span class="count">{count}</span>}</h2>
        {aside}
      </header>
      {children}
    </section>
  );
}

export function Fact({ name, children }: { name: string; children: ComponentChildren }) {
  return <div><dt>{name}</dt><dd>{children}</dd></div>;
}

export function Figure({ name, value, href, note, tone }: { name: string; value: ComponentChildren; href: string; note?: ComponentChildren; tone?: string | undefined }) {
  return (
    <a class={`figure ${tone ?? ""}`} href={href}>
      <span class="soft">{name}</span>
      <strong>{value}</strong>
      <span class="soft note">{note}</span>
    </a>
  );
}

// What a subscription included. It follows an amount of money, and is none itself.
export function ListPrice({ amount }: { amount: number | undefined }) {
  return amount ? <span class="soft number" title="Included in a subscription, not billed"> + {money(amount)} list price</span> : null;
}

// The part of a cost that is an upper bound.
export function Unconfirmed({ amount }: { amount: number | undefined }) {
  return amount ? <span class="soft unconfirmed" title="The most that calls without an answer can have cost">{money(amount)} of it unconfirmed</span> : null;
}

export function Spent({ cost, budget, included }: { cost: number | undefined; budget?: number | null | undefined; included?: number | undefined }) {
  if (cost === undefined) return <span class="faint">–</span>;
  if (!budget) return <span class={cost === 0 ? "number faint" : "number"}>{money(cost)}<ListPrice amount={included} /></span>;
  const part = Math.min(100, ((cost + (included ?? 0)) / budget) * 100);
  return (
    <span class="spent" title={`${money(cost)} of ${money(budget)}`}>
      <span class="number">{money(cost)}<ListPrice amount={included} /></span>
      <span class="soft number"> / {money(budget)}</span>
      <span class={part > 80 ? "meter high" : "meter"} aria-hidden="true"><i style={{ width: `${part}%` }} /></span>
    </span>
  );
}

export interface Tab {
  name: string;
  href: string;
  current: boolean;
  count?: number | undefined;
}
export function Tabs({ tabs, label }: { tabs: Tab[]; label: string }) {
  return (
    <nav class="tabs" aria-label={label}>
      {tabs.map((tab) => (
        <a key={tab.name} href={tab.href} aria-current={tab.current ? "page" : undefined}>
          {tab.name}
          {tab.count !== undefined && tab.count > 0 && <span class="count">{tab.count}</span>}
        </a>
      ))}
    </nav>
  );
}
