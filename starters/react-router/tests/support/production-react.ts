import { createRequire } from "node:module";

// React chooses its build when it is first loaded, and the production build renders much faster.
process.env.NODE_ENV = "production";
for (const name of ["react", "react/jsx-runtime", "react-dom", "react-dom/server"])
  createRequire(import.meta.url)(name);
process.env.NODE_ENV = "test";
