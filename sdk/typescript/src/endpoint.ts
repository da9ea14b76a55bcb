import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { EzError } from "./errors.js";

export interface ConnectionOptions {
  /** One address, or those of a cluster with commas. Default: EZ_SERVER, else the server of `data`. */
  server?: string;
  /** Default: EZ_TOKEN; for the server of `data` also its own token. */
  token?: string;
  /** Default: EZ_NAMESPACE, else `default`. */
  namespace?: string;
  /** The authority of an https server. Default: EZ_CA_FILE. */
  caFile?: string;
  /** Default: EZ_DATA, else ~/.local/state/ez. */
  data?: string;
  /** How long a call is tried again while its error says that this helps. Default: 30,000. */
  retryForMs?: number;
}

export interface Endpoint {
  urls: string[];
  token?: string;
  ca?: string;
}

function readIfThere(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8").trim();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

/** Undefined when no server is named and none runs. The token of a data directory goes to its server only. */
export function findEndpoint(options: ConnectionOptions): Endpoint | undefined {
  const { env } = process;
  const server = options.server || env.EZ_SERVER;
  const token = (options.token || env.EZ_TOKEN)?.trim();
  const caFile = options.caFile || env.EZ_CA_FILE;
  const ca = caFile ? readFileSync(caFile, "utf8") : undefined;
  if (server) {
    const urls = server.split(",").map((url) => url.trim().replace(/\/$/, ""));
    if (urls.every((url) => /^https?:\/\//.test(url) && URL.canParse(url))) return { urls, token, ca };
    throw new EzError({ code: "INVALID_ARGUMENT", detail: "the server is not of the form http(s)://HOST:PORT" });
  }
  const data = options.data || env.EZ_DATA || join(env.XDG_STATE_HOME || join(homedir(), ".local/state"), "ez");
  const file = readIfThere(join(data, "server.json"));
  if (!file) return undefined;
  return {
    urls: [(JSON.parse(file) as { url: string }).url],
    token: token || readIfThere(join(data, "token")),
    ca: ca ?? readIfThere(join(data, "tls/ca.pem")),
  };
}
