import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";

export default defineConfig({
  resolve: { tsconfigPaths: true },
  oxc: { jsx: { development: false } },
  test: {
    include: ["tests/**/*.test.ts"],
    globalSetup: "tests/support/global-setup.ts",
    setupFiles: ["tests/support/production-react.ts", "tests/support/worker-database.ts", "tests/support/setup.ts"],
    env: { NODE_ENV: "test" },
    sequence: { setupFiles: "list" },
    // Each worker loads the application once, and has a database of its own.
    pool: "threads",
    maxWorkers: Math.min(availableParallelism(), 4),
    isolate: false,
    restoreMocks: true,
    testTimeout: 30_000,
    hookTimeout: 60_000,
  },
});
