// Who works, on what, and for whom.
import { Permitted } from "../account/rights";
import { get, path, post } from "../api/client";
import { getPages } from "../api/pages";
import type { Agent, Namespace, Page, Pause, Run, Task } from "../api/types";
import { option } from "../lib/command";
import { useFollowed } from "../lib/followed";
import { POLL_MS, useLive } from "../lib/live";
import { line, plain, shell } from "../lib/text";
import { useTitle } from "../lib/title";
import { Button, Command, Empty, Section, Time, Trouble } from "../ui/basics";
import { ask } from "../ui/dialog";
import { Mark } from "../ui/state";

// The server has no list of running tasks: each run is asked for its own.
const MOST_LIVE = 2000; // runs that are looked at
const MOST_ASKED = 200; // of them, for their tasks
const MOST_TASKS = 2000; // of one run
const AT_ONCE = 3;
const UNFOLDED = 4; // tasks of one agent

interface Work {
  run: string;
  task: string;
}

interface AllWork {
  by_agent: Map<string, Work[]>;
  whole: boolean;
  any_live: boolean;
}

async function workByAgent(signal: AbortSignal): Promise<AllWork> {
  const live = await getPages<Run>("/v1/runs", { state: "live" }, MOST_LIVE, signal);
  const busy = live.items.flatMap((run) => ["running", "merging"].filter((state) => run.counts?.[state]).map((state) => ({ run: run.id, state })));
  const all: AllWork = { by_agent: new Map(), whole: live.next_cursor === null && busy.length <= MOST_ASKED, any_live: live.items.length > 0 };
  const left = busy.slice(0, MOST_ASKED);
  while (left.length > 0) {
    const some = await Promise.all(left.splice(0, AT_ONCE).map(async ({ run, state }) => ({ run, tasks: await getPages<Task>(path`/v1/runs/${run}/tasks`, { state }, MOST_TASKS, signal) })));
    for (const { run, tasks } of some) {
      if (tasks.next_cursor !== null) all.whole = false;
      for (const { id, agent } of tasks.items) if (agent) all.by_agent.set(agent, [...(all.by_agent.get(agent) ?? []), { run, task: id }]);
    }
  }
  return all;
}

function WorksOn({ agent, work }: { agent: Agent; work: Work[] }) {
  const links = work.map(({ run, task }) => <a key={`${run} ${task}`} class="label" href={path`/runs/${run}/tasks/${task}`}>{run} / {line(task, 30)}</a>);
  return (
    <div class="works-on">
      {links.slice(0, UNFOLDED)}
      <span class="soft number">{agent.running} of {agent.capacity}</span>
      {links.length > UNFOLDED && <details><summary>{links.length - UNFOLDED} more</summary><div class="works-on">{links.slice(UNFOLDED)}</div></details>}
    </div>
  );
}

function pauseType(agent: Agent): void {
  const paused = agent.held_by !== null && agent.held_by !== undefined;
  const verb = paused ? "resume" : "pause";
  ask({
    title: paused ? `Give work to ${agent.type} again?` : `Pause all agents of type ${agent.type}?`,
    text: paused ? "" : "What runs is left to finish; nothing new is given to them.", confirm: paused ? "Resume" : "Pause",
    ...(paused ? {} : { comment: "Why" }),
    command: (comment) => `ez ${verb} --agent-type ${shell(agent.type)}${option("-m", comment)}`,
    act: async (comment) => {
      await post(`/v1/${verb}`, { agent_type: agent.type, ...(comment === "" ? {} : { comment }) });
      return paused ? `${agent.type} gets work again` : `${agent.type} is paused`;
    },
  });
}

export function Agents() {
  useTitle("Agents");
  const agents = useLive("agents", (signal) => get<Page<Agent>>("/v1/agents", { limit: 500 }, signal), POLL_MS);
  const work = useFollowed("work", workByAgent, (found) => found.any_live);
  const shares = useLive("namespaces", (signal) => get<Page<Namespace>>("/v1/namespaces", { namespace: "*", limit: 200 }, signal), 10_000);
  const pauses = useLive("pauses", (signal) => get<Page<Pause>>("/v1/pauses", {}, signal), 10_000);
  return (
    <>
      <header class="of-page"><h1>Agents</h1><Command text="ez agents" /></header>
      <Trouble problem={agents.problem ?? work.problem} />
      {agents.data?.items.length === 0 && <Empty>No agent is registered. <code>ez agent --server …</code> brings one.</Empty>}
      {agents.data && agents.data.items.length > 0 && (
        <div class="scroll">
          <table class="rows" aria-label="Agents">
            <thead><tr><th>Agent</th><th class="wide">Type</th><th>Works on</th><th class="right wide">Done</th><th class="right wide">Failed</th><th class="right wide">Since</th><th><span class="unseen">Actions</span></th></tr></thead>
            <tbody>
              {agents.data.items.map((agent) => (
                <tr key={agent.id}>
                  <td><span class="state"><Mark tone={agent.held_by ? "hold" : agent.running > 0 ? "run" : "idle"} /> <b>{line(agent.name, 60)}</b> <span class="id">{agent.id}</span></span></td>
                  <td class="soft wide">{plain(agent.type)}</td>
                  <td><WorksOn agent={agent} work={work.data?.by_agent.get(agent.id) ?? []} /></td>
                  <td class="right number wide">{agent.completed}</td>
                  <td class="right number wide">{agent.failed}</td>
                  <td class="right soft wide"><Time at={agent.registered_at} /></td>
                  <td class="right"><Permitted to="run.control@*"><Button kind="bare" icon={agent.held_by ? "start" : "pause"} onClick={() => pauseType(agent)}>{agent.held_by ? "Resume type" : "Pause type"}</Button></Permitted></td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {work.data?.whole === false && <p class="soft further">There is more work than this page looks up: it names tasks of the newest runs only. The numbers count all.</p>}
      {pauses.data && pauses.data.items.length > 0 && (
        <Section title="Paused" count={pauses.data.items.length}>
          <ul class="plain-list">
            {pauses.data.items.map((pause) => <li key={`${pause.kind} ${pause.name}`}>The {pause.kind.replace("_", " ")} <b>{plain(pause.name)}</b>, by {plain(pause.by)} <Time at={pause.since} />{pause.comment && `: ${line(pause.comment, 200)}`}</li>)}
          </ul>
        </Section>
      )}
      {shares.data && shares.data.items.length > 1 && (
        <Section title="Namespaces" aside={<Command text="ez namespace list" />}>
          <div class="scroll">
            <table class="rows" aria-label="Namespaces">
              <thead><tr><th>Namespace</th><th class="right">Weight</th><th class="right">Live runs</th><th class="right">Wait</th><th class="right">Run</th><th class="right">Limit</th></tr></thead>
              <tbody>
                {shares.data.items.map((one) => (
                  <tr key={one.name}><td>{plain(one.name)}{one.paused && <span class="badge"> paused</span>}</td><td class="right number">{one.weight}</td><td class="right number">{one.runs}</td><td class="right number">{one.ready}</td><td class="right number">{one.running}</td><td class="right number soft">{one.max_running ?? "none"}</td></tr>
                ))}
              </tbody>
            </table>
          </div>
        </Section>
      )}
    </>
  );
}
