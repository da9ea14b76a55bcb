import { kilns } from "~/db/schema/product";
import { f, teamRoute } from "~/kit.server";
import { A, Card, Form, formatDateTime, formatMoney, Limit, Page, Table, useLoaderData } from "~/ui";

export const loader = teamRoute("member", async (c) => ({
  list: await c.paginate(kilns),
  full: await c.atLimit(kilns),
  add: await c.form(
    "Add",
    { name: f.text(), price: f.money(), checkedAt: f.dateTime(), manual: f.file([".pdf"]) },
    async (v) => {
      await c.insert(kilns, { ...v, number: await c.nextNumber(kilns.number) });
      return c.done("Added.");
    },
  ),
}));
export const action = loader;

export default function Kilns() {
  const { list, full, add } = useLoaderData<typeof loader>();
  return (
    <Page title="Kilns">
      <Table
        of={list}
        columns={{
          Number: (k) => k.number,
          Name: (k) => k.name,
          Price: (k) => formatMoney(k.price),
          Checked: (k) => formatDateTime(k.checkedAt),
          Manual: (k) =>
            k.manual && (
              <A to={`~/kilns/${k.id}/manual/`} reloadDocument>
                {k.manual.name}
              </A>
            ),
        }}
      />
      <Limit of={full}>
        <Card title="Add a kiln">
          <Form of={add} />
        </Card>
      </Limit>
    </Page>
  );
}
