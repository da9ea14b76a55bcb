// The secrets of the namespace by name. Their values never come to a browser.
import { get } from "../api/client";
import type { Page } from "../api/types";
import { inNamespace } from "../lib/command";
import { useLive } from "../lib/live";
import { usePlace, withQuery } from "../lib/router";
import { plain } from "../lib/text";
import { Command, Empty, Section, Time, Trouble } from "../ui/basics";
import { Table } from "../ui/table";

interface Secret {
  name: string;
  version?: number;
  updated_at?: string;
}

export function Secrets() {
  const cursor = usePlace().query.get("cursor") ?? "";
  const { data, problem } = useLive(`secrets ${cursor}`, (signal) => get<Page<Secret>>("/v1/secrets", { cursor, limit: 100 }, signal));
  return (
    <Section title="Secrets" aside={<Command text="ez secrets list" />}>
      <Trouble problem={problem} />
      {data?.items.length === 0 && <Empty>This namespace has no secrets. <code>{inNamespace("ez secrets set NAME")}</code> stores one.</Empty>}
      {data && data.items.length > 0 && (
        <Table label="Secrets" columns={["Name", "Version", "Changed"]}>
          {data.items.map((secret) => <tr key={secret.name}><td><b>{plain(secret.name)}</b></td><td class="number">{secret.version}</td><td><Time at={secret.updated_at} /></td></tr>)}
        </Table>
      )}
      {data?.next_cursor && <a class="button further" href={withQuery({ cursor: data.next_cursor })}>More</a>}
    </Section>
  );
}
