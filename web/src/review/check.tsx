// What the task's check said last: on the merged tree when it came to a merge, else in the workspace. It is part of the
// attempt's log, between two lines of ez itself.
import { path, request } from "../api/client";
import type { Task } from "../api/types";
import { useLive } from "../lib/live";
import { plain } from "../lib/text";
import { conflictKind } from "../run/actions";
import { Mark } from "../ui/state";

const TAIL = 256 * 1024; // bytes of the log's end
const OURS = "[ez] ";
const BEGIN = /^\[ez\] verify( on the merged tree)?: (.*)$/;

interface Check {
  command: string;
  merged: boolean;
  text: string;
}

async function lastCheck(run: string, task: string, attempt: number, signal: AbortSignal): Promise<Check | null> {
  const target = path`/v1/runs/${run}/tasks/${task}/attempts/${attempt}/logs`;
  const size = Number((await request(target, { limit: 1 }, { signal })).headers.get("Ez-Log-Size") ?? 0);
  const text = await (await request(target, { offset: Math.max(0, size - TAIL) }, { signal })).text();
  const lines = text.split("\n");
  for (let from = lines.length - 1; from >= 0; from--) {
    const found = BEGIN.exec(lines[from] ?? "");
    if (!found) continue;
    const end = lines.findIndex((line, index) => index > from && line.startsWith(OURS));
    return { command: found[2] ?? "", merged: found[1] !== undefined, text: lines.slice(from + 1, end < 0 ? undefined : end).join("\n").trim() };
  }
  return null;
}

export function CheckResult({ run, task, attempt }: { run: string; task: Task; attempt: number }) {
  const check = useLive(`check ${run} ${task.id} ${attempt} ${task.state}`, (signal) => lastCheck(run, task.id, attempt, signal)).data;
  if (check === undefined) return null;
  if (check === null) return <aside class="check"><p class="soft">This task has no check.</p></aside>;
  const held = conflictKind(task.error) === "review"; // it has passed
  const failed = attempt < task.attempt || (!held && (task.error !== null || task.conflict !== null));
  const running = task.state === "running" || task.state === "merging";
  return (
    <aside class="check" aria-label="The check">
      <h3><Mark tone={running ? "run" : failed ? "bad" : "good"} size={15} /> {running ? "Check" : failed ? "Check failed" : "Check passed"}{check.merged && " on the merged tree"}</h3>
      <code>{plain(check.command)}</code>
      {check.text !== "" ? <pre tabIndex={0}>{plain(check.text)}</pre> : <p class="soft">It printed nothing.</p>}
    </aside>
  );
}
