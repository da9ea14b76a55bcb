// People and services, for administrators.
import type { Account } from "../account/identity";
import { Permitted } from "../account/rights";
import { get, path, post, remove } from "../api/client";
import type { Page } from "../api/types";
import { option } from "../lib/command";
import { useLive } from "../lib/live";
import { plain, shell } from "../lib/text";
import { Button, Command, Empty, Section, Trouble } from "../ui/basics";
import { AskFirst, Field, Form, ShownOnce, useModal, words, type FieldValues } from "../ui/form";
import { Table } from "../ui/table";

function RolesField({ roles }: { roles: string[] }) {
  return <Field label="Roles, like viewer or operator@team-a" name="roles" given={roles.join(", ")} optional />;
}

const roleOptions = (value: FieldValues): string => option("--role", ...words(value("roles")));

export function Accounts() {
  const { data, problem } = useLive("accounts", (signal) => get<Page<Account>>("/v1/accounts", {}, signal));
  const modal = useModal();
  const send = async (target: string, body: object = {}): Promise<void> => {
    const { name, invitation, link } = await post<Account>(target, body);
    if (invitation === undefined) modal.close();
    else modal.open(`The invitation of ${name}`, <ShownOnce what="the link" text={link ?? `${location.origin}/#invitation=${invitation}`}>The link sets the password, once and within 3 days.</ShownOnce>);
  };
  const add = (kind: Account["kind"]): void => modal.open(`A new ${kind}`,
    <Form confirm="Add" command={(value) => `ez account add ${shell(value("name") || "NAME")}${kind === "service" ? " --service" : ""}${roleOptions(value)}`}
          act={(value) => send("/v1/accounts", { kind, name: value("name"), roles: words(value("roles")) })}>
      <Field label="Name" name="name" /><RolesField roles={["viewer"]} />
    </Form>);
  const row = (account: Account) => {
    const target = path`/v1/accounts/${account.name}`;
    const disabled = account.state === "disabled";
    const command = (verb: string): string => `ez account ${verb} ${shell(account.name)}`;
    const setRoles = (): void => modal.open(`Roles of ${account.name}`,
      <Form confirm="Set them" command={(value) => command("set") + (roleOptions(value) || " --role ''")} act={(value) => send(target, { roles: words(value("roles")) })}>
        <RolesField roles={account.roles} />
      </Form>);
    return (
      <tr key={account.name}>
        <td><b>{plain(account.name)}</b> <span class="soft">{account.kind}</span></td>
        <td>{account.state}</td><td>{account.effective_roles.join(", ")}</td><td class="wide">{account.second_factors.join(", ")}</td>
        <td class="right">
          <Permitted to="identity.write@*">
            {account.kind === "person" && <AskFirst verb="Reset" what={account.name} text="Password, second factors and sessions are forgotten." command={command("reset")} act={() => send(`${target}/reset`)} />}
            <Button kind="bare" onClick={setRoles}>Roles</Button>
            <AskFirst verb={disabled ? "Enable" : "Disable"} what={account.name} command={`${command("set")} ${disabled ? "--enable" : "--disable"}`} act={() => post(target, { disabled: !disabled })} />
            <AskFirst verb="Remove" what={account.name} text="With its keys and sessions." command={command("remove")} act={() => remove(target)} />
          </Permitted>
        </td>
      </tr>
    );
  };
  return (
    <Section title="People and services" aside={data && <span class="offers"><Command text="ez account list" /><Permitted to="identity.write@*"><Button onClick={() => add("service")}>Add a service</Button><Button kind="main" onClick={() => add("person")}>Invite a person</Button></Permitted></span>}>
      <Trouble problem={problem} />
      {data?.items.length === 0 && <Empty>No accounts yet: only the token file opens this server.</Empty>}
      {data && data.items.length > 0 && <Table label="Accounts" columns={["Account", "State", "Roles", "Second factors"]} wide={["Second factors"]} actions>{data.items.map(row)}</Table>}
      {modal.element}
    </Section>
  );
}
