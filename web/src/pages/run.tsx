// One run: how it stands, what can be done, its graph and tasks, and what it left.
import { useRunRights } from "../account/rights";
import { get, path } from "../api/client";
import type { Job } from "../api/job";
import type { Costs, FullRun, Page, RunArtifact } from "../api/types";
import { GoalPage } from "../goal/page";
import { JobPage } from "../job/page";
import { inNamespace } from "../lib/command";
import { useLive } from "../lib/live";
import { line, person, plain } from "../lib/text";
import { exact } from "../lib/time";
import { useTitle } from "../lib/title";
import { isOver, perform, runActions } from "../run/actions";
import { Artifacts } from "../run/artifacts";
import { getRunBranch } from "../run/branches";
import { RunReview } from "../review/review";
import { VerdictHeadline } from "../review/verdict";
import { Graph } from "../run/graph";
import { failedItsCheck, FailedTests } from "../run/headline";
import { isOfJob, useJobOf } from "../run/jobs";
import { labelOf } from "../run/labels";
import { MergeQueue } from "../run/merge-queue";
import { PreviewButton, PreviewEntrance } from "../run/preview";
import { ForgeLinks, Standing, titleOf, withoutUnused } from "../run/standing";
import { TaskView } from "../run/task";
import { TaskList } from "../run/tasks";
import { useRun } from "../run/use-run";
import { PastWaits, PresentWaits } from "../run/waits";
import { Button, Command, Copy, Empty, Fact, Lasted, Spent, Tabs, Time, Trouble, Unconfirmed } from "../ui/basics";
import { CostTable } from "../ui/costs";
import { Icon } from "../ui/icons";
import { useOffer } from "../ui/offers";
import { Labels, Progress } from "./rows";
import type { Waits } from "./waiting";

function RunCosts({ run }: { run: FullRun }) {
  const costs = useLive(`costs ${run.id} ${run.cost_microusd ?? 0} ${run.subscription_microusd ?? 0}`, (signal) => get<Costs>(path`/v1/runs/${run.id}/costs`, {}, signal));
  return <><Trouble problem={costs.problem} />{costs.data && <CostTable costs={costs.data} by="task" tasks={run.tasks} />}</>;
}

function RunFiles({ run }: { run: FullRun }) {
  const files = useLive(`files ${run.id} ${run.counts?.["open"] ?? 0}`, (signal) => get<Page<RunArtifact>>(path`/v1/runs/${run.id}/artifacts`, { limit: 500 }, signal));
  const tasks = [...new Set(files.data?.items.map((item) => item.task))];
  return (
    <>
      <Trouble problem={files.problem} />
      {files.data?.items.length === 0 && <Empty>No task left a file.</Empty>}
      {tasks.map((task) => (
        <section key={task} class="of-files"><h2><a href={path`/runs/${run.id}/tasks/${task}`}>{plain(labelOf(run.tasks, task))}</a></h2><Artifacts items={files.data?.items.filter((item) => item.task === task) ?? []} /></section>
      ))}
      {files.data?.next_cursor && <p class="soft">The first 500 are shown; <code>{inNamespace(`ez artifacts ${run.id}`)}</code> lists all.</p>}
    </>
  );
}

function About({ run }: { run: FullRun }) {
  const time = (at: string | null | undefined): string => (at ? exact(at) : "–");
  return (
    <dl class="about">
      <Fact name="Workflow">{plain(run.workflow)}, version {run.version}</Fact>
      <Fact name="Namespace">{plain(run.namespace)}</Fact>
      <Fact name="Started by">{plain(run.started_by ?? "–")}</Fact>
      <Fact name="Started">{time(run.created_at)}</Fact>
      <Fact name="Ended">{time(run.finished_at)}</Fact>
      {run.deadline_at && <Fact name="Deadline">{time(run.deadline_at)}</Fact>}
      {run.repository && <Fact name="Repository"><code>{plain(run.repository)}</code></Fact>}
      {run.schedule && <Fact name="Schedule">{plain(run.schedule)}</Fact>}
      {run.resumed_from && <Fact name="Takes up"><a href={path`/runs/${run.resumed_from}`}>{run.resumed_from}</a></Fact>}
      {run.parent && <Fact name="Part of"><a href={path`/runs/${run.parent.run}/tasks/${run.parent.task}`}>{run.parent.run} / {plain(run.parent.task)}</a></Fact>}
      <Fact name="Inputs"><pre>{plain(JSON.stringify(run.inputs, null, 2))}</pre></Fact>
      {run.outputs !== null && <Fact name="Outputs"><pre>{plain(JSON.stringify(run.outputs, null, 2))}</pre></Fact>}
    </dl>
  );
}

