import { Client } from "./client.js";
import { EzError, messageOf } from "./errors.js";
import type { GatewayKey } from "./generated/types.js";
import { segment } from "./transport.js";

export interface VaultOptions {
  /** Of HashiCorp Vault or OpenBao. Only database credentials need these two. */
  endpoint?: string;
  token?: string;
  /** Of the database engine. Default: `database`. */
  mount?: string;
}

export interface DatabaseCredentials {
  username: string;
  password: string;
  leaseId: string;
  leaseSeconds: number;
}

const SECONDS: Record<string, number> = { s: 1, m: 60, h: 3600, d: 86_400 };

/** Credentials that end by themselves: database users from Vault, keys for models from the gateway of ez. */
export class VaultClient {
  constructor(
    private readonly options: VaultOptions = {},
    private client?: Client,
  ) {}

  async getDatabaseCredentials(role: string): Promise<DatabaseCredentials> {
    const answer = await this.ask(`${this.options.mount ?? "database"}/creds/${segment(role)}`);
    const { data, lease_id, lease_duration } = JSON.parse(answer);
    return { username: data.username, password: data.password, leaseId: lease_id, leaseSeconds: lease_duration };
  }

  async revoke({ leaseId }: DatabaseCredentials): Promise<void> {
    await this.ask("sys/leases/revoke", { lease_id: leaseId });
  }

  /** `key` of the answer calls that provider through ez. The provider's own key stays on the server. */
  async generateApiKey(
    provider: string,
    { ttl = "1h", models, budgetUsd }: { ttl?: string; models?: string[]; budgetUsd?: number } = {},
  ): Promise<GatewayKey> {
    const [, count, unit = ""] = /^(\d+)([smhd])$/.exec(ttl) ?? [];
    const ttl_s = Number(count) * (SECONDS[unit] ?? 0);
    if (!ttl_s) throw new EzError({ code: "INVALID_ARGUMENT", detail: `ttl: '${ttl}' is not like 90s, 15m, 1h or 7d` });
    const budget_microusd = budgetUsd === undefined ? undefined : Math.round(budgetUsd * 1e6);
    return (this.client ??= new Client()).api.generateGatewayKey({ provider, models, ttl_s, budget_microusd });
  }

  private async ask(path: string, body?: object): Promise<string> {
    const { endpoint, token } = this.options;
    if (!endpoint || !token) throw new EzError({ code: "INVALID_ARGUMENT", detail: "Vault needs endpoint and token" });
    const answer = await fetch(`${endpoint.replace(/\/$/, "")}/v1/${path}`, {
      method: body ? "PUT" : "GET",
      body: JSON.stringify(body),
      headers: { "x-vault-token": token },
      redirect: "error",
      signal: AbortSignal.timeout(30_000),
    }).catch((cause) => {
      throw new EzError({ code: "VAULT_UNREACHABLE", detail: messageOf(cause.cause ?? cause), retry: true }, 0, { cause });
    });
    const text = await answer.text();
    if (answer.ok) return text;
    throw new EzError({ code: "VAULT_REFUSED", detail: `${path}: ${messageOf(text)}`, status: answer.status });
  }
}
