import type { ErrorCode, Problem } from "./generated/types.js";

/** What ez refused, or why it could not be asked. Decide by `code`, which is stable. */
export class EzError extends Error {
  override readonly name = "EzError";
  /** A newer server may have codes beyond these. */
  readonly code: ErrorCode;
  /** Whether the same call may succeed later. */
  readonly retry: boolean;

  /** `problem` is the server's whole answer: `status`, `hint`, `instance`, and `errors` for a workflow. */
  constructor(
    readonly problem: Pick<Problem, "code" | "detail"> & Partial<Problem> & Record<string, unknown>,
    readonly retryAfterMs = 0,
    options?: ErrorOptions,
  ) {
    super(`${problem.code}: ${problem.detail}${problem.hint ? ` (${problem.hint})` : ""}`, options);
    this.code = problem.code as ErrorCode;
    this.retry = problem.retry ?? false;
  }
}

export function hasCode(error: unknown, ...codes: ErrorCode[]): boolean {
  return error instanceof EzError && codes.includes(error.code);
}

export function messageOf(error: unknown): string {
  // Through UTF-8 and back: the server refuses half a surrogate pair.
  const text = (error instanceof Error ? error.message : String(error)).slice(0, 1000);
  return Buffer.from(text).toString().replaceAll("\0", "");
}
