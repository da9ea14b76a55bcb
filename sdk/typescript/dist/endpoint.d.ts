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
/** Undefined when no server is named and none runs. The token of a data directory goes to its server only. */
export declare function findEndpoint(options: ConnectionOptions): Endpoint | undefined;
