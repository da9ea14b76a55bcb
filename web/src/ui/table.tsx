import type { ComponentChildren } from "preact";

// `actions`: the rows have one more cell, with buttons.
export function Table({ label, columns, actions = false, children }: { label: string; columns: string[]; actions?: boolean; children: ComponentChildren }) {
  return (
    <div class="scroll" tabIndex={0}>
      <table class="rows" aria-label={label}>
        <thead><tr>{columns.map((name) => <th key={name}>{name}</th>)}{actions && <th><span class="unseen">Actions</span></th>}</tr></thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}
