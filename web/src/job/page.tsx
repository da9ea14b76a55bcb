// A job, under the name of any of its runs: at work, waiting for an answer, or finished. The words are the server's.
import { useEffect, useState } from "preact/hooks";
import { useRunRights } from "../account/rights";
import { path } from "../api/client";
import type { Job, JobStep } from "../api/job";
import type { Review } from "../api/review";
import type { FullRun } from "../api/types";
import { go } from "../lib/router";
import { count, line, plain, words } from "../lib/text";
import { useTitle } from "../lib/title";
import type { Waits } from "../pages/waiting";
import type { Jump } from "../review/file";
import { ReviewedContext } from "../review/finding-actions";
import { FindingList } from "../review/findings";
import { Summary } from "../review/overview";
import { JobChanges, useReview } from "../review/review";
import { Words } from "../review/verdict";
import { failedItsCheck, FailedTests } from "../run/headline";
import { lookOfJob } from "../run/jobs";
import { ForgeLinks, lookAtForge } from "../run/standing";
import { useRun } from "../run/use-run";
import { PresentWaits } from "../run/waits";
import { Lasted, Spent, Trouble } from "../ui/basics";
import { Marked, type Tone } from "../ui/state";
import { JobButtons } from "./buttons";
import { MessageBox, Messages } from "./conversation";
import { ApplyResult, Size } from "./parts";

const TONES: Record<JobStep["state"], Tone> = { waiting: "idle", running: "run", done: "good", failed: "bad" };

function Steps({ steps }: { steps: JobStep[] }) {
  return (
    <ol class="job-steps" aria-label="Progress">
      {steps.map(({ name, state, text, since }) => (
        <li key={name}>
          <Marked tone={TONES[state]} word={state} bare /><b>{name}</b>
          <span class="soft">{since && <Lasted from={since} />}{since && text && "; "}{line(text)}</span>
        </li>
      ))}
    </ol>
  );
}

function Outcome({ run, review }: { run: FullRun; review: Review }) {
  const red = run.tasks.find(failedItsCheck);
  return (
    <div>
      <h2 class="outcome"><Words text={review.heading} /></h2>
      {review.verdict?.outcome !== "pending" && review.brief.map((sentence) => <p key={sentence}><Words text={sentence} /></p>)}
      {red && <FailedTests run={run.id} task={red} />}
    </div>
  );
}

function Evidence({ job, run, review }: { job: Job; run: FullRun; review: Review | undefined }) {
  const left = review?.verdict?.left_out ?? 0;
  return (
    <details class="evidence">
      <summary>Evidence{left > 0 && `; its runs have ${count(left, "more step or finding", "more steps and findings")}`}</summary>
      <div>
        {review?.request && <p class="told"><b>Request:</b> {plain(review.request)}</p>}
        {review && <Summary by="Reviewer" text={review.review_summary} />}
        <ul aria-label="The checks">{run.verdict?.steps.map(({ result, text }, at) => <li key={at}><b>{words(result)}:</b> <Words text={text} /></li>)}</ul>
        <p class="facts">Logs, costs and files: {[...job.runs, ...job.checks].map((id) => <a key={id} class="button" href={path`/runs/${id}/tasks`}>Run {id}</a>)}</p>
      </div>
    </details>
  );
}

// `named`: the run in the address. `pinned`: its work is shown even if the job has newer work.
export function JobPage({ job, named, pinned, waiting }: { job: Job; named: FullRun; pinned: boolean; waiting: Waits }) {
  const newest = named.job?.kind === "review" ? job.review ?? job.run : job.run;
  const shown = pinned ? named.id : newest;
  const other = useRun(shown === named.id ? null : shown);
  const run = [named, other.run].find((one) => one?.id === shown);
  const { progress } = job;
  const news = [job.status, progress?.steps.length ? progress.phase : job.note, progress?.draft, progress?.unread_messages, job.question, job.apply?.phase];
  const { data: review, problem, again } = useReview(run, JSON.stringify(news));
  const [jump, setJump] = useState<Jump>();
  const may = useRunRights(job.run);
  const title = line(job.title ?? job.kind, 120);
  useTitle(`${job.id} ${title}`);
  useEffect(() => waiting.again(), [job.status, job.question]);
  const awaited = waiting.data?.items.filter((item) => item.run === job.run) ?? [];
  const question = awaited.find((item) => item.kind === "question");
  const steps = job.status === "working" && shown === job.run ? progress?.steps ?? [] : [];
  const current = shown === newest;
  return (
    <ReviewedContext.Provider value={run && review && { run, review, again, fixing: job.fixing }}>
      <header class="of-run">
        <div class="title">
          <Marked {...(run && lookAtForge(run)) ?? lookOfJob(job)} />
          <h1><span class="id">{job.id}</span> {title}</h1>
          <span class="grow" />
          {progress?.agent && <span class="soft">{line(progress.agent)}</span>}
          <Spent cost={job.cost_microusd} included={job.subscription_microusd} />
        </div>
        {run && <><ForgeLinks run={run} /><PresentWaits run={run} /></>}
      </header>
      <section class="overview of-job" id="overview" tabIndex={-1} aria-label="Overview">
        <Trouble problem={other.problem ?? problem} />
        {!current && <p>This is the work of an earlier run. <a href={path`/runs/${named.id}`}>See the newest</a></p>}
        {job.review && named.job?.kind !== "review" && <p>This fixes a finding of <a href={path`/runs/${job.id}`}>the review</a>.</p>}
        {steps.length > 0 ? <Steps steps={steps} /> : run && review && <Outcome run={run} review={review} />}
        {review && <><FindingList findings={review.findings} show={(id) => setJump({ id })} /><Summary by="Summary" text={review.summary} whole /></>}
        {newest !== job.run && <p class="lead">{job.status !== "applied" && <b class="outcome">{line(job.note)}</b>} <Size job={job} /> <a href={path`/runs/${job.run}`}>See the fix</a></p>}
        {current && job.work && job.work !== job.run && <p><a href={path`/runs/${job.work}/changes`}>The earlier work</a> is still ready.</p>}
        {current && job.kind === "change" && job.status !== "discarded" && job.runs.at(-1) !== job.run && (
          <p>This is the work without <a href={path`/runs/${job.runs.at(-1) ?? ""}/changes`}>its last follow-up</a>, which was cancelled or discarded.</p>
        )}
        <Messages job={job} review={review} />
        {question?.default && <p class="soft">Without an answer, the author takes: {line(question.default)}</p>}
        <MessageBox job={job} offered={job.actions.includes("reply") && (may("retry") || question !== undefined)} choices={question?.choices ?? []}
                    sent={() => go(path`/runs/${newest === job.run ? named.id : job.run}`, { replace: true })} />
        {job.apply && <ApplyResult apply={job.apply} />}
        {current && run && review && <JobButtons job={job} run={run} review={review} awaited={awaited} may={may} />}
        {run && <Evidence job={job} run={run} review={review} />}
      </section>
      {run && review && (review.head !== null || review.findings.length > 0) && <JobChanges key={run.id} job={job} run={run} review={review} jump={jump} />}
    </ReviewedContext.Provider>
  );
}
