// What runs cost in a period and by model, and the budgets that are in force.
import { get } from "../api/client";
import type { Costs, Page, Run } from "../api/types";
import { useFollowed } from "../lib/followed";
import { useLive } from "../lib/live";
import { useTitle } from "../lib/title";
import { Section, Trouble } from "../ui/basics";
import { CostTable } from "../ui/costs";
import { CostReport } from "./cost-report";
import { anyLive, RunRows } from "./rows";

export function CostsPage() {
  useTitle("Costs");
  const costs = useLive("costs", (signal) => get<Costs>("/v1/costs", {}, signal), 10_000);
  const live = useFollowed("budgets", (signal) => get<Page<Run>>("/v1/runs", { state: "live", limit: 200 }, signal), anyLive);
  const with_budget = (live.data?.items ?? []).filter((run) => run.budget_microusd)
    .sort((a, b) => (b.cost_microusd ?? 0) / (b.budget_microusd ?? 1) - (a.cost_microusd ?? 0) / (a.budget_microusd ?? 1));
  return (
    <>
      <CostReport />
      <Trouble problem={costs.problem} />
      {costs.data && <Section title="By model, all time"><CostTable costs={costs.data} by="namespace" /></Section>}
      {with_budget.length > 0 && <Section title="Budgets of live runs"><RunRows runs={with_budget.slice(0, 50)} label="Live runs with a budget" /></Section>}
    </>
  );
}
