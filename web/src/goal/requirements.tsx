// The requirements of a goal; the selected one with its check, its evidence and what can be done with it.
import { Fragment } from "preact";
import type { Goal, Requirement } from "../api/goal";
import type { Task } from "../api/types";
import { usePlace } from "../lib/router";
import { count, line, plain, words } from "../lib/text";
import { Acceptance, lastScenarios } from "../review/acceptance";
import type { Action } from "../run/actions";
import { Button, Empty, Fact, Section } from "../ui/basics";
import { Filter } from "../ui/filter";
import { Marked, type Tone } from "../ui/state";
import { Table } from "../ui/table";
import type { Editor } from "./editor";
import { addRequirement, addTask, changeRequirement, dropRequirement, isSettled, waiveRequirement } from "./forms";
import { Choice, hasWords, Links, Panel, Text, useFirst, within } from "./parts";

const FIRST = 50;
const FEW = 10; // need no filter
// In the order of a long list: what needs attention comes first.
const TONES: Record<string, Tone> = {
  broken: "bad", cannot_be_checked: "ask", set_aside: "ask", being_built: "run", open: "idle", holds: "good", waived: "hold", not_counted: "idle", dropped: "idle",
};
const ORDER = Object.keys(TONES);

function standingOf(one: Requirement): string {
  if (one.optional && (one.state === "open" || one.state === "cannot_be_checked")) return "not_counted"; // until it has held
  return one.state !== "open" ? one.state : one.set_aside ? "set_aside" : one.being_built ? "being_built" : "open";
}

// How many requirements have each standing.
export const standings = (goal: Goal): [string, number][] => ORDER.map((name) => [name, goal.requirements.filter((one) => standingOf(one) === name).length]);

