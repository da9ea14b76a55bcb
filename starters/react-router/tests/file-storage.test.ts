import { sql } from "drizzle-orm";
import { transaction } from "~/db/client.server";
import { download, f } from "~/kit.server";
import { forms } from "~/lib/form.server";
import type { Upload } from "~/uploads/column";
import { contents, store } from "~/uploads/storage.server";
import { db, expect, runJob, test } from "./support";

/** Gives the stored file, or the error. */
function submit(sent: File | string, scan?: Upload) {
  const body = new FormData();
  body.set("scan", sent);
  return forms(body, async () => [])
    .form("Save", { scan: f.file([".svg"], 0.001) }, (values) => Promise.reject(values), { scan })
    .catch((thrown) => (thrown.errors ?? thrown).scan);
}

test("a file comes back as an attachment, and an empty field keeps it", async () => {
  const stored = await submit(new File(["<svg/>"], "../Grüße.svg"));
  const response = await download(stored);
  expect(await response.text()).toBe("<svg/>");
  expect(response.headers.get("Content-Disposition")).toBe("attachment; filename*=UTF-8''Gr%C3%BC%C3%9Fe.svg");
  expect(await submit(new File([], ""), stored)).toBe(stored);
});

test("a missing, large or wrong file is refused", async () => {
  expect(await submit("")).toContain("required");
  expect(await submit("a.svg")).toBe("Choose a file.");
  expect(await submit(new File(["x".repeat(1_001)], "a.svg"))).toContain("at most");
  expect(await submit(new File(["x"], "a.exe"))).toContain("ends in .svg");
});

test("only old files that no row refers to are removed", () =>
  transaction(async () => {
    const [used, unused] = [await store(new File(["used"], "a")), await store(new File(["unused"], "b"))];
    await db.execute(sql`create table test_files as select ${JSON.stringify(used)}::jsonb as scan`);
    await runJob("uploads");
    expect(String(await contents(unused))).toBe("unused");
    await runJob("uploads", new Date(Date.now() + 2 * 86_400_000));
    expect(String(await contents(used))).toBe("used");
    await expect(contents(unused)).rejects.toThrow("ENOENT");
    await db.execute(sql`drop table test_files`);
  }));
