// An agent of the type `shout`. Ctrl-C lets it finish what it holds.
import { Client } from "ez-aigent";

const stop = new AbortController();
process.once("SIGINT", () => stop.abort());
await new Client().work({ type: "shout", capacity: 4, signal: stop.signal }, async (task, attempt) => {
  await attempt.log(`asked: ${task.prompt}`);
  return { text: task.prompt?.toUpperCase() };
});
