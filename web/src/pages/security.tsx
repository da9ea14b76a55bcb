// Who has access, with what, and what they did.
import { useMay } from "../account/rights";
import { useTitle } from "../lib/title";
import { Accounts } from "../security/accounts";
import { Audit } from "../security/audit";
import { ApiKeys } from "../security/keys";
import { Secrets } from "../security/secrets";
import { Empty, Tabs } from "../ui/basics";

const VIEWS = [
  { part: "accounts", name: "Accounts", needs: "identity.read@*", Content: Accounts },
  { part: "keys", name: "API keys", needs: "identity.read@*", Content: ApiKeys },
  { part: "secrets", name: "Secrets", needs: "secret.list", Content: Secrets },
  { part: "audit", name: "Audit", needs: "audit.read@*", Content: Audit },
];

export function SecurityPage({ view }: { view: string }) {
  useTitle("Security");
  const may = useMay();
  const permitted = VIEWS.filter(({ needs }) => may(needs));
  const chosen = view === "" ? permitted[0] : VIEWS.find(({ part }) => part === view);
  return (
    <>
      <header class="of-page"><h1>Security</h1></header>
      <Tabs label="Security" tabs={permitted.map((one) => ({ name: one.name, href: `/security/${one.part}`, current: one === chosen }))} />
      {chosen ? <chosen.Content /> : may("self") && <Empty>There is no such page for you.</Empty>}
    </>
  );
}
