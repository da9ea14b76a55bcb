import { reactRouter } from "@react-router/dev/vite";
import { defineConfig } from "vite";

export default defineConfig({
  plugins: [reactRouter()],
  resolve: { tsconfigPaths: true },
  // Only loaders use the excluded ones. Vite would otherwise bundle them for the browser, and reload the first page.
  optimizeDeps: { exclude: ["better-auth", "drizzle-orm", "pg", "zod"], include: ["@date-fns/tz"] },
  server: { host: "127.0.0.1", port: Number(process.env.PORT ?? 3000), strictPort: true },
});
