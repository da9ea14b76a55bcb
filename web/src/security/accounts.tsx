// People and services, for administrators.
import type { Account } from "../account/identity";
import { get, path, post, remove } from "../api/client";
import type { Page } from "../api/types";
import { useLive } from "../lib/live";
import { plain } from "../lib/text";
import { Button, Empty, Section, Trouble } from "../ui/basics";
import { AskFirst, Field, Form, ShownOnce, useModal, words } from "../ui/form";
import { Table } from "../ui/table";

function RolesField({ roles }: { roles: string[] }) {
  return <Field label="Roles, like viewer or operator@team-a" name="roles" given={roles.join(", ")} optional />;
}

export function Accounts() {
  const { data, problem } = useLive("accounts", (signal) => get<Page<Account>>("/v1/accounts", {}, signal));
  const modal = useModal();
  const send = async (target: string, body: object = {}): Promise<void> => {
    const { name, invitation } = await post<Account>(target, body);
    if (invitation === undefined) modal.close();
    else modal.open(`The invitation of ${name}`, <ShownOnce what="the link" text={`${location.origin}/#invitation=${invitation}`}>The link sets the password, once and within 3 days.</ShownOnce>);
  };
  const add = (kind: Account["kind"]): void => modal.open(`A new ${kind}`,
    <Form confirm="Add" act={(value) => send("/v1/accounts", { kind, name: value("name"), roles: words(value("roles")) })}><Field label="Name" name="name" /><RolesField roles={["viewer"]} /></Form>);
  const row = (account: Account) => {
    const target = path`/v1/accounts/${account.name}`;
    const disabled = account.state === "disabled";
    const setRoles = (): void => modal.open(`Roles of ${account.name}`, <Form confirm="Set them" act={(value) => send(target, { roles: words(value("roles")) })}><RolesField roles={account.roles} /></Form>);
    return (
      <tr key={account.name}>
        <td><b>{plain(account.name)}</b> <span class="soft">{account.kind}</span></td>
        <td>{account.state}</td><td>{account.effective_roles.join(", ")}</td><td>{account.second_factors.join(", ")}</td>
        <td class="right">
          {account.kind === "person" && <AskFirst verb="Reset" what={account.name} text="Password, second factors and sessions are forgotten." act={() => send(`${target}/reset`)} />}
          <Button kind="bare" onClick={setRoles}>Roles</Button>
          <AskFirst verb={disabled ? "Enable" : "Disable"} what={account.name} act={() => post(target, { disabled: !disabled })} />
          <AskFirst verb="Remove" what={account.name} text="With its keys and sessions." act={() => remove(target)} />
        </td>
      </tr>
    );
  };
  return (
    <Section title="People and services" aside={data && <span><Button onClick={() => add("service")}>Add a service</Button> <Button kind="main" onClick={() => add("person")}>Invite a person</Button></span>}>
      <Trouble problem={problem} />
      {data?.items.length === 0 && <Empty>No accounts yet: only the token file opens this server.</Empty>}
      {data && data.items.length > 0 && <Table label="Accounts" columns={["Account", "State", "Roles", "Second factors"]} actions>{data.items.map(row)}</Table>}
      {modal.element}
    </Section>
  );
}
