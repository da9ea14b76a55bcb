import { PlanCards } from "~/billing/plan-cards";
import { TEAM } from "~/site";
import { A, Page } from "~/ui";
import { useShell } from "~/ui/shell";

export default function Pricing() {
  const { email, team } = useShell() ?? {};
  const to = team ? `/t/${team.id}/billing/` : email ? "/" : "/accounts/signup/";
  return (
    <Page title="Pricing">
      <p className="muted">{`Each price is for one ${TEAM}.`}</p>
      <PlanCards
        action={() =>
          (!team || team.role === "owner") && (
            <A to={to} button>
              {team ? "Go to billing" : "Get started"}
            </A>
          )
        }
      />
    </Page>
  );
}
