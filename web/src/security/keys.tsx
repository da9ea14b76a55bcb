// API keys, for administrators.
import { Permitted } from "../account/rights";
import { get, path, post, Problem, remove } from "../api/client";
import type { Page } from "../api/types";
import { option } from "../lib/command";
import { useLive } from "../lib/live";
import { plain, shell } from "../lib/text";
import { Button, Command, Empty, Section, Time, Trouble } from "../ui/basics";
import { AskFirst, Field, Form, ShownOnce, useModal, words, type FieldValues } from "../ui/form";
import { Table } from "../ui/table";

interface ApiKey {
  id: string;
  account: string;
  label: string;
  scopes: string[];
  state: string;
  expires_at: string;
  replaced_by?: string;
}

function createCommand(value: FieldValues): string {
  return `ez key create ${shell(value("account") || "ACCOUNT")}${option("--label", value("label"))}${option("--scope", ...words(value("scopes")))}${option("--ttl", `${value("days").trim()}d`)}`;
}

export function ApiKeys() {
  const { data, problem } = useLive("keys", (signal) => get<Page<ApiKey>>("/v1/keys", {}, signal));
  const modal = useModal();
  const issue = async (target: string, body: object = {}): Promise<void> => {
    const { key } = await post<{ key: string }>(target, body);
    modal.open("The new key", <ShownOnce what="the key" text={key}>Use it as EZ_TOKEN, or as a bearer token.</ShownOnce>);
  };
  const create = async (value: FieldValues): Promise<void> => {
    const days = Number(value("days"));
    if (!Number.isInteger(days)) throw new Problem(0, "", "The days are a whole number.", "");
    await issue("/v1/keys", { account: value("account"), label: value("label"), scopes: words(value("scopes")), ttl_s: days * 86_400 });
  };
  const askForKey = (): void => modal.open("A new API key",
    <Form confirm="Make it" command={createCommand} act={create}>
      <Field label="Account" name="account" />
      <Field label="What it is for" name="label" optional />
      <Field label="Scopes, like run.read or run.*; none: no limit" name="scopes" optional />
      <Field label="Days until it expires" name="days" given="90" />
    </Form>);
  return (
    <Section title="API keys" aside={data && <span class="offers"><Command text="ez key list" /><Permitted to="identity.write@*"><Button kind="main" onClick={askForKey}>Make a key</Button></Permitted></span>}>
      <Trouble problem={problem} />
      {data?.items.length === 0 && <Empty>No API keys yet. A key acts as its account.</Empty>}
      {data && data.items.length > 0 && (
        <Table label="API keys" columns={["Key", "Account", "Scopes", "State", "Expires"]} wide={["Scopes", "Expires"]} actions>
          {data.items.map((key) => (
            <tr key={key.id}>
              <td><code>{key.id}</code> <span class="soft">{plain(key.label)}</span></td>
              <td>{key.account}</td><td class="wide">{key.scopes.join(", ") || "all"}</td><td>{key.state}</td><td class="wide"><Time at={key.expires_at} /></td>
              <td class="right">
                <Permitted to="identity.write@*">
                  {!key.replaced_by && <AskFirst verb="Rotate" what={key.id} text="The old key works for 24 hours more." command={`ez key rotate ${key.id}`} act={() => issue(path`/v1/keys/${key.id}/rotate`)} />}
                  <AskFirst verb="Revoke" what={key.id} command={`ez key revoke ${key.id}`} act={() => remove(path`/v1/keys/${key.id}`)} />
                </Permitted>
              </td>
            </tr>
          ))}
        </Table>
      )}
      {modal.element}
    </Section>
  );
}
