// Starts a run for the agent of worker.ts, and prints what came of it.
import { Client } from "ez-aigent";

const ez = new Client();
await ez.register({
  name: "greet",
  inputs: { who: { type: "string" } },
  tasks: [{ id: "say", agent: { type: "shout" }, prompt: "Hello, ${{ inputs.who }}" }],
});
const run = await ez.result(await ez.start("greet", { who: "Ada" }));
console.log(run.state, run.tasks?.[0]?.output);
