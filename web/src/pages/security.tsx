// Who has access, with what, and what they did.
import { useTitle } from "../lib/title";
import { Accounts } from "../security/accounts";
import { Audit } from "../security/audit";
import { ApiKeys } from "../security/keys";
import { Secrets } from "../security/secrets";
import { Empty, Tabs } from "../ui/basics";

const VIEWS = [
  { part: "accounts", name: "Accounts", Content: Accounts },
  { part: "keys", name: "API keys", Content: ApiKeys },
  { part: "secrets", name: "Secrets", Content: Secrets },
  { part: "audit", name: "Audit", Content: Audit },
];

export function SecurityPage({ view }: { view: string }) {
  useTitle("Security");
  const chosen = VIEWS.find(({ part }) => part === (view || "accounts"));
  return (
    <>
      <header class="of-page"><h1>Security</h1></header>
      <Tabs label="Security" tabs={VIEWS.map((one) => ({ name: one.name, href: `/security/${one.part}`, current: one === chosen }))} />
      {chosen ? <chosen.Content /> : <Empty>There is no such page.</Empty>}
    </>
  );
}
