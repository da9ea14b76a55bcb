import { teamRoute } from "~/kit.server";
import { tilesOf } from "~/lib/home.server";
import { entries } from "~/lib/navigation.server";
import { TEAM } from "~/site";
// starter:begin billing
import { invitationLimit } from "~/teams/invitations.server";
// starter:end billing
import { useLoaderData } from "~/ui";
import { Home } from "~/ui/home";

export const loader = teamRoute("member", async (c) => {
  const areas = entries.filter(({ role }) => c.can(role ?? "member"));
  const tiles = await tilesOf(c, areas, c.can("admin") ? "teamId" : undefined);
  const people = (await c.members()).length;
  tiles.push({ label: "Members", to: "~/members/", value: people, note: `in this ${TEAM}` });
  const steps = [
    { label: "Invite the people you work with", to: "~/members/" },
    { label: "Check your time zone and currency", to: "~/team-settings/" },
  ];
  // starter:begin billing
  if (await invitationLimit(c)) steps.shift();
  // starter:end billing
  const isNew = Date.now() - +c.team.createdAt < 7 * 86_400_000;
  return { title: c.team.name, tiles, steps: isNew && people === 1 ? steps : [] };
});

export default function TeamHome() {
  return <Home {...useLoaderData<typeof loader>()} />;
}
