import type { Config } from "@react-router/dev/config";

export default {
  ssr: true,
  // The development server cannot see that a proxy uses HTTPS. app/lib/security.server.ts still compares the hosts.
  allowedActionOrigins: process.env.NODE_ENV === "production" ? [] : ["**"],
} satisfies Config;
