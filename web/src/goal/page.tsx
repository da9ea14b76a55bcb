// The two views of a run that is a goal. The goal is read anew with each record of the run.
import { useEffect } from "preact/hooks";
import { get, path } from "../api/client";
import type { Goal } from "../api/goal";
import type { FullRun } from "../api/types";
import { useLive } from "../lib/live";
import type { Waits } from "../pages/waiting";
import { isOver } from "../run/actions";
import { PastWaits } from "../run/waits";
import { Trouble } from "../ui/basics";
import { AskForChange, Decisions } from "./changes";
import { useEditor } from "./editor";
import { History } from "./history";
import { Milestones, Overview } from "./overview";
import { Plan } from "./plan";
import { Product } from "./product";
import { Requirements } from "./requirements";
import { Result } from "./result";

export function GoalPage({ run, view, selected, waiting }: { run: FullRun; view: "goal" | "plan"; selected: string; waiting: Waits }) {
  const { data: goal, problem, again } = useLive(`goal ${run.id}`, (signal) => get<Goal>(path`/v1/runs/${run.id}/goal`, {}, signal));
  useEffect(again, [run.counts]);
  const editor = useEditor(run);
  if (!goal) return problem ? <Trouble problem={problem} /> : <p class="soft loading">Loading the goal …</p>;
  return (
    <div class="goal">
      <Trouble problem={problem} />
      {view === "goal" && <Overview run={run} goal={goal} />}
      <Decisions run={run} goal={goal} waiting={waiting} editor={editor} />
      {view === "goal" ? (
        <>
          {isOver(run.state) && run.head && (run.goal?.holding ?? 0) > 0 && <Result run={run} />}
          <Milestones goal={goal} editor={editor} />
          <Requirements goal={goal} tasks={run.tasks} selected={selected} editor={editor} />
          <Product goal={goal} />
          <PastWaits run={run} />
          <AskForChange run={run} goal={goal} />
        </>
      ) : (
        <>
          <Plan run={run} goal={goal} selected={selected} editor={editor} />
          <History goal={goal} />
        </>
      )}
      {editor.dialog}
    </div>
  );
}
