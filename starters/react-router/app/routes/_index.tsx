import type { LoaderFunctionArgs } from "react-router";
import { currentUser } from "~/lib/auth.server";
import { product } from "~/product";
// starter:begin teams
import { redirectToTeam } from "~/teams/route.server";
// starter:end teams
import { A, useLoaderData } from "~/ui";
import { Home } from "~/ui/home";

export async function loader(args: LoaderFunctionArgs) {
  const user = await currentUser(args);
  // starter:begin teams
  if (user) await redirectToTeam(args, user);
  // starter:end teams
  return { signedIn: user !== null };
}

export default function Landing() {
  if (useLoaderData<typeof loader>().signedIn) return <Home title="Home" />;
  return (
    <div className="stack hero">
      <title>{product.name}</title>
      <meta name="description" content={product.description} />
      <h1>{product.headline}</h1>
      <p className="muted">{product.description}</p>
      <A to="/accounts/signup/" button>
        Sign up
      </A>
    </div>
  );
}
