import { A, Card, Empty, Page } from "./page";

type Item = { label: string; to: string };
export type Summary = { value: number | string; note?: string; items?: Item[] };
export type Tile = Item & Summary;

function Items({ of }: { of: Item[] }) {
  return (
    <ul className="items">
      {of.map(({ label, to }, index) => (
        <li key={index}>
          <A to={to}>{label}</A>
        </li>
      ))}
    </ul>
  );
}

export function Home({ title, tiles, steps = [] }: { title: string; tiles: Tile[]; steps?: Item[] }) {
  return (
    <Page title={title}>
      {tiles.length === 0 && <Empty>Choose a page from the menu to get started.</Empty>}
      <div className="columns">
        {tiles.map(({ label, to, value, note, items = [] }) => (
          <section key={to} className="card summary">
            <h2>
              <A to={to}>{label}</A>
            </h2>
            <strong className="figure">{value}</strong>
            {note && <p className="muted">{note}</p>}
            {items.length > 0 && <Items of={items.slice(0, 5)} />}
          </section>
        ))}
      </div>
      {steps.length > 0 && (
        <Card title="Next steps">
          <Items of={steps} />
        </Card>
      )}
    </Page>
  );
}
