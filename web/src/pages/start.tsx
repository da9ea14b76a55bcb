// Starting a run: the form is made of the workflow's declared inputs.
import { useState } from "preact/hooks";
import { Permitted } from "../account/rights";
import { get, path, post, Problem } from "../api/client";
import type { FullRun, Json, Page, Workflow, WorkflowInput } from "../api/types";
import { newKey } from "../lib/browser";
import { literal, option } from "../lib/command";
import { POLL_MS, useLive } from "../lib/live";
import { go, usePlace } from "../lib/router";
import { count, line, plain } from "../lib/text";
import { useTitle } from "../lib/title";
import { Button, Command, Empty, Time, Trouble } from "../ui/basics";
import { say } from "../ui/dialog";
import { Repositories, REPOSITORIES } from "../ui/repositories";

const HINTS: Record<string, string> = { list: '["a", "b"]', map: '{"name": "value"}', git: "/srv/repository or https://github.com/org/name" };

export function Workflows() {
  useTitle("Start");
  const found = useLive("workflows", (signal) => get<Page<Workflow>>("/v1/workflows", { limit: 500 }, signal), POLL_MS);
  return (
    <>
      <header class="of-page"><h1>Start a run</h1><span class="grow" /><Permitted to="workflow.write"><a class="button plain" href="/goal">Start a goal</a><a class="button plain" href="/plan">Plan from a description</a></Permitted><Command text="ez workflow list" /></header>
      <Trouble problem={found.problem} />
      {found.data?.items.length === 0 && <Empty>No workflow is registered. <code>ez run FILE</code> registers one and runs it; <code>ez new</code> writes one from a description.</Empty>}
      {found.data && found.data.items.length > 0 && (
        <div class="scroll">
          <table class="rows" aria-label="Workflows">
            <thead><tr><th>Workflow</th><th class="wide">Tasks</th><th class="right wide">Version</th><th class="right">Registered</th></tr></thead>
            <tbody>
              {found.data.items.map((workflow) => (
                <tr key={workflow.name}>
                  <td><div class="main-cell"><a class="row-link" href={path`/start/${workflow.name}`}><b>{plain(workflow.name)}</b></a><span class="why-line">{line(workflow.description ?? "", 140)}</span></div></td>
                  <td class="soft wide">{count(workflow.tasks ?? 0, "task")}</td>
                  <td class="right number soft wide">{workflow.version}</td>
                  <td class="right soft"><Time at={workflow.registered_at} /></td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
    </>
  );
}

const textOf = (value: Json | undefined): string => (value === undefined || value === null ? "" : typeof value === "string" ? value : JSON.stringify(value));

function Field({ input, value, change, problem }: { input: WorkflowInput; value: string; change: (text: string) => void; problem: boolean }) {
  const required = input.default === undefined;
  const id = `input-${input.name}`;
  const common = { id, name: input.name, "aria-describedby": `${id}-about`, "aria-invalid": problem };
  return (
    <div class="input">
      <label for={id}>{plain(input.name)} <span class="soft">{input.type}{required ? "" : ", optional"}</span></label>
      {input.type === "bool" ? (
        <select {...common} value={value} required={required} onInput={(event) => change(event.currentTarget.value)}>
          <option value="">{required ? "choose" : `as the workflow says: ${textOf(input.default)}`}</option>
          <option value="true">true</option>
          <option value="false">false</option>
        </select>
      ) : input.type === "string" || input.type === "list" || input.type === "map" ? (
        <textarea {...common} rows={value.includes("\n") || value.length > 70 ? 5 : 1} value={value} placeholder={textOf(input.default) || HINTS[input.type]} required={required}
                  spellcheck={input.type === "string"} onInput={(event) => change(event.currentTarget.value)} />
      ) : (
        <input {...common} type="text" inputMode={input.type === "int" ? "numeric" : input.type === "number" ? "decimal" : "text"} value={value} list={input.type === "git" ? REPOSITORIES : undefined}
               placeholder={textOf(input.default) || HINTS[input.type] || ""} required={required} spellcheck={false} onInput={(event) => change(event.currentTarget.value)} />
      )}
      <p class="soft" id={`${id}-about`}>{plain(input.description ?? "")}</p>
    </div>
  );
}

// The values that were typed; those left empty take the workflow's default. Texts are converted to the declared type by
// the server.
function given(inputs: WorkflowInput[], values: Record<string, string>): Record<string, string> {
  return Object.fromEntries(inputs.flatMap((input) => (values[input.name] ? [[input.name, values[input.name] ?? ""]] : [])));
}

function Form({ workflow, first }: { workflow: Workflow; first: Record<string, string> }) {
  const inputs = workflow.definition?.inputs ?? [];
  const [values, setValues] = useState(first);
  const [priority, setPriority] = useState("");
  const [key, setKey] = useState(newKey);
  const [busy, setBusy] = useState(false);
  const [problem, setProblem] = useState<Problem>();
  const start = async (): Promise<void> => {
    setBusy(true);
    try {
      const body = { workflow: workflow.name, version: workflow.version, inputs: given(inputs, values), idempotency_key: key, ...(priority === "" ? {} : { priority }) };
      const started = await post<{ run: string }>("/v1/runs", body);
      say(`${started.run} has started`);
      go(path`/runs/${started.run}`);
    } catch (error) {
      if (error instanceof Problem) {
        setProblem(error);
        if (error.status !== 0) setKey(newKey()); // it was refused: what is sent next is another request
      }
      setBusy(false);
    }
  };
  const pairs = Object.entries(given(inputs, values)).map(([name, value]) => `${name}=${literal(value)}`);
  return (
    <form class="start" onSubmit={(event) => { event.preventDefault(); void start(); }}>
      {inputs.map((input) => (
        <Field key={input.name} input={input} value={values[input.name] ?? ""} problem={problem?.message.includes(input.name) ?? false}
               change={(text) => setValues({ ...values, [input.name]: text })} />
      ))}
      {inputs.some((input) => input.type === "git") && <Repositories />}
      {inputs.length === 0 && <p class="soft">This workflow asks for nothing.</p>}
      <div class="input">
        <label for="priority">Priority</label>
        <select id="priority" value={priority} onInput={(event) => setPriority(event.currentTarget.value)}>
          <option value="">as the workflow says</option>
          {["critical", "high", "normal", "low", "deferred"].map((name) => <option key={name} value={name}>{name}</option>)}
        </select>
      </div>
      <Trouble problem={problem} />
      <footer><Permitted to="run.start"><button type="submit" class="main" disabled={busy}>Start the run</button></Permitted></footer>
      <div class="same">
        <Command text={`ez run FILE${option("--input", ...pairs)}${option("--priority", priority)}`} />
        <p class="soft">does the same, with your file of this workflow as <code>FILE</code>.</p>
      </div>
    </form>
  );
}

export function StartForm({ name }: { name: string }) {
  useTitle(`Start ${name}`);
  const from = usePlace().query.get("from") ?? "";
  const workflow = useLive(`workflow ${name}`, (signal) => get<Workflow>(path`/v1/workflows/${name}`, {}, signal));
  const earlier = useLive(from === "" ? null : `inputs of ${from}`, (signal) => get<FullRun>(path`/v1/runs/${from}`, {}, signal));
  const ready = workflow.data && (from === "" || earlier.data || earlier.problem);
  return (
    <>
      <header class="of-page"><h1>{plain(name)}</h1><Button kind="bare" icon="left" onClick={() => go("/start")}>Workflows</Button></header>
      <Trouble problem={workflow.problem} />
      {workflow.data?.description && <p class="soft about-workflow">{plain(workflow.data.description)}</p>}
      {ready && workflow.data && (
        <Form workflow={workflow.data} first={Object.fromEntries(Object.entries(earlier.data?.inputs ?? {}).map(([input, value]) => [input, textOf(value)]))} />
      )}
      {workflow.data?.source && <details class="source"><summary>The workflow file</summary><pre>{plain(workflow.data.source)}</pre></details>}
    </>
  );
}
