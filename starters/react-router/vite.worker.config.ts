import { defineConfig } from "vite";

export default defineConfig({
  resolve: { alias: { "~": `${import.meta.dirname}/app` } },
  build: { ssr: "app/worker.ts", outDir: "build/worker", target: "node20", copyPublicDir: false },
});
