import { randomUUID } from "node:crypto";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { env } from "~/lib/env.server";
import { found, isUuid } from "~/lib/http.server";
import type { Upload } from "./column";

/** Stores a file. The job `uploads` removes it again unless a row refers to it. */
export async function store(file: File): Promise<Upload> {
  const upload = randomUUID();
  await mkdir(env.UPLOAD_DIR, { recursive: true });
  await writeFile(join(env.UPLOAD_DIR, upload), Buffer.from(await file.arrayBuffer()), { mode: 0o600, flush: true });
  return { upload, name: [...file.name.replace(/.*[/\\]|\p{Cc}/gu, "")].slice(-200).join(""), size: file.size };
}

export const contents = ({ upload }: Upload) => readFile(join(env.UPLOAD_DIR, found(isUuid(upload) && upload)));

/** Answers with a row's file. Only raster images are shown in the browser, as other types could run scripts. */
export async function download(value: Upload | null): Promise<Response> {
  const file = found(value);
  const image = file.name
    .toLowerCase()
    .match(/\.(png|jpe?g|gif|webp)$/)?.[1]
    .replace("jpg", "jpeg");
  const name = encodeURIComponent(file.name).replace(/['()*]/g, (sign) => `%${sign.charCodeAt(0).toString(16)}`);
  return new Response(await contents(file), {
    headers: {
      "Content-Type": image ? `image/${image}` : "application/octet-stream",
      "Content-Disposition": `${image ? "inline" : "attachment"}; filename*=UTF-8''${name}`,
    },
  });
}