// `brief`: a task is open, for which a phone needs the room; likewise `reviewing`.
function Head({ run, jobs, brief, reviewing }: { run: FullRun; jobs: Job[] | undefined; brief: boolean; reviewing: boolean }) {
  const may = useRunRights(run.id);
  const job = jobs?.[0];
  const title = job?.title ? line(job.title, 120) : titleOf(run);
  const actions = runActions(run).filter(({ needs }) => may(needs));
  const red = brief || run.error?.code !== "VERIFY_FAILED" ? undefined : run.tasks.find(failedItsCheck);
  useOffer(run.id, actions);
  useTitle(`${line(title, 60)} ${run.id}`);
  return (
    <header class={brief ? "of-run brief" : reviewing ? "of-run brief reviewing" : "of-run"}>
      <div class="title">
        <Standing run={run} jobs={jobs} />
        <h1>{title} <span class="id">{job && job.id !== run.id && `${job.id}, run `}{run.id}</span></h1>
        <span class="grow" />
        <div class="buttons">
          {run.head && <PreviewButton run={run.id} />}
          {actions.map((action) => <Button key={action.name} kind={action.kind} icon={action.icon} onClick={() => perform(action)}>{action.name}</Button>)}
        </div>
      </div>
      <p class="facts">
        <ForgeLinks run={run} />
        <Progress run={run} />
        {run.title !== null && !run.job && <span>{line(run.workflow, 60)}</span>}
        <span>started <Time at={run.created_at} />{run.started_by && ` by ${person(run.started_by)}`}</span>
        <span>{isOver(run.state) ? "took" : "for"} <Lasted from={run.created_at} to={run.finished_at} /></span>
        <Spent cost={run.cost_microusd} included={run.subscription_microusd} budget={run.budget_microusd} />
        <Unconfirmed amount={run.unconfirmed_microusd} />
        {run.branch && (run.head || !isOver(run.state)) && run.job?.kind !== "review" && <span class="with-copy"><Icon name="branch" size={14} /><code>{plain(run.branch)}</code><Copy text={getRunBranch(run, run.branch)} what="the command that gets it" /></span>}
        <Labels run={run} />
      </p>
      {!brief && run.verdict && run.verdict.outcome !== "pending" && <p><a href={path`/runs/${run.id}/changes`}><VerdictHeadline verdict={run.verdict} /></a></p>}
      {red && <FailedTests run={run.id} task={red} />}
      {run.error && <p class="wrong">{!job && <code>{plain(run.error.code)}</code>} {plain(run.error.message)}</p>}
      <PresentWaits run={run} />
      {run.held_by && <p class="held">The {run.held_by.kind.replace("_", " ")} {plain(run.held_by.name)} was paused by {plain(run.held_by.by)}{run.held_by.comment && `: ${plain(run.held_by.comment)}`}.</p>}
    </header>
  );
}

export function RunPage({ id, view: wanted, task, waiting }: { id: string; view: string; task: string; waiting: Waits }) {
  const { run, problem } = useRun(id);
  const jobs = useJobOf(run);
  if (!run || (isOfJob(run) && !jobs.data && !jobs.problem)) return problem ? <Trouble problem={problem} /> : <p class="soft loading">Loading {plain(id)} …</p>;
  const job = jobs.data?.[0];
  if (job && (wanted === "" || wanted === "changes")) return <><Trouble problem={jobs.problem} /><JobPage job={job} named={run} pinned={wanted !== ""} waiting={waiting} /></>;
  const chosen = run.tasks.find((one) => one.id === task);
  const used = withoutUnused(run);
  const first = run.goal ? "goal" : job ? "job" : "tasks";
  const view = wanted === "" ? first : wanted;
  const tabs = [
    ...(job ? [{ name: "Job", key: "job" }] : []),
    ...(run.goal ? [{ name: "Goal", key: "goal" }, { name: "Plan", key: "plan" }] : []),
    { name: "Tasks", key: "tasks" }, ...(run.repository ? [{ name: "Changes", key: "changes" }] : []), { name: "Costs", key: "costs" }, { name: "Files", key: "files" }, { name: "About", key: "about" },
  ].map((tab) => ({ name: tab.name, href: path`/runs/${run.id}` + (tab.key === first ? "" : `/${tab.key}`), current: view === tab.key }));
  const ofGoal = view === "goal" || view === "plan";
  return (
    <>
      <Head run={run} jobs={jobs.data} brief={view === "tasks" && chosen !== undefined} reviewing={view === "changes"} />
      <div class="tab-line"><Tabs tabs={tabs} label="Of this run" /><Command text={`ez ${ofGoal ? "goal " : ""}show ${run.id}`} /></div>
      <Trouble problem={problem} />
      {ofGoal && <GoalPage run={run} view={view} selected={task} waiting={waiting} />}
      {view === "changes" && <RunReview key={run.id} run={run} />}
      {view === "preview" && <PreviewEntrance run={run.id} task={task} />}
      {view === "costs" && <RunCosts run={run} />}
      {view === "files" && <RunFiles run={run} />}
      {view === "about" && <About run={run} />}
      {view === "tasks" && (
        <>
          {task !== "" && !chosen && <Empty>{run.id} has no task {plain(task)}.</Empty>}
          {chosen && <TaskView key={chosen.id} run={run} task={chosen} />}
          <Graph run={used} selected={task} />
          <MergeQueue run={run} />
          <TaskList run={used} selected={task} />
          <PastWaits run={run} />
        </>
      )}
    </>
  );
}
