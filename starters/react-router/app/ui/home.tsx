import { Link } from "react-router";
import { Empty, Page } from "./page";
import { useShell } from "./shell";

export function Home({ title }: { title: string }) {
  const links = useShell()?.links.filter((link) => !link.home) ?? [];
  return (
    <Page title={title}>
      {links.length === 0 && <Empty>Nothing here yet.</Empty>}
      <div className="grid">
        {links.map(({ label, to }) => (
          <Link key={to} to={to} className="card tile">
            {label}
          </Link>
        ))}
      </div>
    </Page>
  );
}
