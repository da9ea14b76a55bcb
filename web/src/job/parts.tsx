// What a job's row and its page both show.
import { path } from "../api/client";
import type { ApplyState, Job } from "../api/job";
import { plain } from "../lib/text";
import { Counts } from "../review/file";
import { Words } from "../review/verdict";

export function Size({ job }: { job: Job }) {
  const { added, removed = 0 } = job.progress?.draft ?? job;
  return added === undefined ? null : <Counts added={added} removed={removed} />;
}

export function ApplyResult({ apply }: { apply: ApplyState }) {
  return (
    <div class={`apply-result ${apply.phase}`}>
      <p>
        {apply.phase === "refused" && "Last try: "}<Words text={apply.text} /> {apply.commit && <code>{apply.commit.slice(0, 7)}</code>}
        {apply.check && apply.phase === "refused" && <a href={path`/runs/${apply.check}/changes`}>See the check</a>}
      </p>
      {apply.notes.map((note) => <p key={note} class="soft"><Words text={note} /></p>)}
      {apply.dropped.length > 0 && <pre>{plain(apply.dropped.join("\n"))}</pre>}
    </div>
  );
}
