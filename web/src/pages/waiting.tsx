// What waits for a person, and the decision where it is read.
import { useEffect } from "preact/hooks";
import { currentNamespace, get, path } from "../api/client";
import type { Job } from "../api/job";
import type { Awaited, Page } from "../api/types";
import { JobList } from "../job/list";
import { useFollowed } from "../lib/followed";
import type { Live } from "../lib/live";
import { line, person, plain } from "../lib/text";
import { useTitle } from "../lib/title";
import { Conflict } from "../review/conflict";
import { conflictKind } from "../review/conflict-kind";
import { decisions, perform, speak } from "../run/actions";
import { isOfJob, useOpenJobs } from "../run/jobs";
import { addressOf, titleOf } from "../run/standing";
import { Button, Command, Empty, Time, Trouble } from "../ui/basics";
import { ask } from "../ui/dialog";
import { Markdown } from "../ui/markdown";
import { NotifyButton, notifies } from "../ui/notify";
import { Mark } from "../ui/state";
import { InReview } from "./pull-requests";

const KINDS = { approval: "Approval", conflict: "Does not merge", review: "Needs review", test: "Test needs a review", failure: "Out of attempts" } as const;
const DETAILS = { conflict: "What conflicts", review: "Flagged changes", test: "The test and how it fails" } as const;

export type Waits = Live<Page<Awaited>>;

// What the person may decide, in all their namespaces. The stream of runs tells of one only, so this is polled.
export function useWaiting(): Waits {
  return useFollowed("waiting", (signal) => get<Page<Awaited>>("/v1/waiting", { limit: 200 }, signal), () => true, notifies());
}

// The jobs that wait for the person, without those that `waiting` has.
export function useWaitingJobs(waiting: Waits): Job[] {
  return useOpenJobs().data?.filter((job) => job.status !== "working" && !waiting.data?.items.some((item) => item.run === job.run)) ?? [];
}

// For a page that shows the list: the frame's may be some seconds old.
export function useFresh(waiting: Waits): void {
  useEffect(() => { if (waiting.data) waiting.again(); }, []);
}

function Origin({ item, kind }: { item: Awaited; kind: string }) {
  const run = item.run_summary;
  return (
    <>
      <span class="kind">{kind}</span>
      {isOfJob(run) ? <a href={addressOf(run)}>{titleOf(run)}</a> : <a href={addressOf(run, path`/tasks/${item.task}`)}>{titleOf(run)} / {plain(item.label ?? item.task)}</a>}
      <span class="id">{item.run}</span>
      {run.started_by && <span class="kind">by {person(run.started_by)}</span>}
      {run.namespace !== currentNamespace() && <span class="label">{plain(run.namespace)}</span>}
    </>
  );
}

function OpenQuestion({ item }: { item: Extract<Awaited, { kind: "question" }> }) {
  const answer = (given: string): void => ask({ ...speak(item.run, item.task, "answer", item.text, item.number, item.run_summary.namespace), given });
  return (
    <article class="decision">
      <Mark tone="ask" />
      <div class="grow">
        <p class="of"><Origin item={item} kind="Question" /></p>
        <Markdown text={item.text} />
        {item.default !== null && item.due_at !== null && <p class="soft">Without an answer it takes “{line(item.default, 200)}” <Time at={item.due_at} />.</p>}
      </div>
      <div class="buttons">
        {item.choices.map((choice) => <Button key={choice} title={choice} onClick={() => answer(choice)}>{line(choice, 30)}</Button>)}
        <Button kind="main" icon="comment" onClick={() => answer("")}>Answer</Button>
      </div>
    </article>
  );
}

export function Decision({ item }: { item: Awaited }) {
  if (item.kind === "question") return <OpenQuestion item={item} />;
  const kind = item.kind === "conflict" ? conflictKind(item.error) : item.kind;
  const message = kind === "approval" ? item.message : "";
  const actions = decisions(item.run, item.task, kind, message, item.run_summary.namespace).filter(({ needs }) => item.actions.includes(needs));
  return (
    <article class="decision">
      <Mark tone={item.kind === "failure" ? "bad" : "ask"} />
      <div class="grow">
        <p class="of">
          <Origin item={item} kind={KINDS[kind]} />
          {item.role !== "" && <span class="label">needs {plain(item.role)}</span>}
        </p>
        {message === "" ? <p class="message">{plain(item.message)}</p> : <Markdown text={message} />}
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
        <a class="button plain" href={addressOf(item.run_summary, kind === "review" && !item.run_summary.goal ? "/changes" : path`/tasks/${item.task}?tab=changes`)}>Review</a>
        {actions.map((action) => (
          <Button key={action.name} kind={action.kind} icon={action.icon} onClick={() => perform(action)}>{action.name}</Button>
        ))}
      </div>
    </article>
  );
}

export function Waiting({ waiting }: { waiting: Waits }) {
  useTitle("Waiting");
  useFresh(waiting);
  const jobs = useWaitingJobs(waiting);
  return (
    <>
      <header class="of-page"><h1>Waits for a decision</h1><span class="grow" /><NotifyButton /><Command text="ez approvals" /></header>
      <Trouble problem={waiting.problem} />
      <div class="decisions">{waiting.data?.items.map((item) => <Decision key={`${item.run}/${item.task}`} item={item} />)}</div>
      {waiting.data && jobs.length > 0 && <JobList jobs={jobs} />}
      {waiting.data?.items.length === 0 && jobs.length === 0 && <Empty>Nothing waits for a decision of yours. Questions of agents, approvals, work to review, merges that do not fit and tasks that used up their attempts come here.</Empty>}
      <InReview most={200} />
    </>
  );
}
