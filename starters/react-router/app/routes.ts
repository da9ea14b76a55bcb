import { readdirSync } from "node:fs";
import type { RouteConfigEntry } from "@react-router/dev/routes";

// The file `notes.$note.edit.tsx` serves /notes/:note/edit, and `[.]` is a literal dot.
// Unlike with flatRoutes(), no page nests in another, so adding a file never changes an existing page.
const toPath = (file: string): string =>
  file
    .replace(/\.tsx?$/, "")
    .replace(/\.?_index$/, "")
    .replace(/\[(.+?)\]|\./g, (_, literal?: string) => literal ?? "/")
    .replaceAll("$", ":");

export default readdirSync("app/routes")
  .filter((file) => /\.tsx?$/.test(file))
  .map((file): RouteConfigEntry => {
    const path = toPath(file);
    return { file: `routes/${file}`, ...(path ? { path } : { index: true }) };
  });
