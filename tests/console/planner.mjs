// An agent type whose worker is the test. `next` ends its next task with that result, and gives the task.
import { api } from "./browser.mjs";

export async function planner(type) {
  const { agent } = await api("POST", "/v1/agents", { name: type, type });
  const next = async (result) => {
    const [item] = (await api("POST", "/v1/work", { agent, want: 1, wait_ms: 45_000 })).tasks;
    const { run, task, attempt, fence, kind } = item;
    await api("POST", "/v1/work", { agent, want: 0, results: [{ run, task, attempt, fence, kind, ...result }] });
    return item;
  };
  return { asks: (question) => next({ outcome: "failed", question }), plans: (summary, ...edits) => next({ outcome: "succeeded", output: { summary, edits } }) };
}
