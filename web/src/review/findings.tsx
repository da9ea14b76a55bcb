// Findings as a list, and each one at its lines. What reviewers and probes wrote is shown as plain text.
import { useContext } from "preact/hooks";
import type { ProbeRun, WorkFinding } from "../api/review";
import { line, plain } from "../lib/text";
import { Copy } from "../ui/basics";
import { FindingActions, ReviewedContext } from "./finding-actions";
import type { Pin } from "./pins";

function Label({ finding, number }: { finding: WorkFinding; number: number }) {
  return <><span class="soft number">{number}.</span> <b class={`severity-${finding.severity}`}><span class="unseen">{finding.severity}: </span>{line(finding.label, 40)}</b></>;
}

export function FindingList({ findings, show }: { findings: WorkFinding[]; show: (id: string) => void }) {
  const dismissed = useContext(ReviewedContext)?.review.dismissed ?? [];
  if (findings.length === 0) return null;
  return (
    <ol class="finding-list" aria-label="Findings">
      {findings.map((finding, index) => (
        <li key={index}>
          <a href={`#finding-${index + 1}`} onClick={() => show(`finding-${index + 1}`)}><Label finding={finding} number={index + 1} /> <span class="subject">{dismissed.includes(finding.key ?? "") && <><span class="badge">dismissed</span> </>}{line(finding.subject || finding.text)}</span></a>
        </li>
      ))}
    </ol>
  );
}

function Output({ name, ran }: { name: string; ran: ProbeRun }) {
  if (ran.status < 0 && ran.output === "") return null; // it has not run
  return (
    <figure>
      <figcaption>{name}: <b class={ran.status === 0 ? "good" : "bad"}>{ran.status === 0 ? "passes" : "fails"}</b></figcaption>
      <pre>{ran.output === "" ? <i class="soft">no output</i> : plain(ran.output)}</pre>
    </figure>
  );
}

// `apart`: its lines do not follow it.
export function FindingCard({ pin: { id, number, finding, place }, apart = false }: { pin: Pin; apart?: boolean }) {
  const { probe, command } = finding;
  const excerpt = apart && place === finding.locations[0] ? finding.excerpt : undefined;
  return (
    <div class={`pinned of-${finding.severity}`} id={id} tabIndex={-1} role="group" aria-label={`Finding ${number}`}>
      <p><Label finding={finding} number={number} /> {apart && place && <code>{plain(place.file)}{place.line && `:${place.line}`}</code>} <a class="back" href="#overview">All findings</a></p>
      <p>{plain(finding.text)}</p>
      {excerpt && <pre>{excerpt.text.trimEnd().split("\n").map((text, at) => <span key={at} class={excerpt.line + at === place?.line ? "meant" : undefined}>{`${excerpt.line + at}`.padStart(4)}{"  "}{plain(text)}</span>)}</pre>}
      {probe && (
        <>
          <div class="outputs"><Output name="Before the change" ran={probe.before} /><Output name={finding.kind === "probe_fixed" ? "Before the fix" : "With the change"} ran={probe.after} /></div>
          {probe.dispute && <p><b>The author disputes it:</b> {plain(probe.dispute)}</p>}
          <details><summary>The script</summary><pre>{plain(probe.script)}</pre>{probe.artifact && <p class="soft">Files has all of <code>{plain(probe.artifact)}</code> and its outputs.</p>}</details>
        </>
      )}
      {command && !probe && <p><code>{plain(command)}</code> <Copy text={command} what="the command that reproduces it" /></p>}
      <FindingActions finding={finding} number={number} />
    </div>
  );
}
