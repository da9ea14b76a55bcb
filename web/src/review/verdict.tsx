// The server's verdict, as it is worded there. Only checked work is green.
import type { WorkFinding } from "../api/review";
import type { Step, Verdict } from "../api/types";
import { line } from "../lib/text";
import { Mark, type Tone } from "../ui/state";

const TONES: Partial<Record<Verdict["outcome"], Tone>> = { pending: "run", checked: "good", partly_checked: "ask", not_checked: "ask", needs_review: "ask", failed: "bad", blocked: "bad" };
const LABELS: Record<Step["result"] | WorkFinding["severity"], string> = { passed: "soft", failed: "bad", not_tried: "ask", review: "ask", warning: "ask", note: "soft" };
const MOST_CHARACTERS = 1200;

// Commands stand between backticks.
export function Words({ text }: { text: string }) {
  return <>{line(text, MOST_CHARACTERS).split(/`([^`]+)`/).map((part, at) => (at % 2 === 1 ? <code key={at}>{part}</code> : part))}</>;
}

export function VerdictHeadline({ verdict }: { verdict: Verdict }) {
  return <b class="verdict"><Mark tone={TONES[verdict.outcome] ?? "idle"} size={15} /><span><Words text={verdict.headline} /></span></b>;
}

export function VerdictView({ verdict }: { verdict: Verdict }) {
  const rows = [
    ...verdict.steps.map((step) => ({ label: step.result, text: step.text })),
    ...verdict.findings.map((finding) => ({ label: finding.severity, text: (finding.task ? `${finding.task}: ` : "") + finding.text })),
  ];
  return (
    <div role="group" aria-label="Verdict">
      <VerdictHeadline verdict={verdict} />
      {rows.map(({ label, text }, at) => <p key={at} class={at < verdict.steps.length ? undefined : "of-finding"}><b class={LABELS[label]}>{label.replace("_", " ")}:</b> <Words text={text} /></p>)}
      {verdict.left_out > 0 && <p class="soft">and {verdict.left_out} more, which the tasks have</p>}
    </div>
  );
}
