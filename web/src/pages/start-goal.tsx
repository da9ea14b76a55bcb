// Starting a goal from a description, from specification files, or from both.
import { useRef, useState } from "preact/hooks";
import { asProblem, path, post, Problem } from "../api/client";
import { newKey } from "../lib/browser";
import { literal, option } from "../lib/command";
import { dollars } from "../lib/dollars";
import { useLive } from "../lib/live";
import { go } from "../lib/router";
import { bytes, plain, shell } from "../lib/text";
import { useTitle } from "../lib/title";
import { agentTypes } from "../run/actions";
import { Button, Trouble } from "../ui/basics";
import { say } from "../ui/dialog";
import { Area, Check, Field, Form, Select, type FieldValues } from "../ui/form";
import { Repositories, REPOSITORIES } from "../ui/repositories";

const MOST_BYTES = 4 * 1024 * 1024; // the server's limit for all files

interface Spec {
  key: string;
  name: string;
  text: string;
}
interface Started {
  run: string;
  notes: string[];
}

async function read(file: File): Promise<Spec> {
  if (file.size > MOST_BYTES) throw new Problem(0, "", `${file.name} has ${bytes(file.size)}; specifications have at most 4 MiB.`, "Choose the part that this goal is about.");
  const content = new Uint8Array(await file.arrayBuffer());
  const encoding = content[0] === 0xff && content[1] === 0xfe ? "utf-16le" : content[0] === 0xfe && content[1] === 0xff ? "utf-16be" : "utf-8";
  try {
    return { key: newKey(), name: file.name, text: new TextDecoder(encoding, { fatal: true }).decode(content) };
  } catch {
    throw new Problem(0, "", `${file.name} is not a text in UTF-8 or UTF-16.`, "Save it as Markdown or plain text, in UTF-8.");
  }
}

function requestOf(value: FieldValues, specs: Spec[]): object {
  const files = Object.fromEntries(specs.map((spec) => [value(spec.key).trim(), spec.text]));
  if (Object.keys(files).length < specs.length) throw new Problem(0, "", "Two files have the same path.", "Give each its path from the top of the repository.");
  const given = (name: string): string | undefined => value(name).trim() || undefined;
  return {
    description: given("description"), repository: given("repository"), agent: given("agent"), deadline: given("deadline"), yes: value("yes") !== "",
    cost_budget: given("budget") && dollars(value("budget")), files: specs.length > 0 ? files : undefined,
  };
}

// To be typed in the repository. None where `ez goal`, which takes one text or path, cannot do the same.
function commandOf(value: FieldValues, specs: Spec[]): string {
  const what = [...specs.map((spec) => `@${value(spec.key) || spec.name}`), ...(value("description") === "" ? [] : [literal(value("description"))])];
  if (what.length > 1) return "";
  return `ez goal ${shell(what[0] ?? "TEXT")}${option("--budget", value("budget").replace(/^\$/, ""))}`
    + `${option("--deadline", value("deadline"))}${option("--agent", value("agent"))}${value("yes") === "" ? "" : " --yes"}`;
}

export function StartGoal() {
  useTitle("Start a goal");
  const types = useLive("agent types", agentTypes).data ?? [];
  const [specs, setSpecs] = useState<Spec[]>([]);
  const [unread, setUnread] = useState<Problem>();
  const [started, setStarted] = useState<Started>();
  const sent = useRef({ request: "", key: "" }); // the same request again, after a lost answer, starts no second run
  const choose = (input: HTMLInputElement): void => {
    setUnread(undefined);
    Promise.all([...input.files ?? []].map(read)).then((more) => setSpecs((before) => [...before, ...more]), (error: unknown) => setUnread(asProblem(error)));
    input.value = "";
  };
  const start = async (value: FieldValues): Promise<void> => {
    const request = requestOf(value, specs);
    if (sent.current.request !== JSON.stringify(request)) sent.current = { request: JSON.stringify(request), key: newKey() };
    const answer = await post<Started>("/v1/goals", request, { "Idempotency-Key": sent.current.key });
    say(`${answer.run} has started`);
    if (answer.notes.length === 0) go(path`/runs/${answer.run}`);
    else setStarted(answer);
  };
  return (
    <div class="plan new-goal">
      <header class="of-page"><h1>Start a goal</h1><Button kind="bare" icon="left" onClick={() => go("/start")}>Workflows</Button></header>
      {started ? (
        <section aria-label="Notes">
          <p>{started.run} has started, with these notes:</p>
          <ul class="plain-list banner">{started.notes.map((note, index) => <li key={index}>{plain(note)}</li>)}</ul>
          <p><a href={path`/runs/${started.run}`} ref={(link) => link?.focus()}>Go to the goal</a></p>
        </section>
      ) : (
        <Form confirm="Start the goal" act={start} command={(value) => commandOf(value, specs)}>
          <p class="soft">A planner reads the repository and proposes requirements. Agents then work until they hold.</p>
          <Area label="What is wanted" name="description" rows={5} hint="A todo list as a web service, in Node.js without packages" />
          <label>Or specification files<input type="file" multiple onChange={(event) => choose(event.currentTarget)} /></label>
          <Trouble problem={unread} />
          {specs.map((spec) => (
            <div key={spec.key} class="spec">
              <div class="grow"><Field label={`Path of ${plain(spec.name)} in the repository`} name={spec.key} given={spec.name} /></div>
              <Button kind="bare" icon="cross" onClick={() => setSpecs(specs.filter((other) => other !== spec))}>Remove</Button>
            </div>
          ))}
          <Field label="Repository, a path on the server or an address" name="repository" list={REPOSITORIES} hint="/srv/repository or https://github.com/org/name" />
          <Repositories />
          <div class="fields">
            <Field label="Budget in dollars" name="budget" hint="20" optional />
            <Field label="Deadline" name="deadline" hint="none, or 2h" optional />
            <Select label="Agent" name="agent" options={[["", "the server chooses"], ...types.map((type): [string, string] => [type, type])]} />
          </div>
          <Check label="Take the default answers and approve the plan without asking me" name="yes" />
        </Form>
      )}
    </div>
  );
}
