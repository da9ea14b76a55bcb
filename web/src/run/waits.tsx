// What a run waits for, and what it has waited for.
import type { Outage, Run } from "../api/types";
import { line } from "../lib/text";
import { duration, withLocalTimes } from "../lib/time";
import { Words } from "../review/verdict";
import { Section, Time } from "../ui/basics";
import { Mark } from "../ui/state";
import { Table } from "../ui/table";

export const toneOfWait = (wait: Outage): "ask" | "hold" => (wait.needs_person || wait.after_deadline ? "ask" : "hold");
const pastWaits = (run: Run): Outage[] => (run.outages ?? []).filter((wait) => wait.ended_at !== null);

export function PresentWaits({ run }: { run: Run }) {
  return (
    <>
      {run.waiting_for?.map((wait) => (
        <p key={wait.cause} class="outage"><Mark tone={toneOfWait(wait)} /><span><Words text={withLocalTimes(wait.text)} /></span></p>
      ))}
    </>
  );
}

// The same in short, for a list of runs.
export function WaitLines({ run }: { run: Run }) {
  return (
    <>
      {run.waiting_for?.map((wait) => (
        <p key={wait.cause} class="soft wait-line">waits for {line(wait.what, 40)}{wait.reset_known && <>, goes on <Time at={wait.until} /></>}</p>
      ))}
    </>
  );
}

export function PastWaits({ run }: { run: Run }) {
  const waits = pastWaits(run).reverse();
  if (waits.length === 0) return null;
  return (
    <Section title="Waits" count={waits.length}>
      <div id="waits" tabIndex={-1}>
        <Table label="Waits" columns={["Waited for", "How long", "Ended"]} wide={["Ended"]}>
          {waits.map((wait, at) => (
            <tr key={at}>
              <td class="whole">{line(wait.what, 60)}<p class="soft">{line(wait.message, 240)}</p></td>
              <td class="number">{duration(wait.waited_ms)}</td>
              <td class="soft number wide"><Time at={wait.ended_at} /></td>
            </tr>
          ))}
        </Table>
      </div>
    </Section>
  );
}

// One line, with the sum for each cause.
export function WaitedFor({ run }: { run: Run }) {
  const sums = new Map<string, number>();
  for (const wait of pastWaits(run)) sums.set(wait.what, (sums.get(wait.what) ?? 0) + wait.waited_ms);
  if (sums.size === 0) return null;
  return <p class="soft under links"><a href="#waits">It waited {[...sums].map(([what, ms]) => `${duration(ms)} for ${line(what, 60)}`).join(", ")}.</a></p>;
}
