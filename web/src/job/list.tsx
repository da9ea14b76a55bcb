// The jobs on Home, grouped by their status.
import { useState } from "preact/hooks";
import { Permitted, useRunRights } from "../account/rights";
import { path } from "../api/client";
import type { Job } from "../api/job";
import { line } from "../lib/text";
import { Words } from "../review/verdict";
import { perform } from "../run/actions";
import { lookOfJob } from "../run/jobs";
import { Button, Section, Spent } from "../ui/basics";
import { ask, type Question } from "../ui/dialog";
import { Marked } from "../ui/state";
import { jobActions, useSend } from "./actions";
import { applyAll } from "./apply";
import { ApplyResult, Size } from "./parts";

const PAGE = 20; // rows
const GROUPS = [
  { status: "needs_you", title: "Needs you", rows: PAGE }, { status: "ready", title: "Ready", rows: PAGE }, { status: "working", title: "Working", rows: PAGE },
  { status: "failed", title: "Failed", rows: 5 }, { status: "applied", title: "Applied", rows: 5 }, { status: "done", title: "Done", rows: 3 },
  { status: "discarded", title: "Discarded", rows: 3 },
];

const folderOf = (job: Job): string => line(job.repository.split("/").pop() ?? "", 30);

function Row({ job, mixed }: { job: Job; mixed: boolean }) {
  const may = useRunRights(job.run);
  const { busy, send } = useSend();
  return (
    <li class="job-row">
      <Marked {...lookOfJob(job)} bare />
      <div class="what">
        <p>
          <a href={path`/runs/${job.kind === "goal" ? job.run : job.id}`}><span class="id">{job.id}</span> <b>{line(job.title ?? job.kind, 100)}</b></a>
          {mixed && <span class="label">{folderOf(job)}</span>}
          <Size job={job} />
        </p>
        {job.note !== job.status && !(job.apply?.text && job.note.endsWith(job.apply.text)) && <p class="soft"><Words text={line(job.note, 300)} /></p>}
        {job.apply && <ApplyResult apply={job.apply} />}
      </div>
      <div class="buttons">
        {jobActions(job, send).filter(({ needs }) => may(needs)).map((action) => (
          <Button key={action.name} kind={action.kind} disabled={busy} onClick={() => perform(action)}>{action.name}</Button>
        ))}
      </div>
      <span class="price"><Spent cost={job.cost_microusd} included={job.subscription_microusd} /></span>
    </li>
  );
}

// One button for each repository that has several ready jobs.
function ApplyAll({ ready, mixed, tell }: { ready: Job[]; mixed: boolean; tell: (notes: string[]) => void }) {
  const question = (job: Job): Question => ({
    title: "Apply all ready jobs?", confirm: "Apply them",
    text: "Ready now: " + ready.filter((one) => one.repository === job.repository).map((one) => `${one.id} ${line(one.title ?? "", 40)}`).join("; "),
    act: () => applyAll(job, ready).then(tell).then(() => ""),
  });
  const seconds = [...new Set(ready.map((job) => job.repository))].flatMap((repository) => ready.filter((job) => job.repository === repository)[1] ?? []);
  return (
    <div class="offers">
      {seconds.map((job) => <Button key={job.repository} onClick={() => ask(question(job))}>Apply all{mixed && ` in ${folderOf(job)}`}</Button>)}
    </div>
  );
}

export function JobList({ jobs }: { jobs: Job[] }) {
  const [limits, setLimits] = useState<Record<string, number>>({});
  const [notes, setNotes] = useState<string[]>([]);
  const mixed = jobs.some((job) => job.repository !== jobs[0]?.repository);
  return (
    <div id="jobs" tabIndex={-1}>
      {notes.map((note) => <p key={note} class="held" role="status"><Words text={note} /></p>)}
      {GROUPS.map(({ status, title, rows }) => {
        const own = jobs.filter((job) => job.status === status);
        if (status === "applied") own.sort((one, other) => (other.apply?.at ?? other.changed_at).localeCompare(one.apply?.at ?? one.changed_at));
        const limit = limits[status] ?? rows;
        return own.length > 0 && (
          <Section key={status} title={title} count={own.length}
                   aside={status === "ready" && <Permitted to="run.control"><ApplyAll ready={own} mixed={mixed} tell={setNotes} /></Permitted>}>
            <ul class="decisions" aria-label={title}>{own.slice(0, limit).map((job) => <Row key={job.id} job={job} mixed={mixed} />)}</ul>
            {own.length > limit && <Button kind="bare" onClick={() => setLimits({ ...limits, [status]: limit + PAGE })}>Show more</Button>}
          </Section>
        );
      })}
    </div>
  );
}
