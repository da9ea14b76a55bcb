import { data, type LoaderFunctionArgs } from "react-router";

export type RouteArgs = Pick<LoaderFunctionArgs, "request" | "url" | "params" | "context">;

export function forbidden(message = ""): never {
  throw data(message, 403);
}

/** Returns the value, or answers 404 if there is none. */
export function found<T>(value: T | null | undefined | false): T {
  if (!value) throw data(null, 404);
  return value;
}

export const isRead = (request: Request): boolean => request.method === "GET" || request.method === "HEAD";

export const isUuid = (value = ""): boolean => /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(value);

/** The `next` parameter, if it is a path on this site. */
export function nextPath(url: URL): string {
  const next = url.searchParams.get("next") ?? "";
  return /^\/(?![/\\])[!-~]*$/.test(next) ? next : "/";
}

/** Only the last entry comes from our proxy. A client can send any entries before it. */
export function clientAddress(request: Request): string {
  return request.headers.get("X-Forwarded-For")?.split(",").at(-1)?.trim() ?? "local";
}
