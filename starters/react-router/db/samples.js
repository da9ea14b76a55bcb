/** Loads the code that makes sample records. Like the factories, it needs Vite. */
export async function loadSamples() {
  process.env.NODE_ENV = "development";
  const { runnerImport } = await import("vite");
  return (await runnerImport("./tests/support/samples.ts", { resolve: { tsconfigPaths: true } })).module;
}
