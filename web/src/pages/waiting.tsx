// What waits for a person, and the decision where it is read.
import { useEffect } from "preact/hooks";
import { get, path } from "../api/client";
import type { AgentQuestion, Approval, Page, Run } from "../api/types";
import { useFollowed } from "../lib/followed";
import type { Live } from "../lib/live";
import { line, plain } from "../lib/text";
import { useTitle } from "../lib/title";
import { Conflict } from "../review/conflict";
import { conflictKind } from "../review/conflict-kind";
import { decisions, perform, speak } from "../run/actions";
import { Button, Command, Empty, Time, Trouble } from "../ui/basics";
import { ask } from "../ui/dialog";
import { NotifyButton, notifies } from "../ui/notify";
import { Mark } from "../ui/state";

const KINDS = { approval: "Approval", conflict: "Does not merge", review: "Work needs a review", test: "Test needs a review", failure: "Out of attempts" } as const;
const DETAILS = { conflict: "What conflicts", review: "What is in doubt", test: "The test and how it fails" } as const;

type Asked = AgentQuestion & { kind: "question"; message: string };

type AllWaiting = Page<Approval | Asked> & { any_live: boolean }; // a task of a live run may begin to wait at any time
export type Waits = Live<AllWaiting>;

async function allWaiting(signal: AbortSignal): Promise<AllWaiting> {
  const [approvals, questions] = await Promise.all([
    get<Page<Approval>>("/v1/approvals", { limit: 200 }, signal), get<Page<AgentQuestion>>("/v1/questions", { limit: 200 }, signal),
  ]);
  const asked = questions.items.map((one): Asked => ({ ...one, kind: "question", message: one.text }));
  // A task that has paused on its question is in both lists.
  const others = approvals.items.filter((item) => !asked.some((one) => one.run === item.run && one.task === item.task));
  const items = [...asked, ...others];
  const any_live = items.length > 0 || (await get<Page<Run>>("/v1/runs", { state: "live", limit: 1 }, signal)).items.length > 0;
  return { items, next_cursor: approvals.next_cursor ?? questions.next_cursor, any_live };
}

export function useWaiting(): Waits {
  return useFollowed("waiting", allWaiting, (found) => found.any_live, notifies());
}

// For a page that shows the list: the frame's may be some seconds old.
export function useFresh(waiting: Waits): void {
  useEffect(() => { if (waiting.data) waiting.again(); }, []);
}

function Origin({ item, kind }: { item: Approval | Asked; kind: string }) {
  return (
    <>
      <span class="kind">{kind}</span>
      <a href={path`/runs/${item.run}/tasks/${item.task}`}>{line(item.workflow, 60)} / {plain(item.task)}</a>
      <span class="id">{item.run}</span>
    </>
  );
}

function OpenQuestion({ item }: { item: Asked }) {
  const answer = (given: string): void => ask({ ...speak(item.run, item.task, "answer", item.text, item.number), given });
  return (
    <article class="decision">
      <Mark tone="ask" />
      <div class="grow">
        <p class="of"><Origin item={item} kind="Question" /></p>
        <p class="message">{plain(item.text)}</p>
        {item.default !== null && item.due_at !== null && <p class="soft">Without an answer it takes “{line(item.default, 200)}” <Time at={item.due_at} />.</p>}
      </div>
      <div class="buttons">
        {item.choices.map((choice) => <Button key={choice} title={choice} onClick={() => answer(choice)}>{line(choice, 30)}</Button>)}
        <Button kind="main" icon="comment" onClick={() => answer("")}>Answer</Button>
      </div>
    </article>
  );
}

export function Decision({ item }: { item: Approval | Asked }) {
  if (item.kind === "question") return <OpenQuestion item={item} />;
  const kind = item.kind === "conflict" ? conflictKind(item.error) : item.kind;
  return (
    <article class="decision">
      <Mark tone={item.kind === "failure" ? "bad" : "ask"} />
      <div class="grow">
        <p class="of">
          <Origin item={item} kind={KINDS[kind]} />
          {item.role !== "" && <span class="label">needs {plain(item.role)}</span>}
        </p>
        <p class="message">{plain(item.message)}</p>
        {item.conflict && (
          <details>
            <summary>{DETAILS[conflictKind(item.error)]}</summary>
            <Conflict text={item.conflict} />
          </details>
        )}
        {item.resolver?.tries.map((tried) => (
          <p key={tried.number} class="soft">Try {tried.number} by {plain(item.resolver?.agent_type ?? "")}: {line(tried.error?.message ?? "", 200)}</p>
        ))}
      </div>
      <div class="buttons">
        <a class="button plain" href={path`/runs/${item.run}/tasks/${item.task}?tab=changes`}>Review</a>
        {decisions(item.run, item.task, kind).map((action) => (
          <Button key={action.name} kind={action.kind} icon={action.icon} onClick={() => perform(action)}>{action.name}</Button>
        ))}
      </div>
    </article>
  );
}

export function Waiting({ waiting }: { waiting: Waits }) {
  useTitle("Waiting");
  useFresh(waiting);
  return (
    <>
      <header class="of-page"><h1>Waits for a decision</h1><span class="grow" /><NotifyButton /><Command text="ez approvals" /></header>
      <Trouble problem={waiting.problem} />
      <div class="decisions">{waiting.data?.items.map((item) => <Decision key={`${item.run}/${item.task}`} item={item} />)}</div>
      {waiting.data?.items.length === 0 && <Empty>Nothing waits for a decision. Questions of agents, approvals, work to review, merges that do not fit and tasks that used up their attempts come here.</Empty>}
    </>
  );
}
