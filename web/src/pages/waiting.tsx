// What waits for a person, and the decision where it is read.
import { get, path } from "../api/client";
import type { Approval, Page } from "../api/types";
import { useLive } from "../lib/live";
import { line, plain } from "../lib/text";
import { useTitle } from "../lib/title";
import { conflictKind, decisions, perform } from "../run/actions";
import { Button, Command, Empty, Trouble } from "../ui/basics";
import { NotifyButton, notifies } from "../ui/notify";
import { Mark } from "../ui/state";

export const EVERY_MS = 3000;
const KINDS = { approval: "Approval", conflict: "Does not merge", review: "Work needs a review", test: "Test needs a review", failure: "Out of attempts" } as const;
const DETAILS = { conflict: "What conflicts", review: "What is in doubt", test: "The test and how it fails" } as const;

export function useWaiting() {
  return useLive("waiting", (signal) => get<Page<Approval>>("/v1/approvals", { limit: 200 }, signal), EVERY_MS, notifies());
}

export function Decision({ item, again }: { item: Approval; again: () => void }) {
  const kind = item.kind === "conflict" ? conflictKind(item.error) : item.kind;
  return (
    <article class="decision">
      <Mark tone={item.kind === "failure" ? "bad" : "ask"} />
      <div class="grow">
        <p class="of">
          <span class="kind">{KINDS[kind]}</span>
          <a href={path`/runs/${item.run}/tasks/${item.task}`}>{line(item.workflow, 60)} / {plain(item.task)}</a>
          <span class="id">{item.run}</span>
          {item.role !== "" && <span class="label">needs {plain(item.role)}</span>}
        </p>
        <p class="message">{plain(item.message)}</p>
        {item.conflict && (
          <details>
            <summary>{DETAILS[conflictKind(item.error)]}</summary>
            <pre>{plain(item.conflict)}</pre>
          </details>
        )}
        {item.resolver?.tries.map((tried) => (
          <p key={tried.number} class="soft">Try {tried.number} by {plain(item.resolver?.agent_type ?? "")}: {line(tried.error?.message ?? "", 200)}</p>
        ))}
      </div>
      <div class="buttons">
        {item.kind !== "approval" && <a class="button plain" href={path`/runs/${item.run}/tasks/${item.task}?tab=changes`}>Review</a>}
        {decisions(item.run, item.task, kind, again).map((action) => (
          <Button key={action.name} kind={action.kind} icon={action.icon} onClick={() => perform(action)}>{action.name}</Button>
        ))}
      </div>
    </article>
  );
}

export function Waiting() {
  useTitle("Waiting");
  const waiting = useWaiting();
  return (
    <>
      <header class="of-page"><h1>Waits for a decision</h1><span class="grow" /><NotifyButton /><Command text="ez approvals" /></header>
      <Trouble problem={waiting.problem} />
      <div class="decisions">{waiting.data?.items.map((item) => <Decision key={`${item.run}/${item.task}`} item={item} again={waiting.again} />)}</div>
      {waiting.data?.items.length === 0 && <Empty>Nothing waits for a decision. Approvals, work to review, merges that do not fit and tasks that used up their attempts come here.</Empty>}
    </>
  );
}
