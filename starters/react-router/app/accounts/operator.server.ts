import type { User } from "~/db/schema/accounts";
import { env } from "~/lib/env.server";
import { SAMPLE_EMAIL } from "./sample.server";

export function isOperator({ email, emailVerified }: User): boolean {
  const listed = env.OPERATOR_EMAILS.toLowerCase()
    .split(/[,\s]+/)
    .includes(email);
  return emailVerified && (listed || (!env.production && email === SAMPLE_EMAIL));
}
