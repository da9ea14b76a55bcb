import type { ComponentChildren } from "preact";

// `actions`: the rows have one more cell, with buttons. `wide`: the columns that a phone leaves out; their cells have that class.
export function Table({ label, columns, wide = [], actions = false, children }: {
  label: string;
  columns: string[];
  wide?: string[];
  actions?: boolean;
  children: ComponentChildren;
}) {
  return (
    <div class="scroll" tabIndex={0}>
      <table class="rows" aria-label={label}>
        <thead><tr>{columns.map((name) => <th key={name} class={wide.includes(name) ? "wide" : undefined}>{name}</th>)}{actions && <th><span class="unseen">Actions</span></th>}</tr></thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}
