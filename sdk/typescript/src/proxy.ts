// Requests through the proxy of the environment, by the rules of docs/operate/deploy.md.
// Node's own `proxyEnv` has other rules: no networks or bare domains in NO_PROXY, and no exception for loopback.
import http from "node:http";
import https from "node:https";
import { BlockList, isIP } from "node:net";
import { unescape } from "node:querystring";
import type { Duplex } from "node:stream";
import tls from "node:tls";
import { EzError } from "./errors.js";

const NEVER = "localhost,127.0.0.0/8,::1,0.0.0.0,::,169.254.0.0/16,fe80::/10";
const CONNECT_MS = 30_000;

interface ProxyServer {
  hostname: string;
  port: number;
  headers: Record<string, string>;
}

const variable = (name: string): string => (process.env[name] || process.env[name.toUpperCase()] || "").trim();
const bare = (host: string): string => host.replace(/^[[*.]+|[\].]+$/g, "").toLowerCase();
const portOf = (url: URL): string => url.port || (url.protocol === "https:" ? "443" : "80");

function covers(entry: string, server: URL): boolean {
  if (entry === "*") return true;
  const [, name = entry, port] = /^([^:]*|\[.*\]):(\d+)$/.exec(entry) ?? [];
  if (port && port !== portOf(server)) return false;
  const host = bare(server.hostname);
  if (!isIP(host)) return `.${host}`.endsWith(`.${bare(name)}`);
  const [family, most] = isIP(host) === 4 ? (["ipv4", 32] as const) : (["ipv6", 128] as const);
  const [, first = "", bits = most] = /^([^/]*)(?:\/(\d+))?$/.exec(bare(name)) ?? [];
  if (isIP(first) !== isIP(host) || Number(bits) > most) return false;
  const network = new BlockList();
  network.addSubnet(first, Number(bits), family);
  return network.check(host, family);
}

export function proxyFor(server: URL): ProxyServer | undefined {
  const name = server.protocol.replace(":", "_proxy");
  const named = variable(name).replace(/^http:\/\//, "");
  if (!named || `${NEVER},${variable("no_proxy")}`.split(/[\s,]+/).some((entry) => covers(entry, server))) return undefined;
  const [, login, host, port = 1080] = /^(?:(.*)@)?([\w.-]+|\[.+\])(?::(\d+))?\/?$/.exec(named) ?? [];
  if (!host || named.includes("://")) {
    throw new EzError({ code: "INVALID_ARGUMENT", detail: `${name.toUpperCase()} is not of the form http://[USER:PASSWORD@]HOST:PORT` });
  }
  const headers: Record<string, string> = {};
  if (login) headers["proxy-authorization"] = `Basic ${Buffer.from(unescape(login)).toString("base64")}`;
  return { hostname: bare(host), port: Number(port), headers };
}

class TunnelAgent extends https.Agent {
  constructor(private readonly through: ProxyServer, private readonly authority: string) {
    super({ keepAlive: true, timeout: 5000 });
  }

  override createConnection(options: https.RequestOptions, done?: (error: Error | null, stream: Duplex) => void): undefined {
    const fail = done as (error: Error) => void;
    const headers = { ...this.through.headers, host: this.authority };
    const request = http.request({ ...this.through, headers, method: "CONNECT", path: this.authority, agent: false, timeout: CONNECT_MS });
    request.on("error", (error) => fail(Object.assign(error, { message: `the proxy in HTTPS_PROXY: ${error.message}` })));
    request.on("timeout", () => request.destroy(new Error("it is silent")));
    request.on("connect", ({ statusCode = 0 }, socket) => {
      socket.setTimeout(0);
      if (statusCode < 300) return done?.(null, tls.connect({ ...(options as tls.ConnectionOptions), socket }));
      socket.destroy();
      fail(new EzError({ code: "SERVER_UNREACHABLE", detail: `the proxy in HTTPS_PROXY answered ${statusCode}`, retry: statusCode >= 500 }));
    });
    request.end();
    return undefined;
  }
}

export type Requester = (target: string, options: https.RequestOptions & { headers: Record<string, string> }) => http.ClientRequest;

/** What sends requests to absolute addresses at that server. */
export function requesterFor(url: string): Requester {
  const server = new URL(url);
  const proxy = proxyFor(server);
  if (server.protocol === "https:") {
    const agent = proxy && new TunnelAgent(proxy, `${server.hostname}:${portOf(server)}`);
    return (target, options) => https.request(target, { ...options, agent });
  }
  if (!proxy) return (target, options) => http.request(target, options);
  return (path, options) => http.request({ ...options, ...proxy, path, headers: { ...options.headers, ...proxy.headers, host: server.host } });
}
