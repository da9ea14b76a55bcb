// flow.js RUNS: one Node process starts runs of four tasks, does the tasks and waits for each end.
import { Client } from "ez-aigent";

const RUNS_AT_ONCE = 1000;
const runs = Number(process.argv[2]);
const graph = { a: [], b: ["a"], c: ["a"], d: ["b", "c"] };
const tasks = Object.entries(graph).map(([id, dependencies]) => ({ id, dependencies, agent: { type: "bench" }, prompt: id }));

const ez = new Client();
await ez.register({ name: "bench", tasks });
const stop = new AbortController();
let done = 0;
const worker = ez.work({ type: "bench", capacity: 1024, signal: stop.signal }, () => void done++);

let started = 0;
async function drive(): Promise<void> {
  while (started++ < runs) {
    const state = await ez.wait(await ez.start("bench"));
    if (state !== "succeeded") throw new Error(`a run ended as ${state}`);
  }
}

const [begun, cpuBefore] = [performance.now(), process.cpuUsage()];
await Promise.all(Array.from({ length: RUNS_AT_ONCE }, drive));
const [seconds, cpu] = [(performance.now() - begun) / 1000, process.cpuUsage(cpuBefore)];
stop.abort();
await worker;
const node_cpu_us_per_task = Math.round((cpu.user + cpu.system) / done);
console.log(JSON.stringify({ tasks: done, tasks_per_s: Math.round(done / seconds), node_cpu_us_per_task }));
