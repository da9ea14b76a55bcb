import { teamRoute } from "~/kit.server";
import { useLoaderData } from "~/ui";
import { Home } from "~/ui/home";

export const loader = teamRoute("member", (c) => ({ name: c.team.name }));

export default function TeamHome() {
  return <Home title={useLoaderData<typeof loader>().name} />;
}
