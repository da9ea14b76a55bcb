// The audit record of all namespaces, newest first.
import { get } from "../api/client";
import type { Page } from "../api/types";
import { useLive } from "../lib/live";
import { go, usePlace, withQuery } from "../lib/router";
import { line } from "../lib/text";
import { Command, Empty, Section, Time, Trouble } from "../ui/basics";
import { Table } from "../ui/table";

interface AuditRecord {
  at: string;
  action: string;
  decision: string;
  principal?: string;
  resource?: string;
  reason?: string;
  address?: string;
}

export function Audit() {
  const { query } = usePlace();
  const [text = "", decision = "", cursor = ""] = ["text", "decision", "cursor"].map((name) => query.get(name) ?? "");
  const { data, problem } = useLive(`audit ${query.toString()}`, (signal) => get<Page<AuditRecord>>("/v1/audit", { namespace: "*", text, decision, cursor, limit: 100 }, signal));
  return (
    <Section title="Acts and refusals" aside={<Command text="ez audit verify" />}>
      <div class="audit-filter">
        <input type="search" aria-label="Search the audit record" placeholder="Search" defaultValue={text} onChange={(event) => go(withQuery({ text: event.currentTarget.value, cursor: "" }))} />
        <select aria-label="Decision" value={decision} onInput={(event) => go(withQuery({ decision: event.currentTarget.value, cursor: "" }))}>
          <option value="">All</option><option value="allow">Allowed</option><option value="deny">Refused</option>
        </select>
      </div>
      <Trouble problem={problem} />
      {data?.items.length === 0 && <Empty>No record fits.</Empty>}
      {data && data.items.length > 0 && (
        <Table label="Audit" columns={["When", "Who", "Action", "On", "Decision", "From"]}>
          {data.items.map((record, index) => (
            <tr key={index}>
              <td><Time at={record.at} /></td><td>{line(record.principal ?? "", 60)}</td><td><code>{line(record.action, 40)}</code></td><td>{line(record.resource ?? "", 60)}</td>
              <td title={record.reason}>{record.decision === "allow" ? "allowed" : <span class="wrong">refused</span>}</td><td><code>{line(record.address ?? "", 45)}</code></td>
            </tr>
          ))}
        </Table>
      )}
      {data?.next_cursor && <a class="button further" href={withQuery({ cursor: data.next_cursor })}>Older</a>}
    </Section>
  );
}
