// What a goal knows of its product: the design, the requirements of a proposed plan, and what explorers found.
import type { Design, Goal, PlannedRequirement } from "../api/goal";
import { plain } from "../lib/text";
import { Button, Section } from "../ui/basics";
import { Markdown } from "../ui/markdown";
import type { EditForm, Editor } from "./editor";
import { useFirst } from "./parts";

const FIRST = 60;

export function DesignText({ design }: { design: Design }) {
  const rules = Object.entries(design.access?.routes ?? {}).map(([who, routes]) => [who, ...routes].join("\n  ")).join("\n");
  return (
    <div class="design">
      <p class="prose"><b>Stack:</b> {plain(design.stack)}{design.accounts && "; with accounts"}</p>
      {design.text && <details><summary>Text for DESIGN.md</summary><Markdown text={design.text} /></details>}
      {design.environment && <details><summary>Services and start</summary><pre tabIndex={0}>{plain(design.environment)}</pre></details>}
      {rules && <details><summary>Who may call what</summary><pre tabIndex={0}>{plain(rules)}</pre></details>}
    </div>
  );
}

const strike = (run: string, { id }: PlannedRequirement): EditForm => ({
  title: `Strike out ${id}`, about: "It will be neither required nor checked. The plan goes on waiting for your approval.", fields: null,
  edit: () => ({ edit: "strike_requirement", id }), command: () => `ez goal strike ${run} ${id}`,
});

function checkText({ test, check, scenarios }: PlannedRequirement): string {
  return [test && `tests in ${test}`, check, ...scenarios.map((one) => `the scenario: ${one}`)].filter(Boolean).join("\n") || "a script that another agent writes";
}

export function PlannedRequirements({ run, all, editor }: { run: string; all: PlannedRequirement[]; editor: Editor }) {
  const [shown, more] = useFirst(all, FIRST);
  if (all.length === 0) return null;
  return (
    <>
      <ul class="plan-lines" aria-label="Proposed requirements">
        {shown.map((one) => (
          <li key={one.id}>
            <b class={one.new ? "good" : "ask"}>{one.new ? "+" : "~"}</b>
            <div>
              <p class="prose">requirement {plain(one.id)}: {plain(one.text)}{one.was && ` (was: ${plain(one.was)})`}</p>
              <p class="prose soft">Checked by {plain(checkText(one))}{one.how && `\nHow to tell: ${plain(one.how)}`}</p>
              {one.new && one.proposed_by && editor.allowed && <Button kind="bare" icon="cross" onClick={() => editor.open(strike(run, one))}>Strike out {one.id}</Button>}
            </div>
          </li>
        ))}
      </ul>
      {more}
    </>
  );
}

export function Product({ goal }: { goal: Goal }) {
  const notes = goal.exploration?.notes ?? [];
  const unapproved = goal.unapproved ?? [];
  return (
    <>
      {unapproved.length > 0 && (
        <Section title="Not approved by you">{unapproved.map((one, index) => <p key={index} class="prose">{plain(one.task)} {plain(one.text)}</p>)}</Section>
      )}
      {goal.design && <Section title="Design"><DesignText design={goal.design} /></Section>}
      {notes.length > 0 && <Section title="Exploration">{notes.map((note, index) => <p key={index} class="prose">{plain(note)}</p>)}</Section>}
    </>
  );
}
