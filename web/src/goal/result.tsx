// The work of a goal that is over: how to try it, and whether it merges.
import { get, path } from "../api/client";
import type { Handover } from "../api/goal";
import type { FullRun } from "../api/types";
import { useLive } from "../lib/live";
import { plain, shell } from "../lib/text";
import { getRunBranch } from "../run/branches";
import { PreviewButton } from "../run/preview";
import { Command, Fact, Section, Trouble } from "../ui/basics";

function Ways({ run, handover }: { run: FullRun; handover: Handover }) {
  const merge = handover.merge?.state;
  const work = (handover.branch_is_behind ? run.head?.slice(0, 12) : run.branch) ?? "";
  const checkout = handover.branch_is_behind ? `git switch -d ${shell(work)}` : getRunBranch(run, work);
  const apply = `ez apply ${run.id}${run.verdict?.outcome === "not_checked" ? " --unchecked" : ""}`;
  return (
    <dl class="about">
      <Fact name="Try it">{handover.has_product ? <PreviewButton run={run.id} /> : <Command text={checkout} />}</Fact>
      <Fact name="Merge it">
        <p class={merge === "conflicts" ? "wrong" : "prose"}>{plain(handover.notes.join(" "))}</p>
        {merge !== "applied" && <Command text={run.state === "succeeded" && merge !== "conflicts" ? apply : `git merge ${shell(work)}`} />}
      </Fact>
    </dl>
  );
}

export function Result({ run }: { run: FullRun }) {
  const { data, problem } = useLive(`handover ${run.id}`, (signal) => get<Handover>(path`/v1/runs/${run.id}/handover`, {}, signal));
  return <Section title={run.state === "succeeded" ? "Result" : "Result so far"}><Trouble problem={problem} />{data && <Ways run={run} handover={data} />}</Section>;
}
