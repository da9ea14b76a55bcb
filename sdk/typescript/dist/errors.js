/** What ez refused, or why it could not be asked. Decide by `code`, which is stable. */
export class EzError extends Error {
    problem;
    retryAfterMs;
    name = "EzError";
    /** A newer server may have codes beyond these. */
    code;
    /** Whether the same call may succeed later. */
    retry;
    /** `problem` is the server's whole answer: `status`, `hint`, `instance`, and `errors` for a workflow. */
    constructor(problem, retryAfterMs = 0, options) {
        super(`${problem.code}: ${problem.detail}${problem.hint ? ` (${problem.hint})` : ""}`, options);
        this.problem = problem;
        this.retryAfterMs = retryAfterMs;
        this.code = problem.code;
        this.retry = problem.retry ?? false;
    }
}
export function hasCode(error, ...codes) {
    return error instanceof EzError && codes.includes(error.code);
}
export function messageOf(error) {
    // Through UTF-8 and back: the server refuses half a surrogate pair.
    const text = (error instanceof Error ? error.message : String(error)).slice(0, 1000);
    return Buffer.from(text).toString().replaceAll("\0", "");
}
