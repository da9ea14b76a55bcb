// The box on Home: a sentence becomes a job, a goal or the input of a registered workflow.
import { useRef, useState } from "preact/hooks";
import { useMay } from "../account/rights";
import { currentNamespace, get, path, post, Problem } from "../api/client";
import type { Page, Workflow } from "../api/types";
import { startJob, type Started } from "../job/start";
import { newKey } from "../lib/browser";
import { dollars } from "../lib/dollars";
import { useLive } from "../lib/live";
import { refresh } from "../lib/refresh";
import { go } from "../lib/router";
import { inputsFor, takesSentence } from "../lib/sentence";
import { line } from "../lib/text";
import { Words } from "../review/verdict";
import { agentTypes } from "../run/actions";
import { Trouble } from "../ui/basics";
import { say } from "../ui/dialog";
import { Check, Field, Form, Select, submitOnCtrlEnter, type FieldValues } from "../ui/form";
import { knownRepositories, Repositories, REPOSITORIES } from "../ui/repositories";

const MOST_READ = 40; // workflows, the newest
const JOB = "a job"; // no workflow has a blank in its name
const GOAL = "a goal";
const ABOUT: Record<string, string> = {
  [JOB]: "An agent works on a branch of its own. Your files change only when you apply its work.",
  [GOAL]: "A planner proposes the work, and you approve it first.",
};
const lastUsed = (): string => `ez.start-workflow.${currentNamespace()}`;

async function choices(signal: AbortSignal): Promise<{ workflows: Workflow[]; repositories: string[] }> {
  const [{ items }, repositories] = await Promise.all([get<Page<Workflow>>("/v1/workflows", { limit: 500 }, signal), knownRepositories(signal).catch(() => [])]);
  const newest = items.sort((one, other) => (other.registered_at ?? "").localeCompare(one.registered_at ?? "")).slice(0, MOST_READ);
  const workflows = await Promise.all(newest.map(({ name }) => get<Workflow>(path`/v1/workflows/${name}`, {}, signal)));
  return { workflows: workflows.filter(takesSentence), repositories };
}

function JobOptions() {
  const { data: agents = [] } = useLive("agents", agentTypes);
  return (
    <details>
      <summary>Options</summary>
      <div class="terms">
        <Select label="Agent" name="agent" options={[["", "the first that can run"], ...agents.map((type): [string, string] => [type, type])]} />
        <Field label="Test command" name="verify" hint="the project's" optional />
        <Check label="A reviewer looks for bugs" name="review" given />
      </div>
    </details>
  );
}

// The suggestion is made once: another person's job must not change the field while it is read or typed in.
function RepositoryField({ known, given }: { known: string[]; given: unknown }) {
  const [newest = ""] = useRef(known).current;
  return <Field label="Repository" name="repository" list={REPOSITORIES} hint="/srv/repository or https://github.com/org/name" given={typeof given === "string" ? given : newest} />;
}

function requestOf(way: string, workflow: Workflow | undefined, value: FieldValues): object {
  const [sentence, repository] = [value("sentence").trim(), value("repository").trim()];
  if (sentence === "") throw new Problem(0, "", "Say what should be done.", "");
  if (workflow) return { workflow: workflow.name, version: workflow.version, inputs: inputsFor(workflow, sentence, repository) };
  const terms = { repository, cost_budget: value("budget").trim() === "" ? undefined : dollars(value("budget")) };
  if (way === GOAL) return { ...terms, description: sentence };
  return { ...terms, tasks: [{ prompt: sentence }], agent: value("agent") || undefined, verify: value("verify") || undefined, review: value("review") ? undefined : false };
}

export function StartBox() {
  const [sentence, setSentence] = useState("");
  const [jobNotes, setJobNotes] = useState<string[]>([]);
  const [open, setOpen] = useState(false);
  const [picked, setPicked] = useState(() => localStorage.getItem(lastUsed()));
  const [lastJob, setLastJob] = useState("");
  const { data, problem } = useLive(open ? `choices after ${lastJob}` : null, choices);
  const may_plan = useMay()("workflow.write");
  const ways = data ? [...(may_plan ? [JOB, GOAL] : []), ...data.workflows.map(({ name }) => name)] : [];
  const way = ways.find((name) => name === picked) ?? ways[0];
  const workflow = data?.workflows.find(({ name }) => name === way);
  const git = workflow?.definition?.inputs?.find((input) => input.type === "git");
  const sent = useRef({ request: "", key: "" }); // the same request again, after a lost answer, starts no second run

  const start = async (value: FieldValues): Promise<void> => {
    if (way === undefined) throw new Problem(0, "", "No workflow is chosen.", "");
    const request = requestOf(way, workflow, value);
    if (sent.current.request !== JSON.stringify(request)) sent.current = { request: JSON.stringify(request), key: newKey() };
    const { key } = sent.current;
    const { run, notes = [] } = await (way === JOB ? startJob(request, key) : post<Started>(workflow ? "/v1/runs" : "/v1/goals", request, { "Idempotency-Key": key }));
    localStorage.setItem(lastUsed(), workflow?.name ?? "");
    say([`${run} has started`, ...(way === JOB ? [] : notes)].join(". "));
    if (way !== JOB) {
      go(path`/runs/${run}`);
      return;
    }
    // The job appears in the list below, and the box is free for the next one.
    sent.current.request = "";
    setSentence((now) => (now === sentence ? "" : now));
    setOpen(false);
    setLastJob(run);
    setJobNotes(notes.map((note) => `${run}: ${note}`));
    refresh();
  };
  return (
    <div class={open ? "start-box open" : "start-box"}>
      <Form confirm="Start work" act={start} loading={open && !data}>
        <textarea name="sentence" aria-label="What should be done" placeholder="What should be done?" rows={open ? 3 : 1} required onFocus={() => setOpen(true)}
                  value={sentence} onInput={(event) => { setSentence(event.currentTarget.value); setOpen(true); }} onKeyDown={submitOnCtrlEnter} />
        <Trouble problem={problem} />
        {data && way === undefined && <p class="soft">No registered workflow takes a sentence as its input. Ask a maintainer for one, or <a href="/start">start another workflow</a>.</p>}
        {data && way !== undefined && (
          <>
            <div class="terms">
              <label>Run as<select value={way} onInput={(event) => setPicked(event.currentTarget.value)}>{ways.map((name) => <option key={name}>{name}</option>)}</select></label>
              {(!workflow || git) && <RepositoryField known={data.repositories} given={git?.default} />}
              {!workflow && <Field label="Budget in dollars" name="budget" hint={way === JOB ? "no limit" : "20"} optional />}
              <Repositories />
            </div>
            {way === JOB && <JobOptions />}
            <p class="soft">{ABOUT[way] ?? line(workflow?.description ?? "")}</p>
          </>
        )}
      </Form>
      {jobNotes.map((note) => <p key={note} class="held"><Words text={note} /></p>)}
    </div>
  );
}
