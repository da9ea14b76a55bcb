import { Client } from "./client.js";
import type { GatewayKey } from "./generated/types.js";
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
/** Credentials that end by themselves: database users from Vault, keys for models from the gateway of ez. */
export declare class VaultClient {
    private readonly options;
    private client?;
    constructor(options?: VaultOptions, client?: Client | undefined);
    getDatabaseCredentials(role: string): Promise<DatabaseCredentials>;
    revoke({ leaseId }: DatabaseCredentials): Promise<void>;
    /** `key` of the answer calls that provider through ez. The provider's own key stays on the server. */
    generateApiKey(provider: string, { ttl, models, budgetUsd }?: {
        ttl?: string;
        models?: string[];
        budgetUsd?: number;
    }): Promise<GatewayKey>;
    private ask;
}
