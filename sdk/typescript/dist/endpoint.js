import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { EzError } from "./errors.js";
function readIfThere(path) {
    try {
        return readFileSync(path, "utf8").trim();
    }
    catch (error) {
        if (error.code === "ENOENT")
            return undefined;
        throw error;
    }
}
/** Undefined when no server is named and none runs. The token of a data directory goes to its server only. */
export function findEndpoint(options) {
    const { env } = process;
    const server = options.server || env.EZ_SERVER;
    const token = (options.token || env.EZ_TOKEN)?.trim();
    const caFile = options.caFile || env.EZ_CA_FILE;
    const ca = caFile ? readFileSync(caFile, "utf8") : undefined;
    if (server) {
        const urls = server.split(",").map((url) => url.trim().replace(/\/$/, ""));
        if (urls.every((url) => /^https?:\/\//.test(url) && URL.canParse(url)))
            return { urls, token, ca };
        throw new EzError({ code: "INVALID_ARGUMENT", detail: "the server is not of the form http(s)://HOST:PORT" });
    }
    const data = options.data || env.EZ_DATA || join(env.XDG_STATE_HOME || join(homedir(), ".local/state"), "ez");
    const file = readIfThere(join(data, "server.json"));
    if (!file)
        return undefined;
    return {
        urls: [JSON.parse(file).url],
        token: token || readIfThere(join(data, "token")),
        ca: ca ?? readIfThere(join(data, "tls/ca.pem")),
    };
}
