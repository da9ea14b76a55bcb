import type { MiddlewareFunction } from "react-router";
import { isRead } from "./http.server";

// Browsers say where a request comes from, so forms need no CSRF token. Webhooks send neither header.
function isCrossOrigin({ headers, url }: Request): boolean {
  const site = headers.get("Sec-Fetch-Site");
  if (site) return site !== "same-origin" && site !== "none";
  const origin = headers.get("Origin");
  return origin !== null && origin.replace(/^https?:\/\//, "") !== (headers.get("Host") ?? new URL(url).host);
}

export const protect: MiddlewareFunction<Response> = async ({ request }, next) => {
  if (!isRead(request) && isCrossOrigin(request))
    return new Response("This form came from another site.", { status: 403 });
  // PostgreSQL rejects text that contains NUL.
  if (request.url.includes("%00")) return new Response("The address is not valid.", { status: 400 });
  const response = await next();
  response.headers.set("Content-Security-Policy", "frame-ancestors 'self'; object-src 'none'; base-uri 'self'");
  response.headers.set("Referrer-Policy", "same-origin");
  response.headers.set("X-Content-Type-Options", "nosniff");
  if (!response.headers.has("Cache-Control")) response.headers.set("Cache-Control", "no-store");
  return response;
};
