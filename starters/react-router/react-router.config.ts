import type { Config } from "@react-router/dev/config";

export default {
  ssr: true,
  // The development server cannot see that a proxy uses HTTPS. app/lib/security.server.ts still compares the hosts.
  allowedActionOrigins: process.env.NODE_ENV === "production" ? [] : ["**"],
  future: {
    v8_middleware: true,
    v8_passThroughRequests: true,
    v8_splitRouteModules: true,
    v8_trailingSlashAwareDataRequests: true,
    v8_viteEnvironmentApi: true,
  },
} satisfies Config;
