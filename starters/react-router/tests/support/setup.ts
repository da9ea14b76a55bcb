import { afterEach, beforeEach, vi } from "vitest";
import { auth } from "~/lib/auth.server";
import { env, readEnv } from "~/lib/env.server";
import { site } from "~/site";
import { restore } from "./database";
import { cheapHash } from "./session";

// Real hashing is slow on purpose, and would take most of the suite's time.
Object.assign((await auth.$context).password, {
  hash: async (password: string) => cheapHash(password),
  verify: async ({ hash, password }: { hash: string; password: string }) => hash === cheapHash(password),
});

beforeEach(async () => {
  // Tests never use the mail server or the keys of the shell that runs them.
  Object.assign(env, readEnv({ NODE_ENV: "test", DATABASE_URL: env.DATABASE_URL, SECRET_KEY: env.SECRET_KEY }));
  // starter:begin uploads
  env.UPLOAD_DIR = `${process.env.TEST_FOLDER}/${process.env.TEST_DATABASE}`;
  // starter:end uploads
  await restore([]);
  const declared = { ...site };
  return () => void Object.assign(site, declared);
});

afterEach(() => void vi.useRealTimers());
