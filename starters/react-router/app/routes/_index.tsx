import type { LoaderFunctionArgs } from "react-router";
import { sampleUser } from "~/accounts/sample.server";
import { userRoute } from "~/kit.server";
import { currentUser } from "~/lib/auth.server";
import { tilesOf } from "~/lib/home.server";
import { entries } from "~/lib/navigation.server";
// starter:begin teams
import { redirectToTeam } from "~/teams/route.server";
// starter:end teams
import { useLoaderData } from "~/ui";
import { Home } from "~/ui/home";
import { Landing } from "~/ui/landing";

export async function loader(args: LoaderFunctionArgs) {
  const user = await currentUser(args);
  if (!user) return { sample: !!(await sampleUser()) };
  // starter:begin teams
  await redirectToTeam(args, user);
  // starter:end teams
  return { tiles: await userRoute((c) => tilesOf(c, entries, "userId"))(args) };
}

export default function Index() {
  const { tiles, sample } = useLoaderData<typeof loader>();
  return tiles ? <Home title="Home" tiles={tiles} /> : <Landing sample={sample} />;
}
