// How the plan of a goal has changed, and why; the newest change first.
import { path } from "../api/client";
import type { Goal } from "../api/goal";
import { plain } from "../lib/text";
import { Section, Time } from "../ui/basics";
import { Lines, useFirst } from "./parts";

const FIRST = 10;

export function History({ goal }: { goal: Goal }) {
  const [shown, more] = useFirst([...goal.history.entries()].reverse(), FIRST);
  const planners = new Set(goal.tasks.filter((task) => task.role === "plan").map((task) => task.id));
  if (shown.length === 0) return null;
  return (
    <Section title="History of the plan" count={goal.history.length}>
      <ol class="decisions">
        {shown.map(([index, { at, by, label: why, summary, lines }]) => (
          <li key={index} class="decision">
            <div class="grow">
              <p class="of">
                {by !== null && planners.has(by) ? <b class="links"><a href={path`/runs/${goal.run.id}/tasks/${by}`}>The planner</a></b> : <b>{plain(by ?? "At the start")}</b>}
                <span class="soft"><Time at={at} /></span>
              </p>
              {why && <p class="message soft">Why: {plain(why)}</p>}
              {summary && <p class="message">{plain(summary)}</p>}
              <Lines lines={lines} />
            </div>
          </li>
        ))}
      </ol>
      {more}
    </Section>
  );
}