function Evidence({ goal, one }: { goal: Goal; one: Requirement }) {
  const { seen_to_fail: first, verdict } = one;
  if (!first && !verdict) return null;
  const where = ({ commit, task }: { commit: string; task: string }) => (
    <>{commit !== "" && <> on <code>{plain(commit.slice(0, 10))}</code></>}, in <Links goal={goal} view="tasks" ids={[task]} /></>
  );
  return (
    <Fact name="Evidence">
      {verdict && <p>The check last <b class={verdict.passed ? "good" : "bad"}>{verdict.passed ? "passed" : "failed"}</b>{where(verdict)}.</p>}
      {first && !first.untried && <p>{first.held_before ? "It passed before any work" : "It was seen to fail"}{where(first)}.</p>}
      {first?.written_by && <p>The agent {plain(first.written_by)} wrote it{one.example && ", and the code too"}.</p>}
      {one.example && <p>Another agent's example: <b class={one.example === "passes" ? "good" : "bad"}>{one.example}</b>.</p>}
      {one.check_rewrites > 0 && <p>It was written anew {count(one.check_rewrites, "time")}.</p>}
    </Fact>
  );
}

function Selected({ goal, tasks, one, editor }: { goal: Goal; tasks: Task[]; one: Requirement; editor: Editor }) {
  const run = goal.run.id;
  const change = editor.action("Change", "edit", () => changeRequirement(one));
  const actions: Action[] = isSettled(one) ? [change] : [
    change, ...(editor.live ? [editor.action("Add a task", "plus", () => addTask(goal, { requirements: [one.id] }))] : []),
    editor.action("Waive", "pause", () => waiveRequirement(run, one)), editor.action("Drop", "cross", () => dropRequirement(one), "danger"),
  ];
  const scenarios = lastScenarios(tasks).filter(({ script }) => script !== "" && one.check?.includes(script));
  return (
    <Panel name={`Requirement ${one.id}`} head={<h3>Requirement {plain(one.id)}</h3>} actions={editor.allowed ? actions : []} close={within(run, "goal")}>
      <Text name="Text" text={one.text} />
      <Text name="Why" text={one.note} />
      <Text name="How to tell" text={one.how} />
      {one.test && <Fact name="Test file"><code>{plain(one.test)}</code></Fact>}
      {one.check === null ? <Fact name="Check"><span class="soft">No check has been accepted.</span></Fact> : <Text name="Check" text={one.check} code />}
      <Evidence goal={goal} one={one} />
      {one.disputes?.map(({ task, reason, state, quote, ruling, diff }) => (
        <Fact key={task} name={`Dispute, ${state}`}>
          <p class="prose">{plain([reason, ruling && `Ruling: ${ruling}`, quote && `By the words: ${quote}`].filter(Boolean).join("\n"))}</p>
          {diff && <pre tabIndex={0}>{plain(diff)}</pre>}
          <Links goal={goal} view="tasks" ids={[task]} />
        </Fact>
      ))}
      {scenarios.length > 0 && <Fact name="Scenarios"><Acceptance scenarios={scenarios} run={run} /></Fact>}
      {one.tasks.length > 0 && <Fact name="Tasks"><Links goal={goal} view="plan" ids={one.tasks} /></Fact>}
      {one.source && <Fact name="Source"><code>{plain(one.source.file)}:{one.source.line}</code></Fact>}
    </Panel>
  );
}

export function Requirements({ goal, tasks, selected, editor }: { goal: Goal; tasks: Task[]; selected: string; editor: Editor }) {
  const { query } = usePlace();
  const [state, text] = [query.get("state") ?? "", query.get("text") ?? ""];
  const found = goal.requirements.filter((one) => one.id === selected || ((state === "" || standingOf(one) === state) && hasWords(text, one.id, one.text, one.milestone)));
  if (found.length > FIRST) found.sort((a, b) => ORDER.indexOf(standingOf(a)) - ORDER.indexOf(standingOf(b)));
  const at = found.findIndex((one) => one.id === selected);
  const [shown, more] = useFirst(found, FIRST, at);
  const states = standings(goal).map(([name, many]): [string, string] => [name, `${words(name)} (${many})`]);
  return (
    <Section title="Requirements" aside={editor.allowed && <Button kind="bare" icon="plus" onClick={() => editor.open(addRequirement(goal))}>Add a requirement</Button>}>
      <div id="requirements" tabIndex={-1}>
        {(goal.requirements.length > FEW || state !== "" || text !== "") && (
          <div class="filters">
            <Choice name="state" label="State" value={state} options={[["", "every state"], ...states]} />
            <Filter name="text" label="Search requirements" hint="Search: id, text, milestone" wide />
          </div>
        )}
        {selected !== "" && at < 0 && <Empty>{goal.run.id} has no requirement {plain(selected)}.</Empty>}
        {found.length === 0 ? <Empty>{goal.requirements.length === 0 ? "There are no requirements yet. They come with the first plan." : "No requirement is like this."}</Empty> : (
          <Table label="Requirements" columns={["Requirement", "State", "Milestone"]} wide={["Milestone"]}>
            {shown.map((one) => (
              <Fragment key={one.id}>
                <tr class={one.id === selected ? "selected" : undefined}>
                  <td class="whole">
                    <a class="row-link" href={within(goal.run.id, "goal", one.id === selected ? "" : one.id)} aria-expanded={one.id === selected}>
                      <span class="id">{plain(one.id)}</span> {one.state === "dropped" ? <s class="soft">{line(one.text, 240)}</s> : line(one.text, 240)}
                    </a>
                    {one.note && <p class="soft">{line(one.note, 160)}</p>}
                  </td>
                  <td><Marked tone={TONES[standingOf(one)] ?? "idle"} word={words(standingOf(one))} /></td>
                  <td class="id wide">{plain(one.milestone ?? "")}</td>
                </tr>
                {one.id === selected && <tr class="opened"><td colSpan={3}><Selected goal={goal} tasks={tasks} one={one} editor={editor} /></td></tr>}
              </Fragment>
            ))}
          </Table>
        )}
        {more}
      </div>
    </Section>
  );
}
