import { defineConfig } from "vite";

export default defineConfig({
  resolve: { tsconfigPaths: true },
  build: { ssr: "app/worker.ts", outDir: "build/worker", target: "node26", copyPublicDir: false },
});
