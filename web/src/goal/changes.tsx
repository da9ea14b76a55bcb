// What people ask of a goal, and what it asks of them: questions, proposed plans and changes.
import { useEffect, useState } from "preact/hooks";
import { useRunRights } from "../account/rights";
import type { Edit, Goal, GoalChange } from "../api/goal";
import type { Awaited, FullRun } from "../api/types";
import { refresh } from "../lib/refresh";
import { line, money, plain, words } from "../lib/text";
import { Decision, type Waits } from "../pages/waiting";
import { changeCommand, changeGoal, isOver, planDecisions } from "../run/actions";
import { Section } from "../ui/basics";
import { say } from "../ui/dialog";
import { Form } from "../ui/form";
import { Markdown } from "../ui/markdown";
import { useOffer } from "../ui/offers";
import { Mark, Marked, type Tone } from "../ui/state";
import { Table } from "../ui/table";
import type { Editor } from "./editor";
import { Buttons, estimateText, Lines } from "./parts";
import { DesignText, PlannedRequirements } from "./product";

const STATES: Record<GoalChange["state"], [Tone, string]> = {
  pending: ["run", "being planned"], proposed: ["ask", "needs approval"], accepted: ["good", "accepted"], rejected: ["idle", "rejected"], failed: ["bad", "not planned"],
};

function wholeText({ edit, id = "", ...members }: Edit): string {
  const given = Object.entries(members).filter(([, value]) => value !== null);
  const lines = given.map(([name, value]) => `  ${name}: ${(typeof value === "string" ? value : JSON.stringify(value)).replaceAll("\n", "\n    ")}`);
  return [`${words(edit)} ${id}`, ...lines].join("\n");
}

function Proposal({ run, change, task, editor }: { run: FullRun; change: GoalChange; task: string; editor: Editor }) {
  const may = useRunRights(run.id, task);
  const actions = planDecisions(run.id, task).filter(({ needs }) => may(needs));
  const [whole, setWhole] = useState(false);
  useOffer(`${run.id} ${task}`, actions);
  const planned = change.requirements ?? [];
  const rest = change.lines.filter((text) => !planned.some(({ id }) => text.startsWith(`requirement ${id}: `, 2)));
  const kind = change.text === null ? "Proposed plan" : "Proposed change";
  const left = run.budget_microusd ? ` ${money(Math.max(0, run.budget_microusd - (run.cost_microusd ?? 0) - (run.subscription_microusd ?? 0)))} of the budget is left.` : "";
  return (
    <article class="decision" aria-label={kind}>
      <Mark tone="ask" />
      <div class="grow">
        <p class="of"><b>{kind}</b>{change.text !== null && <span class="kind">for “{line(change.text, 200)}”</span>}</p>
        <Markdown text={change.summary ?? ""} />
        {change.design && <DesignText design={change.design} />}
        <PlannedRequirements run={run.id} all={planned} editor={editor} />
        <Lines lines={rest} />
        {change.estimate && change.estimate.tasks > 0 && <p class="soft under">Estimate for {estimateText(change.estimate, run)}{left}</p>}
        <details onToggle={(event) => setWhole(event.currentTarget.open)}>
          <summary>Full texts, checks and scripts</summary>
          {whole && <pre tabIndex={0}>{plain((change.edits ?? []).map(wholeText).join("\n\n"))}</pre>}
        </details>
      </div>
      <Buttons actions={actions} />
    </article>
  );
}

export function Decisions({ run, goal, waiting, editor }: { run: FullRun; goal: Goal; waiting: Waits; editor: Editor }) {
  const asking = goal.tasks.filter((task) => task.state === "question").map((task) => task.id);
  useEffect(waiting.again, [asking.join(), run.waiting_for_person]);
  // The list of what waits can be newer than the goal, so an approval that the goal does not have yet may be a proposal's.
  const roles = new Map(goal.tasks.map((task) => [task.id, task.role]));
  const ofProposal = ({ task, kind }: Awaited): boolean => (roles.has(task) ? roles.get(task) === "approve" : kind === "approval");
  const others = waiting.data?.items.filter((item) => item.run === run.id && !ofProposal(item)) ?? [];
  const proposed = goal.changes.find((change) => change.state === "proposed");
  if (isOver(run.state) || (others.length === 0 && !proposed)) return null;
  return (
    <Section title="Waits for a decision">
      <div class="decisions">
        {others.map((item) => <Decision key={item.task} item={item} />)}
        {proposed?.task && <Proposal key={proposed.task} run={run} change={proposed} task={proposed.task} editor={editor} />}
      </div>
    </Section>
  );
}

export function AskForChange({ run, goal }: { run: FullRun; goal: Goal }) {
  const [sent, setSent] = useState(0);
  const allowed = useRunRights(run.id)("change_goal");
  const over = isOver(run.state);
  const asked = goal.changes.filter((change) => change.text !== null).reverse();
  const send = async (text: string): Promise<void> => {
    say(await changeGoal(run.id, text));
    setSent(sent + 1);
    refresh();
  };
  if (!allowed && asked.length === 0) return null;
  return (
    <Section title="Change the goal">
      {allowed && (
        <Form key={sent} confirm="Ask for the change" quiet act={(value) => send(value("text"))} command={(value) => changeCommand(run.id, value("text"))}>
          <label><span class="unseen">What should change</span><textarea name="text" rows={2} required placeholder="Also export as CSV" /></label>
          <p class="soft">
            {over ? "This run is over, so a new one starts from its branch." : "The work goes on meanwhile."} You see what the change adds and removes, and what it may cost, before you approve it.
          </p>
        </Form>
      )}
      {asked.length > 0 && (
        <Table label="Changes that were asked for" columns={["Asked for", "State", "By"]} wide={["By"]}>
          {asked.map((change) => {
            const [tone, word] = over && (change.state === "pending" || change.state === "proposed") ? ["idle" as const, "not made"] : STATES[change.state];
            return (
              <tr key={change.number}>
                <td class="whole">{line(change.text ?? "", 240)}{change.state === "failed" && <p class="soft">{line(change.note ?? "", 240)}</p>}</td>
                <td><Marked tone={tone} word={word} /></td>
                <td class="soft number wide">{plain(change.by ?? "")}</td>
              </tr>
            );
          })}
        </Table>
      )}
    </Section>
  );
}
