import type { ReactNode } from "react";
import { site } from "~/site";
import { Card, formatMoney, humanize } from "~/ui";
import { limitNames, type Plan } from "./plans";

export function PlanCards({ action }: { action: (plan: Plan) => ReactNode }) {
  return (
    <div className="columns plans">
      {site.plans.map((plan) => (
        <Card key={plan.name} title={plan.name}>
          <p>
            <strong className="figure">{formatMoney(plan.price, site.currency).replace(/\.0+$/, "")}</strong>
            <span className="muted">{` per ${plan.interval ?? "month"}`}</span>
          </p>
          <ul className="ticks">
            {limitNames().map((name) => {
              const limit = plan.limits?.[name];
              return (
                limit !== 0 && <li key={name}>{`${humanize(name)}: ${limit ? `up to ${limit}` : "unlimited"}`}</li>
              );
            })}
            {plan.features?.map((line) => (
              <li key={line}>{line}</li>
            ))}
          </ul>
          {action(plan)}
        </Card>
      ))}
    </div>
  );
}
