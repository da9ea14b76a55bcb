/** JSON that a strict reader takes, also where a text was cut in the middle of a character. */
export const strictJson = (value) => JSON.stringify(value, (_, part) => (typeof part === 'string' ? part.replace(/\p{Surrogate}/gu, '\uFFFD') : part));
