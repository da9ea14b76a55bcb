import { defineConfig } from "vitest/config";

export default defineConfig({
  resolve: { alias: { "~": `${import.meta.dirname}/app` } },
  esbuild: { jsxDev: false },
  test: {
    include: ["tests/**/*.test.ts"],
    globalSetup: "tests/support/global-setup.ts",
    setupFiles: ["tests/support/production-react.ts", "tests/support/setup.ts"],
    env: { NODE_ENV: "test" },
    // Files share one database and one loaded application, so they run one after another.
    pool: "threads",
    maxWorkers: 1,
    isolate: false,
    restoreMocks: true,
    testTimeout: 30_000,
    hookTimeout: 60_000,
  },
});
