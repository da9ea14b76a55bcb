// React and Express read this when they are loaded, so the imports come after it.
process.env.NODE_ENV = "production";
const { default: express } = await import("express");
const { createRequestHandler } = await import("@react-router/express");
const build = await import("./build/server/index.js");

const app = express();
app.disable("x-powered-by");
// Exactly one proxy stands in front. It reports the scheme, which React Router compares with a form's origin.
app.set("trust proxy", 1);
app.use("/assets", express.static("build/client/assets", { immutable: true, maxAge: "1y" }));
app.use(express.static("build/client", { maxAge: "1h" }));
app.use(createRequestHandler({ build }));

const port = Number(process.env.PORT ?? 3000);
const server = app.listen(port, process.env.HOST ?? "127.0.0.1", (error) => {
  if (error) throw error;
  console.log(`Listening on port ${port}`);
});
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => server.close(() => process.exit()));
