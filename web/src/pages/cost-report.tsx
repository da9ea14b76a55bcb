// What the runs of a period cost, by day, person and repository. Days are those of the browser's time zone.
import { asProblem, get } from "../api/client";
import { useLive } from "../lib/live";
import { go, usePlace, withQuery } from "../lib/router";
import { count, line, money, person, shell } from "../lib/text";
import { Command, Empty, Section, Tabs, Trouble } from "../ui/basics";

const DAY_MS = 86_400_000;
const MOST_BARS = 366;

interface Group {
  name: string | null;
  runs: number;
  cost_microusd: number;
}
interface Report {
  zone: string;
  runs: number;
  cost_microusd: number;
  by_day: Group[];
  by_person: Group[];
  by_repository: Group[];
}

const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);
const shifted = (day: string, days: number): string => dayOf(Date.parse(day) + days * DAY_MS);
const isDay = (text: string | null): text is string => text !== null && /^2\d{3}-\d\d-\d\d$/.test(text) && !Number.isNaN(Date.parse(text));

async function loadReport(period: { from: string; before: string }, signal: AbortSignal): Promise<Report> {
  try {
    return await get<Report>("/v1/costs/report", { ...period, zone: Intl.DateTimeFormat().resolvedOptions().timeZone }, signal);
  } catch (error) {
    if (!asProblem(error).message.startsWith("zone:")) throw error;
    return get<Report>("/v1/costs/report", period, signal); // the server does not know the zone
  }
}

function Groups({ head, groups, total, shown = line }: { head: string; groups: Group[]; total: number; shown?: (name: string) => string }) {
  return (
    <div class="scroll">
      <table class="rows cost-groups" aria-label={`By ${head.toLowerCase()}`}>
        <thead><tr><th>{head}</th><th class="right">Runs</th><th class="right">Cost</th></tr></thead>
        <tbody>
          {groups.map((group) => (
            <tr key={group.name}>
              <td>{group.name === null ? <span class="soft">none</span> : shown(group.name)}</td>
              <td class="right number">{group.runs.toLocaleString("en")}</td>
              <td class="right number">
                {money(group.cost_microusd)}
                <span class="meter" aria-hidden="true"><i style={{ width: `${(group.cost_microusd / total) * 100}%` }} /></span>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Days({ report, from, to }: { report: Report; from: string; to: string }) {
  const table = <Groups head="Day" groups={[...report.by_day].reverse()} total={report.cost_microusd} />;
  const length = (Date.parse(to) - Date.parse(from)) / DAY_MS + 1;
  if (length > MOST_BARS) return table;
  const costs = new Map(report.by_day.map((day) => [day.name, day.cost_microusd]));
  const most = Math.max(...costs.values());
  return (
    <>
      <figure class="cost-days">
        <div aria-hidden="true">
          {Array.from({ length }, (_, index) => shifted(from, index)).map((day) => (
            <span key={day} title={`${day}: ${money(costs.get(day) ?? 0)}`}>{costs.has(day) && <i style={{ height: `${((costs.get(day) ?? 0) / most) * 100}%` }} />}</span>
          ))}
        </div>
        <figcaption class="soft"><span>{from}</span><span>highest day {money(most)}</span><span>{to}</span></figcaption>
      </figure>
      <details class="cost-table"><summary>As a table</summary>{table}</details>
    </>
  );
}

export function CostReport() {
  const { query } = usePlace();
  const today = dayOf(Date.now() - new Date().getTimezoneOffset() * 60_000);
  const [first, last] = [query.get("from"), query.get("to")];
  const to = isDay(last) ? last : today;
  const from = isDay(first) ? first : shifted(to, -29);
  const before = shifted(to, 1);
  const { data: report, problem } = useLive(`costs ${from} ${to}`, (signal) => loadReport({ from, before }, signal), 30_000);
  const month = `${today.slice(0, 8)}01`;
  const periods = [
    ["7 days", shifted(today, -6), today], ["30 days", shifted(today, -29), today],
    ["This month", month, today], ["Last month", `${shifted(month, -1).slice(0, 8)}01`, shifted(month, -1)],
  ] as const;
  const chosen = periods.find(([, start, end]) => start === from && end === to)?.[0];
  const choose = (name: "from" | "to", day: string): void => {
    if (isDay(day)) go(withQuery({ from, to, [name]: day }), { replace: true });
  };
  return (
    <>
      <header class="of-page"><h1>Costs</h1><Command text={`ez cost --from ${from} --before ${before}${report && report.zone !== "UTC" ? ` --zone ${shell(report.zone)}` : ""}`} /></header>
      <div class="cost-period">
        <Tabs label="Period" tabs={periods.map(([name, start, end]) => ({ name, href: withQuery({ from: start, to: end }), current: name === chosen }))} />
        <label>From<input type="date" value={from} onChange={(event) => choose("from", event.currentTarget.value)} /></label>
        <label>To<input type="date" value={to} onChange={(event) => choose("to", event.currentTarget.value)} /></label>
      </div>
      <Trouble problem={problem} />
      {report?.runs === 0 && <Empty>No run that started in this period cost anything.</Empty>}
      {report && report.runs > 0 && (
        <>
          <p class="cost-total"><strong>{money(report.cost_microusd)}</strong> <span class="soft">for {count(report.runs, "run")}, by the day they started ({report.zone})</span></p>
          <Days report={report} from={from} to={to} />
          <div class="cost-columns">
            <Section title="By person"><Groups head="Person" shown={person} groups={report.by_person} total={report.cost_microusd} /></Section>
            <Section title="By repository"><Groups head="Repository" groups={report.by_repository} total={report.cost_microusd} /></Section>
          </div>
        </>
      )}
    </>
  );
}
