// The parts of a task's change that its check does not test.
import type { Task } from "../api/types";
import { line } from "../lib/text";
import { listOf, mapOf, textOf } from "./acceptance";

export function Gaps({ task }: { task: Task }) {
  const hunks = mapOf(mapOf(task.evidence)["hunks"]);
  const counts = ["tested", "untested", "unknown", "untried"].flatMap((verdict) => {
    const count = hunks[verdict];
    return typeof count === "number" && count > 0 ? [`${count} ${verdict}`] : [];
  });
  const gaps = [
    ...listOf(hunks["gaps"]).map((gap) => `Untested: ${textOf(gap)}`),
    ...listOf(mapOf(mapOf(task.evidence)["mutants"])["gaps"]).map((gap) => `Surviving mutant: ${textOf(gap)}`),
    ...listOf(mapOf(task.evidence)["tests_without_assertion"]).map((test) => `Asserts nothing: ${textOf(test)}`),
  ];
  return (
    <>
      {counts.length > 0 && <p class="soft">Hunks: {counts.join(", ")}</p>}
      {gaps.map((gap, at) => <p key={at}>{line(gap, 300)}</p>)}
    </>
  );
}
