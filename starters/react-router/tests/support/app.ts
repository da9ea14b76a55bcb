import {
  createRequestHandler,
  matchRoutes,
  RouterContextProvider,
  type ServerBuild,
  UNSAFE_withComponentProps,
} from "react-router";
import * as entry from "~/entry.server";
import * as root from "~/root";
import routes from "~/routes";
import config from "../../react-router.config";

export type Route = (typeof routes)[number];
type Module = NonNullable<ServerBuild["routes"][string]>["module"];

const modules = import.meta.glob<Module>("../../app/routes/*.{ts,tsx}");

export const loadModule = (route: Route) => modules[`../../app/${route.file}`]();

/** Stands in for Vite's server build, with only the route in use, so that a test loads no other area's pages. */
async function createHandler(route?: Route) {
  const all = [{ id: "root", path: "", module: root as unknown as Module }] as NonNullable<
    ServerBuild["routes"][string]
  >[];
  if (route) {
    const module = { ...(await loadModule(route)) };
    if (module.default) module.default = UNSAFE_withComponentProps(module.default as never);
    all.push({ ...route, id: route.file.replace(/\.tsx?$/, ""), parentId: "root", module });
  }
  const manifest = all.map(({ module, ...rest }) => [
    rest.id,
    {
      ...rest,
      module: "/route.js",
      hasLoader: !!module.loader,
      hasAction: !!module.action,
      hasErrorBoundary: !!module.ErrorBoundary,
    },
  ]);
  const build = {
    entry: { module: entry },
    routes: Object.fromEntries(all.map((one) => [one.id, one])),
    assets: {
      entry: { module: "/entry.js", imports: [] },
      routes: Object.fromEntries(manifest),
      url: "/manifest.js",
      version: "test",
    },
    future: {},
    allowedActionOrigins: config.allowedActionOrigins,
    ssr: true,
    prerender: [],
    routeDiscovery: { mode: "initial" },
  };
  return createRequestHandler(build as unknown as ServerBuild, "production");
}

const handlers = new Map<Route | undefined, ReturnType<typeof createHandler>>();
const matches = new Map<string, Route | undefined>();

export function routeOf(pathname: string): Route | undefined {
  return matches.getOrInsertComputed(pathname, () => matchRoutes(routes as never[], pathname)?.[0].route);
}

export async function handle(request: Request): Promise<Response> {
  const route = routeOf(new URL(request.url).pathname);
  const handler = await handlers.getOrInsertComputed(route, createHandler);
  return handler(request, new RouterContextProvider());
}
