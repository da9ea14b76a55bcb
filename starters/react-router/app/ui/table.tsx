import type { ReactNode } from "react";
import { Form, Link, useSearchParams } from "react-router";
import { Empty } from "./page";

type Paged<T> = { rows: T[]; page: number; more: boolean };
type Props<T> = { of: T[] | Paged<T>; columns: Record<string, (row: T) => ReactNode>; empty?: ReactNode };

export function Table<T>({ of, columns, empty }: Props<T>) {
  const { rows, page, more } = Array.isArray(of) ? { rows: of, page: 1, more: false } : of;
  const [search] = useSearchParams();
  const toPage = (number: number) => `?${new URLSearchParams({ ...Object.fromEntries(search), page: String(number) })}`;
  const hint = search.get("q")
    ? "Nothing matches your search. Try other words."
    : "Nothing here yet. What you add will appear in this list.";
  if (rows.length === 0) return <Empty>{empty ?? hint}</Empty>;
  return (
    <>
      <div className="table">
        <table>
          <thead>
            <tr>
              {Object.keys(columns).map((label) => (
                <th key={label} scope="col">
                  {label}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((row, index) => (
              <tr key={index}>
                {Object.entries(columns).map(([label, cell]) => (
                  <td key={label} data-label={label}>
                    {cell(row)}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {(page > 1 || more) && (
        <nav className="row" aria-label="Pages">
          {page > 1 && <Link to={toPage(page - 1)}>Previous</Link>}
          <span className="muted">Page {page}</span>
          {more && <Link to={toPage(page + 1)}>Next</Link>}
        </nav>
      )}
    </>
  );
}

/** Sets the parameter `q`. Children are further filters. */
export function Search({ children }: { children?: ReactNode }) {
  const query = useSearchParams()[0].get("q") ?? "";
  return (
    <Form className="row search">
      <input key={query} type="search" name="q" aria-label="Search" placeholder="Search" defaultValue={query} />
      {children}
      <button type="submit" className="plain">
        Search
      </button>
    </Form>
  );
}
