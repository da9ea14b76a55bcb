import { DrizzleQueryError } from "drizzle-orm";
import { env } from "./env.server";

// Sentry's core client has no instrumentation, so a report holds no request, cookie or form value.
async function connect() {
  const { createStackParser, createTransport } = await import("@sentry/core");
  const { nodeStackLineParser, ServerRuntimeClient } = await import("@sentry/core/server");
  return new ServerRuntimeClient({
    dsn: env.SENTRY_DSN,
    platform: "node",
    environment: env.production ? "production" : "development",
    integrations: [],
    stackParser: createStackParser(nodeStackLineParser()),
    transport: (options) =>
      createTransport(options, async ({ body }) => {
        const { status, headers } = await fetch(options.url, {
          method: "POST",
          body: body as BodyInit,
          signal: AbortSignal.timeout(10_000),
        });
        return {
          statusCode: status,
          headers: {
            "retry-after": headers.get("Retry-After"),
            "x-sentry-rate-limits": headers.get("X-Sentry-Rate-Limits"),
          },
        };
      }),
  });
}

let client: ReturnType<typeof connect> | undefined;

/** Logs an error, and sends it to SENTRY_DSN in the background. */
export function report(error: unknown, source: string): void {
  console.error(`${source}:`, error);
  if (!env.SENTRY_DSN) return;
  // Drizzle's message lists the query's parameters, which are customers' data.
  const cause = error instanceof DrizzleQueryError ? error.cause : error;
  client ??= connect();
  client
    .then((sentry) => sentry.captureException(cause, { captureContext: { tags: { source } } }))
    .catch(console.error);
}
