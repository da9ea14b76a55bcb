import { ilike } from "drizzle-orm";
import { kilns } from "~/db/schema/product";
import { db, teamRoute } from "~/kit.server";
import { Page, Search, useLoaderData } from "~/ui";

export const loader = teamRoute("member", async (c) => {
  const q = c.url.searchParams.get("q");
  return q
    ? await db
        .select()
        .from(kilns)
        .where(ilike(kilns.name, `%${q}%`))
    : [];
});

export default function Results() {
  return (
    <Page title="Search">
      <Search />
      {useLoaderData<typeof loader>()
        .map(({ name }) => name)
        .join(", ")}
    </Page>
  );
}
