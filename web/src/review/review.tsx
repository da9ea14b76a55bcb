// The review of a task or of a whole run: findings first, the changes, the checks beside them, and comments that send tasks back.
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { get, path, type Problem } from "../api/client";
import type { Job } from "../api/job";
import type { Review, ReviewFile } from "../api/review";
import type { Attempt, Changes, FullRun, Task } from "../api/types";
import { useLive } from "../lib/live";
import { go, usePlace, withQuery } from "../lib/router";
import { isOver } from "../run/actions";
import { Button, Trouble } from "../ui/basics";
import { Acceptance, lastScenarios, scenariosOf } from "./acceptance";
import { ChangesView } from "./changes";
import { RunChecks, TaskCheck } from "./check";
import type { Jump } from "./file";
import { ReviewedContext } from "./finding-actions";
import { recordLook } from "./looks";
import { Overview } from "./overview";
import type { Commenting } from "./patch";
import { useRemarks } from "./remarks";
import { FileTree } from "./tree";

const MOST_BESIDE = 200; // files; a larger tree is drawn when it is asked for
const MOST_ASKED = 24; // tasks whose changes are read to find who changed a file

// The tasks that may have changed the file, the last one first.
async function authorsOf(run: FullRun, shown: string[], file: string, signal: AbortSignal): Promise<string[]> {
  const tasks = [...new Set([...shown, ...run.tasks.filter((task) => task.merged_head !== null).map((task) => task.id)])];
  const changes = await Promise.all(tasks.slice(0, MOST_ASKED).map((task) => get<Changes>(path`/v1/runs/${run.id}/changes`, { task }, signal)));
  const authors = tasks.filter((_, index) => changes[index]?.files.some((one) => one.path === file) ?? true);
  return authors.length > 0 ? authors : tasks;
}

function Loading({ problem }: { problem: Problem | undefined }) {
  return problem ? <Trouble problem={problem} /> : <p class="soft loading">Reading the changes …</p>;
}

// It stays on the screen while a newer one is read, which happens when the run or `news` changes.
export function useReview(run: FullRun | undefined, news = "") {
  const since = usePlace().query.get("since") ?? undefined;
  const found = useLive(`review ${run?.id ?? ""} ${since ?? ""}`, async (signal) => {
    if (!run) return undefined;
    const review = await get<Review>(path`/v1/runs/${run.id}/review`, { since, product: "true" }, signal);
    return { ...review, earlier: recordLook(run, review) };
  });
  const held = (run?.tasks ?? []).filter(({ state }) => state === "conflict" || state === "paused").map((task) => `${task.id}.${task.attempt}`);
  const stamp = [run?.state, run?.head, run?.verdict?.headline, news, ...held].join(" ");
  const read = useRef(stamp);
  useEffect(() => {
    if (read.current !== stamp) found.again();
    read.current = stamp;
  }, [stamp]);
  return found;
}

// `children` stand beside the diff.
function ReviewedChanges({ run, review, jump, comment, children }: {
  run: FullRun;
  review: Review & { earlier?: string | undefined };
  jump: Jump | undefined;
  comment: Commenting;
  children?: ComponentChildren;
}) {
  const since = usePlace().query.get("since") ?? undefined;
  const [past] = useState(jump); // made in another comparison
  const load = async (file: ReviewFile, _: number, signal: AbortSignal): Promise<ReviewFile | undefined> =>
    (await get<Review>(path`/v1/runs/${run.id}/review`, { since, path: file.path }, signal)).files.find((one) => one.task === file.task);
  const compareWith = (commit = ""): void => go(withQuery({ since: commit }));
  const merged = review.head === null ? isOver(run.state) : run.job !== undefined || review.files.every((file) => !file.task);
  return (
    <div class="review">
      <ChangesView
        run={run} findings={review.findings} jump={jump === past ? undefined : jump} load={load} nothing={review.since === null ? undefined : "Nothing has changed since your last look."}
        comment={review.kind === "review" ? { ...comment, add: undefined } : comment} changes={{ ...review, from: review.since ?? review.base, to: review.head, merged }}
      >
        {review.draft && <span class="badge ask">draft: it may still change</span>}
        {since && <span class="badge ask">{review.since ? "since your last look" : "all changes: your last look cannot be compared"}</span>}
        {since ? <Button onClick={() => compareWith()}>All changes</Button> : review.earlier && <Button onClick={() => compareWith(review.earlier)}>Since my last look</Button>}
      </ChangesView>
      <div class="beside">
        {review.files.length > 1 && review.files.length <= MOST_BESIDE && <FileTree files={review.files} />}
        <Acceptance scenarios={lastScenarios(run.tasks)} run={run.id} />{children}
      </div>
    </div>
  );
}

export function RunReview({ run }: { run: FullRun }) {
  const { data: review, problem, again } = useReview(run);
  const [jump, setJump] = useState<Jump>();
  const remarks = useRemarks(run, (file, signal) => authorsOf(run, review?.authors ?? [], file, signal));
  return (
    <ReviewedContext.Provider value={review && { run, review, again }}>
      {review && <><Trouble problem={problem} /><Overview run={run} review={review} sendBack={remarks.sendBack(review.authors)} show={(id) => setJump({ id })} /></>}
      {remarks.element}
      {review
        ? <ReviewedChanges run={run} review={review} jump={jump} comment={remarks.commenting}><RunChecks run={run} /></ReviewedChanges>
        : <><Loading problem={problem} />{problem && <RunChecks run={run} />}</>}
    </ReviewedContext.Provider>
  );
}

export function JobChanges({ job, run, review, jump }: { job: Job; run: FullRun; review: Review; jump: Jump | undefined }) {
  const remarks = useRemarks(run, (file, signal) => authorsOf(run, review.authors, file, signal), job);
  return <>{remarks.element}<ReviewedChanges run={run} review={review} jump={jump} comment={remarks.commenting} /></>;
}

export function TaskReview({ run, task, earlier }: { run: FullRun; task: Task; earlier: Pick<Attempt, "number" | "error"> | undefined }) {
  const remarks = useRemarks(run, () => Promise.resolve([task.id]));
  const read = (signal: AbortSignal, file?: number): Promise<Changes> => get(path`/v1/runs/${run.id}/changes`, { task: task.id, attempt: earlier?.number, file }, signal);
  const { data, problem } = useLive(`changes ${run.id} ${task.id} ${earlier?.number ?? ""} ${task.state} ${task.attempt}`, read);
  const findings = earlier ? [] : task.verdict?.findings.filter((finding) => finding.locations.length > 0 || finding.probe) ?? [];
  return (
    <>
      {remarks.element}
      <div class="review">
        {data
          ? <ChangesView run={run} changes={data} findings={findings} load={async (_, number, signal) => (await read(signal, number)).files[0]} comment={remarks.commenting} />
          : <Loading problem={problem} />}
        <div class="beside"><Acceptance scenarios={earlier ? [] : scenariosOf(task)} /><TaskCheck run={run.id} task={task} earlier={earlier} /></div>
      </div>
    </>
  );
}
