// What model calls cost, line by line.
import type { Costs } from "../api/types";
import { line, money, tokens } from "../lib/text";
import { labelOf, type Labelled } from "../run/labels";
import { Empty, ListPrice } from "./basics";

const SOURCES = { gateway: "", agent: "as the agent says", unsettled: "unconfirmed: the most that lost calls can have cost", child: "a run of another workflow",
                  subscription: "on a subscription", extra_usage: "extra usage, billed on top of the plan" };

export function CostTable({ costs, by, tasks = [] }: { costs: Costs; by: "task" | "namespace"; tasks?: Labelled }) {
  const lines = [...costs.items].sort((a, b) => b.cost_microusd - a.cost_microusd);
  if (lines.length === 0) return <Empty>No model was called and no agent claimed a cost.</Empty>;
  return (
    <div class="scroll">
      <table class="rows" aria-label="Costs">
        <thead>
          <tr><th>{by === "task" ? "Task" : "Namespace"}</th><th>Model</th><th class="wide">Key</th><th class="right wide">Calls</th><th class="right wide">Tokens in</th><th class="right wide">from cache</th><th class="right wide">out</th><th class="right">Cost</th></tr>
        </thead>
        <tbody>
          {lines.map((item, index) => (
            <tr key={index}>
              <td>{line((by === "task" ? item.task && labelOf(tasks, item.task) : item.namespace) ?? "–", 60)}</td>
              <td>{line(item.model || item.provider || "–", 60)}{SOURCES[item.source] !== "" && <span class="soft"> {SOURCES[item.source]}</span>}{item.replayed && <span class="soft"> replayed</span>}</td>
              <td class="soft wide">{line(item.key || "–", 40)}</td>
              <td class="right number wide">{item.calls}{item.failed_calls > 0 && <span class="bad-text"> {item.failed_calls} failed</span>}</td>
              <td class="right number wide">{tokens(item.input_tokens)}</td>
              <td class="right number wide soft">{tokens(item.cache_read_tokens)}</td>
              <td class="right number wide">{tokens(item.output_tokens)}</td>
              <td class="right number">{money(item.cost_microusd)}<ListPrice amount={item.subscription_microusd} /></td>
            </tr>
          ))}
        </tbody>
        <tfoot><tr><td colSpan={2}>Together</td><td class="wide" colSpan={5} /><td class="right number">{money(costs.cost_microusd)}<ListPrice amount={costs.subscription_microusd} /></td></tr></tfoot>
      </table>
    </div>
  );
}
