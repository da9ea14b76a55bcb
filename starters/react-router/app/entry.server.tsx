import { renderToReadableStream } from "react-dom/server";
import { type EntryContext, type HandleErrorFunction, isRouteErrorResponse, ServerRouter } from "react-router";
import { report } from "~/lib/errors.server";
import { withOwnRegion } from "~/lib/region.server";

export default async function handleRequest(request: Request, status: number, headers: Headers, context: EntryContext) {
  const body = await withOwnRegion(() => renderToReadableStream(<ServerRouter context={context} url={request.url} />));
  // A page that is still streaming would need JavaScript to be completed.
  await body.allReady;
  headers.set("Content-Type", "text/html; charset=utf-8");
  return new Response(body, { status, headers });
}

export const handleError: HandleErrorFunction = (error, { request }) => {
  if (!request.signal.aborted && !isRouteErrorResponse(error)) report(error, "Request");
};
