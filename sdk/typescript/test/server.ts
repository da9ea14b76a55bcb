// The real server of EZ_BINARY, and a network that can lose its answers.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import http from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { Client } from "ez-aigent";

export class Server {
  readonly data = mkdtempSync(join(tmpdir(), "ez-sdk-"));
  private process?: ChildProcess;

  constructor(private readonly agents = 0) {}

  async start(...options: string[]): Promise<this> {
    const words = ["up", "--data", this.data, "--listen", "127.0.0.1:0", "--agents", `${this.agents}`, "--log-level", "error", ...options];
    this.process = spawn(process.env.EZ_BINARY!, words, { stdio: ["ignore", "pipe", "inherit"] });
    await Promise.race([once(this.process.stdout!, "data"), once(this.process, "exit")]);
    if (this.process.exitCode !== null) throw new Error("the server did not start");
    return this;
  }

  get url(): string {
    return JSON.parse(readFileSync(join(this.data, "server.json"), "utf8")).url;
  }

  async kill(): Promise<void> {
    this.process!.kill("SIGKILL");
    await once(this.process!, "exit");
  }

  async remove(): Promise<void> {
    await this.kill();
    rmSync(this.data, { recursive: true });
  }

  /** A client behind a proxy. `route` gives the path to pass on, or "lose" to drop the answer. */
  async behindProxy(t: TestContext, route: (path: string) => string): Promise<Client> {
    const proxy = http.createServer((request, response) => {
      const { method, headers, url = "" } = request;
      const way = route(url);
      const onward = http.request(this.url + (way === "lose" ? url : way), { method, headers }, (answer) => {
        if (way === "lose") response.destroy();
        else answer.pipe(response.writeHead(answer.statusCode!, answer.headers));
      });
      request.pipe(onward).on("error", () => response.destroy());
      response.on("close", () => response.writableFinished || onward.destroy());
    });
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    t.after(() => proxy.close().closeAllConnections());
    const token = readFileSync(join(this.data, "token"), "utf8");
    return new Client({ server: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`, token });
  }
}
