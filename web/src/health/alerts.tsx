// What the server warns of, and what it was told to keep quiet about.
import { Permitted } from "../account/rights";
import { get, path, post, remove } from "../api/client";
import type { Alert, Alerts } from "../api/types";
import { option } from "../lib/command";
import { POLL_MS, useLive } from "../lib/live";
import { line, plain, shell } from "../lib/text";
import { Button, Command, Empty, Section, Time, Trouble } from "../ui/basics";
import { ask } from "../ui/dialog";
import { Mark } from "../ui/state";
import { Table } from "../ui/table";

const SILENCES: Record<string, number> = { "1h": 3600, "8h": 28_800, "1d": 86_400, "7d": 604_800 };
const TONES = { firing: "bad", pending: "hold", silenced: "idle" } as const;

const pairs = (labels: Record<string, string>): string[] => Object.entries(labels).filter(([name]) => name !== "alertname").map(([name, value]) => `${name}=${value}`);

function Labels({ labels }: { labels: Record<string, string> }) {
  return <>{pairs(labels).map((pair) => <span key={pair} class="label">{line(pair, 60)}</span>)}</>;
}

function silence(alert: Alert): void {
  ask({
    title: `Silence ${alert.name}?`, text: "Nobody is told of it while it has these labels.", confirm: "Silence", comment: "Why",
    choice: { label: "For", required: true, options: () => Promise.resolve(Object.keys(SILENCES)) },
    command: (_, time) => `ez alerts --silence ${shell(alert.name)}${option("--label", ...pairs(alert.labels))} --for ${time}`,
    act: async (comment, time) => {
      await post("/v1/silences", { labels: { ...alert.labels, alertname: alert.name }, duration_s: SILENCES[time], comment });
      return `${alert.name} is silenced for ${time}`;
    },
  });
}

function unsilence(id: number): void {
  ask({
    title: "End this silence?", confirm: "End it", command: () => `ez alerts --unsilence ${id}`,
    act: () => remove(path`/v1/silences/${id}`).then(() => "The silence has ended"),
  });
}

export function AlertsView() {
  const { data, problem } = useLive("alerts", (signal) => get<Alerts>("/v1/alerts", {}, signal), POLL_MS);
  return (
    <>
      <Section title="Alerts" count={data?.alerts.length} aside={<Command text="ez alerts" />}>
        <Trouble problem={problem} />
        {data?.alerts.length === 0 && <Empty>No alert fires.</Empty>}
        <div class="decisions">
          {data?.alerts.map((alert) => (
            <article key={`${alert.name} ${pairs(alert.labels).join()}`} class="decision">
              <Mark tone={TONES[alert.state]} />
              <div class="grow">
                <p class="of"><b>{plain(alert.name)}</b><span class="kind">{alert.state}, began <Time at={alert.since} /></span><Labels labels={alert.labels} /></p>
                <p class="message">{plain(alert.summary)}</p>
              </div>
              {alert.state !== "silenced" && <div class="buttons"><Permitted to="admin.write@*"><Button icon="bell" onClick={() => silence(alert)}>Silence</Button></Permitted></div>}
            </article>
          ))}
        </div>
      </Section>
      {data && data.silences.length > 0 && (
        <Section title="Silences">
          <Table label="Silences" columns={["Of", "Ends", "By"]} actions>
            {data.silences.map((one) => (
              <tr key={one.id}>
                <td><b>{plain(one.labels["alertname"] ?? "any alert")}</b> <Labels labels={one.labels} /></td>
                <td><Time at={one.until} /></td>
                <td class="soft">{plain(one.by)}{one.comment && `: ${line(one.comment, 120)}`}</td>
                <td class="right"><Permitted to="admin.write@*"><Button kind="bare" onClick={() => unsilence(one.id)}>End</Button></Permitted></td>
              </tr>
            ))}
          </Table>
        </Section>
      )}
    </>
  );
}
