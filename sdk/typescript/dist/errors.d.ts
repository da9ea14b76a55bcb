import type { ErrorCode, Problem } from "./generated/types.js";
/** What ez refused, or why it could not be asked. Decide by `code`, which is stable. */
export declare class EzError extends Error {
    readonly problem: Pick<Problem, "code" | "detail"> & Partial<Problem> & Record<string, unknown>;
    readonly retryAfterMs: number;
    readonly name = "EzError";
    /** A newer server may have codes beyond these. */
    readonly code: ErrorCode;
    /** Whether the same call may succeed later. */
    readonly retry: boolean;
    /** `problem` is the server's whole answer: `status`, `hint`, `instance`, and `errors` for a workflow. */
    constructor(problem: Pick<Problem, "code" | "detail"> & Partial<Problem> & Record<string, unknown>, retryAfterMs?: number, options?: ErrorOptions);
}
export declare function hasCode(error: unknown, ...codes: ErrorCode[]): boolean;
export declare function messageOf(error: unknown): string;
