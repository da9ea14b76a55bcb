// The box on Home: a sentence becomes the input of a registered workflow, or a goal.
import { useRef, useState } from "preact/hooks";
import { useMay } from "../account/rights";
import { currentNamespace, get, path, post, Problem } from "../api/client";
import type { Page, Workflow } from "../api/types";
import { newKey } from "../lib/browser";
import { dollars } from "../lib/dollars";
import { useLive } from "../lib/live";
import { go } from "../lib/router";
import { inputsFor, takesSentence } from "../lib/sentence";
import { line } from "../lib/text";
import { Trouble } from "../ui/basics";
import { say } from "../ui/dialog";
import { Field, Form, type FieldValues } from "../ui/form";
import { knownRepositories, Repositories, REPOSITORIES } from "../ui/repositories";

const MOST_READ = 40; // workflows, the newest
const GOAL = "a goal"; // no workflow has a blank in its name
const lastUsed = (): string => `ez.start.${currentNamespace()}`;

async function choices(signal: AbortSignal): Promise<{ workflows: Workflow[]; repositories: string[] }> {
  const [{ items }, repositories] = await Promise.all([get<Page<Workflow>>("/v1/workflows", { limit: 500 }, signal), knownRepositories(signal).catch(() => [])]);
  const newest = items.sort((one, other) => (other.registered_at ?? "").localeCompare(one.registered_at ?? "")).slice(0, MOST_READ);
  const workflows = await Promise.all(newest.map(({ name }) => get<Workflow>(path`/v1/workflows/${name}`, {}, signal)));
  return { workflows: workflows.filter(takesSentence), repositories };
}

export function StartBox() {
  const [open, setOpen] = useState(false);
  const [picked, setPicked] = useState(() => localStorage.getItem(lastUsed()));
  const { data, problem } = useLive(open ? "choices" : null, choices);
  const may_plan = useMay()("workflow.write");
  const ways = data ? [...data.workflows.map(({ name }) => name), ...(may_plan ? [GOAL] : [])] : [];
  const way = ways.find((name) => name === picked) ?? ways[0];
  const workflow = data?.workflows.find(({ name }) => name === way);
  const git = workflow?.definition?.inputs?.find((input) => input.type === "git");
  const sent = useRef({ request: "", key: "" }); // the same request again, after a lost answer, starts no second run

  const start = async (value: FieldValues): Promise<void> => {
    const [sentence, repository] = [value("sentence").trim(), value("repository").trim()];
    if (sentence === "") throw new Problem(0, "", "Say what should be done.", "");
    if (way === undefined) throw new Problem(0, "", "No workflow is chosen.", "");
    const request = workflow
      ? { workflow: workflow.name, version: workflow.version, inputs: inputsFor(workflow, sentence, repository) }
      : { description: sentence, repository, cost_budget: value("budget").trim() === "" ? undefined : dollars(value("budget")) };
    if (sent.current.request !== JSON.stringify(request)) sent.current = { request: JSON.stringify(request), key: newKey() };
    const { run, notes = [] } = await post<{ run: string; notes?: string[] }>(workflow ? "/v1/runs" : "/v1/goals", request, { "Idempotency-Key": sent.current.key });
    localStorage.setItem(lastUsed(), way);
    say([`${run} has started`, ...notes].join(". "));
    go(path`/runs/${run}`);
  };
  return (
    <div class={open ? "start-box open" : "start-box"}>
      <Form confirm="Start work" act={start}>
        <textarea name="sentence" aria-label="What should be done" placeholder="What should be done?" rows={open ? 3 : 1} required onFocus={() => setOpen(true)}
                  onKeyDown={(event) => { if (event.key === "Enter" && (event.metaKey || event.ctrlKey)) event.currentTarget.form?.requestSubmit(); }} />
        <Trouble problem={problem} />
        {data && way === undefined && <p class="soft">No registered workflow takes a sentence as its input. Ask a maintainer for one, or <a href="/start">start another workflow</a>.</p>}
        {data && way !== undefined && (
          <>
            <div class="terms">
              <label>Run as<select value={way} onInput={(event) => setPicked(event.currentTarget.value)}>{ways.map((name) => <option key={name}>{name}</option>)}</select></label>
              {(!workflow || git) && (
                <Field label="Repository" name="repository" list={REPOSITORIES} hint="/srv/repository or https://github.com/org/name"
                       given={typeof git?.default === "string" ? git.default : data.repositories[0] ?? ""} />
              )}
              {!workflow && <Field label="Budget in dollars" name="budget" hint="20" optional />}
              <Repositories />
            </div>
            <p class="soft">{workflow ? line(workflow.description ?? "") : "A planner proposes the work, and you approve it first."}</p>
          </>
        )}
      </Form>
    </div>
  );
}
