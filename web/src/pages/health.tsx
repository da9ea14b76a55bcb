// What is unwell, and what is done about it.
import { useMay } from "../account/rights";
import { get } from "../api/client";
import type { Finding } from "../api/types";
import { AlertsView } from "../health/alerts";
import { POLL_MS, useLive } from "../lib/live";
import { line, plain, words } from "../lib/text";
import { useTitle } from "../lib/title";
import { Command, Empty, Section, Time, Trouble } from "../ui/basics";
import { Mark, type Tone } from "../ui/state";
import { Table } from "../ui/table";

const MOST_SHOWN = 200;

function toneOf(finding: Finding): Tone {
  if (finding.problem === null) return "good";
  return finding.level === "down" ? "bad" : "hold";
}

function Checks() {
  const { data, problem } = useLive("health", (signal) => get<{ findings: Finding[] }>("/v1/health", {}, signal), POLL_MS);
  const findings = [...(data?.findings ?? [])].sort((one, other) => Number(one.problem === null) - Number(other.problem === null));
  return (
    <Section title="Checks" count={findings.length} aside={<Command text="ez health" />}>
      <Trouble problem={problem} />
      {findings.length > 0 && (
        <Table label="Checks" columns={["Of", "Finding", "Remedy", "Since"]}>
          {findings.slice(0, MOST_SHOWN).map((one) => (
            <tr key={`${one.kind} ${one.name}`}>
              <td><span class="state"><Mark tone={toneOf(one)} /> <span class="soft">{plain(words(one.kind))}</span> <b>{line(one.name, 60)}</b></span></td>
              <td>{plain(one.problem ?? "well")}</td>
              <td class="soft">{one.remedy === "none" ? "" : plain(words(one.remedy))}</td>
              <td class="soft"><Time at={one.since} /></td>
            </tr>
          ))}
        </Table>
      )}
    </Section>
  );
}

export function HealthPage() {
  useTitle("Health");
  const may = useMay();
  return (
    <>
      <header class="of-page"><h1>Health</h1></header>
      {may("metrics.read@*") && <AlertsView />}
      {may("admin.read@*") ? <Checks /> : may("self") && <section><Empty>The checks of the server are shown to administrators.</Empty></section>}
    </>
  );
}
