// From a description to a workflow file, which is edited before it is registered and started.
import { useState } from "preact/hooks";
import { currentNamespace, get, path, post } from "../api/client";
import type { Plan, Workflow } from "../api/types";
import { literal } from "../lib/command";
import { useLive } from "../lib/live";
import { go } from "../lib/router";
import { money, plain, shell } from "../lib/text";
import { duration } from "../lib/time";
import { useTitle } from "../lib/title";
import { Button, Command, Section } from "../ui/basics";
import { Form } from "../ui/form";
import { Table } from "../ui/table";

// A plan was paid for: it outlives a reload and a visit to another page.
const DRAFT = "ez-plan";
const savedDraft = (): Plan | null => JSON.parse(sessionStorage.getItem(DRAFT) ?? "null") as Plan | null;

const minutes = (count: number): string => (count === 0 ? "–" : duration(count * 60_000));

function Estimate({ plan }: { plan: Plan }) {
  const { estimate } = plan;
  return (
    <>
      <p>{plain(plan.summary)}</p>
      <Table label="Planned tasks" columns={["Task", "Agent", "Cost", "Time"]}>
        {estimate.tasks.map((task) => (
          <tr key={task.task}>
            <td><b>{plain(task.task)}</b></td>
            <td class="soft">{plain(task.agent)}</td>
            <td class="number">{task.cost_microusd === null ? "no price" : money(task.cost_microusd)}</td>
            <td class="number">{minutes(task.minutes)}</td>
          </tr>
        ))}
      </Table>
      <p class="soft">
        A guess for the plan as it came: {money(estimate.cost_low_microusd)} to {money(estimate.cost_high_microusd)}, {minutes(estimate.minutes)} with enough
        agents. Planning cost {money(plan.planning_cost_microusd)} ({plain(plan.planner)}).
      </p>
    </>
  );
}

function Editor({ plan, keep }: { plan: Plan; keep: (plan: Plan | null) => void }) {
  const name = /^name:\s*["']?([\w.-]+)/m.exec(plan.source)?.[1] ?? plan.name;
  const same = useLive(`workflow ${name}`, (signal) => get<Workflow>(path`/v1/workflows/${name}`, {}, signal));
  const register = async (): Promise<void> => {
    const made = await post<{ name: string }>("/v1/workflows", { source: plan.source, namespace: currentNamespace() });
    keep(null);
    go(path`/start/${made.name}`);
  };
  return (
    <Section title={`The plan: ${name}`} aside={<Button kind="bare" icon="cross" onClick={() => keep(null)}>Discard</Button>}>
      <Estimate plan={plan} />
      <Form confirm={same.data ? `Replace ${name} and go on` : "Register and go on"} act={register}>
        <label>
          The workflow file
          <textarea class="code" rows={22} wrap="off" spellcheck={false} value={plan.source} onInput={(event) => keep({ ...plan, source: event.currentTarget.value })} />
        </label>
        {same.data && <p class="soft">A workflow of this name exists. This becomes its newest version, unless you change <code>name</code>.</p>}
      </Form>
    </Section>
  );
}

export function PlanPage() {
  useTitle("Plan");
  const [description, setDescription] = useState("");
  const [planning, setPlanning] = useState(false);
  const [plan, setPlan] = useState(savedDraft);
  const keep = (next: Plan | null): void => {
    setPlan(next);
    sessionStorage.setItem(DRAFT, JSON.stringify(next));
  };
  const make = async (): Promise<void> => {
    setPlanning(true);
    keep(await post<Plan>("/v1/plans", { description }).finally(() => setPlanning(false)));
  };
  return (
    <div class="plan">
      <header class="of-page"><h1>Plan from a description</h1><Command text={`ez new ${shell(literal(description || "DESCRIPTION"))}`} /></header>
      <Form confirm={plan ? "Plan anew" : "Make a plan"} quiet={plan !== null} act={make}>
        <label>
          What is wanted
          <textarea rows={4} required value={description} placeholder="Add full-text search to the boards, with tests" onInput={(event) => setDescription(event.currentTarget.value)} />
        </label>
        <p class="soft" role="status">{planning ? "A model is writing the plan. This can take a few minutes." : "A model writes the workflow. Nothing runs before you have read it."}</p>
      </Form>
      {plan && <Editor plan={plan} keep={keep} />}
    </div>
  );
}
